//! Primary-backup replication (Alsberg and Day, *A Principle for Resilient Sharing of Distributed Resources*, 1976;
//! Budhiraja, Marzullo, Schneider and Toueg, *The Primary-Backup Approach*, 1993). The primary accepts all writes and
//! copies its log to the backups.
//!
//! `replication` decides when a write is acknowledged:
//!
//! - *asynchronous*: at once. Writes need only the primary, but a failover loses those that the new primary lacks;
//! - *synchronous*: when every backup has it. No acknowledged write is lost, but one silent backup blocks all writes. A
//!   read at the primary also waits until every backup has its value.
//!
//! `reads` decides whether backups answer reads from their possibly stale copies, or forward them.
//!
//! When the primary is silent, the backups time out in a fixed order and take over. There is no election, so two
//! primaries can coexist for a while. The later epoch wins, and the other primary discards its unreplicated writes.
//!
//! Every replication message carries the whole log, which is short here, so the next message makes up for a lost one.
//!
//! - [`log`]: a server's durable state;
//! - `primary`: the primary's role, and failover;
//! - [`monitors`]: checks that no acknowledged write is lost.

use lightcone_building_blocks::list::List;
use lightcone_building_blocks::register::{self, Answer, Client, NoStaleRead, Op, Registers, Ret};
use lightcone_building_blocks::words::JoinOr;
use lightcone_building_blocks::{hunted, params};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{
    Info, LogView, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words, call,
};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

use log::{Disk, Log, Version};
use primary::{Primary, primary_of};

pub mod log;
pub mod monitors;
mod primary;
mod scenarios;

const BEAT: Ns = Ns::ms(100);
/// The number of unanswered heartbeats after which a backup counts as unreachable.
const MISSED: u32 = 3;
/// The takeover timeout for manual failover: longer than any practical run.
const BY_HAND: Ns = Ns::s(86_400);

#[derive(Debug)]
pub struct Backup {
    params: Params,
}

