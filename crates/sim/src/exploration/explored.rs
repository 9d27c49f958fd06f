//! The properties that a protocol declares for the explorer. They are predicates on states, not on runs.
//!
//! A [`crate::monitor::Monitor`] watches one run and can keep any history. The explorer merges equal states, so all
//! history that matters must be part of the state. Properties over time are therefore expressed as [`Milestone`]s:
//! permanent facts, such as "A leads term 3", of which no two may conflict.

use std::collections::BTreeMap;

pub use super::monitors::monitors;
use crate::exploration::single_step::Local;
use crate::{NodeId, Nodes, Protocol};

/// A fact that is remembered for ever once a state makes it true. Two milestones conflict if they agree in `property`
/// and `about`, but differ in `is`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Milestone {
    /// The property that a conflict violates, named like the protocol's monitor.
    pub property: &'static str,
    /// The subject, such as a term, index or transaction.
    pub about: u64,
    /// The value for that subject, such as a node or a digest.
    pub is: u64,
    /// The fact as a clause: `A leads term 1`.
    pub text: String,
}

#[derive(Debug)]
pub struct World<'a, P: Protocol> {
    pub protocol: &'a P,
    /// Every node, servers first.
    pub nodes: Vec<(NodeId, &'a Local<P>)>,
    /// All milestones reached so far.
    pub milestones: Vec<&'a Milestone>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Broken {
    /// Named like the protocol's monitor.
    pub property: &'static str,
    pub text: String,
}

/// The state of a sequential specification: values by key.
pub type Contents = BTreeMap<String, String>;

/// A sequential specification: applies one operation and returns its result.
pub type Object<P> = fn(&mut Contents, &<P as Protocol>::Op) -> <P as Protocol>::Ret;

/// Linearizability with respect to the protocol's [`Object`]: each call seems to take effect at one moment between its
/// beginning and its answer (Herlihy and Wing, *Linearizability: A Correctness Condition for Concurrent Objects*,
/// 1990). Checked only on request, because it makes the clients' history part of the state.
pub const LINEARIZABLE: &str = "linearizable";

/// A renaming of nodes, for symmetry reduction. Clients map to themselves.
pub type Names<'a> = dyn Fn(NodeId) -> NodeId + 'a;

/// Applies a renaming to a list with one item per server, starting at server `first`.
pub fn permuted<T: Clone>(list: &[T], first: u16, names: &Names<'_>) -> Vec<T> {
    let mut permuted = list.to_vec();
    for (number, item) in (first..).zip(list) {
        let index = usize::from(names(NodeId::server(number)).number().saturating_sub(first));
        if let Some(there) = permuted.get_mut(index) {
            *there = item.clone();
        }
    }
    permuted
}

/// Applies a renaming to a mask with one bit per server, starting at server `first`.
pub fn permuted_bits(bits: u32, first: u16, names: &Names<'_>) -> u32 {
    let of = |index: u16| names(NodeId::server(first + index)).number().saturating_sub(first);
    (0..32).filter(|index| bits >> index & 1 == 1).map(|index| 1 << of(index)).sum()
}

/// A numeric setting of a model: its name, help text and default value.
pub type Setting = (&'static str, &'static str, u64);

/// A small system, whose schedules can all be searched.
#[derive(Debug)]
pub struct System<P: Protocol> {
    pub params: P::Params,
    pub servers: u64,
    /// Each client's operations, called one at a time.
    pub calls: Vec<Vec<String>>,
}

/// A protocol that defines a small system, so that `lightcone explore` can search it by name.
pub trait Modelled: Explored {
    /// The settings that `system` reads. To change the default of a setting that all models share (see the end of
    /// `lightcone explore --list`), list it here too.
    const SETTINGS: &'static [Setting];
    /// Settings that break a property, each with that property's name. A test checks that they do, and that nothing
    /// breaks without them.
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] = &[];

    /// Builds the system, reading settings by name through `set`. Returns a message if they are invalid.
    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Self>, String>;
}

