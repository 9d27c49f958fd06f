//! Log replication and the commit rule (§5.3, §5.4.2).

use lightcone_kit::replicated::{Command, Entry, Index, Sent, command_text};
use lightcone_kit::words::TextOr;
use lightcone_sim::ids::NodeId;

use super::Variant;
use super::messages::{AppendEntries, AppendEntriesReply, Appended, Msg, Timer};
use super::server::Step;
use super::state::{Progress, Role};

/// The leader's side.
impl Step<'_, '_> {
    /// "If command received from client: append entry to local log, respond after entry applied to state machine"
    /// (Figure 2). Replication starts immediately.
    pub(super) fn append_as_leader(&mut self, command: Command) {
        let (term, index) = (self.term(), self.log().last_index().next());
        self.ctx.note(|| {
            if self.raft.is(Variant::ApplyUncommitted) {
                format!("It becomes entry {index} of term {term}, and is executed at once.")
            } else {
                format!("It becomes entry {index} of term {term}, and is executed once a majority stores it (§5.3).")
            }
        });
        self.ctx.rule("append");
        self.ctx.persist(|disk| disk.log.append(Entry { term, command }));
        self.ctx.rule("replicate");
        for peer in self.peers() {
            self.send_unsent(peer);
        }
        // In a single-server cluster, the entry commits immediately.
        self.commit();
        self.tell_copies(index.prev(), index);
    }

    fn commit(&mut self) {
        self.advance_commit_index();
        self.apply();
        self.finish_change();
    }

