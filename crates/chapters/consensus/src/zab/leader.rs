//! The leader's side of the three phases.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_kit::quorum::{majority, reached_by};
use lightcone_kit::replicated::{Command, Entry, Index, Request, Term};
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::{Map, Set};

use super::Variant;
use super::messages::{Held, Msg, Syncing, Timer};
use super::server::{Role, Step};

/// The maximum number of proposals to resend to a follower per ping.
const MOST_AT_ONCE: u32 = 16;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LeaderState {
    /// The new epoch e′, or 0 until it is chosen.
    pub epoch: u64,
    pub phase: Phase,
    /// Phase 1: each follower's last promised epoch (CEPOCH).
    pub promised: Map<NodeId, u64>,
    /// Phase 1: each follower's history (ACK-E).
    pub held: Map<NodeId, Held>,
    /// Phases 2 and 3: the last index that each server has accepted, including the leader.
    pub accepted: Map<NodeId, Index>,
    /// The followers that have answered since the last quorum check.
    pub heard: Set<NodeId>,
    /// The last proposed index at the time of the previous ping. The next ping resends proposals to followers that have
    /// not accepted up to this index.
    pub pinged: Index,
    /// Pending `sync` requests: the requesting server, the client's request, and the index that must be delivered
    /// first.
    pub syncs: Vec<(NodeId, Syncing, Index)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Phase {
    /// Phase 1: the leader finds the latest epoch, and then the latest history.
    #[default]
    Discovery,
    /// Phase 2: a quorum adopts the leader's initial history.
    Synchronisation,
    /// Phase 3: the leader proposes new operations.
    Broadcast,
}

impl LeaderState {
    /// Whether the leader accepts requests: during broadcast or, if `early` is set (variant `broadcast-early`), also
    /// during synchronisation.
    pub(super) fn is_serving(&self, early: bool) -> bool {
        self.phase == Phase::Broadcast || early && self.phase == Phase::Synchronisation
    }
}

impl Step<'_, '_> {
    fn quorum(&self) -> usize {
        majority(self.zab.servers)
    }

    /// A non-leader tries to lead. A leader steps down unless it is broadcasting and a quorum has answered since the
    /// last check.
    pub(super) fn on_election_timer(&mut self) {
        let quorum = self.quorum();
        match &mut self.server.role {
            Role::Looking | Role::Following { .. } => self.try_to_lead(),
            Role::Leading(leading)
                if leading.phase == Phase::Broadcast && leading.heard.len() + 1 >= quorum =>
            {
                leading.heard = Set::new();
                self.ctx.set_timer_after(Timer::Election, self.zab.params.leader_timeout_max);
            }
            Role::Leading(_) => {
                let me = self.ctx.me();
                self.ctx.note(|| format!("No quorum follows {me}. It looks for a leader (phase 0)."));
                self.look();
            }
        }
    }

    /// Phase 0: offers to lead. Safety does not depend on which server leads.
    fn try_to_lead(&mut self) {
        let (me, promised) = (self.ctx.me(), self.disk().promised);
        self.ctx.note(|| format!("{me} has heard no leader, and is ready to lead."));
        let promised = Map::from([(me, promised)]);
        self.server.role = Role::Leading(LeaderState { promised, ..LeaderState::default() });
        self.patience();
        self.on_ping_timer();
        self.count_promised();
    }

    /// Phase 0: handles another server's offer to lead. A server without a leader follows the sender. Of two
    /// candidates, the one with the higher id wins.
    pub(super) fn on_lead(&mut self, from: NodeId) {
        match &self.server.role {
            Role::Leading(leading) if leading.epoch == 0 && from < self.ctx.me() => {
                self.ctx.send(from, Msg::Lead)
            }
            Role::Leading(leading) if leading.epoch > 0 => {}
            Role::Looking | Role::Leading(_) => self.follow(from),
            Role::Following { leader, is_synced: false, .. } if *leader == from => {
                self.ctx.send(from, Msg::CEpoch { promised: self.disk().promised })
            }
            Role::Following { .. } => {}
        }
    }

    pub(super) fn c_epoch(&mut self, from: NodeId, theirs: u64) {
        let Role::Leading(leading) = &mut self.server.role else { return };
        let epoch = leading.epoch;
        if epoch == 0 {
            leading.promised.insert(from, theirs);
            return self.count_promised();
        }
        if theirs > epoch {
            // This follower has promised a later epoch and can never join. Step down, so that a new epoch can include
            // it.
            return self.look();
        }
        match leading.phase {
            Phase::Discovery => self.ctx.send(from, Msg::NewEpoch { epoch }),
            // A late follower promises the epoch and accepts the history in one step.
            Phase::Synchronisation | Phase::Broadcast => self.send_history(from),
        }
    }

    /// Step l.1: with a quorum, the leader chooses an epoch "such that e′ is later than any e received".
    fn count_promised(&mut self) {
        let (quorum, me) = (self.quorum(), self.ctx.me());
        let held = self.held();
        let Role::Leading(leading) = &mut self.server.role else { return };
        if leading.promised.len() < quorum {
            return;
        }
        let epoch = leading.promised.values().max().copied().unwrap_or_default() + 1;
        leading.epoch = epoch;
        leading.held = Map::from([(me, held)]);
        let followers = leading.promised.keys().copied().filter(|node| *node != me).collect_vec();
        self.ctx.persist(|disk| disk.promised = epoch);
        self.ctx.note(|| {
            format!("{me} is followed by a quorum. Its epoch is {epoch}, later than all that they know.")
        });
        for follower in followers {
            self.ctx.send(follower, Msg::NewEpoch { epoch });
        }
        self.count_held();
    }

    pub(super) fn ack_epoch(&mut self, from: NodeId, epoch: u64, theirs: &Held) {
        let Role::Leading(leading) = &mut self.server.role else { return };
        if leading.epoch != epoch {
            return;
        }
        if leading.phase == Phase::Discovery {
            leading.held.insert(from, theirs.clone());
            self.count_held();
        } else {
            self.send_history(from);
        }
    }

    /// Step l.2: with a quorum, selects the history with the latest accepted epoch, breaking ties by the latest zxid.
    fn count_held(&mut self) {
        let (quorum, me) = (self.quorum(), self.ctx.me());
        let Role::Leading(leading) = &mut self.server.role else { return };
        if leading.held.len() < quorum {
            return;
        }
        let variant = self.zab.params.variant;
        let rank = |(node, held): &(&NodeId, &Held)| {
            let (epoch, last) = (held.history.last_term(), held.history.last_index());
            match variant {
                Variant::OwnHistory => (u64::from(**node == me), Term(0), Index(0)),
                // Broken: a longer history may be from an older epoch.
                Variant::LongestHistory => (0, Term(0), last),
                _ => (held.accepted, epoch, last),
            }
        };
        let Some((&who, held)) = leading.held.iter().max_by_key(rank) else { return };
        let (epoch, history) = (leading.epoch, held.history.clone());
        leading.phase = Phase::Synchronisation;
        leading.accepted = Map::from([(me, history.last_index())]);
        let followers = leading.held.keys().copied().filter(|node| *node != me).collect_vec();
        self.ctx.note(|| {
            format!(
                "{me} has seen a quorum's histories. Epoch {epoch} begins with {who}'s, of length {}.",
                history.last_index()
            )
        });
        self.ctx.persist(|disk| (disk.accepted, disk.history) = (epoch, history));
        for follower in followers {
            self.send_history(follower);
        }
        self.count_accepted();
    }

    /// Phase 2, step l.1.
    fn send_history(&mut self, to: NodeId) {
        let (epoch, history) = (self.disk().accepted, self.disk().history.clone());
        self.ctx.send(to, Msg::NewLeader { epoch, history });
    }

    pub(super) fn accepted(&mut self, from: NodeId, epoch: u64, upto: Index) {
        let Role::Leading(leading) = &mut self.server.role else { return };
        if leading.epoch != epoch || leading.phase == Phase::Discovery {
            return;
        }
        leading.heard.insert(from);
        let known = leading.accepted.get(&from).copied();
        leading.accepted.insert(from, known.unwrap_or_default().max(upto));
        let is_newcomer = known.is_none() && leading.phase == Phase::Broadcast;
        self.count_accepted();
        if is_newcomer {
            self.ctx.send(from, Msg::Commit { epoch, upto: self.server.delivered });
        }
    }

    /// Commits the entries that a quorum has accepted: first the initial history (phase 2), then each proposal (phase
    /// 3).
    fn count_accepted(&mut self) {
        let (quorum, me) = (self.quorum(), self.ctx.me());
        let Role::Leading(leading) = &mut self.server.role else { return };
        let Some(upto) = reached_by(leading.accepted.values().copied().collect_vec(), quorum) else { return };
        let epoch = leading.epoch;
        let is_new = leading.phase != Phase::Broadcast;
        if !is_new && upto <= self.server.delivered {
            return;
        }
        leading.phase = Phase::Broadcast;
        let followers = leading.accepted.keys().copied().filter(|node| *node != me).collect_vec();
        for follower in followers {
            self.ctx.send(follower, Msg::Commit { epoch, upto });
        }
        self.deliver(upto);
        self.answer_syncs();
        if is_new {
            self.ctx.note(|| {
                if self.zab.is(Variant::BroadcastEarly) {
                    format!("The history of epoch {epoch} has reached a quorum. {me} did not wait for that to take requests.")
                } else {
                    format!("{me} begins to broadcast (phase 3): a quorum has the history of epoch {epoch}.")
                }
            });
            self.on_ping_timer();
            self.ctx.set_timer_after(Timer::Election, self.zab.params.leader_timeout_max);
        }
    }

    /// Phase 3, step l.1: proposes `request`, unless it is already executed or pending.
    pub(super) fn propose_request(&mut self, request: &Arc<Request>) {
        let open = self.disk().history.entries_from(self.server.delivered.next(), u32::MAX);
        let is_same =
            |entry: &Entry| matches!(&entry.command, Command::Client(other) if other.id == request.id);
        if self.server.machine.executed(request).is_none() && !open.iter().any(is_same) {
            self.propose(Command::Client(request.clone()));
        }
    }

    fn propose(&mut self, command: Command) {
        let (me, index) = (self.ctx.me(), self.last().next());
        let Role::Leading(leading) = &mut self.server.role else { return };
        let epoch = leading.epoch;
        let entry = Entry { term: Term(epoch), command };
        leading.accepted.insert(me, index);
        let followers = leading.accepted.keys().copied().filter(|node| *node != me).collect_vec();
        self.ctx.persist(|disk| disk.history.append(entry.clone()));
        for follower in followers {
            self.ctx.send(follower, Msg::Propose { epoch, index, entry: entry.clone() });
        }
        self.count_accepted();
    }

    /// Handles a `sync` at the leader. Proposes a no-op and answers once that commits, which proves that this server
    /// still led when the request arrived.
    pub(super) fn sync(&mut self, from: NodeId, syncing: Syncing) {
        if !matches!(&self.server.role, Role::Leading(leading) if leading.is_serving(false)) {
            return;
        }
        let confirms = !self.zab.is(Variant::SyncUnconfirmed);
        if confirms {
            self.propose(Command::NoOp);
        }
        let upto = self.last();
        let Role::Leading(leading) = &mut self.server.role else { return };
        leading.syncs.push((from, syncing, if confirms { upto } else { Index(0) }));
        self.answer_syncs();
    }

    fn answer_syncs(&mut self) {
        let (me, delivered) = (self.ctx.me(), self.server.delivered);
        let Role::Leading(leading) = &mut self.server.role else { return };
        let (ready, open) =
            std::mem::take(&mut leading.syncs).into_iter().partition(|(.., upto)| *upto <= delivered);
        leading.syncs = open;
        let ready: Vec<(NodeId, Syncing, Index)> = ready;
        for (from, syncing, _) in ready {
            match from == me {
                true => self.synced(syncing, delivered),
                false => self.ctx.send(from, Msg::Synced { syncing, upto: delivered }),
            }
        }
    }

    /// Resends the unanswered messages of the current phase and, in phase 3, pings the followers.
    pub(super) fn on_ping_timer(&mut self) {
        let Role::Leading(leading) = &self.server.role else { return };
        let (epoch, phase) = (leading.epoch, leading.phase);
        let is_silent = |node: &NodeId| match phase {
            Phase::Discovery if epoch == 0 => !leading.promised.contains_key(node),
            Phase::Discovery => leading.promised.contains_key(node) && !leading.held.contains_key(node),
            _ => leading.held.contains_key(node) && !leading.accepted.contains_key(node),
        };
        let silent = self.ctx.peers().filter(is_silent).collect_vec();
        match phase {
            Phase::Discovery => {
                let question = if epoch == 0 { Msg::Lead } else { Msg::NewEpoch { epoch } };
                for node in silent {
                    self.ctx.send(node, question.clone());
                }
            }
            Phase::Synchronisation => silent.into_iter().for_each(|node| self.send_history(node)),
            Phase::Broadcast => self.ping_followers(),
        }
        self.ctx.set_timer_after(Timer::Ping, self.zab.params.ping_interval);
    }

    /// Pings all peers, and resends proposals that have been unacknowledged since the previous ping.
    fn ping_followers(&mut self) {
        let (upto, last) = (self.server.delivered, self.last());
        let Role::Leading(leading) = &mut self.server.role else { return };
        let (epoch, pinged) = (leading.epoch, std::mem::replace(&mut leading.pinged, last));
        let behind = leading
            .accepted
            .iter()
            .filter(|(_, upto)| **upto < pinged)
            .map(|(node, upto)| (*node, *upto))
            .collect_vec();
        for (follower, accepted) in behind {
            let missing = self.disk().history.entries_from(accepted.next(), MOST_AT_ONCE);
            for (index, entry) in (accepted.0 + 1..).map(Index).zip(missing) {
                self.ctx.send(follower, Msg::Propose { epoch, index, entry });
            }
        }
        for peer in self.ctx.peers().collect_vec() {
            self.ctx.send(peer, Msg::Ping { epoch, upto });
        }
    }
}