/// A protocol that declares properties for the explorer.
pub trait Explored: Protocol {
    /// The names of the properties that [`Explored::milestones`], [`Explored::always`] and [`Explored::between`] check.
    const PROPERTIES: &'static [&'static str];

    /// Set this if [`Explored::always`] is implemented, to have it called on every state.
    const LOOKS_AT_ALL: bool = false;

    /// The milestones that a node's state establishes. Called once per distinct node state.
    fn milestones(&self, _me: NodeId, _local: &Local<Self>) -> Vec<Milestone> {
        Vec::new()
    }

    /// Checks the invariants of a global state.
    fn always(&self, _world: &World<'_, Self>) -> Result<(), Broken> {
        Ok(())
    }

    /// Checks one invariant of a global state. Override this if one state can break several, since [`Explored::always`]
    /// reports only the first.
    fn holds(&self, property: &str, world: &World<'_, Self>) -> Result<(), Broken> {
        self.always(world).or_else(|broken| if broken.property == property { Err(broken) } else { Ok(()) })
    }

    /// Set this if [`Explored::between`] is implemented, to have it called on every step.
    const LOOKS_BETWEEN: bool = false;

    /// Checks a transition between two global states.
    fn between(&self, _before: &World<'_, Self>, _after: &World<'_, Self>) -> Result<(), Broken> {
        Ok(())
    }

    /// Conditions that some node must reach in some schedule, so that the invariants do not hold vacuously. At most 32.
    const SOMETIMES: &'static [&'static str] = &[];

    /// The conditions of [`Explored::SOMETIMES`] that a node's state meets. Called once per distinct node state.
    fn sometimes(&self, _me: NodeId, _local: &Local<Self>) -> Vec<&'static str> {
        Vec::new()
    }

    /// The sequential specification for checking [`LINEARIZABLE`], if there is one.
    const OBJECT: Option<Object<Self>> = None;

    /// Whether a state with no possible step is a valid end. If not, the system is stuck.
    fn may_end(&self, _world: &World<'_, Self>) -> bool {
        true
    }

    /// Whether a node's state is within the search bounds. Like a state constraint in TLC, this makes an infinite model
    /// finite: states outside are neither counted nor expanded.
    fn is_within(&self, _me: NodeId, _local: &Local<Self>) -> bool {
        true
    }

    /// Whether the node is ready for this message; until then, the message waits. Applies only to the explorer: in a
    /// run, the protocol must buffer early messages itself.
    fn takes(&self, _me: NodeId, _local: &Local<Self>, _msg: &Self::Msg) -> bool {
        true
    }

    /// Whether messages to this node are delivered within the step that sends them. For specifications whose rules read
    /// all messages ever sent.
    fn sees_at_once(&self, _node: NodeId) -> bool {
        false
    }

    /// Whether violations of [`Explored::always`] are permanent: once a state fails the check, so do all its
    /// successors.
    const STAYS_BROKEN: bool = !Self::LOOKS_AT_ALL;

    /// Whether two states of one node are equivalent as far as [`Explored::always`] and [`Explored::between`] are
    /// concerned. Milestones are not considered.
    fn looks_alike(&self, one: &Local<Self>, other: &Local<Self>) -> bool {
        one == other
    }

    /// Groups of symmetric servers, or the reason why there are none. Behaviour must not depend on the order of the
    /// names within a group.
    fn interchangeable(&self, _nodes: Nodes) -> Result<Vec<Vec<NodeId>>, &'static str> {
        Err("it does not say which of its nodes are interchangeable")
    }

    /// Applies a renaming to a node's state. [`Explored::milestones`] must return corresponding milestones, in the same
    /// order, for both states.
    fn renamed(&self, local: &Local<Self>, _names: &Names<'_>) -> Local<Self> {
        local.clone()
    }

    /// Applies a renaming to a message.
    fn renamed_msg(&self, msg: &Self::Msg, _names: &Names<'_>) -> Self::Msg {
        msg.clone()
    }
}
