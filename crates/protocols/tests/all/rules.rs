//! Pseudocode agrees with its handlers, and a timeout leads to its fault.

use lightcone_protocols::find;
use lightcone_sim::ids::EventId;
use lightcone_sim::rules::Card;
use lightcone_sim::trace::EventKind;
use lightcone_sim::{Action, NodeId, Ns, Scenario, why};
use lightcone_story::cards::{self, lines};
use lightcone_story::script::Script;
use lightcone_story::{A, B, C, Played, with};

const D: NodeId = NodeId::server(3);
const E: NodeId = NodeId::server(4);
const C1: NodeId = NodeId::client(0);
const C2: NodeId = NodeId::client(1);

fn script(protocol: &str, servers: u16) -> Script {
    Script::new(*find(protocol).unwrap(), servers)
}

fn usual(protocol: &str) -> Scenario {
    (find(protocol).unwrap().scenario)(None)
}

fn assert_every_line_runs(usual: Scenario, scripted: Vec<Played>) {
    cards::assert_every_line_runs(find(&usual.protocol).unwrap(), usual, scripted);
}

#[test]
fn every_line_of_paxos_runs() {
    assert_every_line_runs(usual("paxos"), Vec::new());
}

#[test]
fn every_line_of_raft_runs() {
    assert_every_line_runs(usual("raft"), Vec::new());
}

#[test]
fn every_line_of_two_phase_commit_runs() {
    assert_every_line_runs(with(usual("2pc"), "cooperative", true), Vec::new());
}

#[test]
fn every_line_of_multi_paxos_runs() {
    let led_by_c = || {
        let mut script = script("multi_paxos", 5).set("client_timeout", Ns::s(10).0);
        script.fire(50, C, "no leader heard");
        script
    };
    // Slot 1 reaches nobody, so the next leader finds a gap.
    let mut gap = led_by_c();
    gap.partition(195, &[C], &[A, B, D, E], 215);
    gap.op(200, C1, "put x 1", C);
    gap.op(208, C2, "put y 2", C);
    gap.act(230, Action::Crash { node: C });
    // A late answer tells A that C has chosen another command for A's slot.
    let mut overruled = led_by_c();
    overruled.cut(195, C, A, 225);
    overruled.op(200, C1, "put x 0", C);
    let question = overruled.hold(285, A, C, "Ask");
    overruled.fire(400, A, "no leader heard");
    overruled.partition(500, &[A, B], &[D, E], 900);
    overruled.cut(500, C, A, 900);
    overruled.cut(500, C, B, 900);
    overruled.fire(600, C, "no leader heard");
    overruled.op(650, C2, "put x 1", A);
    overruled.op(700, NodeId::client(2), "put x 2", C);
    overruled.release(903, question);
    assert_every_line_runs(
        with(usual("multi_paxos"), "lease", Ns::ms(140).0),
        vec![gap.play(1_000), overruled.play(1_300)],
    );
}

/// The first event of a node from `ms` on whose title has these words.
fn event(story: &Played, node: NodeId, ms: u64, words: &str) -> EventId {
    let (run, trace) = (story.session(), story.session().trace());
    let mut events =
        trace.order().iter().filter(|&&id| id.node == node && trace.event(id).unwrap().at() >= Ns::ms(ms));
    *events.find(|&&id| run.explain(id).unwrap().title.contains(words)).unwrap()
}

fn lit(card: &Card) -> Vec<&str> {
    lines(card).filter(|line| line.is_lit).map(|line| line.text.as_str()).collect()
}

fn duel() -> Script {
    let mut script = script("paxos", 3);
    script.partition(1, &[A], &[C], 500);
    script.op(10, C1, "propose tea", A);
    script.op(15, C2, "propose coffee", C);
    script
}

#[test]
fn a_refusal_shows_its_values_and_the_promise_behind_it() {
    let story = duel().play(100);
    let card = Card::at(story.session(), Some(event(&story, B, 0, "accept 1.A"))).unwrap();
    assert_eq!(lit(&card), ["on accept(b, value):", "if b ≥ promised:", "else: send nack(b, promised)"]);
    assert_eq!(lines(&card).find_map(|line| line.verdict.as_ref()).unwrap().text, "1.A ≥ 1.C is false");
    assert_eq!(card.why.unwrap().event, event(&story, B, 0, "prepare 1.C"));
}

#[test]
fn a_slot_after_a_gap_is_chosen_and_only_its_execution_waits() {
    let mut script = script("multi_paxos", 3);
    script.fire(50, C, "no leader heard");
    script.partition(205, &[C], &[A, B], 214);
    script.op(200, C1, "put x 1", C);
    script.op(207, C2, "put y 2", C);

    let story = script.play(240);
    let card = Card::at(story.session(), Some(event(&story, C, 237, ""))).unwrap();
    assert_eq!(lit(&card).last(), Some(&"the slot is chosen"));
    assert!(story.noted(C, "slot 2: it is chosen. Its execution waits for slot 1"));
}

#[test]
fn lines_after_a_crash_stay_dark() {
    let mut script = duel();
    let event = event(&script.play(100), B, 0, "prepare 1.A");
    script.act(20, Action::CrashInside { event, after: 1 });
    let card = Card::at(script.play(100).session(), Some(event)).unwrap();
    assert_eq!(lit(&card).last(), Some(&"write promised to disk, if new"));
}

#[test]
fn a_timeout_leads_to_its_fault_and_a_heartbeat_to_none() {
    let led_by_c = || {
        let mut script = script("raft", 3);
        script.fire(50, C, "election timeout");
        script
    };
    let (mut crash, mut cut) = (led_by_c(), led_by_c());
    crash.act(400, Action::Crash { node: C });
    crash.act(400, Action::Crash { node: B });
    cut.partition(400, &[A], &[C], 900);
    for (script, kind) in [(&crash, EventKind::Crash), (&cut, EventKind::Cut)] {
        let story = script.play(800);
        let reason = why::timeout(story.session(), event(&story, A, 400, "election timeout")).unwrap();
        assert_eq!(story.session().trace().event(reason.event).unwrap().kind, kind);
    }
    let story = cut.play(600);
    assert_eq!(why::timeout(story.session(), event(&story, C, 460, "C: heartbeat")), None);
}

#[test]
fn a_timeout_that_was_set_at_boot_leads_to_a_crash_only_if_no_other_server_is_up() {
    let mut script = script("raft", 3);
    script.act(10, Action::Crash { node: C });
    let reason = |story: Played| why::timeout(story.session(), event(&story, A, 50, "election timeout"));
    assert_eq!(reason(script.play(400)), None);

    script.act(20, Action::Pause { node: B, vm: false });
    assert_eq!(
        reason(script.play(400)).unwrap().text,
        "A heard nothing from B: B was paused. Nor from C: C had crashed"
    );
}
