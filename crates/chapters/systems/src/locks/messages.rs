//! Operations, messages and timers.

use std::sync::Arc;

use ecow::EcoString;
use lightcone_building_blocks::operations;
use lightcone_building_blocks::replicated::Request;
use lightcone_consensus::zab;

/// A znode's sequence number, from 1. It also names the session, and is the fencing token.
pub type Token = u64;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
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

/// The keys of the commands in Zab's log: `create=c1`, `delete=7` and `expire=7`.
pub(super) const CREATE: &str = "create";
pub(super) const DELETE: &str = "delete";
pub(super) const EXPIRE: &str = "expire";

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Zab(zab::Msg),
    /// A client asks for a command: `create` or `delete`.
    Submit(Arc<Request>),
    /// Confirms a command: the request's serial number, and the znode created or deleted.
    Committed(u64, Token),
    /// A client asks whether its znode is the first, and sets a watch if it is not.
    Look(Token),
    /// The answer to `Look`: the client's znode, and the znode to watch (`None` if the client holds the lock).
    Ahead(Token, Option<Token>),
    /// Tells the owner of this znode that its watch has fired.
    Notify(Token),
    /// A client keeps its session alive, and says whether it relies on a watch.
    Ping(Token, bool),
    /// The server is in touch with a leader.
    Pong,
    /// A server asks the leader to renew a session, after a `Ping` or `Look`.
    Touch(Token),
    Expired(Token),
    Write {
        serial: u64,
        token: Token,
        value: EcoString,
    },
    /// The answer to `Write`: its serial number, and whether the storage accepted it.
    Written(u64, bool),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Zab(zab::Timer),
    /// A client pings, and repeats its request.
    Tick,
    /// A session times out at the leader.
    Expire(Token),
}
