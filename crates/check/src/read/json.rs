//! Parses JSON histories: one object per line, or all in one array.

use std::ops::Range;

use serde::de::IgnoredAny;
use serde_json::Value;

use super::builder::HistoryBuilder;
use super::pace::Pace;
use super::{BadFile, MAP_VALUES, cut_note, is_one_record, newlines, open_note, shown};

const EXAMPLE: &str = r#"{"process":0,"type":"invoke","f":"read","value":null}"#;

/// Reads events. Returns a warning if the text is cut short.
pub(super) async fn read(
    text: &str,
    builder: &mut HistoryBuilder,
    mut pace: Pace<'_>,
) -> Result<Option<String>, BadFile> {
    if text.trim_start().starts_with('[') {
        return array(text, builder, pace).await;
    }
    let (mut at, mut number) = (0, 1);
    while at < text.len() {
        pace.reach(at).await;
        let mut end = text[at..].find('\n').map_or(text.len(), |end| at + end);
        let line = &text[at..end];
        if !line.trim().is_empty() {
            // An object may be laid out over several lines, as `jq` does it.
            if is_open(line) {
                end = first_object_length(&text[at..]).map_or(end, |length| at + length);
            }
            if let Err(bad) = event(text, at..end, number, builder) {
                return if is_cut(&text[at..], builder) { Ok(Some(cut_note(number))) } else { Err(bad) };
            }
        }
        number += newlines(&text.as_bytes()[at..end]) + 1;
        at = end + 1;
    }
    Ok(None)
}

fn is_cut(rest: &str, builder: &HistoryBuilder) -> bool {
    // Trim a partial number, which would be reported as a syntax error rather than as the end of input.
    let rest = rest.trim_end().trim_end_matches(['.', 'e', 'E', '+', '-']);
    let ends_early = || serde_json::from_str::<IgnoredAny>(rest).is_err_and(|error| error.is_eof());
    builder.has_events() && is_one_record(rest) && ends_early()
}

fn is_open(line: &str) -> bool {
    line.trim_start().starts_with('{') && line.trim_end().ends_with(['{', ',', '['])
}

/// Returns the byte length of the first object in `text`, including the rest of its last line.
fn first_object_length(text: &str) -> Option<usize> {
    let begin = text.find('{')? + 1;
    let mut end = begin;
    loop {
        end += length(&text[end..]);
        match text.as_bytes().get(end)? {
            b',' => end += 1,
            b'}' => break,
            _ => return None,
        }
    }
    Some(end + 1 + text[end + 1..].find('\n').unwrap_or(text.len() - end - 1))
}

async fn array(
    text: &str,
    builder: &mut HistoryBuilder,
    mut pace: Pace<'_>,
) -> Result<Option<String>, BadFile> {
    let mut at = text.len() - text.trim_start().len();
    let opened = 1 + newlines(&text.as_bytes()[..at]);
    let mut line = opened;
    loop {
        pace.reach(at).await;
        // Skip the bracket or the comma.
        at += 1;
        let begin = text.len() - text[at..].trim_start().len();
        line += newlines(&text.as_bytes()[at..begin]);
        at = begin + length(&text[begin..]);
        if begin < at
            && let Err(bad) = event(text, begin..at, line, builder)
        {
            return if is_cut(&text[begin..], builder) { Ok(Some(cut_note(line))) } else { Err(bad) };
        }
        line += newlines(&text.as_bytes()[begin..at]);
        match text.as_bytes().get(at) {
            Some(b',') => {}
            Some(b']') => break,
            Some(_) => {
                let text = format!("`}}` stands where the `[` of line {opened} wants its `]`");
                return Err(BadFile::at(line, text));
            }
            None if builder.has_events() => return Ok(Some(open_note(b'[', opened))),
            None => {
                let text = format!("the text ends before the `[` of line {opened} has its `]`");
                return Err(BadFile::at(line, text));
            }
        }
    }
    let rest = text[at + 1..].trim();
    if rest.is_empty() {
        return Ok(None);
    }
    let line = 1 + newlines(&text.as_bytes()[..text.trim_end().len() - rest.len()]);
    Err(BadFile::at(line, format!("`{}` stands behind the end of the history", shown(rest))))
}

/// Returns the byte length of the first element: up to the next top-level comma or closing bracket, or to the end of
/// the text.
fn length(text: &str) -> usize {
    let (mut depth, mut is_quoted, mut is_escaped) = (0u32, false, false);
    for (at, byte) in text.bytes().enumerate() {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' if is_quoted => is_escaped = true,
            b'"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            b',' | b']' | b'}' if depth == 0 => return at,
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth -= 1,
            _ => {}
        }
    }
    text.len()
}

/// Parses the event in `whole[at]`, which starts on line `line`.
fn event(whole: &str, at: Range<usize>, line: u32, builder: &mut HistoryBuilder) -> Result<(), BadFile> {
    let (begin, text) = (at.start, &whole[at]);
    // Estimate the number of values before parsing allocates them.
    let count = |byte| text.bytes().filter(|&other| other == byte).count();
    builder.spend(line, count(b',') + MAP_VALUES * count(b'{').saturating_sub(1))?;
    match serde_json::from_str(text) {
        Ok(Value::Object(fields)) => builder.event(line, fields),
        Ok(_) => {
            let text = format!("`{}` is not an object; an event is one, such as {EXAMPLE}", shown(text));
            Err(BadFile::at(line, text))
        }
        Err(error) => {
            let before = begin - whole[..begin].rfind('\n').map_or(0, |end| end + 1);
            let column = error.column() + if error.line() == 1 { before } else { 0 };
            let line = line + error.line().saturating_sub(1) as u32;
            let text = error.to_string();
            let text = text.split(" at line ").next().unwrap_or_default();
            let text = format!("no JSON from column {column} on ({text}); an event is like {EXAMPLE}");
            Err(BadFile::at(line, text))
        }
    }
}
