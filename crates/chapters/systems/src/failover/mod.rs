//! A primary with replicas and automatic failover, as Redis with Sentinel and MySQL with Orchestrator run it. It has
//! the log of [`lightcone_consistency::backup`], and adds what those systems add:
//!
//! - A write waits for `wait_for` replicas: none is asynchronous, one is semi-synchronous, and all is synchronous.
//! - A replica *applies* writes some time after it has received them, and answers reads from what it has applied.
//! - A replica becomes primary only with the votes of a majority that has timed out on the old one. The old primary
//!   keeps serving until it hears of a later epoch.
//! - A server with writes that the new primary lacks discards them, or refuses to follow.
//!
//! The servers vote themselves, where the real systems have separate monitors. A replica forwards writes to the
//! primary. Each message of the primary carries its whole log, so the next one makes up for a loss. A new primary
//! applies its backlog at once, and its reads include writes that still wait for replicas.

use std::fmt;
use std::str::FromStr;

use lightcone_building_blocks::list::List;
use lightcone_building_blocks::register::{self, Answer};
use lightcone_building_blocks::tree::TreeSet;
use lightcone_building_blocks::words::TextOr;
use lightcone_building_blocks::{hunted, params, variants, waits};
use lightcone_consistency::backup::log::{Entry, Log, Version};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{
    Awaited, Info, LogView, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words,
};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use self::client::Client;
pub use self::primary::Primary;
pub use self::replica::Replica;
use crate::captions::{caption, role};

mod client;
mod invariants;
mod primary;
mod replica;

/// The primary's heartbeat interval.
const BEAT: Ns = Ns::ms(100);

#[derive(Debug)]
pub struct Failover {
    params: Params,
    servers: u16,
}

params! {
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, promote-any or no-fencing",
        pub wait_for: u16 = 0
            => "how many replicas must confirm a write, or all if there are fewer; 0: asynchronous",
        pub wait_applied: bool = false
            => "whether a replica confirms a write once it is applied; otherwise once it is received",
        pub wait_max: Ns = Ns::ZERO
            => "after how long the primary goes on asynchronously, in ns of local time; 0: never",
        pub min_replicas: u16 = 0
            => "the primary refuses writes unless so many replicas have answered lately",
        pub max_lag: Ns = Ns::ms(300)
            => "for how long a replica's answer counts as recent, in ns of local time",
        pub apply: Ns = Ns::ZERO => "how long a replica takes to apply one write, in ns of local time",
        pub down_after: Ns = Ns::ms(500)
            => "after how much silence a replica misses the primary, in ns of local time",
        pub discard: bool = true
            => "whether a server discards writes that a new primary lacks; otherwise it refuses to follow",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A replica votes even for a candidate whose log is behind its own.
        PromoteAny => "refuse a candidate whose log is behind",
        /// A replica that has voted goes on confirming the old primary's writes.
        NoFencing => "after voting, refuse the old primary's writes",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Register(register::Op),
    /// Reads all writes from the primary, and counts which of the client's own have survived.
    Tally,
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Register(op) => op.fmt(f),
            Op::Tally => f.write_str("tally"),
        }
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        if text.trim() == "tally" {
            return Ok(Op::Tally);
        }
        text.parse().map(Op::Register).map_err(|why| format!("{why}; `tally` counts lost writes"))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Client to server, and replica to primary.
    Ask(OpId, Op),
    /// The answer to `put` or `get`.
    Answer(Answer<Version>),
    /// The answer to `tally`.
    Contents(OpId, Log),
    /// The primary's whole log. The flag is true for a new write, and false for a heartbeat.
    Copy(Log, bool),
    /// A replica's acknowledgement: (epoch, writes received, writes applied).
    Has(u32, u64, u64),
    /// A vote request: the epoch that the candidate wants to lead, and the version at the end of its log.
    Elect(u32, Version),
    /// A vote for the primary of this epoch.
    Vote(u32),
    /// Rejects a stale message. Carries the sender's later epoch.
    Outdated(u32),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Patience,
    Beat,
    /// The primary stops waiting for replicas.
    WaitMax,
    Silence,
    Apply,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Primary(Primary),
    Replica(Replica),
    Client(Client),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    log: Log,
    /// The latest epoch that this server has seen or voted in; 0 after disk loss.
    epoch: u32,
    /// The writes that this server has accepted, refused or forwarded. Filters out duplicates, even after a failover.
    taken: TreeSet<OpId>,
    /// The writes dropped by the most recent log truncation.
    discarded: List<Entry>,
}

fn read(log: &Log, applied: u64, id: OpId, key: &ecow::EcoString) -> Msg {
    Msg::Answer(Log { epoch: log.epoch, entries: log.entries.beginning(applied as usize) }.read(id, key))
}

