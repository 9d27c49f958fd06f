//! Leases (Chandra, Griesemer and Redstone, *Paxos Made Live*, 2007, §5.2): for a while, acceptors help nobody else to lead. So a
//! leader that a quorum has just answered knows that it still leads, and answers reads by itself.
//!
//! Here clocks matter, as nowhere else in Paxos: no acceptor's may run much faster than the leader's.

use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::time::Ns;

use super::{Multi, Role, Server};

/// What a server knows for leases. Times are those of its own monotonic clock. Where there are no leases, all is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Lease {
    /// When it last heard a leader, or started again.
    pub heard: Option<Ns>,
    /// As a leader: when it sent the latest heartbeat that each acceptor has answered.
    pub answered: Map<NodeId, Ns>,
}

impl Multi {
    pub(super) fn has_leases(&self) -> bool {
        self.params.lease > Ns::ZERO
    }
}

impl Server {
    /// Whether this server has promised somebody else not to help this one to lead.
    pub(super) fn keeps_to_another(&self, multi: &Multi, me: NodeId, now: Ns, candidate: NodeId) -> bool {
        match &self.role {
            _ if !multi.has_leases() => false,
            Role::Leader { .. } => self.holds_lease(multi, me, now),
            Role::Follower { leader: Some(leader) } if *leader == candidate => false,
            _ => self.lease.heard.is_some_and(|heard| now < heard + multi.params.lease),
        }
    }

    /// Whether nobody else can lead at this moment, as far as this leader's clock tells.
    fn holds_lease(&self, multi: &Multi, me: NodeId, now: Ns) -> bool {
        // Clocks drift: it counts on a tenth less than the others have promised.
        let lease = Ns(multi.params.lease.0 / 10 * 9);
        let answered = self.lease.answered.iter().filter(|(_, sent)| now < **sent + lease);
        let answered: Set<NodeId> = answered.map(|(&node, _)| node).chain([me]).collect();
        multi.have_chosen(&answered)
    }

    /// Whether it leads and nobody else does, and its state machine has executed all that any leader before it can have answered.
    pub fn reads_by_lease(&self, multi: &Multi, me: NodeId, now: Ns) -> bool {
        let Role::Leader { inherited, .. } = &self.role else { return false };
        multi.has_leases() && self.executed >= *inherited && self.holds_lease(multi, me, now)
    }
}
