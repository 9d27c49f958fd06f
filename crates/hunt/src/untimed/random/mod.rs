//! Draws a run without time.
//!
//! Quorum protocols break where two quorums barely overlap, and single random steps seldom get there. So most runs
//! consist of `turns` or `phases`. The others take single random steps, for the mistakes that those do not foresee.
//! [`Strategy::Moves`] asks for `reigns` instead.

mod phases;
mod reigns;
mod turns;

use std::collections::VecDeque;

use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Scenario};

use self::turns::Habits;
use super::Untimed;
use super::director::{Director, Noise};
use super::schedule::{Schedule, TICK};
use crate::dice::Dice;
use crate::draw::{self, Calls, LARGEST_BURST};
use crate::hunt::{Hunt, Strategy};
use crate::{coverage, quorum};

/// A run without time needs more clients than a timed one, because a client whose server is cut off keeps waiting and
/// makes no more calls.
const CLIENTS: u16 = 8;

struct Draw {
    director: Director,
    servers: Vec<NodeId>,
    clients: Vec<NodeId>,
    quorum: usize,
    has_leaders: bool,
    habits: Habits,
    /// The scenario's own calls that have not been made yet.
    scripted: VecDeque<Action>,
    calls: Calls,
    /// The number of calls in the run's only burst. 0 if there is none, or once it has been made.
    burst: u64,
    /// The most calls of a client.
    most_calls: u32,
}

/// Returns `None` if all promises of the drawn system depend on time.
pub(super) fn run(untimed: &Untimed, hunt: &Hunt, seed: u64, mut dice: Dice) -> Option<Schedule> {
    let (mut scenario, promises) = draw::configuration(hunt, &mut dice);
    let tolerated: Vec<Hazards> =
        promises.list.iter().filter_map(|one| super::tolerated(hunt, one)).collect();
    let hazards = *dice.pick(&tolerated)?;

    scenario.seed = seed;
    scenario.network.latency = Latency::Constant(TICK);
    let has_phases = !untimed.has_leaders && scenario.nodes > 1 && dice.percent(60);
    let has_reigns = untimed.has_leaders && hunt.strategy == Strategy::Moves;
    let mut burst = 0;
    if !hunt.fixed.workload {
        draw::clients(&mut scenario, &promises, true, &mut dice);
        if !scenario.workload.ops.is_empty() {
            burst =
                if !has_phases && !has_reigns && dice.percent(30) { dice.scale(4, LARGEST_BURST) } else { 0 };
            scenario.workload.clients = CLIENTS + burst as u16;
        }
    }
    draw::clocks(&mut scenario, &promises, hazards, &mut dice);

    // `Schedule::start` takes its protocol from an existing session. Reuse `untimed.sample` only if the drawn
    // parameters equal the hunt's: different ones may turn on connections, and the engine treats that as another
    // protocol.
    let other = (scenario.params != hunt.scenario.params).then(|| (hunt.entry.start)(scenario.clone()));
    let other = other.transpose().ok()?;
    let schedule = Schedule::start(other.as_deref().unwrap_or(&*untimed.sample), scenario.clone())?;

    let mut calls = Calls::new(&scenario, &promises, !hunt.fixed.workload, &mut dice);
    if !hunt.fixed.workload {
        calls.templates.extend(dice.pick(promises.rare_ops).map(|&op| op.to_owned()));
    }
    let draw = Draw::new(Director::new(schedule, dice), &scenario, &promises, calls);
    let mut draw = Draw { burst, has_leaders: untimed.has_leaders, ..draw };
    draw.allow(hazards, &promises);
    if has_phases {
        draw.take_phases();
    } else if has_reigns {
        draw.take_reigns();
    } else if draw.dice().percent(80) {
        draw.take_turns();
        draw.read_back();
    } else {
        draw.take_single_steps();
        draw.read_back();
    }
    Some(draw.director.schedule)
}

impl Draw {
    fn new(director: Director, scenario: &Scenario, promises: &Promises, calls: Calls) -> Draw {
        let servers: Vec<NodeId> = coverage::servers(director.schedule.trace()).collect();
        let quorum = promises.quorum.map_or(scenario.nodes / 2 + 1, |(needed, group)| {
            scenario.nodes.saturating_sub(group.saturating_sub(needed))
        });

        let mut scripted: Vec<_> =
            scenario.script.iter().filter(|entry| crate::script::is_call(entry)).collect();
        scripted.sort_by_key(|entry| entry.at);

        Draw {
            director,
            servers,
            clients: (0..scenario.workload.clients).map(NodeId::client).collect(),
            quorum: quorum.into(),
            has_leaders: false,
            habits: Habits::default(),
            scripted: scripted.into_iter().map(|entry| entry.action.clone()).collect(),
            calls,
            burst: 0,
            most_calls: scenario.workload.count.unwrap_or(u32::MAX),
        }
    }

