use lightcone_building_blocks::replicated::{Index, Term};
use lightcone_consensus::raft::Raft;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::{Action, Ns};

use super::stage::*;

#[test]
fn a_restarted_server_has_its_term_vote_and_log_and_executes_the_log_again() {
    let mut scenario = quiet(5);
    scenario.push(Ns::ms(500), op("put x 1", C));
    scenario.push(Ns::s(1), Action::Crash { node: A });
    scenario.push(Ns::ms(1_100), Action::Recover { node: A });
    let stage = play(scenario);
    stage.assert_safe();
    let (state, disk) = stage.server(A, Ns::ms(1_050));
    assert_eq!(state, None);
    assert_eq!((disk.current_term, disk.voted_for, disk.log.last_index()), (Term(1), Some(C), Index(2)));
    let (state, same_disk) = stage.server(A, Ns::ms(1_100));
    assert_eq!(same_disk, disk);
    assert_eq!(state.expect("it is up").last_applied, Index(0));
    assert_eq!(stage.field(A, "state machine", Ns::ms(1_300)), "x=1");
}

/// Crashes a voter after it persists its vote, but before it sends the reply.
#[test]
fn a_vote_is_on_disk_before_it_is_sent() {
    let mut scenario = quiet(3);
    let vote = play(scenario.clone()).messages("RequestVoteReply", |label| label == "yes")[0];
    let event = {
        let stage = play(scenario.clone());
        let record = stage.run.trace().message(vote).copied().expect("it was sent");
        EventId { node: vote.node, index: record.event }
    };
    // The event has four effects: persist the term, persist the vote, set the timer, send the reply.
    scenario.push(Ns::ZERO, Action::CrashInside { event, after: 2 });
    scenario.until = Ns::ms(300);
    let stage = play(scenario);
    assert!(stage.run.trace().message(vote).is_none(), "the answer was never sent");
    let (state, disk) = stage.server(vote.node, Ns::ms(300));
    assert_eq!(state, None);
    assert!(disk.voted_for.is_some());
}

#[test]
fn a_follower_far_behind_is_brought_up_in_batches() {
    let mut scenario = with(quiet(3), |params| params.max_entries = 4);
    scenario.push(Ns::ms(500), Action::Crash { node: B });
    for number in 0..20 {
        scenario.push(Ns::ms(600 + number), op(&format!("append x {number}"), C));
    }
    scenario.push(Ns::s(5), Action::Recover { node: B });
    let stage = play(scenario);
    stage.assert_safe();
    assert_eq!(stage.answered(), 20);
    let leader = stage.leader(Ns::s(10));
    assert_eq!(stage.server(B, Ns::s(10)).1.log, stage.server(leader, Ns::s(10)).1.log);
    let full = stage.messages("AppendEntries", |label| label.ends_with(" & 3 more"));
    assert!(full.len() >= 4, "{full:?}");
    assert!(stage.messages("AppendEntries", |label| label.ends_with(" & 4 more")).is_empty());
}

#[test]
fn a_message_says_what_it_is_in_few_words_and_in_a_sentence() {
    use lightcone_sim::Session;
    let mut scenario = quiet(5);
    scenario.push(Ns::ms(500), op("put x 1", A));
    let stage = play(scenario);
    let story = [
        ("RequestVote", "vote? 1", "C asks for your vote in term 1; its log is empty.", false),
        ("RequestVoteReply", "yes", "You have my vote in term 1.", false),
        (
            "AppendEntries",
            "append x=1",
            "C leads term 1: store x=1 after entry 1 (term 1); committed up to 1.",
            false,
        ),
        ("AppendEntriesReply", "ok 2", "My log agrees with yours up to 2 (term 1).", false),
        ("AppendEntries", "heartbeat", "C leads term 1; committed up to 1.", true),
        ("Request", "write x=1", "c1's request 1: write x=1.", false),
        ("Reply", "ask C", "I do not lead, C does: request 1 belongs there.", false),
        ("Reply", "ok", "Request 1 is committed and executed: ok.", false),
    ];
    for (kind, label, sentence, routine) in story {
        let found = stage.messages(kind, |said| said == label);
        let views: Vec<_> = found.iter().filter_map(|&id| stage.run.message(id)).collect();
        assert!(
            views.iter().any(|view| view.sentence == sentence && view.routine == routine),
            "{label}: {:?}",
            views.first()
        );
    }
}

#[test]
fn the_commit_lag_counts_entries_that_lack_a_majority() {
    let mut scenario = quiet(3);
    scenario.push(Ns::ms(50), Action::Fire { timer: "A@1".parse().unwrap() });
    scenario.push(Ns::ms(400), Action::Crash { node: B });
    scenario.push(Ns::ms(400), Action::Crash { node: C });
    scenario.push(Ns::ms(500), op("put x 1", A));
    let story = lightcone_story::play::<Raft>(scenario);
    let gauges = |ms| story.session().simulation().gauges(A, Key::end_of(Ns::ms(ms)));
    assert_eq!([gauges(450), gauges(600)], [0, 1].map(|lag| [Gauge::level("commit lag", lag)]));
}
