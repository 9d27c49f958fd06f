//! A server: the sequencer of its group while it leads, and always a scheduler.

use std::fmt;

use itertools::Itertools;
use lightcone_building_blocks::replicated::Record;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Key, Seen, Value};
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::{AbortReason, Request, Ret, Txn, TxnOutcome};
use lightcone_building_blocks::txn::progress::{Next, Progress};
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::{Ctx, Event, NodeId, Protocol};

use super::schedule::{Batch, Task, footprint};
use super::{Calvin, Timer, Variant};
use crate::groups::asking::{Call, GroupMsg, colour};
use crate::groups::{Replica, words};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Question {
    Run(Op),
    /// A sequencer has opened this epoch, so the other groups must close it too.
    Open(u64),
    /// Batches from the sender's group, with the index of the first.
    Batches(usize, Vec<Batch>),
    /// The values that the sender's group has read for the transaction.
    Reads(Seen),
    /// Requests the receiving group's batches, starting at this index.
    MissBatches(usize),
    /// Requests the receiving group's reads for the transaction.
    MissReads,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Answer(pub Ret);

impl fmt::Display for Batch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clients = self.tasks.iter().map(|task| task.call.client).join_or(" ", "–");
        write!(f, "epoch {}: {clients}", self.epoch)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub replica: Replica,
    /// The transactions that this sequencer has collected for its next batch.
    pub collected: Vec<Task>,
    /// The latest epoch that any group is known to have opened.
    pub opened: u64,
    /// The last epoch for which this server has proposed a batch.
    written: u64,
    is_timing: bool,
    is_waiting: bool,
}

pub(super) struct Step<'a, 'c> {
    pub calvin: &'a Calvin,
    pub server: &'a mut Server,
    pub ctx: &'a mut Ctx<'c, Calvin>,
}

