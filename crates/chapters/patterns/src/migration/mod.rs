//! A migration from an old store, A, to a new one, B (Kingsbury, *An Introduction to Distributed Systems*, "Migrations").
//!
//! C is the wrapper service. On `migrate` it copies A's rows to B in batches, and then sends reads to B. With `reconcile` it
//! repeats that copy for ever, which repairs B unless B's row has the higher version. The [`Strategy`] says what happens to
//! writes meanwhile.
//!
//! Rows are never deleted, and a write touches one key. Clients that bypass the wrapper always read from A.

mod explored;
mod store;
mod writer;

use itertools::Itertools;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::words::JoinOr;
use lightcone_building_blocks::{params, variants};
use lightcone_sim::exploration::explored::monitors;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{
    Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words, call_words,
};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

pub use self::store::{Guard, Row};
use self::writer::Write;
use crate::calls::{Calls, Handled, NO_ANSWER, Op, Timer, Verb, after, is_duplicate};
use crate::parts::{self, A, B, C, RESEND, counted, message, role, within};

#[derive(Clone, Debug)]
pub struct Migration {
    params: Params,
}

params! {
    pub struct Params {
        strategy: Strategy = Strategy::Saga
            => "what happens to writes: hard-cut, dual-write, compare-and-set, saga",
        wrapper: bool = false => "whether all calls go through C; with hard-cut and saga they always do",
        opposite: bool = false
            => "whether every second client writes to the new store first, with dual-write",
        rows: u32 = 4 => "rows in the old store at the start: k1, k2 and so on",
        batch: u32 = 2 => "rows that are copied at a time",
        reconcile: Ns = Ns::ZERO
            => "the pause between two copies of all rows, in ns; 0: only `migrate` copies",
        patience: Ns = Ns::ms(150) => "how long a writer waits for a store, in ns; 0: for ever",
        timeout: Ns = Ns::s(1) => "how long a client waits for an answer, in ns; 0: for ever",
        variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), blind-copy, queue-in-memory, copy-while-open",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Strategy {
    /// The old store stops while its rows are copied.
    HardCut,
    /// Each write goes to one store and then to the other, without retries.
    DualWrite,
    /// The new store accepts writes only in the old store's order. The writer retries.
    CompareAndSet,
    /// The wrapper queues each write on its disk, and retries until both stores have it.
    Saga,
}

