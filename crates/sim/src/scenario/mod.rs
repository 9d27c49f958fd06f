//! The `Scenario` type, which holds all inputs of a run: protocol, network, clocks, workload, seed and script.

mod action;
pub mod demo;
pub(crate) mod entry;
pub mod faults;
mod features;
mod kinds;
pub mod located;
pub mod moves;
pub mod named;
mod network;
mod node_names;
pub(crate) mod params;
mod place;
pub(crate) mod plan;
pub mod postpone;
mod serde_errors;
pub mod shorthand;
pub mod spelling;
mod stored;
pub mod validate;
pub(crate) mod workload;
pub(crate) mod written;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use self::demo::{PuzzleText, Remark};
use self::moves::PlayedMove;
use self::stored::Stored;
use crate::faults::Fault;
use crate::ids::{EntryId, NodeId, Nodes};
use crate::sorted;
use crate::time::Ns;

pub use self::action::How;
pub use self::features::Features;
pub use self::kinds::{Action, KINDS, Offer, Target, Words, kind_schemas, offers};
pub use self::network::{CutRule, Latency, LinkSpec, Network, Reorder, Timing};
pub use self::place::Place;
pub use self::workload::fill as fill_op;

/// The format's version. A file or link with a newer one is refused.
pub const VERSION: u32 = 1;

/// Everything that decides a run, and the words that come with it. The fields after `script` change no event.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "Stored", into = "Stored")]
pub struct Scenario {
    /// Format version, [`VERSION`].
    pub version: u32,
    /// The protocol's name: `raft`.
    pub protocol: String,
    /// The protocol's parameters. Missing ones take their defaults.
    pub params: Map<String, Value>,
    /// The number of servers.
    pub nodes: u16,
    /// Display names. Other nodes are shown by their ID.
    pub names: sorted::Map<NodeId, String>,
    pub network: Network,
    /// Random faults of servers and links. Like the network, they are part of the setup, not of the script.
    pub faults: Vec<Fault>,
    /// Initial clock settings. Other nodes' clocks show true time.
    pub clocks: sorted::Map<NodeId, ClockSpec>,
    /// The operations that clients call automatically.
    pub workload: Workload,
    /// The seed of all random decisions.
    pub seed: u64,
    /// The end of the run, in true time.
    pub until: Ns,
    /// The user's interventions. They act in order of (time, rank), whatever their order in the list.
    pub script: Vec<Entry>,
    /// The [moves] from which the script was compiled. `None` for a timed run.
    pub moves: Option<Vec<PlayedMove>>,
    /// A [demo]'s title, notes and questions in order, also those that an edit has outdated.
    pub remarks: Vec<Remark>,
    pub puzzle: Option<PuzzleText>,
    /// Names of calls for pictures and captions, such as "Ann's order" for `put x 1`.
    pub call_names: sorted::Map<String, String>,
}

impl Scenario {
    /// A scenario with defaults in all but protocol and size: seed 1, until 10 s, one client.
    pub fn new(protocol: &str, nodes: u16) -> Scenario {
        Scenario {
            version: VERSION,
            protocol: protocol.to_owned(),
            params: Map::new(),
            nodes,
            names: sorted::Map::new(),
            network: Network::default(),
            faults: Vec::new(),
            clocks: sorted::Map::new(),
            workload: Workload::default(),
            seed: 1,
            until: Ns::s(10),
            script: Vec::new(),
            moves: None,
            remarks: Vec::new(),
            puzzle: None,
            call_names: sorted::Map::new(),
        }
    }

    pub fn node_set(&self) -> Nodes {
        Nodes { servers: self.nodes, clients: self.workload.clients }
    }

    /// Whether two scenarios are equal apart from `script`, its moves, `names` and `until`. Changing only those counts as
    /// editing a run; any other change makes a new run.
    pub fn is_same_world(&self, other: &Scenario) -> bool {
        let bare = |scenario: &Scenario| {
            let mut bare = Scenario {
                script: Vec::new(),
                names: sorted::Map::new(),
                until: Ns::ZERO,
                ..scenario.clone()
            };
            bare.forget_moves();
            bare
        };
        bare(self) == bare(other)
    }

    /// Returns the highest entry ID in use, plus one. This may be the ID of a removed entry, so a caller that must
    /// never reuse IDs needs its own high-water mark.
    pub fn next_entry(&self) -> EntryId {
        EntryId(self.script.iter().map(|entry| entry.id.0).max().unwrap_or(0).saturating_add(1))
    }

    /// Replaces node IDs in a sentence by display names. Event, message and timer IDs are left alone, and so is `I`,
    /// which is read as the pronoun. `A` is always read as a node, so protocols must not begin a sentence with the
    /// article "A".
    pub fn named(&self, text: String) -> String {
        self.with_names(text, true)
    }

    /// Like `named`, but treats `I` as a node: for sentences that are not in the first person.
    pub fn named_of_all(&self, text: String) -> String {
        self.with_names(text, false)
    }

