//! Parses untrusted history files into a [`History`] or a one-sentence error.
//!
//! | format | example line |
//! |---|---|
//! | [`Format::Jsonl`] | `{"process":0,"type":"invoke","f":"write","key":"x","value":1}`: our own, see `lightcone schema history` |
//! | [`Format::Edn`] | `{:process 0, :type :invoke, :f :write, :value 1}`: Jepsen's `history.edn`, and Porcupine's kv histories |
//! | [`Format::Etcd`] | `INFO  jepsen.util - 0 :invoke :write 1`: Jepsen's log, as in Porcupine's etcd histories |
//!
//! JSON events may also form a single array. Gzip compression and the text encoding are detected automatically.
//!
//! A process has at most one open operation. An operation that ends with `info`, or never ends, is
//! [`OpStatus::Unknown`](crate::OpStatus::Unknown): it may take effect at any later time. A process may continue after
//! `info`.
//!
//! A process with a name instead of a number is a client too, unless it is the nemesis or has only `info` events. The
//! events of such non-clients become [`Source::faults`]. Log lines without an operation and a truncated last record are
//! skipped, and reported in [`Source::notes`].

mod atoms;
mod builder;
mod completions;
mod edn;
mod etcd;
mod event;
mod faults;
mod finals;
mod gzip;
mod json;
mod keys;
mod lanes;
mod pace;
mod tuples;

use std::fmt;

use lightcone_decode::markdown;
use lightcone_sim::pauses::{NO_PAUSE, Pause, at_once};

use crate::assumptions::Guess;
use crate::history::History;
use builder::HistoryBuilder;
pub use faults::Fault;
pub use lanes::Lanes;
use pace::Pace;

/// The maximum size of a file after decompression.
pub const MAX_BYTES: usize = 128 << 20;
/// The approximate maximum number of values in a file. A byte limit is not enough, because nested lists take far more
/// memory than their text.
const MAX_VALUES: usize = 1 << 24;
/// Each map counts as this many extra values towards `MAX_VALUES`, which reflects the memory that a one-entry map
/// takes.
const MAP_VALUES: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// One JSON object per line, or all in one array.
    Jsonl,
    /// One EDN map per event, in sequence or all in one vector.
    Edn,
    /// Lines of a Jepsen log.
    Etcd,
}

impl Format {
    pub const fn name(self) -> &'static str {
        match self {
            Format::Jsonl => "jsonl",
            Format::Edn => "edn",
            Format::Etcd => "etcd",
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct File {
    pub history: History,
    /// The 1-based line on which each operation begins.
    pub lines: Vec<u32>,
}

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Source {
    pub file: File,
    /// The injected faults, ordered by their start.
    pub faults: Vec<Fault>,
    pub lanes: Lanes,
    /// Warnings about guesses and skipped input. Each is one sentence without a full stop.
    pub notes: Vec<String>,
    /// The guesses on which a verdict can depend.
    pub guesses: Vec<Guess>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadFile {
    /// The 1-based line of the error, if it concerns a single line.
    pub line: Option<u32>,
    pub text: String,
}

impl BadFile {
    fn at(line: u32, text: impl Into<String>) -> BadFile {
        BadFile { line: Some(line), text: text.into() }
    }

    fn whole(text: impl Into<String>) -> BadFile {
        BadFile { line: None, text: text.into() }
    }
}

impl fmt::Display for BadFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "line {line}: {}", self.text),
            None => f.write_str(&self.text),
        }
    }
}

impl std::error::Error for BadFile {}

/// Parses a history. Detects the format if `format` is `None`.
pub fn history(bytes: &[u8], format: Option<Format>) -> Result<History, BadFile> {
    file(bytes, format).map(|file| file.history)
}

/// Parses a history, and also returns the line of each operation.
pub fn file(bytes: &[u8], format: Option<Format>) -> Result<File, BadFile> {
    open(bytes, format).map(|source| source.file)
}

/// Parses a history, and also returns line numbers, injected faults and warnings.
pub fn open(bytes: &[u8], format: Option<Format>) -> Result<Source, BadFile> {
    at_once(open_with_pauses(bytes, format, NO_PAUSE))
}

