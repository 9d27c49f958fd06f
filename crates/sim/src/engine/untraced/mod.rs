//! The event loop without a trace. Mirrors the rules of `engine::step`, but records no history.
//!
//! `tests/tests/all/measured.rs` checks that both loops agree, for every protocol and over random faults and edits.

mod slots;
mod step;

use std::sync::Arc;

use self::slots::Slots;
use super::adapter::Factory;
use super::machine::Machine;
use super::queue::Queue;
use crate::chance::Chance;
use crate::ids::OpSource;
use crate::measured::Watch;
use crate::network::Links;
use crate::order::{Key, TIMER};
use crate::protocol::any::Text;
use crate::protocol::numbers::Served;
use crate::runaway::Guard;
use crate::scenario::plan::Plan;
use crate::session::Progress;
use crate::sorted::Map;
use crate::validate::BadScenario;
use crate::{NodeId, Nodes, Ns, Scenario};

/// A key, and for a message the slot of its payload.
type Queued = (Key, u32);

/// A run that keeps only current states and pending events.
pub(crate) struct Untraced {
    pub scenario: Scenario,
    /// `machine.lines` stays empty: payloads are in `messages` and `timers`.
    pub machine: Machine,
    pub guard: Guard,
    pub reached: Ns,
    pub events: u64,
    set: Nodes,
    plan: Plan,
    chance: Chance,
    links: Links,
    nodes: Vec<Node>,
    queue: Queue<Queued>,
    messages: Slots,
    timers: Slots,
    /// The workload's operations, parsed in advance; `None` for those with placeholders.
    constant_ops: Vec<Option<Arc<dyn Text>>>,
}

/// Like `LiveNode`, plus the counters that a traced run reads from its lane.
#[derive(Clone, Default)]
struct Node {
    is_up: bool,
    is_paused: bool,
    /// The active timers, as (timer number, payload slot).
    timers: Vec<(u32, u32)>,
    events: u32,
    activations: u32,
    messages_sent: u32,
    timers_set: u32,
    link_counts: Map<u16, u32>,
    backlog: std::collections::VecDeque<Queued>,
    step: Ns,
    busy: Ns,
    leaving: Map<NodeId, Vec<Ns>>,
    asked: u32,
    is_asking: bool,
}

impl Untraced {
    /// Creates a run with no events yet. Returns `None` if the scenario has slow disks or forged messages, which need a
    /// trace.
    pub fn start(scenario: Scenario, factory: &'static Factory) -> Result<Option<Untraced>, BadScenario> {
        crate::validate::check(&scenario)?;
        let mut machine = Machine::new(factory, &scenario)?;
        machine.ctx.served = Some(Vec::new());
        let (plan, network, set) = (Plan::new(&scenario), &scenario.network, scenario.node_set());
        let corrupts = network.corrupt_ppm > 0 || network.links.iter().any(|link| link.corrupt_ppm > Some(0));
        if corrupts || !(plan.disks.is_empty() && plan.byzantine.is_empty() && plan.rewrites.is_empty()) {
            return Ok(None);
        }
        let constant = |op: &str| (factory.parse_op)(op).ok().filter(|_| !op.contains('{'));
        let mut run = Untraced {
            constant_ops: scenario.workload.ops.iter().map(|op| constant(&op.op)).collect(),
            chance: Chance::new(scenario.seed),
            links: Links::new(network),
            nodes: vec![Node::default(); set.len()],
            queue: Queue::new(),
            guard: Guard::new(&scenario),
            messages: Slots::new(factory.messages),
            timers: Slots::new(factory.timers),
            reached: Ns::ZERO,
            events: 0,
            set,
            scenario,
            machine,
            plan,
        };
        run.fill_queue();
        Ok(Some(run))
    }

    fn fill_queue(&mut self) {
        let boots = self.set.iter().map(|node| Key::boot((Ns::ZERO, 0), node));
        let environment =
            self.plan.environment.keys().map(|&(at, node, entry)| Key::environment(at, node, entry));
        let ops = self.plan.ops.iter().map(|(&entry, op)| Key::op(op.at, op.client, OpSource::Entry(entry)));
        boots.chain(environment).chain(ops).for_each(|key| self.queue.push((key, 0)));
        for client in (0..self.set.clients).map(NodeId::client) {
            self.ask_at(client, self.scenario.workload.first_call(self.chance, &self.plan, client));
        }
        self.queue.plan();
    }

    /// Advances the run to `until`, or by about `max_events` events if that comes first.
    pub fn compute(&mut self, until: Ns, max_events: u64, watch: &mut Watch<'_>) -> Progress {
        self.guard.found = None;
        let effort = self.machine.protocol.effort();
        let enough = (self.events + effort.unwrap_or(0)).saturating_add(max_events);
        while self.events + self.machine.effort_after(effort) < enough {
            let Some(queued) = self.queue.pop_if(|(key, _)| key.at <= until) else {
                self.reached = self.reached.max(until);
                return Progress::Done;
            };
            self.reached = queued.0.at;
            self.happen(queued, watch);
            if self.queue.has_grown() {
                self.forget_ended_timers();
            }
            if self.events >= self.guard.due && self.runs_away(queued.0) {
                break;
            }
        }
        Progress::More
    }

    fn runs_away(&mut self, last: Key) -> bool {
        let timers = self.nodes.iter().map(|node| node.timers.len()).max().unwrap_or(0);
        self.guard.check(last, self.events, self.queue.iter().map(|(key, _)| key), timers)
    }

    pub fn unfinished(&self, index: usize) -> Vec<Served> {
        let now = Ns(self.plan.clocks[index].monotonic(self.reached));
        self.machine.unfinished(self.machine.memory(index), now)
    }

    fn forget_ended_timers(&mut self) {
        let (nodes, set) = (&self.nodes, self.set);
        self.queue.retain(|(key, _)| {
            let node = || set.index(NodeId::from_raw(key.raw_node())).map(|index| &nodes[index]);
            key.kind() != TIMER || node().is_some_and(|node| node.timer(key.id()[0]).is_some())
        });
    }
}

impl Node {
    fn timer(&self, seq: u32) -> Option<usize> {
        self.timers.binary_search_by_key(&seq, |&(seq, _)| seq).ok()
    }
}
