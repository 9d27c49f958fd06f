//! The trait that each kind of script entry implements.
//!
//! An entry's [`Target`] determines where its light cone begins, and how much of a run can be reused after an edit.

use serde_json::{Value, json};

use crate::ids::{EventId, MsgId, TimerId};
use crate::scenario::Entry;
use crate::scenario::plan::Plan;
use crate::validate::BadScenario;
use crate::{Action, NodeId, Ns};

/// The behaviour of one kind of script entry.
#[diagnostic::on_unimplemented(message = "the module that declares `{Self}` must implement `Kind` for it")]
pub(crate) trait Kind {
    fn target(&self) -> Target;

    /// Validates constraints across fields. `name` names the entry in errors.
    fn check(&self, _name: &str) -> Result<(), BadScenario> {
        Ok(())
    }

    /// The constraints of `check` as JSON Schema keywords, as far as they can be expressed.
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

    /// Adds the entry's effects to the run's plan.
    fn plan(&self, plan: &mut Plan, entry: &Entry);

    fn sentence(&self, words: &dyn Words) -> String;
}

/// The part of a run that a script entry acts on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    Node(NodeId),
    NodeUntil(NodeId, Option<Ns>),
    /// A node, and also its clock if the machine is suspended, because the entry then restarts that clock.
    Machine(NodeId),
    /// A node's clock, and with it the node's timers.
    Clock(NodeId),
    /// A client, and optionally the server that it asks first.
    Client(NodeId, Option<NodeId>),
    /// An activation that is cut short.
    Activation(EventId),
    /// The links (from, to); `None` matches any node.
    Links(Option<NodeId>, Option<NodeId>),
    /// The links between groups of nodes. If the flag is set, only those leaving the first group.
    Groups(Vec<Vec<NodeId>>, bool),
    Message(MsgId),
    /// A message that is duplicated.
    Copy(MsgId),
    Timer(TimerId),
    /// All messages and timers.
    Everything,
    /// An event that is only annotated.
    Remark(EventId),
}

impl Target {
    /// Whether the target is the node `whom`, or one of that node's messages, timers, events or links.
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
    /// The row's label: `a step takes`.
    pub name: &'static str,
    /// Each choice's label and action.
    pub choices: Vec<(&'static str, Action)>,
}

/// Formats nodes, messages and times for sentences that describe entries.
pub trait Words {
    fn node(&self, node: NodeId) -> String;
    fn message(&self, message: MsgId) -> String;
    fn timer(&self, timer: TimerId) -> String;
    /// Formats a point in time.
    fn clock(&self, at: Ns) -> String;
    fn span(&self, span: Ns) -> String;
    /// Parts in a million, as a percentage.
    fn percent(&self, ppm: i64) -> String;
    /// Formats a call, which is given in its protocol's syntax.
    fn call(&self, written: &str) -> String {
        written.to_owned()
    }
}

pub(super) fn ending(until: Option<Ns>, words: &dyn Words) -> String {
    until.map_or_else(String::new, |until| format!(" until {}", words.clock(until)))
}

impl Action {
    pub fn target(&self) -> Target {
        self.look(|kind| kind.target())
    }

    /// Describes the action in a sentence, without a full stop.
    pub fn sentence(&self, words: &dyn Words) -> String {
        self.look(|kind| kind.sentence(words))
    }
}
