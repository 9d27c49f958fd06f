//! Builds the script of a *scaled run*: one that draws its own scale for the length of faults, the size of bursts of
//! calls, and the time between actions.
//!
//! Programs have thresholds, such as 20 retries or batches of 8. No single scale would exceed them all, so each run
//! draws its own.

use lightcone_sim::protocol::promise::{Hazard, Promises};
use lightcone_sim::scenario::{Latency, LinkSpec, Timing};
use lightcone_sim::validate::MAX_CLIENTS;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::calls::{Calls, LARGEST_BURST};
use super::faults::{Aim, Kind};
use super::{Mix, add_fault, forget_after, moment};
use crate::coverage::{Moment, Moments};
use crate::dice::Dice;
use crate::hunt::Hunt;
use crate::quorum;
use crate::script::{self, Writer};
use crate::trial::Trial;

const LONGEST_FAULT: Ns = Ns::s(60);

/// The maximum length of the faults that follow a `Stimulus::Wait`.
const LATER_FAULT: Ns = Ns::ms(1_500);

/// In a reading (see `Draft::read`), the delay between the reads at one server and those at the next.
const READ_GAP: Ns = Ns::ms(50);

#[derive(Clone, Copy)]
enum Stimulus {
    Call,
    /// A few clients call at nearly the same time.
    Race,
    Burst,
    Read,
    /// Waits until all faults so far have ended.
    Wait,
    Partition,
    Cut,
    Restart,
    CrashForGood,
    Pause,
    Jump,
}

/// Each kind of stimulus, with the percentage of runs that may draw it.
const STIMULUS_PERCENTAGES: [(Stimulus, u64); 11] = [
    (Stimulus::Call, 100),
    (Stimulus::Race, 50),
    (Stimulus::Burst, 45),
    (Stimulus::Read, 35),
    (Stimulus::Wait, 40),
    (Stimulus::Partition, 75),
    (Stimulus::Cut, 35),
    (Stimulus::Restart, 60),
    (Stimulus::CrashForGood, 35),
    (Stimulus::Pause, 20),
    (Stimulus::Jump, 12),
];

/// The kinds of faults that `Draft::add_cluster` draws from. A kind that is listed twice is twice as likely.
const CLUSTER_FAULT_KINDS: [Kind; 10] = {
    use Kind::{Crash, CrashInside, Delay, Fire, Lose, Partition, Repeat};
    [Fire, Crash, Crash, CrashInside, Delay, Delay, Repeat, Repeat, Lose, Partition]
};

/// A scaled run before its final reads are added.
#[derive(Clone)]
pub(crate) struct Draft {
    pub scenario: Scenario,
    pub promises: Promises,
    mix: Mix,
    calls: Calls,
    /// The number of clients that make single calls. Bursts of calls and readings (see `Draft::read`) add more clients.
    callers: u16,
    longest_fault: Ns,
    /// The number of calls in the next burst.
    burst: u64,
}

impl Draft {
    pub fn new(hunt: &Hunt, seed: u64, dice: &mut Dice) -> Draft {
        let (mut scenario, mix, promises) = super::system(hunt, seed, false, dice);
        let mut calls = Calls::new(&scenario, &promises, true, dice);
        if hunt.fixed.workload {
            calls.templates.clear();
        } else if !scenario.workload.ops.is_empty() {
            scenario.workload.ops.clear();
            scenario.until = Ns::ZERO;
        }

        let longest_fault = dice.time_scale(Ns::ms(30), LONGEST_FAULT);
        // Each waiting call is retried throughout a fault, so a long fault gets a small burst.
        let burst = dice.scale(3, LARGEST_BURST).min(2 + LONGEST_FAULT.0 / longest_fault.0);
        let callers = scenario.workload.clients;
        let mut draft = Draft { scenario, promises, mix, calls, callers, longest_fault, burst };

        draft.draw_network(dice);
        draft.take_steps(dice);
        draft.longest_fault = longest_fault;
        draft.mix.first_entry = draft.scenario.next_entry().0;
        draft
    }

    /// The time of the last call, or of the end of the last fault.
    pub fn end(&self) -> Ns {
        self.scenario.script.iter().map(|entry| entry.at).fold(script::last_fault(&self.scenario), Ns::max)
    }

    /// Whether the hunter chooses the calls, and the protocol has any.
    fn has_calls(&self) -> bool {
        !self.calls.templates.is_empty()
    }

