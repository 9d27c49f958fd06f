//! The server: follows a leader (phases 1 to 3), delivers committed operations, and serves its clients.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::replicated::{
    ApplyResult, Command, Entry, Index, Log, Machine, Request, Ret, Serial,
};
use lightcone_sim::protocol::{Rank, call_words};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, NodeId, Ns};

use super::leader::LeaderState;
use super::messages::{Answer, ClientRequest, Held, Msg, Syncing, Timer};
use super::{Variant, Zab};
use crate::named;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// f.p: the last epoch that this server has promised to follow.
    pub promised: u64,
    /// f.a: the last epoch whose history this server has accepted.
    pub accepted: u64,
    /// h_f in the paper. An operation's zxid is its epoch and its index.
    pub history: Log,
    /// Client only: the serial of its latest request.
    pub serial: Serial,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    pub role: Role,
    /// The last index applied to the state machine.
    pub delivered: Index,
    pub machine: Machine,
    /// The writes of this server's clients, to be answered on delivery.
    pub writes: Set<(NodeId, Serial)>,
    /// Pending `sync` requests, each with the index that must be delivered first.
    pub syncs: Map<Syncing, Index>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Role {
    /// Phase 0: looking for a leader.
    #[default]
    Looking,
    Following {
        leader: NodeId,
        /// The epoch promised to this leader, or 0 if none yet.
        epoch: u64,
        /// Whether this server has accepted the leader's initial history.
        is_synced: bool,
    },
    /// Leading, or trying to become the leader.
    Leading(LeaderState),
}

pub(super) struct Step<'a, 'c> {
    pub zab: &'a Zab,
    pub server: &'a mut Server,
    pub ctx: &'a mut Ctx<'c, Zab>,
}

/// Following a leader.
impl Step<'_, '_> {
    pub(super) fn disk(&self) -> &Stable {
        self.ctx.stable()
    }

    pub(super) fn last(&self) -> Index {
        self.disk().history.last_index()
    }

    /// Restarts the election timer. Phases 1 and 2 take many messages, so they get three times as long (compare
    /// ZooKeeper's `initLimit` and `syncLimit`).
    pub(super) fn patience(&mut self) {
        let params = &self.zab.params;
        let times = match &self.server.role {
            Role::Looking | Role::Following { is_synced: true, .. } => 1,
            Role::Following { .. } | Role::Leading(_) => 3,
        };
        let (min, max) = (params.leader_timeout_min.0, params.leader_timeout_max.0);
        self.ctx.set_timer(Timer::Election, Ns(min.saturating_mul(times)), Ns(max.saturating_mul(times)));
    }

    /// Back to phase 0.
    pub(super) fn look(&mut self) {
        self.change_role(Role::Looking);
    }

    fn change_role(&mut self, role: Role) {
        if matches!(self.server.role, Role::Leading(_)) {
            self.ctx.cancel(Timer::Ping);
        }
        self.server.role = role;
        self.patience();
    }

    /// Phase 1, step f.1: sends the last promised epoch to `leader`.
    pub(super) fn follow(&mut self, leader: NodeId) {
        let me = self.ctx.me();
        let promised = self.disk().promised;
        self.ctx.note(|| {
            format!("{me} follows {leader}, and tells it the last epoch that it has promised, {promised}.")
        });

        self.change_role(Role::Following { leader, epoch: 0, is_synced: false });
        self.ctx.send(leader, Msg::CEpoch { promised });
    }

    /// Resends CEPOCH, which may have been lost.
    pub(super) fn ask_to_join(&mut self, leader: NodeId) {
        let me = self.ctx.me();
        self.ctx.note(|| format!("{me} does not have {leader}'s history yet, and asks again to join."));
        self.ctx.send(leader, Msg::CEpoch { promised: self.disk().promised });
    }

    pub(super) fn ignore(&mut self, why: impl FnOnce() -> String) {
        let me = self.ctx.me();
        self.ctx.note(|| format!("{me} ignores it: {}.", why()));
    }

