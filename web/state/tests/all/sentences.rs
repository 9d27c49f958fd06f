//! Headings, captions and answers in runs that tempt a false sentence.

use lightcone_sim::Ns;
use lightcone_sim::ask::{Question, Subject};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_web_state::doc::DocumentAction;

use crate::reader::{Reader, assert_says};

fn answer(reader: &Reader, question: Question, now: Key) -> String {
    let run = &reader.doc.run;
    let answer = question.answer(&*run.session(), &run.story(), now).unwrap();
    let lanes = answer.lanes.iter().map(|lane| format!(" [{}: {}]", lane.node, lane.text));
    answer.sentence.clone() + &lanes.collect::<String>()
}

/// Each heading with its answer, the answers for the calls that wait, and the captions of the first steps.
fn transcript(reader: &Reader) -> String {
    let session = reader.doc.run.session();
    let trace = session.trace();
    let end = Key::end_of(trace.reached());

    let mut lines = Vec::new();
    for episode in reader.doc.run.story().episodes(end) {
        let why = answer(reader, Question::Why(Subject::Episode(episode.first())), episode.end());
        lines.push(format!("{} | {why}", episode.heading(&*session)));
    }
    for call in trace.ops().filter(|call| call.returned.is_none()) {
        let event = EventId { node: call.id.client, index: call.invoked };
        lines.push(answer(reader, Question::Why(Subject::Event(event)), end));
    }
    lines.extend(
        trace.order().iter().take(250).map(|&id| reader.doc.sentence_at(trace.event(id).unwrap().key)),
    );
    lines.join("\n")
}

/// A run, words that it must have, and words that would be false or misleading there.
const RUNS: &[(&str, &str, &str)] = &[
    ("sentences/abd-ended-write.json", "every write to this key that completed before", "that ended"),
    ("sentences/raft-figure8.json", "executes it once it is committed", "once a majority"),
    (
        "sentences/raft-figure8.json",
        "may not commit it: the entry is from an older term",
        "its term is older",
    ),
    ("sentences/paxos-lost-but-chosen.json", "A has given up 1.A", "has lost"),
    ("sentences/raft-joint.json", "it counts 1 of 3 old and 0 of 3 new", "and needs 1 more"),
    ("sentences/raft-joint.json", "B has 2 of 3 old and 1 of 3 new votes", "2 of the 2 votes"),
    ("sentences/raft-joint.json", "is of the leader's own term, so each server", "members stay the same"),
    ("sentences/raft-joint.json", "(dissertation, §4.3)", "(§"),
    ("sentences/2pc-presume.json", "until all have acknowledged it", "only as long as"),
    ("sentences/vr-is-up.json", "B hears from A", "is up"),
    ("sentences/raft-fired-early.json", "B's election timer fires", "heard no leader"),
    ("sentences/raft-prevote-both.json", "has a majority of pre-votes: it votes", "timer fires: it votes"),
    ("why/a1-paused-2pc.json", "“transact” waits. A is paused.", "on their way"),
    ("why/a2-twin-2pc.json", "[C: answered “done t1”]", "lost"),
    ("why/a3-not-asked-1.json", "[B: C's “view 2?” was lost: the link was cut]", "not asked"),
    ("why/a4-furthest.json", "[B: its answer “ok 1” was lost: C was down]", "B: was down when C's"),
    ("why/a5-lost-result-raft.json", "“write x=3” waits. A's “ok” to c3 was lost", "waits. The message to C"),
    ("why/a6-other-vr.json", "it counts 3 of 5 | A commits x=1", "| A cannot commit get x yet"),
    ("why/a7-no-cause-raft.json", "B and C refuse, as a leader seems to be at work", "has sent nothing"),
    ("why/a7-no-cause-vr.json", "no start-view from B. The link to B was cut", "[C: its answer “view 4?”"),
    ("why/a8-repeat-2pc.json", "| A has run this call before", "| A got"),
    ("why/a8-repeat-multi-paxos.json", "| D has executed this request", "| D got"),
    ("demos/d1d.link", "A and C have not won term 1", "\nA has not won term 1"),
    ("demos/d9a.link", "A learns tea: A and B accept", "tea is chosen: A and B"),
    ("study/c7a.link", "D stores x=1 as entry 2, not yet known to be committed.", "up to 1, and executes"),
    ("study/c7c.link", "has x=1 already, and keeps its whole log", "got “append x=1”"),
    ("study/t5.link", "C recovers. C finds no open yes vote", "blocked"),
];

#[test]
fn a_run_has_the_true_words_and_not_the_false_ones() {
    let mut faults = Vec::new();
    for (name, right, wrong) in RUNS {
        let Some(reader) = Reader::of_finding(name) else { return };
        let text = transcript(&reader);
        faults.extend((!text.contains(right)).then(|| format!("{name} lacks “{right}”")));
        faults.extend(text.contains(wrong).then(|| format!("{name} says “{wrong}”")));
    }
    assert_eq!(faults, [""; 0]);
}

