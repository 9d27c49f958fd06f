//! Leases as intervals of timestamps (§4.3). They keep transactions serializable, however wrong the clocks are.
//!
//! A leaseholder serves no read above its interval, and no write outside it. The intervals are in the range's log, and each starts
//! where the last one ends. So no leaseholder writes below a read that an earlier one has served.

use lightcone_building_blocks::hybrid::Hybrid;
use lightcone_building_blocks::replicated::Record;
use lightcone_building_blocks::synod::Ballot;
use lightcone_sim::Ns;

use super::messages::Entry;
use super::server::{Lease, Step};
use super::{Cockroach, Variant};

/// The length of a lease, in heartbeat intervals.
const HEARTBEATS: u64 = 20;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Interval {
    /// The leaseholder's ballot. `None` before the range's first lease.
    pub ballot: Option<Ballot>,
    /// The exclusive lower bound for writes.
    pub start: Hybrid,
    /// The inclusive upper bound for reads and writes.
    pub end: Hybrid,
}

impl Cockroach {
    /// Returns the length of a lease, in ns.
    pub(super) fn lease_span(&self) -> i64 {
        (self.params.heartbeat.0 * HEARTBEATS) as i64
    }
}

impl Step<'_, '_> {
    /// Resets the leaseholder state when this server gains or loses leadership, and chooses where its lease starts.
    pub(super) fn take_lease(&mut self) {
        let ballot = self.server.replica.leads();
        if ballot == self.server.lease.ballot {
            return;
        }
        let (params, last) = (&self.cockroach.params, self.server.store.lease);
        let start = match params.variant {
            Variant::LeasesOverlap if last.ballot.is_some() => {
                Hybrid { wall: self.ctx.now(), count: 0 }.later(params.max_offset.0 as i64)
            }
            _ => last.end,
        };
        self.server.lease = Lease::new(ballot, start, self.ctx.monotonic());
    }

    /// Proposes this leader's lease to the log, or an extension once half of the lease has elapsed.
    pub(super) fn renew_lease(&mut self) {
        let (span, server) = (self.cockroach.lease_span(), &mut *self.server);
        let Lease { ballot, start, proposed, .. } = server.lease;
        let is_due = |end: Hybrid| end == server.store.lease.end && server.clock.later(span / 2) > end;
        if ballot.is_none() || !proposed.is_none_or(is_due) {
            return;
        }
        let end = server.clock.later(span).max(start).max(server.store.lease.end);
        server.lease.proposed = Some(end);
        let record = Record::new(Entry::Lease(Interval { ballot, start, end }), None);
        server.replica.write(self.cockroach, record, self.ctx);
    }

    pub(super) fn has_lease(&self) -> bool {
        self.server.store.lease.ballot == self.server.lease.ballot
    }

    /// Whether this server may serve a read at `at`. It also needs the Paxos leader lease, which guarantees that no
    /// successor has written yet.
    pub(super) fn may_read(&self, at: Hybrid) -> bool {
        at <= self.server.store.lease.end
            && self.server.replica.leads_alone(self.cockroach, Ns::ZERO, self.ctx)
    }

    /// Whether the previous lease has expired. Until then, a write would get a timestamp ahead of every clock, and
    /// readers would miss it. A leader whose clock is far behind waits for at most one lease span.
    pub(super) fn may_write(&self) -> bool {
        let Lease { start, led_since, .. } = self.server.lease;
        let span = Ns(self.cockroach.lease_span() as u64);
        self.server.clock >= start || self.ctx.monotonic() >= led_since + span
    }
}