    pub(super) fn heartbeat_timeout(&mut self) {
        if self.is_leader() {
            self.ctx.set_timer_after(Timer::Heartbeat, self.raft.params.heartbeat_interval);
            self.ctx.rule("heartbeat");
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
                self.ctx.note(|| {
                    format!(
                        "{peer} has not answered since the last heartbeat: the entries go out again (§5.3)."
                    )
                });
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
        self.ctx.rule("contents");
        self.ctx.send(peer, Msg::AppendEntries(rpc));
    }

    pub(super) fn append_entries_reply(&mut self, from: NodeId, reply: &AppendEntriesReply) {
        self.ctx.rule("on-reply");
        if reply.term != self.term() {
            return;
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
            Appended::OldTerm => {}
        }
    }

    /// "If successful: update nextIndex and matchIndex for follower" (§5.3).
    fn matched(&mut self, from: NodeId, index: Index) {
        // Clamp the index: a correct follower never acknowledges entries beyond the end of the leader's log.
        let index = index.min(self.log().last_index());
        let Some(progress) = self.progress(from) else { return };
        // Replies can be reordered, so never decrease an index here.
        let before = progress.match_index;
        progress.overdue &= index < progress.next_index;
        progress.match_index = progress.match_index.max(index);
        progress.next_index = progress.next_index.max(index.next());
        progress.sent_index = progress.sent_index.max(index);
        self.ctx.rule("matched");
        if index > before {
            self.commit();
            self.tell_copies(before, index);
            self.hand_over(from);
        }
        self.send_unsent(from);
    }

    /// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry" (§5.3), in larger steps
    /// where the follower's hint allows.
    fn conflicted(&mut self, from: NodeId, prev_log_index: Index, retry_at: Index) {
        let Some(progress) = self.progress(from) else { return };
        if progress.next_index.prev() != prev_log_index || prev_log_index == Index(0) {
            // Ignore a stale rejection.
            return;
        }
        // This can fall below matchIndex if the follower has lost its disk.
        progress.next_index = retry_at.min(prev_log_index).max(Index(1));
        progress.sent_index = progress.next_index.prev();
        progress.overdue = false;
        let next = progress.next_index;
        self.ctx.rule("back-up");
        self.ctx.note(|| {
            format!("{from}'s log does not agree at {prev_log_index}: nextIndex for {from} goes back to {next} (§5.3).")
        });
        self.send_unsent(from);
    }

    /// "If there exists an N such that N > commitIndex, a majority of matchIndex\[i\] ≥ N, and log\[N\].term ==
    /// currentTerm: set commitIndex = N" (§5.3, §5.4).
    fn advance_commit_index(&mut self) {
        let me = self.me();
        let Some(n) = self.stored_by_majority() else { return };
        let committed = self.server.commit_index;
        if !self.ctx.check("advances", n > committed, || format!("{n} > {committed}")) {
            return;
        }
        let (term, of_term) = (self.term(), self.log().term_at(n).unwrap_or_default());
        let is_current = self.ctx.check("own-term", of_term == term, || format!("{of_term} = {term}"));
        // The broken variant commits entries of earlier terms by counting replicas (Figure 8).
        if !is_current && !self.raft.is(Variant::CommitOlderTerm) {
            self.ctx.note(|| {
                format!(
                    "By now a majority stores entry {n}, but it is of term {of_term}: only an entry of the current term \
                     {term} may be counted as committed (§5.4.2)."
                )
            });
            return;
        }

        let counts_itself = self.raft.is(Variant::RemovedLeaderCounts) && !self.config().voters.contains(&me);
        self.ctx.rule("commit");
        self.server.commit_index = n;
        self.ctx.note(|| {
            if counts_itself {
                format!("{me} is no voter, but counts its own copy: it commits the log up to {n}.")
            } else if !is_current {
                format!("Entry {n} is on a majority. {me} commits it, although it is of the older term {of_term}.")
            } else if self.server.last_applied >= n {
                format!("By now a majority stores the log up to {n}: it is committed (§5.3).")
            } else {
                format!("By now a majority stores the log up to {n}: it is committed, and {me} executes it (§5.3).")
            }
        });
        self.tell_commits(committed);
    }
}

/// The follower's side: AppendEntries RPC, receiver implementation (Figure 2).
impl Step<'_, '_> {
    pub(super) fn append_entries(&mut self, from: NodeId, rpc: &AppendEntries) {
        let (me, term) = (self.me(), self.term());
        // 1. "Reply false if term < currentTerm" (§5.1).
        if self.ctx.check("append-term", rpc.term < term, || format!("{} < {term}", rpc.term)) {
            self.ctx.rule("old-leader");
            self.ctx.note(|| {
                format!("{me} rejects {from}'s append: term {} is older than {me}'s term {term}.", rpc.term)
            });
            return self.answer(from, rpc, Appended::OldTerm);
        }
        if self.is_leader() {
            // Two leaders in one term: only possible if Raft's rules or assumptions are broken.
            self.ctx.note(|| format!("{me} leads term {term} itself, and does not listen to {from}."));
            return;
        }
        self.ctx.rule("follow");
        self.hear_leader(rpc.leader_id);
        // 2. "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm" (§5.3).
        if let Some(conflict) = self.conflict_with(rpc) {
            self.ctx.rule("conflict");
            return self.answer(from, rpc, conflict);
        }
        let last_new = self.store(rpc);
        self.ctx.rule("last-new");
        // 5. "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)".
        let commit_index = rpc.leader_commit.min(last_new);
        if commit_index > self.server.commit_index {
            self.ctx.rule("learn");
            self.server.commit_index = commit_index;
            self.ctx.note(|| {
                let then = if self.server.last_applied < commit_index { ", and executes it" } else { "" };
                format!("{me} learns that the log is committed up to {commit_index}{then}.")
            });
        }
        self.apply();
        self.ctx.rule("acknowledge");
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
        let (me, prev_log_index) = (self.me(), rpc.prev_log_index);
        let mine = self.log().term_at(prev_log_index);
        // Discarded entries were committed, so they match on every server.
        let values = || format!("{} ≠ {}", mine.text_or("none"), rpc.prev_log_term);
        if prev_log_index < self.log().discarded()
            || !self.ctx.check("differs", mine != Some(rpc.prev_log_term), values)
        {
            return None;
        }
        if self.raft.is(Variant::NoConsistencyCheck) {
            self.ctx.note(|| {
                format!("{me}'s log does not agree at {prev_log_index}, but this variant does not check.")
            });
            return None;
        }

        let log = self.log();
        // Committed entries match the leader's, so do not search below the commit index.
        let retry_at = match mine {
            Some(_) => log.first_of_term(prev_log_index, self.server.commit_index),
            None => log.last_index().next(),
        };
        self.ctx.note(|| {
            let found = match mine {
                Some(term) => format!("is of term {term}, not {}", rpc.prev_log_term),
                None => "does not exist".to_owned(),
            };
            format!("{me} refuses the entries: its entry {prev_log_index} before them {found} (§5.3).")
        });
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
            return last_new;
        }

        let deleted = log.get(index).map(|_| log.entries_from(index, u32::MAX)).unwrap_or_default();
        if let Some(Entry { term, command }) = deleted.first() {
            self.ctx.rule("delete");
            let (me, leader_term) =
                (self.ctx.me(), new.first().map_or(Default::default(), |entry| entry.term));
            self.ctx.note(|| {
                format!(
                    "{me} deletes its log from {index} on: its entry {} is of term {term}, the leader's of term \
                     {leader_term} (§5.3).", command_text(command)
                )
            });
        }
        self.ctx.rule("store");
        self.ctx.persist(|disk| {
            disk.log.delete_from(index);
            new.iter().for_each(|entry| disk.log.append(entry.clone()));
        });
        self.tell_deletion(index, &deleted, || format!("{}'s log differs there", rpc.leader_id));
        last_new
    }

    /// Whether `rpc` continues this server's log with an entry that conflicts with one of its own.
    pub(super) fn is_overwritten_by(&self, rpc: &AppendEntries) -> bool {
        let log = self.log();
        let mine = (rpc.prev_log_index.next().0..=log.last_index().0).map(|index| log.term_at(Index(index)));
        log.term_at(rpc.prev_log_index) == Some(rpc.prev_log_term)
            && mine.zip(&rpc.entries).any(|(term, entry)| term != Some(entry.term))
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
