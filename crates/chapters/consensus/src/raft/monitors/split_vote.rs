//! Finds split votes for the story (§5.2). No candidate can tell one from lost messages.

use itertools::Itertools;
use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::replicated::Term;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Report, Seen};
use lightcone_sim::protocol::fact::Phrase;
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Ns};

use super::PerServer;
use crate::raft::Raft;

/// A heading names at most this many candidates.
const MAX_NAMED: usize = 5;

#[derive(Clone, Debug, Default)]
pub(super) struct SplitVote {
    /// The last term in which each server has voted.
    voted_in: PerServer<Term>,
    /// The highest term with a vote.
    term: Term,
    /// Each voter's candidate in that term, and the event of its vote.
    votes: Map<NodeId, (NodeId, EventId)>,
    /// The last term whose vote was found split.
    told: Term,
}

impl SplitVote {
    #[inline]
    pub fn observe(&mut self, seen: &Seen<'_, Raft>, report: &mut Report<'_>) {
        let term = seen.stable.current_term;
        if let Some(candidate) = seen.stable.voted_for
            && std::mem::replace(self.voted_in.of(seen.event.node), term) != term
            && term >= self.term
        {
            if std::mem::replace(&mut self.term, term) != term {
                self.votes = Map::new();
            }
            self.votes.insert(seen.event.node, (candidate, seen.event));
            self.judge(seen, report);
        }
    }

    /// A vote is split if a majority has voted, no candidate has one, and no other voter is within a candidate's reach.
    fn judge(&mut self, seen: &Seen<'_, Raft>, report: &mut Report<'_>) {
        let config = seen.protocol.config(&seen.stable.log);
        let needed = majority(config.voters.len());
        let is_given = seen.at == Ns::ZERO;
        if self.votes.len() < needed || config.is_joint() || is_given || self.told == self.term {
            return;
        }

        // A removed server counts by another configuration.
        if self.votes.keys().any(|voter| !config.voters.contains(voter)) {
            return;
        }

        let mut counts: Map<NodeId, usize> = Map::new();
        for &(candidate, _) in self.votes.values() {
            *counts.or_default(candidate) += 1;
        }
        let may_vote = |voter: &NodeId| {
            !self.votes.contains_key(voter)
                && counts.keys().any(|&candidate| report.can_talk(*voter, candidate))
        };
        // Candidates that are cut off from each other have not competed for any vote.
        let have_met = counts.keys().array_combinations().any(|[&one, &other]| report.can_talk(one, other));
        if counts.values().any(|&count| count >= needed) || !have_met || config.voters.iter().any(may_vote) {
            return;
        }

        let result = match counts.len() {
            ..=MAX_NAMED => counts.iter().map(|(candidate, count)| format!("{candidate} {count}")).join(", "),
            many => format!("{many} candidates"),
        };
        self.told = self.term;
        let evidence = self.votes.values().map(|&(_, event)| event).collect();
        let why = format!(
            "The votes cast give nobody a majority: {result}. Each vote is spent even if its reply never arrives."
        );
        report.outcome(
            ("term", self.term),
            Phrase::titled("split vote").because(result).explained(why),
            evidence,
        );
    }
}
