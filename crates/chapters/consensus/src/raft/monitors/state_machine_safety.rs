//! **State Machine Safety**: if a server has applied a log entry at a given index to its state machine, no other server
//! will ever apply a different log entry for the same index (§5.4.3).

use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::replicated::{Entry, Index, command_text};
use lightcone_building_blocks::stack::Stack;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};

use super::PerServer;
use crate::raft::Raft;

#[derive(Clone, Debug, Default)]
pub(super) struct StateMachineSafety {
    /// The first entry applied at each index, starting at index 1.
    applied: Stack<Applied>,
    last_applied: PerServer<Index>,
    /// Whether a violation was already reported for each server.
    told: PerServer<bool>,
}

#[derive(Clone, Debug)]
struct Applied {
    digest: Digest,
    entry: Entry,
    node: NodeId,
    event: EventId,
}

impl Monitor<Raft> for StateMachineSafety {
    fn name(&self) -> &'static str {
        "state machine safety"
    }

    fn observe(&mut self, seen: Seen<'_, Raft>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if node.is_client() {
            return;
        }
        // `last_applied` drops on a restart, since the server applies its log again.
        let now = super::server(&seen).map_or(Index(0), |server| server.last_applied);
        let before = std::mem::replace(self.last_applied.of(node), now).min(now);
        if before == now {
            return;
        }
        let log = &seen.stable.log;
        let first = |index: u64| self.applied.get(usize::try_from(index.checked_sub(1)?).ok()?);
        // Fast path: a matching digest at `now` means that all earlier entries match too.
        if first(now.0).is_some_and(|first| Some(first.digest) == log.digest_at(now)) {
            return;
        }
        for index in before.0 + 1..=now.0 {
            let (Some(entry), Some(digest)) = (log.get(Index(index)), log.digest_at(Index(index))) else {
                return;
            };
            let position = (index - 1) as usize;
            let Some(first) = self.applied.get(position) else {
                self.applied.push(Applied { digest, entry: entry.clone(), node, event: seen.event });
                continue;
            };
            if first.digest == digest || first.entry == *entry || std::mem::replace(self.told.of(node), true)
            {
                continue;
            }
            let (this, other) = (command_text(&entry.command), command_text(&first.entry.command));
            report.violated(
                format!(
                    "{node} executes {this} of term {} as entry {index}, where {} has executed {other} of term {}.",
                    entry.term, first.node, first.entry.term
                ),
                [first.event],
            );
        }
    }
}
