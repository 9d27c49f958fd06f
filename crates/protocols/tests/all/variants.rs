//! A broken variant tells what it does, and not the rule that it leaves out.

use lightcone_protocols::find;
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_story::script::Script;
use lightcone_story::{A, B, C, Played, open_with, trouble, with};

/// All notes, and the sentences of all messages.
fn sentences(story: &Played) -> String {
    let run = story.session();
    let notes = run.trace().order().iter().flat_map(|&event| run.explain(event).unwrap().notes);
    let messages = run.trace().messages().filter_map(|(id, _)| Some(run.message(id)?.sentence));
    notes.chain(messages).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_variant_does_not_claim_the_rule_that_it_leaves_out() {
    for (protocol, variant, truth, falsehood) in [
        ("raft", "vote-not-persisted", "will lose this vote", "has given it to no other"),
        ("raft", "apply-uncommitted", "executes it at once", "once it is committed"),
        ("raft", "no-consistency-check", "unchecked", "My log agrees"),
        ("paxos", "quorum-too-small", "a quorum of only", "a majority"),
        ("paxos", "ignore-accepted", "counts as chosen", "for good"),
        ("paxos", "promise-not-persisted", "will lose this promise", "has promised no ballot"),
        ("multi_paxos", "ignore-accepted", "ignores the accepted", "Nobody has accepted"),
        ("commit", "ignore-accepted", "ignores any votes", "No acceptor that answered"),
        ("vote", "foregone", "whatever was proposed", "hears of water"),
        ("bully", "no-halt", "halts nobody", "it has halted"),
        ("zab", "ignore-promise", "still accepts older", "accepts nothing of an earlier"),
        ("swim", "same-incarnation", "refutes nothing", "and refutes that"),
        ("2pc", "decide-alone", "will abort on its own", "neither commit nor abort"),
        ("percolator", "ignore-primary", "without checking", "checks its primary"),
        ("shards", "read-at-once", "without checking", "under its lease"),
        ("single_writer", "answer-early", "may not be stored", "is stored: this"),
    ] {
        let entry = find(protocol).unwrap();
        let broken = with((entry.scenario)(None), "variant", variant);
        let told = (0..100)
            .map(|seed| sentences(&open_with(entry, trouble(seed, broken.clone(), Ns::s(4))).unwrap()))
            .find(|told| told.contains(truth));
        assert_eq!(told.map(|told| told.contains(falsehood)), Some(false), "{protocol}: {variant}");
    }
}

#[test]
fn a_vote_without_the_log_check_admits_that_the_log_is_behind() {
    let mut script = Script::new(*find("raft").unwrap(), 3)
        .set("variant", "vote-without-log-check")
        .set("logs", vec![vec![1, 1], vec![1, 1], vec![1]]);
    script.fire(50, C, "election timeout");

    let story = script.play(100);
    assert!(story.noted(A, "this variant ignores that"));
    assert!(!story.noted(A, "at least as up to date"));
}

#[test]
fn a_yes_that_was_sent_but_not_logged_breaks_atomicity_and_not_unanimity() {
    let mut script = Script::new(*find("2pc").unwrap(), 3).set("variant", "vote-not-persisted");
    script.op(10, NodeId::client(0), "run", A);
    let story = script.play(55);
    let event = *story.session().trace().order().iter().rfind(|event| event.node == B).unwrap();

    script.act(50, Action::CrashInside { event, after: 1 });
    script.act(100, Action::Recover { node: B });
    assert_eq!(script.play(2_000).broken(), ["atomicity"]);
}