impl Server {
    pub(super) fn start(calvin: &Calvin, ctx: &mut Ctx<'_, Calvin>) -> Server {
        let replica = Replica::start(calvin, ctx);
        let opened = ctx.stable().schedule.ordered;
        let mut server = Server {
            replica,
            collected: Vec::new(),
            opened,
            written: 0,
            is_timing: false,
            is_waiting: false,
        };
        Step { calvin, server: &mut server, ctx }.settle();
        server
    }
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Calvin>) {
        match event {
            Event::Message { from, msg: GroupMsg::Log(msg) } => {
                self.server.replica.on_message(self.calvin, from, msg, self.ctx);
            }
            Event::Message { from, msg: GroupMsg::Ask(call, question) } => {
                self.on_question(from, *call, question)
            }
            Event::Timer(Timer::Log(timer)) => self.server.replica.on_timer(self.calvin, timer, self.ctx),
            Event::Timer(Timer::Epoch) => {
                self.server.is_timing = false;
                self.close_epoch();
            }
            Event::Timer(Timer::Patience) => {
                self.server.is_waiting = false;
                self.ask_for_what_is_missing();
            }
            Event::Message { .. } | Event::Op { .. } => return,
        }
        self.settle();
    }

    pub(super) fn mine(&self) -> u16 {
        self.calvin.groups.of(self.ctx.me())
    }

    fn on_question(&mut self, from: NodeId, call: Call, question: &Question) {
        let me = self.ctx.me();
        let of = self.calvin.groups.of(from);
        match question {
            Question::Run(op) => self.on_transaction(from, call, op),
            Question::Open(epoch) => {
                self.server.opened = self.server.opened.max(*epoch);
                self.tell_opened(*epoch);
            }
            Question::Batches(first, batches) => {
                let known = self.ctx.stable().schedule.known(of);
                self.ctx.persist(|disk| {
                    for (place, batch) in (*first..).zip(batches) {
                        disk.schedule.learn(of, place, batch);
                    }
                });
                self.note_batches(from, batches, self.ctx.stable().schedule.known(of) > known);
            }
            Question::Reads(seen) => {
                self.ctx.note(|| {
                    format!("{me} learns what {from}'s group has read for {}'s transaction.", call.client)
                });
                self.ctx.persist(|disk| disk.schedule.hear(call, of, seen));
            }
            Question::MissBatches(known) => self.send_batches(from, *known),
            Question::MissReads => {
                if let Some(seen) = self.ctx.stable().schedule.read.get(&call).cloned() {
                    self.ctx.note(|| {
                        format!("{me} sends {from} what it has read for {}'s transaction.", call.client)
                    });
                    self.ctx.send(from, GroupMsg::Ask(call, Question::Reads(seen)));
                } else {
                    self.ctx.note(|| format!("{me} has not read for {}'s transaction yet.", call.client));
                }
            }
        }
    }

    /// Handles a client's request. Any server that has run the transaction can answer; only the leader accepts a new
    /// one.
    fn on_transaction(&mut self, from: NodeId, call: Call, op: &Op) {
        let me = self.ctx.me();
        if let Some((_, ret)) = self.ctx.stable().schedule.ended.get(&from).filter(|(last, _)| *last >= call)
        {
            let ret = ret.clone();
            self.ctx.note(|| {
                format!("{me} runs nothing twice: it repeats the result of {from}'s latest transaction.")
            });
            return self.ctx.send(from, GroupMsg::Answer(call, Answer(ret)));
        }
        if self.server.replica.leads().is_none() {
            let leader = self.server.replica.leader(me).filter(|&leader| leader != me);
            self.ctx.note(|| words::not_leader(me, leader));
            return self.ctx.send(from, GroupMsg::NotLeader(call, leader));
        }

        if self.server.collected.iter().all(|task| task.call != call) {
            self.server.collected.push(Task { call, op: op.clone() });
        }

        let opens_epoch = self.server.opened <= self.closed();
        if opens_epoch {
            self.server.opened += 1;
            let mine = self.mine();
            let groups = &self.calvin.groups;
            let others = (0..groups.count()).filter(|&group| group != mine);
            // Only the leaders need this, but any member of a group may be its leader.
            for server in others.flat_map(|group| groups.members(group)) {
                let open = Question::Open(self.server.opened);
                self.ctx.send(server, GroupMsg::Ask(Call::about(Txn { client: from, number: 0 }), open));
            }
        }
        self.tell_collected(call.client, op, opens_epoch);
    }

    /// The last epoch that this group has closed, or is about to.
    pub(super) fn closed(&self) -> u64 {
        self.ctx.stable().schedule.closed(self.mine()).max(self.server.written)
    }

    /// Writes the collected transactions to the log. Even an empty batch is needed to close the epoch.
    fn close_epoch(&mut self) {
        let me = self.ctx.me();
        if self.server.replica.leads().is_none() {
            self.server.collected.clear();
            return self.ctx.note(|| format!("{me} no longer leads, so it drops its batch."));
        }
        if self.server.opened <= self.closed() {
            return self.ctx.note(|| format!("{me} has no open epoch to close."));
        }

        self.server.written = self.server.opened;
        let tasks = std::mem::take(&mut self.server.collected);
        let epoch = tasks.first().map(|task| colour(task.call.client));
        let batch = Batch { epoch: self.server.opened, tasks };
        self.note_proposed(&batch);
        self.server.replica.write(self.calvin, Record::new(batch, epoch), self.ctx);
    }

    fn settle(&mut self) {
        self.take_log();

        let groups = self.calvin.groups.count();
        let is_hasty = self.calvin.params.variant == Variant::AsTheyCome;
        let schedule = &self.ctx.stable().schedule;
        self.server.opened =
            (0..groups).map(|group| schedule.closed(group)).fold(self.server.opened, u64::max);
        let mut ordered = schedule.clone();
        if ordered.order(groups, is_hasty) {
            let first = schedule.queue.len();
            self.ctx.persist(|disk| disk.schedule = ordered);
            self.tell_order(first);
        }
        self.run_all();

        let is_behind = self.closed() < self.server.opened;
        if self.server.replica.leads().is_some() && is_behind && !self.server.is_timing {
            self.server.is_timing = true;
            self.ctx.set_timer_after(Timer::Epoch, self.calvin.params.epoch);
        }

        let schedule = &self.ctx.stable().schedule;
        let is_waiting = !schedule.queue.is_empty() || schedule.ordered < self.server.opened;
        if is_waiting && !self.server.is_waiting {
            self.server.is_waiting = true;
            self.ctx.set_timer_after(Timer::Patience, self.calvin.params.patience);
        }
    }

    /// Learns the batches that the log has chosen. The leader sends them to all servers, including its own followers,
    /// which would otherwise wait for the next heartbeat.
    fn take_log(&mut self) {
        let mine = self.mine();
        while let Some((_, record)) = self.server.replica.next(&self.ctx.stable().log) {
            let Some(batch) = record.get::<Batch>() else { continue };
            let place = self.ctx.stable().schedule.known(mine);
            // Skip the batch if its epoch is already closed. This happens if the batch came directly from the leader,
            // if the log is being replayed after a crash, or if two leaders closed the same epoch. In the last case the
            // first batch wins, and the clients of the other batch retry.
            if batch.epoch <= self.ctx.stable().schedule.closed(mine) {
                continue;
            }

            self.ctx.persist(|disk| disk.schedule.learn(mine, place, batch));
            if self.server.replica.leads().is_some() {
                self.tell_closed(batch);
                for peer in self.ctx.peers() {
                    self.ctx.send(
                        peer,
                        GroupMsg::Ask(about(batch), Question::Batches(place, vec![batch.clone()])),
                    );
                }
            }
        }
    }

    /// Advances queued transactions until all remaining ones are blocked.
    fn run_all(&mut self) {
        let calvin = self.calvin;
        let mine = self.mine();
        let is_mine = |key: &Key| key.shard(calvin.groups.count()) == mine;
        loop {
            let schedule = &self.ctx.stable().schedule;
            let Some(place) = schedule.free(is_mine).into_iter().find(|&place| self.can_go_on(place)) else {
                return;
            };
            self.proceed(place);
        }
    }

    fn groups(&self, op: &Op) -> Vec<u16> {
        let all = footprint(op);
        let count = self.calvin.groups.count();
        (0..count).filter(|group| all.keys().any(|key| key.shard(count) == *group)).collect_vec()
    }

    fn can_go_on(&self, index: usize) -> bool {
        let waiting = &self.ctx.stable().schedule.queue[index];
        !waiting.has_read
            || self.groups(&waiting.task.op).iter().all(|group| waiting.reads.contains_key(group))
    }

    /// Advances the queued transaction at `index` by one step. The first step reads the local items and sends their
    /// values to the other groups; the second runs the transaction. If this group takes no part, the transaction is
    /// dropped.
    fn proceed(&mut self, index: usize) {
        let mine = self.mine();
        let waiting = self.ctx.stable().schedule.queue[index].clone();
        let call = waiting.task.call;
        let groups = self.groups(&waiting.task.op);
        let sequencer = self.calvin.sequencer(call.client, &waiting.task.op);
        let takes_part = |group: u16| groups.contains(&group) || sequencer == Some(group);
        if !takes_part(mine) {
            return self.ctx.persist(|disk| _ = disk.schedule.queue.remove(index));
        }
        if waiting.has_read {
            return self.run(index);
        }

        let items = &self.ctx.stable().schedule.items;
        let needed = footprint(&waiting.task.op);
        let seen: Seen =
            needed.keys().filter_map(|key| Some((key.clone(), items.get(key)?.clone()))).collect();
        self.ctx.persist(|disk| {
            disk.schedule.read.insert(call, seen.clone());
            let waiting = &mut disk.schedule.queue[index];
            waiting.has_read = true;
            waiting.reads.insert(mine, seen.clone());
        });

        for neighbour in self.calvin.neighbours(self.ctx.me()) {
            if groups.contains(&mine) && takes_part(self.calvin.groups.of(neighbour)) {
                self.ctx.send(neighbour, GroupMsg::Ask(call, Question::Reads(seen.clone())));
            }
        }
    }

    /// Runs the whole transaction, and stores only the writes to this group's keys.
    fn run(&mut self, index: usize) {
        let calvin = self.calvin;
        let mine = self.mine();
        let waiting = self.ctx.stable().schedule.queue[index].clone();
        let read = waiting.reads.values().flat_map(|seen| seen.iter());
        let mut items: TreeMap<Key, Value> = read.map(|(key, value)| (key.clone(), value.clone())).collect();
        let before = items.clone();
        let ret = run(&waiting.task.op, &mut items, self.ctx);

        let call = waiting.task.call;
        let is_mine = |key: &Key| key.shard(calvin.groups.count()) == mine;
        self.ctx.persist(|disk| {
            let schedule = &mut disk.schedule;
            schedule.queue.remove(index);
            for (key, value) in
                items.iter().filter(|(key, value)| is_mine(key) && before.get(key) != Some(*value))
            {
                schedule.items.insert(key.clone(), value.clone());
            }
            // After a client restarts, its old transaction can run later than its new one. Keep the newer result.
            if schedule.ended.get(&call.client).is_none_or(|(last, _)| *last < call) {
                schedule.ended.insert(call.client, (call, ret.clone()));
            }
        });

        let is_sequencer = calvin.sequencer(call.client, &waiting.task.op) == Some(mine);
        let is_answering = is_sequencer && self.server.replica.leads().is_some();
        self.tell_run(&waiting.task, &ret, is_answering);
        if is_answering {
            self.ctx.send(call.client, GroupMsg::Answer(call, Answer(ret)));
        }
    }

    fn send_batches(&mut self, to: NodeId, known: usize) {
        let mine = self.mine();
        let all = self.ctx.stable().schedule.batches.get(&mine);
        let batches = all.into_iter().flat_map(|all| all.iter()).skip(known).cloned().collect_vec();

        let me = self.ctx.me();
        if let Some(first) = batches.first() {
            let call = about(first);
            self.ctx.note(|| format!("{me} sends {to} its group's batches from epoch {} on.", first.epoch));
            self.ctx.send(to, GroupMsg::Ask(call, Question::Batches(known, batches)));
        } else {
            self.ctx.note(|| format!("{me} knows of no batch that {to} lacks."));
        }
    }

    /// Requests missing batches and reads from all servers of the group that has them, since any replica can answer.
    fn ask_for_what_is_missing(&mut self) {
        let me = self.ctx.me();
        let mine = self.mine();
        let groups = &self.calvin.groups;
        let schedule = &self.ctx.stable().schedule;
        let mut questions: Vec<(u16, Call, Question)> = Vec::new();
        for group in (0..groups.count()).filter(|&group| group != mine) {
            if schedule.closed(group) < self.server.opened {
                let nobody = Call::about(Txn { client: me, number: 0 });
                questions.push((group, nobody, Question::MissBatches(schedule.known(group))));
            }
        }
        for waiting in schedule.queue.iter().filter(|waiting| waiting.has_read) {
            let missing = self.groups(&waiting.task.op).into_iter();
            let missing = missing.filter(|group| !waiting.reads.contains_key(group));
            questions.extend(missing.map(|group| (group, waiting.task.call, Question::MissReads)));
        }

        if questions.is_empty() {
            self.ctx.note(|| format!("{me} lacks nothing from other groups."));
        }
        for (group, call, question) in questions {
            match question {
                Question::MissReads => self.tell_missing_reads(call),
                _ => self.tell_missing_batch(group),
            }
            for server in groups.members(group) {
                self.ctx.send(server, GroupMsg::Ask(call, question.clone()));
            }
        }
    }
}

/// Returns a placeholder call that gives a batch's messages the colour of its first client.
fn about(batch: &Batch) -> Call {
    let client = batch.tasks.first().map_or(NodeId::client(0), |task| task.call.client);
    Call::about(Txn { client, number: 0 })
}

/// Runs a whole transaction against `items`, which it updates only on commit.
pub(crate) fn run<P: Protocol>(op: &Op, items: &mut TreeMap<Key, Value>, ctx: &mut Ctx<'_, P>) -> Ret {
    let (mut progress, mut now) = (Progress::default(), items.clone());
    loop {
        match progress.next(op, ctx) {
            Next::Ask(Request::Commit) => {
                *items = now;
                return progress.end(&TxnOutcome::Committed);
            }
            // `Wait` does not occur here: clients reject interactive transactions.
            Next::Ask(Request::Abort) | Next::Wait(_) => {
                return progress.end(&TxnOutcome::Aborted(AbortReason::Wanted));
            }
            Next::Ask(request) => {
                let seen = request.perform(&mut now);
                progress.record(request, &seen);
            }
        }
    }
}
