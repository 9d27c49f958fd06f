//! Cache coherence as messages: MESI (Papamarcos and Patel, *A Low-Overhead Coherence Solution for Multiprocessors with
//! Private Cache Memories*, 1984), and counters that cores increment with compare-and-swap.
//!
//! The server is the memory with its directory, and each client is a core with a cache. A cache holds a line as
//! *modified*, *exclusive* or *shared*; a line that it lacks is *invalid*. A load needs a valid line, and a store needs
//! the only copy.
//!
//! The paper's caches all listen to one bus. Here the directory asks only those that hold the line, and serves one
//! request per line at a time. Data always travels through it. Caches never evict a line.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_building_blocks::{hunted, params, variants, waits};
use lightcone_sim::exploration::explored;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::{Hazard, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Weight, Words};
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use self::cache::Core;
pub(crate) use self::directory::Directory;

mod cache;
mod directory;
mod invariants;

const MEMORY: NodeId = NodeId::server(0);
/// A 64-byte cache line holds eight 8-byte variables.
const WORDS_A_LINE: u16 = 8;

#[derive(Debug)]
pub struct Mesi {
    params: Params,
}

params! {
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, plain-store or grant-early",
        pub padding: bool = false
            => "whether each variable has its own cache line; otherwise x to x7 share one",
        pub exclusive: bool = true
            => "whether the only reader gets a line as exclusive; otherwise the protocol is MSI",
        pub work: Ns = Ns::ms(25) => "from an increment's load to its compare-and-swap, in ns of local time",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// An increment stores its result without comparing.
        PlainStore => "increment with compare-and-swap",
        /// The directory grants a line before the other caches have given it up.
        GrantEarly => "grant a line only after other caches give it up",
    }
}

/// A variable: `x`, or the element `x3` of an array. A line has the name of its first variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Address(char, u16);

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Address(array, 0) => write!(f, "{array}"),
            Address(array, index) => write!(f, "{array}{index}"),
        }
    }
}

impl Address {
    fn read(word: &str) -> Option<Address> {
        let array = word.chars().next().filter(char::is_ascii_lowercase)?;
        Some(Address(array, if word.len() == 1 { 0 } else { word[1..].parse().ok()? }))
    }

    fn line(self, params: &Params) -> Address {
        if params.padding { self } else { Address(self.0, self.1 - self.1 % WORDS_A_LINE) }
    }
}

/// The variables of a line that have been written. The others are 0.
pub type Data = Map<Address, u32>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Load(Address),
    Store(Address, u32),
    /// Adds 1 in a compare-and-swap loop.
    Increment(Address),
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Load(address) => write!(f, "load {address}"),
            Op::Store(address, value) => write!(f, "store {address} {value}"),
            Op::Increment(address) => write!(f, "inc {address}"),
        }
    }
}

impl FromStr for Op {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Op, &'static str> {
        let op = match text.split_whitespace().collect_vec()[..] {
            ["load", from] => Address::read(from).map(Op::Load),
            ["store", to, value] => {
                Address::read(to).zip(value.parse().ok()).map(|(to, it)| Op::Store(to, it))
            }
            ["inc", at] => Address::read(at).map(Op::Increment),
            _ => None,
        };
        op.ok_or(
            "write `load x`, `store x 1` or `inc x`; a variable is a small letter, or one with a number: x2",
        )
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Mode {
    /// The only copy, and newer than memory.
    Modified,
    /// The only copy, and equal to memory.
    Exclusive,
    /// Read-only. Other caches may hold copies.
    Shared,
}

impl Mode {
    fn word(self) -> &'static str {
        match self {
            Mode::Modified => "modified",
            Mode::Exclusive => "exclusive",
            Mode::Shared => "shared",
        }
    }
}

/// The access that a core needs to a line: `Read` for a load, `Own` for a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Intent {
    Read,
    Own,
}

/// Messages between a cache and the directory. Each names a line.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A cache has missed: the paper's bus request.
    Request(Address, Intent),
    /// Another core wants the line: share it, or invalidate it.
    Snoop(Address, Intent),
    /// The answer to a snoop, with the data if the line was modified.
    Released(Address, Option<Data>),
    Grant(Address, Mode, Data),
    /// Acknowledges a grant. The directory waits for this, so that no later snoop can overtake the grant.
    Done(Address),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Directory(Directory),
    Core(Core),
}

fn words(line: Address, data: &Data) -> String {
    if data.is_empty() {
        return format!("{line}=0");
    }
    data.iter().map(|(address, value)| format!("{address}={value}")).join(" ")
}

impl Protocol for Mesi {
    type Params = Params;
    type State = State;
    type Stable = ();
    type Msg = Msg;
    type Timer = ();
    type Op = Op;
    type Ret = u32;
    const NAME: &'static str = "mesi";
    const TITLE: &'static str = "Cache coherence (MESI)";
    const SUMMARY: &'static str =
        "Keeps the cores' caches in agreement: the memory, A, lets only one core at a time write a line";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: Self::examples,
        opens_with: &["tidy"],
        ops: &["inc x", "load x", "store x 1", "inc y"],
        spoken: &[("store {} {}", "store {}={}"), ("inc {}", "increment {}")],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Mesi, String> {
        if nodes.servers != 1 {
            return Err("there must be one server, the memory: the cores are clients".to_owned());
        }
        waits::check(&[("work", params.work)])?;
        Ok(Mesi { params })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Mesi>) -> State {
        if ctx.me().is_client() { State::Core(Core::new()) } else { State::Directory(Directory::default()) }
    }

