//! Parses Jepsen log lines: a logger prefix before the process, then EDN values.
//!
//! A whole log has other lines too, and an error may go on over several. Those hold no operation, and are counted.

use serde_json::Map;

use super::edn::Reader;
use super::gather::Gather;
use super::{BadFile, shown};

const TYPES: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];

/// Reads the operations of a log, and says how many lines hold none.
pub(super) fn read(text: &str, gather: &mut Gather) -> Result<Option<String>, BadFile> {
    let (mut operations, mut others) = (0u32, 0u32);
    let mut first = None;
    for (line, number) in text.lines().zip(1..) {
        if line.trim().is_empty() {
            continue;
        }
        let Some(from) = process(line) else {
            others += 1;
            first.get_or_insert((number, line));
            continue;
        };
        operations += 1;
        let mut reader = Reader::new(&line[from..], number);
        let mut fields = Map::new();
        for name in ["process", "type", "f", "value"] {
            if let Some(value) = reader.value(0)? {
                fields.insert(name.to_owned(), value);
            }
        }
        gather.spend(number, reader.values)?;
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
