//! Invariant monitors: the application's own rule about its data.

use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};

use super::{STORE, TxnStore};

#[doc(hidden)]
pub use crate::compat::isolation_monitors::*;

/// Committed data satisfies the application's constraint. Each transaction alone sees to that; whether all together do is a
/// matter of isolation.
pub const CONSTRAINT: &str = "constraint";

/// Watches [`CONSTRAINT`], and reports once until it holds again.
#[derive(Clone, Debug, Default)]
pub struct ConstraintHolds {
    commits: u32,
    /// The commit before the last one.
    before: Option<EventId>,
    is_broken: bool,
}

impl Monitor<TxnStore> for ConstraintHolds {
    fn name(&self) -> &'static str {
        CONSTRAINT
    }

    fn observe(&mut self, seen: Seen<'_, TxnStore>, report: &mut Report<'_>) {
        let commits = seen.stable.commits;
        if seen.event.node != STORE || std::mem::replace(&mut self.commits, commits) == commits {
            return;
        }
        let before = self.before.replace(seen.event);
        let broken = seen.protocol.broken(seen.stable);
        if let Some(text) = broken.as_ref().filter(|_| !self.is_broken) {
            report.violated(text.clone(), before);
        }
        self.is_broken = broken.is_some();
    }
}
