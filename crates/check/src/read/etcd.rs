//! Parses Jepsen log lines: a logger prefix before the process, then EDN values.
//!
//! A whole log has other lines too, and an error may go on over several. Those hold no operation, and are counted.

use serde_json::{Map, Value};

use super::edn::Reader;
use super::gather::Gather;
use super::{BadFile, shown};

const TYPES: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];

/// Reads the operations of a log, and says how many lines hold none.
pub(super) fn read(text: &str, gather: &mut Gather) -> Result<Option<String>, BadFile> {
    let (mut operations, mut others) = (0u32, 0u32);
    let (mut first, mut is_maelstrom, mut is_recovering) = (None, false, false);
    let mut second_test = None;
    for (line, number) in text.lines().zip(1..) {
        if line.trim().is_empty() {
            continue;
        }
        let Some(from) = process(line) else {
            // Maelstrom logs this line before its final reads.
            is_maelstrom |= line.contains("maelstrom");
            is_recovering |= is_maelstrom && line.contains("Waiting for recovery");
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
        operations += 1;
        let (mut fields, values) = fields(&line[from..], number)?;
        if is_recovering && fields.get("f").is_some_and(|f| f == "read") {
            fields.insert("final?".to_owned(), true.into());
        }
        gather.spend(number, values)?;
        gather.event(number, fields)?;
    }
    match first {
        Some((number, line)) if operations == 0 => {
            let text = format!(
                "`{}` has no process and type; a line is like `INFO  jepsen.util - 0 :invoke :read nil`",
                shown(line)
            );
            Err(BadFile::at(number, text))
        }
        Some((number, _)) if others == 1 => {
            Ok(Some(format!("line {number} holds no operation, and was left out")))
        }
        Some((number, _)) => Ok(Some(format!(
            "{others} lines hold no operation, the first of them line {number}, and were left out"
        ))),
        None => Ok(None),
    }
}

/// The fields of an operation, and how many values they hold.
fn fields(line: &str, number: u32) -> Result<(Map<String, Value>, usize), BadFile> {
    let (mut reader, mut fields) = (Reader::new(line, number), Map::new());
    for name in ["process", "type", "f", "value"] {
        let rest = reader.rest().trim();
        match reader.value(0) {
            Ok(value) => fields.extend(value.map(|value| (name.to_owned(), value))),
            // No verdict depends on these values, which may be any text.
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
        fields.insert("error".to_owned(), error.unwrap_or_else(|| rest.into()));
    }
    Ok((fields, reader.values))
}

/// Whether a line of a text holds an operation.
pub(super) fn has_operation(text: &str) -> bool {
    text.lines().any(|line| process(line).is_some())
}

/// Where the process stands: before the type, and then comes what is done.
fn process(line: &str) -> Option<usize> {
    // Most lines of a log have nothing of it.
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
