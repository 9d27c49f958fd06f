//! Permalinks and saved files: a scenario, the view, and a checksum of the run.
//!
//! The link to an unedited scenario is human-readable:
//!
//! ```text
//! #raft
//! #raft?nodes=7&seed=3&until=20s&p.election_timeout_min=150ms&t=2.31s&view.scale=warped
//! ```
//!
//! | key | meaning |
//! |---|---|
//! | `nodes`, `seed`, `until` | of the scenario; `until` is a time such as `20s` |
//! | `quiet` | nothing happens unless the reader asks: see [`quiet`]; it has no value |
//! | `tidy` | a quiet run of [moves](lightcone_moves); it has no value |
//! | `p.NAME` | a parameter of the protocol: JSON, or a time with its unit, or plain text |
//! | `t` | the playhead: a time, or a [`Key`] in full |
//! | `view.NAME` | an option of the page's view: JSON or plain text |
//! | `quiz` | hides what lies ahead of the playhead; it has no value |
//! | `v` | the format's version; absent: 1 |
//! | `h`, `trail`, `at` | the checksum: short hash, trail, and its moment if different from the playhead |
//!
//! An edited scenario is packed: `#1~` and the saved file, deflated, in URL-safe base64; the number before `~` is the
//! format's version. `#moves?text=…` opens a text of moves.

mod comments;
mod file;
mod form;
mod moves;
mod packed;
pub mod picture;
pub mod public;
mod readable;

use std::fmt;

use lightcone_sim::order::Key;
use lightcone_sim::pauses::{NO_PAUSE, Pause, at_once};
use lightcone_sim::protocol::program;
use lightcone_sim::scenario::demo::RemarkKind;
use lightcone_sim::scenario::named::NamedEntries;
use lightcone_sim::{ProtocolEntry, Scenario};
use serde_json::{Map, Value};

pub use self::comments::is_commented_scenario;
pub use self::moves::{from_moves, moves_fragment, of_moves};
pub use self::packed::{pack, unpack};
use crate::checksum;
use crate::text::excerpt;

/// The version of links and saved files without moves.
pub const VERSION: u32 = 1;

/// The version of links and saved files with moves.
const MOVES_VERSION: u32 = 2;

/// The version of links and saved files with a demo's remarks or a puzzle.
const DEMO_VERSION: u32 = 3;

/// The version of saved files with private notes, and of sketches whose steps have views. Any higher version is rejected.
const LATEST_VERSION: u32 = 4;

fn version_of(Document { scenario, .. }: &Document) -> u32 {
    if scenario.remarks.iter().any(|remark| matches!(remark.kind, RemarkKind::Say | RemarkKind::Show)) {
        LATEST_VERSION
    } else if !scenario.remarks.is_empty() || scenario.puzzle.is_some() {
        DEMO_VERSION
    } else if scenario.has_moves() {
        MOVES_VERSION
    } else {
        VERSION
    }
}

/// Links longer than this many bytes are hard to share, so offer a file instead.
pub const MAX_LINK: usize = 8_000;

/// The view option that draws logical clocks in the story view. Without it, a link that sets `stamps` opens the diagram
/// of all messages instead of the story.
pub const STORY_STAMPS: &str = "story_stamps";

/// The size limit for a saved file, in bytes. Large enough for the longest allowed script.
pub const MAX_FILE: usize = 16 << 20;

/// The size limit for a link in bytes, both before and after unpacking.
pub const MAX_UNPACKED: usize = 2 << 20;

/// The contents of a link or a saved file.
#[derive(Clone, Debug, PartialEq)]
pub struct Document {
    pub scenario: Scenario,
    /// The moment to open at. `None` lets the page choose.
    pub playhead: Option<Key>,
    /// The page's view options, stored uninterpreted.
    pub view: Map<String, Value>,
    /// The run's checksum when it was saved.
    pub sealed: Option<checksum::Seal>,
    /// Hides what lies ahead of the playhead, for a lecturer's "what happens next?".
    pub quiz: bool,
}