    fn follows(&self, node: NodeId) -> bool {
        matches!(self.server.role, Role::Following { leader, .. } if leader == node)
    }

    /// Whether this server is in phase 3 of `epoch`, with `node` as its leader.
    fn is_synced_with(&self, node: NodeId, epoch: u64) -> bool {
        let disk = self.disk();
        let is_synced =
            matches!(self.server.role, Role::Following { leader, is_synced: true, .. } if leader == node);
        // The broken variant stays in the old epoch after promising a new one.
        let ignores = self.zab.is(Variant::IgnorePromise);
        disk.accepted == epoch && (ignores || is_synced && disk.promised == epoch)
    }

    /// Phase 1, step f.2: "if f.p < e′ then f.p ← e′", and the follower reports its history. It promises each epoch
    /// only once, since two leaders may have chosen the same one.
    pub(super) fn new_epoch(&mut self, from: NodeId, epoch: u64) {
        let promised = self.disk().promised;
        let known = match &mut self.server.role {
            Role::Following { leader, epoch: known, .. } if *leader == from => known,
            _ => return self.ignore(|| format!("it does not follow {from}")),
        };
        if epoch < promised || epoch == promised && *known != epoch {
            return self.ignore(|| format!("it has promised epoch {promised} already"));
        }

        *known = epoch;
        if epoch > promised {
            self.ctx.persist(|disk| disk.promised = epoch);
        }

        let me = self.ctx.me();
        let held = self.held();
        self.ctx.note(|| {
            if self.zab.is(Variant::IgnorePromise) {
                format!("{me} promises epoch {epoch}, but still accepts older proposals. It tells {from} its history.")
            } else {
                format!("{me} promises epoch {epoch}: it accepts nothing of an earlier one. It tells {from} its history.")
            }
        });
        self.ctx.send(from, Msg::AckEpoch { epoch, held });
    }

    pub(super) fn held(&self) -> Held {
        let disk = self.disk();
        Held { accepted: disk.accepted, history: disk.history.clone() }
    }

    /// Phase 2, step f.1: adopts the new epoch's initial history.
    pub(super) fn new_leader(&mut self, from: NodeId, epoch: u64, history: &Log) {
        let me = self.ctx.me();
        let Stable { promised, accepted, .. } = *self.disk();
        if !self.follows(from) {
            return self.ignore(|| format!("it does not follow {from}"));
        }
        if epoch < promised {
            return self.ignore(|| format!("it has promised epoch {promised}"));
        }

        // A late duplicate must not erase proposals accepted since.
        if accepted < epoch || history.last_index() > self.last() {
            let end = history.last_index();
            let mut history = history.clone();
            if self.zab.is(Variant::KeepTail) {
                let tail = self.disk().history.entries_from(history.last_index().next(), u32::MAX);
                for entry in tail {
                    history.append(entry);
                }
            }

            let drops = history.digest_at(self.last()) != Some(self.disk().history.last_digest());
            self.ctx
                .note(|| format!("{me} accepts {from}'s history for epoch {epoch}, and writes it to disk."));
            self.ctx.persist(|disk| (disk.promised, disk.accepted, disk.history) = (epoch, epoch, history));
            if drops {
                self.ctx.headline(Rank::Turn, ("join", epoch), || {
                    format!("{me} drops proposals: {from}'s history lacks them")
                });
            } else if self.last() > end {
                self.headline(Rank::Turn, ("join", epoch), |step| {
                    format!(
                        "{me} keeps {}: it joins epoch {epoch} with an old tail",
                        step.operations(end, step.last())
                    )
                });
            } else if promised < epoch {
                self.ctx.headline(Rank::Step, ("join", epoch), || {
                    format!("{me} joins epoch {epoch}: with {from}'s history")
                });
            }
        } else {
            self.ctx.note(|| format!("{me} has this history already, and confirms it again."));
        }

        self.server.role = Role::Following { leader: from, epoch, is_synced: true };
        self.patience();
        self.ctx.send(from, Msg::AckLeader { epoch, upto: self.last() });
    }

