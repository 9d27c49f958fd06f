//! Operations, messages and timers.

use std::sync::Arc;

use ecow::EcoString;
use lightcone_consensus::zab;
use lightcone_kit::operations;
use lightcone_kit::replicated::Request;

/// A znode's sequence number, from 1. It also names the session, and is the fencing token.
pub type Token = u64;

/// What a client can be asked for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// `lock`: waits for the lock.
    Lock,
    /// `write 1`: writes to the storage, if the client believes that it holds the lock.
    Write(EcoString),
    /// `unlock`: deletes the client's znode.
    Unlock,
}

operations! {
    Op {
        "lock" => Op::Lock,
        "write" => Op::Write(value),
        "unlock" => Op::Unlock,
    }
    usage: "it must be `lock`, `write VALUE` or `unlock`",
    max_bytes: 80 => "it must be at most 80 characters long",
}

/// Commands stand in Zab's log as `create=c1`, `delete=7` and `expire=7`. These are their keys.
pub(super) const CREATE: &str = "create";
pub(super) const DELETE: &str = "delete";
pub(super) const EXPIRE: &str = "expire";

/// What nodes send one another.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A message of Zab.
    Zab(zab::Msg),
    /// A client asks for a command: `create` or `delete`.
    Submit(Arc<Request>),
    /// The request with this serial number is committed, and is about this znode.
    Committed(u64, Token),
    /// A client asks whether its znode is the first, and sets a watch if it is not.
    Look(Token),
    /// This znode's client watches that other znode; `None`: it holds the lock.
    Ahead(Token, Option<Token>),
    /// The watch of this znode's client has fired.
    Notify(Token),
    /// A client keeps its session alive, and says whether it relies on a watch.
    Ping(Token, bool),
    /// The server is in touch with a leader.
    Pong,
    /// A server tells the leader of a ping or a look.
    Touch(Token),
    /// This session has ended.
    Expired(Token),
    /// A client writes to the storage.
    Write {
        /// The number of the client's call.
        serial: u64,
        /// Its fencing token.
        token: Token,
        /// What it writes.
        value: EcoString,
    },
    /// The storage has accepted the write with this serial number, or refused it.
    Written(u64, bool),
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A timer of Zab.
    Zab(zab::Timer),
    /// A client pings, and repeats its request.
    Tick,
    /// The leader has not heard of this session for too long.
    Expire(Token),
}
