//! Traces a call through the messages tagged with its id, and finds its queueing and service time at each server.

use lightcone_sim::Ns;
use lightcone_sim::ids::{EventId, MsgId, OpId};
use lightcone_sim::protocol::numbers::Served;
use lightcone_sim::sorted::{self, Map, Set};

use crate::content::focus::search::Search;

/// The maximum number of calls in focus for which per-server times are shown. More would not fit, and each call costs a
/// replay.
const MAX_CALLS: usize = 24;

/// A request at one server, from its arrival until the server has finished it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Stay {
    pub call: OpId,
    /// The event at which the request arrived.
    pub begin: EventId,
    /// The event at which the server finished the request.
    pub end: EventId,
    /// In true time: arrival, end of queueing, end of service, and completion.
    pub times: [Ns; 4],
    pub served: Served,
}

impl Search<'_> {
    /// The messages tagged with each of `calls`, over the whole run.
    pub fn paths(&self, calls: &Set<OpId>) -> Map<OpId, Vec<MsgId>> {
        let mut paths: Map<OpId, Vec<MsgId>> = Map::new();
        for (id, _) in self.trace.messages() {
            if let Some(call) = self.session.simulation().call_of(id).filter(|call| calls.contains(call)) {
                paths.or_default(call).push(id);
            }
        }
        paths
    }

    /// The server visits of the calls in focus that overlap the span, sorted by arrival.
    pub fn stays(&self) -> Vec<Stay> {
        if !(1..=MAX_CALLS).contains(&self.marks.ops.len()) {
            return Vec::new();
        }
        let mut stays = Vec::new();
        for (call, path) in self.paths(&self.marks.ops) {
            let arrivals: Vec<EventId> = path.iter().filter_map(|&id| self.handler(id)).collect();
            let senders = path.iter().filter_map(|&id| self.trace.sender(id));
            let ends: Set<EventId> = senders.chain(arrivals.iter().copied()).collect();
            for end in ends.into_iter().filter(|end| !end.node.is_client()) {
                let own = self
                    .session
                    .simulation()
                    .served(end)
                    .into_iter()
                    .filter(|served| served.call == Some(call));
                stays.extend(own.filter_map(|served| self.stay(call, &arrivals, end, served)));
            }
        }
        stays.retain(|stay| stay.times[0] <= self.to && stay.times[3] > self.from);
        sorted::sort_by_key(&mut stays, |stay| (stay.times[0], stay.begin));
        stays
    }

    /// Converts a server's report to true time. The server measures with its own clock, so pick the arrival that best
    /// fits the reported duration, and scale the parts to match.
    fn stay(&self, call: OpId, arrivals: &[EventId], end: EventId, served: Served) -> Option<Stay> {
        let ended = self.time(end);
        let here = arrivals.iter().filter(|id| id.node == end.node && id.index < end.index);
        let begin = *here.min_by_key(|&&id| ended.since(self.time(id)).0.abs_diff(served.took.0))?;
        let began = self.time(begin);
        let after = |part: Ns| {
            let scaled = u128::from(part.0.min(served.took.0)) * u128::from(ended.since(began).0);
            Some(began + Ns(scaled.checked_div(u128::from(served.took.0))? as u64))
        };
        let times = [began, after(served.waited)?, after(served.waited + served.worked)?, ended];
        Some(Stay { call, begin, end, times, served })
    }
}
