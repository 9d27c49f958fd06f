//! The view change (§4.2): when the primary is silent, the next replica takes its place.

use lightcone_kit::replicated::{Index, Log};
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::{Map, Set};

use super::Variant;
use super::messages::{Body, Held, Timer};
use super::replica::{Status, Step};

impl Step<'_, '_> {
    /// Starts a change to the next view, after a timeout waiting for the primary or for STARTVIEW.
    pub(super) fn primary_is_silent(&mut self) {
        if matches!(self.replica.status, Status::Recovering(_)) || self.is_primary() {
            return;
        }
        let (me, view) = (self.ctx.me(), self.replica.view + 1);
        let next = self.vr.primary(view);
        self.ctx
            .note(|| format!("{me} starts a view change to view {view}, whose primary is {next} (§4.2)."));
        self.leave_for(view);
    }

    /// Step 1: "advances its view-number, sets its status to view-change, and sends a STARTVIEWCHANGE message".
    fn leave_for(&mut self, view: u64) {
        self.ctx.cancel(Timer::Commit);
        self.replica.view = view;
        self.replica.status = Status::ViewChange { started: Set::new(), is_told: false, held: Map::new() };
        self.wait_for_primary();
        self.broadcast(&Body::StartViewChange { view });
        self.count_started();
    }

    pub(super) fn start_view_change(&mut self, from: NodeId, view: u64) {
        if view > self.replica.view {
            self.leave_for(view);
        }
        if let Status::ViewChange { started, .. } = &mut self.replica.status
            && view == self.replica.view
        {
            started.insert(from);
            self.count_started();
        }
    }

    /// Step 2: "When replica i receives STARTVIEWCHANGE messages for its view-number from f other replicas, it sends a DOVIEWCHANGE
    /// message to the node that will be the primary in the new view."
    fn count_started(&mut self) {
        let (f, me, view) = (self.f(), self.ctx.me(), self.replica.view);
        let Status::ViewChange { started, is_told, .. } = &mut self.replica.status else { return };
        if started.len() < f || std::mem::replace(is_told, true) {
            return;
        }
        let replica = &self.replica;
        let held =
            Held { log: replica.log.clone(), last_normal: replica.last_normal, commit: replica.commit };
        match self.vr.primary(view) {
            primary if primary == me => self.do_view_change(me, view, &held),
            primary => self.send_to_replica(primary, Body::DoViewChange { view, held }),
        }
    }

    pub(super) fn do_view_change(&mut self, from: NodeId, view: u64, theirs: &Held) {
        if view > self.replica.view {
            self.leave_for(view);
        }
        if let Status::ViewChange { held, .. } = &mut self.replica.status
            && view == self.replica.view
        {
            held.insert(from, theirs.clone());
            self.count_held();
        }
    }

    /// Step 3: with f + 1 DOVIEWCHANGE messages, the new primary "selects as the new log the one contained in the
    /// message with the largest v′; if several messages have the same v′ it selects the one among them with the largest
    /// n".
    fn count_held(&mut self) {
        let (f, me, view) = (self.f(), self.ctx.me(), self.replica.view);
        let Status::ViewChange { held, .. } = &self.replica.status else { return };
        if held.len() <= f {
            return;
        }
        // The broken variant compares only lengths, although a longer log may be from an older view.
        let longest_only = self.vr.is(Variant::LongestLog);
        let rank = |held: &Held| (if longest_only { 0 } else { held.last_normal }, held.log.last_index());
        let Some((who, best)) = held.iter().max_by_key(|(_, held)| rank(held)) else { return };
        let (who, log, last_normal) = (*who, best.log.clone(), best.last_normal);
        let commit = held.values().map(|held| held.commit).max().unwrap_or_default();
        self.ctx.note(|| {
            let length = log.last_index();
            format!("{me} begins view {view} with {who}'s log: {length} operations, and {who} last served in view {last_normal}.")
        });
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
        (replica.view, replica.last_normal, replica.status) = (view, view, Status::Normal);
        (replica.prepared, replica.told) = (Map::new(), Index(0));
        if self.is_primary() {
            self.ctx.cancel(Timer::Primary);
        } else {
            self.wait_for_primary();
        }
    }

    /// Step 5: a backup adopts the new log, and acknowledges its uncommitted operations.
    pub(super) fn start_view(&mut self, from: NodeId, view: u64, log: &Log, commit: Index) {
        if view < self.replica.view || view == self.replica.view && self.is_normal() {
            return;
        }
        self.ctx.cancel(Timer::Commit);
        self.replica.log = log.clone();
        self.enter(view);
        let op = log.last_index();
        if op > commit {
            self.send_to_replica(from, Body::PrepareOk { view, op });
        }
        self.execute_to(commit);
    }
}