    fn server(&self, dice: &mut Dice) -> NodeId {
        NodeId::server(dice.index_of(self.scenario.nodes.into()) as u16)
    }

    fn draw_network(&mut self, dice: &mut Dice) {
        let [from, to] = [(); 2].map(|()| self.server(dice));
        let network = &mut self.scenario.network;
        if network.timing != Timing::Asynchronous || !network.places.is_empty() {
            return;
        }

        if !self.promises.is_in_order && self.promises.latency > Ns::ms(1) && dice.percent(45) {
            // Messages overtake each other most often if each is either very fast or as slow as allowed.
            network.latency = Latency::Empirical(vec![Ns::ms(1), self.promises.latency]);
        }
        if dice.percent(15) {
            let mut rate =
                |hazard| if self.mix.hazards.has(hazard) { dice.between(10, 40) as u32 * 10_000 } else { 0 };
            network.loss_ppm = rate(Hazard::Loss);
            network.duplicate_ppm = rate(Hazard::Duplicate);
            // Keep bursts small: random faults would hit hundreds of a large burst's messages, so a failure would have
            // no short story.
            if network.loss_ppm + network.duplicate_ppm > 0 {
                self.burst = 2;
            }
        }
        if let Some(reorder) = &mut network.reorder {
            reorder.by = self.longest_fault;
        }
        if from != to && dice.percent(25) {
            let is_late = self.mix.hazards.has(Hazard::Delay) && dice.percent(60);
            let latency = if is_late { dice.time_scale(Ns::ms(40), Ns::s(2)) } else { self.promises.latency };
            network
                .links
                .push(LinkSpec { latency: Some(Latency::Constant(latency)), ..LinkSpec::usual(from, to) });
        }
    }

    fn take_steps(&mut self, dice: &mut Dice) {
        let mut steps = vec![Stimulus::Call; 2];
        for (step, share) in STIMULUS_PERCENTAGES {
            if dice.percent(share) {
                steps.extend(vec![step; dice.one_of([1, 1, 2])]);
            }
        }

        // In most runs, space the stimuli so closely that several of them fall within one fault.
        let pace = if dice.percent(70) { Ns(self.longest_fault.0 / 2) } else { Ns::s(1) }
            .clamp(Ns::ms(40), Ns::s(1));
        let mut at = Ns::ms(dice.one_of([1, 1, 400, 1_000]));
        let mut node = self.server(dice);
        for _ in 0..dice.between(4, 16) {
            match steps[dice.index_of(steps.len())] {
                Stimulus::Call => self.call(at, node, dice),
                Stimulus::Race => self.race(at, node, dice),
                Stimulus::Burst => self.call_in_burst(at, node, dice),
                Stimulus::Read => at = self.read(at, self.callers, dice),
                Stimulus::Wait => {
                    at = at.max(self.end());
                    self.longest_fault = self.longest_fault.min(LATER_FAULT);
                }
                fault => self.add_fault(fault, at, node, dice),
            }

            at = at + dice.time_scale(Ns(pace.0 / 20), pace);
            if dice.percent(65) {
                node = self.server(dice);
            }
        }

        if dice.percent(50) {
            if dice.percent(40) {
                self.race(at, node, dice);
            }
            self.test_durability(at + dice.ms(50, 400), dice);
        }
    }

    /// Tests whether the writes so far survive. Adds each of these at random, in this order: reads at every server, a
    /// permanent crash of one server, and a restart of all servers.
    fn test_durability(&mut self, mut at: Ns, dice: &mut Dice) {
        if dice.percent(50) {
            at = self.read(at, self.callers, dice) + READ_GAP;
        }
        if dice.percent(65) {
            self.add_fault(Stimulus::CrashForGood, at, self.server(dice), dice);
        }
        if dice.percent(65) {
            self.longest_fault = Ns::ms(30);
            for server in (0..self.scenario.nodes).map(NodeId::server) {
                self.add_fault(Stimulus::Restart, at, server, dice);
            }
        }
    }

    fn length(&self, dice: &mut Dice) -> Ns {
        if dice.percent(50) { self.longest_fault } else { dice.time_scale(Ns::ms(1), self.longest_fault) }
    }

