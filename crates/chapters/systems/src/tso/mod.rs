//! Store buffers and fences (Sewell, Sarkar, Owens, Zappa Nardelli and Myreen, *x86-TSO*, 2010).
//!
//! The server is the memory, and each client is a core. The rules are those of the paper's abstract machine:
//!
//! 1. A store enters the core's buffer, and the core goes on.
//! 2. The oldest store of a buffer may move to memory at any time.
//! 3. A load takes the newest store to its address from the core's own buffer, and otherwise reads memory.
//! 4. A fence waits until the core's buffer is empty.
//!
//! The paper's steps are atomic, and messages are not. So each reply from memory says how many of the core's stores it
//! has applied. The core drops these from its buffer, so that a later load cannot return a value that has since been
//! overwritten. Locked instructions are left out.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::words::JoinOr;
use lightcone_building_blocks::{hunted, params, waits};
use lightcone_sim::exploration::explored;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{
    Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words, call_words,
};
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use crate::captions::few;

pub mod litmus;

const MEMORY: NodeId = NodeId::server(0);
/// A store stalls while the buffer holds more than this many entries.
const BUFFER_MAX: usize = 32;

#[derive(Debug)]
pub struct Tso {
    params: Params,
    nodes: Nodes,
}

params! {
    pub struct Params {
        pub buffers: bool = true => "whether a core goes on before memory has its store",
        pub drain: Ns = Ns::ms(40) => "how long a store stays at the head of a buffer, in ns of local time",
        /// Uses the notation of `litmus`.
        pub outcome: String = String::new()
            => "an outcome to report, such as Wx1 Ry0 | Wy1 Rx0 | x=1 y=1; empty: none",
    }
}

/// An instruction. An address is a letter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Store(char, u32),
    Load(char),
    /// `MFENCE`.
    Fence,
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Store(address, value) => write!(f, "store {address} {value}"),
            Op::Load(address) => write!(f, "load {address}"),
            Op::Fence => f.write_str("fence"),
        }
    }
}

impl FromStr for Op {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Op, &'static str> {
        let address = |word: &str| word.parse().ok().filter(char::is_ascii_lowercase);
        let op = match text.split_whitespace().collect_vec()[..] {
            ["store", to, value] => address(to).zip(value.parse().ok()).map(|(to, it)| Op::Store(to, it)),
            ["load", from] => address(from).map(Op::Load),
            ["fence"] => Some(Op::Fence),
            _ => None,
        };
        op.ok_or("write `store x 1`, `load x` or `fence`, with one small letter as the address")
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Drains a store to memory: (the core's sequence number from 1, address, value).
    Write(u64, char, u32),
    /// Acknowledges a write with the number of this core's stores that memory has applied.
    Written(u64),
    /// A load that the buffer cannot answer.
    Read(OpId, char),
    /// The answer to `Read`. The last field is the number of this core's stores that memory had applied.
    Value(OpId, char, u32, u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Memory(Memory),
    Core(Core),
}

/// The shared memory. Every address holds 0 at first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Memory {
    values: Map<char, u32>,
    /// The number of stores applied, per core.
    taken: Map<NodeId, u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Core {
    calls: Calls<Op>,
    /// Oldest first.
    buffer: List<(char, u32)>,
    /// The number of stores that have left the buffer.
    drained: u64,
    /// Whether the oldest store is on its way to memory.
    is_writing: bool,
    /// The core's first few accesses, for the invariants.
    history: Vec<litmus::Access>,
}

impl Memory {
    fn on(&mut self, from: NodeId, msg: Msg, ctx: &mut Ctx<'_, Tso>) {
        let taken = self.taken.get(&from).copied().unwrap_or(0);
        match msg {
            Msg::Write(number, address, value) => {
                if number > taken {
                    self.taken.insert(from, number);
                    self.values.insert(address, value);
                    ctx.note(|| {
                        format!("Memory takes {address}={value} from {from}, so all cores can read it.")
                    });
                    ctx.headline(Rank::Step, (from, number), || {
                        format!("{address}={value} reaches memory: all cores can read it")
                    });
                } else {
                    ctx.note(|| {
                        format!("Memory has already taken this store of {from}, and only confirms it.")
                    });
                }
                ctx.send(from, Msg::Written(taken.max(number)));
            }
            Msg::Read(id, address) => {
                let value = self.values.get(&address).copied().unwrap_or(0);
                ctx.note(|| format!("Memory answers {address}={value}. It cannot see into store buffers."));
                ctx.send(from, Msg::Value(id, address, value, taken));
            }
            Msg::Written(_) | Msg::Value(..) => {}
        }
    }
}

impl Core {
    fn on(&mut self, params: &Params, event: Event<'_, Tso>, ctx: &mut Ctx<'_, Tso>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, .. } => {
                if let Some(running) = self.calls.current() {
                    ctx.note(|| format!("{me} must finish “{}” first.", call_words::<Tso>(&running.op)));
                }
                self.calls.submit(Call { id, op, at: None });
            }
            Event::Timer(()) => self.write_oldest(ctx),
            Event::Message { msg: &Msg::Written(taken), .. } => {
                ctx.note(|| {
                    match self.buffered().next().filter(|_| self.is_writing && taken > self.drained) {
                        Some(store) => format!("{me} drops {store} from its buffer: memory has it."),
                        None => format!("{me} has already dropped this store from its buffer."),
                    }
                });
                self.on_taken(params, taken, ctx);
            }
            Event::Message { msg: &Msg::Value(id, address, value, taken), .. } => {
                self.on_taken(params, taken, ctx);
                if self.calls.current().is_some_and(|call| call.id == id) {
                    ctx.note(|| format!("{me} loads {address}={value} from memory."));
                    if !self.buffer.is_empty() {
                        ctx.headline(Rank::Turn, id, || {
                            format!("{me} loads {address}={value}: with {} still buffered", self.oldest(0))
                        });
                    }
                    self.finish_load(address, value, ctx);
                } else {
                    ctx.note(|| format!("{me} ignores the duplicate: that load is done."));
                }
            }
            Event::Message { .. } => {}
        }
        while self.step(params, ctx) {}
    }

