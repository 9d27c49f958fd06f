//! Undo, redo and branches.

use lightcone_sim::Action;
use lightcone_web_state::doc::DocumentAction;

use crate::reader::{B, D, Reader};

#[test]
fn an_edit_after_undo_leaves_nothing_to_redo() {
    let mut reader = Reader::at("raft?t=900ms");
    reader.act(Action::Crash { node: B });
    reader.press(DocumentAction::Undo);
    assert!(reader.doc.can_redo());

    reader.act(Action::Crash { node: D });
    assert!(!reader.doc.can_redo());
    reader.press(DocumentAction::Redo);
    assert_eq!(reader.script(), ["D crashes"]);
}

#[test]
fn each_branch_keeps_its_script_and_its_undo() {
    let mut reader = Reader::at("raft?t=900ms");
    let go_to_other =
        |reader: &mut Reader| reader.press(DocumentAction::Switch(reader.doc.branches.shown().unwrap().id));
    reader.press(DocumentAction::Branch);
    reader.act(Action::Crash { node: B });

    go_to_other(&mut reader);
    assert_eq!(reader.doc.branches.name(), "First");
    assert!(reader.script().is_empty() && !reader.doc.can_undo());

    go_to_other(&mut reader);
    assert_eq!(reader.doc.branches.name(), "Branch 2");
    assert_eq!(reader.script(), ["B crashes"]);
    reader.press(DocumentAction::Undo);
    assert!(reader.script().is_empty());
}
