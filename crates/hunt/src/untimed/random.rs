//! Draws a run without time.
//!
//! Most runs consist of turns. In each, one server acts among a few others, and is cut off in the middle of its work.
//! Quorum protocols break where two quorums barely overlap, and single random steps seldom get there. The other runs
//! take single random steps, for the mistakes that turns do not foresee.

use std::collections::VecDeque;

use lightcone_sim::ids::NodeId;
use lightcone_sim::promise::{Hazard, Hazards, Promises};
use lightcone_sim::scenario::{Action, Latency, Scenario};

use super::Untimed;
use super::director::{Director, Noise};
use super::schedule::{Schedule, TICK};
use crate::dice::Dice;
use crate::draw::{self, Calls, LARGEST_BURST};
use crate::hunt::Hunt;
use crate::{coverage, quorum};

/// A client whose server is cut off waits, so a run needs more clients than a timed one.
const CLIENTS: u16 = 8;

/// The chances of a run's turns, in percent.
#[derive(Clone, Copy, Default)]
struct Habits {
    /// The turn begins with a restart.
    restart: u64,
    /// The turn begins with the messages that its server could not deliver earlier.
    resume: u64,
    /// The server's work is interrupted.
    interrupt: u64,
    /// Interrupted work goes on in another quorum.
    switch: u64,
    /// A server gets old messages.
    old: u64,
    /// A rival begins at the same time as the turn's server.
    rival: u64,
    /// The turn ends with a read at each leader that is cut off.
    read: u64,
    /// Whether each turn ends at its first answer or interruption, and the next one leaves its server out.
    is_brief: bool,
}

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
    /// The calls of the run's one burst, until it has been made.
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
    let mut burst = 0;
    if !hunt.fixed.workload {
        draw::clients(&mut scenario, &promises, true, &mut dice);
        if !scenario.workload.ops.is_empty() {
            burst = if dice.percent(30) { dice.scale(4, LARGEST_BURST) } else { 0 };
            scenario.workload.clients = CLIENTS + burst as u16;
        }
    }
    draw::clocks(&mut scenario, &promises, hazards, &mut dice);

    // An option can put the protocol on connections, which is another protocol to the engine.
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
    if draw.dice().percent(80) {
        draw.take_turns();
    } else {
        draw.take_single_steps();
    }
    draw.read_back();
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
        nodes[self.director.dice.place(nodes.len())]
    }

    /// Adds random candidates to a group, until it has `size` members.
    fn fill_up(&mut self, mut group: Vec<NodeId>, mut candidates: Vec<NodeId>, size: usize) -> Vec<NodeId> {
        candidates.retain(|node| !group.contains(node));
        while group.len() < size && !candidates.is_empty() {
            group.push(candidates.swap_remove(self.dice().place(candidates.len())));
        }
        group
    }

    fn outsiders(&self) -> Vec<NodeId> {
        self.servers.iter().copied().filter(|node| !self.director.group.contains(node)).collect()
    }

    fn leaders(&self) -> Vec<NodeId> {
        self.servers.iter().copied().filter(|&node| self.director.leads(node)).collect()
    }

    /// Connects `actor` with other servers, usually those that were cut off.
    fn regroup(&mut self, actor: NodeId, size: usize) {
        let favoured = if self.dice().percent(60) { self.outsiders() } else { Vec::new() };
        let group = self.fill_up(vec![actor], favoured, size);
        // The first of the present group has had the last turn.
        let last = self.director.group.first().filter(|_| self.habits.is_brief);
        let others = self.servers.iter().filter(|&server| Some(server) != last).copied().collect();
        let group = self.fill_up(group, others, size);
        let group = self.fill_up(group, self.servers.clone(), size);
        self.director.connect(group);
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

    /// Delivers several old messages to `node`, in the order of their sending.
    fn deliver_old(&mut self, node: NodeId) {
        let sender = Some(self.one_of(&[])).filter(|&sender| sender != node);
        let only_late = self.dice().percent(50);
        let names = self.director.old_messages(|message| {
            message.name.to == node
                && sender.is_none_or(|sender| sender == message.name.from)
                && !(only_late && message.has_arrived)
        });

        let count = self.dice().one_of([1, 1, 3, 8]);
        let first = self.dice().place(names.len().saturating_sub(count) + 1);
        for name in names.into_iter().skip(first).take(count) {
            self.director.deliver(name);
        }
    }

    fn take_turns(&mut self) {
        let dice = &mut self.director.dice;
        self.director.noise = Noise {
            reorder: dice.one_of([0, 20, 100]),
            set_aside: dice.one_of([0, 0, 0, 10]),
            copy: dice.one_of([0, 0, 0, 0, 15, 60]),
            old: dice.one_of([0, 0, 3, 15]),
            restart: dice.one_of([0, 0, 0, 4]),
            time_out: 0,
            cluster: dice.one_of([0, 0, 0, 10, 40]),
        };
        self.habits = Habits {
            restart: dice.one_of([0, 0, 20, 60]),
            resume: dice.one_of([0, 20, 60]),
            interrupt: dice.one_of(if self.has_leaders { [25, 40, 60] } else { [40, 70, 95] }),
            switch: dice.one_of([0, 15, 50]),
            old: dice.one_of([0, 20, 50]),
            rival: dice.one_of([0, 0, 15, 50]),
            read: dice.one_of([0, 0, 50]),
            is_brief: dice.percent(if self.burst > 0 { 60 } else { 25 }),
        };
        if self.habits.is_brief && dice.percent(60) {
            // A failure that takes four exact turns has little chance among other faults.
            self.director.noise = Noise::default();
            self.habits = Habits { is_brief: true, interrupt: 50, ..Habits::default() };
        }
        let turns = if self.has_leaders { dice.between(3, 10) } else { dice.one_of([2, 3, 3, 4, 5, 8]) };

        let mut actor = self.one_of(&[]);
        let mut earlier = actor;
        for _ in 0..turns {
            if self.director.dice.percent(self.habits.rival) {
                self.start_together(actor);
            } else {
                self.take_turn(actor);
            }
            if self.director.dice.percent(self.habits.read) {
                self.read_at_deposed_leaders();
            }
            let next = if self.dice().percent(70) { self.outsiders() } else { Vec::new() };
            let previous = std::mem::replace(&mut earlier, actor);
            let alternates = self.habits.is_brief && previous != actor && self.dice().percent(60);
            actor = if alternates { previous } else { self.one_of(&next) };
        }
    }

    /// Lets two servers stand for election, or take a call, at the same time. All servers hear both.
    fn start_together(&mut self, actor: NodeId) {
        self.director.connect(self.servers.clone());
        for rival in self.fill_up(vec![actor], self.servers.clone(), 2) {
            if self.has_leaders {
                self.director.time_out(rival, true);
            } else {
                self.call(rival, Calls::write);
            }
        }

        let usual = self.director.noise;
        self.director.noise.cluster = self.dice().one_of([0, 30, 60]);
        for _ in 0..self.dice().between(2, 6) {
            self.director.hop();
        }
        self.director.noise = usual;
    }

    /// Reads at each leader that is cut off. Its oldest late messages then arrive, and may seem to confirm it.
    fn read_at_deposed_leaders(&mut self) {
        let group = self.director.group.clone();
        for leader in self.leaders().into_iter().filter(|leader| !group.contains(leader)) {
            self.director.connect(vec![leader]);
            self.call(leader, Calls::read);

            let late = self.director.old_messages(|it| !it.has_arrived && it.name.to == leader);
            let count = self.dice().one_of([0, 1, 4, 16]);
            late.into_iter().take(count).for_each(|name| self.director.deliver(name));
            self.director.serve(leader, 0);
        }
        self.director.connect(group);
    }

    fn take_turn(&mut self, mut actor: NodeId) {
        let size = match self.dice().between(0, 9) {
            0 => self.servers.len(),
            1 => self.quorum.saturating_sub(1),
            _ => self.quorum,
        };
        self.regroup(actor, size);
        if self.director.dice.percent(self.habits.restart) {
            let node = self.one_of(&self.director.group.clone());
            self.director.restart(node);
        }

        if self.director.dice.percent(self.habits.resume) {
            self.resume(actor);
        }

        // An old leader sometimes goes on as if nothing had happened.
        let goes_on = self.director.leads(actor) && self.dice().percent(35);
        if self.has_leaders && !goes_on {
            if self.dice().percent(15) {
                self.director.time_out(actor, true);
                return self.interrupt(actor);
            }
            let attempts = if size < self.quorum { 1 } else { 3 };
            let Some(leader) = self.director.elect(actor, attempts) else { return };
            actor = leader;
        }

        if self.burst > 0 && self.dice().percent(70) {
            let is_cut_off = self.dice().percent(70);
            if is_cut_off {
                self.director.settle();
                self.director.connect(vec![actor]);
            }
            for _ in 0..std::mem::take(&mut self.burst) {
                self.call(actor, Calls::write);
            }
            if is_cut_off {
                return;
            }
        }
        self.work(actor);
    }

    /// Lets a server take calls and work on them, up to three times.
    fn work(&mut self, actor: NodeId) {
        let rounds = if self.habits.is_brief { 1 } else { self.dice().one_of([1, 1, 2, 2, 3]) };
        for round in 0..rounds {
            let calls = self.dice().one_of([0, 1, 1, 1, 2]);
            for _ in 0..calls {
                let prefers_read = round == 0 && self.dice().percent(30);
                self.call(actor, if prefers_read { Calls::read } else { Calls::any });
            }
            if calls > 0 && self.director.dice.percent(self.director.noise.cluster) {
                self.director.disturb(actor);
            }
            if self.dice().percent(10) {
                self.time_out_client();
            }
            if self.director.is_quiet() || !self.has_leaders && self.dice().percent(20) {
                let is_long = self.dice().percent(50);
                self.director.time_out(actor, is_long);
            }

            if self.director.dice.percent(self.habits.interrupt) {
                self.interrupt(actor);
                if self.director.group.len() < self.quorum && self.dice().percent(70) {
                    return;
                }
            } else {
                self.director.serve(actor, 1);
                if !self.habits.is_brief && self.dice().percent(50) {
                    self.director.settle();
                }
            }
            if self.director.dice.percent(self.habits.old) {
                let node = self.one_of(&[]);
                self.deliver_old(node);
            }
        }
    }

    /// Delivers a server's last request that each member of the group has missed.
    fn resume(&mut self, actor: NodeId) {
        for peer in self.director.group.clone() {
            self.director.deliver_latest(actor, peer);
        }
    }

    /// Lets a server's work get part of the way, and then go on among fewer or other servers.
    fn interrupt(&mut self, actor: NodeId) {
        let hops = if self.has_leaders { [0, 0, 0, 0, 1, 2] } else { [0, 1, 2, 2, 2, 3] };
        for _ in 0..self.dice().one_of(hops) {
            self.director.hop();
        }

        let group = self.director.group.clone();
        if self.dice().percent(30) {
            // Even the messages to the server itself are late.
            self.director.connect(Vec::new());
        }
        let size = self.dice().between(1, group.len() as u64 - 1) as usize;
        let fewer = self.fill_up(vec![actor], group, size);
        self.director.connect(fewer);
        if self.dice().percent(30) {
            self.deliver_old(actor);
        }
        if self.director.dice.percent(self.habits.switch) {
            self.regroup(actor, self.quorum);
            self.resume(actor);
        }
        self.director.serve(actor, 0);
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

    /// Reads at a quorum without faults, so that clients see what the run has damaged.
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
