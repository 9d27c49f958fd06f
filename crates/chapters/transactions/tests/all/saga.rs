use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::clients::answers;
use lightcone_story::*;
use lightcone_transactions::saga::Saga;

const ATOMICITY: &str = "all or nothing in the end";

fn ask(ms: u64, client: u16, op: &str, node: Option<NodeId>) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node })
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
fn a_lost_step_is_repeated_although_other_sagas_keep_the_coordinator_busy() {
    let mut scenario = Scenario { until: Ns::s(2), ..quiet::<Saga>() };
    scenario.push(Ns::ms(55), Action::Cut { from: A, to: B, until: Some(Ns::ms(80)) });
    let others = (1..19).map(|call| ask(call * 100, 1, "book", None));
    let story = play::<Saga>(with_script(scenario, [ask(50, 0, "book", None)].into_iter().chain(others)));
    assert_eq!(answers(&story)[0], "booked");
}

#[test]
fn the_story_tells_of_the_compensations() {
    let story = play::<Saga>(with_script(quiet::<Saga>(), [ask(100, 0, "book no=D", None)]));
    assert_eq!(
        story.headings(),
        [
            "B commits its step, and so does C: without a lock",
            "D refuses its step",
            "B and C compensate",
            "A reports “undone”: a step has failed"
        ]
    );
}
