//! Another primary (§4.4).

use std::sync::Arc;

use itertools::Itertools;
use lightcone_kit::quorum::reached_by;
use lightcone_kit::replicated::{Command, Index};
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Map;
use lightcone_sim::time::Ns;

use super::Variant;
use super::messages::{Msg, NewView, Proposal, Timer, ViewChange, digest};
use super::replica::Step;

/// The longest that waiting is doubled.
const MOST_DOUBLINGS: u32 = 3;

/// Which requests keep their numbers, and the last stable checkpoint: what follows from a quorum's `ViewChange` messages. Numbers
/// in between that nobody has prepared get a request that does nothing.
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
    /// How many replicas want this view, or a later one.
    fn wanting(&self, view: u64) -> usize {
        self.replica.view_changes.values().filter(|change| change.view >= view).count()
    }

    /// Whether one replica has executed what this one cannot, and another has left the view. Backups that have executed never time
    /// out, so a view change may need the primary's own request for it.
    fn is_stranded(&self) -> bool {
        let (view, executed) = (self.disk().view, self.disk().executed.last_index());
        self.wanting(view.saturating_add(1)) > 0 && self.replica.reports.keys().any(|(n, _)| *n > executed)
    }

    /// Sets or stops the timers, as the state wants it.
    pub(super) fn set_timers(&mut self) {
        let disk = self.disk();
        let is_behind = disk.accepted.get_max().is_some_and(|(n, _)| *n > disk.executed.last_index())
            || disk.checkpoint > disk.executed.last_index();
        let misses = !self.replica.waiting.is_empty() || disk.is_changing || is_behind;
        // A new primary gets time once a quorum wants it (§4.5.2). Before that, nobody could begin.
        let waits = if disk.is_changing {
            self.wanting(disk.view) >= self.pbft.quorum()
        } else {
            !self.replica.waiting.is_empty() && (!self.is_primary() || self.is_stranded())
        };
        let patience = self.pbft.params.patience;
        if waits && !self.replica.is_timing {
            let after = Ns(patience.0 << self.replica.attempts.min(MOST_DOUBLINGS));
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
        (self.replica.is_timing, self.replica.is_repeating) = (waits, misses);
    }

    /// A request is not executed, or a new primary does not begin.
    pub(super) fn on_no_progress(&mut self) {
        let me = self.ctx.me();
        self.replica.is_timing = false;
        let view = self.disk().view;
        let primary = self.pbft.primary(view);
        self.ctx.note(|| format!("{me} suspects the primary, {primary}, and asks for view {}.", view + 1));
        self.change_to(view + 1);
    }

    /// What this replica has to say to a new primary.
    pub(super) fn own_view_change(&self, view: u64) -> Arc<ViewChange> {
        let disk = self.disk();
        let prepared = disk.prepared.iter().filter(|(n, _)| **n > disk.checkpoint);
        let prepared = prepared.map(|(n, proposal)| (*n, proposal.clone())).collect_vec();
        Arc::new(ViewChange { view, checkpoint: disk.checkpoint, prepared })
    }

    /// Leaves the view. From here on, the replica accepts nothing before a new view has begun.
    fn change_to(&mut self, view: u64) {
        self.ctx.persist(|disk| (disk.view, disk.is_changing) = (view, true));
        self.replica.attempts += 1;
        if std::mem::take(&mut self.replica.is_timing) {
            self.ctx.cancel(Timer::Primary);
        }
        let change = self.own_view_change(view);
        self.replica.view_changes.insert(self.ctx.me(), change.clone());
        self.broadcast(&Msg::ViewChange(change));
        self.begin_view();
    }

    /// Somebody wants another view.
    pub(super) fn view_change(&mut self, from: NodeId, change: &Arc<ViewChange>) {
        let me = self.ctx.me();
        let disk = self.disk();
        if change.view < disk.view || (change.view == disk.view && !disk.is_changing) {
            return self.show_view(from);
        }
        if self.replica.view_changes.get(&from).is_some_and(|known| known.view >= change.view) {
            return;
        }
        self.replica.view_changes.insert(from, change.clone());
        // One of f + 1 is honest: the replica joins them, though its own timer still runs (§4.5.2).
        let later = self.replica.view_changes.values().map(|change| change.view);
        let later = later.filter(|view| *view > self.disk().view).collect_vec();
        if let Some(view) = reached_by(later, self.pbft.faulty() + 1) {
            self.ctx.note(|| {
                format!(
                    "More than f replicas ask for view {view}, so one of them is honest: {me} joins them."
                )
            });
            self.change_to(view);
        }
        self.begin_view();
    }

    /// The new primary begins when a quorum wants it.
    fn begin_view(&mut self) {
        let (view, quorum) = (self.disk().view, self.pbft.quorum());
        if !self.disk().is_changing || !self.is_primary() {
            return;
        }
        let proofs = self.replica.view_changes.iter().filter(|(_, change)| change.view == view);
        let proofs = proofs.map(|(node, change)| (*node, change.clone())).collect_vec();
        if proofs.len() >= quorum {
            let (_, commands) = outcome(&proofs);
            let new = Arc::new(NewView { view, proofs, commands });
            self.broadcast(&Msg::NewView(new.clone()));
            self.enter(&new);
        }
    }

    /// A new primary begins. The proofs are valid no matter which replica forwards this.
    pub(super) fn new_view(&mut self, from: NodeId, new: &Arc<NewView>) {
        let disk = self.disk();
        if new.view < disk.view || (new.view == disk.view && !disk.is_changing) {
            return;
        }
        let is_proven = new.proofs.len() >= self.pbft.quorum()
            && new.proofs.iter().all(|(_, change)| change.view == new.view);
        let is_right = is_proven && outcome(&new.proofs).1 == new.commands;
        // The deviation: nobody checks the new primary.
        if !is_right && !self.pbft.is(Variant::TrustNewPrimary) {
            return self
                .ctx
                .note(|| format!("{from} lies: this does not follow from what the others have prepared."));
        }
        self.enter(new);
    }

    fn enter(&mut self, new: &Arc<NewView>) {
        let (view, checkpoint) = (new.view, outcome(&new.proofs).0);
        let proposal =
            |command: &Command| Proposal { view, digest: digest(command), command: command.clone() };
        let accepted = new.commands.iter().map(|(n, command)| (*n, proposal(command))).collect();
        self.ctx.persist(|disk| {
            (disk.view, disk.is_changing, disk.accepted) = (view, false, accepted);
            disk.checkpoint = disk.checkpoint.max(checkpoint);
            disk.new_view = Some(new.clone());
        });
        if std::mem::take(&mut self.replica.is_timing) {
            self.ctx.cancel(Timer::Primary);
        }
        let primary = self.pbft.primary(view);
        let kept = new.commands.len();
        self.ctx.note(|| {
            format!("View {view} begins, with {primary} as its primary. Sequence numbers taken over: {kept}.")
        });
        let numbers = new.commands.iter().map(|(n, command)| (*n, digest(command))).collect_vec();
        for (n, digest) in numbers {
            if self.is_primary() { self.advance(n) } else { self.prepare(view, n, digest) }
        }
        self.propose_waiting();
    }

    /// Shows how the view has begun to somebody who has missed it.
    pub(super) fn show_view(&mut self, to: NodeId) {
        if let Some(new) = self.disk().new_view.clone().filter(|new| new.view == self.disk().view) {
            self.ctx.send(to, Msg::NewView(new));
        }
    }
}
