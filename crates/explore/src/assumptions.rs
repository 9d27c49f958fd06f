//! The assumptions of a search: network, faults, clocks, and the properties to check.

use std::fmt;
use std::str::FromStr;

use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::protocol::{Status, View};
use lightcone_sim::{NodeId, Nodes, Ns, Protocol, Session};

use crate::played;

/// The delivery semantics of the network. Message loss is configured separately, in [`Budgets::drops`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Network {
    /// Messages in flight arrive in any order, each once.
    #[default]
    Multiset,
    /// A sent message stays in the network and may arrive any number of times, as in many TLA+ specifications.
    Set,
    /// On each directed link, messages arrive in the order in which they were sent.
    Fifo,
    /// Like `Multiset`, but identical messages in flight count as one.
    InboxSet,
    /// Messages are delivered within the step that sends them. This models shared variables.
    Shared,
}

impl Network {
    pub const ALL: [Network; 5] =
        [Network::Multiset, Network::Set, Network::Fifo, Network::InboxSet, Network::Shared];

    /// Returns the name used on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Network::Multiset => "multiset",
            Network::Set => "set",
            Network::Fifo => "fifo",
            Network::InboxSet => "inbox-set",
            Network::Shared => "shared",
        }
    }

    /// Returns a description that completes "the network is …".
    pub const fn words(self) -> &'static str {
        match self {
            Network::Multiset => "a multiset: messages arrive in any order, each once",
            Network::Set => "a set that only grows: a message may arrive any number of times",
            Network::Fifo => "a queue for each link: messages arrive in the order in which they were sent",
            Network::InboxSet => {
                "a set for each receiver: messages arrive in any order, and equal ones count as one"
            }
            Network::Shared => "shared variables: all nodes see each write at once",
        }
    }
}

impl fmt::Display for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Network {
    type Err = String;

    fn from_str(text: &str) -> Result<Network, String> {
        Network::ALL.into_iter().find(|network| network.name() == text).ok_or_else(|| {
            let names: Vec<&str> = Network::ALL.into_iter().map(Network::name).collect();
            format!("`{text}` is not a network. The networks are {}", names.join(", "))
        })
    }
}

/// The maximum number of faults of each kind in one run. No other faults occur.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Budgets {
    pub drops: u8,
    pub duplicates: u8,
    /// Crashes that preserve the disk. A crashed node may restart.
    pub crashes: u8,
    /// Crashes that erase the disk.
    pub amnesias: u8,
    /// Crashes between two effects of one step. The disk keeps the writes before the crash.
    pub inside: u8,
    /// Partitions of the network into two sides. Each may heal.
    pub cuts: u8,
    /// Byzantine messages: a server changes one number in a message ([`Forgery::facts`](lightcone_sim::protocol::Forgery::facts)) by ±1. Lying to only some
    /// receivers models equivocation. For omission and replay, use `drops` and `duplicates`.
    pub lies: u8,
    /// Timer firings, or `None` for no limit.
    pub timers: Option<u8>,
}

/// The kinds of faults that [`Budgets`] limits, in the order of their counters within a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Drop,
    Duplicate,
    Crash,
    Amnesia,
    Inside,
    Cut,
    Timer,
    Lie,
}

impl Kind {
    pub const ALL: [Kind; 8] = [
        Kind::Drop,
        Kind::Duplicate,
        Kind::Crash,
        Kind::Amnesia,
        Kind::Inside,
        Kind::Cut,
        Kind::Timer,
        Kind::Lie,
    ];
}

impl Budgets {
    /// Returns the limit for a kind, or `None` if it is unlimited and therefore not counted.
    pub(crate) fn most(&self, kind: Kind) -> Option<u8> {
        match kind {
            Kind::Drop => Some(self.drops),
            Kind::Duplicate => Some(self.duplicates),
            Kind::Crash => Some(self.crashes),
            Kind::Amnesia => Some(self.amnesias),
            Kind::Inside => Some(self.inside),
            Kind::Cut => Some(self.cuts),
            Kind::Timer => self.timers,
            Kind::Lie => Some(self.lies),
        }
    }

    /// Describes the budgets, such as `at most 1 crash, 2 lies`.
    pub fn words(&self) -> String {
        let counted = [
            (self.drops, "lost message", "lost messages"),
            (self.duplicates, "doubled message", "doubled messages"),
            (self.crashes, "crash", "crashes"),
            (self.amnesias, "crash with amnesia", "crashes with amnesia"),
            (self.inside, "crash inside a step", "crashes inside steps"),
            (self.cuts, "partition", "partitions"),
            (self.lies, "lie", "lies"),
        ];
        let mut words: Vec<String> = counted
            .into_iter()
            .filter(|(count, ..)| *count > 0)
            .map(|(count, one, many)| format!("{count} {}", if count == 1 { one } else { many }))
            .collect();
        if let Some(timers) = self.timers {
            words.push(format!("{timers} time-outs"));
        }
        if words.is_empty() { "no faults".to_owned() } else { format!("at most {}", words.join(", ")) }
    }
}

/// The properties to check. States record only the history that these properties need.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Watched {
    #[default]
    All,
    Only(String),
    /// Searches for a state in which enough servers show a given value, instead of checking the protocol's properties.
    Shown(Shown),
    Nothing,
}

