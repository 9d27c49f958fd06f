//! The view change (§4.2): when the primary is silent, the next replica takes its place.

use lightcone_building_blocks::replicated::{Index, Log};
use lightcone_sim::NodeId;
use lightcone_sim::sorted::{Map, Set};

use super::Variant;
use super::facts::ViewChangeFact as Fact;
use super::messages::{Body, Held, Timer};
use super::replica::{Status, Step};

impl Step<'_, '_> {
    /// Starts a change to the next view, after a timeout waiting for the primary or for STARTVIEW.
    pub(super) fn primary_is_silent(&mut self) {
        if matches!(self.replica.status, Status::Recovering(_)) || self.is_primary() {
            return;
        }

        let view = self.replica.view + 1;
        self.ctx.report(Fact::TimesOut { vr: self.vr, replica: self.replica, view });
        self.leave_for(view);
    }

    /// Step 1: "advances its view-number, sets its status to view-change, and sends a STARTVIEWCHANGE message".
    fn leave_for(&mut self, view: u64) {
        self.ctx.report(Fact::Leaves);
        self.ctx.cancel(Timer::Commit);
        self.replica.view = view;
        self.replica.status = Status::ViewChange { started: Set::new(), is_told: false, held: Map::new() };
        self.wait_for_primary();

        self.broadcast(&Body::StartViewChange { view });
        self.count_started();
    }

    /// Joins the view change of `from`, if that is for a later view.
    fn join(&mut self, from: NodeId, view: u64) {
        let mine = self.replica.view;
        if view <= mine {
            return self.ctx.report(Fact::KeepsView { view, mine });
        }

        self.ctx.report(Fact::Joins { replica: self.replica, from, view });
        self.leave_for(view);
    }

    pub(super) fn start_view_change(&mut self, from: NodeId, view: u64) {
        self.join(from, view);
        if let Status::ViewChange { started, .. } = &mut self.replica.status
            && view == self.replica.view
        {
            started.insert(from);
            self.count_started();
            self.ctx.report(Fact::CountsVote { from, view });
        } else {
            self.ctx.report(Fact::IgnoresVote { view, mine: self.replica.view });
        }
    }

    /// Step 2: "When replica i receives STARTVIEWCHANGE messages for its view-number from f other replicas, it sends a DOVIEWCHANGE
    /// message to the node that will be the primary in the new view."
    fn count_started(&mut self) {
        let f = self.f();
        let me = self.ctx.me();
        let view = self.replica.view;
        let Status::ViewChange { started, is_told, .. } = &mut self.replica.status else { return };
        let others = started.len();
        if others < f {
            return self.ctx.report(Fact::LacksVotes { view, started });
        }
        if std::mem::replace(is_told, true) {
            return self.ctx.report(Fact::HasSentLog { others });
        }

        let replica = &self.replica;
        let held =
            Held { log: replica.log.clone(), last_normal: replica.last_normal, commit: replica.commit };
        let primary = self.vr.primary(view);
        self.ctx.report(Fact::SendsLog { view, others, primary });
        if primary == me {
            self.do_view_change(me, view, &held);
        } else {
            self.send_to_replica(primary, Body::DoViewChange { view, held });
        }
    }

    pub(super) fn do_view_change(&mut self, from: NodeId, view: u64, theirs: &Held) {
        self.join(from, view);
        if let Status::ViewChange { held, .. } = &mut self.replica.status
            && view == self.replica.view
        {
            held.insert(from, theirs.clone());
            self.count_held();
        } else {
            self.ctx.report(Fact::IgnoresVote { view, mine: self.replica.view });
        }
    }

    /// Step 3: with f + 1 DOVIEWCHANGE messages, the new primary "selects as the new log the one contained in the
    /// message with the largest v′; if several messages have the same v′ it selects the one among them with the largest
    /// n".
    fn count_held(&mut self) {
        let f = self.f();
        let view = self.replica.view;
        let Status::ViewChange { held, .. } = &self.replica.status else { return };
        let logs = held.len();
        if logs <= f {
            return self.ctx.report(Fact::LacksLogs { view, held });
        }

        // The broken variant compares only lengths, although a longer log may be from an older view.
        let longest_only = self.vr.is(Variant::LongestLog);
        let rank = |held: &Held| (if longest_only { 0 } else { held.last_normal }, held.log.last_index());
        let Some((&who, best)) = held.iter().max_by_key(|(_, held)| rank(held)) else { return };
        let log = best.log.clone();
        let commit = held.values().map(|held| held.commit).max().unwrap_or_default();
        self.ctx.report(Fact::Begins { vr: self.vr, view, logs, who, best });

        self.replica.log = log.clone();
        self.enter(view);

        self.broadcast(&Body::StartView { view, log, commit });
        self.commit_later();
        self.execute_to(commit);
        self.commit_prepared();
    }

    pub(super) fn enter(&mut self, view: u64) {
        let is_own = self.vr.primary(view) == self.ctx.me();
        let replica = &mut self.replica;
        replica.is_own = is_own;
        replica.view = view;
        replica.last_normal = view;
        replica.status = Status::Normal;
        replica.prepared = Map::new();
        replica.told = Index(0);

        if self.is_primary() {
            self.ctx.cancel(Timer::Primary);
        } else {
            self.wait_for_primary();
        }
    }

    /// Step 5: a backup adopts the new log, and acknowledges its uncommitted operations.
    pub(super) fn start_view(&mut self, from: NodeId, view: u64, log: &Log, commit: Index) {
        if view < self.replica.view || view == self.replica.view && self.is_normal() {
            return self.ctx.report(Fact::IgnoresStart { view, mine: self.replica.view });
        }

        let op = log.last_index();
        self.ctx.report(Fact::Enters { from, view, old: &self.replica.log, log, commit });
        self.ctx.cancel(Timer::Commit);
        self.replica.log = log.clone();
        self.enter(view);

        if op > commit {
            self.send_to_replica(from, Body::PrepareOk { view, op });
        }
        self.execute_to(commit);
    }
}