variants! {
    enum Variant {
        Correct,
        /// A copied row replaces a newer one.
        BlindCopy => "a copied row never replaces a newer one",
        QueueInMemory => "keep the queue of writes on disk",
        /// The old store takes writes during a hard cut.
        CopyWhileOpen => "close the old store during a hard cut",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    Get,
    Put,
    Migrate,
}

impl Verb for Action {
    const FORMS: &'static [(Action, &'static str)] =
        &[(Action::Get, "get KEY"), (Action::Put, "put KEY N"), (Action::Migrate, "migrate")];
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Phase {
    #[default]
    Before,
    Copying,
    Switched,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    rows: TreeMap<String, Row>,
    /// The version assigned to each call's write, which makes retries idempotent.
    versions_given: TreeMap<OpId, u64>,
    is_stopped: bool,
    phase: Phase,
    /// At the wrapper: the saga's writes.
    queue: Vec<Write>,
    handled: Handled,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    me: NodeId,
    calls: Calls,
    writes: Vec<Write>,
    /// During a copy: the last key copied, initially the empty string.
    cursor: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Request(OpId, Op<Action>),
    Answer(OpId, String),
    Write(OpId, String, u32, Guard),
    /// The store has this write or a later one. Carries the version of the write that it has.
    Written(OpId, u64),
    /// The compare-and-set failed. Carries the version that the store currently holds.
    Mismatch(OpId, u64),
    Scan(String),
    Rows(String, Vec<(String, Row)>),
    /// The rows after this key, for the new store.
    Copy(String, Vec<(String, Row)>),
    /// Acknowledges a batch: the cursor before it, and its last key.
    Copied(String, String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Wait {
    Write(OpId),
    /// Starts the copy, or retries a stalled batch.
    Copy,
}

impl Migration {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let ops = ["put k{zipf:4} {c}{n}", "get k{zipf:4}"];
        let mut usual = parts::scenario(Self::NAME, nodes.unwrap_or(3), 4, &ops);
        let op = "migrate".to_owned();
        usual.push(Ns::s(1), lightcone_sim::Action::Op { client: NodeId::client(0), op, node: None });
        usual
    }

    fn has_wrapper(&self) -> bool {
        self.params.wrapper || matches!(self.params.strategy, Strategy::HardCut | Strategy::Saga)
    }

    /// Handles a call at the wrapper, or at a client that talks to the stores itself.
    fn handle(&self, state: &mut State, id: OpId, op: &Op<Action>, ctx: &mut Ctx<'_, Self>) {
        let phase = ctx.stable().phase;
        match op.verb {
            Action::Get => {
                let (store, age) = if phase == Phase::Switched { (B, "new") } else { (A, "old") };
                ctx.note(|| format!("{} sends the read to the {age} store, {store}.", state.me));
                ctx.send(store, Msg::Request(id, op.clone()));
            }
            Action::Put => {
                let write = Write { id, key: op.name.clone(), value: op.numbers[0], version: None };
                self.begin_write(state, write, ctx);
            }
            Action::Migrate => {
                if phase == Phase::Before {
                    ctx.note(|| {
                        format!("{C} begins the migration, and asks {A} for the first batch of rows.")
                    });
                    ctx.persist(|disk| disk.phase = Phase::Copying);
                    ctx.headline(Rank::Turn, "migration", || {
                        format!("{C} begins to migrate: from {A} to {B}")
                    });
                    Self::scan(state, ctx);
                } else {
                    ctx.note(|| format!("{C} has begun the migration already."));
                }
                Self::tell(state, id, "ok", ctx);
            }
        }
    }

    fn scan(state: &mut State, ctx: &mut Ctx<'_, Self>) {
        ctx.note(|| format!("{C} asks {A} for the next batch of rows to copy."));
        ctx.send(A, Msg::Scan(state.cursor.get_or_insert_default().clone()));
        after(RESEND, Wait::Copy, ctx);
    }

    fn end_copy(&self, state: &mut State, ctx: &mut Ctx<'_, Self>) {
        state.cursor = None;
        ctx.cancel(Timer::Own(Wait::Copy));
        if ctx.stable().phase == Phase::Copying {
            ctx.note(|| "All rows are copied, so reads can go to the new store.".to_owned());
            ctx.persist(|disk| disk.phase = Phase::Switched);
            ctx.headline(Rank::Turn, "switch", || {
                if self.has_wrapper() {
                    format!("{C} switches to {B}: the copy has ended")
                } else {
                    format!("{C} ends the copy")
                }
            });
        } else {
            ctx.note(|| format!("{A} has no more rows, so this round of reconciliation ends."));
        }
        self.plan_reconciliation(ctx);
    }

    fn plan_reconciliation(&self, ctx: &mut Ctx<'_, Self>) {
        if self.params.reconcile > Ns::ZERO && self.params.strategy != Strategy::HardCut {
            after(self.params.reconcile, Wait::Copy, ctx);
        }
    }

    fn on_message(&self, state: &mut State, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Self>) {
        match msg {
            _ if [A, B].contains(&state.me) => self.on_store(from, msg, ctx),
            Msg::Request(id, op)
                if op.verb == Action::Put && is_duplicate(*id, |disk: &mut Disk| &mut disk.handled, ctx) => {}
            Msg::Request(id, op) => self.handle(state, *id, op, ctx),
            Msg::Answer(id, answer) if state.me == C => self.end_write(state, *id, answer, ctx),
            Msg::Answer(id, answer) => state.calls.end(*id, answer, ctx),
            Msg::Written(id, version) => self.written(state, *id, from, *version, ctx),
            Msg::Mismatch(id, _) => {
                ctx.note(|| "The write before this one is missing: try again later.".to_owned());
                // If `patience` is nonzero, the write already has a retry timer.
                if self.params.patience == Ns::ZERO {
                    after(RESEND, Wait::Write(*id), ctx);
                }
            }
            Msg::Rows(last, _) | Msg::Copied(last, _) if state.cursor.as_ref() != Some(last) => {
                ctx.note(|| format!("{C} ignores this: it is not waiting for that batch."));
            }
            Msg::Rows(_, rows) if rows.is_empty() => self.end_copy(state, ctx),
            Msg::Rows(last, rows) => {
                ctx.note(|| format!("{C} passes {} on to {B}.", counted(rows.len(), "row")));
                ctx.send(B, Msg::Copy(last.clone(), rows.clone()));
            }
            Msg::Copied(_, last) => {
                state.cursor = Some(last.clone());
                Self::scan(state, ctx);
            }
            Msg::Write(..) | Msg::Scan(_) | Msg::Copy(..) => {}
        }
    }
}

impl Protocol for Migration {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer<Wait>;
    type Op = Op<Action>;
    type Ret = String;
    const NAME: &'static str = "migration";
    const TITLE: &'static str = "Migration";
    const SUMMARY: &'static str =
        "Moves data from an old store to a new one, and keeps the two the same while clients go on writing";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        opens_with: &["tidy"],
        ops: &["put k1 7", "get k1", "migrate"],
        operator_ops: &["migrate"],
        buttons: &["put k1 {n}", "migrate", "get k1"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Migration, String> {
        parts::servers(nodes, 3..=3, "the old store, the new store and the wrapper")?;
        within("rows", params.rows, 0..=1_000)?;
        within("batch", params.batch, 1..=1_000)?;
        let Params { reconcile, patience, timeout, .. } = params;
        parts::optional_waits(&[("reconcile", reconcile), ("patience", patience), ("timeout", timeout)])?;
        Ok(Migration { params })
    }

    fn disk(&self, node: NodeId) -> Disk {
        let count = if node == A { self.params.rows } else { 0 };
        Disk { rows: (1..=count).map(|row| (format!("k{row}"), Row::default())).collect(), ..Disk::default() }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Self>) -> State {
        let writes = ctx.stable().queue.clone();
        let mut state = State { me: ctx.me(), calls: Calls::default(), writes, cursor: None };
        for write in state.writes.iter().unique_by(|write| &write.key) {
            let Write { id, key, value, .. } = write;
            ctx.note(|| format!("{C} finds {key}={value} in the queue on its disk, and sends it again."));
            self.send_write(write, ctx);
            ctx.headline(Rank::Turn, ("resumption", id), || {
                format!("{C} resumes {key}={value}: from its queue on disk")
            });
        }

        if ctx.stable().phase == Phase::Copying {
            Self::scan(&mut state, ctx);
        } else if state.me == C {
            self.plan_reconciliation(ctx);
        }
        state
    }

    fn on(&self, state: &mut State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>) {
        match event {
            Event::Op { id, op, at } => {
                state.calls.begin(id, (), self.params.timeout, ctx);
                match at.filter(|at| op.verb == Action::Get && [A, B].contains(at)) {
                    Some(store) => {
                        ctx.note(|| format!("{} reads directly from {store}.", state.me));
                        ctx.send(store, Msg::Request(id, op));
                    }
                    None if self.has_wrapper() || op.verb == Action::Migrate => {
                        ctx.note(|| {
                            format!(
                                "{} sends “{}” to {C}, and waits for the answer.",
                                state.me,
                                call_words::<Self>(&op)
                            )
                        });
                        ctx.send(C, Msg::Request(id, op))
                    }
                    None => self.handle(state, id, &op, ctx),
                }
            }
            Event::Message { from, msg } => self.on_message(state, from, msg, ctx),
            Event::Timer(Timer::GiveUp(id)) => state.calls.end(id, NO_ANSWER, ctx),
            Event::Timer(Timer::Own(Wait::Write(id))) => self.write_is_late(state, id, ctx),
            Event::Timer(Timer::Own(Wait::Copy)) => Self::scan(state, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        monitors()
    }

    fn promises(&self) -> Promises {
        // A writer that keeps its writes in memory must not crash.
        let crashes =
            [Hazard::Crash, Hazard::ManyCrashes, Hazard::Restart, Hazard::ClientCrash, Hazard::ClientRestart];
        let under = match self.params.strategy {
            Strategy::HardCut | Strategy::Saga => Some(Hazards::ASYNCHRONOUS),
            Strategy::CompareAndSet => Some(Hazards::ASYNCHRONOUS.without(&crashes)),
            Strategy::DualWrite => None,
        };
        Promises::invariants(under)
            .option(&["strategy=saga", "strategy=hard-cut", "strategy=compare-and-set"])
            .option(&["reconcile=0", "reconcile=200ms"])
            .workload(&["put k1 {c}{n}", "put k4 {c}{n}", "get k1"])
            .rare_ops(&["migrate"])
    }
}

impl Words for Migration {
    fn describe(&self, msg: &Msg) -> MsgView {
        match msg {
            Msg::Request(_, op) => parts::request::<Self>(op),
            Msg::Answer(_, answer) => parts::answer(answer),
            Msg::Write(_, key, value, Guard::Follows(version)) => {
                let sentence = format!("Set {key} to {value}, if it has version {}.", version - 1);
                message("Write", format!("{key}={value} if v{}", version - 1), sentence)
            }
            Msg::Write(_, key, value, _) => {
                message("Write", format!("{key}={value}"), format!("Set {key} to {value}."))
            }
            Msg::Written(_, version) => {
                message("Written", "written", format!("The key has version {version}."))
            }
            Msg::Mismatch(_, version) => message(
                "Mismatch",
                format!("no: v{version}"),
                format!("Not written: the key has version {version}."),
            ),
            Msg::Scan(_) => message("Scan", "scan", "Send the next batch of rows."),
            Msg::Rows(_, rows) => {
                let rows = counted(rows.len(), "row");
                message("Rows", &rows, format!("The next batch has {rows}."))
            }
            Msg::Copy(_, rows) => {
                let rows = counted(rows.len(), "row");
                message("Copy", format!("copy {rows}"), format!("Store {rows}."))
            }
            Msg::Copied(_, last) => message("Copied", "copied", format!("The rows up to {last} are stored.")),
        }
    }

    fn describe_timer(&self, timer: &Timer<Wait>) -> String {
        timer.describe(|wait| if *wait == Wait::Copy { "copy" } else { "store is late" })
    }
}

impl Pictures for Migration {
    fn status(&self, state: &State, disk: &Disk) -> Status {
        match state.me {
            A if disk.is_stopped => role("stopped", Weight::Dashed),
            A => role("old", Weight::Thin),
            B => role("new", Weight::Thin),
            C if self.has_wrapper() => role("wrapper", Weight::Thick),
            C => role("copier", Weight::Thin),
            _ => role("client", Weight::Thin),
        }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        let writes = state.writes.iter().map(|write| format!("{}={}", write.key, write.value));
        let writer = View::default().field("writes", writes.join_or(" ", "none"));
        match state.me {
            A | B => {
                let rows = disk.rows.iter().map(|(key, row)| format!("{key}={}", row.value));
                View::default().durable("rows", rows.join_or(" ", "none"))
            }
            C if self.has_wrapper() => {
                writer.durable("reads from", if disk.phase == Phase::Switched { B } else { A })
            }
            _ => writer,
        }
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        let has_versions = matches!(self.params.strategy, Strategy::CompareAndSet | Strategy::Saga);
        let row = |(key, row): (&String, &Row)| {
            let item = Item::new(format!("{key}={}", row.value));
            if has_versions && row.version > 0 { item.version(format!("v{}", row.version)) } else { item }
        };
        let write =
            |write: &Write| Item::new(format!("{}={}", write.key, write.value)).standing(Standing::Tentative);
        let writes = state.map_or(&disk.queue, |state| &state.writes);
        let is_store = state.map_or(!disk.rows.is_empty(), |state| [A, B].contains(&state.me));
        let rows = is_store.then(|| Picture::set("rows", disk.rows.iter().map(row)));
        rows.into_iter()
            .chain((!writes.is_empty()).then(|| Picture::set("writes", writes.iter().map(write))))
            .collect()
    }
}

impl Measures for Migration {
    fn gauges(&self, state: &State, disk: &Disk) -> Vec<Gauge> {
        match state.me {
            A | B => vec![Gauge::level("rows", disk.rows.len())],
            C => vec![Gauge::level("depth", state.writes.len())],
            _ => Vec::new(),
        }
    }

    fn call_of(&self, msg: &Msg) -> Option<OpId> {
        match msg {
            Msg::Request(id, _) | Msg::Answer(id, _) | Msg::Write(id, ..) => Some(*id),
            Msg::Written(id, _) | Msg::Mismatch(id, _) => Some(*id),
            Msg::Scan(_) | Msg::Rows(..) | Msg::Copy(..) | Msg::Copied(..) => None,
        }
    }
}
