//! The text never guesses: it refuses or warns, and all that it recommends works.

use lightcone_moves::{BadMoves, Checked, Demo, Gesture};
use lightcone_protocols::{all, find};
use lightcone_sim::order::Key;
use lightcone_sim::pauses::{NO_PAUSE, at_once};
use lightcone_sim::{Action, NodeId, Scenario};

use crate::{read, run, write};

fn offers(above: &str, typed: &str) -> Vec<String> {
    at_once(lightcone_moves::offers(above, typed, all(), None, NO_PAUSE))
}

fn check(text: &str) -> Checked {
    lightcone_moves::check(&text.replace("; ", "\n"), all(), None)
}

/// Texts whose last line is bad, with a part of the error and the first suggestion.
const MISTAKES: &[(&str, &str, &str)] = &[
    ("rafft with 5 servers", "no protocol", "raft with 5 servers"),
    ("raft with lease = 100", "needs a unit", "raft with lease = 100 ms"),
    ("raft; A times out; S1 crashed", "The run has A B C c1", "A crashed"),
    ("raft; A times out; put x 3 at A, reaching B, reaching C", "one reach", "put x 3 at A, reaching B C"),
    ("raft; A times out; B's clock runs 100% slow", "less than 100% slow", "# B's clock runs 100% slow"),
    ("raft; A times out; 18446744073709551615 ns pass", "at most 3600 s", "# 18446744073709551615 ns pass"),
    (
        "raft; A times out, its vote? to B early by 1 s",
        "before it is sent",
        "# A times out, its vote? to B early by 1 s",
    ),
    ("2pc; transact at A; A crashes before it decides", "is no move", "A crashes after B's yes arrives"),
    ("raft; A becomes leader", "is no move", "A times out"),
    ("leases without fencing", "no protocol", "lease with fencing = false"),
    ("abd with 3 servers, no write-back", "no parameter", "abd with 3 servers, write_back = false"),
    ("raft; A times out; drop all messages from A to C", "or all from now on", "A cannot reach C"),
    ("raft; disconnect A and B", "or from each other", "partition A | B"),
    ("raft; B and C crash; both recover", "is no move", "B and C recover"),
    ("raft; B crashes; after 500ms B reboots", "is no move", "500 ms pass; B reboots"),
    ("crdt; A removes milk while B adds milk", "is no move", "A removes milk; B adds milk at once"),
    ("abd; client 2 reads x from B and C", "is no move", "read x at B by c2, reaching C"),
    ("2pc; a client runs a transaction", "is no move", "transact by c1"),
    ("raft; C times out and becomes leader", "is no move", "C times out"),
    ("chat; B replies \"yes\"", "is no move", "yes at B"),
    (
        "raft with 4 servers; the network splits into A, B and C, D",
        "between the sides",
        "the network splits into A, B | C, D",
    ),
    ("2pc; transact (D against) at A", "there is no node D", "transact at A"),
    ("txn_store; read x, then write y=2 at c2", "one call, or two", "read x, write y=2 at c2"),
    (
        "generals; time passes, its messages to B lost",
        "Name the sender",
        "time passes; A's messages to B were lost",
    ),
];

#[test]
fn a_bad_line_is_refused_with_the_nearest_that_applies() {
    for &(text, why, nearest) in MISTAKES {
        let Checked { scenario, errors, .. } = check(text);
        let [bad] = &errors[..] else { panic!("{text}: {errors:?}") };
        assert!(
            scenario.is_none() && bad.line == text.split("; ").count() && bad.text.contains(why),
            "{bad}"
        );
        assert_eq!(bad.suggestions[0], nearest, "{text}");
    }
}

