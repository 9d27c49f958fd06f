//! Leadership transfer (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §3.10): a leader hands over to another
//! server, for example before maintenance. Simply stopping would leave the cluster without a leader for an election
//! timeout.
//!
//! The leader stops accepting requests, brings the target's log up to date, and tells it to start an election. The
//! other servers vote by the usual rules, so the transfer is safe. The leader must give up its lease, however, since
//! the target can be elected before the lease expires (§6.4.1).

use lightcone_sim::NodeId;

use super::facts::ExtensionFact as Fact;
use super::messages::{Answer, Msg, TimeoutNow, Timer};
use super::server::Step;
use super::state::Role;
use super::{Raft, Variant};

impl Raft {
    pub(super) fn has_transfers(&self) -> bool {
        self.params.transfer_after.0 > 0
    }
}

/// The leader's side.
impl Step<'_, '_> {
    /// Schedules the next transfer, at the start of a term or after an aborted transfer.
    pub(super) fn plan_transfer(&mut self) {
        self.server.transfer = None;
        if self.raft.has_transfers() {
            self.ctx.set_timer_after(Timer::Transfer, self.raft.params.transfer_after);
        }
    }

    pub(super) fn forget_transfer(&mut self) {
        self.server.transfer = None;
        if self.raft.has_transfers() {
            self.ctx.cancel(Timer::Transfer);
        }
    }

    pub(super) fn transfer_timeout(&mut self) {
        if let Some(target) = self.server.transfer {
            // "If leadership transfer does not complete after about an election timeout, the prior leader aborts the transfer and
            // resumes accepting client requests."
            self.ctx.report(Fact::AbortsTransfer { target });
            self.plan_transfer();
        } else if let Some(target) = self.most_up_to_date() {
            self.ctx.report(Fact::HandsOver { target, variant: self.raft.params.variant });
            self.server.transfer = Some(target);
            let params = &self.raft.params;
            self.ctx.set_timer(Timer::Transfer, params.election_timeout_min, params.election_timeout_max);
            self.hand_over(target);
        }
    }

    fn most_up_to_date(&self) -> Option<NodeId> {
        let Role::Leader { progress } = &self.server.role else { return None };
        let stored = |peer: &NodeId| progress.get(usize::from(peer.number())).map(|peer| peer.match_index);
        // Reverse, so that ties go to the first server.
        self.voting_peers().into_iter().rev().max_by_key(stored)
    }

    /// "The prior leader fully updates the target server's log to match its own", and then "sends a TimeoutNow request to the
    /// target server". Called whenever the target has stored more.
    pub(super) fn hand_over(&mut self, to: NodeId) {
        let last = self.log().last_index();
        let is_ready = self.progress(to).is_some_and(|progress| progress.match_index == last);
        if self.server.transfer == Some(to) && is_ready {
            if !self.raft.is(Variant::ServeWhileTransferring) {
                // Give up the lease: `TimeoutNow` may be delayed, so the target can be elected at any later time.
                self.server.lease.answered.clear();
            }
            let term = self.term();
            self.ctx.send(to, Msg::TimeoutNow(TimeoutNow { term }));
        }
    }

    /// Returns the redirect for clients during a transfer: "The prior leader stops accepting new client requests".
    pub(super) fn transferred(&self) -> Option<Answer> {
        // The broken variant keeps serving requests, including lease reads.
        let serves = self.raft.is(Variant::ServeWhileTransferring);
        self.server.transfer.filter(|_| !serves).map(|target| Answer::NotLeader { hint: Some(target) })
    }
}

/// The target's side.
impl Step<'_, '_> {
    /// "This request has the same effect as the target server's election timer firing." It needs no PreVote.
    pub(super) fn timeout_now(&mut self, from: NodeId, rpc: &TimeoutNow) {
        if rpc.term == self.term() && !self.is_leader() && self.may_lead() {
            self.ctx.report(Fact::TakesOver { from });
            self.call_election(true);
        }
    }
}
