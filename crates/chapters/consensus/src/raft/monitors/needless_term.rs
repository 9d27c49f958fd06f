//! What PreVote is for (dissertation, §9.6): no server enters a term unless a candidate has begun it, and a candidate begins one
//! only if a majority would vote for it.

use lightcone_kit::replicated::Term;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Set;

use super::PerServer;
use crate::raft::Raft;

/// Remembers which terms a candidate has begun.
#[derive(Clone, Debug, Default)]
pub(super) struct NeedlessTerm {
    begun: Set<Term>,
    /// Each server's term when last seen.
    terms: PerServer<Option<Term>>,
    told: Set<Term>,
}

impl Monitor<Raft> for NeedlessTerm {
    fn name(&self) -> &'static str {
        "no needless term"
    }

    fn observe(&mut self, seen: Seen<'_, Raft>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if node.is_client() {
            return;
        }
        let term = seen.stable.current_term;
        let before = self.terms.of(node).replace(term);
        // What a server's disk held at the beginning, nobody in this run has begun. A term falls only with a lost disk.
        if before.is_none_or(|before| before >= term) {
            return;
        }
        if seen.stable.voted_for == Some(node) {
            self.begun.insert(term);
        } else if !self.begun.contains(&term) && self.told.insert(term) {
            report.violated(
                format!("{node} enters term {term}, which no candidate has begun: a PreVote only asks."),
                [],
            );
        }
    }
}
