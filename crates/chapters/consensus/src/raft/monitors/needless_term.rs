//! Checks that, with PreVote, a server only enters terms that a candidate has started (dissertation, §9.6).

use lightcone_building_blocks::replicated::Term;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Set;

use super::PerServer;
use crate::raft::Raft;

#[derive(Clone, Debug, Default)]
pub(super) struct NeedlessTerm {
    begun: Set<Term>,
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
        // Skip the initial terms, which no candidate of this run started, and any term that did not grow. A term only
        // falls when a disk is lost.
        if before.is_none_or(|before| before >= term) || term <= seen.protocol.given_term() {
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
