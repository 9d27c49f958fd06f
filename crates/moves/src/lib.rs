//! Moves: a person says what happens, and the protocol answers.
//!
//! ```text
//! raft with 5 servers
//! A times out
//! put x 1 at A, reaching B
//! A crashes
//! ```
//!
//! A script names messages and timers by ids, which change with any parameter. A move names them by meaning, so it can
//! be played again in another run. `first_line` holds the settings. `model.rs` defines a move, `text` reads and writes
//! it, `play` compiles it to script entries, `gesture.rs` makes one from a click, and `advice` helps a person who types
//! one. The scenario keeps a [record](lightcone_sim::scenario::moves). A text with a title, notes or questions is a
//! [demo](lightcone_sim::scenario::demo), and may name a timed run in place of moves (`example.rs`). One with a goal
//! is a [`Puzzle`].

mod advice;
mod compile;
mod example;
mod first_line;
mod gesture;
mod model;
mod play;
mod public;
mod puzzle;
mod setup;
mod text;

use std::fmt;

use lightcone_sim::pauses::{NO_PAUSE, Pause, at_once};
use lightcone_sim::scenario::Entry;
use lightcone_sim::scenario::demo::RemarkKind;
use lightcone_sim::{ProtocolEntry, Scenario};

pub use self::advice::{Checked, check, check_with_pauses, offers};
pub use self::first_line::check_name;
pub use self::gesture::{Demo, Edit, Gesture, under_way};
pub use self::model::Fate;
pub use self::public::public_text;
pub use self::puzzle::{Fault, OwnMove, Puzzle};
pub use self::setup::{has_random_delays, tidy, with_random_delays};
pub use self::text::is_moves;
use self::text::{Language, Lines, VERSION, remark_line, takes_any_text};

/// An error in a text of moves, or a warning about it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BadMoves {
    /// The line number, counted from 1.
    pub line: usize,
    pub text: String,
    /// Lines that apply in place of this one, nearest first. Only [`check`] looks for them.
    pub suggestions: Vec<String>,
}

impl BadMoves {
    pub fn new(line: usize, text: String) -> BadMoves {
        BadMoves { line, text, suggestions: Vec::new() }
    }
}

impl fmt::Display for BadMoves {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.text)?;
        match self.suggestions.first() {
            Some(nearest) => write!(f, ". Did you mean `{nearest}`?"),
            None => Ok(()),
        }
    }
}

impl std::error::Error for BadMoves {}

/// Compiles a text of moves. If its protocol's code is not loaded, plays no moves: the returned scenario only tells the
/// caller which protocol to load. For a puzzle, plays only the given moves.
pub fn read(text: &str, registry: &[ProtocolEntry]) -> Result<Scenario, BadMoves> {
    read_over(text, registry, None)
}

/// Like `read`, but takes from `base` the settings that a text cannot express, such as a program's source.
pub fn read_over(
    text: &str,
    registry: &[ProtocolEntry],
    base: Option<&Scenario>,
) -> Result<Scenario, BadMoves> {
    at_once(read_with_pauses(text, registry, base, NO_PAUSE))
}

/// Like `read_over`, but pauses between the moves.
pub async fn read_with_pauses(
    text: &str,
    registry: &[ProtocolEntry],
    base: Option<&Scenario>,
    pause: Pause<'_>,
) -> Result<Scenario, BadMoves> {
    match Lines::of(text, registry)?.is_puzzle {
        true => Puzzle::read(text)?.start(registry),
        false => read_demo(text, registry, base, pause).await,
    }
}

/// Like `read_with_pauses`, for a text that has no goal.
async fn read_demo(
    text: &str,
    registry: &[ProtocolEntry],
    base: Option<&Scenario>,
    pause: Pause<'_>,
) -> Result<Scenario, BadMoves> {
    let lines = Lines::of(text, registry)?;
    let (first, head) = lines.head;
    let (entry, scenario) =
        first_line::read(head, registry, base).map_err(|why| BadMoves::new(first, why))?;
    if !entry.carried(&scenario.params).is_loaded {
        return Ok(scenario);
    }
    if example::is_named_in(head) {
        return example::narrated(entry, scenario, lines);
    }

    let numbers: Vec<usize> = [lines.head].iter().chain(&lines.moves).map(|it| it.0).collect();
    let statements: Vec<&str> = lines.moves.iter().map(|it| it.1).collect();
    let mut player = compile::play(entry, &scenario, &statements, pause)
        .await
        .map_err(|stuck| BadMoves::new(numbers[stuck.number], stuck.why))?;
    Ok(player.scenario_with(lines.remarks, &numbers))
}

