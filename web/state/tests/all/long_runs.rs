//! Runs that take several slices to compute.

use std::cell::Cell;

use lightcone_sim::Action;
use lightcone_web_state::doc::DocumentAction;
use lightcone_web_state::link;

use crate::reader::{C, D, Reader};

/// Each reading is 100 ms after the last, so every slice ends as early as it may.
fn slow_machine() -> f64 {
    thread_local!(static MS: Cell<f64> = const { Cell::new(0.0) });
    MS.replace(MS.get() + 100.0)
}

fn long_run() -> Reader {
    let reader = Reader::with_clock(&link::from_link("raft?t=1s&until=120s").unwrap(), slow_machine);
    assert!(reader.doc.under_way().is_some());
    reader
}

fn wait(reader: &mut Reader) {
    while reader.doc.under_way().is_some() {
        reader.press(DocumentAction::Continue);
    }
    assert_eq!(reader.doc.computing(), None);
}

#[test]
fn edits_during_a_computation_add_up_and_can_be_undone() {
    let mut reader = long_run();
    reader.act(Action::Crash { node: C });
    assert!(reader.script().is_empty(), "the old run stays on the screen meanwhile");
    reader.act(Action::Crash { node: D });
    wait(&mut reader);
    assert_eq!(reader.script(), ["C crashes", "D crashes"]);
    assert!(reader.is_down(C) && reader.is_down(D));

    reader.press(DocumentAction::Undo);
    reader.press(DocumentAction::Undo);
    wait(&mut reader);
    assert!(reader.script().is_empty() && !reader.is_down(C));
}

#[test]
fn a_run_that_an_export_reads_goes_on_afterwards() {
    let mut reader = long_run();
    let run = reader.doc.run.clone();
    let export = run.session();
    let events = run.events();
    reader.press(DocumentAction::Continue);
    assert_eq!(reader.doc.under_way(), Some(events));

    drop(export);
    wait(&mut reader);
    assert!(reader.doc.run.is_done() && run.events() > events);
}
