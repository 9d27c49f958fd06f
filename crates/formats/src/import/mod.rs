//! Imports logs of real systems and exported runs as worldlines, events and a happens-before relation.
//!
//! Whatever a file has, vector clocks, messages or states, becomes an [`ExternalTrace`]. A file that cannot be read, in which nothing
//! is found, or that contradicts itself, is refused with the line.

mod attributes;
mod chrome;
mod clocks;
mod foreign;
mod itf;
mod jaeger;
mod json;
mod jsonl;
mod kind;
mod lax;
mod lenient;
pub(crate) mod maelstrom;
mod messages;
mod open;
mod otlp;
mod p;
mod pattern;
mod pgo;
pub mod preview;
mod run;
mod shiviz;
mod spans;
mod states;
mod tla;
mod tlc;
mod zipkin;

use std::collections::BTreeMap;
use std::fmt;

use lightcone_sim::vectors::Pasts;

pub use self::foreign::foreign;
pub use self::kind::Kind;
pub use self::open::{MAX_LOG, Reading, open};
pub use self::run::{ImportedRun, opened, scenario, scenario_with_pauses};
pub use self::shiviz::{Parser, Recorded, unread};

#[doc(hidden)]
pub use crate::compat::import::*;

/// Why a trace could not be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadTrace {
    /// The line of the file, counted from 1; `None`: it is the whole.
    pub line: Option<u32>,
    /// The other line, where two contradict each other.
    pub other: Option<u32>,
    /// What is wrong, and what would be right.
    pub text: String,
}

impl BadTrace {
    fn new(line: impl Into<Option<u32>>, text: impl Into<String>) -> BadTrace {
        BadTrace { line: line.into(), other: None, text: text.into() }
    }

    fn between(one: u32, other: u32, text: impl Into<String>) -> BadTrace {
        BadTrace { line: Some(one), other: Some(other), text: text.into() }
    }
}

impl fmt::Display for BadTrace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.line, self.other) {
            (Some(line), Some(other)) => write!(f, "lines {line} and {other}: {}", self.text),
            (Some(line), None) => write!(f, "line {line}: {}", self.text),
            _ => f.write_str(&self.text),
        }
    }
}

impl std::error::Error for BadTrace {}

/// What happened on one line, as a file has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// On whose line: a place in [`ExternalTrace::lanes`].
    pub lane: u32,
    /// What happened.
    pub label: String,
    /// When, in ns from whenever the file counts; `None`: the file does not say.
    pub at: Option<u64>,
    /// The line of the file on which it begins, counted from 1.
    pub line: u32,
}

/// What is known of an event beside its label.
#[derive(Clone, Debug, Default)]
struct Detail {
    /// Its number.
    event: u32,
    /// How many ns it lasted.
    lasted: Option<u64>,
    /// The event of which it is a part.
    parent: Option<u32>,
    failed: bool,
    /// A line of `key=value` each.
    attributes: String,
}

/// A trace from outside.
#[derive(Clone, Debug, Default)]
pub struct ExternalTrace {
    lanes: Vec<String>,
    events: Vec<Event>,
    /// The events of each lane in order.
    lines: Vec<Vec<u32>>,
    /// Of each event its place on its line, counted from 1.
    places: Vec<u32>,
    /// What is known of events beside their labels: the spans of a trace.
    details: Vec<Detail>,
    /// What each event has heard of.
    pasts: Pasts,
    messages: Vec<(u32, u32)>,
    about: Option<String>,
    /// The first event of the part that repeats for ever, if the trace loops.
    repeats_from: Option<u32>,
    notes: Vec<String>,
}

impl ExternalTrace {
    /// What the trace is about, where it says so: the assertion that failed, or the property that is violated at its end.
    pub fn about(&self) -> Option<&str> {
        self.about.as_deref()
    }

    /// What was left out or guessed, one sentence each without a full stop.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// Names of the worldlines, each once, in the order in which the file mentions them.
    pub fn lanes(&self) -> &[String] {
        &self.lanes
    }

    /// Adds what its reader is to know, such as how its file was read.
    pub fn note(&mut self, note: String) {
        self.notes.push(note);
    }

    /// Takes the colours of a terminal out of names and of what happened: in JSON they are escaped, so that no decoder sees them.
    fn uncolour(&mut self) {
        let texts = self.events.iter_mut().map(|event| &mut event.label).chain(&mut self.lanes);
        for text in texts.filter(|text| text.contains('\u{1b}')) {
            *text = lightcone_decode::without_escapes(text).into_owned();
        }
    }

    /// All events, as they stand in the file.
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    /// The events of a lane in order, as places in [`ExternalTrace::events`].
    pub fn lane(&self, lane: u32) -> &[u32] {
        self.lines.get(lane as usize).map_or(&[], Vec::as_slice)
    }

    /// Whether the file says of every event when it happened.
    pub fn is_timed(&self) -> bool {
        self.events.iter().all(|event| event.at.is_some())
    }

    /// From which event to which a line heard of another. Where the file has clocks alone, these are the fewest that explain
    /// them.
    pub fn messages(&self) -> &[(u32, u32)] {
        &self.messages
    }

    /// How many events of a lane happened before an event, or are that event.
    pub fn vector_entry(&self, event: u32, lane: u32) -> u32 {
        let (Some(at), Some(&place)) = (self.events.get(event as usize), self.places.get(event as usize))
        else {
            return 0;
        };
        self.pasts.vector_entry((at.lane as usize, place), lane as usize)
    }

    /// Whether one event could have caused the other. O(log lanes).
    pub fn happens_before(&self, first: u32, then: u32) -> bool {
        let (Some(event), Some(&place)) = (self.events.get(first as usize), self.places.get(first as usize))
        else {
            return false;
        };
        first != then && self.vector_entry(then, event.lane) >= place
    }
}

/// Names of lanes while a file is read.
#[derive(Debug, Default)]
struct Lanes {
    names: Vec<String>,
    places: BTreeMap<String, u32>,
}

impl Lanes {
    /// The place of a lane, which is new if nobody has mentioned it.
    fn place(&mut self, name: &str) -> u32 {
        if let Some(&place) = self.places.get(name) {
            return place;
        }
        let place = self.names.len() as u32;
        self.names.push(name.to_owned());
        self.places.insert(name.to_owned(), place);
        place
    }

    /// Lanes by other names; those that would have the same one keep their own.
    fn named(mut self, names: &BTreeMap<String, String>) -> Lanes {
        let mut counts: BTreeMap<&str, u32> = BTreeMap::new();
        names.values().for_each(|name| *counts.entry(name).or_default() += 1);
        for lane in &mut self.names {
            if let Some(name) = names.get(lane).filter(|name| counts.get(name.as_str()) == Some(&1)) {
                *lane = name.clone();
            }
        }
        self
    }
}

/// `a span has`, `2 spans have`.
fn counted(count: usize, one: &str, many: &str) -> String {
    if count == 1 { format!("a {one}") } else { format!("{count} {many}") }
}

/// The lines of a text with their numbers.
fn numbered(text: &str) -> impl Iterator<Item = (u32, &str)> {
    (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty())
}

/// Why a value on a line cannot be read. Where in the value that is, the parser tells by a line and a column of its own.
fn not_json(line: u32, error: &serde_json::Error) -> BadTrace {
    let text = crate::text::one_line(&error.to_string());
    let text = text.rsplit_once(" at line ").map_or(text.as_str(), |(text, _)| text);
    let is_json = error.classify() == serde_json::error::Category::Data;
    let what = if is_json { "this does not read" } else { "this is not JSON" };
    BadTrace::new(line, format!("{what}: {text}"))
}
