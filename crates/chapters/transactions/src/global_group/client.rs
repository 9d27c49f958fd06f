//! A client sends its whole transaction to one shard, or to the global group.

use lightcone_kit::client::{Call, Calls};
use lightcone_kit::txn::language::Op;
use lightcone_kit::txn::outcome::{AbortReason, Ret};
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::{Ctx, Event};

use super::server::{Answer, Question};
use super::{GlobalGroup, Timer};
use crate::calvin::schedule::obstacle;
use crate::groups::asking::{GroupMsg, PendingRequests};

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
        let (groups, begun) = (&protocol.groups, ctx.stable().begun);
        match event {
            Event::Op { id, op, at } => self.calls.submit(Call { id, op, at }),
            Event::Message { from, msg: GroupMsg::Answer(call, Answer::Done(ret)) } => {
                if call.txn == begun && self.asking.round.close(call).is_some() {
                    self.asking.leaders.learn(from, groups);
                    ctx.cancel(Timer::Patience);
                    self.finish(ret.clone(), ctx);
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(call, leader), .. } if call.txn == begun => {
                self.asking.redirect(call, *leader, groups, ctx);
            }
            Event::Timer(Timer::Patience) => {
                self.asking.doubt(groups);
                protocol.ask(&self.asking, begun, ctx);
            }
            Event::Message { .. } | Event::Timer(_) => {}
        }
        while let Some(op) = self.calls.start_next().map(|call| call.op.clone()) {
            if let Some(why) = obstacle(&op) {
                self.finish(Ret::Aborted(AbortReason::Other(why.to_owned())), ctx);
                continue;
            }
            // Persist the transaction number before using it, so that it is not reused after a crash.
            ctx.persist(|disk| disk.begun += 1);
            self.asking.round.begin([(protocol.group_for(&op), Question::Run(op))]);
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
