//! The server: follows a leader (phases 1 to 3), delivers what is committed, and serves its clients.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_kit::replicated::{ApplyResult, Command, Entry, Index, Log, Machine, Request, Ret, Serial};
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::time::Ns;

use super::leader::LeaderState;
use super::messages::{Answer, ClientRequest, Held, Msg, Syncing, Timer};
use super::{Variant, Zab};

/// What survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// f.p: the last epoch that this server has promised to follow.
    pub promised: u64,
    /// f.a: the last epoch whose history it has accepted.
    pub accepted: u64,
    /// h_f: its history. The zxid of an operation is its epoch and its place.
    pub history: Log,
    /// A client's number for its latest request.
    pub serial: Serial,
}

/// What a crash takes away.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// Whom it follows, or what it knows as leader.
    pub role: Role,
    /// How far it has delivered its history.
    pub delivered: Index,
    /// The replicated state machine.
    pub machine: Machine,
    /// Writes of its own clients that it is to answer once it has delivered them.
    pub writes: Set<(NodeId, Serial)>,
    /// Clients that wait until it has delivered all up to a place.
    pub syncs: Map<Syncing, Index>,
}

/// What a server is to the others.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Role {
    /// Phase 0: it looks for a leader.
    #[default]
    Looking,
    /// It follows a leader.
    Following {
        /// Whom.
        leader: NodeId,
        /// The epoch that it has promised this leader; 0: none.
        epoch: u64,
        /// Whether it has accepted the history of that epoch.
        is_synced: bool,
    },
    /// It leads, or wants to.
    Leading(LeaderState),
}

/// One activation of a server.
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

    /// Waits for a leader or for followers. To agree on a history takes many messages, and so has more time (ZooKeeper's `initLimit`
    /// and `syncLimit`).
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

    /// Phase 1, step f.1: the follower tells the last epoch that it has promised.
    pub(super) fn follow(&mut self, leader: NodeId) {
        self.change_role(Role::Following { leader, epoch: 0, is_synced: false });
        self.ctx.send(leader, Msg::CEpoch { promised: self.disk().promised });
    }

    fn follows(&self, node: NodeId) -> bool {
        matches!(self.server.role, Role::Following { leader, .. } if leader == node)
    }

    /// Whether it takes part in the broadcast of this leader's epoch (phase 3).
    fn is_synced_with(&self, node: NodeId, epoch: u64) -> bool {
        let disk = self.disk();
        let is_synced =
            matches!(self.server.role, Role::Following { leader, is_synced: true, .. } if leader == node);
        // The deviation: a promise to a new leader does not end the epoch of the old one.
        let ignores = self.zab.is(Variant::IgnorePromise);
        disk.accepted == epoch && (ignores || is_synced && disk.promised == epoch)
    }

    /// Phase 1, step f.2: "if f.p < e′ then f.p ← e′", and the follower tells what it has. It promises each epoch only once: two
    /// leaders may have chosen the same one.
    pub(super) fn new_epoch(&mut self, from: NodeId, epoch: u64) {
        let promised = self.disk().promised;
        let Role::Following { leader, epoch: known, .. } = &mut self.server.role else { return };
        if *leader != from || epoch < promised || epoch == promised && *known != epoch {
            return;
        }
        *known = epoch;
        if epoch > promised {
            self.ctx.persist(|disk| disk.promised = epoch);
        }
        let (me, held) = (self.ctx.me(), self.held());
        self.ctx.note(|| {
            format!("{me} promises epoch {epoch}: it accepts nothing of an earlier one. It tells {from} its history.")
        });
        self.ctx.send(from, Msg::AckEpoch { epoch, held });
    }

    pub(super) fn held(&self) -> Held {
        let disk = self.disk();
        Held { accepted: disk.accepted, history: disk.history.clone() }
    }

    /// Phase 2, step f.1: the follower's history becomes that of the new epoch.
    pub(super) fn new_leader(&mut self, from: NodeId, epoch: u64, history: &Log) {
        let (promised, accepted) = (self.disk().promised, self.disk().accepted);
        if !self.follows(from) || epoch < promised {
            return;
        }
        // A copy that comes late must not take back what was proposed since.
        if accepted < epoch || history.last_index() > self.last() {
            let mut history = history.clone();
            if self.zab.is(Variant::KeepTail) {
                // The deviation: what the follower has beyond that history stays.
                let tail = self.disk().history.entries_from(history.last_index().next(), u32::MAX);
                for entry in tail {
                    history.append(entry);
                }
            }
            self.ctx.persist(|disk| (disk.promised, disk.accepted, disk.history) = (epoch, epoch, history));
        }
        self.server.role = Role::Following { leader: from, epoch, is_synced: true };
        self.patience();
        self.ctx.send(from, Msg::AckLeader { epoch, upto: self.last() });
    }

    /// Phase 3, step f.1: proposals are accepted in order. One that comes too early comes again.
    pub(super) fn accept(&mut self, from: NodeId, epoch: u64, index: Index, entry: &Entry) {
        if !self.is_synced_with(from, epoch) || index > self.last().next() {
            return;
        }
        if index == self.last().next() {
            self.ctx.persist(|disk| disk.history.append(entry.clone()));
        }
        self.ctx.send(from, Msg::Ack { epoch, upto: self.last() });
    }

    /// Phase 3, step f.2.
    pub(super) fn commit(&mut self, from: NodeId, epoch: u64, upto: Index) {
        if self.is_synced_with(from, epoch) {
            self.deliver(upto);
        }
    }

    /// The leader is there. A server that has none follows it.
    pub(super) fn ping(&mut self, from: NodeId, epoch: u64, upto: Index) {
        if self.is_synced_with(from, epoch) {
            self.patience();
            self.deliver(upto);
            return self.ctx.send(from, Msg::Pong { epoch, upto: self.last() });
        }
        match &self.server.role {
            // Something was lost on the way.
            Role::Following { leader, .. } if *leader == from => {
                self.ctx.send(from, Msg::CEpoch { promised: self.disk().promised })
            }
            // That leader has been replaced, and does not know it.
            Role::Following { is_synced: true, .. } if epoch <= self.disk().accepted => {}
            Role::Leading(leading) if epoch <= leading.epoch => {}
            _ => self.follow(from),
        }
    }

    /// Delivers what is committed, in order, and answers those who wait for it here.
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
        }
    }
}

