//! **Log Matching**: if two logs contain an entry with the same index and term, then the logs are identical in all
//! entries up through the given index (§5.3).

use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::replicated::{Index, Log, Term};
use lightcone_building_blocks::stack::Stack;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::{Map, Set};

use super::PerServer;
use crate::raft::Raft;

/// Records the log digest with which each (index, term) pair was first seen.
#[derive(Clone, Debug, Default)]
pub(super) struct LogMatching {
    /// Each server's log as last seen: a copy that shares its entries with the server's own.
    logs: PerServer<Log>,
    /// The first entry seen at each index, starting at index 1.
    first: Stack<FirstEntry>,
    /// Entries whose term differs from the one in `first` at the same index.
    later: Map<(Index, Term), FirstEntry>,
    /// The pairs of servers already reported.
    told: Set<(NodeId, NodeId)>,
}

#[derive(Clone, Copy, Debug)]
struct FirstEntry {
    term: Term,
    digest: Digest,
    node: NodeId,
    event: EventId,
}

impl LogMatching {
    /// Returns the first record for this index and term, storing `seen` if there is none.
    fn first(&mut self, index: Index, seen: FirstEntry) -> FirstEntry {
        match self.first.get(index.prev().0 as usize) {
            Some(&first) if first.term == seen.term => first,
            Some(_) => *self.later.get_or_insert((index, seen.term), seen),
            None => {
                self.first.push(seen);
                seen
            }
        }
    }
}

impl Monitor<Raft> for LogMatching {
    fn name(&self) -> &'static str {
        "log matching"
    }

    fn observe(&mut self, seen: Seen<'_, Raft>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if node.is_client() {
            return;
        }
        let log = &seen.stable.log;
        let known = self.logs.of(node);
        if known.last_index() == log.last_index() && known.last_digest() == log.last_digest() {
            return;
        }
        // Find the prefix that is unchanged since the last observation. Equal digests imply equal prefixes.
        let mut same = known.last_index();
        while known.digest_at(same) != log.digest_at(same) {
            same = same.prev();
        }
        *known = log.clone();
        // Skip entries covered by a snapshot: they were checked on the server that committed them.
        for index in same.max(log.discarded()).0 + 1..=log.last_index().0 {
            let index = Index(index);
            let (Some(term), Some(digest)) = (log.term_at(index), log.digest_at(index)) else { return };
            let first = self.first(index, FirstEntry { term, digest, node, event: seen.event });
            let pair = (first.node.min(node), first.node.max(node));
            if first.digest != digest && self.told.insert(pair) {
                let other = first.node;
                let text = if other == node {
                    format!("{node} has had two different logs up to an entry {index} of term {term}.")
                } else {
                    format!(
                        "{node} and {other} both have an entry {index} of term {term}, but their logs up to it are \
                         not the same."
                    )
                };
                report.violated(text, [first.event]);
            }
        }
    }
}
