//! The client: sends its command to all acceptors, and learns from their histories.

use std::sync::Arc;

use lightcone_kit::client::{Call, Calls};
use lightcone_kit::replicated::{ApplyResult, Op, Request, Serial};
use lightcone_kit::synod::Ballot;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::Map;

use super::Generalized;
use super::history::{History, Sequence, answer, is_same};
use super::messages::{Accepted, Msg, Timer};

/// A client's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// What it was asked for.
    pub calls: Calls<Op>,
    /// The command under way.
    pub request: Option<Arc<Request>>,
    /// What acceptors have accepted, by ballot, since it sent the command.
    pub heard: Map<Ballot, Map<NodeId, History>>,
    /// What it learned last: its command, with all that must come before it.
    pub learned: Sequence,
}

impl Client {
    /// Each client would ask another server to lead, so that they do not all ask one that is down.
    pub(super) fn new(me: NodeId, servers: usize) -> Client {
        let first = NodeId::server((usize::from(me.number()) % servers.max(1)) as u16);
        Client { calls: Calls::new(first), request: None, heard: Map::new(), learned: Sequence::new() }
    }

    pub(super) fn on_op(&mut self, protocol: &Generalized, id: OpId, op: Op, ctx: &mut Ctx<'_, Generalized>) {
        self.calls.submit(Call { id, op, at: None });
        self.start_next(protocol, ctx);
    }

    /// The number is on disk before it is sent, so that it is never used twice.
    fn start_next(&mut self, protocol: &Generalized, ctx: &mut Ctx<'_, Generalized>) {
        let Some(Call { id, op, .. }) = self.calls.start_next().cloned() else { return };
        ctx.persist(|disk| disk.last = disk.last.saturating_add(1));
        let serial = Serial(u64::from(ctx.stable().last));
        self.request = Some(Arc::new(Request { client: ctx.me(), serial, id, op }));
        self.heard = Map::new();
        self.send(protocol, None, ctx);
    }

    fn send(&self, protocol: &Generalized, leader: Option<NodeId>, ctx: &mut Ctx<'_, Generalized>) {
        let Some(request) = &self.request else { return };
        for server in ctx.servers() {
            ctx.send(server, Msg::Propose { request: request.clone(), lead: leader == Some(server) });
        }
        let patience = protocol.params.client_timeout;
        ctx.set_timer(Timer, patience, patience + patience);
    }

    /// No answer: somebody must begin a ballot.
    pub(super) fn on_timeout(&mut self, protocol: &Generalized, ctx: &mut Ctx<'_, Generalized>) {
        let me = ctx.me();
        let leader = self.calls.server();
        self.calls.try_next_server(protocol.quorums.acceptors);
        ctx.note(|| {
            format!("{me} has no answer. It sends the command again, and asks {leader} to begin a ballot.")
        });
        self.send(protocol, Some(leader), ctx);
    }

    /// A command is chosen once a quorum agrees on all up to it. What comes before it says what it returns.
    pub(super) fn on_accepted(
        &mut self,
        protocol: &Generalized,
        from: NodeId,
        accepted: &Accepted,
        ctx: &mut Ctx<'_, Generalized>,
    ) {
        let Some(request) = self.request.clone() else { return };
        let key = protocol.key(&request.op);
        let heard = self.heard.or_default(accepted.ballot);
        // Messages overtake one another, and histories only grow.
        let length = |history: &History| history.of(&key).len();
        if heard.get(&from).is_none_or(|before| length(before) < length(&accepted.history)) {
            heard.insert(from, accepted.history.clone());
        }
        let chosen = protocol.quorums.chosen(heard, &key);
        let Some(place) = chosen.iter().rposition(|other| is_same(other, &request)) else { return };
        self.learned = chosen.beginning(place + 1);
        (self.request, self.heard) = (None, Map::new());
        self.calls.finish();
        ctx.cancel(Timer);
        if let Some(ApplyResult::Done(ret)) = answer(&self.learned) {
            ctx.reply(request.id, ret);
        }
        self.start_next(protocol, ctx);
    }
}
