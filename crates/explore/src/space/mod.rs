//! The state space: the encoding of system states, and the transitions between them.
//!
//! A state is a list of numbers: each node's state, the history (milestones reached so far), the spent fault budgets,
//! the current partition, each client's progress, and finally the messages in flight.

mod batch;
mod change;
mod handle;
mod history;
mod learn;
mod lies;
mod persistent;
mod steps;
mod symmetry;
mod words;

use std::fmt;

use lightcone_sim::exploration::explored::{Broken, Milestone};
use lightcone_sim::{NodeId, Nodes, Session};

pub(crate) use self::batch::Batch;
pub use self::handle::{AnySpace, Space};
use self::history::{Explanations, History};
use self::symmetry::Symmetry;
use crate::assumptions::{ASKED_FOR, AnyAssumptions, Budgets, Kind, Network, Ticks, Watched};
use crate::choice::Intervention;
use crate::intern::{Interner, Memo, scattered};
use crate::model::{Model, SystemState, Traits};
use crate::played::Runs;
use crate::start::AnyStart;
use crate::tables::{Input, MAX_OPS, Tables};
use crate::typed::AnyModel;

/// The reason why a system cannot be explored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TooBig(pub String);

impl fmt::Display for TooBig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for TooBig {}

/// The name of the built-in deadlock property: if no step is possible, the protocol's work must be done.
pub const NEVER_STUCK: &str = "never stuck";

/// The assumptions of a search, without the protocol's types.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Rules {
    pub network: Network,
    pub budgets: Budgets,
    pub idle_waits: bool,
    pub ticks: Option<Ticks>,
    /// Whether time advances only while no message is in flight: see [`Space::assume_synchrony`].
    pub is_synchronous: bool,
    pub is_narrowed: bool,
    pub traits: Traits,
}

/// The maximum number of servers, and also of clients.
const MAX_NODES: u16 = 16;

pub fn supports(nodes: Nodes) -> bool {
    nodes.servers <= MAX_NODES && nodes.clients <= MAX_NODES
}

impl Rules {
    /// Fails if the system exceeds one of the explorer's limits.
    fn check(&self, nodes: Nodes, calls: &[usize]) -> Result<(), TooBig> {
        if !supports(nodes) {
            return Err(TooBig(format!(
                "the explorer supports at most {MAX_NODES} servers and {MAX_NODES} clients"
            )));
        }
        if Kind::ALL.into_iter().any(|kind| self.budgets.most(kind).is_some_and(|most| most >= 1 << BITS)) {
            return Err(TooBig("the explorer supports at most 15 faults of a kind".to_owned()));
        }
        if self.ticks.is_some_and(|ticks| ticks.unit.0 == 0 || ticks.most > MAX_TICKS) {
            return Err(TooBig(format!(
                "clocks can advance at most {MAX_TICKS} times, each time by more than 0"
            )));
        }
        if calls.len() > usize::from(nodes.clients) {
            return Err(TooBig("the operations name more clients than the system has".to_owned()));
        }
        if calls.iter().any(|&calls| calls > MAX_OPS) {
            return Err(TooBig(format!("a client can call {MAX_OPS} times at most")));
        }
        Ok(())
    }
}

/// The interned states and cached transitions of a protocol. Only `model` knows the protocol's types, so this is
/// compiled once for all protocols.
pub(crate) struct StateSpace {
    pub tables: Tables,
    pub rules: Rules,
    /// Whether successors can be represented as deltas from their parent state.
    changes_simply: bool,
    /// Whether an endless chain of steps that trigger each other was found.
    is_endless: bool,
    /// Caches `Model::may_arrive` by node state and message.
    arrives_memo: Memo,
    /// The interned histories: the milestones reached, and an index into `orders`.
    histories: Interner<(Vec<u32>, u32)>,
    history: Vec<History>,
    history_memo: Memo,
    orders: Interner<Explanations>,
    orders_memo: Memo,
    /// The point in a run at which the search starts, or `None` to start from boot.
    pub start: Option<AnyStart>,
    /// The state at `start`.
    first_state: Option<Vec<u32>>,
    symmetry: Option<Symmetry>,
    /// Reusable state buffers.
    spare: Vec<Vec<u32>>,
    pub model: Box<dyn Model>,
    pub runs: Runs,
}

/// The width of each budget counter within the state's budget word.
const BITS: u32 = 4;

/// Returns the fingerprint of the counter word at index `at` of a state.
fn counter_print(at: usize, word: u32) -> u64 {
    scattered((at as u64) << 32 | u64::from(word))
}

const MAX_TICKS: u8 = 100;

