//! The client: uses one server, and moves to the next after a timeout or a refusal. Each request carries the highest
//! index that the client has seen, so that a lagging server does not return older state.

use std::sync::Arc;

use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::replicated::{self, ApplyResult, Index, Request, Serial};
use lightcone_sim::{Ctx, NodeId};

use super::messages::{Answer, ClientRequest, Msg, Timer};
use super::op::Op;
use super::{Zab, first_server};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    pub asked: Option<(Serial, ClientRequest)>,
    /// The highest delivered index reported in a successful reply.
    pub seen: Index,
}

impl Client {
    pub(super) fn new(me: NodeId, servers: usize) -> Client {
        Client { calls: Calls::new(first_server(me, servers)), asked: None, seen: Index(0) }
    }

    /// Makes `ask` the current request, with a new serial that is persisted before it is sent.
    fn number(&mut self, ask: ClientRequest, ctx: &mut Ctx<'_, Zab>) {
        ctx.persist(|disk| disk.serial = disk.serial.next());
        self.asked = Some((ctx.stable().serial, ask));
    }

    pub(super) fn on_reply(
        &mut self,
        zab: &Zab,
        from: NodeId,
        serial: Serial,
        answer: &Answer,
        seen: Index,
        ctx: &mut Ctx<'_, Zab>,
    ) {
        let me = ctx.me();
        let Some((_, ask)) = self.asked.clone().filter(|(asked, _)| *asked == serial) else {
            return ctx.note(|| format!("{me} ignores it: request {serial} is over."));
        };
        let Some(call) = self.calls.current().cloned() else { return };

        match answer {
            Answer::Done(ApplyResult::Done(ret)) => {
                self.seen = self.seen.max(seen);
                match (&ask, call.op) {
                    (ClientRequest::Sync, Op::Store(op)) if from == self.calls.server() => {
                        ctx.note(|| format!("{from} has synced, so {me} sends it the read."));
                        self.number(ClientRequest::Read(op), ctx);
                        self.send(zab, ctx);
                    }
                    // Ignore a `sync` reply from a server that the client has since left.
                    (ClientRequest::Sync, Op::Store(_)) => {
                        ctx.note(|| format!("{me} ignores it: it has left {from}."))
                    }
                    _ => {
                        ctx.note(|| {
                            format!(
                                "{me} has its answer, and has seen the history up to number {}.",
                                self.seen
                            )
                        });
                        self.asked = None;
                        self.answer(zab, ret.clone(), ctx);
                    }
                }
            }
            // This client lost its disk and reused a serial. Retry with a higher one.
            Answer::Done(ApplyResult::Stale { latest }) => {
                ctx.note(|| {
                    format!("{me} has used number {serial} before, and asks again with one above {latest}.")
                });
                ctx.persist(|disk| disk.serial = disk.serial.max(*latest));
                self.begin(zab, ctx);
            }
            Answer::Elsewhere if from == self.calls.server() => {
                ctx.note(|| format!("{me} waits a moment, and then tries the next server."));
                self.retry_soon(zab, zab.params.ping_interval, ctx);
            }
            Answer::Elsewhere => ctx.note(|| format!("{me} ignores it: it has left {from}.")),
        }
    }
}

impl Caller<Zab> for Client {
    type Config = Zab;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(zab: &Zab, _: &Ctx<'_, Zab>) -> Timeout<Timer> {
        Timeout::new(Timer::Retry, zab.params.client_timeout, Fallback::Next(zab.servers))
    }

    fn message(&self) -> Option<Msg> {
        self.asked.clone().map(|(serial, ask)| Msg::Request { serial, ask, seen: self.seen })
    }

    fn prepare(&mut self, zab: &Zab, ctx: &mut Ctx<'_, Zab>) {
        let Some(Call { id, op, .. }) = self.calls.current().cloned() else { return };
        let ask = |serial| match op {
            Op::Store(op) if !op.is_read() => {
                ClientRequest::Write(Arc::new(Request { client: ctx.me(), serial, id, op }))
            }
            Op::Store(op) if !zab.params.sync_reads => ClientRequest::Read(op),
            Op::Store(_) | Op::Sync => ClientRequest::Sync,
        };
        let ask = ask(ctx.stable().serial.next());
        self.number(ask, ctx);
    }

    /// A write keeps its serial, so that it is not executed twice. Other requests start over.
    fn prepare_retry(&mut self, zab: &Zab, _: NodeId, ctx: &mut Ctx<'_, Zab>) {
        let next = self.calls.server();
        let me = ctx.me();
        ctx.note(|| format!("{me} connects to {next}, and asks again."));
        if !matches!(self.asked, Some((_, ClientRequest::Write(_)))) {
            self.prepare(zab, ctx);
        }
    }
}

pub(super) fn text(ask: &ClientRequest) -> String {
    let text = |op: &replicated::Op| op.short();
    match ask {
        ClientRequest::Write(request) => text(&request.op),
        ClientRequest::Read(op) => text(op),
        ClientRequest::Sync => "sync".to_owned(),
    }
}
