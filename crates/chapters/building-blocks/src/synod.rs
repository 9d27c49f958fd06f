//! The two rules of a Paxos acceptor, shared by the protocols that run one acceptor per decision (Lamport, *Paxos Made
//! Simple*, 2001, §2.2).

use std::fmt;

use lightcone_sim::NodeId;

/// An acceptor's durable state, generic over the ballot and value types.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Acceptor<B, V> {
    /// The highest ballot promised. Lower ballots are rejected.
    pub promised: B,
    /// The last accepted ballot and value.
    pub accepted: Option<(B, V)>,
}

impl<B: Default, V> Default for Acceptor<B, V> {
    fn default() -> Acceptor<B, V> {
        Acceptor { promised: B::default(), accepted: None }
    }
}

impl<B: Ord + Copy, V> Acceptor<B, V> {
    /// Phase 1b: promises a ballot, unless a higher one is promised.
    pub fn promise(&mut self, ballot: B) -> bool {
        let may = ballot >= self.promised;
        if may {
            self.promised = ballot;
        }
        may
    }

    /// Phase 2b: accepts a value, unless a higher ballot is promised.
    pub fn accept(&mut self, ballot: B, value: V) -> bool {
        let may = self.promise(ballot);
        if may {
            self.accepted = Some((ballot, value));
        }
        may
    }
}

/// A proposal number, ordered by round. The proposer makes it unique (§2.5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ballot {
    /// The round, counted from 1.
    pub round: u32,
    pub proposer: NodeId,
}

impl fmt::Display for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.round, self.proposer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_promised_binds() {
        let mut acceptor: Acceptor<u32, &str> = Acceptor::default();
        assert!(acceptor.accept(0, "tea"), "nothing is promised");
        assert!(acceptor.promise(2) && acceptor.promise(2) && !acceptor.promise(1));
        assert!(!acceptor.accept(1, "coffee"));
        assert_eq!(acceptor.accepted, Some((0, "tea")));
        assert!(acceptor.accept(2, "coffee") && acceptor.accepted == Some((2, "coffee")));
    }
}
