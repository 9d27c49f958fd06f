//! The client (§4.1): sends its request to the primary, and accepts a result that f + 1 replicas agree on. After a
//! timeout, it sends the request to all replicas.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::client::{Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::quorum::reached_by;
use lightcone_building_blocks::replicated::{ApplyResult, Op, Request, Serial};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId};

use super::Pbft;
use super::facts::ClientFact as Fact;
use super::messages::{Msg, Timer};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    pub request: Option<Arc<Request>>,
    /// Each replica's view and result for the current request.
    pub replies: Map<NodeId, (u64, ApplyResult)>,
}

impl Client {
    pub(super) fn new(pbft: &Pbft) -> Client {
        Client { calls: Calls::new(pbft.primary(0)), request: None, replies: Map::new() }
    }

    pub(super) fn on_reply(
        &mut self,
        pbft: &Pbft,
        from: NodeId,
        (view, serial, outcome): (u64, Serial, &ApplyResult),
        ctx: &mut Ctx<'_, Pbft>,
    ) {
        let is_late = self.request.as_ref().is_none_or(|request| request.serial != serial);
        if is_late {
            return ctx.report(Fact::IgnoresReply { serial });
        }

        self.replies.insert(from, (view, outcome.clone()));
        let same = self.replies.values().filter(|(_, other)| other == outcome);
        let views = same.map(|(view, _)| *view).collect_vec();
        let have = views.len();
        let enough = pbft.replies_needed();
        let Some(view) = reached_by(views, enough) else {
            return ctx.report(Fact::LacksReplies { from, have, enough });
        };

        ctx.report(Fact::Believes { pbft, from, serial, outcome, have });

        // At least one honest replica has reached `view`, so use that view's primary.
        self.calls.redirect(Some(pbft.primary(view)), usize::from(pbft.servers));
        match outcome {
            ApplyResult::Done(ret) => {
                self.request = None;
                self.answer(pbft, ret.clone(), ctx);
            }
            ApplyResult::Stale { latest } => {
                let latest = *latest;
                ctx.persist(|disk| disk.serial = disk.serial.max(latest));
                self.begin(pbft, ctx);
            }
        }
    }
}

impl Caller<Pbft> for Client {
    type Config = Pbft;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(pbft: &Pbft, _: &Ctx<'_, Pbft>) -> Timeout<Timer> {
        Timeout::new(Timer::Retry, pbft.params.client_timeout, Fallback::All)
    }

    fn message(&self) -> Option<Msg> {
        self.request.clone().map(Msg::Request)
    }

    /// Persists the serial before it is sent, so that it is never reused. The paper uses a timestamp instead.
    fn prepare(&mut self, _: &Pbft, ctx: &mut Ctx<'_, Pbft>) {
        ctx.report(Fact::NumbersRequest);
        ctx.persist(|disk| disk.serial = disk.serial.next());
        self.request = self.calls.numbered(ctx.me(), ctx.stable().serial);
        self.replies = Map::new();
    }

    /// The retry goes to all replicas, since the primary may be down or Byzantine.
    fn prepare_retry(&mut self, _: &Pbft, _: NodeId, ctx: &mut Ctx<'_, Pbft>) {
        ctx.report(Fact::AsksAll);
    }
}
