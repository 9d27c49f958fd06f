//! The story of a run of moves says what happened, and invents nothing.

use lightcone_sim::ask::{Question, Subject};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_test_data::input_text;

use crate::{read, run, titles};

const FORGOTTEN_VOTE: &str = "raft; A times out, reaching B; B loses its disk; B recovers; C times out";

/// The answers of *Why?* for the events that `choose` picks, at the end of the run.
fn answers(text: &str, choose: impl Fn(&lightcone_sim::trace::Trace) -> Vec<EventId>) -> String {
    let scenario = read(text);
    let run = run(&scenario);
    let story = Story::of(run.trace());
    let why = |event| Question::Why(Subject::Event(event)).answer(&*run, &story, Key::end_of(scenario.until));
    choose(run.trace()).into_iter().filter_map(why).map(|it| it.sentence + "\n").collect()
}

#[test]
fn outcomes_are_told() {
    for (text, title) in [
        ("raft with 5 servers; A times out; put x 1, reaching B; put y 2, reaching C", "x=1 is committed"),
        ("raft; A times out; put x 1; get x", "read x → 1"),
        ("raft; A times out; put x 1; cas x 5 6", "change x from 5 to 6 → failed"),
        ("raft; A times out; A pauses; put x 1 at A; A resumes", "x=1 is committed"),
        ("raft with pre_vote = true; A times out; put x 1, reaching B; C times out", "C begins no term"),
        ("2pc; transact (A against) at A", "A aborts t1"),
    ] {
        let told = titles(&read(text));
        assert!(told.iter().any(|it| it.starts_with(title)), "{text}: {told:?}");
    }
}

#[test]
fn a_timer_that_a_move_fires_has_no_other_cause() {
    let said = answers(&input_text("moves/figure-8.moves"), |trace| trace.order().to_vec());
    assert!(said.contains("E wins term 2") && !said.contains("timed out, because"), "{said}");
}

#[test]
fn an_open_call_has_its_present_reason() {
    let text = "raft with 5 servers, noop = true; A times out; partition A B | C D E; put x 1 at A; heal; E times out";
    let said = answers(text, |trace| {
        trace.ops().map(|it| EventId { node: it.id.client, index: it.invoked }).collect()
    });
    assert!(said.contains("A has deleted x=1. c1 has not asked again") && !said.contains("cut"), "{said}");
}

#[test]
fn why_leads_from_a_violation_to_the_fault_or_the_struck_rule() {
    let figure_8 =
        input_text("moves/figure-8.moves").replacen("servers", "servers, variant = commit-older-term", 1);
    for (text, root) in [(FORGOTTEN_VOTE, "B lost its disk"), (&figure_8, "of the current term” is off")] {
        let said = answers(text, |trace| vec![trace.violations()[0].event]);
        assert!(said.contains(root), "{said}");
    }
}

#[test]
fn the_conclusion_keeps_the_lesson() {
    let deletion = "raft; A times out; put x 2 at A, reaching nobody; A crashes; B times out; put x 3 at B; A recovers; 100 ms pass";
    for (text, lesson) in [(deletion, "A deletes x=2"), (FORGOTTEN_VOTE, "“election safety” is broken")] {
        let run = run(&read(text));
        let said = Story::of(run.trace()).conclusion(&*run);
        assert!(said.starts_with("Your move.") && said.contains(lesson), "{said}");
    }
}

#[test]
fn a_call_that_only_its_client_holds_up_says_so() {
    let calls = |trace: &lightcone_sim::trace::Trace| {
        trace.ops().map(|it| EventId { node: it.id.client, index: it.invoked }).collect()
    };
    assert_eq!(answers("lease; write by c1; c1 pauses", calls), "“write” waits. c1 is paused.\n");
    assert!(answers("lease; write by c1", calls).contains("c1 waits for its timer “write prepared”"));
}

#[test]
fn a_correction_is_explained_by_the_reading_before_it() {
    let scenario = read("cristian; B's clock runs 10% slow; set C's clock back by 2 s; 1 s passes");
    let run = run(&scenario);
    let story = Story::of(run.trace());
    let why = |it: &lightcone_sim::story::Episode<'_>| {
        Some(Question::Why(Subject::Episode(it.first())).answer(&*run, &story, it.end())?.sentence)
    };
    let said: Vec<String> = story.episodes(Key::end_of(scenario.until)).iter().filter_map(why).collect();
    assert!(said.iter().any(|it| it.contains("+2000 ms") && it.contains("is 2029 ms behind")), "{said:?}");
    assert!(!said.iter().any(|it| it.contains("timer ran out")), "{said:?}");
}
