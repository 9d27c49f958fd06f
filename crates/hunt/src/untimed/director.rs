//! Performs *cues*, such as an election, each of which takes many steps. A cue waits for roles and events instead of
//! times, so it works whatever a protocol's timeouts are.

use std::collections::VecDeque;

use lightcone_sim::NodeId;

use super::schedule::{Message, Name, Schedule, Step};
use crate::coverage;
use crate::dice::Dice;

/// One cue delivers at most this many messages times the number of servers. The limit is needed because some protocols
/// never stop sending.
const MAX_DELIVERIES: usize = 16;

/// The chances of small faults at each delivery, in percent.
#[derive(Clone, Copy, Default)]
pub(super) struct Noise {
    /// A random message is delivered instead of the oldest.
    pub reorder: u64,
    /// The message is set aside: it is not delivered now, but may arrive late.
    pub set_aside: u64,
    /// The message arrives twice.
    pub copy: u64,
    /// An old message (see `Director::old_messages`) is delivered right after this one.
    pub old: u64,
    /// The receiver restarts, within its step or after it.
    pub restart: u64,
    /// The receiver times out.
    pub time_out: u64,
    /// After a step that changes its role or epoch, the receiver times out, restarts, or gets a late message.
    pub cluster: u64,
}

pub(super) struct Director {
    pub schedule: Schedule,
    pub dice: Dice,
    pub noise: Noise,
    /// The servers that reach each other and the clients. Messages of the others are set aside.
    pub group: Vec<NodeId>,
    /// The nodes whose restart the protocol promises to tolerate.
    pub may_restart: Vec<NodeId>,
    pub may_copy: bool,
    /// The messages that are neither delivered nor set aside, oldest first.
    in_flight: VecDeque<Name>,
    /// The number of the schedule's messages that have been put in flight or set aside.
    sorted: usize,
}

impl Director {
    pub fn new(schedule: Schedule, dice: Dice) -> Director {
        let group: Vec<NodeId> = coverage::servers(schedule.trace()).collect();
        let mut director = Director {
            schedule,
            dice,
            noise: Noise::default(),
            may_restart: group.clone(),
            may_copy: true,
            group,
            in_flight: VecDeque::new(),
            sorted: 0,
        };
        director.sort_messages();
        director
    }

    pub fn leads(&self, node: NodeId) -> bool {
        coverage::leads(self.schedule.status(node))
    }

    pub fn is_quiet(&self) -> bool {
        self.in_flight.is_empty()
    }

    fn take(&mut self, step: Step) {
        self.schedule.take(step);
        self.sort_messages();
    }

    /// Adds newly sent messages to `in_flight`, and sets aside those from or to a server outside the group.
    fn sort_messages(&mut self) {
        self.in_flight.extend(self.schedule.messages[self.sorted..].iter().map(|message| message.name));
        self.sorted = self.schedule.messages.len();

        let is_inside = |node: NodeId| node.is_client() || self.group.contains(&node);
        self.in_flight.retain(|name| is_inside(name.from) && is_inside(name.to));
    }

    pub fn connect(&mut self, group: Vec<NodeId>) {
        self.group = group;
        self.sort_messages();
    }

    pub fn time_out(&mut self, node: NodeId, is_long: bool) {
        self.take(Step::Timeout { node, is_long });
    }

    pub fn restart(&mut self, node: NodeId) {
        if self.may_restart.contains(&node) {
            self.take(Step::Restart(node));
        }
    }

    /// Lets a client call, and delivers its request to `node`.
    pub fn call(&mut self, client: NodeId, op: String, node: NodeId) {
        let first = self.sorted;
        self.take(Step::Call { client, op, node: Some(node) });
        self.deliver_since(first, node);
    }

    /// Delivers the messages addressed to `node` among `schedule.messages[first..]`.
    fn deliver_since(&mut self, first: usize, node: NodeId) {
        for index in first..self.sorted {
            let name = self.schedule.messages[index].name;
            if name.to == node {
                self.deliver(name);
            }
        }
    }

    pub fn deliver(&mut self, name: Name) {
        self.in_flight.retain(|&other| other != name);
        self.take(Step::Deliver { name, crash_after: None });
    }

    /// The messages that are not in flight, but can still arrive: late, or as a copy.
    pub fn old_messages(&self, is_wanted: impl Fn(&Message) -> bool) -> Vec<Name> {
        let wanted = self.schedule.messages.iter().filter(|message| is_wanted(message));
        let possible = wanted.filter(|message| self.may_copy || !message.has_arrived);
        possible.map(|message| message.name).filter(|name| !self.in_flight.contains(name)).collect()
    }

    /// The last message that was set aside on a link.
    pub fn latest(&self, from: NodeId, to: NodeId) -> Option<Name> {
        self.old_messages(|it| !it.has_arrived && it.name.from == from && it.name.to == to).pop()
    }

