//! Leases (Chandra, Griesemer and Redstone, *Paxos Made Live*, 2007, §5.2): after a heartbeat, acceptors refuse other
//! candidates for a while. A leader that a quorum has recently answered is therefore still the leader, and can answer
//! reads locally.
//!
//! Unlike the rest of Paxos, leases depend on clocks: no acceptor's clock may run much faster than the leader's.

use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{NodeId, Ns};

use super::{Multi, Role, Server};

/// A server's lease state, on its own monotonic clock. Empty if leases are disabled.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Lease {
    /// The time of the last heartbeat received, or of the last restart.
    pub heard: Option<Ns>,
    /// Leader only: the send time of the latest heartbeat that each acceptor has answered.
    pub answered: Map<NodeId, Ns>,
}

impl Multi {
    pub(super) fn has_leases(&self) -> bool {
        self.params.lease > Ns::ZERO
    }
}

impl Server {
    /// Whether an unexpired lease forbids this server to support `candidate`.
    pub(super) fn keeps_to_another(&self, multi: &Multi, me: NodeId, now: Ns, candidate: NodeId) -> bool {
        match &self.role {
            _ if !multi.has_leases() => false,
            Role::Leader { .. } => self.holds_lease(multi, me, now),
            Role::Follower { leader: Some(leader) } if *leader == candidate => false,
            _ => self.lease.heard.is_some_and(|heard| now < heard + multi.params.lease),
        }
    }

    /// Whether this leader holds unexpired leases from a phase 2 quorum.
    fn holds_lease(&self, multi: &Multi, me: NodeId, now: Ns) -> bool {
        // Use only 90% of the lease, to allow for clock drift.
        let lease = Ns(multi.params.lease.0 / 10 * 9);
        let answered = self.lease.answered.iter().filter(|(_, sent)| now < **sent + lease);
        let answered: Set<NodeId> = answered.map(|(&node, _)| node).chain([me]).collect();
        multi.have_chosen(&answered)
    }

    /// Whether this server may answer reads locally: it leads, holds the lease, and has executed all slots inherited
    /// from earlier leaders.
    pub fn reads_by_lease(&self, multi: &Multi, me: NodeId, now: Ns) -> bool {
        let Role::Leader { inherited, .. } = &self.role else { return false };
        multi.has_leases() && self.executed >= *inherited && self.holds_lease(multi, me, now)
    }
}
