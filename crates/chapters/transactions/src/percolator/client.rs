//! A client runs and commits its transactions by itself (Figure 6).

use itertools::Itertools;
use lightcone_building_blocks::client::{self, Calls};
use lightcone_building_blocks::txn::items::{Items, Key, Seen};
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::{AbortReason, TxnOutcome};
use lightcone_sim::protocol::Rank;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId};

use super::messages::{Answer, Body, Call, Fate, Lock, Msg, Request, Timer, Timestamp};
use super::{ORACLE, Percolator, Variant, headlines};
use crate::program::{Next, Program};
use crate::snapshots::Reads;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub me: NodeId,
    pub calls: Calls<Op>,
    pub running: Option<Running>,
    /// For the invariants: the start timestamp and written keys of the transaction that just committed.
    pub committed: Option<(Timestamp, Vec<Key>)>,
    pub(super) last_reads: Reads<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Running {
    pub program: Program,
    /// 0 until the oracle assigns it.
    pub start: Timestamp,
    /// 0 until the oracle assigns it.
    pub commit: Timestamp,
    pub phase: Phase,
    round: u32,
    /// The requests of this round that have no answer.
    waiting: Map<u16, (NodeId, Request)>,
    seen: Seen,
    /// All of the transaction's reads, for the snapshot invariant.
    pub snapshot: Vec<(Items, Seen)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// Waiting for the start timestamp.
    Start,
    /// Pausing for a `wait` step.
    Think,
    Read(Items),
    /// Checking for conflicts before a prewrite. Used only when `conditional` is off.
    Check(Part),
    Prewrite(Part),
    CommitTimestamp,
    /// Committing the primary.
    Commit,
    /// Asking for the outcome of the transaction that holds a blocking lock. The boxed phase resumes afterwards.
    Status(Key, Lock, Box<Phase>),
    /// Rolling another transaction's lock forward or back. The boxed phase resumes afterwards.
    Clean(Key, Lock, Fate, Box<Phase>),
    /// Waiting to retry the boxed phase, because the blocking lock's owner may be alive.
    Backoff(Box<Phase>),
}

/// Selects a transaction's first written key (the primary), or all its other written keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    Primary,
    Rest,
}

impl Client {
    pub(super) fn new(me: NodeId) -> Client {
        Client { me, calls: Calls::new(ORACLE), running: None, committed: None, last_reads: Reads::default() }
    }
}

impl Running {
    fn new(program: Program) -> Running {
        Running {
            program,
            start: 0,
            commit: 0,
            phase: Phase::Start,
            round: 0,
            waiting: Map::default(),
            seen: Seen::default(),
            snapshot: Vec::new(),
        }
    }

    fn primary(&self) -> Option<&Key> {
        self.program.writes.keys().next()
    }

    fn requests(&self, percolator: &Percolator, me: NodeId) -> Vec<(NodeId, Request)> {
        let at = |key: &Key, request| (percolator.tablet(key), request);
        let writes = |part: Part| {
            let (skip, take) = if part == Part::Primary { (0, 1) } else { (1, usize::MAX) };
            self.program.writes.iter().skip(skip).take(take)
        };
        match &self.phase {
            Phase::Start | Phase::CommitTimestamp => vec![(ORACLE, Request::Timestamp)],
            Phase::Read(items @ Items::One(key)) => vec![at(key, Request::Get(items.clone(), self.start))],
            Phase::Read(items) => {
                percolator.tablets().map(|node| (node, Request::Get(items.clone(), self.start))).collect_vec()
            }
            Phase::Check(part) => {
                writes(*part).map(|(key, _)| at(key, Request::Check(key.clone(), self.start))).collect_vec()
            }
            Phase::Prewrite(part) => {
                let Some(primary) = self.primary().cloned() else { return Vec::new() };
                let lock = Lock { start: self.start, client: me, primary, since: 0 };
                let prewrite = |(key, value): (&Key, &Option<_>)| {
                    at(key, Request::Prewrite(key.clone(), value.clone(), lock.clone()))
                };
                writes(*part).map(prewrite).collect_vec()
            }
            Phase::Commit => {
                let fate = Fate::Committed(self.commit);
                writes(Part::Primary)
                    .map(|(key, _)| at(key, Request::Finish(key.clone(), self.start, fate)))
                    .collect_vec()
            }
            Phase::Status(_, lock, _) => {
                vec![at(&lock.primary, Request::Status(lock.primary.clone(), lock.start))]
            }
            Phase::Clean(key, lock, fate, _) => {
                vec![at(key, Request::Finish(key.clone(), lock.start, *fate))]
            }
            Phase::Think | Phase::Backoff(_) => Vec::new(),
        }
    }
}

