//! A client sends its whole transaction to one shard, or to the global group.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::{AbortReason, Ret};
use lightcone_sim::{Ctx, Event, NodeId};

use super::server::{Answer, Question};
use super::{GlobalGroup, Timer};
use crate::calvin::schedule::obstacle;
use crate::groups::asking::{GroupMsg, PendingRequests};
use crate::groups::words;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    asking: PendingRequests<Question>,
}

impl Default for Client {
    fn default() -> Client {
        Client { calls: Calls::new(NodeId::server(0)), asking: PendingRequests::default() }
    }
}

impl Client {
    pub(super) fn on(
        &mut self,
        protocol: &GlobalGroup,
        event: Event<'_, GlobalGroup>,
        ctx: &mut Ctx<'_, GlobalGroup>,
    ) {
        let me = ctx.me();
        let groups = &protocol.groups;
        let begun = ctx.stable().begun;

        match event {
            Event::Op { id, op, at } => {
                if self.calls.current().is_some() {
                    ctx.note(|| words::queued_call(me));
                }
                self.calls.submit(Call { id, op, at });
            }
            Event::Message { from, msg: GroupMsg::Answer(call, Answer::Done(ret)) } => {
                if call.txn == begun && self.asking.round.close(call).is_some() {
                    self.asking.leaders.learn(from, groups);
                    ctx.cancel(Timer::Patience);
                    ctx.note(|| format!("{me} has its result: {ret}."));
                    self.finish(ret.clone(), ctx);
                } else {
                    ctx.note(|| words::late_answer(me));
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(call, leader), .. } if call.txn == begun => {
                self.asking.redirect(call, *leader, groups, ctx);
            }
            Event::Timer(Timer::Patience) => {
                self.asking.doubt(groups);
                ctx.note(|| self.asking.retry_note(me, groups));
                protocol.ask(&self.asking, begun, ctx);
            }
            Event::Message { .. } => ctx.note(|| words::late_answer(me)),
            Event::Timer(_) => {}
        }

        while let Some(op) = self.calls.start_next().map(|call| call.op.clone()) {
            if let Some(why) = obstacle(&op) {
                ctx.note(|| format!("{me} cannot submit this: {why}."));
                self.finish(Ret::Aborted(AbortReason::Other(why.to_owned())), ctx);
                continue;
            }

            // Persist the transaction number before using it, so that it is not reused after a crash.
            ctx.persist(|disk| disk.begun += 1);
            let group = protocol.group_for(&op);
            self.asking.round.begin([(group, Question::Run(op))]);
            ctx.note(|| {
                let server = self.asking.receivers(groups);
                if group == protocol.global() {
                    format!("{me} needs several shards, so it sends its transaction to {server} of the global group.")
                } else {
                    format!("{me} needs only one shard, so it sends its transaction straight to {server}.")
                }
            });
            protocol.ask(&self.asking, ctx.stable().begun, ctx);
        }
    }

    fn finish(&mut self, ret: Ret, ctx: &mut Ctx<'_, GlobalGroup>) {
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, ret);
        }
    }
}

impl GlobalGroup {
    pub(super) fn ask(&self, asking: &PendingRequests<Question>, txn: u32, ctx: &mut Ctx<'_, GlobalGroup>) {
        asking.send(txn, &self.groups, ctx);
        ctx.set_timer_after(Timer::Patience, self.params.patience);
    }
}
