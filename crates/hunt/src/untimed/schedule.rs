//! Takes the steps of a run without time, and records them.

use lightcone_sim::ids::MsgId;
use lightcone_sim::protocol::Status;
use lightcone_sim::trace::Trace;
use lightcone_sim::validate::{MAX_ENTRIES, MAX_UNTIL};
use lightcone_sim::{NodeId, Ns, Scenario, Session, Steered};

/// The time between two steps. Without it, a checker could not tell which calls overlap.
pub(super) const TICK: Ns = Ns::ms(5);

/// The maximum number of timers that one `Step::Timeout` fires. A protocol may count the ticks of a short timer before
/// it acts.
const MAX_TIMERS: u64 = 100;

/// The most events of a run, with slow steps counted as several.
const MAX_WORK: u64 = 20_000;

/// A run's steps, each with a number that it keeps when other steps are removed.
pub(crate) type Steps = Vec<(u32, Step)>;

/// Names a message by the step that sent it. The engine's own ids change with every earlier message of the sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Name {
    pub from: NodeId,
    pub to: NodeId,
    /// The number of the step that sent the message, or 0 if it was sent at the start of the run.
    step: u32,
    /// The number of earlier messages of that step on the same link.
    index: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Delivers a message, or a copy if it has arrived before. With `crash_after`, its receiver restarts after so many
    /// effects.
    Deliver {
        name: Name,
        crash_after: Option<u32>,
    },
    /// Fires a node's timers in the order in which they are due, and none early, until the node sends a message. With
    /// `is_long`, time first passes until all of the node's timers are due, as if the node had been paused.
    Timeout {
        node: NodeId,
        is_long: bool,
    },
    Call {
        client: NodeId,
        op: String,
        node: Option<NodeId>,
    },
    Restart(NodeId),
}

#[derive(Clone, Copy)]
pub(super) struct Message {
    pub id: MsgId,
    pub name: Name,
    pub has_arrived: bool,
}

pub(super) struct Schedule {
    run: Steered,
    steps: Steps,
    /// All messages so far, in the order of their sending.
    pub messages: Vec<Message>,
    /// The number of events whose sent messages have been added to `messages`.
    listed: usize,
}

impl Schedule {
    pub fn start(like: &dyn Session, scenario: Scenario) -> Option<Schedule> {
        let run = Steered::start(like, Scenario { until: TICK, ..scenario }).ok()?;
        let mut schedule = Schedule { run, steps: Vec::new(), messages: Vec::new(), listed: 0 };
        schedule.list_messages(0);
        Some(schedule)
    }

    pub fn session(&self) -> &dyn Session {
        self.run.session()
    }

    pub fn trace(&self) -> &Trace {
        self.run.trace()
    }

    pub fn steps(&self) -> &Steps {
        &self.steps
    }

    pub fn into_steps(self) -> Steps {
        self.steps
    }

    pub fn status(&self, node: NodeId) -> Option<Status> {
        self.trace().lane(node)?.statuses.last()?.1
    }

    /// Whether all calls of a client have ended.
    pub fn is_idle(&self, client: NodeId) -> bool {
        self.trace().lane(client).is_some_and(|lane| lane.ops.iter().all(|op| op.returned.is_some()))
    }

    pub fn work(&self) -> u64 {
        self.trace().order().len() as u64 + self.session().simulation().effort()
    }

    /// Whether the run is too long for more steps.
    pub fn is_full(&self) -> bool {
        self.work() + self.messages.len() as u64 > MAX_WORK
            || self.session().scenario().script.len() > MAX_ENTRIES / 4
    }

    pub fn take(&mut self, step: Step) {
        self.take_as(self.steps.len() as u32 + 1, step);
    }

    /// Takes a step, and records it under `number` if anything happened.
    pub fn take_as(&mut self, number: u32, step: Step) {
        if self.is_full() {
            return;
        }
        match step {
            Step::Deliver { name, crash_after } => self.deliver(name, crash_after),
            Step::Timeout { node, is_long } => self.time_out(node, is_long),
            Step::Call { client, ref op, node } => self.run.call(self.next_time(), client, op.clone(), node),
            Step::Restart(node) => {
                self.run.crash(self.next_time(), node);
                self.run.recover(self.next_time(), node);
            }
        }

        if self.listed < self.trace().order().len() {
            self.steps.push((number, step));
            self.list_messages(number);
        }
    }

    fn next_time(&self) -> Ns {
        self.trace().reached() + TICK
    }

    fn deliver(&mut self, name: Name, crash_after: Option<u32>) {
        let at = self.next_time();
        let Some(message) = self.messages.iter_mut().rfind(|message| message.name == name) else { return };
        message.has_arrived = true;

        if let Some(after) = crash_after {
            self.run.crash_inside(at, name.to, after);
        }
        self.run.deliver(at, message.id);
        if crash_after.is_some() {
            self.run.recover(self.next_time(), name.to);
        }
    }

    fn time_out(&mut self, node: NodeId, is_long: bool) {
        let sent = |run: &Steered| run.trace().lane(node).map_or(0, |lane| lane.messages.len());
        let in_reach = |&(due, _): &(Ns, _)| due.0 < MAX_UNTIL.0 / 2;
        let sent_before = sent(&self.run);
        let last = self.run.timers(node).filter(in_reach).max().filter(|_| is_long);
        let pause_ends = last.map_or(Ns::ZERO, |(due, _)| due);
        let began = self.next_time();

        for fired in 0..MAX_TIMERS {
            let Some((due, timer)) = self.run.timers(node).min().filter(in_reach) else { return };
            // Give up on a node that has sent nothing after three timers, if its next is due over 1.2 s after the
            // timeout began.
            let is_silent = fired >= 3 && due > began + Ns::ms(1_200);
            if (sent(&self.run) > sent_before || is_silent) && due > pause_ends || self.is_full() {
                return;
            }
            self.run.fire(self.next_time().max(due).max(pause_ends), timer);
        }
    }

    fn list_messages(&mut self, step: u32) {
        let trace = self.run.trace();
        let first = self.messages.len();
        for &event in &trace.order()[self.listed..] {
            let from = event.node;
            for id in trace.sends(event).map(|seq| MsgId::new(from, seq)) {
                let Some(record) = trace.message(id).filter(|record| record.is_held()) else { continue };
                let to = record.to;
                let previous =
                    self.messages[first..].iter().rfind(|it| it.name.from == from && it.name.to == to);
                let index = previous.map_or(0, |previous| previous.name.index + 1);
                self.messages.push(Message { id, name: Name { from, to, step, index }, has_arrived: false });
            }
        }
        self.listed = trace.order().len();
    }
}
