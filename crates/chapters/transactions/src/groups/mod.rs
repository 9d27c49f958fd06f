//! Servers in groups, each of which keeps one log by Multi-Paxos, inside a protocol that does more: shards with their replicas.
//!
//! The protocol above hands the messages and timers of logs to a [`Replica`], takes from it what its group has agreed on, and writes
//! into the log where it leads. What Multi-Paxos does there is what it does alone: its messages are sent, its writes are on disk
//! before them, and every fault befalls it.

pub mod asking;
pub mod machine;
pub mod scaffold;

use std::fmt;

use itertools::Itertools;
use lightcone_consensus::multi::{self, Multi, Role};
use lightcone_kit::digest::digest;
use lightcone_kit::replicated::{Command, Index, Record, command_text};
use lightcone_kit::synod::Ballot;
use lightcone_kit::txn::items::{Items, Key};
use lightcone_kit::txn::outcome::Txn;
use lightcone_kit::waits;
use lightcone_sim::explored::Milestone;
use lightcone_sim::ids::NodeId;
use lightcone_sim::layer::InnerEffect;
use lightcone_sim::protocol::{Ctx, Effect, Event, LogView, MsgView, Protocol, Status, Weight};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;

#[doc(hidden)]
pub use crate::compat::groups::*;

/// All groups, with as many servers in each. The first one begins with A.
#[derive(Clone, Debug)]
pub struct Groups {
    logs: Vec<Multi>,
    replicas: u16,
}

impl Groups {
    /// So many servers in groups of this size. Leaders show that they are there once in a `heartbeat`.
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

    /// How many groups there are.
    pub fn count(&self) -> u16 {
        self.logs.len() as u16
    }

    /// The group of a server.
    pub fn of(&self, node: NodeId) -> u16 {
        node.number() / self.replicas
    }

    /// A group's servers.
    pub fn members(&self, group: u16) -> impl Iterator<Item = NodeId> + use<> {
        (group * self.replicas..).take(usize::from(self.replicas)).map(NodeId::server)
    }

    /// Who leads a group first: in each group another place, so that leaders are spread.
    pub fn first_leader(&self, group: u16) -> NodeId {
        NodeId::server(group * self.replicas + group % self.replicas)
    }

    /// The groups in which these items are. Neighbours in the alphabet are apart.
    pub fn having(&self, items: &Items) -> Vec<u16> {
        match items {
            Items::One(key) => vec![key.shard(self.count())],
            Items::All(_) => (0..self.count()).collect_vec(),
        }
    }

    fn log(&self, node: NodeId) -> &Multi {
        &self.logs[usize::from(self.of(node)).min(self.logs.len() - 1)]
    }