    /// Starts the next instruction or resumes a stalled one. Returns true if an instruction completed.
    fn step(&mut self, params: &Params, ctx: &mut Ctx<'_, Tso>) -> bool {
        let me = ctx.me();
        let is_new = self.calls.start_next().is_some();
        let Some(&Call { id, op, .. }) = self.calls.current() else { return false };

        let room = match op {
            Op::Load(_) if !is_new => return false,
            Op::Load(address) => {
                let Some(&(_, value)) = self.buffer.iter().rfind(|(to, _)| *to == address) else {
                    ctx.note(|| format!("{me} has no store to {address} in its buffer, and asks memory."));
                    ctx.send(MEMORY, Msg::Read(id, address));
                    return false;
                };
                ctx.note(|| format!("{me} takes {address}={value} from its own store buffer."));
                ctx.headline(Rank::Step, id, || format!("{me} loads {address}={value}: from its own buffer"));
                self.finish_load(address, value, ctx);
                return true;
            }
            Op::Store(address, value) => {
                if is_new {
                    self.record(litmus::Access { is_store: true, address, value });
                    self.buffer.push_back((address, value));
                    if params.buffers && self.buffer.len() == 1 {
                        ctx.set_timer_after((), params.drain);
                    }
                }
                if params.buffers { BUFFER_MAX } else { 0 }
            }
            Op::Fence => 0,
        };

        if self.buffer.len() > room {
            if is_new {
                let instruction = if op == Op::Fence { "fence" } else { "store" };
                ctx.note(|| format!("{me} stalls until memory has {}.", self.oldest(room)));
                ctx.headline(Rank::Step, id, || {
                    format!("{me}'s {instruction} waits: until memory has {}", self.oldest(room))
                });
            }
            self.write_oldest(ctx);
            return false;
        }

        match op {
            Op::Store(address, value) if is_new => {
                ctx.note(|| format!("{me} puts {address}={value} into its buffer, and goes on."));
                ctx.headline(Rank::Step, id, || {
                    format!("{me} buffers {address}={value}: no other core sees it")
                });
            }
            Op::Fence => ctx.note(|| format!("{me} passes the fence: its buffer is empty.")),
            _ => {}
        }
        self.calls.finish();
        ctx.reply(id, "ok".to_owned());
        true
    }

    fn write_oldest(&mut self, ctx: &mut Ctx<'_, Tso>) {
        if let Some(&(address, value)) = self.buffer.get(0).filter(|_| !self.is_writing) {
            let me = ctx.me();
            ctx.note(|| format!("{me} sends its oldest buffered store, {address}={value}, to memory."));
            self.is_writing = true;
            ctx.cancel(());
            ctx.send(MEMORY, Msg::Write(self.drained + 1, address, value));
        }
    }

    fn on_taken(&mut self, params: &Params, taken: u64, ctx: &mut Ctx<'_, Tso>) {
        if self.is_writing && taken > self.drained {
            self.buffer.pop_front();
            self.drained = taken;
            self.is_writing = false;
            if !self.buffer.is_empty() {
                ctx.set_timer_after((), params.drain);
            }
        }
    }

    fn finish_load(&mut self, address: char, value: u32, ctx: &mut Ctx<'_, Tso>) {
        self.record(litmus::Access { is_store: false, address, value });
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, value.to_string());
        }
    }

    fn record(&mut self, access: litmus::Access) {
        if self.history.len() <= litmus::ACCESSES_MAX {
            self.history.push(access);
        }
    }

    /// Names the stores that must leave the buffer until only `room` remain.
    fn oldest(&self, room: usize) -> String {
        few(self.buffered().take(self.buffer.len().saturating_sub(room)), "store")
    }

    fn buffered(&self) -> impl Iterator<Item = String> {
        self.buffer.iter().map(|(address, value)| format!("{address}={value}"))
    }
}

