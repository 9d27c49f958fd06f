//! Decides how a run is edited. A *timed* run takes script entries at any time. A run of *moves* turns each gesture into
//! a move at the playhead. A *recording* is a log or a sketch, whose events are given.
//!
//! The rest of the page reads the fields of [`Editing`], and does not ask which kind of run it has.

use lightcone_sim::recorded::is_recorded;
use lightcone_sim::{NodeId, Ns, Scenario};
use serde_json::Value;

use crate::doc::{Intervention, OpenDocument};

#[derive(Debug)]
pub struct Editing {
    /// Whether the reader can make calls, inject faults and change the fates of messages.
    pub can_intervene: bool,
    /// Whether a run to compare with is a branch of this one. If not, it is a second file, with a time axis of its own.
    pub can_branch: bool,
    /// Whether an edit can have a time of its own, and the light cone shows what it has changed. If not, edits act at
    /// the playhead.
    pub has_times: bool,
    /// Whether the run is as long as its edits make it, and opens at its end.
    pub ends_with_edits: bool,
    /// Whether playback and the scrubber go by steps and beats in every view, because the run takes almost no time.
    pub goes_by_steps: bool,
    /// Whether the edits have a text, and are played again under other settings.
    pub has_text: bool,
    /// Whether the reader makes every call, and may choose its client. If not, a workload can call too.
    pub has_only_own_calls: bool,
    /// The reason why playback stops at the end. `None` if the run can simply be made longer.
    pub(super) standstill: Option<&'static str>,

    pub(super) act: fn(&mut OpenDocument, Intervention),
    /// Takes the fields of `DocumentAction::Call`.
    pub(super) call: fn(&mut OpenDocument, String, NodeId, bool),
    pub(super) apply: fn(&mut OpenDocument, Scenario),
    /// Steps on although the computed run has no step left.
    pub(super) step_beyond: fn(&mut OpenDocument),
    /// Appends a wait to the run. Returns whether the run got longer.
    pub(super) let_time_pass: fn(&mut OpenDocument) -> bool,
    /// Computes the run far enough for a comparison that looks ahead to this time.
    pub(super) look_ahead: fn(&mut OpenDocument, Ns),
    /// See [`OpenDocument::changes`].
    pub(super) changes: fn(&OpenDocument) -> Vec<(String, Value)>,
}

const TIMED: Editing = Editing {
    can_intervene: true,
    can_branch: true,
    has_times: true,
    ends_with_edits: false,
    goes_by_steps: false,
    has_text: false,
    has_only_own_calls: false,
    standstill: None,
    act: OpenDocument::act_in_script,
    call: OpenDocument::call_in_script,
    apply: |doc, scenario| _ = doc.edit(scenario),
    step_beyond: OpenDocument::step_in_longer_run,
    let_time_pass: |_| false,
    look_ahead: |doc, until| _ = doc.reach(until),
    changes: OpenDocument::changes_of_script,
};

const RECORDING: Editing =
    Editing { can_intervene: false, can_branch: false, standstill: Some("The log ends here."), ..TIMED };

const MOVES: Editing = Editing {
    can_intervene: true,
    can_branch: true,
    has_times: false,
    ends_with_edits: true,
    goes_by_steps: true,
    has_text: true,
    has_only_own_calls: true,
    standstill: Some("That was the last move. Make another, or press Next to let time pass."),
    act: OpenDocument::act_in_moves,
    call: |doc, op, node, _| doc.call_in_moves(op, node),
    apply: OpenDocument::apply_to_moves,
    step_beyond: OpenDocument::step_after_moves,
    let_time_pass: OpenDocument::wait_after_moves,
    look_ahead: |doc, _| doc.look_past_moves(),
    changes: OpenDocument::changes_of_moves,
};

impl Editing {
    pub fn of(scenario: &Scenario) -> &'static Editing {
        if is_recorded(scenario) {
            &RECORDING
        } else if scenario.has_moves() {
            &MOVES
        } else {
            &TIMED
        }
    }

    /// Whether a later `until` is all that it takes to make the run longer.
    pub(super) fn can_extend(&self) -> bool {
        self.standstill.is_none()
    }
}

impl OpenDocument {
    pub fn editing(&self) -> &'static Editing {
        Editing::of(&self.scenario)
    }
}
