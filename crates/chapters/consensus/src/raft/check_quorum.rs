//! CheckQuorum: a leader steps down if no majority answers it (Ongaro, *Consensus: Bridging Theory and Practice*, 2014,
//! §6.2), and a server that has recently heard from a leader ignores vote requests (§4.2.3).
//!
//! The second rule needs the first. Otherwise a leader that can send but not receive would block elections forever.
//!
//! The dissertation makes the second rule part of PreVote. Here, as in etcd, it comes with `check_quorum`, and PreVote
//! alone only compares logs.

use lightcone_building_blocks::quorum::Vote;
use lightcone_sim::NodeId;
use lightcone_sim::sorted::Set;

use super::Raft;
use super::facts::ExtensionFact as Fact;
use super::messages::RequestVote;
use super::server::Step;
use super::state::Role;

impl Raft {
    /// Whether servers ignore vote requests after recently hearing from a leader. Leases also need this rule.
    pub(super) fn keeps_to_leader(&self) -> bool {
        self.params.check_quorum || self.has_leases()
    }
}

impl Step<'_, '_> {
    /// "A leader in Raft steps down if an election timeout elapses without a successful round of heartbeats to a majority of
    /// its cluster; this allows clients to retry their requests with another server" (§6.2).
    pub(super) fn check_quorum(&mut self) {
        let me = self.me();
        let config = self.config().clone();
        let Role::Leader { progress } = &mut self.server.role else { return };
        let servers = (0..).map(NodeId::server).zip(progress);
        let answered: Set<NodeId> =
            servers.filter_map(|(server, peer)| std::mem::take(&mut peer.active).then_some(server)).collect();
        if config.vote(|server| (server == me || answered.contains(&server)).then_some(true)) == Vote::Won {
            return self.reset_election_timer();
        }
        self.ctx.report(Fact::LacksQuorum { answered: &answered, config: &config });
        self.become_follower(None);
    }

    pub(super) fn has_answered(&mut self, follower: NodeId) {
        if self.raft.params.check_quorum
            && let Some(progress) = self.progress(follower)
        {
            progress.active = true;
        }
    }

    /// "If a server receives a RequestVote request within the minimum election timeout of hearing from a current
    /// leader, it does not update its term or grant its vote" (§4.2.3). Returns true if the request must be ignored.
    /// With CheckQuorum, the leader always ignores it.
    pub(super) fn stays_with_leader(&mut self, rpc: &RequestVote) -> bool {
        let now = self.ctx.monotonic();
        let patience = self.raft.params.election_timeout_min;
        if self.raft.params.check_quorum && self.is_leader() {
            self.ctx.report(Fact::IgnoresCandidate { rpc, is_leader: true });
            return true;
        }
        let stays = self.server.lease.heard.is_some_and(|heard| now < heard + patience);
        if stays {
            self.ctx.report(Fact::IgnoresCandidate { rpc, is_leader: false });
        }
        stays
    }
}
