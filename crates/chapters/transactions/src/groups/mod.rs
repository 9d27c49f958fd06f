//! Replication groups for sharded protocols. Each group of servers keeps one log with Multi-Paxos.
//!
//! The outer protocol passes the log's messages and timers to a [`Replica`], reads chosen entries from it, and proposes
//! entries while it leads. Multi-Paxos runs unchanged: it persists its state, sends real messages, and is subject to
//! every fault.

pub(crate) mod asking;
pub(crate) mod logs;
pub mod machine;
pub(crate) mod scaffold;
pub(crate) mod words;

use std::fmt;

use itertools::Itertools;
use lightcone_building_blocks::digest::digest;
use lightcone_building_blocks::replicated::{Command, Index, Record, command_text};
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::txn::items::{Items, Key};
use lightcone_building_blocks::txn::outcome::Txn;
use lightcone_building_blocks::waits;
use lightcone_consensus::multi::{self, Multi, Role};
use lightcone_sim::exploration::explored::Milestone;
use lightcone_sim::protocol::layer::InnerEffect;
use lightcone_sim::protocol::{Effect, LogView, MsgView, Rank, Status, Weight, Words};
use lightcone_sim::{Ctx, Event, NodeId, Ns, Protocol, Scenario};

use logs::Reader;

/// Equal-sized groups of consecutive servers, starting with A.
#[derive(Clone, Debug)]
pub struct Groups {
    logs: Vec<Multi>,
    replicas: u16,
}

impl Groups {
    /// Splits `servers` into groups of `replicas`. The election timeouts and the lease are multiples of `heartbeat`.
    pub fn new(servers: u16, replicas: u16, heartbeat: Ns) -> Result<Groups, String> {
        if replicas == 0 || servers == 0 || !servers.is_multiple_of(replicas) {
            return Err(format!("{servers} servers do not make groups of {replicas}"));
        }
        waits::check(&[("heartbeat", heartbeat)])?;
        let params = multi::Params {
            heartbeat_interval: heartbeat,
            leader_timeout_min: Ns(heartbeat.0 * 4),
            leader_timeout_max: Ns(heartbeat.0 * 8),
            lease: Ns(heartbeat.0 * 4),
            ..multi::Params::default()
        };
        let log = |group: u16| Multi::among(params.clone(), group * replicas..(group + 1) * replicas);
        Ok(Groups { logs: (0..servers / replicas).map(log).collect::<Result<_, _>>()?, replicas })
    }

    pub fn count(&self) -> u16 {
        self.logs.len() as u16
    }

    /// The group of a server.
    pub(crate) fn of(&self, node: NodeId) -> u16 {
        node.number() / self.replicas
    }

    pub(crate) fn members(&self, group: u16) -> impl Iterator<Item = NodeId> + use<> {
        (group * self.replicas..).take(usize::from(self.replicas)).map(NodeId::server)
    }

    /// Returns a group's initial leader. Its position rotates from group to group, to spread the leaders.
    pub(crate) fn first_leader(&self, group: u16) -> NodeId {
        NodeId::server(group * self.replicas + group % self.replicas)
    }

    pub(crate) fn having(&self, items: &Items) -> Vec<u16> {
        match items {
            Items::One(key) => vec![key.shard(self.count())],
            Items::All(_) => (0..self.count()).collect_vec(),
        }
    }

    fn log(&self, node: NodeId) -> &Multi {
        &self.logs[usize::from(self.of(node)).min(self.logs.len() - 1)]
    }

    /// Describes a Paxos message. An `Accept` gets the colour of the record that it proposes.
    pub fn describe(&self, msg: &multi::Msg) -> MsgView {
        let epoch = match msg {
            multi::Msg::Accept { proposal, .. } => match &proposal.command {
                Command::Record(record) => record.epoch(),
                _ => None,
            },
            _ => None,
        };
        MsgView { epoch, ..self.logs[0].describe(msg) }
    }
}

/// Builds a scenario with groups of three, or of one if `servers` is not a multiple of three. Servers are named after a
/// key that their group holds (x1, x2, x3), so that the diagram can show a group in one lane.
pub fn scenario(protocol: &str, servers: u16) -> Scenario {
    let mut scenario = Scenario::new(protocol, servers);
    let replicas = if servers.is_multiple_of(3) { 3 } else { 1 };
    if replicas != 3 {
        scenario.params.insert("replicas".to_owned(), replicas.into());
    }
    let count = servers / replicas;
    for node in (0..servers).map(NodeId::server) {
        let group = node.number() / replicas;
        let mut letters = "xyzabcdefghijklmnopqrstuvw".chars().map(String::from);
        let letter = letters.find(|letter| letter.parse().is_ok_and(|key: Key| key.shard(count) == group));
        let name =
            format!("{}{}", letter.unwrap_or_else(|| format!("{group}.")), node.number() % replicas + 1);
        scenario.names.insert(node, name);
    }
    scenario
}

/// All servers of a group learn the same log.
pub(crate) const ONE_LOG: &str = "one log a group";

