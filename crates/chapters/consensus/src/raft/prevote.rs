//! PreVote (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §9.6): a server checks that it could win an
//! election before it starts a term.
//!
//! A partitioned follower starts one election after another. When it reconnects, its high term forces a healthy leader
//! to step down (§5.1). With PreVote, a server whose election timeout elapses keeps its term, and asks the others
//! whether they *would* vote for it in the next one. It starts that term only if a majority agrees.
//!
//! Pre-votes are neither binding nor persisted: a server may grant them to several candidates. Safety still rests on
//! the real votes alone.

use lightcone_building_blocks::quorum::Vote;
use lightcone_sim::NodeId;
use lightcone_sim::sorted::Set;

use super::Variant;
use super::facts::ExtensionFact as Fact;
use super::messages::{Msg, RequestVote, RequestVoteReply};
use super::server::Step;
use super::state::Role;

impl Step<'_, '_> {
    /// Becomes a pre-candidate, and requests pre-votes for the next term without entering it.
    pub(super) fn ask_for_pre_votes(&mut self) {
        let (me, next) = (self.me(), self.term().next());
        self.ctx.report(Fact::AsksForPreVotes);
        self.server.role = Role::PreCandidate { votes: Set::from([me]) };
        self.reset_election_timer();
        let rpc = self.vote_request(next);
        for peer in self.voting_peers() {
            self.ctx.send(peer, Msg::PreVote(rpc.clone()));
        }
        self.count_pre_votes();
    }

    pub(super) fn pre_vote(&mut self, from: NodeId, rpc: &RequestVote) {
        let vote_granted = self.would_vote(rpc);
        // An approval carries the proposed term, and a rejection carries this server's current term.
        let term = if vote_granted { rpc.term } else { self.term() };
        self.ctx.send(from, Msg::PreVoteReply(RequestVoteReply { term, vote_granted }));
    }

    /// The rules for a vote (Figure 2), applied to a term that may not have begun.
    fn would_vote(&mut self, rpc: &RequestVote) -> bool {
        let term = self.term();
        let candidate = rpc.candidate_id;
        let has_vote = rpc.term > term
            || rpc.term == term && self.disk().voted_for.is_none_or(|voted| voted == candidate);
        let up_to_date = self.log().is_no_newer_than(rpc.last_log_term, rpc.last_log_index)
            || self.raft.is(Variant::VoteWithoutLogCheck);
        self.ctx.report(Fact::AnswersPreVote {
            rpc,
            has_vote,
            up_to_date,
            variant: self.raft.params.variant,
        });
        has_vote && up_to_date
    }

    pub(super) fn pre_vote_reply(&mut self, from: NodeId, reply: &RequestVoteReply) {
        let is_for_next_term = reply.term == self.term().next();
        let is_server = self.ctx.servers().any(|server| server == from);
        if let Role::PreCandidate { votes } = &mut self.server.role
            && is_for_next_term
            && is_server
            && reply.vote_granted
        {
            votes.insert(from);
            self.count_pre_votes();
        }
    }

    /// "A candidate only increments its term if it first learns from a majority of the cluster that they would be willing to
    /// grant the candidate their votes" (§9.6).
    fn count_pre_votes(&mut self) {
        let Role::PreCandidate { votes } = &self.server.role else { return };
        let config = &self.config().clone();
        let has_won = config.vote(|server| votes.contains(&server).then_some(true)) == Vote::Won;
        self.ctx.report(Fact::CountsPreVotes { config, votes, has_won });
        if has_won {
            self.call_election(false);
        }
    }
}
