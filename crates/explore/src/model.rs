//! What the search asks of a protocol, in numbers: the one place in which a protocol's own types matter.
//!
//! A model keeps nodes' states, messages, timers and answers, and names each by a number. What it works out is kept in
//! [`Tables`], so that it is asked once for each new thing, and not once for each state of the whole system.

use std::any::Any;

use lightcone_sim::explored::{Broken, Contents, Milestone, Names};
use lightcone_sim::ids::{MsgId, NodeId, TimerId};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::session::Pending;
use lightcone_sim::single_step::Answers;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::Trace;

use crate::assumptions::Shown;
use crate::tables::{Input, Tables};

/// What a protocol says once and for all.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Traits {
    /// [`lightcone_sim::explored::Explored::SOMETIMES`].
    pub sometimes: &'static [&'static str],
    pub looks_at_all: bool,
    pub looks_between: bool,
    pub stays_broken: bool,
    /// Whether clients' calls can be held to an object.
    pub has_object: bool,
}

/// How a step came out.
pub(crate) struct Stepped {
    /// The node as it then is.
    pub local: u32,
    /// What was sent, in order.
    pub sends: Vec<u32>,
    /// How many operations were answered.
    pub replies: u16,
    /// With what, if that is asked for.
    pub told: Vec<u32>,
    pub answers: Answers,
    /// How many effects it would have had without a crash.
    pub effects_in_all: u32,
}

/// A step to be taken.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    /// Whose, by place among the nodes.
    pub place: usize,
    /// The node's state before.
    pub local: u32,
    pub input: Input,
    /// After how many effects the node crashes.
    pub crash_after: Option<u32>,
    /// Whether it counts what clients are told.
    pub is_judged: bool,
}

/// A state of the whole system, as far as a property sees it.
#[derive(Debug)]
pub(crate) struct Whole<'a> {
    /// Each node's state.
    pub locals: &'a [u32],
    /// All that has been so once.
    pub milestones: Vec<&'a Milestone>,
}

/// Where a run has come to, in numbers.
pub(crate) struct Reached {
    pub locals: Vec<u32>,
    /// Messages under way, in the order in which they were sent.
    pub letters: Vec<u32>,
}

/// A protocol, with all of its things that have been met.
pub(crate) trait Model: Any + Send + Sync {
    /// A node before it first starts. Its clocks go on by so much at a time, if they do.
    fn first_local(
        &mut self,
        tables: &mut Tables,
        place: usize,
        ticks: Option<Ns>,
        is_synchronous: bool,
    ) -> u32;

    /// Where the run has come to from which all begins; `None`: it begins where all nodes start.
    fn start(&mut self, tables: &mut Tables) -> Option<Reached>;

    /// A node takes a step.
    fn step(&mut self, tables: &mut Tables, step: Step, answers: Answers) -> Stepped;

    /// Something befalls a node in which it has no part: a crash, or a tick of its clocks.
    fn befall(&mut self, tables: &mut Tables, place: usize, local: u32, what: Input) -> u32;

    /// Whether a node takes a message now.
    fn takes(&self, place: usize, local: u32, letter: u32) -> bool;

    /// Whether a message may still arrive at a node in this state.
    fn may_arrive(&self, place: usize, local: u32, letter: u32) -> bool;

    /// Whether a node sees at once what is sent to it.
    fn sees_at_once(&self, node: NodeId) -> bool;

    /// What is wrong with a state: of one property, or of all.
    fn always(&self, property: Option<&str>, whole: Whole<'_>) -> Option<Broken>;

    /// What is wrong with a step from one state to another.
    fn between(&self, before: Whole<'_>, after: Whole<'_>) -> Option<Broken>;

    /// Whether nothing is left to do where nothing can happen any more.
    fn may_end(&self, whole: Whole<'_>) -> bool;

    /// Whether no property can tell two states of a node apart.
    fn looks_alike(&self, one: u32, other: u32) -> bool;

    /// Does a client's operation on the object that its calls are held to, and tells what that returns.
    fn perform(&mut self, tables: &mut Tables, contents: &mut Contents, call: (u16, u32)) -> u32;

    /// What a message can be turned into by a lie: each of its numbers, one less and one more.
    fn lies(&mut self, tables: &mut Tables, letter: u32) -> Vec<u32>;

    /// Which number makes a lie of a message, and what it then is.
    fn lie_of(&self, letter: u32, lie: u32) -> Option<(&'static str, i64)>;

    /// Groups of servers that may change places, or why there are none.
    fn interchangeable(&self) -> Result<Vec<Vec<NodeId>>, &'static str>;

    /// A node's state when nodes are called otherwise.
    fn renamed_local(&mut self, tables: &mut Tables, local: u32, names: &Names<'_>) -> u32;

    /// A message when nodes are called otherwise.
    fn renamed_letter(&mut self, tables: &mut Tables, letter: u32, names: &Names<'_>) -> u32;

    /// Whose state this is, by place among the nodes, and what it shows of itself.
    fn fields(&self, local: u32) -> (usize, Vec<(&'static str, String)>);

    /// One of the milestones that a node's state tells of, by its place among them.
    fn milestone(&self, local: u32, which: u32) -> Option<Milestone>;

    /// From whom a message is, to whom, and its label.
    fn letter_words(&self, letter: u32) -> (NodeId, NodeId, String);

    /// A message in full, for errors.
    fn letter_in_full(&self, letter: u32) -> String;

    /// What a timer is for.
    fn timer_words(&self, timer: u32) -> String;

    /// A timer in full, for errors.
    fn timer_in_full(&self, timer: u32) -> String;

    /// A client's operation as it is written.
    fn op_words(&self, client: NodeId, number: u32) -> String;

    /// What a client was told.
    fn ret_words(&self, ret: u32) -> String;

    /// Plays a scenario up to a moment, or says why it cannot.
    fn play(&self, scenario: Scenario, until: Ns) -> Result<Box<dyn Played + '_>, String>;

    /// About how many bytes its things take, what they point to left aside.
    fn bytes(&self) -> u64;
}

/// A scenario that was played, beside the model's numbers.
pub(crate) trait Played {
    fn trace(&self) -> &Trace;

    /// What may happen next.
    fn pending(&self) -> Vec<Pending>;

    /// Whether it is known what a message says; with a number, whether it is that one.
    fn is_letter(&self, id: MsgId, to: NodeId, letter: Option<u32>) -> bool;

    /// Whether a timer that was set is this one.
    fn is_timer(&self, id: TimerId, timer: u32) -> bool;

    /// Whether a node shows this.
    fn shows(&self, node: NodeId, shown: &Shown) -> bool;

    /// Whether a property is watched in runs.
    fn watches(&self, property: &str) -> bool;

    /// Whether clients' calls are held to an object, and some order of them explains all answers.
    fn is_explained(&self) -> bool;
}