/// Returns the `ONE_LOG` milestone for a server's last chosen entry. Its digest covers all earlier entries.
pub fn milestone(groups: &Groups, me: NodeId, disk: &multi::Stable) -> Option<Milestone> {
    let last = disk.chosen.last_index();
    let (entry, digest) = (disk.chosen.get(last)?, disk.chosen.digest_at(last)?);
    let text = format!("{me} has learned that {} is entry {last} of its group", command_text(&entry.command));
    let about = u64::from(groups.of(me)) << 32 | last.0;
    Some(Milestone { property: ONE_LOG, about, is: digest.0, text })
}

/// All groups agree on each transaction's outcome.
pub const ATOMICITY: &str = "all or nothing";

/// Returns the `ATOMICITY` milestone for a finished transaction. `committed` is the digest of the commit timestamp, or
/// `None` for an abort.
pub fn ended(me: NodeId, txn: &Txn, committed: Option<u64>) -> Milestone {
    let how = if committed.is_some() { "committed" } else { "aborted" };
    let text = format!("{me} knows transaction {} of {} to be {how}", txn.number, txn.client);
    Milestone { property: ATOMICITY, about: digest(txn), is: committed.unwrap_or_default(), text }
}

pub trait Grouped: Protocol<Stable: HasLog, Msg: From<multi::Msg>> {
    fn groups(&self) -> &Groups;
    /// The timeout before an unanswered request is retried.
    fn patience(&self) -> Ns;
    fn log_timer(timer: multi::Timer) -> Self::Timer;
}

pub trait HasLog {
    fn log(&self) -> &multi::Stable;
    fn log_mut(&mut self) -> &mut multi::Stable;
}

/// The durable state for protocols whose servers persist only their log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Used only by servers.
    pub log: multi::Stable,
    /// The number of transactions that a client has begun.
    pub begun: u32,
}

impl HasLog for Disk {
    fn log(&self) -> &multi::Stable {
        &self.log
    }

    fn log_mut(&mut self) -> &mut multi::Stable {
        &mut self.log
    }
}

pub(crate) const OPS: &[&str] =
    &["txn r x, r y, w x -5, w y +5", "txn r x, r y", "txn lock x, if x >= 10, w x -10", "txn append z 1"];

/// One server's Multi-Paxos instance.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    paxos: multi::State,
    reader: Reader,
    /// The last ballot with which this server has begun to lead.
    begun: Option<Ballot>,
}

/// Each leader's first log entry. Once the leader has applied it, it has applied all earlier entries too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct TakesOffice(Ballot);

impl fmt::Display for TakesOffice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} leads", self.0.proposer)
    }
}

enum LogAction<'a> {
    On(Event<'a, Multi>),
    Write(Record),
}

impl Replica {
    pub fn start<P: Grouped>(protocol: &P, ctx: &mut Ctx<'_, P>) -> Replica {
        let me = ctx.me();
        let groups = protocol.groups();
        let disk = ctx.stable().log().clone();
        let is_first = disk.promised.is_none() && groups.first_leader(groups.of(me)) == me;
        let (paxos, done) = ctx.inner(disk, |inner| groups.log(me).boot(inner));
        carry_out(done, ctx);

        let mut replica = Replica { paxos, reader: Reader::default(), begun: None };
        if is_first {
            // The initial leader campaigns at once, without waiting for an election timeout.
            replica.act(protocol, LogAction::On(Event::Timer(multi::Timer::Leader)), ctx);
        }
        replica
    }

    pub(crate) fn on_message<P: Grouped>(
        &mut self,
        protocol: &P,
        from: NodeId,
        msg: &multi::Msg,
        ctx: &mut Ctx<'_, P>,
    ) {
        self.act(protocol, LogAction::On(Event::Message { from, msg }), ctx);
    }

    pub(crate) fn on_timer<P: Grouped>(&mut self, protocol: &P, timer: multi::Timer, ctx: &mut Ctx<'_, P>) {
        self.act(protocol, LogAction::On(Event::Timer(timer)), ctx);
    }

    /// Proposes a record for the log. Does nothing if this server is not the leader, in which case the requester must
    /// retry.
    pub fn write<P: Grouped>(&mut self, protocol: &P, record: Record, ctx: &mut Ctx<'_, P>) {
        self.act(protocol, LogAction::Write(record), ctx);
    }

    fn act<P: Grouped>(&mut self, protocol: &P, act: LogAction<'_>, ctx: &mut Ctx<'_, P>) {
        let log = protocol.groups().log(ctx.me());
        let disk = ctx.stable().log().clone();
        let message = match &act {
            LogAction::On(Event::Message { msg, .. }) => Some(*msg),
            _ => None,
        };
        let ((), done) = ctx.inner(disk, |inner| self.act_inside(log, act, inner));

        if let Some(msg) = message.filter(|_| ctx.is_inspected())
            && let Some(note) = words::replication(ctx.me(), msg, ctx.stable().log(), &done)
        {
            ctx.note(|| note);
        }
        carry_out(done, ctx);
    }

