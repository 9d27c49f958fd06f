//! The proposals and sentences of the partition editor, the list of pending events and the jump menu.

use lightcone_sim::session::PendingItem;
use lightcone_sim::trace::landmarks::Landmark;
use lightcone_sim::{Action, NodeId};
use lightcone_web_state::doc::{DocumentAction, OpenDocument};
use lightcone_web_state::panels::waiting::{Conditions, waits_for};
use lightcone_web_state::panels::{jump, partition};

use crate::reader::{A, B, C, D, E, Reader, assert_says};

fn proposed_groups(Reader { doc, .. }: &Reader) -> Vec<Vec<NodeId>> {
    partition::groups(&partition::first_grouping(&*doc.run.session(), &doc.scenario, doc.now, None))
}

#[test]
fn the_partition_editor_proposes_to_cut_off_the_leader_with_one_other() {
    let reader = Reader::at("raft?t=950ms");
    assert_eq!(reader.role(C), "leader");
    assert_eq!(proposed_groups(&reader), [vec![A, C], vec![B, D, E]]);
}

#[test]
fn without_a_leader_it_proposes_to_part_two_servers_from_three() {
    assert_eq!(proposed_groups(&Reader::at("raft?t=10ms")), [vec![A, B], vec![C, D, E]]);
}

fn why_not_yet(reader: &Reader, item: PendingItem) -> String {
    let OpenDocument { run, scenario, now, presenting, .. } = &*reader.doc;
    let pending = reader.pending().into_iter().find(|row| row.what == item).unwrap();
    waits_for(&*run.session(), scenario, &pending, *now, presenting.quiz, &Conditions::default())
}

#[test]
fn a_pending_event_says_what_it_waits_for() {
    let mut reader = Reader::at("raft?t=905ms");
    let items = reader.pending().into_iter().map(|row| row.what);
    let (timers, messages): (Vec<_>, Vec<_>) = items.partition(|item| matches!(item, PendingItem::Timer(_)));
    let message @ PendingItem::Message { to, .. } = messages[0] else { panic!("a timer") };
    assert_says(&why_not_yet(&reader, message), "It is on its way: ");
    assert_says(&why_not_yet(&reader, timers[0]), "It fires when it is due by ");

    for (action, item, reason) in [
        (Action::Crash { node: to }, message, format!("{to} is down")),
        (
            Action::Pause { node: to, vm: false },
            message,
            format!("{to} is paused and will handle it after resuming"),
        ),
        (Action::HoldAll { on: true }, timers[0], "Everything waits for you".to_owned()),
    ] {
        reader.act(action);
        assert_says(&why_not_yet(&reader, item), &reason);
        reader.press(DocumentAction::Undo);
    }
}

#[test]
fn a_jump_leads_to_the_next_leader_unless_a_quiz_hides_it() {
    let mut reader = Reader::at("raft?t=10ms");
    let (event, moment) = jump::landmark(&reader.doc, Landmark::Leader).unwrap();
    reader.press(DocumentAction::Go(moment));
    assert_eq!(reader.role(event.node), "leader");

    let refusal = |reader: Reader, kind| jump::landmark(&reader.doc, kind).unwrap_err();
    assert_eq!(refusal(reader, Landmark::Violation), "There is no violation ahead in this run.");
    assert_says(&refusal(Reader::at("raft?t=10ms&quiz"), Landmark::Leader), "stays hidden in a quiz");
}