#[test]
fn a_suggestion_means_what_the_line_says() {
    for (typed, nearest) in [
        ("D reaches only B", "partition D | A C E"),
        ("C reaches only B", "it reaches only B"),
        ("D can only talk to B and C", "partition D | A E"),
        ("D reaches nobody", "partition D | A B C E"),
        ("D cannot hear B", "D no longer hears B"),
        ("D never gets the message from C", "C's messages to D were lost"),
        ("everyone but A crashes", "B and C and D and E crashes"),
        ("A goes offline for 2 s", "A is cut off for 2 s"),
        ("A's clock drifts by 10%", "A's clock runs 10% fast"),
        (
            "put x 1 at C, its appends late; put y 2 at C, the late messages are lost",
            "put y 2 at C; the late messages are lost",
        ),
    ] {
        let errors = check(&format!("raft with 5 servers; C times out; {typed}")).errors;
        assert_eq!(errors[0].suggestions[0], nearest, "{typed}");
    }

    for typed in [
        "B does not crash",
        "D is not cut off",
        "D doesn't time out",
        "D never recovers",
        "A loses the election",
        "A is down until B recovers",
        "delete x at C",
    ] {
        let errors = check(&format!("raft with 5 servers; C times out; {typed}")).errors;
        assert_eq!(errors[0].suggestions, [format!("# {typed}")]);
    }
}

/// The wordings that an error's own sentence recommends.
fn recommended(bad: &BadMoves) -> Vec<&str> {
    let advice = ["You can write ", "such as "].iter().find_map(|words| bad.text.split_once(words));
    advice.map_or("", |(_, rest)| rest).split('`').skip(1).step_by(2).collect()
}

#[test]
fn every_wording_that_an_error_recommends_works() {
    const GUESSES: [&str; 14] = [
        "A wins",
        "B's alarm fires",
        "the leader crashes",
        "Z crashes",
        "A recovers",
        "A times out, its gossip lost",
        "drop A's message to B",
        "the late messages arrive",
        "client writes x=4 to B",
        "A crashes after its hello arrives",
        "A crashes after round 90",
        "wait a bit",
        "partition A",
        "A's clock is fast",
    ];
    let guessed =
        ["raft; A times out", "paxos; propose tea", "2pc", "lease; write", "generals", "chain", "pbft"]
            .into_iter()
            .flat_map(|above| GUESSES.map(|guess| format!("{above}; {guess}")));

    let mut tried = 0;
    for text in guessed.chain(MISTAKES.iter().map(|it| it.0.to_owned())) {
        let above = text.rsplit_once("; ").map_or("", |(above, _)| above);
        for bad in check(&text).errors {
            for line in bad.suggestions.iter().map(String::as_str).chain(recommended(&bad)) {
                assert_eq!(check(&format!("{above}\n{line}")).errors, [], "{text}: {bad}");
                tried += 1;
            }
        }
    }
    assert!(tried > 150, "{tried}");
}

#[test]
fn a_text_past_a_limit_gets_one_error() {
    let errors = check(&format!("2pc{}", "; 1 ms passes".repeat(310))).errors;
    assert_eq!(errors.iter().map(|bad| bad.line).collect::<Vec<_>>(), [302]);
}

#[test]
fn every_bad_line_is_marked() {
    let errors = check("raft; A becomes leader; put x 1 at A; Z crashes; B crashes; B crashes").errors;
    assert_eq!(errors.iter().map(|bad| bad.line).collect::<Vec<_>>(), [2, 4, 6]);
}

#[test]
fn a_line_a_clause_or_a_variant_without_effect_gets_a_warning() {
    for (text, line, why) in [
        ("raft; A times out; put x 1 at A, its message to B arrives", 3, "changes nothing"),
        ("raft; partition A | B C; partition A B | C", 3, "A–B stays cut"),
        ("raft; A times out; isolate A B C", 3, "this cuts nothing"),
        ("raft; A times out, its vote? to B late by 1 s", 2, "the run ends before"),
        ("chain with 3 servers", 1, "C is the master"),
        ("raft; A times out; A's clock is 1 s ahead; put x 1", 3, "does not read its wall clock"),
        (
            "raft with variant = read-unconfirmed; A times out; get x at A",
            1,
            "changes nothing in these moves",
        ),
        ("paxos; propose tea at A, reaching B, its accepts late", 2, "overrides the reach"),
        ("chain; put x 2 at A, reaching B", 2, "leaves nobody out"),
    ] {
        let Checked { errors, warnings, .. } = check(text);
        assert!(
            matches!(&warnings[..], [it] if it.line == line && it.text.contains(why)),
            "{warnings:?} {errors:?}"
        );
    }
    assert_eq!(check(&lightcone_test_data::input_text("moves/figure-8.moves")).warnings, []);
}

