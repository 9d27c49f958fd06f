//! Protocol messages.

use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Map;

use super::round::Round;
use crate::paxos::messages::Value;

/// An acceptor's vote: its *vrnd* and *vval*.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Vote {
    /// The round.
    pub round: Round,
    /// The value.
    pub value: Value,
}

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Client to servers: choose this.
    Propose {
        /// The value.
        value: Value,
    },
    /// Phase 1a.
    Prepare {
        /// The new round.
        round: Round,
    },
    /// Phase 1b.
    Promise {
        /// The round that this answers.
        round: Round,
        /// The acceptor's last vote.
        vote: Option<Vote>,
    },
    /// Phase 2a of a fast round in which the coordinator is free to choose.
    Any {
        /// The round.
        round: Round,
    },
    /// Phase 2a.
    Accept {
        /// What to vote for.
        vote: Vote,
    },
    /// Phase 2b.
    Accepted {
        /// The vote.
        vote: Vote,
    },
    /// Instead of 1b or 2b: too late.
    Nack {
        /// The round that the acceptor takes part in.
        round: Round,
    },
    /// This value was chosen.
    Chosen {
        /// The value.
        value: Value,
    },
}

/// What a timer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Server: somebody has proposed, and nothing is chosen.
    Progress,
    /// Client: no answer.
    Retry,
}

/// The votes that a learner has heard, by round.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Votes(Map<Round, Map<NodeId, Value>>);

impl Votes {
    /// Takes a vote. Tells how many have voted the same in the same round.
    pub fn add(&mut self, from: NodeId, vote: &Vote) -> usize {
        let votes = self.0.or_default(vote.round);
        votes.insert(from, vote.value.clone());
        votes.values().filter(|value| **value == vote.value).count()
    }

    /// Who has voted how in a round.
    pub fn of(&self, round: Round) -> Map<NodeId, Value> {
        self.0.get(&round).cloned().unwrap_or_default()
    }

    /// Everything that was heard.
    pub fn iter(&self) -> impl Iterator<Item = (&Round, &Map<NodeId, Value>)> {
        self.0.iter()
    }
}
