//! The words with which two-phase and three-phase commit name their phases, if the parameter `phases` is on.

use std::fmt::Display;

/// The object of a participant's heading: `yes on t1`, or `yes in phase 1`.
pub(crate) fn vote(vote: &str, txn: impl Display, shows_phases: bool) -> String {
    if shows_phases { format!("{vote} in phase 1") } else { format!("{vote} on {txn}") }
}

/// The object of a coordinator's heading: `t1`, or `t1 in phase 2`.
pub(crate) fn txn_in(txn: impl Display, phase: Option<u8>) -> String {
    match phase {
        Some(phase) => format!("{txn} in phase {phase}"),
        None => txn.to_string(),
    }
}