    fn act_inside(&mut self, log: &Multi, act: LogAction<'_>, ctx: &mut Ctx<'_, Multi>) {
        match act {
            LogAction::On(event) => log.on(&mut self.paxos, event, ctx),
            LogAction::Write(record) => log.write(&mut self.paxos, record, ctx),
        }
        if let Some(ballot) = self.ballot().filter(|&ballot| self.begun != Some(ballot)) {
            self.begun = Some(ballot);
            log.write(&mut self.paxos, Record::new(TakesOffice(ballot), None), ctx);
        }
    }

    /// Consumes and returns the next chosen record, with its log index. Skips internal entries.
    pub fn next(&mut self, disk: &multi::Stable) -> Option<(Index, Record)> {
        self.reader.next(disk)
    }

    /// Returns this server's ballot if it is the Paxos leader, even if it has not caught up with the log.
    fn ballot(&self) -> Option<Ballot> {
        match &self.paxos {
            multi::State::Server(multi::Server { role: Role::Leader { ballot, .. }, .. }) => Some(*ballot),
            _ => None,
        }
    }

    /// Returns this server's ballot if it is the leader and has caught up with the log.
    pub fn leads(&self) -> Option<Ballot> {
        self.ballot().filter(|&ballot| self.reader.office == Some(ballot))
    }

    /// Whether this server is the group's first leader, and still leads under its original ballot.
    pub(crate) fn is_first(&self, disk: &multi::Stable) -> bool {
        first_ballot(disk).is_some_and(|ballot| self.leads() == Some(ballot))
    }

    /// Declares the end of a group's set-up: its first leader has begun to serve in this step. Until then it cannot
    /// answer a call.
    pub(crate) fn tell_ready<P: Grouped>(&self, was_leading: bool, ctx: &mut Ctx<'_, P>) {
        if !was_leading && self.is_first(ctx.stable().log()) {
            let me = ctx.me();
            ctx.headline(Rank::Step, "ready", || format!("{me} is ready: its first entry is chosen"));
        }
    }

    /// Returns the ballot of the latest leader in the log consumed so far, or `None` if the group's first leader has
    /// not been replaced by that point.
    pub(crate) fn successor(&self, disk: &multi::Stable) -> Option<Ballot> {
        self.reader.successor(disk)
    }

    /// Whether this server has been elected but has not yet caught up with the log.
    pub(crate) fn is_taking_office(&self) -> bool {
        self.ballot().is_some() && self.leads().is_none()
    }

    /// Whether this server leads and its lease lasts for at least `span` more, so that it can serve reads locally.
    pub(crate) fn leads_alone<P: Grouped>(&self, protocol: &P, span: Ns, ctx: &Ctx<'_, P>) -> bool {
        let multi::State::Server(server) = &self.paxos else { return false };
        let (me, then) = (ctx.me(), ctx.monotonic() + span);
        self.leads().is_some() && server.reads_by_lease(protocol.groups().log(me), me, then)
    }

    pub(crate) fn has_next(&self, disk: &multi::Stable) -> bool {
        disk.chosen.last_index() > self.reader.taken
    }

    pub(crate) fn leader(&self, me: NodeId) -> Option<NodeId> {
        match &self.paxos {
            multi::State::Server(server) => match &server.role {
                Role::Follower { leader } => *leader,
                Role::Leader { .. } => Some(me),
                Role::Preparing { .. } => None,
            },
            multi::State::Client(_) => None,
        }
    }

    pub fn status(&self) -> Status {
        let (role, weight) = match &self.paxos {
            multi::State::Server(multi::Server { role: Role::Leader { .. }, .. }) => {
                ("leader", Weight::Thick)
            }
            multi::State::Server(multi::Server { role: Role::Preparing { .. }, .. }) => {
                ("prepares", Weight::Dashed)
            }
            _ => ("replica", Weight::Thin),
        };
        Status { role, weight, epoch: None }
    }
}

fn first_ballot(disk: &multi::Stable) -> Option<Ballot> {
    let Command::Record(record) = &disk.chosen.get(Index(1))?.command else { return None };
    record.get::<TakesOffice>().map(|TakesOffice(ballot)| *ballot)
}

/// Returns part of a server's log for display. It is not marked as shared, because each group has its own log.
pub fn log_view(disk: &multi::Stable, before: u64, count: u64) -> LogView {
    LogView { shared: None, ..multi::log_view(disk, before, count) }
}

/// Applies the effects of a Multi-Paxos step to the outer protocol's context.
fn carry_out<P: Grouped>(done: Vec<InnerEffect<Multi>>, ctx: &mut Ctx<'_, P>) {
    for (effect, written) in done {
        match effect {
            Effect::Persist => {
                ctx.persist(|disk| written.into_iter().for_each(|written| *disk.log_mut() = written));
            }
            Effect::Send { to, msg } => ctx.send(to, msg.into()),
            // The inner context has already drawn the random duration.
            Effect::SetTimer { timer, after } => ctx.set_timer_after(P::log_timer(timer), after),
            Effect::Cancel(timer) => ctx.cancel(P::log_timer(timer)),
            // Only the outer protocol replies to clients.
            Effect::Reply { .. } => {}
            Effect::Note(why) => ctx.note(|| why),
        }
    }
}
