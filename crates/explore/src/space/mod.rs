//! All states that a system can come to, step by step.
//!
//! A state is a list of numbers: each node's state, what has been so once, what is spent of the budgets and which links are
//! cut, how far each client has come, and then the messages under way.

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

use lightcone_sim::explored::{Broken, Milestone};
use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::session::Session;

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
use crate::tables::{Input, MOST_OPS, Tables};
use crate::typed::AnyModel;

/// Why a system cannot be gone through.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TooBig(pub String);

impl fmt::Display for TooBig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for TooBig {}

/// Where nothing can happen any more, nothing is left to do: a property that every system has.
pub const NEVER_STUCK: &str = "never stuck";

/// What is assumed, without a protocol's types.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Rules {
    pub network: Network,
    pub budgets: Budgets,
    pub idle_waits: bool,
    pub ticks: Option<Ticks>,
    /// Whether time goes on only where no message is under way: see [`Space::assume_synchrony`].
    pub is_synchronous: bool,
    /// Whether some schedules are left out.
    pub is_narrowed: bool,
    pub traits: Traits,
}

/// The most servers that a search supports, and the most clients.
const MOST_NODES: u16 = 16;

/// Whether a search supports so many nodes.
pub fn supports(nodes: Nodes) -> bool {
    nodes.servers <= MOST_NODES && nodes.clients <= MOST_NODES
}

impl Rules {
    /// Says what is too much, if anything is.
    fn check(&self, nodes: Nodes, calls: &[usize]) -> Result<(), TooBig> {
        if !supports(nodes) {
            return Err(TooBig(format!(
                "the explorer supports at most {MOST_NODES} servers and {MOST_NODES} clients"
            )));
        }
        if Kind::ALL.into_iter().any(|kind| self.budgets.most(kind).is_some_and(|most| most >= 1 << BITS)) {
            return Err(TooBig("the explorer supports at most 15 faults of a kind".to_owned()));
        }
        if self.ticks.is_some_and(|ticks| ticks.unit.0 == 0 || ticks.most > MOST_TICKS) {
            return Err(TooBig(format!(
                "clocks can advance at most {MOST_TICKS} times, each time by more than 0"
            )));
        }
        if calls.len() > usize::from(nodes.clients) {
            return Err(TooBig("the operations name more clients than the system has".to_owned()));
        }
        if calls.iter().any(|&calls| calls > MOST_OPS) {
            return Err(TooBig(format!("a client can call {MOST_OPS} times at most")));
        }
        Ok(())
    }
}

/// All states of a protocol that have been met, and all that has been worked out about it. Compiled once for all protocols: what
/// knows their types is the model.
pub(crate) struct StateSpace {
    pub tables: Tables,
    pub rules: Rules,
    /// Whether steps can be told as what they change.
    changes_simply: bool,
    /// Whether steps were found that set one another off without end.
    is_endless: bool,
    /// By a node's state and a message: whether it may still arrive there.
    arrives_memo: Memo,
    /// Milestones, and the number of the orders of what clients have seen.
    histories: Interner<(Vec<u32>, u32)>,
    history: Vec<History>,
    history_memo: Memo,
    orders: Interner<Explanations>,
    orders_memo: Memo,
    /// When it begins, if not where all nodes start.
    pub start: Option<AnyStart>,
    /// The state at that moment.
    first_state: Option<Vec<u32>>,
    /// Where states that are alike are taken for one.
    symmetry: Option<Symmetry>,
    /// Room for states that are being changed.
    spare: Vec<Vec<u32>>,
    pub model: Box<dyn Model>,
    pub runs: Runs,
}

/// Bits that one kind of budget takes in a word.
const BITS: u32 = 4;

/// The fingerprint of a word that counts, at its place in a state.
fn counter_print(at: usize, word: u32) -> u64 {
    scattered((at as u64) << 32 | u64::from(word))
}

/// No clock goes on more often.
const MOST_TICKS: u8 = 100;

impl StateSpace {
    /// The states of a protocol, or why they cannot be explored.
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

    /// Makes ready what every state needs.
    fn prepare(&mut self) {
        for place in 0..self.len() {
            let sees =
                self.rules.network == Network::Shared || self.model.sees_at_once(self.tables.nodes.at(place));
            self.tables.at_once |= u32::from(sees) << place;
        }
        self.changes_simply = self.is_changed_simply();
        let (nothing, _) = self.orders.number(Explanations::default());
        self.history_number(Vec::new(), nothing);
    }

    /// About how many bytes is taken by what has been met: states of one node, messages, outcomes of steps, histories.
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

