//! The client: proposes to all acceptors, and learns from their votes.

use lightcone_kit::client::{Call, Calls};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;

use super::Fast;
use super::messages::{Msg, Timer, Votes};
use crate::paxos::messages::{Op, Ret, Value};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    pub votes: Votes,
    pub learned: Option<Value>,
}

impl Default for Client {
    fn default() -> Client {
        Client { calls: Calls::new(NodeId::server(0)), votes: Votes::default(), learned: None }
    }
}

impl Client {
    pub(super) fn on_op(&mut self, fast: &Fast, id: OpId, op: Op, ctx: &mut Ctx<'_, Fast>) {
        self.calls.submit(Call { id, op, at: None });
        if self.learned.is_some() {
            self.answer(ctx);
        } else if self.calls.start_next().is_some() {
            self.propose(fast, ctx);
        }
    }

    /// Sends the proposal to all servers. In a classic round only the coordinator needs the value, but every acceptor
    /// must know which clients to send its vote to.
    pub(super) fn propose(&self, fast: &Fast, ctx: &mut Ctx<'_, Fast>) {
        let Some(Call { op: Op::Propose(value), .. }) = self.calls.current() else { return };
        for server in ctx.servers() {
            ctx.send(server, Msg::Propose { value: value.clone() });
        }
        ctx.set_timer_after(Timer::Retry, fast.params.client_timeout);
    }

    pub(super) fn on_message(&mut self, fast: &Fast, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Fast>) {
        let chosen = match msg {
            Msg::Chosen { value } => Some(value),
            Msg::Accepted { vote } if self.learned.is_none() => {
                let same = self.votes.add(from, vote);
                (same >= fast.quorums.of(vote.round)).then_some(&vote.value)
            }
            _ => None,
        };
        if let (Some(value), None) = (chosen, &self.learned) {
            self.learned = Some(value.clone());
            self.votes = Votes::default();
            ctx.cancel(Timer::Retry);
            self.answer(ctx);
        }
    }

    fn answer(&mut self, ctx: &mut Ctx<'_, Fast>) {
        let Some(value) = self.learned.clone() else { return };
        self.calls.start_next();
        while let Some(call) = self.calls.finish() {
            ctx.reply(call.id, Ret::Chosen(value.clone()));
            self.calls.start_next();
        }
    }
}
