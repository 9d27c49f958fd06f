//! A client: numbers its requests, looks for the leader, and asks again until it is answered. The state machine executes nothing
//! twice.

use std::sync::Arc;

use lightcone_kit::client::{Call, Calls};
use lightcone_kit::replicated::{Op, Outcome, Request};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;

use super::Multi;
use super::messages::{Answer, Msg, Reply, Timer};

/// A client's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// What it was asked for.
    pub calls: Calls<Op>,
    /// The request under way.
    pub request: Option<Arc<Request>>,
}

impl Client {
    pub(super) fn new(me: NodeId, servers: usize) -> Client {
        let first = usize::from(me.number()) % servers.max(1);
        Client { calls: Calls::new(NodeId::server(first as u16)), request: None }
    }

    pub(super) fn on_op(
        &mut self,
        multi: &Multi,
        id: OpId,
        op: Op,
        at: Option<NodeId>,
        ctx: &mut Ctx<'_, Multi>,
    ) {
        self.calls.submit(Call { id, op, at });
        self.start_next(multi, ctx);
    }

    fn start_next(&mut self, multi: &Multi, ctx: &mut Ctx<'_, Multi>) {
        if let Some(call) = self.calls.start_next() {
            let (id, op) = (call.id, call.op.clone());
            self.number_and_send(multi, id, op, ctx);
        }
    }

    /// The number is on disk before it is sent, so that it is never used twice.
    fn number_and_send(&mut self, multi: &Multi, id: OpId, op: Op, ctx: &mut Ctx<'_, Multi>) {
        ctx.persist(|disk| disk.serial = disk.serial.next());
        self.request = Some(Arc::new(Request { client: ctx.me(), serial: ctx.stable().serial, id, op }));
        self.send(multi, ctx);
    }

    fn send(&self, multi: &Multi, ctx: &mut Ctx<'_, Multi>) {
        let Some(request) = self.request.clone() else { return };
        let patience = multi.params.client_timeout;
        ctx.send(self.calls.server(), Msg::Request(request));
        ctx.set_timer(Timer::Retry, patience, patience);
    }

    /// No answer, or nobody leads: the next server may know more.
    pub(super) fn on_timeout(&mut self, multi: &Multi, ctx: &mut Ctx<'_, Multi>) {
        if self.request.is_some() {
            self.calls.try_next_server(multi.servers);
            let next = self.calls.server();
            ctx.note(|| {
                format!("The same request goes to {next}. Its number keeps it from being executed twice.")
            });
            self.send(multi, ctx);
        }
    }

    pub(super) fn on_reply(&mut self, multi: &Multi, from: NodeId, reply: &Reply, ctx: &mut Ctx<'_, Multi>) {
        let Some(request) = self.request.clone().filter(|request| request.serial == reply.serial) else {
            return;
        };
        match &reply.answer {
            Answer::Outcome(Outcome::Done(ret)) => {
                self.request = None;
                self.calls.finish();
                ctx.cancel(Timer::Retry);
                ctx.reply(request.id, ret.clone());
                self.start_next(multi, ctx);
            }
            Answer::Outcome(Outcome::Stale { latest }) => {
                let latest = *latest;
                ctx.note(|| {
                    format!(
                        "The client has forgotten its request number. It goes on after {latest}, the last one executed."
                    )
                });
                ctx.persist(|disk| disk.serial = disk.serial.max(latest));
                self.number_and_send(multi, request.id, request.op.clone(), ctx);
            }
            Answer::NotLeader { hint } if from == self.calls.server() => {
                if self.calls.redirect(*hint, multi.servers) {
                    self.send(multi, ctx);
                } else {
                    let wait = multi.params.heartbeat_interval;
                    ctx.set_timer(Timer::Retry, wait, wait + wait);
                }
            }
            Answer::NotLeader { .. } => {}
        }
    }
}
