//! Log replication and the commit rule (§5.3, §5.4.2).

use lightcone_building_blocks::replicated::{Command, Entry, Index, Sent};
use lightcone_sim::NodeId;

use super::Variant;
use super::facts::{FollowerFact, LeaderFact};
use super::messages::{AppendEntries, AppendEntriesReply, Appended, Msg, Timer};
use super::server::Step;
use super::state::{Progress, Role};

/// The leader's side.
impl Step<'_, '_> {
    /// "If command received from client: append entry to local log, respond after entry applied to state machine"
    /// (Figure 2). Replication starts immediately.
    pub(super) fn append_as_leader(&mut self, command: Command) {
        let (term, index) = (self.term(), self.log().last_index().next());
        self.ctx.report(LeaderFact::Appends { command: &command, variant: self.raft.params.variant });
        self.ctx.persist(|disk| disk.log.append(Entry { term, command }));
        for peer in self.peers() {
            self.send_unsent(peer);
        }
        // In a single-server cluster, the entry commits immediately.
        self.commit();
        self.ctx.report(LeaderFact::CountsCopies {
            raft: self.raft,
            server: self.server,
            before: index.prev(),
            last: index,
        });
    }

    fn commit(&mut self) {
        self.advance_commit_index();
        self.apply();
        self.finish_change();
    }

    pub(super) fn heartbeat_timeout(&mut self) {
        if self.is_leader() {
            self.ctx.set_timer_after(Timer::Heartbeat, self.raft.params.heartbeat_interval);
            self.ctx.report(LeaderFact::SendsHeartbeats);
            self.send_heartbeats();
            self.repeat_round();
        }
    }

    /// "Repeat during idle periods to prevent election timeouts" (§5.2). Also resends entries that have been
    /// unacknowledged for a whole interval: "the leader retries AppendEntries RPCs indefinitely" (§5.3).
    pub(super) fn send_heartbeats(&mut self) {
        let last = self.log().last_index();
        for peer in self.peers() {
            let Some(progress) = self.progress(peer) else { continue };
            let behind = progress.next_index <= last;
            let again = behind && progress.overdue;
            progress.overdue = behind;
            if again {
                progress.sent_index = progress.next_index.prev();
                self.ctx.report(LeaderFact::Resends { peer });
                self.send_unsent(peer);
            } else {
                self.send_append_entries(peer, 0);
            }
        }
    }

    pub(super) fn progress(&mut self, peer: NodeId) -> Option<&mut Progress> {
        match &mut self.server.role {
            Role::Leader { progress } if !peer.is_client() => progress.get_mut(usize::from(peer.number())),
            _ => None,
        }
    }

    /// "If last log index ≥ nextIndex for a follower: send AppendEntries RPC with log entries starting at nextIndex"
    /// (Figure 2). Sends up to `max_entries`, unless all of them are already in flight.
    fn send_unsent(&mut self, peer: NodeId) {
        let (last, discarded) = (self.log().last_index(), self.log().discarded());
        let limit = self.raft.params.max_entries;
        let Some(progress) = self.progress(peer) else { return };
        // Discarded entries are sent as one snapshot.
        let batch = Index(progress.next_index.0.saturating_add(u64::from(limit))).prev().min(last);
        let would_send = if progress.next_index <= discarded { discarded } else { batch };
        if would_send > progress.sent_index && would_send >= progress.next_index {
            progress.sent_index = would_send;
            self.send_append_entries(peer, limit);
        }
    }

    fn send_append_entries(&mut self, peer: NodeId, limit: u32) {
        let Some(next_index) = self.progress(peer).map(|progress| progress.next_index) else { return };
        let discarded = self.log().discarded();
        if next_index <= discarded && limit > 0 {
            return self.send_snapshot(peer);
        }
        // If the follower needs discarded entries, use the snapshot's last index as `prev_log_index`. Such a heartbeat
        // only serves to keep the follower from starting an election.
        let prev_log_index = next_index.prev().max(discarded);
        let rpc = AppendEntries {
            term: self.term(),
            leader_id: self.me(),
            prev_log_index,
            prev_log_term: self.log().term_at(prev_log_index).unwrap_or_default(),
            entries: if limit == 0 { Vec::new() } else { self.log().entries_from(next_index, limit) },
            leader_commit: self.server.commit_index,
            sent: Sent(self.raft.has_leases().then(|| self.ctx.monotonic())),
        };
        self.ctx.report(LeaderFact::SendsEntries);
        self.ctx.send(peer, Msg::AppendEntries(rpc));
    }

