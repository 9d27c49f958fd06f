//! Messages between clients and the store.

use lightcone_kit::txn::items::Seen;
use lightcone_kit::txn::outcome::TxnOutcome;
use lightcone_sim::ids::NodeId;

pub use crate::compat::isolation_messages::*;

/// What the store answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// This is what there is.
    Read(Seen),
    /// It is written, for the time being.
    Written,
    /// The transaction is over.
    Ended(TxnOutcome),
}

/// A message. Requests are numbered, too: what is asked twice is done once.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Msg {
    /// The transaction that it is about.
    pub txn: Txn,
    /// Which of its requests, from 1.
    pub place: u32,
    /// Which life of the store it is about, counted from its crashes; 0: the transaction has not begun.
    pub life: u32,
    /// The message's content.
    pub body: Body,
}

/// A message's content.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    /// By a client.
    Ask(Request),
    /// By the store.
    Answer(Answer),
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A client has thought.
    Think,
    /// No answer came: the client asks again.
    Again,
    /// The store has heard nothing of this client's transaction for long.
    Silence(NodeId),
}
