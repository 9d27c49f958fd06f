//! The colour of an epoch, as the diagram has it.

use lightcone_diagram::palette::{host_hue, hue};
use lightcone_sim::ids::NodeId;
use lightcone_sim::session::Session;

/// The class that gives an epoch's colour; none for what has no epoch.
pub fn class(epoch: Option<u64>) -> Option<String> {
    epoch.map(|epoch| format!("e{}", hue(epoch)))
}

/// The class that gives a host of a log its colour; none in a simulated run.
pub fn host_class(session: &dyn Session, node: NodeId) -> Option<String> {
    class(host_hue(session, node).map(u64::from))
}