    pub(super) fn append_entries_reply(&mut self, from: NodeId, reply: &AppendEntriesReply) {
        if reply.term != self.term() {
            return self.ctx.report(LeaderFact::IgnoresReply);
        }
        // An `OldTerm` rejection does not extend the lease, except in the broken variant.
        let follows = reply.result != Appended::OldTerm || self.raft.is(Variant::CountOldHeartbeats);
        if follows
            && let Some(sent) = reply.sent.0
            && let Some(answered) = self.server.lease.answered.get_mut(usize::from(from.number()))
        {
            *answered = (*answered).max(Some(sent));
        }
        self.has_answered(from);
        match reply.result {
            Appended::Match(index) => self.matched(from, index),
            Appended::Conflict { prev_log_index, retry_at } => {
                self.conflicted(from, prev_log_index, retry_at)
            }
            Appended::OldTerm => self.ctx.report(LeaderFact::IgnoresReply),
        }
    }

    /// "If successful: update nextIndex and matchIndex for follower" (§5.3).
    fn matched(&mut self, from: NodeId, index: Index) {
        // Clamp the index: a correct follower never acknowledges entries beyond the end of the leader's log.
        let index = index.min(self.log().last_index());
        let Some(progress) = self.progress(from) else { return self.ctx.report(LeaderFact::IgnoresReply) };
        // Replies can be reordered, so never decrease an index here.
        let before = progress.match_index;
        progress.overdue &= index < progress.next_index;
        progress.match_index = progress.match_index.max(index);
        progress.next_index = progress.next_index.max(index.next());
        progress.sent_index = progress.sent_index.max(index);
        self.ctx.report(LeaderFact::Matches);
        if index > before {
            self.commit();
            self.ctx.report(LeaderFact::CountsCopies {
                raft: self.raft,
                server: self.server,
                before,
                last: index,
            });
            self.hand_over(from);
        }
        self.send_unsent(from);
    }

    /// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry" (§5.3), in larger steps
    /// where the follower's hint allows.
    fn conflicted(&mut self, from: NodeId, prev_log_index: Index, retry_at: Index) {
        let Some(progress) = self.progress(from) else { return self.ctx.report(LeaderFact::IgnoresReply) };
        if progress.next_index.prev() != prev_log_index || prev_log_index == Index(0) {
            // Ignore a stale rejection.
            return self.ctx.report(LeaderFact::IgnoresReply);
        }
        // This can fall below matchIndex if the follower has lost its disk.
        progress.next_index = retry_at.min(prev_log_index).max(Index(1));
        progress.sent_index = progress.next_index.prev();
        progress.overdue = false;
        let next = progress.next_index;
        self.ctx.report(LeaderFact::BacksUp { peer: from, conflict: prev_log_index, next });
        self.send_unsent(from);
    }

    /// "If there exists an N such that N > commitIndex, a majority of matchIndex\[i\] ≥ N, and log\[N\].term ==
    /// currentTerm: set commitIndex = N" (§5.3, §5.4).
    fn advance_commit_index(&mut self) {
        let Some(n) = self.stored_by_majority() else { return };
        let committed = self.server.commit_index;
        if n <= committed {
            return self.ctx.report(LeaderFact::HasCommitted { n, committed });
        }
        // The broken variant commits entries of earlier terms by counting replicas (Figure 8).
        if self.log().term_at(n) != Some(self.term()) && !self.raft.is(Variant::CommitOlderTerm) {
            return self.ctx.report(LeaderFact::MayNotCommit { n, committed });
        }

        self.ctx.report(LeaderFact::Commits { raft: self.raft, server: self.server, n });
        self.server.commit_index = n;
    }
}

