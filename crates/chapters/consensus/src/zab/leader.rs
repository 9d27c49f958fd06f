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

/// So many proposals at most are sent again at a time.
const MOST_AT_ONCE: u32 = 16;

/// What a leader knows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LeaderState {
    /// e′; 0 as long as it is not chosen.
    pub epoch: u64,
    /// How far it has come.
    pub phase: Phase,
    /// Phase 1: what each follower has promised (CEPOCH).
    pub promised: Map<NodeId, u64>,
    /// Phase 1: what each follower has (ACK-E).
    pub held: Map<NodeId, Held>,
    /// Phases 2 and 3: up to where each follower has accepted its history, its own included.
    pub accepted: Map<NodeId, Index>,
    /// Who has answered since it last counted its followers.
    pub heard: Set<NodeId>,
    /// Its last proposal at the last ping. What was open then and still is, is sent again.
    pub pinged: Index,
    /// `sync` under way: who asked, for whom, and up to where.
    pub syncs: Vec<(NodeId, Syncing, Index)>,
}

/// The paper's phases, as a leader goes through them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Phase {
    /// Phase 1: it looks for the latest epoch, and then for the latest history.
    #[default]
    Discovery,
    /// Phase 2: a quorum takes over that history.
    Synchronisation,
    /// Phase 3: it broadcasts.
    Broadcast,
}

impl LeaderState {
    /// Whether it takes requests; some do so early.
    pub(super) fn is_serving(&self, early: bool) -> bool {
        self.phase == Phase::Broadcast || early && self.phase == Phase::Synchronisation
    }
}

impl Step<'_, '_> {
    fn quorum(&self) -> usize {
        majority(self.zab.servers)
    }

    /// No leader was heard, no quorum has followed, or it is time to count who still does.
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

    /// Phase 0: the first server to ask may lead. Nothing depends on who it is.
    fn try_to_lead(&mut self) {
        let (me, promised) = (self.ctx.me(), self.disk().promised);
        self.ctx.note(|| format!("{me} has heard no leader, and is ready to lead."));
        let promised = Map::from([(me, promised)]);
        self.server.role = Role::Leading(LeaderState { promised, ..LeaderState::default() });
        self.patience();
        self.on_ping_timer();
        self.count_promised();
    }

    /// Phase 0: another server is ready to lead. Who has no leader follows it. If two want to lead, the higher name does.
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

    /// Phase 1: a follower comes.
    pub(super) fn c_epoch(&mut self, from: NodeId, theirs: u64) {
        let Role::Leading(leading) = &mut self.server.role else { return };
        let epoch = leading.epoch;
        if epoch == 0 {
            leading.promised.insert(from, theirs);
            return self.count_promised();
        }
        if theirs > epoch {
            // That follower can never accept this epoch. A new one can have all.
            return self.look();
        }
        match leading.phase {
            Phase::Discovery => self.ctx.send(from, Msg::NewEpoch { epoch }),
            // It comes later than the others: it promises and accepts at once.
            Phase::Synchronisation | Phase::Broadcast => self.send_history(from),
        }
    }

    /// Step l.1: with a quorum, it chooses an epoch "such that e′ is later than any e received".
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

    /// Phase 1: a follower tells what it has.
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

    /// Step l.2: with a quorum, it selects the history of the follower whose last accepted epoch is the latest, and among those the
    /// one with the latest zxid.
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
                // The deviation: what others have does not matter.
                Variant::OwnHistory => (u64::from(**node == me), Term(0), Index(0)),
                // The deviation: a long history may be an old one.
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

    /// A follower has accepted all up to a place, in phase 2 or 3.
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

    /// What a quorum has accepted is committed: first the whole history (phase 2), then each proposal (phase 3).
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
                format!("{me} begins to broadcast (phase 3): a quorum has the history of epoch {epoch}.")
            });
            self.on_ping_timer();
            self.ctx.set_timer_after(Timer::Election, self.zab.params.leader_timeout_max);
        }
    }

    /// Phase 3, step l.1: a new operation, unless it is known already.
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

    /// A client of some server wants to read all that is committed. Whether this server still leads, only a quorum can tell: so an
    /// operation has to be committed after the question, if need be one that does nothing.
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

    /// A server that leads, or wants to, repeats what has not been answered.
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

    /// The leader shows that it is there, and sends again what has been open for long.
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
