//! The text of moves: its lines, and the words that reading and writing share.

mod calls;
mod messages;
mod read;
mod write;

use lightcone_sim::ids::NodeId;
use lightcone_sim::recorded;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::time::Ns;
use lightcone_sim::validate::MAX_TEXT;

pub(crate) use self::messages::kind_of;
use crate::model::Move;
use crate::{BadMoves, setup};

/// The version of the text. A first line `moves 1` may state it.
const VERSION: u32 = 1;
const MAX_BYTES: usize = 64 << 10;

/// The phrases that may follow a node's name to describe a fault, as in `A crashes`, and a function that makes the
/// fault's action. Lightcone writes the first phrase.
type NodeFault = (&'static [&'static str], fn(NodeId) -> Action);

const NODE_FAULTS: [NodeFault; 5] = [
    (&["crashes", "crash", "fails", "fail", "dies", "goes down"], |node| Action::Crash { node }),
    (&["recovers", "recover", "restarts", "restart", "comes back", "come back"], |node| Action::Recover {
        node,
    }),
    (&["pauses", "pause", "is paused"], |node| Action::Pause { node, vm: false }),
    (&["resumes", "resume", "wakes up"], |node| Action::Resume { node }),
    (&["crashes and loses its disk", "loses its disk"], |node| Action::Amnesia { node }),
];

/// The phrases and the action of each fault that names no node, as in `NodeFault`.
const GENERAL_FAULTS: [(&[&str], Action); 3] = [
    (
        &["the partition heals", "heal", "partition heals", "the network heals", "heal the partition"],
        Action::Heal { from: None, to: None },
    ),
    (&["every message is late"], Action::HoldAll { on: true }),
    (&["messages are on time again"], Action::HoldAll { on: false }),
];

/// Reads and writes moves, with the calls of a protocol and the node names of a scenario.
#[derive(Clone, Copy)]
pub(crate) struct Language<'a> {
    pub entry: &'a ProtocolEntry,
    pub scenario: &'a Scenario,
}

impl Language<'_> {
    /// The moves in the scenario's record.
    pub fn recorded(self) -> Result<Vec<Move>, String> {
        let played = self.scenario.played_moves().map_err(|bad| bad.0)?.ok_or("this is no run of moves")?;
        let language = Language { scenario: &self.unnamed(), ..self };
        played.iter().map(|it| Ok(language.moves(&it.line)?.remove(0))).collect()
    }

    /// Writes a move for the scenario's record. Uses the built-in node names, so that the record survives renaming a
    /// node.
    pub fn record(self, one: &Move) -> String {
        Language { scenario: &self.unnamed(), ..self }.line(one)
    }

    fn unnamed(self) -> Scenario {
        Scenario::new(self.entry.name, self.scenario.nodes)
    }
}