/// Serving clients.
impl Step<'_, '_> {
    fn reply(&mut self, client: NodeId, serial: Serial, answer: Answer) {
        let seen = self.server.delivered;
        self.ctx.send(client, Msg::Reply { serial, answer, seen });
    }

    /// The leader that it is in touch with; it may be itself.
    fn leader(&self) -> Option<NodeId> {
        match &self.server.role {
            Role::Following { leader, is_synced: true, .. } => Some(*leader),
            Role::Leading(leading) if leading.is_serving(self.zab.is(Variant::BroadcastEarly)) => {
                Some(self.ctx.me())
            }
            _ => None,
        }
    }

    /// Reads are answered here. All else goes through the leader.
    pub(super) fn request(&mut self, client: NodeId, serial: Serial, ask: &ClientRequest, seen: Index) {
        let is_behind = seen > self.server.delivered && !self.zab.is(Variant::GoBack);
        let Some(leader) = self.leader().filter(|_| !is_behind) else {
            return self.reply(client, serial, Answer::Elsewhere);
        };
        let is_own = leader == self.ctx.me();
        match ask {
            ClientRequest::Read(op) => {
                let ret = self.server.machine.read(op);
                self.reply(client, serial, Answer::Done(ApplyResult::Done(ret)));
            }
            ClientRequest::Write(request) => {
                if let Some(outcome) = self.server.machine.executed(request) {
                    return self.reply(client, serial, Answer::Done(outcome));
                }
                self.server.writes.insert((client, serial));
                if is_own {
                    self.propose_request(request)
                } else {
                    self.ctx.send(leader, Msg::Forward(request.clone()))
                }
            }
            ClientRequest::Sync => {
                let syncing = Syncing { client, serial };
                if is_own { self.sync(leader, syncing) } else { self.ctx.send(leader, Msg::Sync(syncing)) }
            }
        }
    }

    /// A client may read here as soon as all up to a place is delivered.
    pub(super) fn synced(&mut self, syncing: Syncing, upto: Index) {
        self.server.syncs.insert(syncing, upto);
        self.deliver(Index(0));
    }

    /// A server passes on what a client wants written. Only a leader can do something about it.
    pub(super) fn forward(&mut self, request: &Arc<Request>) {
        if matches!(&self.server.role, Role::Leading(leading) if leading.is_serving(false)) {
            self.propose_request(request);
        }
    }
}
