//! Parses untrusted history files into a [`History`] or a one-sentence error.
//!
//! | format | what a line is |
//! |---|---|
//! | [`Format::Jsonl`] | `{"process":0,"type":"invoke","f":"write","key":"x","value":1}`: our own, see `lightcone schema history` |
//! | [`Format::Edn`] | `{:process 0, :type :invoke, :f :write, :value 1}`: Jepsen's `history.edn`, and Porcupine's histories of kv stores |
//! | [`Format::Etcd`] | `INFO  jepsen.util - 0 :invoke :write 1`: Jepsen's log, as Porcupine has it of etcd |
//!
//! JSON's objects may stand in one array as well, however that is laid out. Each is read as it is when packed with gzip, and in any
//! encoding. A process has one open operation at most. One that ends with `info`, or never, is
//! [`OpStatus::Unknown`](crate::OpStatus::Unknown): it may take effect at any later time. After `info`, its process may go on.
//!
//! A name in the place of a process's number is a client too, if that begins something and hears what became of it. A nemesis does
//! not: what it did to the system is among the [`Source::faults`]. Lines of a log that hold no operation are passed over, and
//! [`Source::notes`] says how many there were. So is a last record that is cut short.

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
mod tuples;

use std::fmt;

use crate::history::History;
use builder::HistoryBuilder;
pub(crate) use event::is_transaction;
pub use faults::Fault;

/// The most text that is read, once unpacked, in bytes.
pub const MAX_BYTES: usize = 128 << 20;
/// The most values that a file may have, about: lists of lists take many times the room of their text.
const MAX_VALUES: usize = 1 << 24;
/// How many values an object or a map counts for beside its own: that is the room it takes with one entry.
const MAP_VALUES: usize = 20;

/// How a history is written down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// One JSON object a line, or all in one array.
    Jsonl,
    /// One EDN map an event, one after another or all in one vector.
    Edn,
    /// Lines of a Jepsen log.
    Etcd,
}

impl Format {
    /// Its name on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Format::Jsonl => "jsonl",
            Format::Edn => "edn",
            Format::Etcd => "etcd",
        }
    }
}

/// What was in a file.
#[derive(Clone, Debug, PartialEq)]
pub struct File {
    /// The history.
    pub history: History,
    /// The line on which each of its operations begins, from 1.
    pub lines: Vec<u32>,
}

/// The contents of a file, with notes for its reader.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Source {
    /// The history, with its lines.
    pub file: File,
    /// What was done to the system from outside, in the order in which it began.
    pub faults: Vec<Fault>,
    /// What was guessed or left out, one sentence each without a full stop.
    pub notes: Vec<String>,
}

/// Why a file cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadFile {
    /// The line, from 1, if it is about one.
    pub line: Option<u32>,
    /// What is wrong there, and what would be right.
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

/// The history in a file, whose format is found out if it is not given.
pub fn history(bytes: &[u8], format: Option<Format>) -> Result<History, BadFile> {
    file(bytes, format).map(|file| file.history)
}

/// The same, with the lines on which it stands.
pub fn file(bytes: &[u8], format: Option<Format>) -> Result<File, BadFile> {
    open(bytes, format).map(|source| source.file)
}

/// The same, with what was done to the system meanwhile, and what was guessed or left out.
pub fn open(bytes: &[u8], format: Option<Format>) -> Result<Source, BadFile> {
    let unpacked = gzip::unpack(bytes)?;
    if unpacked.len() > MAX_BYTES {
        return Err(BadFile::whole(format!("this is more than the {} MB that are read", MAX_BYTES >> 20)));
    }
    let decoded = lightcone_decode::text(&unpacked).map_err(|why| BadFile::whole(why.to_string()))?;
    let (text, mut notes) = (&*decoded.text, decoded.notes);
    let format = format.map_or_else(|| guess(text), Ok)?;
    let mut builder = HistoryBuilder::new(format);
    match format {
        Format::Jsonl => notes.extend(json::read(text, &mut builder)?),
        Format::Edn => notes.extend(edn::read(text, &mut builder)?),
        Format::Etcd => notes.extend(etcd::read(text, &mut builder)?),
    }
    let (file, faults, more) = builder.finish();
    notes.extend(more);
    if format == Format::Etcd {
        notes.extend(finals::missing(&file.history));
    }
    Ok(Source { file, faults, notes })
}

/// Whether a text is a history in one of the formats that are read here, by how it begins, or by a line of a log.
pub fn is_history(text: &str) -> bool {
    /// So many bytes of a value at the beginning tell whether it is an event.
    const HEAD: usize = 4_096;
    let begin = text.trim_start_matches(|c: char| c == '\u{feff}' || c.is_whitespace());
    if !begin.starts_with(['{', '[', '(', '#', ';']) {
        // Of a whole log, the first operation may come late.
        return etcd::has_operation(text) || text.contains("[jepsen test runner]");
    }
    let head =
        &begin[..(0..=HEAD.min(begin.len())).rev().find(|&end| begin.is_char_boundary(end)).unwrap_or(0)];
    let has = |words: &[&str]| words.iter().any(|word| head.contains(word));
    let has_type = has(&[":invoke", ":info", ":ok", "\"invoke\"", "\"info\"", "\"ok\""]);
    has(&[":process", "\"process\""]) && has_type || etcd::has_operation(head)
}

/// The format of a text, from how it begins.
fn guess(text: &str) -> Result<Format, BadFile> {
    let line = 1 + newlines(&text.as_bytes()[..text.len() - text.trim_start().len()]);
    let first = text.trim_start().lines().next().unwrap_or_default();
    let inner = text.trim_start_matches(|c: char| c == '[' || c.is_whitespace());
    match first.chars().next() {
        // Nobody did anything: a history all the same.
        None => Ok(Format::Jsonl),
        _ if inner.starts_with('{') && inner[1..].trim_start().starts_with('"') => Ok(Format::Jsonl),
        // `[worker 0] INFO …` begins a line of a log.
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

/// Whether the rest of a text has one event at most. An unclosed bracket or quote further up would swallow several.
fn is_one_record(rest: &str) -> bool {
    rest.matches(":process ").chain(rest.matches("process\"")).nth(1).is_none()
}

/// The warning of a file that ends within its last record, as that of a test that was killed does.
fn cut_note(line: u32) -> String {
    format!("line {line}: the last record is cut short, and was left out")
}

/// The warning of a file that ends between two records, but within their list.
fn open_note(bracket: u8, line: u32) -> String {
    format!("the `{}` of line {line} is never closed: the history may be cut short", char::from(bracket))
}

/// How many lines end in it.
fn newlines(bytes: &[u8]) -> u32 {
    bytes.iter().filter(|&&byte| byte == b'\n').count() as u32
}

/// A text from a file as it can stand in a sentence.
fn shown(text: &str) -> String {
    let mut shown: String = text.chars().filter(|c| !c.is_control()).take(40).collect();
    if text.chars().nth(40).is_some() {
        shown.push('…');
    }
    shown
}
