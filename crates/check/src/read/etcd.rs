//! Parses Jepsen log lines: a logger prefix before the process, then EDN values.
//!
//! Lines without an operation, such as the rest of a multi-line error, are skipped and counted.

use serde_json::{Map, Value};

use super::builder::HistoryBuilder;
use super::edn::Reader;
use super::pace::Pace;
use super::{BadFile, atoms, cut_note, shown};

const TYPES: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];

/// Parses the operations in a log. Returns warnings about skipped lines and a truncated last line.
pub(super) async fn read(
    text: &str,
    builder: &mut HistoryBuilder,
    mut pace: Pace<'_>,
) -> Result<Vec<String>, BadFile> {
    let (mut operations, mut others) = (0u32, 0u32);
    let (mut first, mut is_maelstrom, mut is_recovering) = (None, false, false);
    let (mut second_test, mut cut, mut have_values) = (None, None, true);
    let unfinished = (!text.ends_with('\n')).then(|| 1 + super::newlines(text.as_bytes()));
    builder.is_bare_log = true;
    let mut bytes = 0;
    for (line, number) in text.lines().zip(1..) {
        pace.reach(bytes).await;
        bytes += line.len() + 1;
        if line.trim().is_empty() {
            continue;
        }
        let Some(from) = process(line) else {
            is_maelstrom |= line.contains("maelstrom");
            is_recovering |= is_maelstrom && is_recovery(line);
            if operations > 0 && line.contains("jepsen.core") && line.contains("Running test") {
                second_test.get_or_insert(number);
            }
            others += 1;
            first.get_or_insert((number, line));
            continue;
        };
        if let Some(number) = second_test {
            return Err(BadFile::at(number, "a second test begins here; check each test's own `jepsen.log`"));
        }
        let read = fields(&line[from..], number);
        let has_value = read.as_ref().is_ok_and(|(fields, _)| fields.contains_key("value"));
        if unfinished == Some(number) && operations > 0 && (read.is_err() || have_values && !has_value) {
            cut = Some(cut_note(number));
            break;
        }
        operations += 1;
        have_values &= has_value;
        builder.is_bare_log &= line[..from].trim().is_empty();
        let (mut fields, values) = read?;
        // Without a final newline, a trailing number or word may be truncated. Handwritten files often lack that
        // newline, so keep the line and only warn.
        let has_open_end =
            line.ends_with(char::is_alphanumeric) && fields.get("value").is_some_and(|it| !it.is_null());
        if unfinished == Some(number) && has_open_end && fields.get("type").is_some_and(|kind| kind == "ok") {
            cut = Some(format!("line {number} has no line end: its value may be cut short"));
        }
        if is_recovering && fields.get("f").is_some_and(|f| f == "read") {
            fields.insert("final?".to_owned(), true.into());
        }
        builder.spend(number, values)?;
        builder.event(number, fields)?;
    }
    let left_out = match first {
        Some((number, line)) if operations == 0 => {
            let text = format!(
                "`{}` has no process and type; a line is like `INFO  jepsen.util - 0 :invoke :read nil`",
                shown(line)
            );
            return Err(BadFile::at(number, text));
        }
        Some((number, _)) if others == 1 => {
            Some(format!("line {number} holds no operation, and was left out"))
        }
        Some((number, _)) => Some(format!(
            "{others} lines hold no operation, the first of them line {number}, and were left out"
        )),
        None => None,
    };
    Ok(left_out.into_iter().chain(cut).collect())
}

/// Returns whether this Maelstrom log line announces the final reads. Ignores the quoted copy of the phrase in the test
/// map at the top of the log.
fn is_recovery(line: &str) -> bool {
    line.trim_end()
        .trim_end_matches('.')
        .strip_suffix("Waiting for recovery")
        .is_some_and(|before| !before.ends_with('"'))
}

/// Parses an operation's fields. Also returns the number of values parsed.
fn fields(line: &str, number: u32) -> Result<(Map<String, Value>, usize), BadFile> {
    let (mut reader, mut fields) = (Reader::new(line, number), Map::new());
    for name in ["process", "type", "f", "value"] {
        let rest = reader.rest().trim();
        match reader.value(0) {
            Ok(value) if name == "value" => fields.extend(value.map(|value| (name.to_owned(), value))),
            Ok(value) => fields.extend(value.map(|value| (name.to_owned(), plain(value)))),
            // An `info` line may hold arbitrary text. No verdict depends on it, so keep it unparsed.
            Err(_) if fields.get("type").is_some_and(|kind| kind == "info") => {
                fields.insert(name.to_owned(), rest.into());
                return Ok((fields, reader.values));
            }
            Err(bad) => return Err(bad),
        }
    }
    // The error is EDN or plain text, and may go on in the next line.
    let rest = reader.rest().trim();
    if !rest.is_empty() {
        let error = reader.value(0).ok().flatten().filter(|_| reader.rest().trim().is_empty());
        fields.insert("error".to_owned(), error.map_or_else(|| rest.into(), plain));
    }
    Ok((fields, reader.values))
}

fn plain(mut value: Value) -> Value {
    atoms::plain(&mut value);
    value
}

pub(super) fn has_operation(text: &str) -> bool {
    text.lines().any(|line| process(line).is_some())
}

/// Returns the byte offset of the process, if the line contains `PROCESS :type :f`.
fn process(line: &str) -> Option<usize> {
    // Fast path: a line without a colon holds no operation.
    let is_wanted = |word: &&str| TYPES.contains(word);
    if !line.contains(':') {
        return None;
    }
    let mut words = line.split(|c: char| c.is_ascii_whitespace()).scan(0, |at, word| {
        let from = *at;
        *at += word.len() + 1;
        Some((from, word))
    });
    let mut words = words.by_ref().filter(|(_, word)| !word.is_empty()).peekable();
    while let Some((from, process)) = words.next() {
        let is_process = process == ":nemesis" || process.bytes().all(|byte| byte.is_ascii_digit());
        if is_process && words.next_if(|(_, word)| is_wanted(word)).is_some() {
            return words.peek().filter(|(_, f)| f.starts_with(':')).map(|_| from);
        }
    }
    None
}
