//! The type-erased interface between the search and a protocol.
//!
//! A model interns node states, messages, timers and results, and refers to them by number. Its results are cached in
//! `Tables`, so it is called once per new item rather than once per system state.

use std::any::Any;

use lightcone_sim::exploration::explored::{Broken, Contents, Milestone, Names};
use lightcone_sim::exploration::single_step::Answers;
use lightcone_sim::ids::{MsgId, TimerId};
use lightcone_sim::{NodeId, Ns, Session};

use crate::tables::{Input, Tables};

#[derive(Clone, Copy, Debug)]
pub(crate) struct Traits {
    pub sometimes: &'static [&'static str],
    pub looks_at_all: bool,
    pub looks_between: bool,
    pub stays_broken: bool,
    /// Whether the protocol has a sequential specification for checking linearizability.
    pub has_object: bool,
}

pub(crate) struct StepEffects {
    /// The node's state after the step.
    pub local: u32,
    /// The messages sent, in order.
    pub sends: Vec<u32>,
    pub replies: u16,
    /// The results of the completed operations, if linearizability is checked.
    pub returned: Vec<u32>,
    pub answers: Answers,
    /// The number of effects that the step would have had without a crash.
    pub effects_in_all: u32,
}

impl StepEffects {
    pub fn new(answers: &Answers, effects_in_all: u32) -> StepEffects {
        StepEffects {
            local: 0,
            sends: Vec::new(),
            replies: 0,
            returned: Vec::new(),
            answers: answers.clone(),
            effects_in_all,
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    /// The index of the node.
    pub index: usize,
    /// The node's state before the step.
    pub local: u32,
    pub input: Input,
    /// If the node crashes during the step, the number of effects before the crash.
    pub crash_after: Option<u32>,
    /// Whether to record the results returned to clients.
    pub is_judged: bool,
}

/// The part of a system state that properties can inspect.
#[derive(Debug)]
pub(crate) struct SystemState<'a> {
    pub locals: &'a [u32],
    pub milestones: Vec<&'a Milestone>,
}

/// A type-erased protocol, with its interned states, messages, timers and results.
pub(crate) trait Model: Any + Send + Sync {
    /// Returns a node's state before its first boot. `ticks` is the duration of one tick, or `None` if the node's
    /// clocks stand still.
    fn first_local(
        &mut self,
        tables: &mut Tables,
        index: usize,
        ticks: Option<Ns>,
        is_synchronous: bool,
    ) -> u32;

    fn single_out(&mut self, node: NodeId);

    fn add_op(&mut self, text: &str) -> Result<(), String>;

    fn local_in(&mut self, tables: &mut Tables, run: &dyn Session, node: NodeId) -> Option<u32>;

    fn envelope_in(&mut self, tables: &mut Tables, run: &dyn Session, id: MsgId, to: NodeId) -> Option<u32>;

    fn step(&mut self, tables: &mut Tables, step: Step, answers: Answers) -> StepEffects;

    /// Applies a crash or a clock tick, which runs no handler. Returns the node's new state.
    fn befall(&mut self, tables: &mut Tables, index: usize, local: u32, what: Input) -> u32;

    fn takes(&self, index: usize, local: u32, envelope: u32) -> bool;

    fn may_arrive(&self, index: usize, local: u32, envelope: u32) -> bool;

    /// Returns whether messages to this node are delivered within the sending step.
    fn sees_at_once(&self, node: NodeId) -> bool;

    /// Whether an invariant has anything to check with the protocol's parameters.
    fn checks(&self, invariant: &str) -> bool;

    /// Checks a state against one invariant, or against all if `property` is `None`.
    fn always(&self, property: Option<&str>, whole: &SystemState<'_>) -> Option<Broken>;

    fn between(&self, before: &SystemState<'_>, after: &SystemState<'_>) -> Option<Broken>;

    /// Returns whether a run may end in this state without counting as stuck.
    fn may_end(&self, whole: &SystemState<'_>) -> bool;

    /// Whether no property can tell two states of a node apart.
    fn looks_alike(&self, one: u32, other: u32) -> bool;

    /// Applies an operation to the sequential specification, and returns the interned result.
    fn perform(&mut self, tables: &mut Tables, contents: &mut Contents, op: usize) -> u32;

    /// Returns the numeric fields of a message that a Byzantine sender can falsify.
    fn facts(&self, envelope: u32) -> Vec<(&'static str, i64)>;

    fn lie(&mut self, tables: &mut Tables, envelope: u32, name: &str, value: i64) -> Option<u32>;

    /// Returns whether setting the field `name` of `envelope` to `value` gives the message `lie`.
    fn is_lie(&self, envelope: u32, name: &str, value: i64, lie: u32) -> bool;

    /// Returns the groups of symmetric servers, or the reason why there are none.
    fn interchangeable(&self) -> Result<Vec<Vec<NodeId>>, &'static str>;

    fn renamed_local(&mut self, tables: &mut Tables, local: u32, names: &Names<'_>) -> u32;

    fn renamed_envelope(&mut self, tables: &mut Tables, envelope: u32, names: &Names<'_>) -> u32;

    /// Returns the index of the node that a state belongs to, and the state's displayed fields.
    fn fields(&self, local: u32) -> (usize, Vec<(&'static str, String)>);

    fn milestone(&self, local: u32, which: u32) -> Option<Milestone>;

    /// Returns a message's sender, receiver and label.
    fn envelope_words(&self, envelope: u32) -> (NodeId, NodeId, String);

    fn envelope_in_full(&self, envelope: u32) -> String;

    fn timer_words(&self, timer: u32) -> String;

    fn timer_in_full(&self, timer: u32) -> String;

    fn op_words(&self, op: usize) -> String;

    fn ret_words(&self, ret: u32) -> String;

    /// Returns whether a run's message has the same content, sender and receiver as the interned `envelope`.
    fn is_envelope(&self, run: &dyn Session, id: MsgId, to: NodeId, envelope: u32) -> bool;

    fn is_timer(&self, run: &dyn Session, id: TimerId, timer: u32) -> bool;

    /// Returns whether the protocol has a sequential specification and the run is linearizable.
    fn is_explained(&self, run: &dyn Session) -> bool;

    /// Returns the approximate memory use, excluding the interned items' own heap data.
    fn bytes(&self) -> u64;
}

impl dyn Model {
    /// Returns the possible lies in a message: each numeric field, minus one and plus one.
    pub fn lies(&self, envelope: u32) -> impl Iterator<Item = (&'static str, i64)> + use<> {
        let facts = self.facts(envelope).into_iter();
        facts.flat_map(|(name, value)| [(name, value.wrapping_sub(1)), (name, value.wrapping_add(1))])
    }
}
