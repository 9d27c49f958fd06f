//! The client: proposes to all acceptors, and learns from their votes.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, NodeId};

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
        let me = ctx.me();
        self.calls.submit(Call { id, op, at: None });
        if let Some(value) = &self.learned {
            ctx.note(|| format!("{me} has already learned {value}, and a choice never changes."));
            self.answer(ctx);
        } else if self.calls.start_next().is_some() {
            ctx.note(|| format!("{me} sends its proposal straight to all acceptors."));
            self.propose(fast, ctx);
        } else {
            ctx.note(|| format!("{me} still waits for the answer to its earlier proposal."));
        }
    }

    pub(super) fn on_timeout(&self, fast: &Fast, ctx: &mut Ctx<'_, Fast>) {
        let me = ctx.me();
        ctx.note(|| format!("{me} has learned no value in time, and sends its proposal again."));
        self.propose(fast, ctx);
    }

    /// Sends the proposal to all servers. In a classic round only the coordinator needs the value, but every acceptor
    /// must know which clients to send its vote to.
    fn propose(&self, fast: &Fast, ctx: &mut Ctx<'_, Fast>) {
        let Some(Call { op: Op::Propose(value), .. }) = self.calls.current() else { return };
        for server in ctx.servers() {
            ctx.send(server, Msg::Propose { value: value.clone() });
        }
        ctx.set_timer_after(Timer::Retry, fast.params.client_timeout);
    }

    pub(super) fn on_message(&mut self, fast: &Fast, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Fast>) {
        let me = ctx.me();
        if let Some(value) = &self.learned {
            return ctx.note(|| format!("{me} has already learned {value}."));
        }

        let value = match msg {
            Msg::Chosen { value } => {
                ctx.note(|| format!("{me} learns {value} from {from}, which knows the outcome."));
                value
            }
            Msg::Accepted { vote } => {
                let same = self.votes.add(from, vote);
                if same < fast.quorums.of(vote.round) {
                    return fast.declare_counted(vote, &self.votes, ctx);
                }
                fast.declare_chosen(vote, same, ctx);
                &vote.value
            }
            _ => return,
        };

        self.learned = Some(value.clone());
        self.votes = Votes::default();
        ctx.cancel(Timer::Retry);
        self.answer(ctx);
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
