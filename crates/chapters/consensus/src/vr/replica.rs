//! Normal operation (§4.1) and state transfer (§5.2).

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::quorum::{majority, reached_by};
use lightcone_building_blocks::replicated::{
    ApplyResult, Command, Entry, Index, Log, Machine, Request, Term,
};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, NodeId};

use super::facts::{NormalFact as Fact, RecoveryFact, TransferFact};
use super::messages::{Body, Held, Msg, Restarts, Timer};
use super::recovery::Recovering;
use super::{Variant, Vr};

/// A replica's state (Figure 2), all of it in memory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The paper's view-number.
    pub view: u64,
    pub status: Status,
    /// Whether this replica is the primary of view `last_normal`.
    pub is_own: bool,
    /// The last view in which the status was normal.
    pub last_normal: u64,
    /// The log's length is the paper's op-number.
    pub log: Log,
    /// The paper's commit-number. All operations up to it are executed.
    pub commit: Index,
    /// The service, and the client-table: the last request of each client with its answer.
    pub machine: Machine,
    /// Primary only: the highest op-number that each backup has acknowledged.
    pub prepared: Map<NodeId, Index>,
    /// Primary only: the op-number at the last heartbeat. If that operation is still uncommitted and no later one has
    /// been added, the next heartbeat resends it.
    pub told: Index,
    pub restarts: Restarts,
}

