//! The leader's side of the three phases.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::quorum::{majority, reached_by};
use lightcone_building_blocks::replicated::{Command, Entry, Index, Request, Term};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::sorted::{Map, Set};

use super::Variant;
use super::messages::{Held, Msg, Syncing, Timer};
use super::server::{Role, Step};
use crate::named;

/// The maximum number of proposals to resend to a follower per ping.
const MAX_AT_ONCE: u32 = 16;

/// The most pending syncs that get a no-op each. Without a limit, clients that retry add no-ops faster than they commit.
const MAX_SYNCS: usize = 8;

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
    pub(super) fn quorum(&self) -> usize {
        majority(self.zab.servers)
    }

    /// A non-leader tries to lead. A leader steps down unless it is broadcasting and a quorum has answered since the
    /// last check.
    pub(super) fn on_election_timer(&mut self) {
        let me = self.ctx.me();
        let quorum = self.quorum();
        match &mut self.server.role {
            Role::Looking | Role::Following { .. } => self.try_to_lead(),
            Role::Leading(leading)
                if leading.phase == Phase::Broadcast && leading.heard.len() + 1 >= quorum =>
            {
                self.ctx.note(|| {
                    format!("{me} has heard from a quorum since its last check, and keeps leading.")
                });
                leading.heard = Set::new();
                self.ctx.set_timer_after(Timer::Election, self.zab.params.leader_timeout_max);
            }
            Role::Leading(_) => {
                self.ctx.note(|| format!("No quorum follows {me}. It looks for a leader (phase 0)."));
                self.tell_step_down(|| "no quorum answers it".to_owned());
                self.look();
            }
        }
    }

    /// Phase 0: offers to lead. Safety does not depend on which server leads.
    fn try_to_lead(&mut self) {
        let me = self.ctx.me();
        let promised = self.disk().promised;
        self.ctx.note(|| format!("{me} times out waiting for a leader, and is ready to lead."));
        self.ctx
            .headline(Rank::Turn, ("offer", promised), || format!("{me} offers to lead: it has timed out"));

        let promised = Map::from([(me, promised)]);
        self.server.role = Role::Leading(LeaderState { promised, ..LeaderState::default() });
        self.patience();
        self.on_ping_timer();
        self.count_promised();
    }

    /// Phase 0: handles another server's offer to lead. A server without a leader follows the sender. Of two
    /// candidates, the one with the higher id wins.
    pub(super) fn on_lead(&mut self, from: NodeId) {
        let me = self.ctx.me();
        match &self.server.role {
            Role::Leading(leading) if leading.epoch == 0 && from < me => {
                self.ctx.note(|| {
                    format!("{me} wants to lead as well. It has the higher id, and tells {from} so.")
                });
                self.ctx.send(from, Msg::Lead);
            }
            &Role::Leading(LeaderState { epoch, .. }) if epoch > 0 => {
                self.ignore(|| format!("it has begun epoch {epoch} itself"));
            }
            Role::Looking | Role::Leading(_) => self.follow(from),
            Role::Following { leader, is_synced: false, .. } if *leader == from => self.ask_to_join(from),
            &Role::Following { leader, .. } => {
                self.ignore(|| format!("it has not given up on its leader, {leader}"))
            }
        }
    }

    pub(super) fn c_epoch(&mut self, from: NodeId, theirs: u64) {
        let me = self.ctx.me();
        let Role::Leading(leading) = &mut self.server.role else {
            return self.ignore(|| "it is not trying to lead".to_owned());
        };
        let epoch = leading.epoch;
        if epoch == 0 {
            leading.promised.insert(from, theirs);
            return self.count_promised();
        }

        if theirs > epoch {
            // This follower has promised a later epoch and can never join. Step down, so that a new epoch can include
            // it.
            self.ctx.note(|| {
                format!("{me} gives up epoch {epoch}: {from} has promised epoch {theirs}, and cannot join.")
            });
            self.tell_step_down(|| format!("{from} has promised epoch {theirs}"));
            return self.look();
        }

        match leading.phase {
            Phase::Discovery => {
                self.ctx.note(|| format!("{me} asks {from} as well to promise epoch {epoch}."));
                self.ctx.send(from, Msg::NewEpoch { epoch });
            }
            // A late follower promises the epoch and accepts the history in one step.
            Phase::Synchronisation | Phase::Broadcast => self.send_history(from),
        }
    }

    /// Step l.1: with a quorum, the leader chooses an epoch "such that e′ is later than any e received".
    fn count_promised(&mut self) {
        let me = self.ctx.me();
        let quorum = self.quorum();
        let held = self.held();
        let Role::Leading(leading) = &mut self.server.role else { return };
        let count = leading.promised.len();
        let servers = self.ctx.servers();
        let tally = || Count::new(servers, leading.promised.keys().copied(), quorum);
        self.ctx.count(("discovery", me), tally, || {
            format!("{me} has no quorum: it counts {count} of {}", self.zab.servers)
        });
        if count < quorum {
            return self.ctx.note(|| {
                format!("{me} counts {count} of the {quorum} servers that it needs, itself included.")
            });
        }

        let epoch = leading.promised.values().max().copied().unwrap_or_default() + 1;
        leading.epoch = epoch;
        leading.held = Map::from([(me, held)]);
        let followers = leading.promised.keys().copied().filter(|node| *node != me).collect_vec();
        self.ctx.persist(|disk| disk.promised = epoch);
        self.ctx.note(|| {
            format!(
                "{me} has a quorum of followers. It proposes epoch {epoch}, later than any that they have promised."
            )
        });
        for follower in followers {
            self.ctx.send(follower, Msg::NewEpoch { epoch });
        }
        self.count_held();
    }

    pub(super) fn ack_epoch(&mut self, from: NodeId, epoch: u64, theirs: &Held) {
        let leading = match &mut self.server.role {
            Role::Leading(leading) if leading.epoch == epoch => leading,
            _ => return self.ignore(|| format!("it does not lead epoch {epoch}")),
        };

        if leading.phase == Phase::Discovery {
            leading.held.insert(from, theirs.clone());
            self.count_held();
        } else {
            self.send_history(from);
        }
    }

    /// Step l.2: with a quorum, selects the history with the latest accepted epoch, breaking ties by the latest zxid.
    fn count_held(&mut self) {
        let me = self.ctx.me();
        let quorum = self.quorum();
        let Role::Leading(leading) = &mut self.server.role else { return };
        let count = leading.held.len();
        let servers = self.ctx.servers();
        let tally = || Count::new(servers, leading.held.keys().copied(), quorum);
        self.ctx.count(("discovery", me), tally, || {
            format!("{me} is still in discovery: it has {count} of {quorum} histories needed")
        });
        if count < quorum {
            return self.ctx.note(|| format!("{me} has {count} of the {quorum} histories that it needs."));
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
        let epoch = leading.epoch;
        let history = held.history.clone();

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
        self.headline(Rank::Step, ("discovery", me), |step| {
            let whose = if who == me { "its own".to_owned() } else { format!("{who}'s") };
            let history = if step.last() == Index(0) { "empty history" } else { "history" };
            format!("{me} ends discovery: with {whose} {history}")
        });

        for follower in followers {
            self.send_history(follower);
        }
        self.count_accepted();
    }

    /// Phase 2, step l.1.
    fn send_history(&mut self, to: NodeId) {
        let me = self.ctx.me();
        let epoch = self.disk().accepted;
        let history = self.disk().history.clone();
        self.ctx.note(|| format!("{me} sends {to} the history of epoch {epoch}."));
        self.ctx.send(to, Msg::NewLeader { epoch, history });
    }

    pub(super) fn accepted(&mut self, from: NodeId, epoch: u64, upto: Index) {
        let me = self.ctx.me();
        let leading = match &mut self.server.role {
            Role::Leading(leading) if leading.epoch == epoch && leading.phase != Phase::Discovery => leading,
            _ => return self.ignore(|| format!("it does not lead epoch {epoch}")),
        };

        leading.heard.insert(from);
        let known = leading.accepted.get(&from).copied();
        leading.accepted.insert(from, known.unwrap_or_default().max(upto));
        let is_broadcasting = leading.phase == Phase::Broadcast;
        let is_newcomer = known.is_none() && is_broadcasting;

        if !is_broadcasting {
            self.tell_count(("epoch", epoch), Index(0), |step| {
                format!("{me} does not lead yet: {} with its history", step.copies(Index(0)))
            });
        } else if upto > self.server.delivered {
            self.tell_copy(epoch, upto);
        }
        self.count_accepted();
        self.note(|step| match is_broadcasting {
            false => format!("{me} counts {from} among those that have its history."),
            true if is_newcomer => {
                format!("{me} takes {from} on as a follower, and tells it what is committed.")
            }
            true if upto > step.server.delivered => {
                format!("{me} cannot commit {} yet: {}.", step.operation(upto), step.copies(upto))
            }
            true => format!("{me} has committed all that {from} has accepted."),
        });

        if is_newcomer {
            self.ctx.send(from, Msg::Commit { epoch, upto: self.server.delivered });
        }
    }

    /// Commits the entries that a quorum has accepted: first the initial history (phase 2), then each proposal (phase
    /// 3).
    fn count_accepted(&mut self) {
        let me = self.ctx.me();
        let quorum = self.quorum();
        let Role::Leading(leading) = &mut self.server.role else { return };
        let Some(upto) = reached_by(leading.accepted.values().copied().collect_vec(), quorum) else { return };
        let epoch = leading.epoch;
        let is_new = leading.phase != Phase::Broadcast;
        if !is_new && upto <= self.server.delivered {
            return;
        }

        leading.phase = Phase::Broadcast;
        let followers = leading.accepted.keys().copied().filter(|node| *node != me).collect_vec();
        let before = self.server.delivered;
        if is_new {
            self.tell_broadcast(epoch, followers.len() + 1);
        } else {
            self.tell_commit(epoch, before, upto);
        }

        for follower in followers {
            self.ctx.send(follower, Msg::Commit { epoch, upto });
        }
        self.deliver(upto);
        self.answer_syncs();
        if is_new {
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
        } else {
            self.ignore(|| "this write is in its history already".to_owned());
        }
    }

    fn propose(&mut self, command: Command) {
        let me = self.ctx.me();
        let index = self.last().next();
        let Role::Leading(leading) = &mut self.server.role else { return };
        let epoch = leading.epoch;
        self.ctx.note(|| match &command {
            Command::NoOp => {
                format!("{me} proposes a no-op as number {index}, to confirm that it still leads.")
            }
            _ => format!(
                "{me} writes {} to disk as number {index}, and proposes it to its followers.",
                named::command(&command)
            ),
        });

        let entry = Entry { term: Term(epoch), command };
        leading.accepted.insert(me, index);
        let followers = leading.accepted.keys().copied().filter(|node| *node != me).collect_vec();
        self.ctx.persist(|disk| disk.history.append(entry.clone()));
        for follower in followers {
            self.ctx.send(follower, Msg::Propose { epoch, index, entry: entry.clone() });
        }

        self.tell_early_proposal(epoch, index);
        self.tell_copy(epoch, index);
        self.count_accepted();
    }

    /// Handles a `sync` at the leader. Proposes a no-op and answers once that commits, which proves that this server
    /// still led when the request arrived.
    pub(super) fn sync(&mut self, from: NodeId, syncing: Syncing) {
        let me = self.ctx.me();
        let next = self.last().next();
        let leading = match &mut self.server.role {
            Role::Leading(leading) if leading.is_serving(false) => leading,
            _ => return self.ignore(|| "it is not a leader that broadcasts".to_owned()),
        };

        // Any entry that is proposed after the request gives the same proof.
        if leading.syncs.len() >= MAX_SYNCS || leading.syncs.iter().any(|(.., upto)| *upto == next) {
            leading.syncs.push((from, syncing, next));
            return self
                .ctx
                .note(|| format!("{me} has a backlog, so this sync waits for its next proposal."));
        }

        let confirms = !self.zab.is(Variant::SyncUnconfirmed);
        if confirms {
            self.propose(Command::NoOp);
        } else {
            self.ctx
                .note(|| format!("{me} answers at once, without asking a quorum whether it still leads."));
        }

        let upto = self.last();
        let Role::Leading(leading) = &mut self.server.role else { return };
        leading.syncs.push((from, syncing, if confirms { upto } else { Index(0) }));
        self.answer_syncs();
    }

    fn answer_syncs(&mut self) {
        let me = self.ctx.me();
        let delivered = self.server.delivered;
        let Role::Leading(leading) = &mut self.server.role else { return };
        let (ready, open) =
            std::mem::take(&mut leading.syncs).into_iter().partition(|(.., upto)| *upto <= delivered);
        leading.syncs = open;
        let has_open_syncs = !leading.syncs.is_empty();
        let ready: Vec<(NodeId, Syncing, Index)> = ready;
        for (from, syncing, _) in ready {
            match from == me {
                true => self.synced(syncing, delivered),
                false => self.ctx.send(from, Msg::Synced { syncing, upto: delivered }),
            }
        }

        // The backlog is committed, so the remaining syncs share one no-op.
        if has_open_syncs && delivered == self.last() {
            self.propose(Command::NoOp);
        }
    }

    /// Resends the unanswered messages of the current phase and, in phase 3, pings the followers.
    pub(super) fn on_ping_timer(&mut self) {
        let Role::Leading(leading) = &self.server.role else { return };
        let LeaderState { epoch, phase, .. } = *leading;
        let is_silent = |node: &NodeId| match phase {
            Phase::Discovery if epoch == 0 => !leading.promised.contains_key(node),
            Phase::Discovery => leading.promised.contains_key(node) && !leading.held.contains_key(node),
            _ => leading.held.contains_key(node) && !leading.accepted.contains_key(node),
        };
        let silent = self.ctx.peers().filter(is_silent).collect_vec();

        let me = self.ctx.me();
        self.ctx.note(|| match phase {
            Phase::Broadcast => format!("{me} pings its followers, and resends overdue proposals."),
            _ => format!("{me} waits for a quorum, and asks those that have not answered."),
        });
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
        let upto = self.server.delivered;
        let last = self.last();
        let Role::Leading(leading) = &mut self.server.role else { return };
        let epoch = leading.epoch;
        let pinged = std::mem::replace(&mut leading.pinged, last);

        let behind = leading
            .accepted
            .iter()
            .filter(|(_, upto)| **upto < pinged)
            .map(|(node, upto)| (*node, *upto))
            .collect_vec();
        for (follower, accepted) in behind {
            let missing = self.disk().history.entries_from(accepted.next(), MAX_AT_ONCE);
            for (index, entry) in (accepted.0 + 1..).map(Index).zip(missing) {
                self.ctx.send(follower, Msg::Propose { epoch, index, entry });
            }
        }
        for peer in self.ctx.peers().collect_vec() {
            self.ctx.send(peer, Msg::Ping { epoch, upto });
        }
    }
}
