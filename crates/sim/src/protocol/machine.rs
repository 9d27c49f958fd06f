//! The `Protocol` trait, and the events that it handles.

use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::str::FromStr;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::given::Given;
use super::promise::Promises;
use super::{Info, Parts};
use crate::ids::OpId;
use crate::monitor::Monitor;
use crate::{Ctx, NodeId, Nodes};

/// A distributed protocol with all its roles, including clients. `&self` holds the immutable configuration. The types
/// are `Send + Sync` because the explorer shares them between threads.
///
/// A protocol needs the seven types, the three names, and [`new`](Protocol::new), [`boot`](Protocol::boot) and
/// [`on`](Protocol::on). Every other item has a default. The [crate's first page](crate) has an example.
pub trait Protocol: Sized + Send + Sync + 'static {
    /// The user's parameters, serialized as a JSON object.
    type Params: Clone + Debug + Default + PartialEq + Serialize + DeserializeOwned;
    /// Volatile state: lost in any crash.
    type State: Clone + Eq + Hash + Debug + Send + Sync;
    /// State on disk: survives a crash, lost to amnesia. `Default` is an empty disk.
    type Stable: Clone + Eq + Hash + Debug + Default + Send + Sync;
    /// The messages between nodes.
    type Msg: Clone + Eq + Hash + Debug + Send + Sync;
    /// Identifies a timer. A node has at most one timer of each value; setting it again replaces it.
    type Timer: Clone + Eq + Hash + Debug + Send + Sync;
    /// A client operation, written as text in scripts: `put x 1`.
    type Op: Clone + Eq + Hash + Debug + Display + FromStr<Err: Display> + Send + Sync;
    /// The result of a client operation.
    type Ret: Clone + Eq + Hash + Debug + Display + Send + Sync;

    /// Name on the command line, in files and links: `raft`.
    const NAME: &'static str;
    /// The display name: `Raft`.
    const TITLE: &'static str;
    /// A one-sentence description.
    const SUMMARY: &'static str;
    /// The help of the parameters, the scenarios, and the other constants.
    const INFO: Info = Info::NONE;
    /// Lists which of [`Words`](super::Words), [`Pictures`](super::Pictures), [`Measures`](super::Measures) and
    /// [`Forgery`](super::Forgery) the protocol implements.
    const PARTS: Parts<Self> = Parts::NONE;

    /// Builds the protocol, or returns a one-sentence error if the parameters or node counts are invalid.
    fn new(params: Self::Params, nodes: Nodes) -> Result<Self, String>;

    /// Starts a node, initially or after a crash, and returns its volatile state. [`Ctx::stable`] holds its disk.
    fn boot(&self, ctx: &mut Ctx<'_, Self>) -> Self::State;

    /// Handles one event at a node.
    fn on(&self, state: &mut Self::State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>);

    /// Reads the state that a scenario gives in its parameter `start`. Called once, after [`Protocol::new`]. The durable
    /// part belongs in [`Protocol::disk`], and the volatile part in the boot for which [`Ctx::is_first_step`] holds.
    fn start_from(&mut self, _given: &Given, _nodes: Nodes) -> Result<(), String> {
        Err("start: this protocol cannot start from a given state".to_owned())
    }

    /// A node's disk before its first boot. Amnesia resets the disk to `Default`, not to this.
    fn disk(&self, _node: NodeId) -> Self::Stable {
        Self::Stable::default()
    }

    /// The invariants to watch, fresh for one run.
    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        Vec::new()
    }

    /// Whether this invariant has anything to check with these parameters. If not, runs and searches do not list it.
    fn checks(&self, _invariant: &str) -> bool {
        true
    }

    /// The protocol's guarantees with these parameters, and the faults that they tolerate. `lightcone hunt` tries to
    /// break them.
    fn promises(&self) -> Promises {
        Promises::default()
    }
}

/// The input of a handler.
#[derive(Debug)]
pub enum Event<'a, P: Protocol> {
    Message {
        from: NodeId,
        msg: &'a P::Msg,
    },
    /// A timer fired; it is no longer set.
    Timer(P::Timer),
    /// The script or the workload invokes an operation at this client.
    Op {
        /// The operation's identity: hand it back to [`Ctx::reply`].
        id: OpId,
        op: P::Op,
        /// The server to ask first; `None`: the client chooses.
        at: Option<NodeId>,
    },
}

/// The [`Protocol::Params`] of a protocol that has none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct NoParams {}
