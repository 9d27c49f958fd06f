//! Messages, and how a Byzantine node can alter them.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_kit::digest::Digest;
use lightcone_kit::replicated::{ApplyResult, Command, Index, Request, Ret, Serial};
use lightcone_sim::ids::NodeId;

/// The digest of a request.
pub(super) fn digest(command: &Command) -> Digest {
    Digest::of(command)
}

/// A request with the view in which it has got its number.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    /// The view.
    pub view: u64,
    /// The request's digest.
    pub digest: Digest,
    /// The request, or nothing at all (§4.4).
    pub command: Command,
}

/// A certificate: 2f + 1 replicas were told that this request has this number. The paper's set P has the `PrePrepare` and 2f
/// signed `Prepare`. Here nobody can invent one.
pub type Prepared = (Index, Proposal);

/// A replica wants another view (§4.4).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ViewChange {
    /// Which.
    pub view: u64,
    /// Its last stable checkpoint. The paper adds 2f + 1 signatures as a proof.
    pub checkpoint: Index,
    /// What it has prepared since then: P.
    pub prepared: Vec<Prepared>,
}

/// A new primary begins its view (§4.4).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct NewView {
    /// Which.
    pub view: u64,
    /// The messages that made it the primary, signed by their senders: V.
    pub proofs: Vec<(NodeId, Arc<ViewChange>)>,
    /// What follows from them: the requests that keep their numbers: O.
    pub commands: Vec<(Index, Command)>,
}

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client asks for an operation.
    Request(Arc<Request>),
    /// The primary gives a request its number.
    PrePrepare {
        /// The view.
        view: u64,
        /// The number.
        n: Index,
        /// The request's digest.
        digest: Digest,
        /// The request.
        command: Command,
    },
    /// A backup was told so.
    Prepare {
        /// The view.
        view: u64,
        /// The number.
        n: Index,
        /// The request's digest.
        digest: Digest,
    },
    /// A quorum was told so.
    Commit {
        /// The view.
        view: u64,
        /// The number.
        n: Index,
        /// The request's digest.
        digest: Digest,
    },
    /// A replica has executed a request.
    Reply {
        /// Its view.
        view: u64,
        /// The request's number among those of its client.
        serial: Serial,
        /// What came of it.
        outcome: ApplyResult,
    },
    /// A replica has executed all requests up to this one (§4.3).
    Checkpoint {
        /// The last request.
        n: Index,
        /// A digest of all of them.
        digest: Digest,
    },
    /// A replica wants another primary.
    ViewChange(Arc<ViewChange>),
    /// The new primary begins.
    NewView(Arc<NewView>),
    /// A replica misses something, and tells how far it is.
    Status {
        /// Its view.
        view: u64,
        /// The last request that it has executed.
        executed: Index,
    },
    /// The sender has executed these requests.
    Executed {
        /// The number of the first one.
        n: Index,
        /// The requests.
        commands: Vec<Command>,
    },
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A backup has waited long enough for the primary.
    Primary,
    /// Something is missing for too long: messages may have been lost.
    Repeat,
    /// A client has waited long enough for replies.
    Retry,
}

/// The numbers that a sender could lie about.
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
        // Certificates can be left out.
        Msg::ViewChange(change) => vec![("prepared", change.prepared.len() as i64)],
        Msg::NewView(new) => vec![("requests", new.commands.len() as i64)],
        Msg::Executed { n, .. } => vec![("n", number(*n))],
        Msg::Request(_) | Msg::Reply { .. } | Msg::Status { .. } => Vec::new(),
    }
}

/// The message with another number.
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