/// The follower's side: AppendEntries RPC, receiver implementation (Figure 2).
impl Step<'_, '_> {
    pub(super) fn append_entries(&mut self, from: NodeId, rpc: &AppendEntries) {
        // 1. "Reply false if term < currentTerm" (§5.1).
        if rpc.term < self.term() {
            self.ctx.report(FollowerFact::RejectsOldLeader { rpc });
            return self.answer(from, rpc, Appended::OldTerm);
        }
        if self.is_leader() {
            // Two leaders in one term: only possible if Raft's rules or assumptions are broken.
            self.ctx.report(FollowerFact::LeadsItself { rpc });
            return;
        }
        self.ctx.report(FollowerFact::Follows { rpc });
        self.hear_leader(rpc.leader_id);

        // 2. "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm" (§5.3).
        if let Some(conflict) = self.conflict_with(rpc) {
            return self.answer(from, rpc, conflict);
        }
        let last_new = self.store(rpc);

        // 5. "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)".
        let commit_index = rpc.leader_commit.min(last_new);
        if commit_index > self.server.commit_index {
            self.ctx.report(FollowerFact::LearnsCommit { server: self.server, commit_index });
            self.server.commit_index = commit_index;
        }
        self.apply();
        self.ctx.report(FollowerFact::Acknowledges);
        self.answer(from, rpc, Appended::Match(last_new));
    }

    /// "If AppendEntries RPC received from new leader: convert to follower" (§5.2).
    pub(super) fn hear_leader(&mut self, leader: NodeId) {
        self.become_follower(Some(leader));
        if self.raft.keeps_to_leader() {
            self.server.lease.heard = Some(self.ctx.monotonic());
        }
        self.reset_election_timer();
    }

    fn conflict_with(&mut self, rpc: &AppendEntries) -> Option<Appended> {
        let prev_log_index = rpc.prev_log_index;
        let mine = self.log().term_at(prev_log_index);
        // Discarded entries were committed, so they match on every server.
        if prev_log_index < self.log().discarded() {
            return None;
        }
        if mine == Some(rpc.prev_log_term) {
            self.ctx.report(FollowerFact::Agrees { rpc });
            return None;
        }
        if self.raft.is(Variant::NoConsistencyCheck) {
            self.ctx.report(FollowerFact::SkipsCheck { rpc, mine });
            return None;
        }

        let log = self.log();
        // Committed entries match the leader's, so do not search below the commit index.
        let retry_at = match mine {
            Some(_) => log.first_of_term(prev_log_index, self.server.commit_index),
            None => log.last_index().next(),
        };
        self.ctx.report(FollowerFact::RefusesEntries { rpc, mine });
        Some(Appended::Conflict { prev_log_index, retry_at })
    }

    /// Steps 3 and 4: "If an existing entry conflicts with a new one (same index but different terms), delete the
    /// existing entry and all that follow it"; "append any new entries not already in the log" (§5.3). Returns the
    /// index of the last new entry.
    fn store(&mut self, rpc: &AppendEntries) -> Index {
        let log = self.log();
        // Without the consistency check, `prev_log_index` may lie beyond the log. Append at the end in that case.
        let first = rpc.prev_log_index.min(log.last_index()).next();
        let mut index = first;
        let known = rpc.entries.iter().take_while(|entry| {
            let same = index <= log.discarded() || log.term_at(index) == Some(entry.term);
            index = if same { index.next() } else { index };
            same
        });
        let known = known.count();
        let new = rpc.entries.get(known..).unwrap_or_default();
        let last_new = Index(first.prev().0.saturating_add(rpc.entries.len() as u64));
        if new.is_empty() {
            self.ctx.report(FollowerFact::HasEntries { rpc });
            return last_new;
        }

        self.ctx.report(FollowerFact::Stores { rpc, index, new });
        self.ctx.persist(|disk| {
            disk.log.delete_from(index);
            new.iter().for_each(|entry| disk.log.append(entry.clone()));
        });
        last_new
    }

    fn answer(&mut self, to: NodeId, rpc: &AppendEntries, result: Appended) {
        let reply = AppendEntriesReply {
            term: self.term(),
            result,
            heartbeat: rpc.entries.is_empty(),
            sent: rpc.sent,
        };
        self.ctx.send(to, Msg::AppendEntriesReply(reply));
    }
}
