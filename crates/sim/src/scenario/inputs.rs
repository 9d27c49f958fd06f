//! The `Scenario` type, which holds all inputs of a run.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::demo::{PuzzleText, Remark};
use super::faults::Fault;
use super::moves::PlayedMove;
use super::stored::Stored;
use super::{ClockSpec, Entry, Network, VERSION, Workload};
use crate::ids::EntryId;
use crate::{Action, NodeId, Nodes, Ns, sorted};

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
    /// The [moves](super::moves) from which the script was compiled. `None` for a timed run.
    pub moves: Option<Vec<PlayedMove>>,
    /// A [demo](super::demo)'s title, notes and questions in order, also those that an edit has outdated.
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
    pub fn remove_fault(&mut self, index: usize) {
        self.faults.remove(index);
        let removed = index as u32 + 1;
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