impl Failover {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = register::usual_scenario(Self::NAME, nodes, 1);
        scenario.workload.every = Ns::ms(300);
        scenario
    }

    /// Each epoch belongs to one server: the first to A, the second to B.
    fn primary_of(&self, epoch: u32) -> NodeId {
        NodeId::server((epoch.saturating_sub(1) % u32::from(self.servers)) as u16)
    }

    fn majority(&self) -> usize {
        usize::from(self.servers / 2 + 1)
    }

    fn applied(state: Option<&State>, disk: &Disk) -> u64 {
        if let Some(State::Replica(replica)) = state { replica.applied } else { disk.log.len() }
    }

    fn on_later_epoch(&self, state: &mut State, epoch: u32, ctx: &mut Ctx<'_, Failover>) {
        ctx.persist(|disk| disk.epoch = epoch);

        let me = ctx.me();
        if matches!(state, State::Primary(_)) {
            ctx.note(|| format!("{me} hears of epoch {epoch}, and steps down."));
            ctx.headline(Rank::Turn, ("step down", epoch), || {
                format!("{me} steps down: it hears of epoch {epoch}")
            });
            ctx.cancel(Timer::Beat);
            ctx.cancel(Timer::WaitMax);
            *state = State::Replica(Replica::begin(self, ctx));
        } else {
            ctx.note(|| format!("{me} hears of epoch {epoch}, which belongs to {}.", self.primary_of(epoch)));
        }
    }
}

