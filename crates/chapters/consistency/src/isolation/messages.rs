//! Messages between clients and the store.

use lightcone_building_blocks::txn::items::Seen;
use lightcone_building_blocks::txn::outcome::{Request, Txn, TxnOutcome};
use lightcone_sim::NodeId;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    Read(Seen),
    /// The write is recorded, but not yet committed.
    Written,
    Ended(TxnOutcome),
}

/// A request or its reply. Requests are numbered, so that a duplicate is executed only once.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Msg {
    pub txn: Txn,
    /// The request's number within the transaction, from 1.
    pub place: u32,
    /// The store's boot count, which reveals a crash during the transaction. 0 in a transaction's first request.
    pub life: u32,
    pub body: Body,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    Ask(Request),
    Answer(Answer),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Ends a transaction's `wait` step.
    Think,
    /// The client retries its request.
    Again,
    /// The store's idle timeout for this client's transaction.
    Silence(NodeId),
}