    pub fn deliver_latest(&mut self, from: NodeId, to: NodeId) {
        if let Some(name) = self.latest(from, to) {
            self.deliver(name);
        }
    }

    /// Delivers the next message in flight, subject to the random faults of `noise`. Returns false if there is none.
    pub fn deliver_next(&mut self) -> bool {
        let Noise { reorder, set_aside, copy, old, restart, time_out, cluster } = self.noise;
        let index = if self.dice.percent(reorder) { self.dice.index_of(self.in_flight.len()) } else { 0 };
        let Some(name) = self.in_flight.remove(index) else { return false };
        if self.dice.percent(set_aside) {
            return true;
        }

        let restarts =
            self.dice.percent(restart) && !name.to.is_client() && self.may_restart.contains(&name.to);
        let crash_after = (restarts && self.dice.percent(50)).then(|| self.dice.between(1, 3) as u32);
        let status = self.schedule.status(name.to);
        self.take(Step::Deliver { name, crash_after });
        if restarts && crash_after.is_none() {
            self.restart(name.to);
        }

        if self.schedule.status(name.to) != status && self.dice.percent(cluster) {
            self.disturb(name.to);
        } else if !name.to.is_client() && self.dice.percent(time_out) {
            self.time_out(name.to, false);
        }

        if self.may_copy && self.dice.percent(copy) {
            self.deliver(name);
        }
        if self.dice.percent(old) {
            let is_copy = self.dice.percent(30);
            let is_anywhere = self.dice.percent(50);
            let names =
                self.old_messages(|it| it.has_arrived == is_copy && (is_anywhere || it.name.to == name.to));
            if let Some(&name) = self.dice.pick(&names) {
                self.deliver(name);
            }
        }
        true
    }

    /// Gives a server a time-out, a restart or a late message.
    pub fn disturb(&mut self, node: NodeId) {
        match self.dice.between(0, 2) {
            0 => self.time_out(node, false),
            1 => self.restart(node),
            _ => {
                let late = self.old_messages(|it| !it.has_arrived && it.name.to == node);
                if let Some(&name) = self.dice.pick(&late) {
                    self.deliver(name);
                }
            }
        }
    }

    /// Delivers one round of messages: as many as are now in flight. Their replies then form the next round.
    pub fn hop(&mut self) {
        for _ in 0..self.in_flight.len().min(self.most_deliveries()) {
            self.deliver_next();
        }
    }

    fn most_deliveries(&self) -> usize {
        MAX_DELIVERIES * usize::from(self.schedule.trace().nodes().servers)
    }

    /// Delivers messages until `is_done`, or until none is in flight. Returns whether it is done.
    fn deliver_until(&mut self, is_done: impl Fn(&Director) -> bool) -> bool {
        for _ in 0..self.most_deliveries() {
            if is_done(self) || !self.deliver_next() {
                break;
            }
        }
        is_done(self)
    }

    pub fn settle(&mut self) {
        self.deliver_until(|_| false);
    }

    /// Delivers messages until `node` sends one to a client, and lets `node` time out up to `timeouts` times to get
    /// there. Then delivers its messages to clients, and leaves all others in flight.
    pub fn serve(&mut self, node: NodeId, timeouts: u64) {
        let answer = |director: &Director| {
            director.in_flight.iter().copied().find(|name| name.from == node && name.to.is_client())
        };
        for left in (0..=timeouts).rev() {
            if self.deliver_until(|director| answer(director).is_some()) || left == 0 {
                break;
            }
            self.time_out(node, false);
        }

        for _ in 0..self.most_deliveries() {
            let Some(name) = answer(self) else { return };
            self.deliver(name);
        }
    }

    /// Lets `node` time out until a server of the group begins to lead. Returns that server, whose first messages as a
    /// leader are still in flight.
    pub fn elect(&mut self, node: NodeId, attempts: u64) -> Option<NodeId> {
        let before: Vec<_> =
            self.group.iter().map(|&server| (server, self.schedule.status(server))).collect();
        let winner = |director: &Director| {
            let mut changed = before.iter().filter(|&&(server, old)| director.schedule.status(server) != old);
            changed.find(|&&(server, _)| director.leads(server)).map(|&(server, _)| server)
        };

        for attempt in 0..attempts {
            // Let the peers time out too, for two reasons: if `node` still leads, it must hear of a later term; and
            // some voters back a candidate only after their own timeout.
            if attempt == 1 && self.leads(node) || attempt == 2 {
                let first = self.sorted;
                for &(peer, _) in before.iter().filter(|&&(peer, _)| peer != node) {
                    self.time_out(peer, true);
                }
                self.deliver_since(first, node);
                self.in_flight.clear();
            }

            // Retries use a long timeout, which also expires pending requests. Late replies to those are worth testing.
            self.time_out(node, attempt > 0);
            if self.deliver_until(|director| winner(director).is_some()) {
                break;
            }
        }
        winner(self)
    }
}
