//! Writes values and histories in EDN, in Jepsen's format.

use std::fmt::{self, Display, Formatter};
use std::io::{self, Write};

use lightcone_check::OpStatus;
use serde_json::Value;

use crate::numbers;
use crate::record::{Entry, Error, Record};
use crate::saved::outcome;

pub(super) struct Edn<'a> {
    value: &'a Value,
    style: Style,
}

/// Selects the strings in a value that are written as EDN keywords, to match Maelstrom.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Style {
    Plain,
    /// The keys of a message's body.
    Body,
    /// The first element of a list: `[:isolated …]`, `[:r 1 nil]`.
    Tagged,
    /// The first element of each nested list.
    Steps,
    /// The value itself.
    Keyword,
}

impl<'a> Edn<'a> {
    pub fn plain(value: &'a Value) -> Edn<'a> {
        Edn { value, style: Style::Plain }
    }

    fn of(entry: &'a Entry) -> Edn<'a> {
        let style = match entry.f {
            _ if entry.process.is_none() && entry.value.is_string() => Style::Keyword,
            _ if entry.process.is_none() && entry.value[0] == "isolated" => Style::Tagged,
            "echo" if entry.outcome == Some(OpStatus::Ok) => Style::Body,
            "txn" | "send" | "poll" => Style::Steps,
            _ => Style::Plain,
        };
        Edn { value: &entry.value, style }
    }
}

fn text(to: &mut Formatter<'_>, text: &str, as_keyword: bool) -> fmt::Result {
    let is_word = text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '-' | '_'));
    // Clojure understands every escape that serde_json writes.
    if as_keyword && is_word { write!(to, ":{text}") } else { write!(to, "{}", Value::from(text)) }
}

impl Display for Edn<'_> {
    fn fmt(&self, to: &mut Formatter<'_>) -> fmt::Result {
        if let Some(number) = numbers::long(self.value) {
            return write!(to, "{number}{}", if numbers::is_integer(self.value) { 'N' } else { 'M' });
        }
        match self.value {
            Value::Null => to.write_str("nil"),
            Value::Bool(_) | Value::Number(_) => write!(to, "{}", self.value),
            Value::String(value) => text(to, value, self.style == Style::Keyword),
            Value::Array(values) => {
                to.write_str("[")?;
                for (index, value) in values.iter().enumerate() {
                    let style = match self.style {
                        Style::Steps => Style::Tagged,
                        Style::Tagged if index == 0 => Style::Keyword,
                        _ => Style::Plain,
                    };
                    to.write_str(if index > 0 { " " } else { "" })?;
                    Edn { value, style }.fmt(to)?;
                }
                to.write_str("]")
            }
            Value::Object(fields) => {
                to.write_str("{")?;
                for (index, (key, value)) in fields.iter().enumerate() {
                    to.write_str(if index > 0 { ", " } else { "" })?;
                    text(to, key, self.style == Style::Body)?;
                    write!(to, " {}", Edn::plain(value))?;
                }
                to.write_str("}")
            }
        }
    }
}

pub(super) fn quoted(text: &str) -> String {
    Value::from(text).to_string()
}

fn process(entry: &Entry) -> String {
    entry.process.map_or(":nemesis".to_owned(), |process| process.to_string())
}

fn error(error: &Error) -> String {
    match error {
        Error::Timeout => ":net-timeout".to_owned(),
        Error::Rpc { name, text, .. } => {
            format!("[:{name} {}]", text.as_deref().map_or("nil".to_owned(), quoted))
        }
        Error::Malformed(why) => quoted(&format!("indeterminate: {why}")),
        Error::Interrupted => ":interrupted".to_owned(),
    }
}

pub(super) fn operation(record: &Record, index: usize) -> String {
    let entry = &record.history[index];
    let (Entry { time, f, .. }, kind, process) = (entry, outcome::name(entry.outcome), process(entry));
    let error = entry.error.as_ref().map_or(String::new(), |it| format!(", :error {}", error(it)));
    let mark = match (entry.is_final, *f) {
        (true, "assign") => ", :seek-to-beginning? true",
        (true, "read") => ", :final? true",
        _ => "",
    };
    let value = Edn::of(entry);
    format!(
        "{{:index {index}, :time {time}, :type {kind}, :process {process}, :f :{f}, :value {value}{error}{mark}}}"
    )
}

pub(super) fn history(record: &Record, to: &mut dyn Write) -> io::Result<()> {
    (0..record.history.len()).try_for_each(|index| writeln!(to, "{}", operation(record, index)))
}

pub(super) fn history_text(record: &Record, to: &mut dyn Write) -> io::Result<()> {
    record.history.iter().try_for_each(|entry| writeln!(to, "{}", columns(entry)))
}

/// Formats an entry for `history.txt` and `jepsen.log`.
pub(super) fn columns(entry: &Entry) -> String {
    let error = entry.error.as_ref().map_or(String::new(), |it| format!("\t{}", error(it)));
    format!("{}\t{}\t:{}\t{}{error}", process(entry), outcome::name(entry.outcome), entry.f, Edn::of(entry))
}
