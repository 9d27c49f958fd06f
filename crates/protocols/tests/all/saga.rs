//! Tests of sagas: all steps are done in the end, or none is, and meanwhile others see a part of them.

use crate::registers::answers;
use crate::shared_log::longer;
use crate::story::*;
use lightcone_protocols::transactions::saga::Saga;
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::Protocol;
use lightcone_sim::scenario::{Action, Scenario, WeightedOp};
use lightcone_sim::time::Ns;

const ATOMICITY: &str = "all or nothing in the end";

fn ask(ms: u64, client: u16, op: &str, node: Option<NodeId>) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node })
}

fn troubled(seed: u64, variant: &str) -> Scenario {
    // Who asks again soon takes many steps, so that crashes inside them come while somebody puts servers up again.
    let mut usual = with(with(Saga::scenario(None), "variant", variant), "patience", Ns::ms(100).0);
    usual.workload.every = Ns::ms(300);
    let ops = ["book", "book no=C", "book no=D"];
    usual.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
    with_late_recoveries(trouble(seed, usual, Ns::s(8)))
}

#[test]
fn a_step_that_fails_undoes_those_before_it() {
    let story = play::<Saga>(Saga::scenario(None));
    assert_eq!(answers(&story), ["booked", "undone"]);
    let told = story.session().trace().messages();
    let undone = told.filter(|(id, _)| story.session().message(*id).is_some_and(|msg| msg.kind == "undone"));
    let mut undone: Vec<_> = undone.map(|(id, msg)| (msg.sent.0, id.node)).collect();
    undone.sort();
    assert_eq!(undone.iter().map(|(_, node)| *node).collect::<Vec<_>>(), [C, B], "the last one first");
}

#[test]
fn others_see_what_is_half_done() {
    let script = [ask(100, 0, "book no=D", None), ask(150, 1, "look", Some(B)), ask(400, 1, "look", Some(B))];
    let story = play::<Saga>(with_script(quiet::<Saga>(), script));
    assert_eq!(answers(&story), ["undone", "1 booking", "0 bookings"]);
}

#[test]
fn what_cannot_be_undone_must_come_last() {
    let wrong = play::<Saga>(example::<Saga>("What cannot be undone comes first"));
    assert_eq!(wrong.broken(), [ATOMICITY]);
    assert!(play::<Saga>(with(Saga::scenario(None), "final_step", "D")).broken().is_empty());
}

#[test]
fn whatever_happens_each_saga_ends_and_is_done_or_undone() {
    for seed in 0..seeds(200) {
        let story = play::<Saga>(troubled(seed, "correct"));
        assert!(story.broken().is_empty(), "{seed}: {:?}", story.findings());
        // The last call of each client may still be under way, and a server that crashes late keeps them waiting.
        let is_settled = |story: &Story| {
            let told = answers(story);
            told.len() > 6 && told.iter().filter(|answer| *answer == "nothing yet").count() <= 2
        };
        let settled = is_settled(&story) || is_settled(&play::<Saga>(longer(story.session().scenario())));
        assert!(settled, "{seed}: {:?}", answers(&story));
    }
}
