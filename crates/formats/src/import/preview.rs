//! Previews an expression's matches in part of a log, line by line, while the user edits it.

use std::collections::BTreeMap;
use std::ops::Range;

use regex::{Captures, Regex};

use super::BadTrace;
use super::pattern::regex;
pub use super::pattern::{DELIMITER, KNOWN};
use super::shiviz::{Parser, unread};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// Counted from 1.
    pub number: u32,
    pub text: String,
    /// The named groups that matched on this line, with their byte ranges. Sorted and non-overlapping.
    pub groups: Vec<(String, Range<usize>)>,
    pub kind: LineKind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LineKind {
    /// An event, or a part of one.
    Event,
    Blank,
    /// Another execution begins here.
    Delimiter,
    /// A skipped line, with the reason.
    Unread(String),
}

/// Classifies each line of a log excerpt. `first` is the number of its first line. The expression `event` matches
/// events, and `delimiter` separates executions.
pub fn preview(text: &str, first: u32, event: &str, delimiter: Option<&str>) -> Result<Vec<Line>, BadTrace> {
    Parser::new(event, delimiter)?;
    let (event, delimiter) = (regex(event)?, delimiter.map(regex).transpose()?);
    let mut starts = Vec::new();
    let mut lines = Vec::new();
    let mut from = 0;
    for (number, line) in (first..).zip(text.split_inclusive('\n')) {
        starts.push(from);
        from += line.len();
        let text = line.trim_end_matches(['\n', '\r']);
        let is_delimiter = delimiter.as_ref().is_some_and(|delimiter| delimiter.is_match(text));
        let kind = match text.trim() {
            "" => LineKind::Blank,
            _ if is_delimiter => LineKind::Delimiter,
            text => LineKind::Unread(unread(text).to_owned()),
        };
        lines.push(Line { number, text: text.to_owned(), groups: Vec::new(), kind });
    }
    for found in event.captures_iter(text) {
        mark(&mut lines, &starts, &event, &found);
    }
    Ok(lines)
}

fn mark(lines: &mut [Line], starts: &[usize], event: &Regex, found: &Captures<'_>) {
    let Some(whole) = found.get(0).filter(|whole| !whole.is_empty()) else { return };
    let line_of = |at: usize| starts.partition_point(|&start| start <= at).saturating_sub(1);
    for line in &mut lines[line_of(whole.start())..=line_of(whole.end() - 1)] {
        if line.kind != LineKind::Blank {
            line.kind = LineKind::Event;
        }
    }
    let mut end = 0;
    let mut groups: Vec<_> =
        event.capture_names().flatten().filter_map(|name| Some((name, found.name(name)?))).collect();
    groups.sort_by_key(|(_, group)| group.start());
    for (name, group) in groups.into_iter().filter(|(_, group)| !group.is_empty()) {
        if group.start() < end {
            continue;
        }
        end = group.end();
        for index in line_of(group.start())..=line_of(group.end() - 1) {
            let (line, start) = (&mut lines[index], starts[index]);
            let from = group.start().max(start) - start;
            let to = (group.end() - start).min(line.text.len());
            if from < to {
                line.groups.push((name.to_owned(), from..to));
            }
        }
        if name == "clock" && !is_clock(group.as_str()) {
            lines[line_of(group.start())].kind =
                LineKind::Unread("no vector clock, such as {\"A\": 1, \"B\": 2}".to_owned());
        }
    }
}

fn is_clock(text: &str) -> bool {
    serde_json::from_str::<BTreeMap<String, u64>>(text.trim()).is_ok()
}
