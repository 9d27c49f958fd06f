//! Log compaction (§7; Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §5.1): to bound its log, each server
//! replaces the applied entries with a snapshot of its state machine.
//!
//! If a follower needs entries that the leader has discarded, the leader sends its snapshot instead (InstallSnapshot).
//! Here that is one message; the paper splits it into chunks.
//!
//! A snapshot includes the client sessions, because a client may retry a request whose entry was discarded.

use std::sync::Arc;

use lightcone_building_blocks::replicated::{LastMembers, Log, Sent, Snapshot};
use lightcone_sim::{NodeId, Ns};

use super::facts::ExtensionFact as Fact;
use super::messages::{AppendEntriesReply, Appended, InstallSnapshot, Msg, Timer};
use super::server::Step;
use super::{Raft, Variant};

/// The time needed to write a snapshot. The server keeps running meanwhile (dissertation, §5.1.1).
const WRITING: Ns = Ns::ms(5);

impl Raft {
    fn has_snapshots(&self) -> bool {
        self.params.snapshot_after > 0
    }
}

impl Step<'_, '_> {
    /// "Take a snapshot when the log reaches a fixed size" (§7).
    pub(super) fn plan_snapshot(&mut self) {
        let executed = self.server.last_applied.0.saturating_sub(self.log().discarded().0);
        if self.raft.has_snapshots()
            && executed >= self.raft.params.snapshot_after
            && !self.server.writes_snapshot
        {
            self.server.writes_snapshot = true;
            self.ctx.set_timer_after(Timer::Snapshot, WRITING);
        }
    }

    pub(super) fn take_snapshot(&mut self) {
        self.server.writes_snapshot = false;
        let index = self.server.last_applied;
        let (Some(term), Some(digest)) = (self.log().term_at(index), self.log().digest_at(index)) else {
            return;
        };
        if index > self.server.commit_index || index == self.log().discarded() {
            return;
        }
        let mut machine = self.server.machine.clone();
        if self.raft.is(Variant::SnapshotWithoutSessions) {
            machine.forget_sessions();
        }
        self.ctx.report(Fact::TakesSnapshot { index, variant: self.raft.params.variant });
        let members = LastMembers(self.log().members_at(index).map(|(_, members)| members.clone()));
        let snapshot =
            Snapshot { last_included_index: index, last_included_term: term, machine, digest, members };
        self.ctx.persist(|disk| {
            disk.snapshot = Some(Arc::new(snapshot));
            disk.log.discard_to(index);
        });
    }

    pub(super) fn load_snapshot(&mut self) {
        if let Some(snapshot) = self.disk().snapshot.clone() {
            self.server.machine = snapshot.machine.clone();
            self.server.last_applied = snapshot.last_included_index;
            self.server.commit_index = self.server.commit_index.max(snapshot.last_included_index);
        }
    }
}

/// InstallSnapshot RPC (Figure 13).
impl Step<'_, '_> {
    /// "The leader must occasionally send snapshots to followers that lag behind": when it "has already discarded the next log
    /// entry that it needs to send" (§7).
    pub(super) fn send_snapshot(&mut self, peer: NodeId) {
        let Some(snapshot) = self.disk().snapshot.clone() else { return };
        let (me, next) = (self.me(), snapshot.last_included_index.next());
        self.ctx.report(Fact::SendsSnapshot { peer, next });
        let rpc = InstallSnapshot { term: self.term(), leader_id: me, snapshot };
        self.ctx.send(peer, Msg::InstallSnapshot(rpc));
    }

    pub(super) fn install_snapshot(&mut self, from: NodeId, rpc: &InstallSnapshot) {
        // 1. "Reply immediately if term < currentTerm."
        if rpc.term < self.term() {
            return self.answer_snapshot(from, Appended::OldTerm);
        }
        if self.is_leader() {
            return;
        }
        self.hear_leader(rpc.leader_id);
        let snapshot = &rpc.snapshot;
        let (index, term) = (snapshot.last_included_index, snapshot.last_included_term);
        if index > self.server.last_applied {
            // 6. "If existing log entry has same index and term as snapshot's last included entry, retain log entries following
            //    it", 7. otherwise "discard the entire log".
            let continues = self.log().term_at(index) == Some(term);
            self.ctx.persist(|disk| {
                disk.snapshot = Some(snapshot.clone());
                if continues {
                    disk.log.discard_to(index);
                } else {
                    disk.log = Log::after_snapshot(snapshot);
                }
            });
            // 8. "Reset state machine using snapshot contents."
            self.load_snapshot();
            self.ctx.report(Fact::InstallsSnapshot { from, index });
        }
        self.answer_snapshot(from, Appended::Match(index));
    }

    /// Replies with an `AppendEntriesReply`. In the paper, the reply carries only the term.
    fn answer_snapshot(&mut self, to: NodeId, result: Appended) {
        let reply = AppendEntriesReply { term: self.term(), result, heartbeat: false, sent: Sent(None) };
        self.ctx.send(to, Msg::AppendEntriesReply(reply));
    }
}
