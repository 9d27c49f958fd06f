//! The trait that each kind of script entry implements.
//!
//! Where the light cone of an entry begins, and how much of a run an edit leaves as it was, follow from its [`Target`].

use serde_json::{Value, json};

use crate::ids::{EventId, MsgId, NodeId, TimerId};
use crate::plan::Plan;
use crate::scenario::{Action, Entry};
use crate::time::Ns;
use crate::validate::BadScenario;

/// An entry of one kind.
#[diagnostic::on_unimplemented(message = "the module that declares `{Self}` must implement `Kind` for it")]
pub(crate) trait Kind {
    /// What it is done to.
    fn target(&self) -> Target;

    /// Checks what concerns several of its fields. `name` is what errors call the entry.
    fn check(&self, _name: &str) -> Result<(), BadScenario> {
        Ok(())
    }

    /// The same conditions as keywords of JSON Schema, as far as that can say them.
    fn conditions() -> Value
    where
        Self: Sized,
    {
        json!({})
    }

    /// The values that a node's menu offers.
    fn offer(_node: NodeId) -> Option<Offer>
    where
        Self: Sized,
    {
        None
    }

    /// Writes what it does into the plan of a run.
    fn plan(&self, plan: &mut Plan, entry: &Entry);

    /// Says what it does.
    fn sentence(&self, words: &dyn Words) -> String;
}

/// What an entry is done to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// A node.
    Node(NodeId),
    /// A node until some time.
    NodeUntil(NodeId, Option<Ns>),
    /// A node whose machine may have been suspended: then its clock goes on.
    Machine(NodeId),
    /// A node's clock, and with it the node's timers.
    Clock(NodeId),
    /// A client, which may ask a server.
    Client(NodeId, Option<NodeId>),
    /// An activation that is cut short.
    Activation(EventId),
    /// The links from one node to another; absent: from or to all.
    Links(Option<NodeId>, Option<NodeId>),
    /// The links between groups of nodes, and whether only those from the first.
    Groups(Vec<Vec<NodeId>>, bool),
    /// A message.
    Message(MsgId),
    /// A message, of which there is a copy more.
    Copy(MsgId),
    /// A timer.
    Timer(TimerId),
    /// All messages and timers.
    Everything,
    /// An event to which nothing is done.
    Remark(EventId),
}

impl Target {
    /// Whether a node is the target, or the target is a message, timer, event or link of this node.
    pub fn concerns(&self, whom: NodeId) -> bool {
        match self {
            Target::Node(node) | Target::NodeUntil(node, _) | Target::Machine(node) | Target::Clock(node) => {
                *node == whom
            }
            Target::Client(client, node) => *client == whom || *node == Some(whom),
            Target::Activation(event) | Target::Remark(event) => event.node == whom,
            Target::Links(from, to) => [*from, *to].contains(&Some(whom)),
            Target::Groups(groups, _) => groups.iter().flatten().any(|node| *node == whom),
            Target::Message(message) | Target::Copy(message) => message.node == whom,
            Target::Timer(timer) => timer.node == whom,
            Target::Everything => false,
        }
    }
}

/// A choice between values, as a row of the node's menu.
#[derive(Clone, Debug, PartialEq)]
pub struct Offer {
    /// What is chosen: `a step takes`.
    pub name: &'static str,
    /// The values, each with what it does.
    pub choices: Vec<(&'static str, Action)>,
}

/// What a reader calls things, in sentences about entries.
pub trait Words {
    /// A node.
    fn node(&self, node: NodeId) -> String;
    /// A message.
    fn message(&self, message: MsgId) -> String;
    /// A timer.
    fn timer(&self, timer: TimerId) -> String;
    /// A moment.
    fn clock(&self, at: Ns) -> String;
    /// How long something takes.
    fn span(&self, span: Ns) -> String;
    /// Parts in a million, as a percentage.
    fn percent(&self, ppm: i64) -> String;
}

/// The end of a sentence about what ends by itself.
pub(super) fn ending(until: Option<Ns>, words: &dyn Words) -> String {
    until.map_or_else(String::new, |until| format!(" until {}", words.clock(until)))
}

impl Action {
    /// What it is done to.
    pub fn target(&self) -> Target {
        self.look(|kind| kind.target())
    }

    /// What it does, in a sentence without its full stop.
    pub fn sentence(&self, words: &dyn Words) -> String {
        self.look(|kind| kind.sentence(words))
    }
}