    /// Keeps the run's faults within `hazards`.
    fn allow(&mut self, hazards: Hazards, promises: &Promises) {
        let count = if !Hazards::of(&[Hazard::Crash, Hazard::Restart]).is_within(hazards) {
            0
        } else if hazards.has(Hazard::ManyCrashes) {
            self.servers.len()
        } else {
            quorum::most_faulty(promises, self.servers.len() as u16)
        };
        self.director.may_restart = self.fill_up(Vec::new(), self.servers.clone(), count);
        self.director.may_copy = hazards.has(Hazard::Duplicate);
    }

    fn dice(&mut self) -> &mut Dice {
        &mut self.director.dice
    }

    /// Picks one of `nodes`, or any server if there is none.
    fn one_of(&mut self, nodes: &[NodeId]) -> NodeId {
        let nodes = if nodes.is_empty() { &self.servers } else { nodes };
        nodes[self.director.dice.index_of(nodes.len())]
    }

    /// Adds random candidates to a group, until it has `size` members.
    fn fill_up(&mut self, mut group: Vec<NodeId>, mut candidates: Vec<NodeId>, size: usize) -> Vec<NodeId> {
        candidates.retain(|node| !group.contains(node));
        while group.len() < size && !candidates.is_empty() {
            group.push(candidates.swap_remove(self.dice().index_of(candidates.len())));
        }
        group
    }

    fn outsiders(&self) -> Vec<NodeId> {
        self.servers.iter().copied().filter(|node| !self.director.group.contains(node)).collect()
    }

    fn leaders(&self) -> Vec<NodeId> {
        self.servers.iter().copied().filter(|&node| self.director.leads(node)).collect()
    }

    /// Lets an idle client call `server`. If all clients wait, one of them times out.
    fn call(&mut self, server: NodeId, pick: fn(&Calls, &mut Dice) -> Option<String>) {
        if let Some(Action::Op { client, op, node }) = self.scripted.pop_front() {
            return self.director.call(client, op, node.unwrap_or(server));
        }

        let schedule = &self.director.schedule;
        let calls = |client| schedule.trace().lane(client).map_or(0, |lane| lane.ops.len() as u32);
        let idle =
            self.clients.iter().find(|&&client| schedule.is_idle(client) && calls(client) < self.most_calls);
        let Some(&client) = idle else { return self.time_out_client() };

        let dice = &mut self.director.dice;
        let Some(template) = pick(&self.calls, dice) else { return };
        let op = self.calls.fill(&template, client, dice);
        self.director.call(client, op, server);
    }

    fn time_out_client(&mut self) {
        let schedule = &self.director.schedule;
        let waiting: Vec<NodeId> = self.clients.iter().copied().filter(|&it| !schedule.is_idle(it)).collect();
        if let Some(&client) = self.dice().pick(&waiting) {
            self.director.time_out(client, false);
        }
    }

    fn take_single_steps(&mut self) {
        let dice = &mut self.director.dice;
        self.director.noise = Noise {
            reorder: 100,
            set_aside: dice.one_of([0, 10, 30, 50]),
            copy: dice.one_of([0, 0, 20]),
            old: dice.one_of([0, 3, 10, 30]),
            restart: dice.one_of([0, 1, 4]),
            time_out: dice.one_of([0, 0, 5]),
            cluster: dice.one_of([0, 30]),
        };
        let timeouts = dice.one_of([1, 3, 6]);
        let calls = dice.one_of([3, 8, 20]);
        let partitions = dice.one_of([0, 2, 5]);

        for _ in 0..dice.between(60, 300) {
            let is_quiet = self.director.is_quiet();
            if self.dice().percent(if is_quiet { 40 } else { calls }) {
                let server = self.one_of(&self.leaders());
                self.call(server, Calls::any);
            } else if self.dice().percent(partitions) {
                let actor = self.one_of(&[]);
                let size = self.director.dice.one_of([self.quorum, self.servers.len()]);
                self.regroup(actor, size);
            } else if self.dice().percent(2) {
                self.time_out_client();
            } else if is_quiet || self.dice().percent(timeouts) {
                let node = self.one_of(&[]);
                let is_long = self.dice().percent(50);
                self.director.time_out(node, is_long);
            } else {
                self.director.deliver_next();
            }
        }
    }

    /// Ends a run with reads at connected quorums, without random faults, so that any damage shows in the clients'
    /// history.
    fn read_back(&mut self) {
        self.director.noise = Noise::default();
        self.read_at_deposed_leaders();
        for _ in 0..2 {
            let mut actor = self.one_of(&self.outsiders());
            self.regroup(actor, self.quorum);
            if self.has_leaders {
                let Some(leader) = self.director.elect(actor, 3) else { continue };
                actor = leader;
            }
            self.call(actor, Calls::read);
            self.director.serve(actor, 2);
            self.director.settle();
        }
    }
}