impl Replica {
    pub(crate) fn is_primary(&self) -> bool {
        self.is_own && self.status == Status::Normal
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Status {
    #[default]
    Normal,
    /// Waiting for the next view to start.
    ViewChange {
        /// The other replicas that have sent STARTVIEWCHANGE.
        started: Set<NodeId>,
        /// Whether this replica has sent its DOVIEWCHANGE.
        is_told: bool,
        /// New primary only: the DOVIEWCHANGE messages received.
        held: Map<NodeId, Held>,
    },
    Recovering(Recovering),
}

pub(super) struct Step<'a, 'c> {
    pub vr: &'a Vr,
    pub replica: &'a mut Replica,
    pub ctx: &'a mut Ctx<'c, Vr>,
}

impl Step<'_, '_> {
    /// Returns the paper's f: one less than a majority of the replicas.
    pub(super) fn f(&self) -> usize {
        majority(self.vr.servers) - 1
    }

    pub(super) fn is_normal(&self) -> bool {
        self.replica.status == Status::Normal
    }

    pub(super) fn is_primary(&self) -> bool {
        self.replica.is_primary()
    }

    pub(super) fn send_to_replica(&mut self, to: NodeId, body: Body) {
        let restarts = self.replica.restarts.clone();
        self.ctx.send(to, Msg::Replica { restarts, body });
    }

    pub(super) fn broadcast(&mut self, body: &Body) {
        for peer in self.ctx.peers().collect_vec() {
            self.send_to_replica(peer, body.clone());
        }
    }

    pub(super) fn on_replica(&mut self, from: NodeId, restarts: &Restarts, body: &Body) {
        if let Body::AskRestarts { nonce } = body {
            return self.ask_restarts(from, *nonce);
        }
        if !self.counts(from, restarts) {
            return self.ctx.report(RecoveryFact::IgnoresOutdated { from });
        }

        match body {
            Body::KnownRestarts { nonce } => return self.known_restarts(from, *nonce),
            Body::RecoveryResponse { view, nonce, state } => {
                return self.recovery_response(from, *view, *nonce, state.as_ref());
            }
            _ => {}
        }
        if matches!(self.replica.status, Status::Recovering(_)) && !self.vr.is(Variant::RecoveringVotes) {
            return self.ctx.report(RecoveryFact::TakesNoPart { from, body });
        }

        match body {
            Body::Prepare { view, op, entry, commit } => self.prepare(from, *view, *op, entry, *commit),
            Body::PrepareOk { view, op } => self.prepare_ok(from, *view, *op),
            Body::Commit { view, commit } => {
                if self.is_from_primary(from, *view, None) {
                    self.ctx.report(Fact::LearnsCommit { from, commit: *commit });
                    self.learn_commit(from, *commit);
                }
            }
            Body::StartViewChange { view } => self.start_view_change(from, *view),
            Body::DoViewChange { view, held } => self.do_view_change(from, *view, held),
            Body::StartView { view, log, commit } => self.start_view(from, *view, log, *commit),
            Body::Recovery { nonce } => self.help_to_recover(from, *nonce),
            Body::GetState { view, after } => self.get_state(from, *view, *after),
            Body::NewState { view, after, entries, commit } => {
                self.new_state(from, *view, *after, entries, *commit)
            }
            // Handled above.
            Body::AskRestarts { .. } | Body::KnownRestarts { .. } | Body::RecoveryResponse { .. } => {}
        }
    }

    pub(super) fn request(&mut self, request: &Arc<Request>) {
        if !self.is_primary() {
            return self.ctx.report(Fact::IsNotPrimary);
        }

        // "If the request-number s isn't bigger than the information in the table it drops the request, but it will re-send the
        // response if the request is the most recent one from this client and it has already been executed."
        if let Some(outcome) = self.replica.machine.executed(request) {
            self.ctx.report(Fact::AnswersFromTable);
            return self.reply(request, outcome);
        }

        let open = self.replica.log.entries_from(self.replica.commit.next(), u32::MAX);
        let is_same =
            |entry: &Entry| matches!(&entry.command, Command::Client(other) if other.id == request.id);
        if open.iter().any(is_same) {
            return self.ctx.report(Fact::HasLogged);
        }

        let view = self.replica.view;
        let entry = Entry { term: Term(view), command: Command::Client(request.clone()) };
        self.replica.log.append(entry.clone());
        let op = self.replica.log.last_index();
        let commit = self.replica.commit;

        self.ctx.report(Fact::Logs { replica: self.replica, request, op });
        self.broadcast(&Body::Prepare { view, op, entry, commit });
        self.commit_prepared();
    }

    /// Appends the operation if it is the next one, or requests the missing ones if there is a gap (§4.1, step 4).
    fn prepare(&mut self, from: NodeId, view: u64, op: Index, entry: &Entry, commit: Index) {
        if !self.is_from_primary(from, view, Some(op)) {
            return;
        }

        let last = self.replica.log.last_index();
        if op > last.next() {
            self.ctx.report(Fact::FindsGap { op, last });
            return self.get_missing(from, last);
        }

        self.ctx.report(Fact::Confirms { op, last, entry });
        if op == last.next() {
            self.replica.log.append(entry.clone());
        }
        self.send_to_replica(from, Body::PrepareOk { view, op: self.replica.log.last_index() });
        self.learn_commit(from, commit);
    }

    /// Whether this replica is in `view` with normal status. If it missed the start of `view`, requests a state
    /// transfer and returns false. `op` is the op-number of a PREPARE.
    fn is_from_primary(&mut self, from: NodeId, view: u64, op: Option<Index>) -> bool {
        let mine = self.replica.view;
        if view < mine {
            self.ctx.report(Fact::IgnoresOldView { from, view, mine, op });
            return false;
        }

        self.ctx.report(Fact::HearsPrimary { view, mine });
        self.wait_for_primary();
        if view == mine && self.is_normal() {
            return true;
        }

        let commit = self.replica.commit;
        if self.vr.is(Variant::TruncateFirst) {
            // The broken variant follows the paper: it truncates its log and enters the view immediately.
            self.ctx.report(TransferFact::CutsLog { view, commit, old: &self.replica.log });
            self.replica.log.delete_from(commit.next());
            self.enter(view);
        } else {
            self.ctx.report(TransferFact::KeepsLog { view, commit });
        }

        self.send_to_replica(from, Body::GetState { view, after: commit });
        false
    }

    fn get_missing(&mut self, from: NodeId, after: Index) {
        let view = self.replica.view;
        self.ctx.report(TransferFact::AsksForMissing { after });
        self.send_to_replica(from, Body::GetState { view, after });
    }

    /// "A replica responds to a GETSTATE message only if its status is normal and it is currently in view v" (§5.2).
    fn get_state(&mut self, from: NodeId, view: u64, after: Index) {
        if !self.is_normal() || view != self.replica.view {
            return self.ctx.report(TransferFact::IsNotServing { view });
        }

        let entries = self.replica.log.entries_from(after.next(), u32::MAX);
        let commit = self.replica.commit;
        self.ctx.report(TransferFact::SendsState { from, after });
        self.send_to_replica(from, Body::NewState { view, after, entries, commit });
    }

    fn new_state(&mut self, from: NodeId, view: u64, after: Index, entries: &[Entry], commit: Index) {
        let last = self.replica.log.last_index();
        let is_outdated = view < self.replica.view || self.is_primary() && view == self.replica.view;
        if is_outdated || after > last {
            return self.ctx.report(TransferFact::IgnoresState { is_outdated, after, last });
        }

        let is_new_view = view > self.replica.view || !self.is_normal();
        let old = &self.replica.log;
        self.ctx.report(TransferFact::TakesState { from, view, old, after, entries, is_new_view });
        if is_new_view {
            // The view change may have replaced the uncommitted operations. Discard them only here, when their
            // replacements have arrived.
            self.replica.log.delete_from(after.next());
            self.enter(view);
        }

        let known = usize::try_from(self.replica.log.last_index().0 - after.0).unwrap_or(usize::MAX);
        for entry in entries.iter().skip(known) {
            self.replica.log.append(entry.clone());
        }
        let op = self.replica.log.last_index();
        self.send_to_replica(from, Body::PrepareOk { view, op });
        self.learn_commit(from, commit);
    }

    fn prepare_ok(&mut self, from: NodeId, view: u64, op: Index) {
        if !self.is_primary() || view != self.replica.view {
            return self.ctx.report(Fact::IgnoresConfirmation { view });
        }

        let known = self.replica.prepared.get(&from).copied().unwrap_or_default();
        self.replica.prepared.insert(from, known.max(op));
        self.ctx.report(Fact::CountsConfirmation { replica: self.replica, op });
        self.commit_prepared();
    }

    /// "The primary waits for f PREPAREOK messages from different backups; at this point it considers the operation (and all earlier
    /// ones) to be committed" (§4.1, step 5).
    pub(super) fn commit_prepared(&mut self) {
        let f = self.f();
        let prepared = self.replica.prepared.values().copied().collect_vec();
        let committed = if f == 0 { Some(self.replica.log.last_index()) } else { reached_by(prepared, f) };

        if let Some(op) = committed.filter(|&op| op > self.replica.commit) {
            self.ctx.report(Fact::Commits { replica: self.replica, op });
            self.execute_to(op);
        }
    }

    fn learn_commit(&mut self, from: NodeId, commit: Index) {
        self.execute_to(commit);

        let last = self.replica.log.last_index();
        if commit > last {
            self.get_missing(from, last);
        }
    }

    pub(super) fn execute_to(&mut self, commit: Index) {
        let answers = self.is_primary();
        while self.replica.commit < commit.min(self.replica.log.last_index()) {
            self.replica.commit = self.replica.commit.next();
            let entry = self.replica.log.get(self.replica.commit);
            let Some(Command::Client(request)) = entry.map(|entry| entry.command.clone()) else { continue };
            let outcome = self.replica.machine.execute(&request);
            if answers {
                self.reply(&request, outcome);
            }
        }
    }

    fn reply(&mut self, request: &Request, outcome: ApplyResult) {
        let (view, serial) = (self.replica.view, request.serial);
        self.ctx.send(request.client, Msg::Reply { view, serial, outcome });
    }

    /// Restarts the timer that triggers a view change.
    pub(super) fn wait_for_primary(&mut self) {
        let params = &self.vr.params;
        self.ctx.set_timer(Timer::Primary, params.primary_timeout_min, params.primary_timeout_max);
    }

    pub(super) fn commit_later(&mut self) {
        self.ctx.set_timer_after(Timer::Commit, self.vr.params.commit_interval);
    }

    pub(super) fn send_heartbeat(&mut self) {
        if !self.is_primary() {
            return self.ctx.report(Fact::SkipsHeartbeat);
        }

        let Replica { view, commit, .. } = *self.replica;
        let op = self.replica.log.last_index();
        let is_overdue = op > commit && op == self.replica.told;
        match self.replica.log.get(op).filter(|_| is_overdue).cloned() {
            Some(entry) => {
                self.ctx.report(Fact::Resends { op });
                self.broadcast(&Body::Prepare { view, op, entry, commit });
            }
            None => {
                self.ctx.report(Fact::SendsHeartbeat { commit });
                self.broadcast(&Body::Commit { view, commit });
            }
        }
        self.replica.told = op;
        self.commit_later();
    }
}
