//! View changes, which replace the primary (§4.4).

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::quorum::reached_by;
use lightcone_building_blocks::replicated::{Command, Index};
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Ns};

use super::Variant;
use super::facts::ViewChangeFact as Fact;
use super::messages::{Msg, NewView, Proposal, Timer, ViewChange, digest};
use super::replica::Step;

const MAX_DOUBLINGS: u32 = 3;

/// Computes, from a quorum's `ViewChange` messages, the latest stable checkpoint and the requests that keep their
/// sequence numbers. Gaps are filled with no-ops.
pub(super) fn outcome(proofs: &[(NodeId, Arc<ViewChange>)]) -> (Index, Vec<(Index, Command)>) {
    let checkpoint = proofs.iter().map(|(_, change)| change.checkpoint).max().unwrap_or_default();
    let mut found: Map<Index, &Proposal> = Map::new();
    for (n, proposal) in proofs.iter().flat_map(|(_, change)| &change.prepared) {
        if *n > checkpoint && found.get(n).is_none_or(|other| other.view < proposal.view) {
            found.insert(*n, proposal);
        }
    }
    let last = found.keys().last().copied().unwrap_or(checkpoint);
    let command = |n| found.get(&n).map_or(Command::NoOp, |proposal| proposal.command.clone());
    (checkpoint, (checkpoint.0 + 1..=last.0).map(Index).map(|n| (n, command(n))).collect_vec())
}

impl Step<'_, '_> {
    fn wanting(&self, view: u64) -> usize {
        self.replica.view_changes.values().filter(|change| change.view >= view).count()
    }

    /// Whether this replica lacks a request that another has executed, while some replica is asking for a later view.
    /// The primary must then time out too: up-to-date backups never do, so the view change may need its vote.
    fn is_stranded(&self) -> bool {
        let view = self.disk().view;
        let executed = self.disk().executed.last_index();
        self.wanting(view.saturating_add(1)) > 0 && self.replica.reports.keys().any(|(n, _)| *n > executed)
    }

    /// Starts or cancels the view change and retransmission timers to match the current state.
    pub(super) fn set_timers(&mut self) {
        let disk = self.disk();
        let is_behind = disk.accepted.get_max().is_some_and(|(n, _)| *n > disk.executed.last_index())
            || disk.checkpoint > disk.executed.last_index();
        let misses = !self.replica.waiting.is_empty() || disk.is_changing || is_behind;

        // During a view change, start the timeout only once a quorum has requested the view (§4.5.2), because the new
        // primary cannot start the view before then.
        let waits = if disk.is_changing {
            self.wanting(disk.view) >= self.pbft.quorum()
        } else {
            !self.replica.waiting.is_empty() && (!self.is_primary() || self.is_stranded())
        };

        let patience = self.pbft.params.patience;
        if waits && !self.replica.is_timing {
            let after = Ns(patience.0 << self.replica.attempts.min(MAX_DOUBLINGS));
            self.report(Fact::StartsTimer);
            self.ctx.set_timer_after(Timer::Primary, after);
        } else if !waits && self.replica.is_timing {
            self.ctx.cancel(Timer::Primary);
        }

        if misses && !self.replica.is_repeating {
            let after = Ns(patience.0 / 2);
            self.ctx.set_timer_after(Timer::Repeat, after);
        } else if !misses && self.replica.is_repeating {
            self.ctx.cancel(Timer::Repeat);
        }

        self.replica.is_timing = waits;
        self.replica.is_repeating = misses;
    }

    /// Requests the next view after a timeout waiting for an execution or a `NewView`.
    pub(super) fn on_no_progress(&mut self) {
        self.replica.is_timing = false;
        let view = self.disk().view;

        self.report(Fact::TimesOut { view });
        self.change_to(view + 1);
    }

    pub(super) fn own_view_change(&self, view: u64) -> Arc<ViewChange> {
        let disk = self.disk();
        let prepared = disk.prepared.iter().filter(|(n, _)| **n > disk.checkpoint);
        let prepared = prepared.map(|(n, proposal)| (*n, proposal.clone())).collect_vec();
        Arc::new(ViewChange { view, checkpoint: disk.checkpoint, prepared })
    }