#[test]
fn no_value_swallows_a_clause_or_a_node() {
    for (typed, meant) in [
        ("A proposes tea, its messages late", "propose tea at A, its messages late"),
        ("B proposes coffee, reaching C", "propose coffee at B, reaching C"),
        ("A proposes tea; C proposes coffee at once", "propose tea at A; propose coffee at C, at once"),
    ] {
        for protocol in ["paxos", "fast_paxos"] {
            assert_eq!(
                read(&format!("{protocol}; {typed}")),
                read(&format!("{protocol}; {meant}")),
                "{typed}"
            );
        }
    }
    assert_eq!(read("raft; A times out; get x, at A"), read("raft; A times out; get x at A"));
    assert_eq!(read("2pc; run, its commits lost"), read("2pc; run at A, its commits lost"));
    assert!(check("paxos; propose tea at Z").errors[0].text.contains("no node Z"));
}

#[test]
fn lists_fences_and_other_tenses_read_like_plain_lines() {
    let plain = read("raft\nA times out\nput x 1 at A\nA crashes");
    for typed in [
        "raft\n1. A times out\n2) put x 1 at A\n3. A crashes",
        "```text\nraft\n* A times out\n• put x 1 at A\n– A crashes\n```",
        "Raft with 3 servers:\nnode A timed out\nA wrote x=1\nkill A",
    ] {
        assert_eq!(read(typed), plain, "{typed}");
    }

    let kinds = |text| read(text).script.iter().map(|entry| entry.action.name()).collect::<Vec<_>>();
    assert_eq!(kinds("raft; A restarts"), ["crash", "recover"]);
    assert_eq!(kinds("raft; A crashes; A loses its disk; A recovers"), ["amnesia", "recover"]);
    for jumps in [
        "B's clock jumps 1 s ahead; B's clock jumps 1 s ahead",
        "B's clock is 3 s ahead; set B's clock back by 1 s",
    ] {
        assert!(write(&read(&format!("lww; {jumps}"))).ends_with("2 s ahead\n"), "{jumps}");
    }
}

#[test]
fn a_saved_run_with_a_refused_line_opens_and_plays_on() {
    let saved = serde_json::to_string(&read("2pc; run no=C at A")).unwrap().replace("no=C", "no=D");
    let saved: Scenario = serde_json::from_str(&saved).unwrap();
    assert_eq!(check(&write(&saved)).errors.len(), 1);
    assert!(run(&saved).trace().ops().all(|call| call.returned.is_some()));

    let crash = Gesture::Act(Action::Crash { node: NodeId::server(1) });
    let edit = Demo::of(&saved, find("2pc").unwrap()).unwrap().apply(crash, Key::end_of(saved.until));
    assert!(write(&edit.unwrap().unwrap().scenario).ends_with("B crashes\n"));
}

#[test]
fn the_offers_have_this_protocol_s_calls_timers_and_messages() {
    for (above, typed, offered) in [
        ("", "pax", "paxos"),
        ("raft", "", "A times out"),
        ("raft\nA times out", "A's h", "A's heartbeat fires"),
        ("raft\nA times out\nA crashes", "A", "A recovers"),
        ("paxos", "pro", "propose tea at A"),
        ("paxos", "propose tea at A, its acc", "propose tea at A, its accept lost"),
        ("2pc\ntransact at A", "A crashes after", "A crashes after B's yes to A arrives"),
    ] {
        let lines = offers(above, typed);
        assert!(lines.iter().any(|line| line == offered), "{typed}: {lines:?}");
        for line in lines {
            read(&format!("{above}\n{line}"));
        }
    }
    assert_eq!(offers("raft", "A recov"), [""; 0]);
}

#[test]
fn a_listed_call_works_in_a_protocol_that_starts_without_clients() {
    for text in ["bully; 100 ms pass; who at A", "cristian; 500 ms pass; time at B", "berkeley; time at B"] {
        let run = run(&read(text));
        assert_eq!(run.trace().ops().filter(|call| call.returned.is_some()).count(), 1, "{text}");
    }
}
