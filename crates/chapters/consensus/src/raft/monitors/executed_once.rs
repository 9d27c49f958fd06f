//! Checks that a retried request is not executed again (§8).

use lightcone_building_blocks::replicated::Serial;
use lightcone_sim::NodeId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Set;

use crate::raft::Raft;

/// Remembers the duplicate executions already reported.
#[derive(Clone, Debug, Default)]
pub(super) struct ExecutedOnce {
    told: Set<(NodeId, Serial)>,
}

impl Monitor<Raft> for ExecutedOnce {
    fn name(&self) -> &'static str {
        "executed once"
    }

    fn observe(&mut self, seen: Seen<'_, Raft>, report: &mut Report<'_>) {
        let repeated = super::server(&seen).and_then(|server| server.machine.repeated());
        if let Some((client, serial)) = repeated
            && self.told.insert((client, serial))
        {
            let node = seen.event.node;
            report.violated(format!("{node} executes {client}'s request {serial} a second time."), []);
        }
    }
}
