//! The client: tracks the dependencies of its next write.

use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::register::{Op, PATIENCE, Ret};
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, Event, NodeId};

use super::describe::listed;
use super::{Causal, Context, Msg, Params, Timer, WriteId};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    /// The client's last write and the writes that it has read since. These imply all its other dependencies.
    pub context: Context,
    /// The replica that this client contacted last.
    pub home: NodeId,
}

impl Client {
    pub(super) fn boot(ctx: &Ctx<'_, Causal>) -> Client {
        let home = NodeId::server(ctx.me().number() % ctx.server_count().max(1) as u16);
        Client { calls: Calls::new(home), context: Context::new(), home }
    }

    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Causal>, ctx: &mut Ctx<'_, Causal>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, at } => {
                self.submit_call(params, Call { id, op, at: at.filter(|node| !node.is_client()) }, ctx);
            }
            Event::Message { msg: Msg::Answer(id, ret, write), .. } if self.waits_for(*id) => {
                if let Some(write) = *write {
                    self.depend_on(write);
                }
                ctx.note(|| {
                    format!("{me} has its answer. Its causal context holds {}.", listed(&self.context))
                });
                self.answer(params, ret.clone(), ctx);
            }
            Event::Message { .. } => {
                ctx.note(|| format!("{me} ignores this answer: it no longer waits for it."))
            }
            Event::Timer(_) => {
                ctx.note(|| {
                    format!(
                        "{me} gives up without an answer, and does not know whether its call took effect."
                    )
                });
                self.give_up(params, Ret::NoAnswer, ctx);
            }
        }
    }

    fn waits_for(&self, id: OpId) -> bool {
        self.calls.current().is_some_and(|call| call.id == id)
    }

    fn depend_on(&mut self, write: WriteId) {
        let Some(Call { op, .. }) = self.calls.current() else { return };
        if let Op::Put(..) = op {
            self.context = Context::new(); // The write depends on the whole earlier context.
        }
        self.context.insert(write, op.key().clone());
    }
}

impl Caller<Causal> for Client {
    type Config = Params;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(_: &Params, _: &Ctx<'_, Causal>) -> Timeout<Timer> {
        Timeout::new(Timer::Patience, PATIENCE, Fallback::Same)
    }

    fn message(&self) -> Option<Msg> {
        self.calls.current().map(|call| Msg::Ask(call.id, call.op.clone(), self.context.clone()))
    }

    fn prepare(&mut self, params: &Params, ctx: &mut Ctx<'_, Causal>) {
        let me = ctx.me();
        let server = self.calls.server();
        if server != self.home && !params.context {
            ctx.note(|| format!("{me} moves to {server}, and leaves its context behind."));
            self.context = Context::new();
        }
        self.home = server;
    }
}
