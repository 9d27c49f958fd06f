//! Lease reads (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §6.4.1). After a majority acknowledges a
//! leader, no other leader can be elected for an election timeout. During that time the leader answers reads locally.
//!
//! Unlike the rest of Raft, leases depend on clocks: followers' clocks must not run too fast, and the leader's must not
//! stop. Servers must also ignore vote requests after recently hearing from a leader (§4.2.3, `check_quorum.rs`).

use lightcone_building_blocks::replicated::{Request, Ret};
use lightcone_sim::{NodeId, Ns};

use super::Raft;
use super::facts::ExtensionFact as Fact;
use super::server::Step;

impl Raft {
    pub(super) fn has_leases(&self) -> bool {
        self.params.lease > Ns::ZERO
    }
}

impl Step<'_, '_> {
    /// Whether the leader may answer reads locally: a majority has acknowledged a message sent within the lease
    /// duration, and all entries of earlier terms are known to be committed.
    pub(super) fn lease_holds(&self) -> bool {
        let (me, now, answered) = (self.me(), self.ctx.monotonic(), &self.server.lease.answered);
        // A leadership transfer clears `answered`. The lookup then fails for every server, including the leader, so the
        // lease does not hold.
        let answered = |server: NodeId| {
            let at = answered.get(usize::from(server.number()))?;
            if server == me { Some(now) } else { *at }
        };
        let since = self.config().reached(answered).flatten();
        self.knows_what_is_committed() && since.is_some_and(|since| now < since + self.raft.params.lease)
    }

    pub(super) fn read_by_lease(&mut self, request: &Request) -> Ret {
        let index = self.server.last_applied;
        self.ctx.report(Fact::ReadsByLease { index });
        self.server.lease.read = Some((request.client, request.serial, index));
        self.server.machine.read(&request.op)
    }
}
