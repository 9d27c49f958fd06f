//! Edits between two events of one instant, in a timed run.

use lightcone_labs::predicate::{Bound, Predicate};
use lightcone_labs::{Judge, end};
use lightcone_sim::ids::MsgId;
use lightcone_sim::protocol::promise::Hazard;
use lightcone_sim::trace::FateKind;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_web_state::doc::{DocumentAction, Intervention};
use serde_json::json;

use crate::reader::{A, B, C, D, Reader};

/// FloodMin without faults. Of the first round's messages, only one to A has arrived.
fn within_a_round() -> Reader {
    let network = json!({ "timing": { "synchronous": { "round": "100ms" } } });
    let scenario = json!({ "version": 1, "protocol": "floodmin", "nodes": 4, "network": network, "seed": 1, "until": "400ms" });
    let mut reader = Reader::of_file(&scenario);
    reader.press(DocumentAction::ToStart);
    reader.step_until(|it| it.doc.now.at == Ns::ms(100));
    reader
}

/// The first round's message between two nodes.
fn message(reader: &Reader, from: NodeId, to: NodeId) -> MsgId {
    let session = reader.doc.run.session();
    session.trace().messages().find(|(id, it)| id.node == from && it.to == to).unwrap().0
}

fn fate(reader: &Reader, from: NodeId, to: NodeId) -> FateKind {
    let id = message(reader, from, to);
    reader.doc.run.session().trace().message(id).unwrap().fate.kind
}

#[test]
fn a_crash_is_the_next_event_and_the_rest_of_the_round_follows() {
    let mut reader = within_a_round();
    let (events, _) = reader.doc.place();
    reader.act(Action::Crash { node: C });
    assert_eq!((reader.doc.place().0, reader.is_down(C)), (events + 1, true));
    assert_eq!([fate(&reader, A, C), fate(&reader, C, D)], [FateKind::ToCrashed, FateKind::Delivered]);

    reader.press(DocumentAction::Step);
    reader.act(Action::Crash { node: D });
    assert_eq!((reader.doc.place().0, reader.doc.now.at), (events + 3, Ns::ms(100)));
    assert_eq!([fate(&reader, A, B), fate(&reader, C, D)], [FateKind::Delivered, FateKind::ToCrashed]);
}

#[test]
fn a_cut_a_loss_a_hold_and_a_delivery_act_within_the_round_too() {
    let after = |action: &dyn Fn(MsgId) -> Action| {
        let mut reader = within_a_round();
        reader.act(action(message(&reader, A, C)));
        assert_eq!(fate(&reader, A, D), FateKind::Delivered);
        assert_eq!(
            reader.doc.run.session().trace().node_count_until(D, reader.doc.now),
            1,
            "D has only started"
        );
        fate(&reader, A, C)
    };
    assert_eq!(after(&|_| Action::Cut { from: A, to: C, until: None }), FateKind::Cut);
    assert_eq!(after(&|message| Action::Drop { message }), FateKind::Dropped);
    assert_eq!(after(&|message| Action::Hold { message }), FateKind::InFlight);

    let mut reader = within_a_round();
    let (events, _) = reader.doc.place();
    reader.press(DocumentAction::Do(Intervention::Deliver(message(&reader, A, D))));
    assert_eq!((reader.doc.place().0, reader.doc.last_event().unwrap().node), (events + 1, D));
}

#[test]
fn a_message_that_has_waited_for_a_crash_can_still_be_held() {
    let mut reader = within_a_round();
    reader.act(Action::Crash { node: B });
    assert_eq!(reader.doc.late_messages(), []);

    let message = message(&reader, A, C);
    reader.act(Action::Hold { message });
    assert_eq!((fate(&reader, A, C), reader.doc.late_messages()), (FateKind::InFlight, vec![message]));
}

#[test]
fn the_crash_is_the_only_change_and_the_only_fault() {
    let mut reader = within_a_round();
    reader.act(Action::Crash { node: C });
    let [crash] = reader.doc.own_entries()[..] else { panic!("{:?}", reader.script()) };
    let crash = crash.id;
    assert_eq!(reader.doc.changes().len(), 1);
    {
        let session = reader.doc.run.session();
        let one = Predicate::Added(Bound { at_least: Some(1), at_most: Some(1) });
        assert!(Judge::new(&*session, &[]).holds(&one, end(&*session)));
        let hazards = session.simulation().promises().unwrap().hazards(&reader.doc.scenario);
        assert_eq!(
            [Hazard::Crash, Hazard::Delay, Hazard::Timer].map(|it| hazards.has(it)),
            [true, false, false]
        );
    }

    reader.press(DocumentAction::Do(Intervention::Remove(crash)));
    assert_eq!(reader.script(), [""; 0]);
}

#[test]
fn no_message_arrives_early_because_another_setting_has_changed_the_ids() {
    let mut reader = within_a_round();
    reader.act(Action::Crash { node: C });
    reader.press(DocumentAction::Apply(Box::new(Scenario { nodes: 3, ..(*reader.doc.scenario).clone() })));
    assert!(reader.doc.run.session().trace().messages().all(|(_, it)| it.fate.at.0 == it.natural.0));
}
