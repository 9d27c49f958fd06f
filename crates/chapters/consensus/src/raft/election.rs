//! Leader election (§5.2) and its restriction (§5.4.1).

use itertools::Itertools;
use lightcone_kit::quorum::{Vote, majority};
use lightcone_kit::replicated::{Command, Index, Term};
use lightcone_kit::words::TextOr;
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Set;

use super::Variant;
use super::messages::{Msg, RequestVote, RequestVoteReply, Timer};
use super::server::Step;
use super::state::{Progress, Role};

impl Step<'_, '_> {
    /// Uses a random timeout, so that split votes are rare (§5.2).
    pub(super) fn reset_election_timer(&mut self) {
        let params = &self.raft.params;
        self.ctx.set_timer(Timer::Election, params.election_timeout_min, params.election_timeout_max);
    }

    /// "If election timeout elapses without receiving AppendEntries RPC from current leader or granting vote to
    /// candidate: convert to candidate"; and a candidate starts over (Figure 2).
    pub(super) fn election_timeout(&mut self) {
        if self.is_leader() {
            // A leader only has an election timer with CheckQuorum.
            self.check_quorum();
        } else if !self.may_lead() {
            let me = self.me();
            self.ctx.note(|| format!("{me} has no vote: it waits for a leader that adds it (§4.2.1)."));
            // Forget the old leader, or clients redirected to it would never find the next one.
            self.become_follower(None);
        } else if self.raft.params.pre_vote {
            self.ask_for_pre_votes();
        } else {
            self.call_election(false);
        }
    }

    /// "On conversion to candidate, start election: increment currentTerm, vote for self, reset election timer, send
    /// RequestVote RPCs to all other servers" (Figure 2). `is_told` is true in a leadership transfer.
    pub(super) fn call_election(&mut self, is_told: bool) {
        let (me, term) = (self.me(), self.term().next());
        let again = matches!(self.server.role, Role::Candidate { .. });
        self.ctx.note(|| {
            let why = if is_told {
                format!("{me} takes over")
            } else if again {
                format!("{me} has not won term {} in time", term.prev())
            } else {
                format!("{me} has heard no leader for an election timeout")
            };
            format!("{why}: it votes for itself in term {term} and asks the others (§5.2).")
        });
        self.ctx.rule("stand");
        self.ctx.persist(|disk| {
            disk.current_term = term;
            disk.voted_for = Some(me);
        });
        self.ctx.rule("campaign");
        self.server.role = Role::Candidate { votes: Set::from([me]) };
        self.reset_election_timer();
        let rpc = self.vote_request(term);
        let request = if is_told { Msg::RequestVoteNow(rpc) } else { Msg::RequestVote(rpc) };
        self.ctx.rule("ask-votes");
        for peer in self.voting_peers() {
            self.ctx.send(peer, request.clone());
        }
        self.count_votes();
    }

    pub(super) fn vote_request(&self, term: Term) -> RequestVote {
        RequestVote {
            term,
            candidate_id: self.me(),
            last_log_index: self.log().last_index(),
            last_log_term: self.log().last_term(),
        }
    }

    /// RequestVote RPC, receiver implementation (Figure 2).
    pub(super) fn request_vote(&mut self, from: NodeId, rpc: &RequestVote) {
        let vote_granted = self.grants_vote(rpc);
        if vote_granted {
            let candidate = rpc.candidate_id;
            self.ctx.rule("vote");
            if self.disk().voted_for != Some(candidate) {
                self.ctx.persist(|disk| disk.voted_for = Some(candidate));
            }
            self.ctx.rule("grant");
            self.reset_election_timer();
            self.ctx.rule("send-vote");
        }
        let term = self.term();
        self.ctx.send(from, Msg::RequestVoteReply(RequestVoteReply { term, vote_granted }));
    }

