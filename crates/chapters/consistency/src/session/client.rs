//! A client's session: its read and write sets, and its choice of server.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::register::{Op, PATIENCE, Ret};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::View;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use super::database::{Vector, Wid, in_words, join, last_writes};
use super::{Msg, Params, RequestId, Session, Timer};

/// The delay before retrying when all servers were behind.
const PAUSE: Ns = Ns::ms(50);

/// A session. Its state is volatile, so a crash ends it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    calls: Calls<Op>,
    /// The number of attempts for the current call, and whether the last one is in flight.
    asked: (u32, bool),
    pub(super) read: Vector,
    pub(super) written: Vector,
    /// The number of completed operations, and the last one. Only the monitors use this.
    pub(super) done: (u32, Option<CompletedOp>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct CompletedOp {
    pub op: Op,
    pub server: NodeId,
    /// The server's version vector before the operation.
    pub had: Vector,
}

impl Client {
    pub(super) fn boot(ctx: &Ctx<'_, Session>) -> Client {
        let own = NodeId::server(ctx.me().number() % ctx.server_count().max(1) as u16);
        Client {
            calls: Calls::new(own),
            asked: (0, false),
            read: Map::new(),
            written: Map::new(),
            done: (0, None),
        }
    }

    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Session>, ctx: &mut Ctx<'_, Session>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, at } => {
                let any = NodeId::server(ctx.pick(ctx.server_count() as u64) as u16);
                let at = at.filter(|node| !node.is_client()).or((!params.stick).then_some(any));
                if self.calls.current().is_some() {
                    ctx.note(|| format!("{me} queues this call until its previous one has ended."));
                }
                self.calls.submit(Call { id, op, at });
                self.next(params, ctx);
            }
            Event::Message { from, msg: Msg::Done(which, ret, wid, had) } if self.is_open(*which) => {
                self.on_done(*wid, from, had);
                ctx.note(|| {
                    format!(
                        "{me} updates its session: it has read {}, and has written {}.",
                        last_writes(&self.read),
                        last_writes(&self.written)
                    )
                });
                self.finish(params, ret.clone(), ctx);
            }
            Event::Message { from, msg: Msg::Behind(which) } if self.is_open(*which) => {
                self.on_behind(params, from, ctx);
            }
            Event::Message { .. } => {
                ctx.note(|| format!("{me} ignores this answer: it no longer waits for it."))
            }
            Event::Timer(Timer::Again) => self.ask(params, ctx),
            Event::Timer(_) => {
                let is_waiting = self.asked.1;
                ctx.note(|| match is_waiting {
                    true => format!(
                        "{me} gives up without an answer, and does not know whether its call took effect."
                    ),
                    false => {
                        format!("{me} gives up: no server has had all the writes that its session needs.")
                    }
                });
                let refused = Ret::Refused("no server has all that I have seen".into());
                self.finish(params, if is_waiting { Ret::NoAnswer } else { refused }, ctx);
            }
        }
    }

    fn is_open(&self, (id, question): RequestId) -> bool {
        self.asked == (question, true) && self.calls.current().is_some_and(|call| call.id == id)
    }

    fn next(&mut self, params: &Params, ctx: &mut Ctx<'_, Session>) {
        if self.calls.start_next().is_some() {
            self.asked = (0, false);
            ctx.set_timer_after(Timer::Patience, PATIENCE);
            self.ask(params, ctx);
        }
    }

    fn ask(&mut self, params: &Params, ctx: &mut Ctx<'_, Session>) {
        let Some(Call { id, op, .. }) = self.calls.current() else { return };
        let (reads, writes) = match op {
            Op::Get(_) => (params.monotonic_reads, params.read_your_writes),
            Op::Put(..) => (params.writes_follow_reads, params.monotonic_writes),
        };
        let mut needs = Map::new();
        for (vector, _) in [(&self.read, reads), (&self.written, writes)].iter().filter(|(_, is_on)| *is_on) {
            join(&mut needs, vector);
        }

        let me = ctx.me();
        let server = self.calls.server();
        ctx.note(|| match needs.is_empty() {
            true => format!("{me} asks {server}, and requires no earlier write there."),
            false => format!("{me} asks {server}, which may answer only if it has {}.", last_writes(&needs)),
        });
        self.asked = (self.asked.0 + 1, true);
        ctx.send(server, Msg::Ask((*id, self.asked.0), op.clone(), needs));
    }

    fn on_behind(&mut self, params: &Params, from: NodeId, ctx: &mut Ctx<'_, Session>) {
        let me = ctx.me();
        let servers = ctx.server_count();
        self.calls.try_next_server(servers);
        self.asked.1 = false;
        if self.asked.0.is_multiple_of(servers as u32) {
            ctx.note(|| {
                format!("No server has all the writes that {me}'s session needs: {me} waits, and asks again.")
            });
            return ctx.set_timer_after(Timer::Again, PAUSE);
        }
        ctx.note(|| format!("{from} is behind {me}'s session, so {me} asks {}.", self.calls.server()));
        self.ask(params, ctx);
    }

    fn on_done(&mut self, wid: Option<Wid>, server: NodeId, had: &Vector) {
        let Some(call) = self.calls.current() else { return };
        let vector = if matches!(call.op, Op::Get(_)) { &mut self.read } else { &mut self.written };
        if let Some(wid) = wid {
            let count = vector.or_default(wid.server);
            *count = wid.number.max(*count);
        }
        self.done = (self.done.0 + 1, Some(CompletedOp { op: call.op.clone(), server, had: had.clone() }));
    }

    fn finish(&mut self, params: &Params, ret: Ret, ctx: &mut Ctx<'_, Session>) {
        let Some(call) = self.calls.finish() else { return };
        ctx.cancel(Timer::Patience);
        ctx.cancel(Timer::Again);
        ctx.reply(call.id, ret);
        self.next(params, ctx);
    }

    pub(super) fn view(&self) -> View {
        View::default()
            .field("asks", self.calls.server())
            .field("call", self.calls.current().map(|call| &call.op).text_or("none"))
            .field("waiting calls", self.calls.waiting())
            .field("has read", in_words(&self.read))
            .field("has written", in_words(&self.written))
    }
}