    fn on(&self, state: &mut State, event: Event<'_, Mesi>, ctx: &mut Ctx<'_, Mesi>) {
        match (state, event) {
            (State::Core(core), event) => core.on(&self.params, event, ctx),
            (State::Directory(directory), Event::Message { from, msg }) => {
                directory.on(&self.params, from, msg, ctx);
            }
            (State::Directory(_), _) => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Mesi>>> {
        explored::monitors()
    }

    fn promises(&self) -> Promises {
        // A chip's interconnect never duplicates messages.
        Promises::invariants(hunted::NO_RESTART.without(&[Hazard::Duplicate]))
            .sizes(&[1])
            .option(&["padding=true"])
            .option(&["exclusive=false"])
            .workload(&["inc x", "inc x", "inc x{c}", "load x", "store x {n}"])
    }
}

impl Mesi {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(2), ..Scenario::new(Self::NAME, nodes.unwrap_or(1)) };
        scenario.network.latency = Latency::Constant(Ns::ms(10));
        scenario.workload.clients = 2;
        scenario.workload.every = Ns::ms(100);
        scenario.workload.ops = vec![WeightedOp { op: "inc x".to_owned(), weight: 1 }];
        scenario
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        let neighbours = |padding: bool| {
            let mut scenario = Scenario { until: Ns::s(1), ..Self::scenario(None) };
            scenario.params.insert("padding".to_owned(), padding.into());
            scenario.workload.ops = vec![WeightedOp { op: "inc x{c}".to_owned(), weight: 1 }];
            scenario
        };
        vec![("False sharing", neighbours(false)), ("Padding: a line for each counter", neighbours(true))]
    }
}

impl Words for Mesi {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Request(line, Intent::Read) => {
                ("request", format!("read {line}"), format!("I want to read the line of {line}."))
            }
            Msg::Request(line, Intent::Own) => {
                ("request", format!("own {line}"), format!("I want the only copy of the line of {line}."))
            }
            Msg::Snoop(line, Intent::Read) => {
                ("snoop", "share".to_owned(), format!("Another core wants to read the line of {line}."))
            }
            Msg::Snoop(line, Intent::Own) => {
                ("snoop", "invalidate".to_owned(), format!("Another core wants to write the line of {line}."))
            }
            Msg::Released(line, Some(data)) => {
                let words = words(*line, data);
                ("released", format!("{words} written back"), format!("I had modified the line: {words}."))
            }
            Msg::Released(_, None) => {
                ("released", "clean".to_owned(), "I had not modified the line.".to_owned())
            }
            Msg::Grant(line, mode, data) => {
                ("grant", mode.word().to_owned(), format!("Hold {} as {}.", words(*line, data), mode.word()))
            }
            Msg::Done(line) => ("done", "done".to_owned(), format!("The line of {line} has arrived.")),
        };
        MsgView { kind, label, sentence, epoch: None, routine: matches!(msg, Msg::Done(_)) }
    }

    fn describe_timer(&self, (): &()) -> String {
        if self.params.variant == Variant::PlainStore { "plain store" } else { "compare and swap" }.to_owned()
    }
}

impl Pictures for Mesi {
    fn status(&self, state: &State, (): &()) -> Status {
        match state {
            State::Directory(_) => Status { role: "memory", weight: Weight::Thick, epoch: None },
            State::Core(_) => Status { role: "core", weight: Weight::Thin, epoch: None },
        }
    }

    fn view(&self, state: &State, (): &()) -> View {
        match state {
            State::Directory(directory) => {
                directory.lines.iter().fold(View::default(), |view, (at, line)| {
                    view.field(
                        "line",
                        format!("{}, held by {}", words(*at, &line.data), line.holders.iter().join(" ")),
                    )
                })
            }
            State::Core(core) => {
                let view = View::default().field("attempts", core.attempts).field("failed", core.failed);
                core.cache.iter().fold(view, |view, (line, (mode, data))| {
                    view.field("line", format!("{}, {}", words(*line, data), mode.word()))
                })
            }
        }
    }

    fn pictures(&self, state: Option<&State>, (): &()) -> Vec<Picture> {
        let items = match state {
            None => return Vec::new(),
            Some(State::Directory(directory)) => {
                directory.lines.iter().map(|(at, line)| Item::new(words(*at, &line.data))).collect_vec()
            }
            Some(State::Core(core)) => {
                let valid = core.cache.iter().map(|(line, (mode, data))| {
                    Item::new(words(*line, data)).version(mode.word()[..1].to_uppercase())
                });
                let invalid = core
                    .invalidated
                    .iter()
                    .map(|(line, data)| Item::new(words(*line, data)).version("I").standing(Standing::Gone));
                valid.chain(invalid).collect()
            }
        };
        vec![Picture::set("cache lines", items)]
    }
}

impl Measures for Mesi {
    fn gauges(&self, state: &State, (): &()) -> Vec<Gauge> {
        match state {
            State::Directory(directory) => {
                vec![Gauge::level("depth", directory.lines.values().map(|line| line.requests.len()).sum())]
            }
            State::Core(core) => vec![Gauge::share("failed swaps", core.failed, core.attempts)],
        }
    }
}