    /// A message of a log. It has the colour of what is to be written.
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

/// A scenario for a protocol with groups of three; or of one, where that does not come out even. Servers are called by an item that
/// their group has: those of the group with x are x1, x2 and x3. So the diagram can show a group in one lane.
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

/// All servers of a group learn the same.
pub const ONE_LOG: &str = "one log a group";

/// What a server's log makes true for ever. Its last entry is enough: the digest covers all before it.
pub fn milestone(groups: &Groups, me: NodeId, disk: &multi::Stable) -> Option<Milestone> {
    let last = disk.chosen.last_index();
    let (entry, digest) = (disk.chosen.get(last)?, disk.chosen.digest_at(last)?);
    let text = format!("{me} has learned that {} is entry {last} of its group", command_text(&entry.command));
    let about = u64::from(groups.of(me)) << 32 | last.0;
    Some(Milestone { property: ONE_LOG, about, is: digest.0, text })
}

/// All groups end a transaction alike.
pub const ATOMICITY: &str = "all or nothing";

/// A server knows how a transaction has ended: committed at a time of which this is the digest, or aborted.
pub fn ended(me: NodeId, txn: &Txn, committed: Option<u64>) -> Milestone {
    let how = if committed.is_some() { "committed" } else { "aborted" };
    let text = format!("{me} knows transaction {} of {} to be {how}", txn.number, txn.client);
    Milestone { property: ATOMICITY, about: digest(txn), is: committed.unwrap_or_default(), text }
}

/// A protocol whose servers keep logs in groups.
pub trait Grouped: Protocol<Stable: HasLog, Msg: From<multi::Msg>> {
    /// The groups.
    fn groups(&self) -> &Groups;
    /// After how long somebody who hears nothing asks again.
    fn patience(&self) -> Ns;
    /// A timer of a log.
    fn log_timer(timer: multi::Timer) -> Self::Timer;
}

/// A disk that has a log on it.
pub trait HasLog {
    /// The log.
    fn log(&self) -> &multi::Stable;
    /// The same, to be written.
    fn log_mut(&mut self) -> &mut multi::Stable;
}

/// The disk of a node that keeps nothing but a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// A server: its log.
    pub log: multi::Stable,
    /// A client: how many transactions it has begun.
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

/// Transactions that show what such a protocol is for.
pub const OPS: &[&str] =
    &["txn r x, r y, w x -5, w y +5", "txn r x, r y", "txn lock x, if x >= 10, w x -10", "txn append z 1"];

/// A server's part in the log of its group.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    paxos: multi::State,
    /// How far the protocol above has taken what was agreed on.
    taken: Index,
    /// The last ballot with which this server has begun to lead.
    begun: Option<Ballot>,
    /// The last ballot whose leader has written that it leads.
    office: Option<Ballot>,
}

/// The first entry of each leader. Once it is agreed on, the leader knows all that was written before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct TakesOffice(Ballot);

impl fmt::Display for TakesOffice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} leads", self.0.proposer)
    }
}

/// What a server does to its log.
enum LogAction<'a> {
    On(Event<'a, Multi>),
    Write(Record),
}

impl Replica {
    /// A server starts, or starts again.
    pub fn start<P: Grouped>(protocol: &P, ctx: &mut Ctx<'_, P>) -> Replica {
        let (me, groups) = (ctx.me(), protocol.groups());
        let disk = ctx.stable().log().clone();
        let is_first = disk.promised.is_none() && groups.first_leader(groups.of(me)) == me;
        let (paxos, done) = ctx.inner(disk, |inner| groups.log(me).boot(inner));
        carry_out(done, ctx);
        let mut replica = Replica { paxos, taken: Index(0), begun: None, office: None };
        if is_first {
            // Nobody else waits as long as nobody.
            replica.act(protocol, LogAction::On(Event::Timer(multi::Timer::Leader)), ctx);
        }
        replica
    }

    /// A message of its log has come.
    pub fn on_message<P: Grouped>(
        &mut self,
        protocol: &P,
        from: NodeId,
        msg: &multi::Msg,
        ctx: &mut Ctx<'_, P>,
    ) {
        self.act(protocol, LogAction::On(Event::Message { from, msg }), ctx);
    }

    /// A timer of its log has fired.
    pub fn on_timer<P: Grouped>(&mut self, protocol: &P, timer: multi::Timer, ctx: &mut Ctx<'_, P>) {
        self.act(protocol, LogAction::On(Event::Timer(timer)), ctx);
    }

    /// Writes into the log. Nothing happens if this server does not lead: then the requester must retry.
    pub fn write<P: Grouped>(&mut self, protocol: &P, record: Record, ctx: &mut Ctx<'_, P>) {
        self.act(protocol, LogAction::Write(record), ctx);
    }

