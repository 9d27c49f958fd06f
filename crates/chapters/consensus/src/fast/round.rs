//! Rounds and their quorums.

use std::fmt;

use lightcone_building_blocks::synod::Ballot;
use lightcone_sim::NodeId;

/// A round of voting. A ballot has a first round, followed by rounds that recover from collisions. No other
/// coordinator's round lies between a round and its [`Round::next`], as §3.2 requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Round {
    pub ballot: Ballot,
    /// The index of the round within its ballot, from 0.
    pub attempt: u32,
    /// Whether clients propose directly to the acceptors.
    pub is_fast: bool,
}

impl Round {
    pub fn first(number: u32, coordinator: NodeId, is_fast: bool) -> Round {
        Round { ballot: Ballot { round: number, proposer: coordinator }, attempt: 0, is_fast }
    }

    /// The round that recovers from a collision in this one.
    pub fn next(self, is_fast: bool) -> Round {
        Round { attempt: self.attempt.saturating_add(1), is_fast, ..self }
    }

    pub(crate) fn coordinator(self) -> NodeId {
        self.ballot.proposer
    }
}

impl fmt::Display for Round {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.attempt {
            0 => write!(f, "{}", self.ballot),
            attempt => write!(f, "{}+{attempt}", self.ballot),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quorums {
    pub acceptors: usize,
    pub classic: usize,
    pub fast: usize,
}

/// The number of rounds per ballot that get their own colour.
const COLOURS: u64 = 8;

impl Quorums {
    pub(crate) fn of(&self, round: Round) -> usize {
        if round.is_fast { self.fast } else { self.classic }
    }

    /// Encodes a round as an epoch number for the diagram.
    pub(crate) fn number(&self, round: Round) -> u64 {
        let ballot = u64::from(round.ballot.round).saturating_sub(1) * self.acceptors as u64
            + u64::from(round.coordinator().number());
        ballot * COLOURS + u64::from(round.attempt).min(COLOURS - 1) + 1
    }

    /// Decodes an epoch from `number`. The encoding drops `is_fast`.
    pub(crate) fn round(&self, number: u64) -> Round {
        let (ballot, attempt) = (number.saturating_sub(1) / COLOURS, number.saturating_sub(1) % COLOURS);
        let acceptors = self.acceptors.max(1) as u64;
        let coordinator = NodeId::server((ballot % acceptors) as u16);
        Round { attempt: attempt as u32, ..Round::first((ballot / acceptors) as u32 + 1, coordinator, false) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_other_coordinator_comes_between_a_collision_and_its_recovery() {
        let [a, b] = [0, 1].map(NodeId::server);
        let first = Round::first(1, a, true);
        let others = [Round::first(1, b, true), Round::first(1, b, false), Round::first(2, a, false)];
        for next in [first.next(true), first.next(false)] {
            assert!(first < next && others.iter().all(|&other| next < other));
        }
    }

    #[test]
    fn numbers_read_back() {
        let quorums = Quorums { acceptors: 4, classic: 3, fast: 3 };
        for round in [Round::first(1, NodeId::server(0), false), Round::first(3, NodeId::server(2), false)] {
            assert_eq!(quorums.round(quorums.number(round)), round);
            assert_eq!(quorums.round(quorums.number(round.next(false))), round.next(false));
        }
    }
}
