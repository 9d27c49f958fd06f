//! Draws a run of *turns*. In each turn, one server (the *actor*) is connected to a few others, stands for election if
//! the protocol has leaders, and handles calls. It is often cut off in the middle of that work.

use lightcone_sim::NodeId;

use super::Draw;
use crate::draw::Calls;
use crate::untimed::director::Noise;

/// The probability, in percent, of each thing that can happen in a turn. Drawn once per run.
#[derive(Clone, Copy, Default)]
pub(super) struct Habits {
    /// The turn begins with a restart.
    restart: u64,
    /// The turn begins by delivering to each connected server the latest message from the actor that it has missed.
    resume: u64,
    /// The server's work is interrupted.
    interrupt: u64,
    /// Interrupted work goes on in another quorum.
    switch: u64,
    /// A server gets old messages.
    old: u64,
    /// A second server stands for election, or takes a call, at the same time as the actor.
    rival: u64,
    /// The turn ends with a read at each leader that is cut off.
    read: u64,
    /// Whether each turn ends at its first answer to a client or its first interruption, and the next turn avoids
    /// connecting the previous actor.
    pub is_brief: bool,
}

impl Draw {
    /// Connects `actor` with other servers, usually those that were cut off.
    pub(super) fn regroup(&mut self, actor: NodeId, size: usize) {
        let favoured = if self.dice().percent(60) { self.outsiders() } else { Vec::new() };
        let group = self.fill_up(vec![actor], favoured, size);
        // The first member of the current group acted in the last turn. With `is_brief`, avoid picking it.
        let last = self.director.group.first().filter(|_| self.habits.is_brief);
        let others = self.servers.iter().filter(|&server| Some(server) != last).copied().collect();
        let group = self.fill_up(group, others, size);
        let group = self.fill_up(group, self.servers.clone(), size);
        self.director.connect(group);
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
        let first = self.dice().index_of(names.len().saturating_sub(count) + 1);
        for name in names.into_iter().skip(first).take(count) {
            self.director.deliver(name);
        }
    }

    pub(super) fn take_turns(&mut self) {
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
            // Turn off the other random faults. Some failures need a specific sequence of four turns, and those faults
            // would almost always disturb it.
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

    /// Sends a read to each leader that is cut off, and then delivers to it the oldest messages that it has missed. The
    /// leader may mistake those messages for proof that it still leads.
    pub(super) fn read_at_deposed_leaders(&mut self) {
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

        // An actor that still considers itself leader sometimes skips the election.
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

    /// Delivers to each member of the group the latest message from `actor` that it has missed.
    fn resume(&mut self, actor: NodeId) {
        for peer in self.director.group.clone() {
            self.director.deliver_latest(actor, peer);
        }
    }

    /// Delivers up to three rounds of messages, and then disconnects `actor` from some of its group. `actor` goes on
    /// with the remaining servers, or sometimes with a new quorum.
    fn interrupt(&mut self, actor: NodeId) {
        let hops = if self.has_leaders { [0, 0, 0, 0, 1, 2] } else { [0, 1, 2, 2, 2, 3] };
        for _ in 0..self.dice().one_of(hops) {
            self.director.hop();
        }

        let group = self.director.group.clone();
        if self.dice().percent(30) {
            // Set aside all servers' messages in flight, even those that `actor` sent to itself.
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
}
