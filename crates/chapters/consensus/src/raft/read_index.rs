//! ReadIndex reads (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §6.4): a leader answers reads from its own
//! state machine, after a majority has confirmed that it still leads.
//!
//! A read changes nothing, so it needs no log entry. But a leader may be deposed without knowing it, and would return
//! stale data. So the leader saves its commit index, sends a round of heartbeats, and answers once a majority has
//! acknowledged them. That proves that no later leader existed when the heartbeats were sent.
//!
//! In the dissertation, a new leader delays reads until it knows the current commit index. Here reads go through the
//! log until then.

use std::sync::Arc;

use lightcone_building_blocks::replicated::{ApplyResult, Request};
use lightcone_sim::NodeId;

use super::facts::ExtensionFact as Fact;
use super::messages::{Answer, Heartbeat, HeartbeatReply, Msg, Reply};
use super::server::Step;
use super::state::{Role, WaitingRead};
use super::{Raft, Variant};

impl Raft {
    pub(super) fn reads_locally(&self) -> bool {
        self.params.read_index || self.has_leases()
    }
}

/// The leader's side.
impl Step<'_, '_> {
    /// Whether this server is the leader and its commit index covers all entries of earlier terms.
    ///
    /// "The Leader Completeness Property guarantees that a leader has all committed entries, but at the start of its
    /// term, it may not know which those are. To find out, it needs to commit an entry from its term" (§6.4, step 1).
    pub(super) fn knows_what_is_committed(&self) -> bool {
        let next = self.server.commit_index.next();
        let is_known = self.log().term_at(next).is_none_or(|term| term == self.term());
        // The broken variant trusts a commit index that may be stale.
        self.is_leader() && (is_known || self.raft.is(Variant::ReadTooEarly))
    }

    /// Starts a read: "the leader saves its current commit index in a local variable readIndex" and "issues a new round
    /// of heartbeats" (§6.4, steps 2 and 3).
    pub(super) fn read_by_index(&mut self, request: &Arc<Request>) {
        let read_index = self.server.commit_index;
        self.server.reads.round += 1;
        let round = self.server.reads.round;
        self.ctx.report(Fact::BeginsRead { read_index });
        self.server.reads.waiting.push(WaitingRead { request: request.clone(), read_index, round });
        self.send_round();
        self.answer_reads();
    }

    fn send_round(&mut self) {
        let heartbeat = Heartbeat { term: self.term(), leader_id: self.me(), round: self.server.reads.round };
        for peer in self.peers() {
            self.ctx.send(peer, Msg::Heartbeat(heartbeat.clone()));
        }
    }

    /// Resends the latest round if reads are still waiting, since messages may have been lost.
    pub(super) fn repeat_round(&mut self) {
        if !self.server.reads.waiting.is_empty() {
            self.send_round();
        }
    }

    pub(super) fn heartbeat_reply(&mut self, from: NodeId, reply: &HeartbeatReply) {
        if reply.term != self.term() || !self.is_leader() {
            return;
        }
        self.has_answered(from);
        if let Some(answered) = self.server.reads.answered.get_mut(usize::from(from.number())) {
            *answered = reply.round.max(*answered);
        }
        self.answer_reads();
    }

    /// "Once these acknowledgments are received, the leader … waits for its state machine to advance at least as far as the
    /// readIndex", and "issues the query against its state machine" (§6.4, steps 3 to 5).
    fn answer_reads(&mut self) {
        let (me, reads) = (self.me(), &self.server.reads);
        let answered = |server: NodeId| match reads.answered.get(usize::from(server.number())) {
            Some(_) if server == me => reads.round,
            answered => answered.copied().unwrap_or(0),
        };
        // A majority has answered this round or a later one.
        let confirmed = self.config().reached(answered).unwrap_or(0);
        let is_trusting = self.raft.is(Variant::ReadUnconfirmed);
        let applied = self.server.last_applied;
        let may_answer =
            |read: &WaitingRead| (is_trusting || read.round <= confirmed) && read.read_index <= applied;
        let waiting = std::mem::take(&mut self.server.reads.waiting);
        let (ready, waiting): (Vec<_>, Vec<_>) = waiting.into_iter().partition(may_answer);
        self.server.reads.waiting = waiting;
        if ready.is_empty() {
            return;
        }
        self.ctx.report(Fact::AnswersReads { applied, is_trusting, variant: self.raft.params.variant });
        self.server.reads.answers =
            ready.iter().map(|read| (read.request.client, read.request.serial, applied)).collect();
        for WaitingRead { request, .. } in ready {
            let answer = Answer::Outcome(ApplyResult::Done(self.server.machine.read(&request.op)));
            self.ctx.send(request.client, Msg::Reply(Reply { serial: request.serial, answer }));
        }
    }
}

/// The follower's side.
impl Step<'_, '_> {
    /// Answers a leader's request for confirmation. If this server is in a later term, the reply carries that term.
    pub(super) fn heartbeat(&mut self, from: NodeId, rpc: &Heartbeat) {
        let term = self.term();
        if rpc.term == term && !matches!(self.server.role, Role::Leader { .. }) {
            self.hear_leader(rpc.leader_id);
        }
        // Echo the round only for a heartbeat of the current term. Rounds restart at 1 in each term, so a sender that
        // has been re-elected would mistake an old round for a current one. The broken variant echoes it anyway.
        let confirms = rpc.term == term || self.raft.is(Variant::CountOldHeartbeats);
        if confirms && rpc.term != term {
            self.ctx.report(Fact::ConfirmsOldHeartbeat { sent_in: rpc.term });
        }
        let round = if confirms { rpc.round } else { 0 };
        self.ctx.send(from, Msg::HeartbeatReply(HeartbeatReply { term, round }));
    }
}