    fn grants_vote(&mut self, rpc: &RequestVote) -> bool {
        let (me, term, candidate) = (self.me(), self.term(), rpc.candidate_id);
        // 1. "Reply false if term < currentTerm" (§5.1).
        if self.ctx.check("vote-term", rpc.term < term, || format!("{} < {term}", rpc.term)) {
            self.ctx.rule("old-candidate");
            self.ctx.note(|| {
                format!(
                    "{me} refuses its vote: {candidate}'s term {} is older than {me}'s term {term}.",
                    rpc.term
                )
            });
            return false;
        }
        // 2. "If votedFor is null or candidateId, and candidate's log is at least as up-to-date as receiver's log,
        //    grant vote" (§5.2, §5.4).
        let voted_for = self.disk().voted_for;
        let other = voted_for.filter(|&voted| voted != candidate);
        self.ctx.check("voted", other.is_some(), || {
            format!("{} ∉ {{none, {candidate}}}", voted_for.text_or("none"))
        });
        if let Some(other) = other {
            self.ctx.rule("vote-taken");
            self.ctx.note(|| {
                format!("{me} refuses {candidate}: its one vote of term {term} went to {other} (§5.2).")
            });
            return false;
        }
        let (index, last_term) = (self.log().last_index(), self.log().last_term());
        let up_to_date = self.log().is_no_newer_than(rpc.last_log_term, rpc.last_log_index);
        self.ctx.check("behind", !up_to_date, || {
            format!("({}, {}) < ({last_term}, {index})", rpc.last_log_term, rpc.last_log_index)
        });
        // The broken variant skips the log check, so a leader may lack committed entries.
        if !up_to_date && !self.raft.is(Variant::VoteWithoutLogCheck) {
            self.ctx.rule("old-log");
            self.ctx.note(|| {
                format!(
                    "{me} refuses {candidate}: its own log (index {index}, term {last_term}) is more up to date than \
                     {candidate}'s (index {}, term {}) (§5.4.1).",
                    rpc.last_log_index, rpc.last_log_term
                )
            });
            return false;
        }
        self.ctx.note(|| {
            let (compared, skipped) = match up_to_date {
                true => ("at least as up to date as", ""),
                false => ("less up to date than", ", but this variant does not check"),
            };
            let (free, kept) = match self.raft.params.variant {
                Variant::VoteNotPersisted => ("remembers no other vote", "Any restart will lose this vote"),
                _ => ("has given it to no other", "Persisted before answering"),
            };
            format!(
                "{me} grants {candidate} its vote of term {term}: it {free}, and {candidate}'s log \
                 (index {}, term {}) is {compared} its own (index {index}, term {last_term}){skipped}. {kept}.",
                rpc.last_log_index, rpc.last_log_term
            )
        });
        true
    }

    pub(super) fn request_vote_reply(&mut self, from: NodeId, reply: &RequestVoteReply) {
        self.ctx.rule("on-vote");
        let this_term = reply.term == self.term();
        let is_server = self.ctx.servers().any(|server| server == from);
        if let Role::Candidate { votes } = &mut self.server.role
            && this_term
            && is_server
            && reply.vote_granted
        {
            self.ctx.rule("count");
            votes.insert(from);
            self.count_votes();
        }
    }

    /// "If votes received from majority of servers: become leader" (§5.2).
    fn count_votes(&mut self) {
        if let Role::Candidate { votes } = &self.server.role {
            let config = self.config();
            let has_won = config.vote(|server| votes.contains(&server).then_some(true)) == Vote::Won;
            let (needed, is_joint) = (majority(config.voters.len()), config.is_joint());
            if self.ctx.check("won", has_won, || format!("majority({})", votes.iter().join(", "))) {
                self.ctx.rule("lead");
                self.become_leader(&votes.clone());
            } else {
                let (me, have) = (self.ctx.me(), votes.len());
                let half = if is_joint { ", and a majority of the old configuration" } else { "" };
                self.ctx.note(|| format!("{me} has {have} of the {needed} votes it needs{half}."));
                self.tell_votes();
            }
        }
    }

    /// Sets a leader's volatile state and timers.
    pub(super) fn set_up_leader(&mut self) {
        let last = self.log().last_index();
        // "nextIndex[]: initialized to leader last log index + 1; matchIndex[]: initialized to 0" (Figure 2).
        let unknown = Progress {
            next_index: last.next(),
            match_index: Index(0),
            sent_index: last,
            overdue: false,
            active: false,
        };
        self.server.role = Role::Leader { progress: vec![unknown; self.ctx.server_count()] };
        if self.raft.has_leases() {
            self.server.lease.answered = vec![None; self.ctx.server_count()];
        }
        if self.raft.params.read_index {
            self.server.reads.answered = vec![0; self.ctx.server_count()];
        }
        if self.raft.params.check_quorum {
            self.reset_election_timer();
        } else {
            self.ctx.cancel(Timer::Election);
        }
        self.ctx.set_timer_after(Timer::Heartbeat, self.raft.params.heartbeat_interval);
        self.plan_transfer();
    }

    fn become_leader(&mut self, votes: &Set<NodeId>) {
        let (me, term, last) = (self.me(), self.term(), self.log().last_index());
        self.ctx.note(|| format!("{me} has the votes of a majority: it leads term {term} (§5.2)."));
        self.set_up_leader();
        self.tell_win(votes);

        let uncommitted = self.server.commit_index.next();
        if self.raft.is(Variant::LeaderTruncates) && uncommitted <= last {
            self.ctx.rule("truncate");
            // The broken variant deletes the entries above its commit index, although they may be committed.
            self.ctx.note(|| format!("{me} deletes its own log from {uncommitted} on."));
            let deleted = self.log().entries_from(uncommitted, u32::MAX);
            self.ctx.persist(|disk| disk.log.delete_from(uncommitted));
            self.tell_deletion(uncommitted, &deleted, || "above its commit index".to_owned());
        }
        self.ctx.rule("announce");
        if self.raft.params.noop {
            self.ctx.note(|| {
                format!(
                    "{me} begins its term with an entry that does nothing: once that is committed, so is all before \
                     it (§5.4.2, §8)."
                )
            });
            self.append_as_leader(Command::NoOp);
        } else {
            self.send_heartbeats();
        }
    }
}
