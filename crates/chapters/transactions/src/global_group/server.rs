//! A server of a shard, or of the global group.

use std::collections::VecDeque;
use std::fmt;

use lightcone_building_blocks::replicated::Record;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Key, Seen, Value};
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::Ret;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId};

use super::{GlobalGroup, Timer, Variant, describe, headlines};
use crate::calvin::schedule::{Task, footprint};
use crate::calvin::server::run;
use crate::groups::asking::{Call, GroupMsg, PendingRequests, colour};
use crate::groups::{Replica, words};

/// A request to a group, which is also its log entry. For `Hold` and `Apply`, `Call::txn` is the global transaction's
/// number.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Question {
    Run(Op),
    /// Tells a shard to pause, and to return its values for this transaction.
    Hold(Op),
    Apply(Seen),
    /// Logged by the global group once all shards have applied the transaction. Holds the result.
    Finished(Ret),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    Done(Ret),
    /// The shard has stopped, with these values.
    Values(Seen),
    Applied,
}

#[derive(Clone, Debug, Hash)]
struct Entry(Call, Question);

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.1 {
            Question::Run(op) => write!(f, "{}: ", self.0.client).and_then(|()| op.fmt(f)),
            question => f.write_str(&describe::question(question).1),
        }
    }
}

/// The global leader's progress on the first transaction in the queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Phase {
    /// Collecting the shards' values.
    Holding(TreeMap<Key, Value>),
    /// Waiting for the shards to apply the writes.
    Applying(Ret),
}

/// All fields but `replica`, `phase` and `asking` are derived from the group's log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub replica: Replica,
    pub items: TreeMap<Key, Value>,
    pub queue: VecDeque<Task>,
    /// Whether this shard is paused for a global transaction.
    pub is_held: bool,
    /// In a shard: the number of the last global transaction that it paused for. In the global group: the number of the
    /// last one that finished.
    pub number: u32,
    /// The values that this shard read for global transaction `number`, kept to answer a repeated `Hold`.
    pub(super) values: Seen,
    /// Each client's last call, and its result once it has run.
    sessions: Map<NodeId, (Call, Option<Ret>)>,
    phase: Option<Phase>,
    asking: PendingRequests<Question>,
}

impl Server {
    pub(super) fn start(protocol: &GlobalGroup, ctx: &mut Ctx<'_, GlobalGroup>) -> Server {
        let mut server = Server {
            replica: Replica::start(protocol, ctx),
            items: TreeMap::default(),
            queue: VecDeque::new(),
            is_held: false,
            number: 0,
            values: Seen::new(),
            sessions: Map::new(),
            phase: None,
            asking: PendingRequests::default(),
        };
        server.settle(protocol, ctx);
        server
    }

    pub(super) fn on(
        &mut self,
        protocol: &GlobalGroup,
        event: Event<'_, GlobalGroup>,
        ctx: &mut Ctx<'_, GlobalGroup>,
    ) {
        let me = ctx.me();
        match event {
            Event::Message { from, msg: GroupMsg::Log(msg) } => {
                self.replica.on_message(protocol, from, msg, ctx)
            }
            Event::Timer(Timer::Log(timer)) => self.replica.on_timer(protocol, timer, ctx),
            Event::Message { msg: GroupMsg::Ask(call, question), .. } => {
                self.on_question(protocol, *call, question, ctx);
            }
            Event::Message { from, msg: GroupMsg::Answer(call, answer) } if call.txn == self.number + 1 => {
                self.asking.leaders.learn(from, &protocol.groups);
                self.on_answer(protocol, call, answer, ctx);
            }
            Event::Message { msg: GroupMsg::NotLeader(call, leader), .. } if call.txn == self.number + 1 => {
                self.asking.redirect(call, *leader, &protocol.groups, ctx);
            }
            Event::Timer(Timer::Patience) if self.phase.is_some() => {
                self.asking.doubt(&protocol.groups);
                ctx.note(|| self.asking.retry_note(me, &protocol.groups));
                protocol.ask(&self.asking, self.number + 1, ctx);
            }
            Event::Timer(Timer::Patience) => ctx.note(|| format!("{me} no longer waits for any shard.")),
            Event::Message { .. } => ctx.note(|| words::late_answer(me)),
            Event::Op { .. } => {}
        }
        self.settle(protocol, ctx);
    }

