//! A client (§4.1): asks the primary, and accepts a result that f + 1 replicas agree on. If it hears too little, it asks
//! all of them.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_kit::client::{Call, Calls};
use lightcone_kit::quorum::reached_by;
use lightcone_kit::replicated::{Op, Outcome, Request, Serial};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::Map;

use super::Pbft;
use super::messages::{Msg, Timer};

/// A client's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// What it was asked for.
    pub calls: Calls<Op>,
    /// The request under way.
    pub request: Option<Arc<Request>>,
    /// What replicas have replied to it, each with its view.
    pub replies: Map<NodeId, (u64, Outcome)>,
}

impl Client {
    pub(super) fn new(pbft: &Pbft) -> Client {
        Client { calls: Calls::new(pbft.primary(0)), request: None, replies: Map::new() }
    }

    pub(super) fn on_op(
        &mut self,
        pbft: &Pbft,
        id: OpId,
        op: Op,
        at: Option<NodeId>,
        ctx: &mut Ctx<'_, Pbft>,
    ) {
        self.calls.submit(Call { id, op, at: at.filter(|node| !node.is_client()) });
        self.start_next(pbft, ctx);
    }

    fn start_next(&mut self, pbft: &Pbft, ctx: &mut Ctx<'_, Pbft>) {
        if let Some(call) = self.calls.start_next() {
            let (id, op) = (call.id, call.op.clone());
            self.number_and_send(pbft, id, op, ctx);
        }
    }

    /// The number is on disk before it is sent, so that it is never used twice. The paper has a timestamp instead.
    fn number_and_send(&mut self, pbft: &Pbft, id: OpId, op: Op, ctx: &mut Ctx<'_, Pbft>) {
        ctx.persist(|disk| disk.serial = disk.serial.next());
        let request = Arc::new(Request { client: ctx.me(), serial: ctx.stable().serial, id, op });
        self.replies = Map::new();
        ctx.send(self.calls.server(), Msg::Request(request.clone()));
        self.request = Some(request);
        ctx.set_timer(Timer::Retry, pbft.params.client_timeout, pbft.params.client_timeout);
    }

    /// Too few replies: the primary may be down, or lie.
    pub(super) fn on_timeout(&mut self, pbft: &Pbft, ctx: &mut Ctx<'_, Pbft>) {
        let me = ctx.me();
        let Some(request) = self.request.clone() else { return };
        ctx.note(|| format!("{me} has too few replies, and sends the request to all replicas."));
        for server in ctx.servers().collect_vec() {
            ctx.send(server, Msg::Request(request.clone()));
        }
        ctx.set_timer(Timer::Retry, pbft.params.client_timeout, pbft.params.client_timeout);
    }

    pub(super) fn on_reply(
        &mut self,
        pbft: &Pbft,
        from: NodeId,
        (view, serial, outcome): (u64, Serial, &Outcome),
        ctx: &mut Ctx<'_, Pbft>,
    ) {
        let me = ctx.me();
        let Some(request) = self.request.clone().filter(|request| request.serial == serial) else { return };
        self.replies.insert(from, (view, outcome.clone()));
        let same = self.replies.values().filter(|(_, other)| other == outcome);
        let views = same.map(|(view, _)| *view).collect_vec();
        let enough = pbft.replies_needed();
        let Some(view) = reached_by(views, enough) else {
            return ctx.note(|| format!("{from} could be faulty: {me} waits for {enough} matching replies."));
        };
        // An honest replica is in this view, or in a later one.
        self.calls.redirect(Some(pbft.primary(view)), usize::from(pbft.servers));
        match outcome {
            Outcome::Done(ret) => {
                self.request = None;
                self.calls.finish();
                ctx.cancel(Timer::Retry);
                ctx.reply(request.id, ret.clone());
                self.start_next(pbft, ctx);
            }
            Outcome::Stale { latest } => {
                let latest = *latest;
                ctx.persist(|disk| disk.serial = disk.serial.max(latest));
                self.number_and_send(pbft, request.id, request.op.clone(), ctx);
            }
        }
    }
}
