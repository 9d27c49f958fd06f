//! The acceptor: stores the managers' votes. One promise covers all instances of a transaction.

use lightcone_building_blocks::commit::Vote;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::Count;

use super::describe::list;
use super::messages::{Ballot, Msg, Txn, Votes, name};
use super::{Commit, Step, Variant};

impl Step<'_, '_> {
    /// Phase 2b of ballot 0. Buffers votes until all managers have voted or one has voted no, so that one write and one
    /// message cover all instances (§4).
    pub(super) fn collect(&mut self, from: NodeId, txn: Txn, vote: Vote, leader: NodeId) {
        let me = self.ctx.me();
        let instances = self.ctx.stable().instances.get(&txn);
        let promised = instances.and_then(|acceptor| acceptor.promised);
        if promised.is_some() && !self.commit.is(Variant::AcceptOldBallot) {
            self.ctx.note(|| {
                format!("{me} rejects {from}'s vote in ballot 0: it has promised ballot {}.", name(promised))
            });
            return self.ctx.headline(Rank::Step, ("late vote", txn, from), || {
                format!("{me} rejects {from}'s vote: it has promised {}", name(promised))
            });
        }

        let accepted = instances.and_then(|acceptor| acceptor.accepted.as_ref());
        let mut votes = accepted.map_or_else(Votes::default, |(_, votes)| votes.clone());
        votes.extend(
            self.server.collected.remove(&txn).unwrap_or_default().iter().map(|(who, vote)| (*who, *vote)),
        );
        votes.insert(from, vote);

        let is_complete =
            votes.len() == self.commit.managers.len() || votes.values().any(|vote| *vote == Vote::No);
        if !is_complete {
            let have = votes.len();
            let all = self.commit.managers.len();
            self.ctx.note(|| {
                format!("As an acceptor, {me} has {have} of {all} votes on {txn}, and waits for the rest.")
            });
            let count = || Count::new(Commit::all(&self.commit.managers), votes.keys().copied(), all);
            self.ctx.count(("accepted", txn, Ballot::None), count, || {
                format!("{me} waits for votes: it has {have} of {all}")
            });
            self.server.collected.insert(txn, votes);
            return;
        }

        if accepted.is_none_or(|(_, before)| *before != votes) {
            self.write(txn, None, &votes);
        } else {
            self.ctx.note(|| format!("{me} has already accepted this vote, and reports it again."));
        }
        self.send_accepted(txn, None, votes, leader);
    }

    /// Persists `votes` as accepted in `ballot`, even if a higher ballot was promised. That case arises only in the
    /// variant `accept-old-ballot`.
    fn write(&mut self, txn: Txn, ballot: Ballot, votes: &Votes) {
        let me = self.ctx.me();
        self.ctx.note(|| {
            format!(
                "As an acceptor, {me} writes the votes to disk in ballot {}: {}.",
                name(ballot),
                list(votes)
            )
        });
        self.ctx.persist(|disk| {
            let mut acceptor = disk.instances.get(&txn).cloned().unwrap_or_default();
            if !acceptor.accept(ballot, votes.clone()) {
                acceptor.accepted = Some((ballot, votes.clone()));
            }
            disk.instances.insert(txn, acceptor);
        });

        // A higher ballot has the leader's proposal as its headline.
        if ballot.is_none() {
            self.ctx.headline(Rank::Step, ("accepted", txn, ballot), || {
                let noes = votes.iter().filter(|(_, vote)| **vote == Vote::No).map(|(manager, _)| manager);
                match noes.min() {
                    Some(manager) => format!("{me} accepts {manager}'s no: in ballot 0"),
                    None => format!("{me} accepts every yes: in ballot 0"),
                }
            });
        }
    }

    /// Sends `Accepted` to the leader. With `faster`, sends it to all managers instead, and also to a leader that has
    /// taken over.
    fn send_accepted(&mut self, txn: Txn, ballot: Ballot, votes: Votes, leader: NodeId) {
        let msg = Msg::Accepted { txn, ballot, votes };
        let mut is_told = false;
        if self.commit.params.faster {
            self.send_all(&self.commit.managers.clone(), &msg);
            is_told = ballot.is_none() || Commit::plays(&self.commit.managers, leader);
        }
        if !is_told {
            self.send(leader, msg);
        }
    }

    /// Phase 1b. First accepts any buffered votes in ballot 0.
    pub(super) fn promise(&mut self, from: NodeId, txn: Txn, ballot: Ballot) {
        if self.is_too_late(from, txn, ballot) {
            return;
        }

        let collected = self.server.collected.remove(&txn);
        self.ctx.persist(|disk| {
            let mut acceptor = disk.instances.get(&txn).cloned().unwrap_or_default();
            if let Some(votes) = collected {
                acceptor.accept(None, votes);
            }
            acceptor.promise(ballot);
            disk.instances.insert(txn, acceptor);
        });

        let me = self.ctx.me();
        let accepted = self.ctx.stable().instances.get(&txn).and_then(|acceptor| acceptor.accepted.clone());
        self.ctx.note(|| {
            let votes = accepted.as_ref().map_or_else(|| "nothing".to_owned(), |(_, votes)| list(votes));
            format!("{me} promises ballot {}, and reports what it has accepted: {votes}.", name(ballot))
        });
        self.send(from, Msg::Promise { txn, ballot, accepted });
    }

    /// Phase 2b of a ballot above 0.
    pub(super) fn accept(&mut self, from: NodeId, txn: Txn, ballot: Ballot, votes: &Votes) {
        if !self.is_too_late(from, txn, ballot) {
            self.write(txn, ballot, votes);
            self.send_accepted(txn, ballot, votes.clone(), from);
        }
    }

    /// Returns true and sends a `Nack` if this acceptor has promised a higher ballot.
    fn is_too_late(&mut self, from: NodeId, txn: Txn, ballot: Ballot) -> bool {
        let promised = self.ctx.stable().instances.get(&txn).and_then(|acceptor| acceptor.promised);
        self.server.round = self.server.round.max(super::messages::round(ballot));
        if promised > ballot {
            let me = self.ctx.me();
            for phase in ["proposal", "outcome"] {
                self.ctx.refusal((phase, txn), || format!("{} is higher", name(promised)));
            }
            self.ctx.note(|| {
                format!("{me} rejects ballot {}: it has promised ballot {}.", name(ballot), name(promised))
            });
            self.send(from, Msg::Nack { txn, promised });
        }
        promised > ballot
    }
}
