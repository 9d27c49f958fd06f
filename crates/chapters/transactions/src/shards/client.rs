//! A client runs its transaction on one shard after another.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::{AbortReason, Request, Ret, TxnOutcome};
use lightcone_building_blocks::txn::progress::{Next, Progress};
use lightcone_sim::{Ctx, Event, NodeId};

use super::server::{Answer, Piece};
use super::{Shards, Timer};
use crate::groups::asking::{GroupMsg, PendingRequests};
use crate::groups::words;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    pub running: Option<Running>,
    pub asking: PendingRequests<Piece>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Running {
    pub me: NodeId,
    pub progress: Progress,
}

impl Default for Client {
    fn default() -> Client {
        Client { calls: Calls::new(NodeId::server(0)), running: None, asking: PendingRequests::default() }
    }
}

pub(super) struct Step<'a, 'c> {
    pub shards: &'a Shards,
    pub client: &'a mut Client,
    pub ctx: &'a mut Ctx<'c, Shards>,
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Shards>) {
        let me = self.ctx.me();
        let groups = &self.shards.groups;
        match event {
            Event::Op { id, op, at } => {
                if self.client.running.is_some() {
                    self.ctx.note(|| words::queued_call(me));
                }
                self.client.calls.submit(Call { id, op, at });
                self.start_next();
            }
            Event::Message { from, msg: GroupMsg::Answer(call, answer) } => {
                if call.txn == self.ctx.stable().begun && self.client.asking.round.close(call).is_some() {
                    self.client.asking.leaders.learn(from, groups);
                    self.ctx.cancel(Timer::Patience);
                    self.on_answer(answer);
                } else {
                    self.ctx.note(|| words::late_answer(me));
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(call, leader), .. } => {
                if call.txn == self.ctx.stable().begun {
                    self.client.asking.redirect(call, *leader, groups, self.ctx);
                } else {
                    self.ctx.note(|| words::late_answer(me));
                }
            }
            Event::Timer(Timer::Patience) => {
                self.client.asking.doubt(groups);
                self.ctx.note(|| self.client.asking.retry_note(me, groups));
                self.ask();
            }
            Event::Timer(Timer::Think) => self.run(),
            Event::Message { .. } | Event::Timer(Timer::Log(_)) => {}
        }
    }

    /// Persists a new transaction number first, so that no shard mistakes this transaction for a duplicate.
    fn start_next(&mut self) {
        if self.client.calls.start_next().is_some() {
            self.ctx.persist(|disk| disk.begun += 1);
            self.client.running = Some(Running { me: self.ctx.me(), progress: Progress::default() });
            self.run();
        }
    }

    /// Runs local steps until one needs a key, and then sends the transaction to that key's shard.
    fn run(&mut self) {
        let me = self.ctx.me();
        loop {
            let (Some(call), Some(running)) = (self.client.calls.current(), &mut self.client.running) else {
                return;
            };
            if let Some(key) = running.progress.next_key(&call.op) {
                let piece = Piece { op: call.op.clone(), progress: running.progress.clone() };
                self.client.asking.round.begin([(self.shards.shard(key), piece)]);
                self.ctx.note(|| {
                    let server = self.client.asking.receivers(&self.shards.groups);
                    format!("{me} needs {key} next, so it asks {server} to run that shard's part.")
                });
                return self.ask();
            }
            match running.progress.next(&call.op, self.ctx) {
                Next::Wait(span) => {
                    self.ctx.note(|| format!("{me} pauses for {span} in the middle of its transaction."));
                    return self.ctx.set_timer_after(Timer::Think, span);
                }
                Next::Ask(Request::Commit) if running.progress.is_over(&call.op) => {
                    return self.end(&TxnOutcome::Committed);
                }
                Next::Ask(Request::Commit) => {}
                Next::Ask(Request::Abort) => return self.end(&TxnOutcome::Aborted(AbortReason::Wanted)),
                Next::Ask(_) => {
                    let why = "no shard has all of these items: name one at a time";
                    return self.end(&TxnOutcome::Aborted(AbortReason::Other(why.to_owned())));
                }
            }
        }
    }

    fn ask(&mut self) {
        if !self.client.asking.round.is_over() {
            self.client.asking.send(self.ctx.stable().begun, &self.shards.groups, self.ctx);
            self.ctx.set_timer_after(Timer::Patience, self.shards.params.patience);
        }
    }

    fn on_answer(&mut self, answer: &Answer) {
        let Some(running) = &mut self.client.running else { return };
        match answer {
            Answer::Done(progress) => {
                running.progress = progress.clone();
                self.run();
            }
            Answer::GaveUp(progress) => {
                running.progress = progress.clone();
                self.end(&TxnOutcome::Aborted(AbortReason::Wanted));
            }
            Answer::Late => self.end(&TxnOutcome::Aborted(AbortReason::NumberedBefore)),
        }
    }

    fn end(&mut self, outcome: &TxnOutcome) {
        if let (Some(call), Some(running)) = (self.client.calls.finish(), self.client.running.take()) {
            let ret = running.progress.end(outcome);
            self.ctx.note(|| match &ret {
                Ret::Committed(_) => {
                    format!("{} has no part left to run, so its transaction is done.", running.me)
                }
                Ret::Aborted(why) => {
                    format!("{} stops: {why}. Any parts that have run are not undone.", running.me)
                }
            });
            self.ctx.reply(call.id, ret);
        }
        self.start_next();
    }
}
