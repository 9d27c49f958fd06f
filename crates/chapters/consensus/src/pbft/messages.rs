//! Messages, and how a Byzantine node can alter them.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::replicated::{ApplyResult, Command, Index, Request, Ret, Serial};
use lightcone_sim::NodeId;

pub(super) fn digest(command: &Command) -> Digest {
    Digest::of(command)
}

/// A request, with the view in which it was assigned its sequence number.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    pub view: u64,
    pub digest: Digest,
    /// A client request, or the null request of §4.4.
    pub command: Command,
}

/// A prepared certificate: a quorum has accepted this request for this sequence number. In the paper's set P, it
/// consists of the `PrePrepare` and 2f signed `Prepare` messages. Here the simulator rules out forgery.
pub type Prepared = (Index, Proposal);

/// A replica's request for a view change (§4.4).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ViewChange {
    pub view: u64,
    /// The sender's last stable checkpoint. The paper adds 2f + 1 signatures as a proof.
    pub checkpoint: Index,
    /// The requests prepared since the checkpoint (P in the paper).
    pub prepared: Vec<Prepared>,
}

/// A new primary's announcement of its view (§4.4).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct NewView {
    pub view: u64,
    /// A quorum's `ViewChange` messages, with their senders (V in the paper).
    pub proofs: Vec<(NodeId, Arc<ViewChange>)>,
    /// The requests that keep their sequence numbers, derived from `proofs` (O in the paper).
    pub commands: Vec<(Index, Command)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Request(Arc<Request>),
    /// The primary assigns sequence number `n` to a request.
    PrePrepare {
        view: u64,
        n: Index,
        digest: Digest,
        command: Command,
    },
    /// A backup has accepted the `PrePrepare` for `n`.
    Prepare {
        view: u64,
        n: Index,
        digest: Digest,
    },
    /// The sender has prepared request `n`: a quorum has accepted the same `PrePrepare`.
    Commit {
        view: u64,
        n: Index,
        digest: Digest,
    },
    Reply {
        view: u64,
        serial: Serial,
        outcome: ApplyResult,
    },
    /// The sender has executed all requests up to `n` (§4.3).
    Checkpoint {
        n: Index,
        /// The digest of the executed log up to `n`.
        digest: Digest,
    },
    ViewChange(Arc<ViewChange>),
    NewView(Arc<NewView>),
    /// A stalled replica reports its progress, to request retransmission.
    Status {
        view: u64,
        /// The sequence number of the sender's last executed request.
        executed: Index,
    },
    /// The sender has executed `commands`, starting at sequence number `n`.
    Executed {
        n: Index,
        commands: Vec<Command>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// The primary has made no progress in time, so start a view change.
    Primary,
    /// The replica is stalled, so request retransmission.
    Repeat,
    Retry,
}

/// Returns the fields that a Byzantine sender can forge.
pub(super) fn facts(msg: &Msg) -> Vec<(&'static str, i64)> {
    let number = |index: Index| index.0 as i64;
    match msg {
        Msg::PrePrepare { view, n, digest, .. }
        | Msg::Prepare { view, n, digest }
        | Msg::Commit { view, n, digest } => {
            vec![("n", number(*n)), ("view", *view as i64), ("digest", digest.0 as i64)]
        }
        Msg::Reply { outcome: ApplyResult::Done(Ret::Value(Some(value))), .. } => {
            value.parse().map(|value| ("result", value)).into_iter().collect_vec()
        }
        Msg::Checkpoint { n, digest } => vec![("n", number(*n)), ("digest", digest.0 as i64)],
        // A Byzantine sender can omit certificates by lowering this count.
        Msg::ViewChange(change) => vec![("prepared", change.prepared.len() as i64)],
        Msg::NewView(new) => vec![("requests", new.commands.len() as i64)],
        Msg::Executed { n, .. } => vec![("n", number(*n))],
        Msg::Request(_) | Msg::Reply { .. } | Msg::Status { .. } => Vec::new(),
    }
}

/// Returns a copy with the fact `name` set to `value`, or `None` if that cannot be forged.
pub(super) fn with_fact(msg: &Msg, name: &str, value: i64) -> Option<Msg> {
    let mut msg = msg.clone();
    let count = usize::try_from(value).ok();
    match (&mut msg, name) {
        (
            Msg::PrePrepare { n, .. }
            | Msg::Prepare { n, .. }
            | Msg::Commit { n, .. }
            | Msg::Checkpoint { n, .. }
            | Msg::Executed { n, .. },
            "n",
        ) => *n = Index(u64::try_from(value).ok()?),
        (Msg::PrePrepare { view, .. } | Msg::Prepare { view, .. } | Msg::Commit { view, .. }, "view") => {
            *view = u64::try_from(value).ok()?;
        }
        (
            Msg::PrePrepare { digest, .. }
            | Msg::Prepare { digest, .. }
            | Msg::Commit { digest, .. }
            | Msg::Checkpoint { digest, .. },
            "digest",
        ) => *digest = Digest(value as u64),
        (Msg::Reply { outcome: outcome @ ApplyResult::Done(Ret::Value(Some(_))), .. }, "result") => {
            *outcome = ApplyResult::Done(Ret::Value(Some(value.to_string().into())));
        }
        (Msg::ViewChange(change), "prepared") => {
            let count = count.filter(|&count| count <= change.prepared.len())?;
            Arc::make_mut(change).prepared.truncate(count);
        }
        (Msg::NewView(new), "requests") => {
            let count = count.filter(|&count| count <= new.commands.len())?;
            Arc::make_mut(new).commands.truncate(count);
        }
        _ => return None,
    }
    Some(msg)
}
