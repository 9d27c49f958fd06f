//! Reads by ReadIndex (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §6.4): a leader answers reads from its own state
//! machine, after a majority has confirmed that it still leads.
//!
//! A read changes nothing, so it needs no entry in five logs. But a leader that was deposed may not know it, and would answer from
//! the past. So it asks first: it remembers how far the log is committed, sends a round of heartbeats, and answers when a majority
//! has answered them. No later leader can have been elected before they set out.
//!
//! The dissertation has the leader wait at the beginning of its term until it knows what is committed. Here reads go through the
//! log until then.

use std::sync::Arc;

use lightcone_kit::replicated::{ApplyResult, Request};
use lightcone_sim::ids::NodeId;

use super::messages::{Answer, Heartbeat, HeartbeatReply, Msg, Reply};
use super::server::Step;
use super::state::{Role, WaitingRead};
use super::{Raft, Variant};

impl Raft {
    /// Whether leaders answer some reads from their own state machine.
    pub(super) fn reads_locally(&self) -> bool {
        self.params.read_index || self.has_leases()
    }
}

/// The leader's side.
impl Step<'_, '_> {
    /// Whether this server leads and knows of every entry that is committed whether it is.
    ///
    /// "The Leader Completeness Property guarantees that a leader has all committed entries, but at the start of its term, it may
    /// not know which those are. To find out, it needs to commit an entry from its term" (§6.4, step 1).
    pub(super) fn knows_what_is_committed(&self) -> bool {
        let next = self.server.commit_index.next();
        let is_known = self.log().term_at(next).is_none_or(|term| term == self.term());
        // The deviation: it reads from what it happens to know.
        self.is_leader() && (is_known || self.raft.is(Variant::ReadTooEarly))
    }

    /// A client reads: "the leader saves its current commit index in a local variable readIndex" and "issues a new round of
    /// heartbeats" (§6.4, steps 2 and 3).
    pub(super) fn read_by_index(&mut self, request: &Arc<Request>) {
        let (me, read_index) = (self.me(), self.server.commit_index);
        self.server.reads.round += 1;
        let round = self.server.reads.round;
        self.ctx.note(|| {
            format!(
                "{me} notes that the log is committed up to {read_index}, and asks the others whether it still leads (§6.4)."
            )
        });
        self.server.reads.waiting.push(WaitingRead { request: request.clone(), read_index, round });
        self.send_round();
        self.answer_reads();
    }

    /// Sends the heartbeats of the latest round.
    fn send_round(&mut self) {
        let heartbeat = Heartbeat { term: self.term(), leader_id: self.me(), round: self.server.reads.round };
        for peer in self.peers() {
            self.ctx.send(peer, Msg::Heartbeat(heartbeat.clone()));
        }
    }

    /// Reads that still wait at the next ordinary heartbeat ask again: messages may have been lost.
    pub(super) fn repeat_round(&mut self) {
        if !self.server.reads.waiting.is_empty() {
            self.send_round();
        }
    }

    /// A follower confirms that it still follows.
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
        // The deviation: nobody has to confirm anything.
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
        self.ctx.note(|| match is_trusting {
            true => format!("{me} assumes that it still leads, and answers from its log up to {applied}."),
            false => format!(
                "Most servers confirm that {me} leads: it answers from its log up to {applied} (§6.4)."
            ),
        });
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
    /// A leader asks whether it still leads. It does, unless this server has entered a later term: then the answer says so.
    pub(super) fn heartbeat(&mut self, from: NodeId, rpc: &Heartbeat) {
        let term = self.term();
        if rpc.term == term && !matches!(self.server.role, Role::Leader { .. }) {
            self.hear_leader(rpc.leader_id);
        }
        // Rounds begin at 1 in each term, and the sender may lead the current term, too: a refusal must confirm no round.
        // The deviation: it names the old term's round.
        let confirms = rpc.term == term || self.raft.is(Variant::CountOldHeartbeats);
        let round = if confirms { rpc.round } else { 0 };
        self.ctx.send(from, Msg::HeartbeatReply(HeartbeatReply { term, round }));
    }
}