impl StateSpace {
    pub fn new(model: AnyModel, assumptions: AnyAssumptions) -> Result<StateSpace, TooBig> {
        let AnyModel { model, nodes, calls, traits, is_narrowed, runs } = model;
        let AnyAssumptions { network, budgets, watched, idle_waits, ticks } = assumptions;
        let rules = Rules { network, budgets, idle_waits, ticks, is_synchronous: false, is_narrowed, traits };
        rules.check(nodes, &calls)?;
        let mut space = StateSpace {
            tables: Tables::new(nodes, rules.network, calls, watched),
            rules,
            changes_simply: false,
            is_endless: false,
            arrives_memo: Memo::default(),
            histories: Interner::default(),
            history: Vec::new(),
            history_memo: Memo::default(),
            orders: Interner::default(),
            orders_memo: Memo::default(),
            start: None,
            first_state: None,
            symmetry: None,
            spare: Vec::new(),
            model,
            runs,
        };
        space.prepare();
        Ok(space)
    }

    fn prepare(&mut self) {
        for index in 0..self.len() {
            let sees =
                self.rules.network == Network::Shared || self.model.sees_at_once(self.tables.nodes.at(index));
            self.tables.at_once |= u32::from(sees) << index;
        }
        self.changes_simply = self.is_changed_simply();
        let (nothing, _) = self.orders.number(Explanations::default());
        self.history_number(Vec::new(), nothing);
    }

    pub fn bytes(&self) -> u64 {
        self.tables.bytes()
            + self.model.bytes()
            + self.histories.bytes()
            + self.history_memo.bytes()
            + self.orders.bytes()
            + self.orders_memo.bytes()
            + self.arrives_memo.bytes()
            + self.symmetry.as_ref().map_or(0, Symmetry::bytes)
    }

    fn servers(&self) -> usize {
        usize::from(self.tables.nodes.servers)
    }

    fn len(&self) -> usize {
        self.tables.nodes.len()
    }

    // The offsets of the fields in a state's fixed part.
    fn at_history(&self) -> usize {
        self.len()
    }

    fn at_spent(&self) -> usize {
        self.len() + 1
    }

    fn at_cut(&self) -> usize {
        self.len() + 2
    }

    fn at_client(&self, client: usize) -> usize {
        self.len() + 3 + client
    }

    /// Returns the length of a state's fixed part, which precedes the messages in flight.
    pub fn fixed(&self) -> usize {
        self.len() + 3 + self.tables.calls.len()
    }

    /// Makes the search start from a point in a run instead of from boot.
    pub fn begin_at(&mut self, start: AnyStart) {
        self.tables.first_entry = start.base.next_entry().0;
        let run =
            self.runs.play(start.base.clone(), start.at).expect("the run was played to find this start");
        self.first_state = Some(self.current(&start, &*run));
        self.start = Some(start);
    }

    fn current(&mut self, start: &AnyStart, run: &dyn Session) -> Vec<u32> {
        let nodes = run.trace().nodes().iter();
        let mut state: Vec<u32> =
            nodes.filter_map(|node| self.model.local_in(&mut self.tables, run, node)).collect();
        state.resize(self.fixed(), 0);
        let mut been = Vec::new();
        for milestone in &start.milestones {
            if self.tables.watched.has(milestone.property) {
                been.push(self.tables.milestone_number(milestone.clone()));
            }
        }
        been.sort_unstable();
        been.dedup();
        let (at_history, at_cut) = (self.at_history(), self.at_cut());
        state[at_history] = self.history_number(been, 0);
        state[at_cut] = start.traffic.cut_off;
        for client in 0..self.tables.calls.len() {
            let at = self.at_client(client);
            // A call that is pending in the run counts as the client's first call.
            state[at] = u32::from(start.asking().get(client) == Some(&true)) << 16;
        }
        let fixed = self.fixed();
        for &(id, to) in &start.traffic.under_way {
            if let Some(message) = self.model.envelope_in(&mut self.tables, run, id, to) {
                self.rules.network.add(&mut state, fixed, message, &self.tables);
            }
        }
        state
    }