impl From<Scenario> for Document {
    fn from(scenario: Scenario) -> Document {
        Document { scenario, playhead: None, view: Map::new(), sealed: None, quiz: false }
    }
}

impl Document {
    /// Fills in a hand-written sketch's defaults: nodes from its text, the playhead at the end, the true time scale,
    /// and the requested clocks. A saved document keeps its view and playhead. Does nothing for other scenarios.
    pub fn complete_sketch(&mut self, entry: &ProtocolEntry) {
        if !lightcone_sim::recorded::is_sketch(&self.scenario) {
            return;
        }
        if let Some(seal) = &self.sealed {
            // The release that saved this document may have parsed other nodes or fewer events from the same text.
            let mut fitted = self.scenario.clone();
            (entry.info.fit)(&mut fitted);
            let has_grown = fitted.until > self.scenario.until && has_changed(&self.scenario, seal, entry);
            if has_grown && self.playhead == Some(Key::end_of(self.scenario.until)) {
                self.playhead = Some(Key::end_of(fitted.until));
            }
            if has_grown || fitted.nodes != self.scenario.nodes || fitted.names != self.scenario.names {
                self.scenario = fitted;
            }
            return;
        }
        self.scenario.until = lightcone_sim::Ns::ZERO;
        (entry.info.fit)(&mut self.scenario);
        // A sketch with steps opens at its first, as a demo does.
        if self.scenario.remarks.is_empty() {
            self.playhead.get_or_insert(Key::end_of(self.scenario.until));
        }
        self.view.entry("scale").or_insert_with(|| "true".into());
        if let Some(clocks) = self.scenario.params.get("clocks") {
            self.view.entry("stamps").or_insert_with(|| clocks.clone());
        }
    }
}

/// Removes a scenario's script and random faults, and sets its workload's number of calls to 0. The workload's list of
/// operations stays.
pub fn quiet(mut scenario: Scenario) -> Scenario {
    scenario.script.clear();
    scenario.forget_moves();
    scenario.faults.clear();
    scenario.workload.count = Some(0);
    scenario
}

/// Whether the workload is switched off, as by [`quiet`].
pub fn is_quiet(scenario: &Scenario) -> bool {
    scenario.workload.count == Some(0)
}

fn has_changed(scenario: &Scenario, seal: &checksum::Seal, entry: &ProtocolEntry) -> bool {
    (entry.start)(scenario.clone()).is_ok_and(|mut session| {
        session.run_until(scenario.until, u64::MAX);
        seal.compare(session.as_ref()) != checksum::SealVerdict::Same
    })
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BadLink {
    /// Written by a later release, in this format version.
    Newer(u64),
    UnknownName(String),
    /// Exceeds this limit in bytes, packed or unpacked.
    TooLarge(usize),
    NotALink(String),
    Damaged(String),
}

impl fmt::Display for BadLink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BadLink::Newer(version) => write!(
                f,
                "this was saved in format {version} by a newer release; this release reads formats up to {LATEST_VERSION}"
            ),
            BadLink::UnknownName(name) => write!(f, "`{}` is not the name of a protocol", excerpt(name)),
            BadLink::TooLarge(most) => write!(f, "this is larger than it may be ({} kB)", most / 1024),
            BadLink::NotALink(why) | BadLink::Damaged(why) => f.write_str(why),
        }
    }
}

impl std::error::Error for BadLink {}

/// Resolves protocol names to default scenarios. Implemented for a protocol registry and for closures.
pub trait Names {
    /// Returns the named protocol's default scenario. `nodes` overrides the number of servers.
    fn scenario(&self, name: &str, nodes: Option<u16>) -> Option<Scenario>;

    /// Updates the fields that depend on the scenario's parameters, as `Info::fit` does.
    fn fit(&self, _scenario: &mut Scenario) {}

    /// The protocols with which moves can be played.
    fn protocols(&self) -> Vec<ProtocolEntry> {
        Vec::new()
    }

