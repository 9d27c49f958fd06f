//! The client (§4): numbers its requests, and finds the primary from the view in each reply.

use std::sync::Arc;

use lightcone_building_blocks::client::{Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::replicated::{ApplyResult, Op, Request, Serial};
use lightcone_sim::{Ctx, NodeId};

use super::Vr;
use super::facts::ClientFact as Fact;
use super::messages::{Msg, Timer};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    pub request: Option<Arc<Request>>,
}

impl Client {
    /// Starts with the first replica, which is the primary of view 0.
    pub(super) fn new() -> Client {
        Client { calls: Calls::new(NodeId::server(0)), request: None }
    }

    pub(super) fn on_reply(
        &mut self,
        vr: &Vr,
        view: u64,
        serial: Serial,
        outcome: &ApplyResult,
        ctx: &mut Ctx<'_, Vr>,
    ) {
        if self.request.as_ref().is_none_or(|request| request.serial != serial) {
            return ctx.report(Fact::IgnoresReply { serial });
        }

        self.calls.redirect(Some(vr.primary(view)), vr.servers);
        match outcome {
            ApplyResult::Done(ret) => {
                ctx.report(Fact::HasAnswer { primary: vr.primary(view) });
                self.request = None;
                self.answer(vr, ret.clone(), ctx);
            }
            // A client that has lost its disk learns its number from the client-table (§4.5).
            ApplyResult::Stale { latest } => {
                ctx.report(Fact::Renumbers { serial, latest: *latest });
                ctx.persist(|disk| disk.serial = disk.serial.max(*latest));
                self.begin(vr, ctx);
            }
        }
    }
}

impl Caller<Vr> for Client {
    type Config = Vr;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(vr: &Vr, _: &Ctx<'_, Vr>) -> Timeout<Timer> {
        Timeout::new(Timer::Retry, vr.params.client_timeout, Fallback::All)
    }

    fn message(&self) -> Option<Msg> {
        self.request.clone().map(Msg::Request)
    }

    /// Persists the serial before it is sent, so that it is never reused.
    fn prepare(&mut self, _: &Vr, ctx: &mut Ctx<'_, Vr>) {
        ctx.persist(|disk| disk.serial = disk.serial.next());
        self.request = self.calls.numbered(ctx.me(), ctx.stable().serial);
    }

    /// "If a client doesn't receive a timely response to a request, it re-sends the request to all replicas" (§4.1).
    fn prepare_retry(&mut self, _: &Vr, _: NodeId, ctx: &mut Ctx<'_, Vr>) {
        ctx.report(Fact::AsksAll);
    }
}
