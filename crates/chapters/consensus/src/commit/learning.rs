//! Derives a transaction's outcome from the accepted values.

use lightcone_kit::commit::{Decision, Vote};
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Map;

use super::messages::{Ballot, Msg, Txn, Votes};
use super::{Commit, Step};

impl Commit {
    /// Returns `Commit` if a quorum has accepted *yes* in every instance, `Abort` if a quorum has accepted *no* in any
    /// instance, and `None` otherwise (§4).
    pub(super) fn outcome(&self, accepted: &Map<NodeId, Votes>) -> Option<Decision> {
        let is_chosen = |manager: NodeId, vote: Vote| {
            let same = accepted.values().filter(|votes| votes.get(&manager) == Some(&vote)).count();
            same >= self.quorum()
        };
        let managers = || Commit::all(&self.managers);
        if managers().any(|manager| is_chosen(manager, Vote::No)) {
            Some(Decision::Abort)
        } else {
            managers().all(|manager| is_chosen(manager, Vote::Yes)).then_some(Decision::Commit)
        }
    }
}

impl Step<'_, '_> {
    /// Handles `Accepted` at the leader or, with `Params::faster`, at each manager.
    pub(super) fn learn(&mut self, from: NodeId, txn: Txn, ballot: Ballot, votes: &Votes) {
        if self.server.known.contains_key(&txn) {
            return;
        }
        let accepted = self.server.heard.or_default((txn, ballot));
        accepted.insert(from, votes.clone());
        let Some(decision) = self.commit.outcome(accepted) else { return };
        self.server.heard.remove(&(txn, ballot));
        self.ctx.note(|| {
            let quorum = self.commit.quorum();
            if quorum > usize::from(self.commit.params.faults) {
                format!("The deciding votes have a quorum of acceptors: {decision} {txn}.")
            } else {
                format!("The deciding votes have a quorum of only {quorum}, one too few: {decision} {txn}.")
            }
        });
        if self.commit.params.faster {
            self.end(txn, decision);
        } else {
            self.announce(txn, decision);
        }
    }

    fn announce(&mut self, txn: Txn, decision: Decision) {
        self.end(txn, decision);
        self.send_all(&self.commit.managers.clone(), &Msg::Outcome { txn, decision });
    }
}
