//! A client is connected to one server. Where that one is silent or cannot help, it goes to the next, but never back in time: it says
//! how far the servers were that it has talked to.

use std::sync::Arc;

use lightcone_kit::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_kit::replicated::{ApplyResult, Index, Request, Serial};
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::Ctx;

use super::messages::{Answer, ClientRequest, Msg, Timer};
use super::op::Op;
use super::{Zab, first_server};
use crate::raft;

/// A client's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// What it was asked for.
    pub calls: Calls<Op>,
    /// What it has asked its server for, and the number of that.
    pub asked: Option<(Serial, ClientRequest)>,
    /// How far the servers were that it has talked to.
    pub seen: Index,
}

impl Client {
    pub(super) fn new(me: NodeId, servers: usize) -> Client {
        Client { calls: Calls::new(first_server(me, servers)), asked: None, seen: Index(0) }
    }

    /// Each question has a number of its own, on disk before it is sent.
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
        let Some((_, ask)) = self.asked.clone().filter(|(asked, _)| *asked == serial) else { return };
        let Some(call) = self.calls.current().cloned() else { return };
        match answer {
            Answer::Done(ApplyResult::Done(ret)) => {
                self.seen = self.seen.max(seen);
                match (&ask, call.op) {
                    (ClientRequest::Sync, Op::Store(op)) if from == self.calls.server() => {
                        self.number(ClientRequest::Read(op), ctx);
                        self.send(zab, ctx);
                    }
                    // That server has caught up, and the client has gone elsewhere.
                    (ClientRequest::Sync, Op::Store(_)) => {}
                    _ => {
                        self.asked = None;
                        self.answer(zab, ret.clone(), ctx);
                    }
                }
            }
            // It has lost its disk, and with it its count.
            Answer::Done(ApplyResult::Stale { latest }) => {
                ctx.persist(|disk| disk.serial = disk.serial.max(*latest));
                self.begin(zab, ctx);
            }
            Answer::Elsewhere if from == self.calls.server() => {
                self.retry_soon(zab, zab.params.ping_interval, ctx);
            }
            Answer::Elsewhere => {}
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

    /// A read may need a `sync` before it.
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

    /// A write keeps its number, so that it is not executed twice.
    fn prepare_retry(&mut self, zab: &Zab, _: NodeId, ctx: &mut Ctx<'_, Zab>) {
        let next = self.calls.server();
        ctx.note(|| format!("The client connects to {next}, and asks again."));
        if !matches!(self.asked, Some((_, ClientRequest::Write(_)))) {
            self.prepare(zab, ctx);
        }
    }
}

/// What a client waits for, as its inspector shows it.
pub(super) fn text(ask: &ClientRequest) -> String {
    let text = |op: &raft::Op| op.short();
    match ask {
        ClientRequest::Write(request) => text(&request.op),
        ClientRequest::Read(op) => text(op),
        ClientRequest::Sync => "sync".to_owned(),
    }
}
