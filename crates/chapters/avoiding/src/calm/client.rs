//! The client submits one fact at a time and retries until a server replies.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::View;
use lightcone_sim::{Ctx, Event, NodeId};

use super::program::{Fact, Op, Program};
use super::server::Disk;
use super::{Calm, Msg, Name, Params, Ret, Timer};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    calls: Calls<Op>,
    /// Set after a restart, while the client resends its last fact, which may not have reached a server.
    catches_up: bool,
}

impl Client {
    pub(super) fn new(params: &Params, ctx: &mut Ctx<'_, Calm>) -> Client {
        let servers = ctx.server_count().max(1) as u16;
        let server = NodeId::server(ctx.me().number() % servers);
        let client = Client { calls: Calls::new(server), catches_up: !ctx.stable().told.is_empty() };
        client.ask(params, ctx);
        client
    }

    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Calm>, ctx: &mut Ctx<'_, Calm>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, at } => {
                ctx.note(|| format!("{me} makes one call at a time, and repeats it until a server answers."));
                self.calls.submit(Call { id, op, at: at.filter(|node| !node.is_client()) });
                self.start_next(params, ctx);
            }
            Event::Timer(Timer::Resend) => {
                ctx.note(|| format!("{me} has no answer, and asks the same server again."));
                self.ask(params, ctx);
            }
            Event::Message { msg: Msg::Answer(name, ret), .. } if *name == self.waits_for(ctx) => {
                ctx.note(|| match ret {
                    Ret::Refused(why) => format!("The server refuses {me}'s fact: {why}."),
                    _ => format!("One server has {me}'s fact on disk. The others may not have it yet."),
                });
                self.finish(ret.clone(), params, ctx);
            }
            Event::Message { msg: Msg::Concluded(id, ret), .. } if self.reading() == Some(*id) => {
                ctx.note(|| format!("{me}'s read returns what one server has concluded so far."));
                self.finish(ret.clone(), params, ctx);
            }
            Event::Message { .. } => ctx.note(|| format!("{me} ignores the answer: that call is over.")),
        }
    }

    /// Returns the name of the fact in flight, or `None` if the client is reading or idle.
    fn waits_for(&self, ctx: &Ctx<'_, Calm>) -> Option<Name> {
        let tells = self.catches_up || self.calls.current().is_some_and(|call| call.op != Op::Read);
        tells.then(|| (ctx.me(), ctx.stable().told.len() as u32))
    }

    fn start_next(&mut self, params: &Params, ctx: &mut Ctx<'_, Calm>) {
        if self.catches_up {
            return;
        }
        let Some(call) = self.calls.start_next() else { return };
        if let Op::Tell(fact) = &call.op {
            if ctx.stable().told.last() == Some(&Fact::Seal) {
                let ret = Ret::Refused("it has promised that it has no more facts".into());
                return self.finish(ret, params, ctx);
            }
            // Persist the fact before sending it, so that its sequence number is never reused.
            ctx.persist(|disk| disk.told.push_back(fact.clone()));
        }
        self.ask(params, ctx);
    }

    fn ask(&self, params: &Params, ctx: &mut Ctx<'_, Calm>) {
        let (server, msg) = match (self.waits_for(ctx), ctx.stable().told.last()) {
            (Some(name), Some(fact)) => {
                // With coordination, one server decides on all withdrawals.
                let is_decided = matches!(fact, Fact::Money(money) if *money < 0);
                let at_one = params.coordinate && params.program == Program::Balance && is_decided;
                let server = if at_one { NodeId::server(0) } else { self.calls.server() };
                (server, Msg::Tell(name, fact.clone()))
            }
            _ => match self.reading() {
                Some(id) => (self.calls.server(), Msg::Read(id)),
                None => return,
            },
        };
        ctx.send(server, msg);
        ctx.set_timer_after(Timer::Resend, params.resend);
    }

    fn finish(&mut self, ret: Ret, params: &Params, ctx: &mut Ctx<'_, Calm>) {
        self.catches_up = false;
        ctx.cancel(Timer::Resend);
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, ret);
        }
        self.start_next(params, ctx);
    }

    pub(super) fn view(&self, disk: &Disk) -> View {
        let call = self.calls.current().map(|call| &call.op).text_or("none");
        View::default().field("call", call).durable("facts told", disk.told.len())
    }

    fn reading(&self) -> Option<OpId> {
        self.calls.current().filter(|call| call.op == Op::Read).map(|call| call.id)
    }
}
