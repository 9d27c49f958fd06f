//! A client is connected to one server. Where that one is silent or cannot help, it goes to the next, but never back in time: it says
//! how far the servers were that it has talked to.

use std::sync::Arc;

use lightcone_kit::client::{Call, Calls};
use lightcone_kit::replicated::{Index, Outcome, Request, Ret, Serial};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;

use super::messages::{Answer, Ask, Msg, Timer};
use super::op::Op;
use super::{Zab, first_server};
use crate::raft;

/// A client's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// What it was asked for.
    pub calls: Calls<Op>,
    /// What it has asked its server for, and the number of that.
    pub asked: Option<(Serial, Ask)>,
    /// How far the servers were that it has talked to.
    pub seen: Index,
}

impl Client {
    pub(super) fn new(me: NodeId, servers: usize) -> Client {
        Client { calls: Calls::new(first_server(me, servers)), asked: None, seen: Index(0) }
    }

    pub(super) fn on_op(&mut self, zab: &Zab, id: OpId, op: Op, at: Option<NodeId>, ctx: &mut Ctx<'_, Zab>) {
        self.calls.submit(Call { id, op, at });
        self.start_next(zab, ctx);
    }

    fn start_next(&mut self, zab: &Zab, ctx: &mut Ctx<'_, Zab>) {
        if self.calls.start_next().is_some() {
            self.begin(zab, ctx);
        }
    }

    /// Begins the call under way. A read may need a `sync` before it.
    fn begin(&mut self, zab: &Zab, ctx: &mut Ctx<'_, Zab>) {
        let Some(Call { id, op, .. }) = self.calls.current().cloned() else { return };
        let ask = |serial| match op {
            Op::Store(op) if !op.is_read() => {
                Ask::Write(Arc::new(Request { client: ctx.me(), serial, id, op }))
            }
            Op::Store(op) if !zab.params.sync_reads => Ask::Read(op),
            Op::Store(_) | Op::Sync => Ask::Sync,
        };
        let ask = ask(ctx.stable().serial.next());
        self.ask(zab, ask, ctx);
    }

    /// Each question has a number of its own, on disk before it is sent.
    fn ask(&mut self, zab: &Zab, ask: Ask, ctx: &mut Ctx<'_, Zab>) {
        ctx.persist(|disk| disk.serial = disk.serial.next());
        self.asked = Some((ctx.stable().serial, ask));
        self.send(zab, ctx);
    }

    fn send(&self, zab: &Zab, ctx: &mut Ctx<'_, Zab>) {
        let Some((serial, ask)) = self.asked.clone() else { return };
        ctx.send(self.calls.server(), Msg::Request { serial, ask, seen: self.seen });
        ctx.set_timer(Timer::Retry, zab.params.client_timeout, zab.params.client_timeout);
    }

    /// The next server may know more. A write keeps its number, so that it is not executed twice.
    pub(super) fn on_timeout(&mut self, zab: &Zab, ctx: &mut Ctx<'_, Zab>) {
        let Some((_, ask)) = &self.asked else { return };
        let is_write = matches!(ask, Ask::Write(_));
        self.calls.try_next_server(zab.servers);
        let next = self.calls.server();
        ctx.note(|| format!("The client connects to {next}, and asks again."));
        if is_write { self.send(zab, ctx) } else { self.begin(zab, ctx) }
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
            Answer::Done(Outcome::Done(ret)) => {
                self.seen = self.seen.max(seen);
                match (&ask, call.op) {
                    (Ask::Sync, Op::Store(op)) if from == self.calls.server() => {
                        self.ask(zab, Ask::Read(op), ctx)
                    }
                    // That server has caught up, and the client has gone elsewhere.
                    (Ask::Sync, Op::Store(_)) => {}
                    _ => self.finish(zab, call.id, ret.clone(), ctx),
                }
            }
            // It has lost its disk, and with it its count.
            Answer::Done(Outcome::Stale { latest }) => {
                ctx.persist(|disk| disk.serial = disk.serial.max(*latest));
                self.begin(zab, ctx);
            }
            Answer::Elsewhere if from == self.calls.server() => {
                let wait = zab.params.ping_interval;
                ctx.set_timer(Timer::Retry, wait, wait + wait);
            }
            Answer::Elsewhere => {}
        }
    }

    fn finish(&mut self, zab: &Zab, id: OpId, ret: Ret, ctx: &mut Ctx<'_, Zab>) {
        self.asked = None;
        self.calls.finish();
        ctx.cancel(Timer::Retry);
        ctx.reply(id, ret);
        self.start_next(zab, ctx);
    }
}

/// What a client waits for, as its inspector shows it.
pub(super) fn text(ask: &Ask) -> String {
    let text = |op: &raft::Op| op.short();
    match ask {
        Ask::Write(request) => text(&request.op),
        Ask::Read(op) => text(op),
        Ask::Sync => "sync".to_owned(),
    }
}