#[test]
fn a_wait_is_blamed_on_the_fault_that_causes_it() {
    for (name, right, wrong) in [
        ("pbft-lost-prepare", "not prepared it. B's “prepare 1” to C was lost", "not prepared it. D is down"),
        ("pbft-tolerated-crash", "write x=1 has to wait", "has to wait: D is down"),
        ("raft-cut-and-crash", "timed out, because the link", "timed out, because B had crashed"),
        ("vr-old-pause", "refused", "A timed out, because B was paused"),
        ("pbft-overtaken", "write x=1 has to wait", "A timed out, because D had crashed"),
        ("pbft-resent", "Several messages to A were lost", "has to wait: c1's message to B is lost"),
        ("paxos-two-faults", "because B had crashed and C was paused", "because B had crashed."),
        ("chain-paused-head", "D removes A", "D's chain is"),
        ("zab-one-way", "D heard nothing from B: the link from B to D was cut", "D had crashed"),
        ("raft-deposed", "“write x=1” waits. A took the call, and then crashed", "stepped down"),
    ] {
        let file = lightcone_test_data::input_text(&format!("sentences/{name}.json"));
        let text = transcript(&Reader::of_file(&file.parse().unwrap()));
        assert!(text.contains(right) && !text.contains(wrong), "{name}: {text}");
    }
}

#[test]
fn an_answer_does_not_blame_another_attempt_or_another_fault() {
    for (name, ms, wrong) in [
        ("lease-later-grant", 1_499, "“yours, 1” to c1 was lost"),
        ("3pc-queued-call", 1_100, "“no answer”. The message to A is on its way"),
        ("pbft-paused-primary", 833, "B has not asked it"),
        ("pbft-one-cut-off", 141, "links to B and C were cut"),
        ("3pc-resume", 700, "busy"),
        ("vr-old-primary", 799, "its answer “2: x=2”"),
    ] {
        let file = lightcone_test_data::input_text(&format!("sentences/{name}.json"));
        let reader = Reader::of_file(&file.parse().unwrap());
        let moments = reader
            .doc
            .beats()
            .into_iter()
            .filter(|beat| (Ns::ms(ms - 1)..=Ns::ms(ms)).contains(&beat.at))
            .chain([Key::end_of(Ns::ms(ms))]);
        let answers: Vec<String> =
            moments.map(|now| answer(&reader, Question::Why(Subject::Present), now)).collect();
        assert!(answers.iter().all(|it| !it.contains(wrong)), "{name}: {answers:#?}");
    }
}

#[test]
fn an_answer_holds_under_the_conditions_of_its_run() {
    for (name, question, ms, right, wrong) in [
        ("raft-snapshot-boot", "why B:30", 1_001, "or at the end of the snapshot", "at 0, and"),
        ("floodmin-sees", "as B", 101, "Delays are bounded", "look the same"),
        ("paxos-equal-ballot", "why A#1", 111, "asks the acceptors for promises. [", "equal ballot"),
        ("raft-first-timeout", "why C:2", 166, "C's election timer fires", "crashed"),
        ("raft-behind-uncommitted", "why B:2", 61, "the others may still elect it", "stops a candidate"),
        (
            "raft-committed-older",
            "why C:10",
            431,
            "cannot tell whether this entry is committed",
            "Some later",
        ),
    ] {
        let Some(reader) = Reader::of_finding(&format!("sentences/{name}.json")) else { return };
        let text = answer(&reader, question.parse().unwrap(), Key::end_of(Ns::ms(ms)));
        assert!(text.contains(right) && !text.contains(wrong), "{name}: {text}");
    }
}

#[test]
fn a_note_about_its_node_needs_no_trigger() {
    let reader = Reader::at("3pc?nodes=3&until=1s");
    let text = transcript(&reader);
    let votes: Vec<&str> = text.lines().filter(|line| line.contains(" s: B votes yes")).collect();
    assert!(!votes.is_empty() && votes.iter().all(|line| !line.contains("B got")), "{text}");
}

#[test]
fn the_last_caption_says_who_still_waits() {
    let mut reader = Reader::of_file(&serde_json::json!({
        "version": 1, "protocol": "2pc", "nodes": 3, "seed": 1, "until": "2s",
        "network": { "latency": { "constant": "20ms" } },
        "workload": { "clients": 1, "ops": [] },
        "script": [
            { "at": "100ms", "do": "op", "client": "c1", "op": "run", "node": "A" },
            { "at": "190ms", "do": "crash", "node": "A" },
        ],
    }));
    let captions = reader.read_on();
    assert_eq!(
        captions.last().unwrap(),
        "The end. B and C still wait for A, which is down. “transact” has no answer."
    );
}

#[test]
fn next_goes_on_until_a_follower_has_caught_up() {
    let Some(mut reader) = Reader::of_finding("study/c3.link") else { return };
    reader.read_on();
    let session = reader.doc.run.session();
    let length =
        |node: &str| session.node(node.parse().unwrap(), reader.doc.now).unwrap().view.unwrap().log.len();
    assert_eq!([length("A"), length("C")], [6, 6]);
}

#[test]
fn next_stops_at_a_commit_after_a_timeout() {
    let Some(mut reader) = Reader::of_finding("demos/d14c.link") else { return };
    reader.press(DocumentAction::Go(Key::START));
    assert_says(&reader.read_on().join("\n"), "0.163 s: A ");
}