    /// Phase 3, step f.1: accepts proposals in order. An out-of-order proposal is dropped, and the leader resends it.
    pub(super) fn accept(&mut self, from: NodeId, epoch: u64, index: Index, entry: &Entry) {
        let me = self.ctx.me();
        let next = self.last().next();
        if !self.is_synced_with(from, epoch) {
            return self.ignore(|| format!("it does not follow {from} in epoch {epoch}"));
        }
        if index > next {
            return self.ignore(|| format!("it accepts proposals in order, and still lacks number {next}"));
        }

        if index == next {
            self.ctx.note(|| {
                format!(
                    "{me} writes {} to disk as number {index}, and acknowledges it.",
                    named::command(&entry.command)
                )
            });
            self.ctx.persist(|disk| disk.history.append(entry.clone()));
            self.tell_broken_promise(epoch, index);
        } else {
            self.ctx.note(|| format!("{me} has number {index} already, and acknowledges it again."));
        }
        self.ctx.send(from, Msg::Ack { epoch, upto: self.last() });
    }

    /// Phase 3, step f.2.
    pub(super) fn commit(&mut self, from: NodeId, epoch: u64, upto: Index) {
        if !self.is_synced_with(from, epoch) {
            return self.ignore(|| format!("it does not follow {from} in epoch {epoch}"));
        }
        self.note_delivery(upto);
        self.deliver(upto);
    }

    fn note_delivery(&mut self, upto: Index) {
        let me = self.ctx.me();
        self.note(|step| match upto.min(step.last()) {
            last if last > step.server.delivered => {
                format!(
                    "{me} delivers {} to its copy of the data.",
                    step.operations(step.server.delivered, last)
                )
            }
            last if last < upto => {
                format!("{me} cannot deliver number {}: it lacks that proposal.", last.next())
            }
            _ => format!("{me} has nothing new to deliver."),
        });
    }

    /// Handles a leader's heartbeat. A server without a leader starts following the sender.
    pub(super) fn ping(&mut self, from: NodeId, epoch: u64, upto: Index) {
        if self.is_synced_with(from, epoch) {
            self.note_delivery(upto);
            self.patience();
            self.deliver(upto);
            return self.ctx.send(from, Msg::Pong { epoch, upto: self.last() });
        }

        let outdated = || format!("epoch {epoch} is no later than its own");
        match &self.server.role {
            Role::Following { leader, .. } if *leader == from => self.ask_to_join(from),
            // Ignore pings from a deposed leader.
            Role::Following { is_synced: true, .. } if epoch <= self.disk().accepted => self.ignore(outdated),
            Role::Leading(leading) if epoch <= leading.epoch => self.ignore(outdated),
            // This keeps a promise of a later epoch: the server only reports it, and accepts nothing yet.
            _ => {
                self.tell_step_down(|| format!("{from} leads epoch {epoch}"));
                self.follow(from);
            }
        }
    }

    /// Delivers the entries up to `upto` in order, and answers the writes and syncs that were waiting for them.
    pub(super) fn deliver(&mut self, upto: Index) {
        while self.server.delivered < upto.min(self.last()) {
            self.server.delivered = self.server.delivered.next();
            let entry = self.disk().history.get(self.server.delivered);
            let Some(Command::Client(request)) = entry.map(|entry| entry.command.clone()) else { continue };
            let outcome = self.server.machine.execute(&request);
            if self.server.writes.remove(&(request.client, request.serial)) {
                self.reply(request.client, request.serial, Answer::Done(outcome));
            }
        }
        let delivered = self.server.delivered;
        let ready = self.server.syncs.iter().filter(|(_, upto)| **upto <= delivered);
        for syncing in ready.map(|(syncing, _)| *syncing).collect_vec() {
            self.server.syncs.remove(&syncing);
            self.reply(syncing.client, syncing.serial, Answer::Done(ApplyResult::Done(Ret::Ok)));

            let me = self.ctx.me();
            self.headline(Rank::Step, ("sync", syncing), |step| {
                match step.zab.is(Variant::SyncUnconfirmed) {
                    true => format!("{me} answers sync: no quorum was asked"),
                    false => format!("{me} has synced: up to number {delivered}"),
                }
            });
        }
    }
}

