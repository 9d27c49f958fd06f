//! CSS classes for the diagram's epoch and host colours.

use lightcone_diagram::palette::{host_hue, hue, ordinal};
use lightcone_sim::{NodeId, Session};

pub fn class(epoch: Option<u64>) -> Option<String> {
    epoch.map(|epoch| format!("e{}", hue(epoch)))
}

/// Like [`class`], for an epoch of a run.
pub(crate) fn class_in(session: &dyn Session, epoch: Option<u64>) -> Option<String> {
    class(ordinal(session, epoch))
}

/// The colour class of a host in an imported log. `None` in a simulated run.
pub(crate) fn host_class(session: &dyn Session, node: NodeId) -> Option<String> {
    class(host_hue(session, node).map(u64::from))
}
