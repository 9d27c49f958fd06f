//! Shorthands for the text on lanes and arrows.

use lightcone_sim::protocol::{MsgView, Status, Weight};

pub(crate) fn caption(kind: &'static str, label: impl ToString, sentence: impl ToString) -> MsgView {
    MsgView { kind, label: label.to_string(), sentence: sentence.to_string(), epoch: None, routine: false }
}

pub(crate) fn role(role: &'static str, weight: Weight) -> Status {
    Status { role, weight, epoch: None }
}