/// Serving clients.
impl Step<'_, '_> {
    fn reply(&mut self, client: NodeId, serial: Serial, answer: Answer) {
        let seen = self.server.delivered;
        self.ctx.send(client, Msg::Reply { serial, answer, seen });
    }

    /// Returns the leader to which requests can go, which may be this server.
    fn leader(&self) -> Option<NodeId> {
        match &self.server.role {
            Role::Following { leader, is_synced: true, .. } => Some(*leader),
            Role::Leading(leading) if leading.is_serving(self.zab.is(Variant::BroadcastEarly)) => {
                Some(self.ctx.me())
            }
            _ => None,
        }
    }

    /// Answers reads locally. Writes and `sync` go through the leader.
    pub(super) fn request(&mut self, client: NodeId, serial: Serial, ask: &ClientRequest, seen: Index) {
        let me = self.ctx.me();
        let delivered = self.server.delivered;
        let is_behind = seen > delivered && !self.zab.is(Variant::GoBack);
        let Some(leader) = self.leader().filter(|_| !is_behind) else {
            let why = if is_behind { "its copy is too old" } else { "it has no ready leader" };
            self.ctx.note(|| match is_behind {
                true => format!("{me} refuses: {client} has seen number {seen}, and {me} has delivered only up to {delivered}."),
                false => format!("{me} refuses: it has no leader that is ready to broadcast."),
            });
            self.reply(client, serial, Answer::Elsewhere);
            return self
                .ctx
                .headline(Rank::Step, ("refusal", client), || format!("{me} turns {client} away: {why}"));
        };

        match ask {
            ClientRequest::Read(op) => {
                let ret = self.server.machine.read(op);
                self.ctx
                    .note(|| format!("{me} answers {ret} from its own copy, without asking another server."));
                self.ctx.headline(Rank::Step, ("read", client, serial), || {
                    format!("{} → {ret}: {me} reads its own copy", call_words::<Zab>(&op))
                });
                self.reply(client, serial, Answer::Done(ApplyResult::Done(ret)));
            }
            ClientRequest::Write(request) => {
                if let Some(outcome) = self.server.machine.executed(request) {
                    self.ctx.note(|| {
                        format!("{me} has delivered a write with this number before, and does not repeat it.")
                    });
                    return self.reply(client, serial, Answer::Done(outcome));
                }

                self.server.writes.insert((client, serial));
                if leader == me {
                    self.propose_request(request);
                } else {
                    self.ctx.note(|| {
                        format!("{me} forwards the write to its leader, {leader}, which orders all writes.")
                    });
                    self.ctx.send(leader, Msg::Forward(request.clone()));
                }
            }
            ClientRequest::Sync if leader == me => self.sync(leader, Syncing { client, serial }),
            ClientRequest::Sync => {
                self.ctx.note(|| format!("{me} asks its leader, {leader}, how far it must catch up."));
                self.ctx.send(leader, Msg::Sync(Syncing { client, serial }));
            }
        }
    }

    /// Answers a client's `sync` as soon as this server has delivered up to `upto`.
    pub(super) fn synced(&mut self, syncing: Syncing, upto: Index) {
        let me = self.ctx.me();
        self.ctx.note(|| match upto <= self.server.delivered {
            true => format!(
                "{me} has delivered all up to number {upto}, so it answers {}'s sync.",
                syncing.client
            ),
            false => format!("{me} holds {}'s sync until it has delivered number {upto}.", syncing.client),
        });

        self.server.syncs.insert(syncing, upto);
        self.deliver(Index(0));
    }

    pub(super) fn forward(&mut self, request: &Arc<Request>) {
        if matches!(&self.server.role, Role::Leading(leading) if leading.is_serving(false)) {
            self.propose_request(request);
        } else {
            self.ignore(|| "it is not a leader that broadcasts".to_owned());
        }
    }
}
