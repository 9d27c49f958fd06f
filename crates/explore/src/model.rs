//! What the search asks of a protocol, in numbers: the one place in which a protocol's own types matter.
//!
//! A model keeps nodes' states, messages, timers and answers, and names each by a number. What it works out is kept in
//! [`Tables`], so that it is asked once for each new thing, and not once for each state of the whole system.

use std::any::Any;

use lightcone_sim::explored::{Broken, Contents, Milestone, Names};
use lightcone_sim::ids::{MsgId, NodeId, TimerId};
use lightcone_sim::session::Session;
use lightcone_sim::single_step::Answers;
use lightcone_sim::time::Ns;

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
pub(crate) struct StepEffects {
    /// The node as it then is.
    pub local: u32,
    /// What was sent, in order.
    pub sends: Vec<u32>,
    /// How many operations were answered.
    pub replies: u16,
    /// Their results, if those are watched.
    pub returned: Vec<u32>,
    pub answers: Answers,
    /// How many effects it would have had without a crash.
    pub effects_in_all: u32,
}

impl StepEffects {
    /// A step that has done nothing so far.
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
pub(crate) struct SystemState<'a> {
    /// Each node's state.
    pub locals: &'a [u32],
    /// All that has been so once.
    pub milestones: Vec<&'a Milestone>,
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

    /// Adds the operation that this text names to those that clients call, or says why it is none.
    fn add_op(&mut self, text: &str) -> Result<(), String>;

    /// The number of a node's state at the moment that a run has reached.
    fn local_in(&mut self, tables: &mut Tables, run: &dyn Session, node: NodeId) -> Option<u32>;

    /// The number of a message of a run.
    fn envelope_in(&mut self, tables: &mut Tables, run: &dyn Session, id: MsgId, to: NodeId) -> Option<u32>;

    /// A node takes a step.
    fn step(&mut self, tables: &mut Tables, step: Step, answers: Answers) -> StepEffects;

    /// Something befalls a node in which it has no part: a crash, or a tick of its clocks.
    fn befall(&mut self, tables: &mut Tables, place: usize, local: u32, what: Input) -> u32;

    /// Whether a node takes a message now.
    fn takes(&self, place: usize, local: u32, envelope: u32) -> bool;

    /// Whether a message may still arrive at a node in this state.
    fn may_arrive(&self, place: usize, local: u32, envelope: u32) -> bool;

    /// Whether a node sees at once what is sent to it.
    fn sees_at_once(&self, node: NodeId) -> bool;

    /// What is wrong with a state: of one property, or of all.
    fn always(&self, property: Option<&str>, whole: &SystemState<'_>) -> Option<Broken>;

    /// What is wrong with a step from one state to another.
    fn between(&self, before: &SystemState<'_>, after: &SystemState<'_>) -> Option<Broken>;

    /// Whether nothing is left to do where nothing can happen any more.
    fn may_end(&self, whole: &SystemState<'_>) -> bool;

    /// Whether no property can tell two states of a node apart.
    fn looks_alike(&self, one: u32, other: u32) -> bool;

    /// Does a client's operation on the object that its calls are held to, and tells what that returns.
    fn perform(&mut self, tables: &mut Tables, contents: &mut Contents, op: usize) -> u32;

    /// The numbers in a message that somebody could lie about.
    fn facts(&self, envelope: u32) -> Vec<(&'static str, i64)>;

    /// The message with another number in the place of one of those.
    fn lie(&mut self, tables: &mut Tables, envelope: u32, name: &str, value: i64) -> Option<u32>;

    /// Whether that is the message `lie`.
    fn is_lie(&self, envelope: u32, name: &str, value: i64, lie: u32) -> bool;

    /// Groups of servers that may change places, or why there are none.
    fn interchangeable(&self) -> Result<Vec<Vec<NodeId>>, &'static str>;

    /// A node's state when nodes are called otherwise.
    fn renamed_local(&mut self, tables: &mut Tables, local: u32, names: &Names<'_>) -> u32;

    /// A message when nodes are called otherwise.
    fn renamed_envelope(&mut self, tables: &mut Tables, envelope: u32, names: &Names<'_>) -> u32;

    /// Whose state this is, by place among the nodes, and what it shows of itself.
    fn fields(&self, local: u32) -> (usize, Vec<(&'static str, String)>);

    /// One of the milestones that a node's state tells of, by its place among them.
    fn milestone(&self, local: u32, which: u32) -> Option<Milestone>;

    /// From whom a message is, to whom, and its label.
    fn envelope_words(&self, envelope: u32) -> (NodeId, NodeId, String);

    /// A message in full, for errors.
    fn envelope_in_full(&self, envelope: u32) -> String;

    /// What a timer is for.
    fn timer_words(&self, timer: u32) -> String;

    /// A timer in full, for errors.
    fn timer_in_full(&self, timer: u32) -> String;

    /// A client's operation as it is written.
    fn op_words(&self, op: usize) -> String;

    /// What a client was told.
    fn ret_words(&self, ret: u32) -> String;

    /// Whether a message of a run says what the message of this number says, between the same nodes.
    fn is_envelope(&self, run: &dyn Session, id: MsgId, to: NodeId, envelope: u32) -> bool;

    /// Whether a timer that was set in a run is this one.
    fn is_timer(&self, run: &dyn Session, id: TimerId, timer: u32) -> bool;

    /// Whether clients' calls are held to an object, and some order of a run's calls explains all answers.
    fn is_explained(&self, run: &dyn Session) -> bool;

    /// About how many bytes its things take, what they point to left aside.
    fn bytes(&self) -> u64;
}

impl dyn Model {
    /// The lies that can be told in a message: each of its numbers, one less and one more.
    pub fn lies(&self, envelope: u32) -> impl Iterator<Item = (&'static str, i64)> + use<> {
        let facts = self.facts(envelope).into_iter();
        facts.flat_map(|(name, value)| [(name, value.wrapping_sub(1)), (name, value.wrapping_add(1))])
    }
}