    // Where things stand among the fixed words.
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

    /// How many words come before the network.
    pub fn fixed(&self) -> usize {
        self.len() + 3 + self.tables.calls.len()
    }

    /// Begins where a run has come to instead of where all nodes start.
    pub fn begin_at(&mut self, start: AnyStart) {
        self.tables.first_entry = start.base.next_entry().0;
        let run =
            self.runs.play(start.base.clone(), start.at).expect("the run was played to find this start");
        self.first_state = Some(self.current(&start, &*run));
        self.start = Some(start);
    }

    /// The state where a run has come to.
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
            // Its first call is the one that it made in the run.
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

    /// The states in which it may begin: once every node has started, or where a run has come to.
    pub fn initial(&mut self) -> Vec<Vec<u32>> {
        if let Some(state) = &self.first_state {
            return vec![state.clone()];
        }
        let mut fixed = Vec::new();
        for place in 0..self.len() {
            let is_client = self.tables.nodes.at(place).is_client();
            let ticks = self.rules.ticks.filter(|ticks| ticks.clients || !is_client);
            let (unit, is_synchronous) = (ticks.map(|ticks| ticks.unit), self.rules.is_synchronous);
            fixed.push(self.model.first_local(&mut self.tables, place, unit, is_synchronous));
        }
        fixed.resize(self.fixed(), 0);
        let mut states = vec![fixed];
        for place in 0..self.len() {
            let mut next = Batch::default();
            let deed = Intervention::Restart(self.tables.nodes.at(place));
            loop {
                next.clear();
                states.iter().for_each(|state| self.activate(state, place, Input::Boot, deed, &mut next));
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
                .map(|place| next.get(place))
                .filter(|(_, led)| is_whole(led.outcome))
                .map(|(state, _)| state.to_vec())
                .collect();
        }
        states
    }

    /// The fingerprint of a state: the sum of those of its parts, so that it follows from what a step changes.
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

    /// Whether a state lies within what is gone through.
    pub fn is_within(&self, state: &[u32]) -> bool {
        state[..self.len()].iter().all(|&local| self.tables.about(local).is_within)
    }

    /// What a state breaks.
    pub fn broken(&self, state: &[u32]) -> Option<Broken> {
        let history = &self.history[state[self.at_history()] as usize];
        if history.broken.is_some() {
            return history.broken.clone();
        }
        if let Watched::Shown(shown) = &self.tables.watched {
            let nodes = state[..self.servers()].iter().enumerate();
            let who: Vec<NodeId> = nodes
                .filter(|&(_, &local)| self.tables.about(local).shows)
                .map(|(place, _)| self.tables.nodes.at(place))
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

    /// Whether steps can break anything that is watched.
    pub fn looks_between(&self) -> bool {
        self.rules.traits.looks_between && self.tables.watched != Watched::Nothing
    }

    /// What a step from one state to another breaks.
    pub fn broken_between(&self, before: &[u32], after: &[u32]) -> Option<Broken> {
        let nodes = self.len();
        if !self.looks_between() || before[..nodes] == after[..nodes] {
            return None;
        }
        let broken = self.model.between(&self.whole(before), &self.whole(after));
        broken.filter(|broken| self.tables.watched.has(broken.property))
    }

    /// Those of [`lightcone_sim::explored::Explored::SOMETIMES`] that are so in a state, one bit each.
    pub fn sometimes(&self, state: &[u32]) -> u32 {
        if self.rules.traits.sometimes.is_empty() {
            return 0;
        }
        state[..self.len()].iter().fold(0, |all, &local| all | self.tables.about(local).sometimes)
    }

    /// Whether it is as it should be that nothing can happen any more, or nobody wants to know.
    pub fn may_end(&self, state: &[u32]) -> bool {
        matches!(&self.tables.watched, Watched::Only(name) if name != NEVER_STUCK)
            || self.model.may_end(&self.whole(state))
    }

    /// The nodes' states in a state of the whole.
    pub fn locals<'a>(&self, state: &'a [u32]) -> &'a [u32] {
        &state[..self.len()]
    }

    /// All that has been so once.
    pub fn milestones(&self, state: &[u32]) -> Vec<&Milestone> {
        let history = &self.history[state[self.at_history()] as usize];
        history.milestones.iter().map(|&milestone| self.tables.milestone(milestone)).collect()
    }

    fn whole<'a>(&'a self, state: &'a [u32]) -> SystemState<'a> {
        SystemState { locals: self.locals(state), milestones: self.milestones(state) }
    }
}