    fn on_question(
        &mut self,
        protocol: &GlobalGroup,
        call: Call,
        question: &Question,
        ctx: &mut Ctx<'_, GlobalGroup>,
    ) {
        let me = ctx.me();
        if self.replica.leads().is_none() {
            let leader = self.replica.leader(me).filter(|&leader| leader != me);
            ctx.note(|| words::not_leader(me, leader));
            return ctx.send(call.client, GroupMsg::NotLeader(call, leader));
        }

        match self.sessions.get(&call.client) {
            Some((last, Some(ret))) if *last == call => {
                ctx.note(|| format!("{me} has run this transaction already, and repeats its result."));
                self.answer(call, Answer::Done(ret.clone()), ctx);
            }
            Some((last, _)) if *last >= call => {
                ctx.note(|| {
                    format!(
                        "{me} ignores the request: its log has it already, or a later one of {}.",
                        call.client
                    )
                });
            }
            _ => {
                ctx.note(|| {
                    format!("{me} proposes the request to its group's log, and acts only when it is chosen.")
                });
                let record = Record::new(Entry(call, question.clone()), Some(colour(call.client)));
                self.replica.write(protocol, record, ctx);
            }
        }
    }

    /// Applies chosen log entries. If the global group's leader is idle, it then starts the next transaction.
    fn settle(&mut self, protocol: &GlobalGroup, ctx: &mut Ctx<'_, GlobalGroup>) {
        let is_global = protocol.groups.of(ctx.me()) == protocol.global();
        while let Some((_, record)) = self.replica.next(&ctx.stable().log) {
            let Some(Entry(call, question)) = record.get::<Entry>() else { continue };
            self.execute(protocol, *call, question, ctx);
            let is_stopped = is_global || self.is_held && protocol.params.variant != Variant::NoHold;
            while !is_stopped && let Some(task) = self.queue.pop_front() {
                let ret = run(&task.op, &mut self.items, ctx);
                self.tell_local_run(&task.call, &ret, ctx);
                self.finish(task.call, ret, ctx);
            }
        }

        if !is_global || self.replica.leads().is_none() {
            self.phase = None;
        } else if let Some(task) = self.queue.front().filter(|_| self.phase.is_none()) {
            let me = ctx.me();
            ctx.note(|| {
                format!("{me} begins {}'s transaction: it asks every shard to hold.", task.call.client)
            });
            let holds = (0..protocol.global()).map(|shard| (shard, Question::Hold(task.op.clone())));
            self.asking.round.begin(holds);
            self.phase = Some(Phase::Holding(TreeMap::default()));
            protocol.ask(&self.asking, self.number + 1, ctx);
        }
    }

    /// Applies a log entry. A duplicate does not change the state.
    fn execute(
        &mut self,
        protocol: &GlobalGroup,
        call: Call,
        question: &Question,
        ctx: &mut Ctx<'_, GlobalGroup>,
    ) {
        match question {
            Question::Run(op) if self.sessions.get(&call.client).is_none_or(|(last, _)| *last < call) => {
                self.sessions.insert(call.client, (call, None));
                self.queue.push_back(Task { call, op: op.clone() });
                self.tell_queued(protocol, &call, ctx);
            }
            Question::Hold(op) if call.txn >= self.number => {
                if call.txn > self.number {
                    let value = |key: &Key| Some((key.clone(), self.items.get(key)?.clone()));
                    let values = footprint(op).keys().filter_map(value).collect();
                    self.number = call.txn;
                    self.is_held = true;
                    self.values = values;
                    self.tell_held(protocol, ctx);
                }
                self.answer(call, Answer::Values(self.values.clone()), ctx);
            }
            Question::Apply(writes) if call.txn == self.number => {
                if std::mem::take(&mut self.is_held) {
                    self.tell_applied(writes, ctx);
                    for (key, value) in writes {
                        self.items.insert(key.clone(), value.clone());
                    }
                }
                self.answer(call, Answer::Applied, ctx);
            }
            Question::Finished(ret) if self.queue.front().is_some_and(|task| task.call == call) => {
                self.queue.pop_front();
                self.number += 1;
                self.phase = None;
                self.finish(call, ret.clone(), ctx);
            }
            _ => {}
        }
    }