/// Like [`open`], but pauses between portions of the text.
pub async fn open_with_pauses(
    bytes: &[u8],
    format: Option<Format>,
    pause: Pause<'_>,
) -> Result<Source, BadFile> {
    let unpacked = gzip::unpack(bytes)?;
    if unpacked.len() > MAX_BYTES {
        return Err(BadFile::whole(format!("this is more than the {} MB that are read", MAX_BYTES >> 20)));
    }
    let decoded = lightcone_decode::text(&unpacked).map_err(|why| BadFile::whole(why.to_string()))?;
    let text = &*markdown::bare_data(&decoded.text);
    let mut notes = decoded.notes;
    let format = format.map_or_else(|| guess(text), Ok)?;
    let mut builder = HistoryBuilder::new(format);
    let pace = Pace::new(text, pause);
    match format {
        Format::Jsonl => notes.extend(json::read(text, &mut builder, pace).await?),
        Format::Edn => notes.extend(edn::read(text, &mut builder, pace).await?),
        Format::Etcd => notes.extend(etcd::read(text, &mut builder, pace).await?),
    }
    let mut source = builder.finish();
    notes.append(&mut source.notes);
    if format == Format::Etcd
        && let Some(note) = finals::missing(&source.file.history)
    {
        notes.push(note);
        source.guesses.push(Guess::NoFinalReads);
    }
    Ok(Source { notes, ..source })
}

pub fn is_history(text: &str) -> bool {
    /// The number of leading bytes that are searched for an event.
    const HEAD: usize = 4_096;
    let text = &*markdown::bare_data(text);
    let begin = text.trim_start();
    if !begin.starts_with(['{', '[', '(', '#', ';']) {
        // Search the whole text: a full log's first operation may come late.
        return etcd::has_operation(text) || text.contains("[jepsen test runner]");
    }
    let head =
        &begin[..(0..=HEAD.min(begin.len())).rev().find(|&end| begin.is_char_boundary(end)).unwrap_or(0)];
    let has = |words: &[&str]| words.iter().any(|word| head.contains(word));
    let has_type = has(&[":invoke", ":info", ":ok", "\"invoke\"", "\"info\"", "\"ok\""]);
    has(&[":process", "\"process\""]) && has_type || etcd::has_operation(head)
}

fn guess(text: &str) -> Result<Format, BadFile> {
    let line = 1 + newlines(&text.as_bytes()[..text.len() - text.trim_start().len()]);
    let first = text.trim_start().lines().next().unwrap_or_default();
    let inner = text.trim_start_matches(|c: char| c == '[' || c.is_whitespace());
    match first.chars().next() {
        // An empty file is an empty history.
        None => Ok(Format::Jsonl),
        _ if inner.starts_with('{') && inner[1..].trim_start().starts_with('"') => Ok(Format::Jsonl),
        // A log line can start with a bracket too: `[worker 0] INFO …`.
        Some('{' | '[' | '(' | '#' | ';') if !etcd::has_operation(first) => Ok(Format::Edn),
        _ if etcd::has_operation(text) => Ok(Format::Etcd),
        _ => Err(BadFile::at(
            line,
            format!(
                "`{}` begins no history: a line is a JSON object, an EDN map, or one of a Jepsen log with `:invoke`",
                shown(first)
            ),
        )),
    }
}

/// Returns whether `rest` holds at most one event. This tells a truncated last record from an unclosed bracket or quote
/// that swallows several.
fn is_one_record(rest: &str) -> bool {
    rest.matches(":process ").chain(rest.matches("process\"")).nth(1).is_none()
}

/// Returns the warning for a file that ends inside a record, as happens when a test is killed.
fn cut_note(line: u32) -> String {
    format!("line {line}: the last record is cut short, and was left out")
}

fn open_note(bracket: u8, line: u32) -> String {
    format!("the `{}` of line {line} is never closed: the history may be cut short", char::from(bracket))
}

fn newlines(bytes: &[u8]) -> u32 {
    bytes.iter().filter(|&&byte| byte == b'\n').count() as u32
}

fn shown(text: &str) -> String {
    let mut shown: String = text.chars().filter(|c| !c.is_control()).take(40).collect();
    if text.chars().nth(40).is_some() {
        shown.push('…');
    }
    shown
}
