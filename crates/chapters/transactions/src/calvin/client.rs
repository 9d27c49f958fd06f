//! The client submits a whole transaction and waits for the result.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::txn::language::{self, Op};
use lightcone_building_blocks::txn::outcome::{AbortReason, Ret};
use lightcone_sim::{Ctx, Event, NodeId};

use super::schedule::obstacle;
use super::server::{Answer, Question};
use super::{Calvin, Timer};
use crate::groups::asking::{GroupMsg, PendingRequests};
use crate::groups::words;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    pub asking: PendingRequests<Question>,
}

impl Default for Client {
    fn default() -> Client {
        Client { calls: Calls::new(NodeId::server(0)), asking: PendingRequests::default() }
    }
}

pub(super) struct Step<'a, 'c> {
    pub calvin: &'a Calvin,
    pub client: &'a mut Client,
    pub ctx: &'a mut Ctx<'c, Calvin>,
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Calvin>) {
        let me = self.ctx.me();
        let groups = &self.calvin.groups;
        let begun = self.ctx.stable().begun;

        match event {
            Event::Op { id, op, at } => {
                if self.client.calls.current().is_some() {
                    self.ctx.note(|| words::queued_call(me));
                }
                self.client.calls.submit(Call { id, op, at });
                self.start_next();
            }
            Event::Message { msg: GroupMsg::Answer(call, Answer(ret)), .. } => {
                if call.txn == begun && self.client.asking.round.close(call).is_some() {
                    self.ctx.note(|| format!("{me} has its result: {ret}."));
                    self.ctx.cancel(Timer::Patience);
                    self.end(ret.clone());
                } else {
                    self.ctx.note(|| words::late_answer(me));
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(call, leader), .. } if call.txn == begun => {
                self.client.asking.redirect(call, *leader, groups, self.ctx);
            }
            Event::Timer(Timer::Patience) => {
                self.ctx.note(|| {
                    format!(
                        "{me} has no answer in time, so it asks the whole group: any server \
                        that has run the transaction can answer."
                    )
                });
                for (call, group, question) in self.client.asking.round.open(me, begun) {
                    for server in groups.members(group) {
                        self.ctx.send(server, GroupMsg::Ask(call, question.clone()));
                    }
                }
                self.wait();
            }
            Event::Message { .. } => self.ctx.note(|| words::late_answer(me)),
            Event::Timer(_) => {}
        }
    }

    fn start_next(&mut self) {
        let Some(call) = self.client.calls.start_next() else { return };
        let op = call.op.clone();
        let me = self.ctx.me();
        if let Some(why) = obstacle(&op) {
            self.ctx.note(|| format!("{me} cannot submit this to a sequencer: {why}."));
            return self.end(Ret::Aborted(AbortReason::Other(why.to_owned())));
        }
        let Some(group) = self.calvin.sequencer(me, &op) else {
            self.ctx.note(|| format!("{me} needs no server: the transaction has no items."));
            let gives_up = op.steps.contains(&language::Step::Abort);
            return self.end(if gives_up {
                Ret::Aborted(AbortReason::Wanted)
            } else {
                Ret::Committed(Vec::new())
            });
        };

        // Persist the transaction number before using it, so that it is not reused after a crash.
        self.ctx.persist(|disk| disk.begun += 1);
        self.client.asking.round.begin([(group, Question::Run(op))]);
        self.ctx.note(|| {
            let sequencer = self.client.asking.receivers(&self.calvin.groups);
            format!("{me} hands its whole transaction to the sequencer {sequencer}.")
        });
        self.client.asking.send(self.ctx.stable().begun, &self.calvin.groups, self.ctx);
        self.wait();
    }

    fn wait(&mut self) {
        self.ctx.set_timer_after(Timer::Patience, self.calvin.params.patience);
    }

    fn end(&mut self, ret: Ret) {
        if let Some(call) = self.client.calls.finish() {
            self.ctx.reply(call.id, ret);
        }
        self.start_next();
    }
}
