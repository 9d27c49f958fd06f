//! The client: numbers its requests, finds the leader, and retries until it gets a reply. The state machine uses the
//! numbers to skip duplicates.

use std::sync::Arc;

use lightcone_building_blocks::client::{Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::replicated::{ApplyResult, Op, Request};
use lightcone_sim::{Ctx, NodeId};

use super::Multi;
use super::facts::ClientFact as Fact;
use super::messages::{Answer, Msg, Reply, Timer};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    pub request: Option<Arc<Request>>,
}

impl Client {
    pub(super) fn new(me: NodeId, servers: usize) -> Client {
        let first = usize::from(me.number()) % servers.max(1);
        Client { calls: Calls::new(NodeId::server(first as u16)), request: None }
    }

    pub(super) fn on_reply(&mut self, multi: &Multi, from: NodeId, reply: &Reply, ctx: &mut Ctx<'_, Multi>) {
        if self.request.as_ref().is_none_or(|request| request.serial != reply.serial) {
            return;
        }
        match &reply.answer {
            Answer::Outcome(ApplyResult::Done(ret)) => {
                self.request = None;
                self.answer(multi, ret.clone(), ctx);
            }
            Answer::Outcome(ApplyResult::Stale { latest }) => {
                let latest = *latest;
                ctx.report(Fact::Renumbers { latest });
                ctx.persist(|disk| disk.serial = disk.serial.max(latest));
                self.begin(multi, ctx);
            }
            Answer::NotLeader { hint } if from == self.calls.server() => {
                self.follow_hint(multi, *hint, multi.params.heartbeat_interval, ctx);
            }
            Answer::NotLeader { .. } => {}
        }
    }
}

impl Caller<Multi> for Client {
    type Config = Multi;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(multi: &Multi, _: &Ctx<'_, Multi>) -> Timeout<Timer> {
        Timeout::new(Timer::Retry, multi.params.client_timeout, Fallback::SeekLeader)
    }

    fn message(&self) -> Option<Msg> {
        self.request.clone().map(Msg::Request)
    }

    /// Persists the serial before it is sent, so that it is never reused.
    fn prepare(&mut self, _: &Multi, ctx: &mut Ctx<'_, Multi>) {
        ctx.persist(|disk| disk.serial = disk.serial.next());
        self.request = self.calls.numbered(ctx.me(), ctx.stable().serial);
    }

    fn prepare_retry(&mut self, _: &Multi, _: NodeId, ctx: &mut Ctx<'_, Multi>) {
        ctx.report(Fact::Retries { next: self.calls.server() });
    }
}