/// The lines of a text, each with its line number, without comments and empty lines.
pub(crate) struct Lines<'a> {
    pub head: (usize, &'a str),
    pub moves: Vec<(usize, &'a str)>,
}

impl<'a> Lines<'a> {
    pub fn of(text: &'a str) -> Result<Lines<'a>, BadMoves> {
        let bad = |line, text: String| Err(BadMoves { line, text });
        if text.len() > MAX_BYTES {
            return bad(1, format!("a text of moves has at most {} KiB", MAX_BYTES >> 10));
        }

        let mut lines = statements(text).peekable();
        if let Some((line, stated)) = lines.next_if(|(_, line)| version(line).is_some())
            && version(stated) != Some(VERSION)
        {
            return bad(
                line,
                format!("this release reads `moves {VERSION}`. {} needs a newer one", quoted(stated)),
            );
        }
        let Some(head) = lines.next() else {
            return bad(1, "the text is empty. Its first line names a protocol, such as `raft`".to_owned());
        };

        let moves: Vec<_> = lines.collect();
        match moves.iter().find(|(_, line)| line.len() > MAX_TEXT) {
            Some(&(line, _)) => bad(line, format!("a move has at most {MAX_TEXT} bytes")),
            None => Ok(Lines { head, moves }),
        }
    }
}

/// Splits at line ends, semicolons and ", then", and leaves out comments.
fn statements(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let lines = text.trim_start_matches('\u{feff}').lines().flat_map(|line| line.split('\r'));
    (1..).zip(lines.map(str::trim)).filter(|(_, line)| !line.starts_with('#')).flat_map(|(number, line)| {
        let before = |code, mark| split_outside_brackets(code, mark).first().copied().unwrap_or_default();
        let code = [" # ", "\t#"].into_iter().fold(line.trim_end_matches(" #"), before);
        split_outside_brackets(code, ";")
            .into_iter()
            .flat_map(|it| split_outside_brackets(it, ", then "))
            .map(move |statement| (number, statement))
    })
}

fn version(line: &str) -> Option<u32> {
    line.to_ascii_lowercase().strip_prefix("moves")?.trim().parse().ok()
}

/// Detects a text of moves by its file's name or its first line.
pub fn is_moves(name: &str, text: &str, registry: &[ProtocolEntry]) -> bool {
    let names_protocol = |head: &str| {
        let (words, _) = split_head(head);
        let entry = setup::protocol(&words, registry);
        // Protocol names are matched without punctuation, so the sketch line `A -> B: d` would otherwise match `abd`.
        head.starts_with(char::is_alphanumeric)
            && !words.contains([':', '>'])
            && entry.is_some_and(|entry| ![recorded::SKETCH, recorded::NAME].contains(&entry.name))
    };
    // Other texts can begin with a protocol's name too. A name alone is treated as a link, and a text with sequence
    // diagrams may be a document about that protocol.
    let is_other = || {
        text.len() > MAX_BYTES
            || name.to_ascii_lowercase().ends_with(".sketch")
            || !text.trim().contains(char::is_whitespace)
            || ["sequenceDiagram", "@startuml"].iter().any(|mark| text.contains(mark))
    };

    let start = &text[..text.floor_char_boundary(MAX_BYTES)];
    name.to_ascii_lowercase().ends_with(".moves")
        || statements(start)
            .next()
            .is_some_and(|(_, head)| version(head).is_some() || names_protocol(head) && !is_other())
}

/// Divides a first line into the protocol's name and its settings.
pub(crate) fn split_head(line: &str) -> (String, String) {
    let line = plain(line);
    let lower = line.to_ascii_lowercase();
    let joint = [" with ", ","].into_iter().filter_map(|joint| Some((lower.find(joint)?, joint.len()))).min();
    let (at, length) = joint.unwrap_or((line.len(), 0));
    (line[..at].to_owned(), line[at + length..].to_owned())
}

/// A line with single spaces and straight apostrophes, and without a full stop.
fn plain(line: &str) -> String {
    line.split_whitespace().collect::<Vec<_>>().join(" ").replace('’', "'").trim_end_matches('.').to_owned()
}

/// The trimmed parts that are not empty. A separator within brackets or double quotes does not count.
pub(crate) fn split_outside_brackets<'a>(text: &'a str, separator: &str) -> Vec<&'a str> {
    let mut parts = Vec::new();
    let mut start = 0;
    let mut depth = 0;
    let mut is_quoted = false;
    let mut is_escaped = false;
    for (at, letter) in text.char_indices() {
        let is_separator =
            text.get(at..at + separator.len()).is_some_and(|it| it.eq_ignore_ascii_case(separator));
        match letter {
            '"' if !is_escaped => is_quoted = !is_quoted,
            _ if is_quoted => {}
            '[' | '{' => depth += 1,
            ']' | '}' => depth -= 1,
            _ if is_separator && depth <= 0 && at >= start => {
                parts.push(&text[start..at]);
                start = at + separator.len();
            }
            _ => {}
        }
        is_escaped = letter == '\\' && !is_escaped;
    }

    parts.push(&text[start..]);
    parts.into_iter().map(str::trim).filter(|part| !part.is_empty()).collect()
}

/// Turns `five` into `5`.
pub(crate) fn in_digits(number: &str) -> String {
    const WORDS: [&str; 10] = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];
    WORDS.iter().position(|word| *word == number).map_or(number.to_owned(), |place| (place + 1).to_string())
}

pub(crate) fn duration(text: &str) -> Result<Ns, String> {
    let short =
        text.to_ascii_lowercase().replace("milli", "m").replace("seconds", "s").replace("second", "s");
    let time = short.parse().ok().filter(|_| short.ends_with('s'));
    time.ok_or_else(|| format!("{} is no duration, such as `150 ms` or `2 s`", quoted(text)))
}

/// Formats a duration without rounding.
pub(crate) fn exact(time: Ns) -> String {
    let usual = time.to_string();
    if usual.parse() == Ok(time) { usual } else { format!("{} ms", decimal(time.0, 6)) }
}

/// `number` divided by ten to the power of `digits`.
fn decimal(number: u64, digits: usize) -> String {
    let scale = 10u64.pow(digits as u32);
    format!("{}.{:0digits$}", number / scale, number % scale)
        .trim_end_matches('0')
        .trim_end_matches('.')
        .to_owned()
}

/// Quotes a user's words for an error message, shortened to 60 characters.
pub(crate) fn quoted(text: &str) -> String {
    let short: String = text.chars().take(60).filter(|c| !c.is_control()).collect();
    format!("`{short}{}`", if text.chars().count() > 60 { "…" } else { "" })
}