    /// Leaves the current view and requests `view`. The replica accepts no proposals until a new view starts.
    fn change_to(&mut self, view: u64) {
        let me = self.ctx.me();
        self.report(Fact::Leaves { view });
        self.ctx.persist(|disk| (disk.view, disk.is_changing) = (view, true));

        self.replica.attempts += 1;
        if std::mem::take(&mut self.replica.is_timing) {
            self.ctx.cancel(Timer::Primary);
        }

        let change = self.own_view_change(view);
        self.replica.view_changes.insert(me, change.clone());
        self.broadcast(&Msg::ViewChange(change));
        self.begin_view();
    }

    pub(super) fn view_change(&mut self, from: NodeId, change: &Arc<ViewChange>) {
        let disk = self.disk();
        if change.view < disk.view || (change.view == disk.view && !disk.is_changing) {
            self.report(Fact::IgnoresOldVote);
            return self.show_view(from);
        }
        if self.replica.view_changes.get(&from).is_some_and(|known| known.view >= change.view) {
            return self.report(Fact::IgnoresRepeat { from, change });
        }

        self.replica.view_changes.insert(from, change.clone());

        // If f + 1 replicas request a later view, one of them is honest, so join without waiting for the timeout
        // (§4.5.2).
        let later = self.replica.view_changes.values().map(|change| change.view);
        let later = later.filter(|view| *view > self.disk().view).collect_vec();
        if let Some(view) = reached_by(later, self.pbft.faulty() + 1) {
            self.report(Fact::Joins { view });
            self.change_to(view);
        } else {
            self.report(Fact::CountsVote { view: change.view });
        }
        self.begin_view();
    }

    /// At the new primary, broadcasts `NewView` once a quorum has requested the view.
    fn begin_view(&mut self) {
        if !self.disk().is_changing || !self.is_primary() {
            return;
        }

        let view = self.disk().view;
        let quorum = self.pbft.quorum();
        let proofs = self.replica.view_changes.iter().filter(|(_, change)| change.view == view);
        let proofs = proofs.map(|(node, change)| (*node, change.clone())).collect_vec();
        if proofs.len() < quorum {
            return self.report(Fact::LacksVotes { have: proofs.len() });
        }

        self.report(Fact::Begins { have: proofs.len() });
        let (_, commands) = outcome(&proofs);
        let new = Arc::new(NewView { view, proofs, commands });
        self.broadcast(&Msg::NewView(new.clone()));
        self.enter(&new);
    }

    /// Verifies a `NewView` and enters its view. The proofs are valid no matter which replica forwards the message.
    pub(super) fn new_view(&mut self, from: NodeId, new: &Arc<NewView>) {
        let view = new.view;
        let disk = self.disk();
        let is_old = view < disk.view || (view == disk.view && !disk.is_changing);
        if is_old {
            return self.report(Fact::IgnoresNewView { view });
        }

        let is_proven = new.proofs.len() >= self.pbft.quorum()
            && new.proofs.iter().all(|(_, change)| change.view == view);
        let is_right = is_proven && outcome(&new.proofs).1 == new.commands;
        if !is_right && !self.pbft.is(Variant::TrustNewPrimary) {
            return self.report(Fact::RejectsNewView { from, view, is_proven });
        }

        self.report(Fact::AcceptsNewView { view, is_right });
        self.enter(new);
    }

    fn enter(&mut self, new: &Arc<NewView>) {
        let view = new.view;
        let (checkpoint, _) = outcome(&new.proofs);
        let proposal =
            |command: &Command| Proposal { view, digest: digest(command), command: command.clone() };
        let accepted = new.commands.iter().map(|(n, command)| (*n, proposal(command))).collect();
        self.report(Fact::Enters { new });
        self.ctx.persist(|disk| {
            (disk.view, disk.is_changing, disk.accepted) = (view, false, accepted);
            disk.checkpoint = disk.checkpoint.max(checkpoint);
            disk.new_view = Some(new.clone());
        });
        if std::mem::take(&mut self.replica.is_timing) {
            self.ctx.cancel(Timer::Primary);
        }

        let numbers = new.commands.iter().map(|(n, command)| (*n, digest(command))).collect_vec();
        for (n, digest) in numbers {
            if self.is_primary() {
                self.advance(n);
            } else {
                self.report(Fact::PreparesAgain);
                self.prepare(view, n, digest);
            }
        }
        self.propose_waiting();
    }

    /// Sends the current view's `NewView` to a replica that missed it.
    pub(super) fn show_view(&mut self, to: NodeId) {
        if let Some(new) = self.disk().new_view.clone().filter(|new| new.view == self.disk().view) {
            self.ctx.send(to, Msg::NewView(new));
        }
    }
}