    /// Adds a fault, unless the run's promise does not tolerate it.
    fn add_fault(&mut self, step: Stimulus, at: Ns, node: NodeId, dice: &mut Dice) {
        let length = self.length(dice);
        let until = Some(at + length);
        let other = self.server(dice);
        let (begin, end) = match step {
            _ if !self.is_up(node, at) => return,
            Stimulus::Partition if self.scenario.nodes > 1 => {
                let is_inside =
                    |&server: &NodeId| server == node || server == other && self.scenario.nodes > 3;
                let (inside, outside) = (0..self.scenario.nodes).map(NodeId::server).partition(is_inside);
                (Action::Partition { groups: vec![inside, outside], until, one_way: false }, None)
            }
            Stimulus::Cut if other != node => (Action::Cut { from: node, to: other, until }, None),
            Stimulus::Cut | Stimulus::Partition if self.callers > 0 => {
                (Action::Cut { from: node, to: self.caller(dice), until }, None)
            }
            Stimulus::Restart if self.mix.hazards.has(Hazard::Restart) => {
                (Action::Crash { node }, Some(Action::Recover { node }))
            }
            Stimulus::CrashForGood if self.can_spare_a_server() => (Action::Crash { node }, None),
            Stimulus::Pause => (Action::Pause { node, vm: false }, Some(Action::Resume { node })),
            Stimulus::Jump => (Action::clock(node, Some(dice.one_of([-1, 1]) * length.0 as i64), None), None),
            _ => return,
        };

        let before = self.scenario.script.len();
        let mut writer = Writer::new(&mut self.scenario);
        writer.push(at, begin);
        end.map(|end| writer.push(at + length, end));
        if !self.promises.hazards(&self.scenario).is_within(self.mix.hazards) {
            self.scenario.script.truncate(before);
        }
    }

    fn is_up(&self, server: NodeId, at: Ns) -> bool {
        let changes = self.scenario.script.iter().filter(|entry| entry.at <= at).filter_map(|entry| {
            match entry.action {
                Action::Crash { node } | Action::Amnesia { node } if node == server => {
                    Some((entry.at, false))
                }
                Action::CrashInside { event, .. } if event.node == server => Some((entry.at, false)),
                Action::Recover { node } if node == server => Some((entry.at, true)),
                _ => None,
            }
        });
        changes.max().is_none_or(|(_, is_up)| is_up)
    }

    fn running(&self, at: Ns) -> Vec<NodeId> {
        (0..self.scenario.nodes).map(NodeId::server).filter(|&server| self.is_up(server, at)).collect()
    }

    fn can_spare_a_server(&self) -> bool {
        let lost = usize::from(self.scenario.nodes) - self.running(Ns::NEVER).len();
        lost < quorum::most_faulty(&self.promises, self.scenario.nodes)
    }

    fn caller(&self, dice: &mut Dice) -> NodeId {
        NodeId::client(dice.index_of(self.callers.into()) as u16)
    }

    fn push_call(&mut self, at: Ns, client: NodeId, template: &str, node: Option<NodeId>, dice: &mut Dice) {
        let op = self.calls.fill(template, client, dice);
        self.scenario.workload.clients = self.scenario.workload.clients.max(client.number() + 1);
        Writer::new(&mut self.scenario).push(at, Action::Op { client, op, node });
    }

    fn call(&mut self, at: Ns, node: NodeId, dice: &mut Dice) {
        let template = if dice.percent(50) { self.calls.write(dice) } else { self.calls.any(dice) };
        if let Some(template) = template {
            self.push_call(at, self.caller(dice), &template, Some(node), dice);
        }
    }

    fn race(&mut self, at: Ns, node: NodeId, dice: &mut Dice) {
        let spread = dice.one_of([5, 40, 100]);
        let pick = if dice.percent(50) { Calls::write } else { Calls::any };
        let reads_back = dice.percent(50);
        for client in (0..self.callers).map(NodeId::client) {
            let Some(template) = pick(&self.calls, dice) else { return };
            let at = at + dice.ms(0, spread);
            let node = if dice.percent(30) { self.server(dice) } else { node };
            self.push_call(at, client, &template, Some(node), dice);

            // The client makes this call as soon as the first has ended.
            if let Some(read) = self.calls.read(dice).filter(|_| reads_back) {
                self.push_call(at + Ns::ms(1), client, &read, Some(self.server(dice)), dice);
            }
        }
    }

