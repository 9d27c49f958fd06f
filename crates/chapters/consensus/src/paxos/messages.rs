//! Ballots, values and messages.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::synod::Ballot;
use lightcone_sim::protocol::call;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Value(Arc<str>);

impl Value {
    pub fn new(text: &str) -> Value {
        Value(text.into())
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Proposal {
    pub ballot: Ballot,
    pub value: Value,
}

impl fmt::Display for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.ballot, self.value)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Asks a proposer to propose `value`. Sent by a client, or by a learner whose poll found no majority (§2.3).
    Request {
        value: Value,
    },
    /// Phase 1a.
    Prepare {
        ballot: Ballot,
    },
    /// Phase 1b.
    Promise {
        ballot: Ballot,
        /// The highest proposal that the acceptor has accepted.
        accepted: Option<Proposal>,
    },
    /// Phase 2a.
    Accept {
        proposal: Proposal,
    },
    /// Phase 2b; and an acceptor's answer to [`Msg::Ask`].
    Accepted {
        proposal: Proposal,
    },
    /// Rejects a `Prepare` or `Accept`. An optimisation that saves the proposer from waiting for its timeout (§2.2,
    /// end).
    Nack {
        ballot: Ballot,
        promised: Ballot,
    },
    /// Learner to acceptors: what have you accepted (§2.3)?
    Ask,
    Chosen {
        value: Value,
    },
}

/// The highest round of a forged ballot. Leaves room for receivers to start higher rounds.
const FORGED_ROUND_MAX: i64 = 1_000_000;

impl Msg {
    /// Returns the fields that a Byzantine node can forge: the ballot's round, and the value if it is a number.
    pub(super) fn facts(&self) -> Vec<(&'static str, i64)> {
        let (ballot, value) = match self {
            Msg::Request { value } | Msg::Chosen { value } => (None, Some(value)),
            Msg::Prepare { ballot } | Msg::Nack { ballot, .. } => (Some(ballot), None),
            Msg::Promise { ballot, accepted } => (Some(ballot), accepted.as_ref().map(|it| &it.value)),
            Msg::Accept { proposal } | Msg::Accepted { proposal } => {
                (Some(&proposal.ballot), Some(&proposal.value))
            }
            Msg::Ask => (None, None),
        };
        let value = value.and_then(|value| value.0.parse().ok()).map(|value| ("value", value));
        ballot.map(|ballot| ("ballot", i64::from(ballot.round))).into_iter().chain(value).collect_vec()
    }

    /// Returns a copy with the fact `name` set to `number`, or `None` if there is no such fact or the number is out of
    /// range.
    pub(super) fn with_fact(&self, name: &str, number: i64) -> Option<Msg> {
        if !self.facts().iter().any(|(fact, _)| *fact == name) {
            return None;
        }
        let mut msg = self.clone();
        let (ballot, value) = match &mut msg {
            Msg::Request { value } | Msg::Chosen { value } => (None, Some(value)),
            Msg::Prepare { ballot } | Msg::Nack { ballot, .. } => (Some(ballot), None),
            Msg::Promise { ballot, accepted } => (Some(ballot), accepted.as_mut().map(|it| &mut it.value)),
            Msg::Accept { proposal } | Msg::Accepted { proposal } => {
                (Some(&mut proposal.ballot), Some(&mut proposal.value))
            }
            Msg::Ask => (None, None),
        };
        match name {
            "ballot" => ballot?.round = u32::try_from(number).ok().filter(|_| number <= FORGED_ROUND_MAX)?,
            _ => *value? = Value::new(&number.to_string()),
        }
        Some(msg)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Proposer: the ballot has taken too long, or the back-off is over.
    Retry,
    /// Learner: the chosen value is still unknown, so ask for it.
    Ask,
    Resend,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// Proposes a value. Returns the chosen value, which may be a different one.
    Propose(Value),
}

/// Values must be short enough to label arrows in the diagram.
const VALUE_CHARS_MAX: usize = 40;

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Op::Propose(value) = self;
        write!(f, "propose {value}")
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let value = text.trim().strip_prefix("propose ").map(str::trim).unwrap_or_default();
        if value.is_empty() {
            return Err("write `propose` and a value, such as `propose tea`".to_owned());
        }
        if value.chars().count() > VALUE_CHARS_MAX {
            return Err(format!("the value to propose is longer than {VALUE_CHARS_MAX} characters"));
        }
        Ok(Op::Propose(Value::new(value)))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Chosen(Value),
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Ret::Chosen(value) = self;
        write!(f, "chosen {value}")
    }
}

impl From<&Ret> for call::Answer {
    fn from(ret: &Ret) -> Self {
        let Ret::Chosen(value) = ret;
        Self::value(value)
    }
}

#[cfg(test)]
mod tests {
    use lightcone_sim::NodeId;

    use super::*;

    #[test]
    fn operations_read_back() {
        let op: Op = "propose  green tea ".parse().unwrap();
        assert_eq!(op.to_string(), "propose green tea");
        assert_eq!(op.to_string().parse(), Ok(op));
        for text in ["", "propose", "propose ", "propos x", &format!("propose {}", "x".repeat(41))] {
            assert!(text.parse::<Op>().is_err(), "{text}");
        }
    }

    #[test]
    fn ballots_order_by_round_before_proposer() {
        let [a, b] = [0, 1].map(NodeId::server);
        let ballot = |round, proposer| Ballot { round, proposer };
        assert!(ballot(1, a) < ballot(1, b) && ballot(1, b) < ballot(2, a));
    }
}