pub(super) struct Step<'a, 'c> {
    pub percolator: &'a Percolator,
    pub client: &'a mut Client,
    pub ctx: &'a mut Ctx<'c, Percolator>,
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Percolator>) {
        match event {
            Event::Op { id, op, at } => {
                if self.client.running.is_some() {
                    self.ctx.note(|| {
                        "The call waits until the client's earlier transactions have ended.".to_owned()
                    });
                }
                self.client.calls.submit(client::Call { id, op, at });
                self.start_next();
            }
            Event::Message { msg: Msg { call, body: Body::Answer(answer) }, .. } => {
                self.on_answer(call, answer);
            }
            Event::Message { .. } => {}
            Event::Timer(Timer::Again) => {
                self.ctx.note(|| "The client repeats the requests that have no answer.".to_owned());
                self.ask_again();
            }
            Event::Timer(Timer::Think) => {
                self.ctx.note(|| "The transaction's wait is over, and it goes on.".to_owned());
                self.run();
            }
            Event::Timer(Timer::Backoff) => {
                if let Some(Running { phase: Phase::Backoff(then), .. }) = &self.client.running {
                    self.ctx.note(|| "The client has waited for the lock, and reads again.".to_owned());
                    let then = (**then).clone();
                    self.enter(then);
                }
            }
        }
    }

    fn start_next(&mut self) {
        if self.client.calls.start_next().is_some() {
            self.begin(Program::default());
        }
    }

    /// Persists a new transaction number first, so that answers from before a crash cannot match this transaction.
    fn begin(&mut self, program: Program) {
        self.ctx.note(|| {
            "The client begins a transaction, and asks the oracle for a start timestamp.".to_owned()
        });
        self.ctx.persist(|disk| disk.begun += 1);
        self.client.committed = None;
        self.client.running = Some(Running::new(program));
        self.enter(Phase::Start);
    }

    pub(super) fn enter(&mut self, phase: Phase) {
        let Some(running) = &mut self.client.running else { return };
        running.phase = phase;
        running.round += 1;
        running.seen = Seen::default();
        let requests = running.requests(self.percolator, self.client.me);
        running.waiting = (0..).zip(requests).collect();
        if running.waiting.is_empty() {
            return self.on_all_answered();
        }
        self.ask_again();
    }

    fn ask_again(&mut self) {
        let Some(running) = &self.client.running else { return };
        let (txn, round, client) = (self.ctx.stable().begun, running.round, self.client.me);
        for (part, (node, request)) in running.waiting.iter() {
            let call = Call { txn, round, part: *part, client };
            self.ctx.send(*node, Msg { call, body: Body::Ask(request.clone()) });
        }
        if !running.waiting.is_empty() {
            self.ctx.set_timer_after(Timer::Again, self.percolator.params.patience);
        }
    }

    fn on_answer(&mut self, call: &Call, answer: &Answer) {
        let me = self.client.me;
        let is_now = call.txn == self.ctx.stable().begun;
        let Some(running) =
            self.client.running.as_mut().filter(|running| is_now && running.round == call.round)
        else {
            return self.ctx.note(|| format!("{me} has gone on, and is not waiting for this answer."));
        };
        if running.waiting.remove(&call.part).is_none() {
            return self.ctx.note(|| format!("{me} ignores the answer: it has had it already."));
        }

        headlines::answered(running, answer, self.ctx);
        match answer {
            Answer::Timestamp(timestamp) if running.phase == Phase::Start => running.start = *timestamp,
            Answer::Timestamp(timestamp) => running.commit = *timestamp,
            Answer::Values(seen) => {
                running.seen.extend(seen.iter().map(|(key, value)| (key.clone(), value.clone())));
            }
            Answer::Free | Answer::Prewritten => {}
            Answer::Conflict(key) => return self.give_up(AbortReason::FirstCommitterWins(key.clone())),
            Answer::Locked(key, lock) => return self.on_lock(key, lock),
            Answer::Alive => return self.on_alive(),
            Answer::Ended(fate) => return self.on_fate(*fate),
        }
        if running.waiting.is_empty() {
            self.ctx.cancel(Timer::Again);
            self.on_all_answered();
        }
    }

    /// Handles an `Ended` answer. During lock cleanup it concerns the lock's owner, and otherwise this transaction.
    fn on_fate(&mut self, fate: Fate) {
        let Some(running) = &self.client.running else { return };
        match (running.phase.clone(), fate) {
            (Phase::Status(key, lock, then), _) => self.enter(Phase::Clean(key, lock, fate, then)),
            (Phase::Clean(_, _, _, then), _) => self.enter(*then),
            (Phase::Commit, Fate::Committed(_)) => {
                self.ctx.cancel(Timer::Again);
                self.on_commit_point();
            }
            _ => self.give_up(AbortReason::Other("others took its client for dead".to_owned())),
        }
    }

    fn on_all_answered(&mut self) {
        let is_early = self.percolator.is(Variant::EarlyCommitTimestamp);
        let Some(running) = &mut self.client.running else { return };
        match running.phase.clone() {
            Phase::Start => self.run(),
            Phase::Read(items) => {
                let seen = std::mem::take(&mut running.seen);
                running.snapshot.push((items, seen.clone()));
                self.client.last_reads = Reads { at: running.start, results: running.snapshot.clone() };
                running.program.answer(seen);
                self.run();
            }
            Phase::Check(part) => self.enter(Phase::Prewrite(part)),
            Phase::Prewrite(Part::Primary) => self.lock(Part::Rest),
            Phase::Prewrite(Part::Rest) if is_early => self.enter(Phase::Commit),
            Phase::Prewrite(Part::Rest) => self.enter(Phase::CommitTimestamp),
            Phase::CommitTimestamp if is_early => self.lock(Part::Primary),
            Phase::CommitTimestamp => self.enter(Phase::Commit),
            // These phases end in `on_fate` or `on_alive`, or with a timer.
            Phase::Commit | Phase::Status(..) | Phase::Clean(..) | Phase::Think | Phase::Backoff(_) => {}
        }
    }

    fn run(&mut self) {
        let (Some(call), Some(running)) = (self.client.calls.current(), &mut self.client.running) else {
            return;
        };

        let next = running.program.next(&call.op, self.ctx);
        if matches!(next, Next::Commit) && !running.snapshot.is_empty() {
            let me = self.client.me;
            let start = running.start;
            self.ctx.headline(Rank::Step, ("snapshot", me, start), || format!("{me} reads snapshot {start}"));
        }

        match next {
            Next::Read(items) => self.enter(Phase::Read(items)),
            Next::Wait(span) => {
                running.phase = Phase::Think;
                self.ctx.set_timer_after(Timer::Think, span);
            }
            Next::GiveUp => self.give_up(AbortReason::Wanted),
            Next::Commit if running.program.writes.is_empty() => self.end(),
            Next::Commit if self.percolator.is(Variant::EarlyCommitTimestamp) => {
                self.enter(Phase::CommitTimestamp);
            }
            Next::Commit => self.lock(Part::Primary),
        }
    }

    /// Starts the prewrite of `part`. Without conditional mutations, a separate request checks for conflicts first
    /// (§2.5).
    fn lock(&mut self, part: Part) {
        self.enter(if self.percolator.params.conditional {
            Phase::Prewrite(part)
        } else {
            Phase::Check(part)
        });
    }

    /// Called once the primary, and hence the transaction, is committed. Commits the remaining locks. If the client
    /// crashes first, other clients roll them forward.
    fn on_commit_point(&mut self) {
        let Some(running) = &self.client.running else { return };
        let keys = running.program.writes.keys().cloned().collect_vec();
        let (start, commit) = (running.start, running.commit);
        self.ctx.note(|| {
            if self.percolator.is(Variant::IgnorePrimary) {
                format!(
                    "The primary is committed at timestamp {commit}, but others may remove the other locks."
                )
            } else {
                format!("The primary is committed at timestamp {commit}, so the whole transaction is.")
            }
        });
        self.finish_others(&keys[1..], Fate::Committed(commit));
        self.client.committed = Some((start, keys));
        self.end();
    }

    /// Commits or rolls back the locks on `keys`. This is best effort: other transactions clean up any locks left
    /// behind.
    fn finish_others(&mut self, keys: &[Key], fate: Fate) {
        let Some(running) = &self.client.running else { return };
        let (txn, client) = (self.ctx.stable().begun, self.client.me);
        for (part, key) in (0..).zip(keys) {
            let call = Call { txn, round: running.round + 1, part, client };
            let request = Request::Finish(key.clone(), running.start, fate);
            self.ctx.send(self.percolator.tablet(key), Msg { call, body: Body::Ask(request) });
        }
    }

    /// Aborts the transaction and rolls back any locks that it may hold.
    pub(super) fn give_up(&mut self, why: AbortReason) {
        let Some(running) = &self.client.running else { return };
        let mut phase = &running.phase;
        while let Phase::Status(_, _, then) | Phase::Clean(_, _, _, then) | Phase::Backoff(then) = phase {
            phase = then;
        }
        if !matches!(phase, Phase::Read(_) | Phase::Start | Phase::Think) {
            let keys = running.program.writes.keys().cloned().collect_vec();
            self.finish_others(&keys, Fate::RolledBack);
        }
        self.ctx.cancel(Timer::Again);
        self.reply(&TxnOutcome::Aborted(why));
    }

    /// Finishes a committed transaction. Any steps after an explicit `commit` run as a new transaction.
    fn end(&mut self) {
        let (Some(call), Some(running)) = (self.client.calls.current(), &mut self.client.running) else {
            return;
        };
        let mut program = std::mem::take(&mut running.program);
        if !program.is_over(&call.op) {
            program.writes = Map::default();
            return self.begin(program);
        }
        running.program = program;
        self.reply(&TxnOutcome::Committed);
    }

    fn reply(&mut self, outcome: &TxnOutcome) {
        let program = self.client.running.take().map(|running| running.program);
        if let (Some(call), Some(program)) = (self.client.calls.finish(), program) {
            self.ctx.reply(call.id, program.end(outcome));
        }
        self.start_next();
    }
}
