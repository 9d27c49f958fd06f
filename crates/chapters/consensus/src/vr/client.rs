//! A client (§4): numbers its requests, remembers the view, and so knows whom to ask.

use std::sync::Arc;

use lightcone_kit::client::{Call, Calls};
use lightcone_kit::replicated::{Op, Outcome, Request, Serial};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;

use super::Vr;
use super::messages::{Msg, Timer};

/// A client's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// What it was asked for.
    pub calls: Calls<Op>,
    /// The request under way.
    pub request: Option<Arc<Request>>,
}

impl Client {
    /// The first view belongs to the first replica.
    pub(super) fn new() -> Client {
        Client { calls: Calls::new(NodeId::server(0)), request: None }
    }

    pub(super) fn on_op(&mut self, vr: &Vr, id: OpId, op: Op, at: Option<NodeId>, ctx: &mut Ctx<'_, Vr>) {
        self.calls.submit(Call { id, op, at });
        self.start_next(vr, ctx);
    }

    fn start_next(&mut self, vr: &Vr, ctx: &mut Ctx<'_, Vr>) {
        if let Some(call) = self.calls.start_next() {
            let (id, op) = (call.id, call.op.clone());
            self.number_and_send(vr, id, op, ctx);
        }
    }

    /// The number is on disk before it is sent, so that it is never used twice.
    fn number_and_send(&mut self, vr: &Vr, id: OpId, op: Op, ctx: &mut Ctx<'_, Vr>) {
        ctx.persist(|disk| disk.serial = disk.serial.next());
        let request = Arc::new(Request { client: ctx.me(), serial: ctx.stable().serial, id, op });
        self.request = Some(request.clone());
        ctx.send(self.calls.server(), Msg::Request(request));
        ctx.set_timer(Timer::Retry, vr.params.client_timeout, vr.params.client_timeout);
    }

    /// "If a client doesn't receive a timely response to a request, it re-sends the request to all replicas" (§4.1).
    pub(super) fn on_timeout(&mut self, vr: &Vr, ctx: &mut Ctx<'_, Vr>) {
        let Some(request) = self.request.clone() else { return };
        ctx.note(|| {
            "No answer: there may be another primary. The request goes to all replicas (§4.1).".to_owned()
        });
        for server in ctx.servers() {
            ctx.send(server, Msg::Request(request.clone()));
        }
        ctx.set_timer(Timer::Retry, vr.params.client_timeout, vr.params.client_timeout);
    }

    pub(super) fn on_reply(
        &mut self,
        vr: &Vr,
        view: u64,
        serial: Serial,
        outcome: &Outcome,
        ctx: &mut Ctx<'_, Vr>,
    ) {
        let Some(request) = self.request.clone().filter(|request| request.serial == serial) else { return };
        self.calls.redirect(Some(vr.primary(view)), vr.servers);
        match outcome {
            Outcome::Done(ret) => {
                self.request = None;
                self.calls.finish();
                ctx.cancel(Timer::Retry);
                ctx.reply(request.id, ret.clone());
                self.start_next(vr, ctx);
            }
            // A client that has lost its disk learns its number from the client-table (§4.5).
            Outcome::Stale { latest } => {
                ctx.persist(|disk| disk.serial = disk.serial.max(*latest));
                self.number_and_send(vr, request.id, request.op.clone(), ctx);
            }
        }
    }
}