    /// A sketch's text for other people. The page overrides this, to keep the sketches' parser out of its first download.
    fn public_sketch(&self, text: &str) -> String {
        lightcone_sketch::public_text(text)
    }
}

impl Names for &[ProtocolEntry] {
    fn protocols(&self) -> Vec<ProtocolEntry> {
        self.to_vec()
    }

    fn scenario(&self, name: &str, nodes: Option<u16>) -> Option<Scenario> {
        self.iter().find(|entry| entry.name == name).map(|entry| (entry.scenario)(nodes))
    }

    fn fit(&self, scenario: &mut Scenario) {
        if let Some(entry) = self.iter().find(|entry| entry.name == scenario.protocol) {
            (entry.info.fit)(scenario);
        }
    }
}

impl<F: Fn(&str) -> Option<Scenario>> Names for F {
    /// The closure gives only the default scenario, so `nodes` changes no other field.
    fn scenario(&self, name: &str, nodes: Option<u16>) -> Option<Scenario> {
        let usual = self(name)?;
        Some(Scenario { nodes: nodes.unwrap_or(usual.nodes), ..usual })
    }
}

/// Encodes the [`public`] copy of a document as a URL fragment, without `#`. Uses the readable form if possible.
pub fn to_fragment(document: &Document, names: impl Names) -> String {
    let scenario = public::copy(&document.scenario, &names);
    to_private_fragment(&Document { scenario, ..document.clone() }, names)
}

/// Like [`to_fragment`], but keeps all of the author's text. Only for the author's own storage.
pub fn to_private_fragment(document: &Document, names: impl Names) -> String {
    // Always pack a recorded log or a demo: it would not be readable in a URL anyway.
    let scenario = &document.scenario;
    // Pack a program too, unless it is the protocol's default program. Percent-encoded, a program would be four times
    // as long.
    let is_usual = |source| {
        names.scenario(&scenario.protocol, None).is_some_and(|usual| program::source(&usual) == Some(source))
    };
    let has_name = scenario.features().has_protocol
        && version_of(document) < DEMO_VERSION
        && program::source(scenario).is_none_or(is_usual);
    has_name
        .then(|| readable::write(document, &names))
        .flatten()
        // Use the readable form only if it round-trips.
        .filter(|link| at_once(readable::read(link, &names, NO_PAUSE)).as_ref() == Ok(document))
        .unwrap_or_else(|| packed::write(document))
}

/// Parses a link: a whole URL, or its fragment with or without `#`.
pub fn from_fragment(link: &str, names: impl Names) -> Result<Document, BadLink> {
    at_once(from_fragment_with_pauses(link, &names, NO_PAUSE))
}

/// Like [`from_fragment`], but pauses between the moves of a link that holds their text.
pub async fn from_fragment_with_pauses(
    link: &str,
    names: &dyn Names,
    pause: Pause<'_>,
) -> Result<Document, BadLink> {
    if link.len() > MAX_UNPACKED {
        return Err(BadLink::TooLarge(MAX_UNPACKED));
    }
    let link = link.trim();
    let fragment = match link.split_once('#') {
        Some((_, fragment)) => fragment,
        None if link.contains("://") => {
            return Err(BadLink::NotALink("this address has no `#…` that would say what to open".to_owned()));
        }
        None => link,
    };
    match packed::split(fragment) {
        Some((version, content)) => packed::read(version, content),
        None => readable::read(fragment, names, pause).await,
    }
}

pub fn to_json(document: &Document) -> String {
    file::write(document, true)
}

/// Parses a saved file or a bare scenario. Script entries must name their targets by id.
pub fn from_json(text: &str) -> Result<Document, BadLink> {
    file::read(text)
}

/// Parses a file that may be hand-written. Entries that describe their targets instead of giving ids are returned
/// separately, for [`NamedEntries::resolve`] to add to the script.
pub fn draft_from_json(text: &str) -> Result<(Document, NamedEntries), BadLink> {
    file::read_with(text, lightcone_sim::validate::draft_from_value)
}
