//! The client: submits a value, and waits to learn the chosen one.

use lightcone_building_blocks::client::{Caller, Calls, Fallback, Timeout};
use lightcone_sim::{Ctx, NodeId};

use super::Paxos;
use super::messages::{Msg, Op, Ret, Timer, Value};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
}

impl Client {
    /// Clients start with different servers, so that several proposers become active.
    pub(super) fn new(paxos: &Paxos, me: NodeId) -> Client {
        Client { calls: Calls::new(NodeId::server(me.number() % paxos.proposers.end)) }
    }

    /// Only one value is ever chosen, so any `Chosen` message answers the current call.
    pub(super) fn on_chosen(&mut self, paxos: &Paxos, value: &Value, ctx: &mut Ctx<'_, Paxos>) {
        self.answer(paxos, Ret::Chosen(value.clone()), ctx);
    }
}

impl Caller<Paxos> for Client {
    type Config = Paxos;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(paxos: &Paxos, _: &Ctx<'_, Paxos>) -> Timeout<Timer> {
        Timeout::new(Timer::Resend, paxos.params.client_timeout, Fallback::Next(paxos.proposers.end.into()))
            .with_jitter()
    }

    fn message(&self) -> Option<Msg> {
        let Op::Propose(value) = &self.calls.current()?.op;
        Some(Msg::Request { value: value.clone() })
    }

    fn prepare_retry(&mut self, _: &Paxos, silent: NodeId, ctx: &mut Ctx<'_, Paxos>) {
        ctx.note(|| {
            format!("{silent} has not answered: I ask {}. Asking twice does no harm.", self.calls.server())
        });
    }
}
