//! The client submits a whole transaction and waits for the result.

use lightcone_kit::client::{Call, Calls};
use lightcone_kit::txn::language::{self, Op};
use lightcone_kit::txn::outcome::{AbortReason, Ret};
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::{Ctx, Event};

use super::schedule::obstacle;
use super::server::{Answer, Question};
use super::{Calvin, Timer};
use crate::groups::asking::{GroupMsg, PendingRequests};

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
        let (groups, begun) = (&self.calvin.groups, self.ctx.stable().begun);
        match event {
            Event::Op { id, op, at } => {
                self.client.calls.submit(Call { id, op, at });
                self.start_next();
            }
            Event::Message { msg: GroupMsg::Answer(call, Answer(ret)), .. } => {
                if call.txn == begun && self.client.asking.round.close(call).is_some() {
                    self.ctx.cancel(Timer::Patience);
                    self.end(ret.clone());
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(call, leader), .. } if call.txn == begun => {
                self.client.asking.redirect(call, *leader, groups, self.ctx);
            }
            Event::Timer(Timer::Patience) => {
                // Retry at every server of the group: any that has run the transaction can answer.
                for (call, group, question) in self.client.asking.round.open(self.ctx.me(), begun) {
                    for server in groups.members(group) {
                        self.ctx.send(server, GroupMsg::Ask(call, question.clone()));
                    }
                }
                self.wait();
            }
            Event::Message { .. } | Event::Timer(_) => {}
        }
    }

    fn start_next(&mut self) {
        let Some(call) = self.client.calls.start_next() else { return };
        let op = call.op.clone();
        if let Some(why) = obstacle(&op) {
            return self.end(Ret::Aborted(AbortReason::Other(why.to_owned())));
        }
        let Some(group) = self.calvin.sequencer(self.ctx.me(), &op) else {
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