/// The text of a run of moves.
pub fn write(scenario: &Scenario, entry: &ProtocolEntry) -> Result<String, String> {
    let mut text = paragraphs_of(scenario, entry, !scenario.remarks.is_empty())?.concat();
    if plain_entries(scenario) > 0 {
        text += "# This text lacks the edits that are no moves. Changing it removes them.\n";
    }
    Ok(text)
}

/// The text of a run of moves in parts: its beginning, and then each move of the record with the notes and questions
/// below it. Further notes can be added to any part.
pub fn paragraphs(scenario: &Scenario, entry: &ProtocolEntry) -> Result<Vec<String>, String> {
    paragraphs_of(scenario, entry, true)
}

fn paragraphs_of(
    scenario: &Scenario,
    entry: &ProtocolEntry,
    has_remarks: bool,
) -> Result<Vec<String>, String> {
    let language = Language { entry, scenario };
    let moves = language.recorded()?;
    let count = scenario.moves.as_ref().map_or(0, Vec::len);

    let version = (has_remarks && takes_any_text(entry)).then(|| format!("moves {VERSION}\n"));
    let mut parts = vec![version.unwrap_or_default() + &first_line::write(scenario, entry) + "\n"];
    for (index, one) in moves.iter().enumerate() {
        let (above, below) = one.remarks.split_at(one.remarks.partition_point(play::is_opening));
        parts[0].extend(above.iter().map(remark_line));
        // The boot has a line only if it is in the record.
        parts.extend((index >= moves.len() - count).then(|| language.line(one) + "\n"));
        let last = parts.len() - 1;
        parts[last].extend(below.iter().map(remark_line));
    }
    Ok(parts)
}

/// A title for each move of the record, for a reader who has no picture. Unlike the record's own, it tells the move's
/// reach and exceptions.
pub fn whole_titles(scenario: &Scenario, entry: &ProtocolEntry) -> Result<Vec<String>, String> {
    let language = Language { entry, scenario };
    let records = scenario.moves.as_deref().unwrap_or_default();
    let moves = language.recorded()?;
    let both = records.iter().zip(&moves[moves.len() - records.len()..]);
    Ok(both.map(|(record, one)| language.whole_title(one).unwrap_or_else(|| record.title.clone())).collect())
}

/// The words after `title:`, or else the line that names the protocol.
pub fn title_of(text: &str) -> String {
    let title = text::remark_of_each_line(text).flatten().find(|it| it.kind == RemarkKind::Title);
    title.map_or_else(|| Lines::of(text, &[]).map_or("", |lines| lines.head.1).to_owned(), |title| title.text)
}

/// The line of a text's `nth` move, counted from 1. For 0, the line of the protocol.
pub fn line_of_move(text: &str, registry: &[ProtocolEntry], nth: usize) -> Option<usize> {
    let Lines { head, moves, .. } = Lines::of(text, registry).ok()?;
    Some([head].iter().chain(&moves).nth(nth)?.0)
}

/// Plays the moves again with the scenario's settings, and removes the [`plain_entries`]. An error names the first
/// move that does not apply.
pub fn replay(scenario: &Scenario, entry: &ProtocolEntry) -> Result<Scenario, String> {
    let Edit { scenario, obstacle, .. } = Demo::of(scenario, entry)?.replay()?;
    obstacle.map_or(Ok(scenario), Err)
}

/// The script entries that belong to no move, such as a load or a pinned note.
pub fn other_entries(scenario: &Scenario) -> impl Iterator<Item = &Entry> {
    let played = scenario.moves.as_deref().unwrap_or_default();
    scenario.script.iter().filter(|entry| !played.iter().any(|it| it.entries.contains(&entry.id)))
}

/// The number of [`other_entries`] that a replay removes: all but the pinned notes.
pub fn plain_entries(scenario: &Scenario) -> usize {
    other_entries(scenario).filter(|entry| !setup::is_pinned_note(entry)).count()
}