    fn with_names(&self, text: String, somebody_speaks: bool) -> String {
        if self.names.is_empty() {
            return text;
        }
        let is_end = |c: char| !c.is_ascii_alphanumeric();
        let (mut named, mut before) = (String::with_capacity(text.len() + 16), ' ');
        // Whether the word follows the round of a ballot, as in `2.E`.
        let mut follows_round = false;
        let mut pieces = text.split_inclusive(is_end).peekable();
        while let Some(piece) = pieces.next() {
            let word = piece.trim_end_matches(is_end);
            let after = piece[word.len()..].chars().next().unwrap_or(' ');
            let digit = pieces.peek().is_some_and(|next| next.starts_with(|c: char| c.is_ascii_digit()));
            let is_id = word == "I" && somebody_speaks
                || digit && matches!(after, ':' | '#' | '@')
                || matches!(before, '=' | '`')
                || follows_round && !self.features().renames_ballots;
            // Skip words that cannot be node IDs, because each failed parse builds an error message.
            let may_be_node = word.bytes().skip(1).all(|byte| !byte.is_ascii_lowercase());
            let node = if is_id || !may_be_node { None } else { word.parse().ok() };
            named += node.and_then(|node: NodeId| self.names.get(&node)).map_or(word, String::as_str);
            named += &piece[word.len()..];
            follows_round = after == '.' && word.ends_with(|c: char| c.is_ascii_digit());
            before = after;
        }
        named
    }

    /// Removes a random fault and its `EndFaults` entries, and renumbers the references to later faults.
    pub fn remove_fault(&mut self, place: usize) {
        self.faults.remove(place);
        let removed = place as u32 + 1;
        self.script.retain(|entry| entry.action != Action::EndFaults { fault: Some(removed) });
        for entry in &mut self.script {
            if let Action::EndFaults { fault: Some(number) } = &mut entry.action {
                *number -= u32::from(*number > removed);
            }
        }
    }

    /// Adds an entry with a fresh ID, and returns that ID. An entry after `until`, 10 s by default, never acts.
    pub fn push(&mut self, at: Ns, action: Action) -> EntryId {
        let id = self.next_entry();
        self.script.push(Entry { id, at, rank: 0, action });
        id
    }
}

/// One intervention in a script.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Entry {
    /// Stable across edits of the script.
    pub id: EntryId,
    /// The true time at which the entry acts.
    pub at: Ns,
    /// Breaks ties at one time: an entry with a higher rank acts after the events already played there.
    #[serde(skip_serializing_if = "is_default")]
    pub rank: u32,
    #[serde(flatten)]
    pub action: Action,
}

/// The `MsgId::copy` of a random duplicate.
pub(crate) const CHANCE_COPY: u32 = 2;
/// The `MsgId::copy` of a message altered by network corruption or a random Byzantine fault.
pub(crate) const CHANCE_FORM: u32 = 0;

impl Entry {
    /// The `MsgId::copy` of the copies that this entry makes. Derived from its ID, so removing another entry does not
    /// change it.
    pub(crate) fn copy_number(&self) -> u32 {
        copy_number(self.id)
    }
}

pub(crate) fn copy_number(entry: EntryId) -> u32 {
    if entry.is_chance() { CHANCE_FORM } else { entry.0.saturating_add(CHANCE_COPY) }
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// A node's initial clock settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ClockSpec {
    /// The wall clock's reading at the start, in ns.
    pub offset: i64,
    /// The drift relative to true time, in parts per million: 1,000,000 is twice as fast.
    pub drift_ppm: i64,
    /// The wall clock's drift relative to the monotonic clock, in parts per million: −1,000,000 stops it.
    #[serde(skip_serializing_if = "is_default")]
    pub rate_ppm: i64,
    /// The node's assumed bound on its wall clock's error at the start.
    #[serde(skip_serializing_if = "is_default")]
    pub uncertainty: Ns,
    /// The growth of `uncertainty`, in parts per million of monotonic time.
    #[serde(skip_serializing_if = "is_default")]
    pub uncertainty_ppm: u32,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Workload {
    /// The number of clients, including idle ones.
    #[serde(default = "one")]
    pub clients: u16,
    #[serde(default)]
    pub mode: WorkloadMode,
    /// The time between calls (open loop), or from a reply to the next call (closed loop).
    #[serde(default, deserialize_with = "shorthand::deserialize_time")]
    pub every: Ns,
    #[serde(default, deserialize_with = "shorthand::deserialize_time")]
    pub start: Ns,
    /// The number of operations per client; `None`: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<u32>,
    /// Operation templates, drawn by weight. `{n}` becomes the client's operation count, and `{c}` its number.
    /// `{uniform:N}`, `{zipf:N}` and `{hot:N:PERCENT}` become a random key from 1 to N. If empty, clients call only
    /// scripted operations.
    #[serde(default)]
    pub ops: Vec<WeightedOp>,
}

fn one() -> u16 {
    1
}

impl Default for Workload {
    fn default() -> Workload {
        Workload {
            clients: 1,
            mode: WorkloadMode::Closed,
            every: Ns::ZERO,
            start: Ns::ZERO,
            count: None,
            ops: Vec::new(),
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum WorkloadMode {
    /// Closed loop: waits for the previous call to return.
    #[default]
    Closed,
    /// Open loop: calls at a fixed interval, without waiting for replies.
    Open,
    /// Poisson arrivals at this mean rate per second, over all clients. Ignores `every`.
    Poisson(u32),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WeightedOp {
    /// A template in the protocol's syntax: `put x {n}`.
    pub op: String,
    #[serde(default = "unit_weight")]
    pub weight: u32,
}

fn unit_weight() -> u32 {
    1
}
