//! Transactions, votes, decisions, log records, and messages.

use std::fmt;

use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_sim::NodeId;
use lightcone_sim::ids::OpId;

/// A transaction's number, given by the coordinator, counted from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Txn(pub u64);

impl fmt::Display for Txn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "t{}", self.0)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// Logged by the coordinator before it requests votes. Holds the ID of the client's call, so that the call never
    /// runs twice.
    Start {
        txn: Txn,
        op: OpId,
    },
    /// Logged by a participant before it votes yes.
    Yes {
        txn: Txn,
    },
    Decided {
        txn: Txn,
        decision: Decision,
    },
    /// Coordinator: everybody has acknowledged the decision.
    End {
        txn: Txn,
    },
}

impl Record {
    pub fn txn(self) -> Txn {
        match self {
            Record::Start { txn, .. }
            | Record::Yes { txn }
            | Record::Decided { txn, .. }
            | Record::End { txn } => txn,
        }
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Record::Start { txn, .. } => write!(f, "start-2pc {txn}"),
            Record::Yes { txn } => write!(f, "yes {txn}"),
            Record::Decided { txn, decision } => write!(f, "{decision} {txn}"),
            Record::End { txn } => write!(f, "end {txn}"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Run {
        op: OpId,
        /// The participants that will vote no.
        no: Vec<NodeId>,
    },
    /// Coordinator to participant: do your part of the transaction. With `phases`, it is also the vote request.
    Work {
        txn: Txn,
        /// If true, the participant will vote no.
        breaks_a_rule: bool,
    },
    /// Participant to coordinator: the work is done, and can still be undone.
    Done {
        txn: Txn,
    },
    /// VOTE-REQ: can you commit?
    VoteRequest {
        txn: Txn,
    },
    Vote {
        txn: Txn,
        vote: Vote,
    },
    /// COMMIT or ABORT, sent by the coordinator, or by a participant in reply to `DecisionRequest`.
    Decision {
        txn: Txn,
        decision: Decision,
    },
    /// Participant to coordinator: the decision is carried out.
    Ack {
        txn: Txn,
    },
    /// DECISION-REQ: an uncertain participant asks for the decision.
    DecisionRequest {
        txn: Txn,
    },
    Outcome {
        op: OpId,
        txn: Txn,
        decision: Decision,
    },
}

impl Msg {
    /// Returns the values that a Byzantine node can falsify: a vote (yes is 1) or a decision (commit is 1).
    pub(super) fn facts(&self) -> Vec<(&'static str, i64)> {
        match self {
            Msg::Vote { vote, .. } => vec![("vote", i64::from(*vote == Vote::Yes))],
            Msg::Decision { decision, .. } | Msg::Outcome { decision, .. } => {
                vec![("decision", i64::from(*decision == Decision::Commit))]
            }
            _ => Vec::new(),
        }
    }

    /// Returns a copy with the vote or decision replaced. An odd `value` means yes or commit.
    pub(super) fn with_fact(&self, name: &str, value: i64) -> Option<Msg> {
        let mut msg = self.clone();
        let is_yes = value.rem_euclid(2) == 1;
        match (&mut msg, name) {
            (Msg::Vote { vote, .. }, "vote") => *vote = if is_yes { Vote::Yes } else { Vote::No },
            (Msg::Decision { decision, .. } | Msg::Outcome { decision, .. }, "decision") => {
                *decision = if is_yes { Decision::Commit } else { Decision::Abort };
            }
            _ => return None,
        }
        Some(msg)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// The coordinator's timeout for `Done` replies or votes.
    Votes(Txn),
    /// The coordinator's timeout for acknowledgements of the decision.
    Acks(Txn),
    /// A participant's timeout for the vote request, after it has done its work.
    VoteRequest(Txn),
    /// A participant's timeout for the decision, after it has voted yes.
    Decision(Txn),
    /// The client's timeout for the outcome.
    Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ret {
    pub txn: Txn,
    pub decision: Decision,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.decision {
            Decision::Commit => write!(f, "committed {}", self.txn),
            Decision::Abort => write!(f, "aborted {}", self.txn),
        }
    }
}