    fn act<P: Grouped>(&mut self, protocol: &P, act: LogAction<'_>, ctx: &mut Ctx<'_, P>) {
        let log = protocol.groups().log(ctx.me());
        let disk = ctx.stable().log().clone();
        let ((), done) = ctx.inner(disk, |inner| self.act_inside(log, act, inner));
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

    /// The next entry on which the group has agreed, and its place.
    pub fn next(&mut self, disk: &multi::Stable) -> Option<(Index, Record)> {
        loop {
            let entry = disk.chosen.get(self.taken.next())?;
            self.taken = self.taken.next();
            let Command::Record(record) = &entry.command else { continue };
            match record.get::<TakesOffice>() {
                Some(TakesOffice(ballot)) => self.office = Some(*ballot),
                None => return Some((self.taken, record.clone())),
            }
        }
    }

    /// The ballot with which it leads Paxos, whether or not it knows all that was written.
    fn ballot(&self) -> Option<Ballot> {
        match &self.paxos {
            multi::State::Server(multi::Server { role: Role::Leader { ballot, .. }, .. }) => Some(*ballot),
            _ => None,
        }
    }

    /// The ballot with which it leads, once it knows all that was written before.
    pub fn leads(&self) -> Option<Ballot> {
        self.ballot().filter(|&ballot| self.office == Some(ballot))
    }

    /// Whether it leads, and nobody has led the group before.
    pub fn is_first(&self, disk: &multi::Stable) -> bool {
        first_ballot(disk).is_some_and(|ballot| self.leads() == Some(ballot))
    }

    /// The ballot of the leader that had last taken office where [`Replica::next`] stands. `None`: the group's first leader.
    pub(crate) fn successor(&self, disk: &multi::Stable) -> Option<Ballot> {
        self.office.filter(|&ballot| first_ballot(disk) != Some(ballot))
    }

    /// Whether it leads but has yet to learn what was written before.
    pub fn is_taking_office(&self) -> bool {
        self.ballot().is_some() && self.leads().is_none()
    }

    /// Whether it leads, and nobody else will for so long, as far as clocks tell. So it can answer by itself.
    pub fn leads_alone<P: Grouped>(&self, protocol: &P, span: Ns, ctx: &Ctx<'_, P>) -> bool {
        let multi::State::Server(server) = &self.paxos else { return false };
        let (me, then) = (ctx.me(), ctx.monotonic() + span);
        self.leads().is_some() && server.reads_by_lease(protocol.groups().log(me), me, then)
    }

    /// Whether the group has agreed on more than was taken.
    pub fn has_next(&self, disk: &multi::Stable) -> bool {
        disk.chosen.last_index() > self.taken
    }

    /// Who leads, as far as this server has heard.
    pub fn leader(&self, me: NodeId) -> Option<NodeId> {
        match &self.paxos {
            multi::State::Server(server) => match &server.role {
                Role::Follower { leader } => *leader,
                Role::Leader { .. } => Some(me),
                Role::Preparing { .. } => None,
            },
            multi::State::Client(_) => None,
        }
    }

    /// Its lane: thick where it leads.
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

/// The ballot of a group's first leader.
fn first_ballot(disk: &multi::Stable) -> Option<Ballot> {
    let Command::Record(record) = &disk.chosen.get(Index(1))?.command else { return None };
    record.get::<TakesOffice>().map(|TakesOffice(ballot)| *ballot)
}

/// A stretch of a server's log. Other groups have other logs.
pub fn log_view(disk: &multi::Stable, before: u64, count: u64) -> LogView {
    LogView { shared: None, ..multi::log_view(disk, before, count) }
}

/// Does what the log did, as the protocol above.
fn carry_out<P: Grouped>(done: Vec<InnerEffect<Multi>>, ctx: &mut Ctx<'_, P>) {
    for (effect, written) in done {
        match effect {
            Effect::Persist => {
                ctx.persist(|disk| written.into_iter().for_each(|written| *disk.log_mut() = written));
            }
            Effect::Send { to, msg } => ctx.send(to, msg.into()),
            // How long has been drawn already.
            Effect::SetTimer { timer, after } => ctx.set_timer_after(P::log_timer(timer), after),
            Effect::Cancel(timer) => ctx.cancel(P::log_timer(timer)),
            // Clients speak with the protocol above.
            Effect::Reply { .. } => {}
            Effect::Note(why) => ctx.note(|| why),
        }
    }
}