params! {
    pub struct Params {
        pub replication: Replication = Replication::Async
            => "when a write is acknowledged: async (the primary has it), sync (all have it)",
        pub reads: Reads = Reads::Primary
            => "who answers reads: any (the server asked, from its own copy), primary",
        pub failover: Ns = Ns::s(1)
            => "how long the next backup waits for a silent primary before it takes over, in ns; 0: when \
                its timer is fired by hand",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Replication {
    /// A write is acknowledged once the primary has it.
    Async,
    /// A write is acknowledged once every backup has it.
    Sync,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// The server that receives the request.
    Any,
    Primary,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(OpId, Op),
    /// A backup forwards a client's request to the primary.
    PassedOn(OpId, Op),
    /// Sent directly to the client, even if the request was forwarded.
    Answer(Answer<Version>),
    /// The primary's whole log. The flag is true after a write, and false for a heartbeat.
    Copy(Log, bool),
    /// Acknowledges `Copy`, with the epoch and the length of the backup's log.
    Has(u32, u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Patience,
    Beat,
    /// A backup has not heard from a primary for long enough.
    TakeOver,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Backup,
    Primary(Primary),
    Client(Client<Version>),
}

impl Protocol for Backup {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "backup";
    const TITLE: &'static str = "Primary and backups";
    const SUMMARY: &'static str =
        "Survives the loss of a server: a primary copies its writes to backups, one of which can take over";
    const INFO: Info = Info {
        chapter: "Availability and consistency",
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["put x 1", "put x 2", "get x"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Backup, String> {
        let (least, failover) = (Ns(BEAT.0 * 2), params.failover);
        if nodes.servers == 0 {
            return Err("somebody must be the primary: there is no server".to_owned());
        }
        if failover > Ns::ZERO && failover < least || failover > Ns::s(3_600) {
            return Err(format!("`failover` is 0 (by hand), or from {least} to an hour"));
        }
        Ok(Backup { params })
    }

    fn disk(&self, _: NodeId) -> Disk {
        Disk { log: Log { epoch: 1, entries: List::new() }, ..Disk::default() }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Backup>) -> State {
        if ctx.me().is_client() {
            return State::Client(Client::boot(ctx));
        }
        if primary_of(ctx.stable().log.epoch, ctx.server_count()) == ctx.me() {
            let me = ctx.me();
            let epoch = ctx.stable().log.epoch;
            ctx.note(|| {
                format!("{me} starts as the primary of epoch {epoch}, the latest epoch that it knows.")
            });
            return State::Primary(Primary::begin(ctx));
        }
        self.watch(ctx);
        State::Backup
    }

    fn on(&self, state: &mut State, event: Event<'_, Backup>, ctx: &mut Ctx<'_, Backup>) {
        let me = ctx.me();
        match (&mut *state, event) {
            (State::Client(client), Event::Message { msg: Msg::Answer(answer), .. }) => {
                client.on_answer(answer, ctx);
            }
            (State::Client(client), event) => client.on(event, ctx),
            (_, Event::Message { from, msg: Msg::Copy(log, _) }) => self.on_copy(state, from, log, ctx),
            (_, Event::Message { msg: Msg::Ask(id, Op::Put(..)) | Msg::PassedOn(id, Op::Put(..)), .. })
                if ctx.stable().asked.contains(id) =>
            {
                ctx.note(|| format!("{me} ignores the duplicate: it has already handled this write."));
            }
            (State::Primary(primary), Event::Message { from, msg }) => match msg {
                Msg::Ask(id, Op::Get(key)) | Msg::PassedOn(id, Op::Get(key)) => {
                    primary.read(&self.params, *id, key, ctx);
                }
                Msg::Ask(id, Op::Put(key, value)) | Msg::PassedOn(id, Op::Put(key, value)) => {
                    primary.write(&self.params, *id, (key, value), ctx);
                }
                Msg::Has(epoch, count) => primary.on_has(from, (*epoch, *count), ctx),
                Msg::Copy(..) | Msg::Answer(_) => {}
            },
            (State::Primary(primary), Event::Timer(_)) => primary.beat(ctx),
            (State::Backup, Event::Message { msg, .. }) => self.on_backup(msg, ctx),
            (State::Backup, Event::Timer(_)) => *state = State::Primary(Primary::take_over(ctx)),
            (State::Backup | State::Primary(_), Event::Op { .. }) => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Backup>>> {
        vec![Box::new(NoStaleRead::default()), Box::<monitors::NoLostWrite>::default()]
    }

    fn promises(&self) -> Promises {
        let is_safe = self.params.replication == Replication::Sync && self.params.reads == Reads::Primary;
        let under = is_safe.then_some(Hazards::ASYNCHRONOUS);
        Promises::invariants(under)
            .model("linearizable", under)
            .service(Hazards::ASYNCHRONOUS)
            .sizes(&[2, 3])
            .option(&["replication=sync"])
            .workload(hunted::REGISTERS)
    }
}

impl Words for Backup {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence, epoch) = match msg {
            Msg::Ask(_, op) | Msg::PassedOn(_, op) => return register::describe_ask(op),
            Msg::Answer(answer) => return register::describe_answer(&answer.ret),
            Msg::Copy(log, is_new) => match log.entries.last().filter(|_| *is_new) {
                Some(entry) => {
                    ("copy", entry.to_string(), format!("I have written {entry}: copy it."), log.epoch)
                }
                None => (
                    "beat",
                    "still here".to_owned(),
                    "I am still the primary. Here is my log.".to_owned(),
                    log.epoch,
                ),
            },
            Msg::Has(epoch, count) => {
                ("has", format!("has {count}"), format!("I have {count} writes, as you have them."), *epoch)
            }
        };
        let routine = matches!(msg, Msg::Copy(_, false) | Msg::Has(..));
        MsgView { kind, label, sentence, epoch: Some(u64::from(epoch)), routine }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Patience => register::DESCRIBE_PATIENCE,
            Timer::Beat => "sign of life",
            Timer::TakeOver => "take over",
        }
        .to_owned()
    }
}

impl Pictures for Backup {
    fn status(&self, state: &State, disk: &Disk) -> Status {
        let (role, weight) = match state {
            State::Client(_) => return Status { role: "client", weight: Weight::Thin, epoch: None },
            State::Backup => ("backup", Weight::Thin),
            State::Primary(_) => ("primary", Weight::Thick),
        };
        Status { role, weight, epoch: Some(u64::from(disk.log.epoch)) }
    }

    fn view(&self, state: &State, Disk { log, .. }: &Disk) -> View {
        let view = View::default().durable("epoch", log.epoch).durable("writes", log.len());
        let view = match state {
            State::Client(client) => return client.view(),
            State::Backup => view,
            State::Primary(primary) => {
                let away = primary.away().join_or(", ", "none");
                view.field("do not answer", away).field("answers that wait", primary.waiting.len())
            }
        };
        let mut registers = Map::new();
        for entry in &log.entries {
            registers.insert(&entry.key, &entry.value);
        }
        registers.iter().fold(view, |view, (key, value)| view.durable("register", format!("{key}={value}")))
    }

    fn log(&self, state: Option<&State>, disk: &Disk, before: u64, count: u64) -> Option<LogView> {
        let all = disk.log.len();
        // With async replication, every entry counts as committed. With sync, only those that every backup has
        // acknowledged.
        let committed = match (self.params.replication, state) {
            (Replication::Async, _) => all,
            (Replication::Sync, Some(State::Primary(primary))) => primary.everywhere.min(all),
            (Replication::Sync, _) => 0,
        };
        Some(disk.log.view(committed, before, count))
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        if matches!(state, Some(State::Client(_))) {
            return Vec::new();
        }
        let mut last = Map::new();
        for entry in &disk.log.entries {
            last.insert(&entry.key, entry);
        }
        vec![Picture::set("store", last.values().map(Item::new))]
    }
}

impl Measures for Backup {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

impl Registers for Backup {
    type Version = Version;

    fn ask(id: OpId, op: Op) -> Msg {
        Msg::Ask(id, op)
    }

    fn patience() -> Timer {
        Timer::Patience
    }

    fn client(state: &State) -> Option<&Client<Version>> {
        match state {
            State::Client(client) => Some(client),
            State::Backup | State::Primary(_) => None,
        }
    }
}

impl Backup {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        register::usual_scenario(Self::NAME, nodes, 3)
    }

    /// Resets the takeover timer. The n-th backup in line waits n times `failover`.
    fn watch(&self, ctx: &mut Ctx<'_, Backup>) {
        let servers = ctx.server_count().max(1);
        let primary = usize::from(primary_of(ctx.stable().log.epoch, servers).number());
        let index = (usize::from(ctx.me().number()) + servers - primary) % servers;
        let after = match self.params.failover {
            Ns::ZERO => BY_HAND,
            failover => Ns(failover.0 * index as u64),
        };
        ctx.set_timer_after(Timer::TakeOver, after);
    }

    /// Adopts and acknowledges a primary's log, stepping down if necessary. Ignores logs of older epochs.
    fn on_copy(&self, state: &mut State, from: NodeId, log: &Log, ctx: &mut Ctx<'_, Backup>) {
        let me = ctx.me();
        let had = ctx.stable().log.reach();
        if log.epoch < had.0 {
            return ctx.note(|| {
                format!(
                    "{me} ignores {from}, which is no longer the primary: epoch {} has followed epoch {}.",
                    had.0, log.epoch
                )
            });
        }

        if matches!(state, State::Primary(_)) {
            ctx.note(|| {
                format!(
                    "{from} has taken over: {me} becomes a backup, and discards the writes that {from} lacks."
                )
            });
            ctx.cancel(Timer::Beat);
            *state = State::Backup;
            ctx.headline(Rank::Turn, ("step down", log.epoch), || {
                format!("{me} steps down: {from} has taken over")
            });
        }

        if log.reach() > had {
            adopt(from, log, ctx);
        } else {
            ctx.note(|| format!("{me} has all of this log already, and restarts its takeover timer."));
        }

        self.watch(ctx);
        ctx.send(from, Msg::Has(log.epoch, ctx.stable().log.len()));
    }

    fn on_backup(&self, msg: &Msg, ctx: &mut Ctx<'_, Backup>) {
        let me = ctx.me();
        match msg {
            Msg::Ask(id, Op::Get(key)) if self.params.reads == Reads::Any => {
                let answer = ctx.stable().log.read(*id, key);
                let value = &answer.ret;
                ctx.note(|| format!("{me} answers {key}={value} from its own copy, which may lag behind."));
                ctx.headline(Rank::Step, ("read", id), || {
                    format!("{me} returns {key}={value}: from its own copy")
                });
                ctx.send(id.client, Msg::Answer(answer));
            }
            Msg::Ask(id, op) => {
                let to = primary_of(ctx.stable().log.epoch, ctx.server_count());
                ctx.note(|| format!("{me} forwards the call to the primary, {to}."));
                remember(*id, op, ctx);
                ctx.send(to, Msg::PassedOn(*id, op.clone()));
            }
            Msg::PassedOn(id, op) => {
                ctx.note(|| format!("{me} refuses the forwarded call: it is not the primary."));
                refuse(*id, op, "I am not the primary".to_owned(), ctx);
            }
            Msg::Copy(..) | Msg::Has(..) | Msg::Answer(_) => {}
        }
    }
}

/// Replaces this server's log with the more recent log of the primary `from`.
fn adopt(from: NodeId, log: &Log, ctx: &mut Ctx<'_, Backup>) {
    let me = ctx.me();
    let own = &ctx.stable().log;
    // Within an epoch, the log only grows.
    let shared = if own.epoch == log.epoch { own.entries.len() } else { own.shared_with(log) };
    let discards = shared < own.entries.len();
    let writes = if discards && ctx.is_inspected() { own.writes_after(shared) } else { String::new() };
    ctx.persist(|disk| disk.log.clone_from(log));

    if discards {
        ctx.note(|| format!("{me} discards {writes}, which the log of its primary {from} lacks."));
        ctx.headline(Rank::Turn, ("discard", log.epoch), || {
            format!("{me} discards {writes}: not in {from}'s log")
        });
    }
    if shared < log.entries.len() {
        ctx.note(|| format!("{me} copies {} to its disk, and tells {from}.", log.writes_after(shared)));
        ctx.headline(Rank::Step, ("copy", log.reach()), || {
            format!("{me} copies {}: from {from}", log.writes_after(shared))
        });
    } else {
        ctx.note(|| format!("{me} follows {from}, the primary of epoch {}.", log.epoch));
    }
}

/// Records a write's ID, so that this server ignores duplicates even if it forwards or refuses the write.
fn remember(id: OpId, op: &Op, ctx: &mut Ctx<'_, Backup>) {
    if matches!(op, Op::Put(..)) {
        ctx.persist(|disk| {
            disk.asked.insert(id);
        });
    }
}

fn refuse(id: OpId, op: &Op, why: String, ctx: &mut Ctx<'_, Backup>) {
    remember(id, op, ctx);
    ctx.send(id.client, Msg::Answer(Answer { id, ret: Ret::Refused(why.into()), version: None }));
}