impl Protocol for Tso {
    type Params = Params;
    type State = State;
    type Stable = ();
    type Msg = Msg;
    type Timer = ();
    type Op = Op;
    type Ret = String;
    const NAME: &'static str = "tso";
    const TITLE: &'static str = "Store buffers (x86-TSO)";
    const SUMMARY: &'static str = "Shows why x86 needs fences: a core buffers its stores to the memory, A, so a later load can overtake them";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        scenario: Some(Self::scenario),
        examples: Self::examples,
        opens_with: &["tidy"],
        ops: &["store x 1", "load y", "fence"],
        spoken: &[("store {} {}", "store {}={}")],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Tso, String> {
        if nodes.servers != 1 {
            return Err("there must be one server, the memory: the cores are clients".to_owned());
        }
        waits::check(&[("drain", params.drain)])?;
        Ok(Tso { params, nodes })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Tso>) -> State {
        if !ctx.me().is_client() {
            return State::Memory(Memory::default());
        }
        State::Core(Core {
            calls: Calls::new(MEMORY),
            buffer: List::new(),
            drained: 0,
            is_writing: false,
            history: Vec::new(),
        })
    }

    fn on(&self, state: &mut State, event: Event<'_, Tso>, ctx: &mut Ctx<'_, Tso>) {
        match (state, event) {
            (State::Core(core), event) => core.on(&self.params, event, ctx),
            (State::Memory(memory), Event::Message { from, msg }) => memory.on(from, *msg, ctx),
            (State::Memory(_), _) => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Tso>>> {
        explored::monitors()
    }

    fn checks(&self, invariant: &str) -> bool {
        // A search for an outcome must not stop early, at a violation of sequential consistency.
        invariant == if self.params.outcome.is_empty() { litmus::SEQUENTIAL } else { litmus::OUTCOME }
    }

    fn promises(&self) -> Promises {
        Promises::invariants((!self.params.buffers).then_some(hunted::NO_RESTART))
            .invariant(litmus::OUTCOME, None)
            .sizes(&[1])
            .option(&["buffers=false"])
            .workload(&["store x {c}{n}", "store y {c}{n}", "load x", "load y"])
    }
}

impl Tso {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(2), ..Scenario::new(Self::NAME, nodes.unwrap_or(1)) };
        scenario.network.latency = Latency::Constant(Ns::ms(10));
        scenario.workload.clients = 2;
        scenario.workload.every = Ns::ms(100);
        let ops = ["store x {n}", "store y {n}", "load x", "load y", "fence"];
        scenario.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
        scenario
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        let run = |test: usize| {
            let mut scenario = Scenario { until: Ns::ms(300), ..Self::scenario(None) };
            scenario.workload.ops.clear();
            for (thread, core) in litmus::threads(litmus::TESTS[test]).iter().zip(0..) {
                for (op, index) in thread.iter().zip(0..) {
                    let op = Action::Op { client: NodeId::client(core), op: op.to_string(), node: None };
                    scenario.push(Ns::ms(100 + 10 * index), op);
                }
            }
            scenario
        };
        vec![("Both cores read 0", run(0)), ("Fences: both cores read 1", run(2))]
    }
}

impl Words for Tso {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match *msg {
            Msg::Write(_, at, it) => {
                ("write", format!("write {at}={it}"), format!("The store {at}={it} leaves my buffer."))
            }
            Msg::Written(_) => ("written", "written".to_owned(), "All cores can see your store.".to_owned()),
            Msg::Read(_, at) => {
                ("read", format!("read {at}?"), format!("My buffer has no {at}. What is it?"))
            }
            Msg::Value(_, at, it, _) => {
                ("value", format!("{at} is {it}"), format!("In memory, {at} is {it}."))
            }
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, (): &()) -> String {
        "drain".to_owned()
    }
}

impl Pictures for Tso {
    fn status(&self, state: &State, (): &()) -> Status {
        match state {
            State::Memory(_) => Status { role: "memory", weight: Weight::Thick, epoch: None },
            State::Core(_) => Status { role: "core", weight: Weight::Thin, epoch: None },
        }
    }

    fn view(&self, state: &State, (): &()) -> View {
        match state {
            State::Memory(memory) => View::default().field("values", litmus::contents(&memory.values)),
            State::Core(core) => View::default()
                .field("buffered", core.buffered().join_or(" ", "none"))
                .field("first accesses", core.history.iter().join_or(" ", "none")),
        }
    }

    fn pictures(&self, state: Option<&State>, (): &()) -> Vec<Picture> {
        let picture = |state: &State| match state {
            State::Memory(memory) => {
                Picture::set("memory", memory.values.iter().map(|(at, it)| Item::new(format!("{at}={it}"))))
            }
            State::Core(core) => Picture::set(
                "store buffer",
                core.buffered().map(|store| Item::new(store).standing(Standing::Tentative)),
            ),
        };
        state.map(picture).into_iter().collect()
    }
}

impl Measures for Tso {
    fn gauges(&self, state: &State, (): &()) -> Vec<Gauge> {
        let State::Core(core) = state else { return Vec::new() };
        vec![Gauge::level("buffered stores", core.buffer.len())]
    }
}