    /// Returns the initial states: those after every node has booted, or the one set by `begin_at`.
    pub fn initial(&mut self) -> Vec<Vec<u32>> {
        if let Some(state) = &self.first_state {
            return vec![state.clone()];
        }
        let mut fixed = Vec::new();
        for index in 0..self.len() {
            let is_client = self.tables.nodes.at(index).is_client();
            let ticks = self.rules.ticks.filter(|ticks| ticks.clients || !is_client);
            let (unit, is_synchronous) = (ticks.map(|ticks| ticks.unit), self.rules.is_synchronous);
            fixed.push(self.model.first_local(&mut self.tables, index, unit, is_synchronous));
        }
        fixed.resize(self.fixed(), 0);
        let mut states = vec![fixed];
        for index in 0..self.len() {
            let mut next = Batch::default();
            let deed = Intervention::Restart(self.tables.nodes.at(index));
            loop {
                next.clear();
                states.iter().for_each(|state| self.activate(state, index, Input::Boot, deed, &mut next));
                self.is_endless |= next.is_endless;
                if next.missing.is_empty() || next.is_endless {
                    break;
                }
                self.learn(&mut next.missing);
            }
            let is_whole = |outcome: Option<u32>| {
                outcome.is_none_or(|outcome| self.tables.outcome(outcome).crash_after.is_none())
            };
            states = (0..next.len())
                .map(|index| next.get(index))
                .filter(|(_, led)| is_whole(led.outcome))
                .map(|(state, _)| state.to_vec())
                .collect();
        }
        states
    }

    /// Returns a state's fingerprint. It is the sum of the parts' fingerprints, so it can be updated incrementally.
    pub fn print(&self, state: &[u32]) -> u64 {
        let (fixed, net) = state.split_at(self.fixed());
        let mut print = self.rules.network.print(net, &self.tables);
        for &local in &fixed[..self.len()] {
            print = print.wrapping_add(self.tables.locals.print(local));
        }
        print = print.wrapping_add(self.histories.print(fixed[self.at_history()]));
        (self.at_spent()..fixed.len())
            .fold(print, |print, at| print.wrapping_add(counter_print(at, fixed[at])))
    }

    /// Returns whether every node's state is within the protocol's search bounds.
    pub fn is_within(&self, state: &[u32]) -> bool {
        state[..self.len()].iter().all(|&local| self.tables.about(local).is_within)
    }

    pub fn broken(&self, state: &[u32]) -> Option<Broken> {
        let history = &self.history[state[self.at_history()] as usize];
        if history.broken.is_some() {
            return history.broken.clone();
        }
        if let Watched::Shown(shown) = &self.tables.watched {
            let nodes = state[..self.servers()].iter().enumerate();
            let who: Vec<NodeId> = nodes
                .filter(|&(_, &local)| self.tables.about(local).shows)
                .map(|(index, _)| self.tables.nodes.at(index))
                .collect();
            return (who.len() >= usize::from(shown.servers.max(1)))
                .then(|| Broken { property: ASKED_FOR, text: shown.words(&who) });
        }
        if !self.rules.traits.looks_at_all || self.tables.watched == Watched::Nothing {
            return None;
        }
        let only = match &self.tables.watched {
            Watched::Only(name) => Some(name.as_str()),
            _ => None,
        };
        self.model.always(only, &self.whole(state)).filter(|broken| self.tables.watched.has(broken.property))
    }

    /// Returns whether transitions need to be checked, in addition to states.
    pub fn looks_between(&self) -> bool {
        self.rules.traits.looks_between && self.tables.watched != Watched::Nothing
    }

    pub fn broken_between(&self, before: &[u32], after: &[u32]) -> Option<Broken> {
        let nodes = self.len();
        if !self.looks_between() || before[..nodes] == after[..nodes] {
            return None;
        }
        let broken = self.model.between(&self.whole(before), &self.whole(after));
        broken.filter(|broken| self.tables.watched.has(broken.property))
    }

    /// Returns a bit mask of the [`lightcone_sim::exploration::explored::Explored::SOMETIMES`] properties that hold in a state.
    pub fn sometimes(&self, state: &[u32]) -> u32 {
        if self.rules.traits.sometimes.is_empty() {
            return 0;
        }
        state[..self.len()].iter().fold(0, |all, &local| all | self.tables.about(local).sometimes)
    }

    /// Returns whether a state without successors is acceptable: the work is done, or only some other property is
    /// checked.
    pub fn may_end(&self, state: &[u32]) -> bool {
        matches!(&self.tables.watched, Watched::Only(name) if name != NEVER_STUCK)
            || self.model.may_end(&self.whole(state))
    }

    pub fn locals<'a>(&self, state: &'a [u32]) -> &'a [u32] {
        &state[..self.len()]
    }

    pub fn milestones(&self, state: &[u32]) -> Vec<&Milestone> {
        let history = &self.history[state[self.at_history()] as usize];
        history.milestones.iter().map(|&milestone| self.tables.milestone(milestone)).collect()
    }

    fn whole<'a>(&'a self, state: &'a [u32]) -> SystemState<'a> {
        SystemState { locals: self.locals(state), milestones: self.milestones(state) }
    }
}
