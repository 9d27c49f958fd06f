//! The classic demos, and what becomes of them under other settings.

use lightcone_moves::{read_over, replay, with_random_delays};
use lightcone_protocols::find;
use lightcone_sim::order::Key;
use lightcone_sim::{Scenario, validate};
use lightcone_test_data::input_text;

use crate::{read, run, titles, write};

/// Each demo, and the beginning of its run's hash. People keep such texts, so a hash must not change.
const DEMOS: [(&str, &str); 10] = [
    ("adoption", "3171c2028b9f72ea"),
    ("blocked", "23678e800e7bcd6c"),
    ("fast-clock", "e1b38ae6410109cd"),
    ("figure-8", "03ba1b8b5cfb72ba"),
    ("leader-crash", "f664f331c0d78af0"),
    ("longer-log", "1105044c43e875c1"),
    ("lww-offset", "6c7380c11b7baec7"),
    ("overtaken", "915061b5a598ad80"),
    ("split-vote", "f2dc6f82affdd13b"),
    ("stale-candidate", "3b860bab78a09bb7"),
];

fn text(name: &str) -> String {
    input_text(&format!("moves/{name}.moves"))
}

#[test]
fn a_text_keeps_its_run() {
    for (name, pinned) in DEMOS {
        let scenario = read(&text(name));
        let hash = run(&scenario).hash(Key::end_of(scenario.until));
        assert_eq!(hash[..8].iter().map(|byte| format!("{byte:02x}")).collect::<String>(), pinned, "{name}");
    }
}

#[test]
fn the_public_text_of_a_demo_has_the_same_run_and_words() {
    let typed = "moves 2 # two\n1. raft with 3 servers; A times out # first\nnote: Term #1; A leads.\ntitle: T\n\
                 - \"put x #b\" at A // second\nask: And now?";
    for text in DEMOS.map(|(name, _)| text(name)).into_iter().chain([typed.to_owned()]) {
        let public = lightcone_moves::public_text(&text, lightcone_protocols::all());
        assert_eq!(read(&public), read(&text), "{public}");
    }
}

#[test]
fn a_demo_tells_the_story_of_its_script_written_by_hand() {
    for (name, _) in DEMOS {
        let Some(path) = lightcone_test_data::find(&format!("findings/moves/{name}.json")) else { return };
        let mut expected = titles(&validate::parse(&std::fs::read_to_string(path).unwrap()).unwrap());
        // Without moves, the second refusal counts as a repeat.
        expected.extend((name == "longer-log").then(|| "A has not won term 3".to_owned()));
        for title in &mut expected {
            *title = title.replace("“run”", "“transact”").replace("put x ", "write x=");
        }
        assert_eq!(titles(&read(&text(name))), expected, "{name}");
    }
}

#[test]
fn figure_8_loses_a_committed_entry_only_without_its_rule() {
    let sound = read(&text("figure-8"));
    assert_eq!(run(&sound).trace().messages().count(), 88);
    assert_eq!(run(&sound).trace().violations().len(), 0);

    let mut struck = sound;
    struck.params.insert("variant".to_owned(), "commit-older-term".into());
    assert_ne!(run(&replay(&struck, find("raft").unwrap()).unwrap()).trace().violations().len(), 0);
}

#[test]
fn random_delays_and_more_servers_replay_the_moves() {
    let raft = find("raft").unwrap();
    for seed in 1..=20 {
        let random = Scenario { seed, ..with_random_delays(read(&text("figure-8")), true) };
        let told = titles(&replay(&random, raft).unwrap()).join("\n");
        assert!(told.contains("x=1 is on a majority") && told.contains("E wins term 4"), "{told}");
    }

    let five = replay(&Scenario { nodes: 5, ..read(&text("stale-candidate")) }, raft).unwrap();
    assert_eq!(titles(&five)[1..3], ["A cannot commit x=1", "C wins term 2"]);
}

#[test]
fn a_replay_names_the_move_that_does_not_apply() {
    let error = replay(&Scenario { nodes: 3, ..read(&text("figure-8")) }, find("raft").unwrap()).unwrap_err();
    assert!(error.starts_with("move 4, “E times out”, does not apply: there is no node E"), "{error}");
}

#[test]
fn a_client_retries_only_when_it_is_told_to() {
    let waiting = "raft; A times out; A crashes; B times out; put x 1 at A; 3 s pass";
    let is_answered = |text: &str| run(&read(text)).trace().ops().all(|call| call.returned.is_some());
    assert!(!is_answered(waiting));
    assert!(is_answered(&format!("{waiting}; c1 times out")));
}

#[test]
fn a_crash_between_two_rounds_cuts_a_write_short() {
    let told =
        |round| titles(&read(&format!("raft; A times out; put x 1 at A; A crashes after round {round}")));
    assert_eq!(told(2)[1], "write x=1 has to wait");
    assert_eq!(told(3)[1], "x=1 is committed");
}

#[test]
fn a_late_message_outlasts_a_partition() {
    let told = titles(&read(
        "raft; A times out, its messages to B late, reaching B; A is cut off; heal; the late messages arrive",
    ));
    assert_eq!(told.last().unwrap(), "A wins term 1");
}

#[test]
fn a_program_plays_moves() {
    let own = find("own").unwrap();
    let program = (own.scenario)(None);
    let op = program.workload.ops[0].op.replace("{n}", "1").replace("{c}", "1");

    let scenario =
        read_over(&format!("own; {op} at A, reaching B; B crashes"), &[*own], Some(&program)).unwrap();
    assert!(scenario.script.iter().any(|entry| entry.action.name() == "drop"));
    assert_eq!(read_over(&write(&scenario), &[*own], Some(&scenario)).unwrap(), scenario);
}

#[test]
fn a_core_finishes_its_work_as_time_passes() {
    let run = run(&read("mesi; inc x at c1; 1 s pass"));
    assert!(run.trace().ops().next().unwrap().returned.is_some());
}

#[test]
fn a_call_whose_client_has_crashed_does_not_wait() {
    let titles = titles(&read("cache; put x 1 at c1; c1 crashes after round 1"));
    assert_eq!(titles.last().unwrap(), "write x=1 is cut short", "{titles:?}");
}
