//! Protocol messages.

use lightcone_sim::NodeId;
use lightcone_sim::sorted::Map;

use super::round::Round;
use crate::paxos::messages::Value;

/// An acceptor's vote: its *vrnd* and *vval*.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Vote {
    pub round: Round,
    pub value: Value,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Propose {
        value: Value,
    },
    /// Phase 1a.
    Prepare {
        round: Round,
    },
    /// Phase 1b.
    Promise {
        round: Round,
        vote: Option<Vote>,
    },
    /// Phase 2a of a fast round: acceptors may vote for any client's proposal.
    Any {
        round: Round,
    },
    /// Phase 2a.
    Accept {
        vote: Vote,
    },
    /// Phase 2b.
    Accepted {
        vote: Vote,
    },
    /// Rejects a phase 1a or 2a message, because the acceptor has joined a higher round.
    Nack {
        round: Round,
    },
    Chosen {
        value: Value,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Server: a value was proposed, but none was chosen in time.
    Progress,
    Retry,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Votes(Map<Round, Map<NodeId, Value>>);

impl Votes {
    /// Records a vote, and returns the number of votes for that value in that round.
    pub fn add(&mut self, from: NodeId, vote: &Vote) -> usize {
        let votes = self.0.or_default(vote.round);
        votes.insert(from, vote.value.clone());
        votes.values().filter(|value| **value == vote.value).count()
    }

    pub(super) fn voters(&self, vote: &Vote) -> impl Iterator<Item = NodeId> {
        let votes = self.0.get(&vote.round).into_iter().flat_map(Map::iter);
        votes.filter(|(_, value)| **value == vote.value).map(|(&voter, _)| voter)
    }

    pub(crate) fn of(&self, round: Round) -> Map<NodeId, Value> {
        self.0.get(&round).cloned().unwrap_or_default()
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Round, &Map<NodeId, Value>)> {
        self.0.iter()
    }
}