    /// Lets many clients call at once, or one client many times in a row.
    fn call_in_burst(&mut self, at: Ns, node: NodeId, dice: &mut Dice) {
        if dice.percent(40) {
            // Partition a server during the burst, so that it has many writes to catch up on afterwards.
            self.add_fault(Stimulus::Partition, at, self.server(dice), dice);
        }

        let is_series = dice.percent(35);
        let is_spread = dice.percent(25);
        let is_mixed = dice.percent(35);
        for number in 0..std::mem::replace(&mut self.burst, 2) {
            let Some(template) = (if is_mixed { self.calls.any(dice) } else { self.calls.write(dice) })
            else {
                return;
            };
            let client = NodeId::client(if is_series { 0 } else { number as u16 });
            let node = if is_spread { self.server(dice) } else { node };
            // If one client makes all the calls, only its first call names a server. For the later calls, the client
            // chooses.
            let node = (number == 0 || !is_series).then_some(node);
            self.push_call(at + Ns::ms(number), client, &template, node, dice);
        }
    }

    /// Adds a *reading*: the same few reads at every server that is up. Each server gets its own client, numbered from
    /// `first` on. Returns the time at which the script can continue.
    pub fn read(&mut self, mut at: Ns, first: u16, dice: &mut Dice) -> Ns {
        let reads = if self.has_calls() { self.calls.reading(dice) } else { Vec::new() };
        let mut servers = self.running(at);
        for client in (first..MAX_CLIENTS).take(servers.len()).map(NodeId::client) {
            let server = servers.swap_remove(dice.index_of(servers.len()));
            for read in &reads {
                self.push_call(at, client, read, Some(server), dice);
            }
            at = at + READ_GAP;
        }
        at
    }

    /// Lets one more client write at a server that is up.
    pub fn write(&mut self, at: Ns, dice: &mut Dice) {
        let server = dice.pick(&self.running(at)).copied();
        let number = self.scenario.workload.clients;
        if let Some(write) = self.calls.write(dice).filter(|_| number < MAX_CLIENTS) {
            self.push_call(at, NodeId::client(number), &write, server, dice);
        }
    }

    /// Lets a client go on calling at these times, at the server of its own choice.
    pub fn keep_calling(&mut self, client: NodeId, times: impl Iterator<Item = Ns>, dice: &mut Dice) {
        for at in times {
            if let Some(read) = self.calls.read(dice) {
                self.push_call(at, client, &read, None, dice);
            }
        }
    }

    /// Picks a step of `parent`, the simulated run of this draft. Right after that step, adds a few faults aimed at it,
    /// and perhaps a call at its server.
    pub fn add_cluster(&mut self, parent: &Trial, dice: &mut Dice) {
        let moments = &Moments::of(&*parent.session, Ns::NEVER);
        let is_torn = self.mix.hazards.has(Hazard::Crash) && dice.percent(35);
        let candidates = (0..if is_torn { 5 } else { 2 }).filter_map(|_| {
            let from = dice.pick(&self.scenario.script).map_or(Ns::ZERO, |entry| entry.at);
            moment(moments, from, Ns::ms(200), self.mix.favourite, dice)
        });
        // Prefer a server's step that sends many messages: it has more points at which to crash, and more messages to
        // lose.
        let rank =
            |&(_, event): &Moment| (!event.node.is_client(), parent.session.trace().sends(event).len());
        let Some(moment) = candidates.max_by_key(rank) else { return };

        forget_after(&mut self.scenario, moment.0, self.mix.first_entry);
        if self.has_calls() && dice.percent(50) {
            // Drop the later faults and calls, since later writes could hide the damage.
            forget_after(&mut self.scenario, moment.0, 0);
            self.scenario.script.retain(|entry| entry.at <= moment.0 || !script::is_call(entry));
            self.mix.first_entry = self.mix.first_entry.min(self.scenario.next_entry().0);
        }

        let kinds = CLUSTER_FAULT_KINDS.into_iter().filter(|kind| kind.needs().is_within(self.mix.hazards));
        self.mix.kinds = if is_torn { vec![Kind::CrashInside] } else { kinds.collect() };
        self.mix.is_clustered = true;
        for _ in 0..if is_torn { 1 } else { dice.between(1, 3) } {
            // A drawn fault lasts up to twice `mix.span`, so halve the length.
            self.mix.span = Ns(self.length(dice).0 / 2).max(Ns::ms(4));
            add_fault(&mut self.scenario, Aim { parent, moments, moment, mix: &self.mix, dice });
        }

        let server = moment.1.node;
        if !server.is_client() && dice.percent(40) {
            self.call(moment.0 + dice.ms(1, 40), server, dice);
        }
    }
}