impl Protocol for Failover {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = String;
    const NAME: &'static str = "failover";
    const TITLE: &'static str = "Replicas with failover";
    const SUMMARY: &'static str =
        "Keeps a database available: replicas copy a primary, and elect another when it falls silent";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        opens_with: &["tidy"],
        ops: &["put x 1", "put y 2", "get x", "tally"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(mut params: Params, nodes: Nodes) -> Result<Failover, String> {
        let Some(replicas) = nodes.servers.checked_sub(1) else {
            return Err("there must be at least one server, the primary".to_owned());
        };
        let optional = [("wait_max", params.wait_max), ("apply", params.apply)];
        optional.iter().filter(|(_, wait)| *wait > Ns::ZERO).try_for_each(|wait| waits::check(&[*wait]))?;
        for (name, wait) in [("max_lag", params.max_lag), ("down_after", params.down_after)] {
            waits::check(&[(name, wait)])?;
            if wait < BEAT + BEAT {
                return Err(format!("{name} is {wait}; it must last at least two heartbeats of {BEAT}"));
            }
        }
        params.wait_for = params.wait_for.min(replicas);
        params.min_replicas = params.min_replicas.min(replicas);
        Ok(Failover { params, servers: nodes.servers })
    }

    fn disk(&self, _: NodeId) -> Disk {
        Disk { log: Log { epoch: 1, entries: List::new() }, epoch: 1, ..Disk::default() }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Failover>) -> State {
        let Disk { log, epoch, .. } = ctx.stable();
        if ctx.me().is_client() {
            State::Client(Client::boot(ctx))
        } else if *epoch > 0 && log.epoch == *epoch && self.primary_of(*epoch) == ctx.me() {
            State::Primary(Primary::begin(ctx))
        } else {
            State::Replica(Replica::begin(self, ctx))
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Failover>, ctx: &mut Ctx<'_, Failover>) {
        if let Event::Message { from, msg } = event {
            let me = ctx.me();
            let known = ctx.stable().epoch;
            let is_unfenced = self.params.variant == Variant::NoFencing;
            match *msg {
                Msg::Copy(Log { epoch, .. }, _) | Msg::Outdated(epoch) if epoch > known => {
                    self.on_later_epoch(state, epoch, ctx);
                }
                Msg::Copy(Log { epoch, .. }, _) if is_unfenced && epoch == ctx.stable().log.epoch => {}
                Msg::Copy(Log { epoch, .. }, _) | Msg::Elect(epoch, _) if epoch < known => {
                    ctx.note(|| format!("{me} rejects {from}'s epoch {epoch}: it knows of epoch {known}."));
                    return ctx.send(from, Msg::Outdated(known));
                }
                Msg::Outdated(_) => ctx.note(|| format!("{me} already knows of epoch {known}.")),
                _ => {}
            }
        }

        match state {
            State::Client(client) => client.on(event, ctx),
            State::Primary(primary) => primary.on(&self.params, event, ctx),
            State::Replica(replica) => {
                replica.on(self, event, ctx);
                if let Some(epoch) = replica.elected(self, ctx.stable()) {
                    *state = State::Primary(Primary::take_over(epoch, ctx));
                }
            }
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Failover>>> {
        invariants::monitors()
    }

    fn promises(&self) -> Promises {
        let params = &self.params;
        let copies = if params.wait_max == Ns::ZERO { params.wait_for + 1 } else { 1 };
        let quorums_meet = usize::from(copies) + self.majority() > usize::from(self.servers);
        let is_applied_everywhere =
            copies == self.servers && (params.wait_applied || params.apply == Ns::ZERO);
        Promises::invariants(quorums_meet.then_some(Hazards::ASYNCHRONOUS))
            .invariant(invariants::OWN_WRITES, is_applied_everywhere.then_some(Hazards::ASYNCHRONOUS))
            .service(params.discard.then_some(Hazards::ASYNCHRONOUS))
            .sizes(&[3, 3, 5])
            .option(&["wait_for=1", "wait_for=2"])
            .option(&["apply=20ms"])
            .option(&["wait_applied=true"])
            .option(&["min_replicas=1"])
            .workload(hunted::REGISTERS)
    }
}

impl Words for Failover {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (view, epoch) = match msg {
            Msg::Ask(_, Op::Register(op)) => return register::describe_ask(op),
            Msg::Ask(_, Op::Tally) => {
                return caption("tally", "read all?", "Which writes does the primary have?");
            }
            Msg::Answer(answer) => return register::describe_answer(&answer.ret),
            Msg::Contents(_, log) => {
                return caption("answer", format!("{} writes", log.len()), "These are all my writes.");
            }
            Msg::Copy(log, is_new) => match log.entries.last().filter(|_| *is_new) {
                Some(entry) => {
                    (caption("copy", entry, format!("I have written {entry}: copy it.")), log.epoch)
                }
                None => (caption("beat", "primary here", "I am the primary. Here is my log."), log.epoch),
            },
            Msg::Has(epoch, received, applied) => {
                let label = if self.params.wait_applied {
                    format!("applied {applied}")
                } else {
                    format!("has {received}")
                };
                (caption("has", label, format!("Writes received: {received}. Applied: {applied}.")), *epoch)
            }
            Msg::Elect(epoch, _) => {
                (caption("elect", "vote?", "The primary is silent. May I take over?"), *epoch)
            }
            Msg::Vote(epoch) => (caption("vote", "yes", "I miss the primary, too. Take over."), *epoch),
            Msg::Outdated(epoch) => {
                (caption("outdated", "outdated", format!("I know of epoch {epoch}.")), *epoch)
            }
        };
        MsgView {
            epoch: Some(u64::from(epoch)),
            routine: matches!(msg, Msg::Copy(_, false) | Msg::Has(..)),
            ..view
        }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Patience => register::DESCRIBE_PATIENCE,
            Timer::Beat => "heartbeat",
            Timer::WaitMax => "stop waiting",
            Timer::Silence => "primary is down",
            Timer::Apply => "apply",
        }
        .to_owned()
    }

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        matches!(timer, Timer::Silence).then_some(Awaited::Message)
    }
}

impl Pictures for Failover {
    fn status(&self, state: &State, disk: &Disk) -> Status {
        let (role, weight) = match state {
            State::Client(_) => return role("client", Weight::Thin),
            State::Primary(_) => ("primary", Weight::Thick),
            State::Replica(replica) if replica.has_diverged => ("diverged", Weight::Dashed),
            State::Replica(_) => ("replica", Weight::Thin),
        };
        Status { role, weight, epoch: Some(u64::from(disk.log.epoch)) }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        if let State::Client(client) = state {
            return client.view();
        }
        View::default()
            .durable("epoch", disk.epoch)
            .durable("writes", disk.log.len())
            .durable("last write", disk.log.entries.last().text_or("none"))
            .field("applied", Self::applied(Some(state), disk))
            .durable("last discarded", disk.discarded.len())
    }

    fn log(&self, state: Option<&State>, disk: &Disk, before: u64, count: u64) -> Option<LogView> {
        Some(disk.log.view(Self::applied(state, disk), before, count))
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        if let Some(State::Client(client)) = state {
            return client.tally.iter().map(|tally| tally.picture()).collect();
        }
        let mut store = Map::new();
        for entry in disk.log.entries.iter().take(Self::applied(state, disk) as usize) {
            store.insert(&entry.key, entry);
        }
        let discarded = disk.discarded.iter().map(|entry| Item::new(entry).standing(Standing::Gone));
        vec![Picture::set("store", store.values().map(Item::new).chain(discarded))]
    }
}

impl Measures for Failover {
    fn gauges(&self, state: &State, disk: &Disk) -> Vec<Gauge> {
        let State::Replica(replica) = state else { return Vec::new() };
        vec![Gauge::level("lag", (disk.log.len() - replica.applied) as usize)]
    }
}