/// A search goal: several servers display the same value in a field at once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shown {
    /// A field of [`lightcone_sim::protocol::View`], or `role` for the role.
    pub field: String,
    pub value: String,
    /// The minimum number of servers that must show the value. 0 counts as 1.
    pub servers: u8,
}

/// The property name that is reported when a `Watched::Shown` goal is reached.
pub const ASKED_FOR: &str = "asked for";

impl Shown {
    pub(crate) fn is_in(&self, status: Status, view: &dyn Fn() -> View) -> bool {
        if self.field == ROLE {
            return status.role == self.value;
        }
        view().fields.iter().any(|field| field.name == self.field && field.value == self.value)
    }

    pub(crate) fn is_in_run(&self, run: &dyn Session, node: NodeId) -> bool {
        let shown = run.node(node, played::end(run)).filter(|_| !node.is_client());
        let shown = shown.and_then(|node| node.status.zip(node.view));
        shown.is_some_and(|(status, view)| self.is_in(status, &|| view.clone()))
    }

    pub(crate) fn words(&self, who: &[NodeId]) -> String {
        let who: Vec<String> = who.iter().map(NodeId::to_string).collect();
        let (shows, at_once) = if who.len() == 1 { ("shows", "") } else { ("show", " at once") };
        format!("{} {shows} {} {}{at_once}.", who.join(" and "), self.field, self.value)
    }
}

/// The value of `Shown::field` that selects a node's role.
pub const ROLE: &str = "role";

impl Watched {
    pub fn is_only(&self, property: &str) -> bool {
        matches!(self, Watched::Only(name) if name == property)
    }

    pub(crate) fn has(&self, property: &str) -> bool {
        match self {
            Watched::All => true,
            Watched::Only(name) => name == property,
            Watched::Shown(_) | Watched::Nothing => false,
        }
    }
}

/// Discrete clocks: each clock is a counter, and a tick is one of the search's choices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ticks {
    /// The maximum number of ticks per clock.
    pub most: u8,
    /// The duration of one tick.
    pub unit: Ns,
    /// The maximum skew between two clocks, in ticks. Models fast clocks and paused machines. With 0, all clocks tick
    /// together.
    pub apart: u8,
    /// Whether clients' clocks tick too. Otherwise their timers may fire at any moment.
    pub clients: bool,
}

/// Restricts the search to a subset of the schedules. A violation found is still real, and a shortest one within the
/// subset. Finding none says nothing about the other schedules.
pub struct Narrowed<P: Protocol> {
    /// A description of the remaining schedules.
    pub words: &'static str,
    /// Returns whether the search may fire this timer.
    pub fires: fn(&P, NodeId, &Local<P>, &P::Timer) -> bool,
    /// Returns whether a message may still arrive at a node in this state. Once false, it must stay false in all later
    /// states, because the message is discarded.
    pub arrives: fn(&P, NodeId, &Local<P>, &P::Msg) -> bool,
}

// Deriving would add a needless `P: Clone` bound.
impl<P: Protocol> Clone for Narrowed<P> {
    fn clone(&self) -> Narrowed<P> {
        *self
    }
}

impl<P: Protocol> Copy for Narrowed<P> {}

pub struct Assumptions<P: Protocol> {
    pub nodes: Nodes,
    pub network: Network,
    pub budgets: Budgets,
    /// The operations of each client. A client waits for each response before its next call.
    pub ops: Vec<Vec<P::Op>>,
    pub watched: Watched,
    /// Whether a message stays in flight as long as delivering it would have no effect.
    pub idle_waits: bool,
    /// With `None`, clocks stand still and timers may fire at any moment.
    pub ticks: Option<Ticks>,
    /// With `None`, all schedules are explored.
    pub narrowed: Option<Narrowed<P>>,
}

/// The parts of [`Assumptions`] that do not depend on the protocol's types.
#[derive(Clone, Debug)]
pub struct AnyAssumptions {
    pub network: Network,
    pub budgets: Budgets,
    pub watched: Watched,
    /// Whether a message stays in flight as long as delivering it would have no effect.
    pub idle_waits: bool,
    /// With `None`, clocks stand still and timers may fire at any moment.
    pub ticks: Option<Ticks>,
}

// Deriving would add needless bounds on `P`.
impl<P: Protocol> Clone for Assumptions<P> {
    fn clone(&self) -> Assumptions<P> {
        let Assumptions { nodes, network, budgets, ref ops, ref watched, idle_waits, ticks, narrowed } =
            *self;
        let (ops, watched) = (ops.clone(), watched.clone());
        Assumptions { nodes, network, budgets, ops, watched, idle_waits, ticks, narrowed }
    }
}

impl<P: Protocol> fmt::Debug for Assumptions<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Assumptions { nodes, network, budgets, ops, watched, idle_waits, ticks, narrowed } = self;
        let narrowed = narrowed.map(|narrowed| narrowed.words);
        write!(f, "{nodes:?}, {network}, {budgets:?}, {ops:?}, {watched:?}, idle waits: {idle_waits}, ")?;
        write!(f, "{ticks:?}, {narrowed:?}")
    }
}
