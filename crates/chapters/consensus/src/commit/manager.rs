//! The resource manager: votes in its own instance of Paxos, then waits for the outcome.

use itertools::Itertools;
use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;

use super::messages::{Msg, Timer, Txn};
use super::{Commit, Step};

impl Step<'_, '_> {
    /// On startup, sets a timer for each transaction that has a vote but no outcome on disk.
    pub(super) fn wait_for_decisions(&mut self) {
        let disk = self.ctx.stable();
        let open = disk.votes.iter().filter(|(txn, _)| !disk.decisions.contains_key(*txn));
        let open = open.map(|(txn, _)| *txn).collect_vec();
        for txn in open {
            self.server.uncertain.insert(txn, false);
            self.wait(Timer::Uncertain(txn));
        }
    }

    /// Handles a client's request: this manager votes, then has the leader ask the other managers (§4).
    pub(super) fn run(&mut self, txn: Txn, no: &[NodeId]) {
        if let Some(&decision) = self.server.known.get(&txn) {
            self.note_known(txn, decision);
            return self.ctx.send(txn.client, Msg::Outcome { txn, decision });
        }

        self.server.asked.insert(txn);
        let leader = self.commit.leader(self.server.leader);
        self.prepare(leader, txn, no);
        if !self.server.known.contains_key(&txn) {
            self.send(leader, Msg::Begin { txn, no: no.to_vec() });
        }
    }

    /// Phase 2a of ballot 0. The vote is persisted before it is sent, and never changes.
    pub(super) fn prepare(&mut self, leader: NodeId, txn: Txn, no: &[NodeId]) {
        if let Some(&decision) = self.server.known.get(&txn) {
            return self.note_known(txn, decision);
        }

        let me = self.ctx.me();
        let vote = match self.ctx.stable().votes.get(&txn) {
            Some(&vote) => {
                self.ctx.note(|| {
                    format!("{me} has already voted {vote} on {txn}, and tells the acceptors again.")
                });
                vote
            }
            None => {
                let vote = if no.contains(&me) { Vote::No } else { Vote::Yes };
                self.ctx.note(|| {
                    format!("{me} votes {vote} on {txn}, writes that to disk, and sends it to the acceptors.")
                });
                self.ctx.persist(|disk| _ = disk.votes.insert(txn, vote));
                self.ctx.headline(Rank::Step, ("vote", txn, vote), || format!("{me} votes {vote}: on {txn}"));

                self.server.uncertain.insert(txn, false);
                self.wait(Timer::Uncertain(txn));
                vote
            }
        };

        // F + 1 acceptors are enough if none fails (§4).
        let acceptors = self.commit.acceptors.clone();
        let enough = acceptors.start..acceptors.start + self.commit.params.faults + 1;
        self.send_all(&enough, &Msg::Vote { txn, vote, leader });
    }

    /// Asks the leader for the outcome after a timeout. Each retry goes to the next leader, since the last one may be
    /// down.
    pub(super) fn ask(&mut self, txn: Txn) {
        let me = self.ctx.me();
        let Some(has_asked) = self.server.uncertain.get_mut(&txn) else { return };
        if std::mem::replace(has_asked, true) {
            self.server.leader = self.server.leader.wrapping_add(1) % self.commit.leaders.len().max(1) as u16;
        }

        let leader = self.commit.leader(self.server.leader);
        if leader != me {
            self.ctx
                .headline(Rank::Step, ("doubt", txn), || format!("{me} lacks the outcome: it asks {leader}"));
        }
        self.ctx
            .note(|| format!("{me} has voted on {txn}, and does not know the outcome: it asks {leader}."));
        self.wait(Timer::Uncertain(txn));
        self.send(leader, Msg::Ask { txn });
    }

    pub(super) fn on_outcome(&mut self, from: NodeId, txn: Txn, decision: Decision) {
        let me = self.ctx.me();
        let is_new = !self.server.known.contains_key(&txn);
        if is_new {
            self.ctx.note(|| format!("{me} {decision}s {txn}, as {from} has announced."));
        } else if from != me {
            self.ctx.note(|| format!("{me} already knows the outcome of {txn}."));
        }

        self.end(txn, decision);
        if is_new {
            self.ctx.headline(Rank::Step, ("outcome", txn), || {
                format!("{me} {decision}s {txn}: as {from} has announced")
            });
        }
    }

    pub(super) fn end(&mut self, txn: Txn, decision: Decision) {
        self.server.known.insert(txn, decision);
        let me = self.ctx.me();
        if Commit::plays(&self.commit.managers, me) && !self.ctx.stable().decisions.contains_key(&txn) {
            self.ctx.persist(|disk| _ = disk.decisions.insert(txn, decision));
        }

        if self.server.uncertain.remove(&txn).is_some() {
            self.ctx.cancel(Timer::Uncertain(txn));
        }
        if self.server.ballots.remove(&txn).is_some() {
            self.ctx.cancel(Timer::Decide(txn));
        }

        if self.server.asked.remove(&txn) {
            self.ctx.send(txn.client, Msg::Outcome { txn, decision });
        }
    }
}
