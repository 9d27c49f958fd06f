//! Reads by lease (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §6.4.1): a leader that a majority has just answered
//! takes it that nobody else can be elected before an election timeout has passed, and answers reads by itself meanwhile.
//!
//! It trusts clocks, as nothing else in Raft does: that no follower's runs so fast, and that its own does not stand still. And
//! it needs servers that keep to a leader which they have heard of late (§4.2.3, `check_quorum.rs`): they let nobody else have
//! their vote.

use lightcone_kit::replicated::{Index, Request, Ret};
use lightcone_sim::ids::NodeId;
use lightcone_sim::time::Ns;

use super::Raft;
use super::server::Step;

impl Raft {
    /// Whether leaders answer reads by lease.
    pub(super) fn has_leases(&self) -> bool {
        self.params.lease > Ns::ZERO
    }
}

impl Step<'_, '_> {
    /// Whether a leader may answer reads by itself: a majority has answered what it sent less than a lease ago, and all
    /// entries of earlier terms are known to be committed.
    pub(super) fn lease_holds(&self) -> bool {
        let (me, now, answered) = (self.me(), self.ctx.monotonic(), &self.server.lease.answered);
        // A leader that has handed over has nobody's answers any more.
        let answered = |server: NodeId| {
            let at = answered.get(usize::from(server.number()))?;
            if server == me { Some(now) } else { *at }
        };
        let since = self.config().reached(answered).flatten();
        self.knows_what_is_committed() && since.is_some_and(|since| now < since + self.raft.params.lease)
    }

    /// Answers a read from this server's own state machine.
    pub(super) fn read_by_lease(&mut self, request: &Request) -> Ret {
        let (me, index): (_, Index) = (self.me(), self.server.last_applied);
        self.ctx.note(|| {
            format!("{me}'s lease holds by its own clock: it answers by itself, from its log up to {index} (§6.4.1).")
        });
        self.server.lease.read = Some((request.client, request.serial, index));
        self.server.machine.read(&request.op)
    }
}