    fn finish(&mut self, call: Call, ret: Ret, ctx: &mut Ctx<'_, GlobalGroup>) {
        if let Some((_, result)) = self.sessions.get_mut(&call.client).filter(|(last, _)| *last == call) {
            *result = Some(ret.clone());
            self.answer(call, Answer::Done(ret), ctx);
        }
    }

    fn answer(&self, call: Call, answer: Answer, ctx: &mut Ctx<'_, GlobalGroup>) {
        if self.replica.leads().is_some() {
            ctx.send(call.client, GroupMsg::Answer(call, answer));
        }
    }

    fn on_answer(
        &mut self,
        protocol: &GlobalGroup,
        call: &Call,
        answer: &Answer,
        ctx: &mut Ctx<'_, GlobalGroup>,
    ) {
        let me = ctx.me();
        let Some(task) = self.queue.front().cloned() else { return ctx.note(|| words::late_answer(me)) };

        match (&mut self.phase, answer) {
            (Some(Phase::Holding(items)), Answer::Values(values))
                if self.asking.round.group(call).is_some() =>
            {
                self.asking.round.close(call);
                for (key, value) in values {
                    items.insert(key.clone(), value.clone());
                }
                if self.asking.round.is_over() {
                    let items = items.clone();
                    self.apply(protocol, &task, items, ctx);
                } else {
                    ctx.note(|| {
                        format!(
                            "{me} keeps the values, and still waits for {}.",
                            self.asking.receivers(&protocol.groups)
                        )
                    });
                }
            }
            (Some(Phase::Applying(ret)), Answer::Applied) if self.asking.round.group(call).is_some() => {
                self.asking.round.close(call);
                if self.asking.round.is_over() {
                    ctx.note(|| {
                        format!(
                            "All shards have the writes, so {me} proposes to finish {}'s transaction.",
                            task.call.client
                        )
                    });
                    ctx.cancel(Timer::Patience);
                    let entry = Entry(task.call, Question::Finished(ret.clone()));
                    self.replica.write(protocol, Record::new(entry, Some(colour(task.call.client))), ctx);
                } else {
                    ctx.note(|| format!("{me} still waits for {}.", self.asking.receivers(&protocol.groups)));
                }
            }
            _ => ctx.note(|| words::late_answer(me)),
        }
    }

    fn apply(
        &mut self,
        protocol: &GlobalGroup,
        task: &Task,
        before: TreeMap<Key, Value>,
        ctx: &mut Ctx<'_, GlobalGroup>,
    ) {
        let mut items = before.clone();
        self.phase = Some(Phase::Applying(run(&task.op, &mut items, ctx)));
        headlines::tell_global_run(&task.call, &before, &items, ctx);

        let writes = |shard: u16| {
            let changed = items.iter().filter(|(key, value)| before.get(*key) != Some(*value));
            let here = changed.filter(|(key, _)| protocol.shard(key) == shard);
            (shard, Question::Apply(here.map(|(key, value)| (key.clone(), value.clone())).collect()))
        };
        self.asking.round.begin((0..protocol.global()).map(writes));
        protocol.ask(&self.asking, self.number + 1, ctx);
    }
}
