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
//! be played again in another run. `model.rs` defines a move, `text` reads and writes it, `play` compiles it to script
//! entries, and `gesture.rs` makes one from a click. The scenario keeps a [record](lightcone_sim::scenario::moves).

mod gesture;
mod model;
mod play;
mod setup;
mod text;

use std::fmt;

use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::Scenario;

pub use self::gesture::{Demo, Edit, Gesture, under_way};
pub use self::model::Fate;
use self::play::Player;
pub use self::setup::{has_random_delays, tidy, with_random_delays};
pub use self::text::is_moves;
use self::text::{Language, Lines};

/// An error in a text of moves.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BadMoves {
    /// The line number, counted from 1.
    pub line: usize,
    pub text: String,
}

impl fmt::Display for BadMoves {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.text)
    }
}

impl std::error::Error for BadMoves {}

/// Compiles a text of moves. If its protocol's code is not loaded, plays no moves: the returned scenario only tells the
/// caller which protocol to load.
pub fn read(text: &str, registry: &[ProtocolEntry]) -> Result<Scenario, BadMoves> {
    read_over(text, registry, None)
}

/// Like `read`, but takes from `base` the settings that a text cannot express, such as a program's source.
pub fn read_over(
    text: &str,
    registry: &[ProtocolEntry],
    base: Option<&Scenario>,
) -> Result<Scenario, BadMoves> {
    let Lines { head: (first, head), moves: lines } = Lines::of(text)?;
    let (entry, scenario) =
        setup::read(head, registry, base).map_err(|text| BadMoves { line: first, text })?;
    if !entry.carried(&scenario.params).is_loaded() {
        return Ok(scenario);
    }

    let language = Language { entry, scenario: &scenario };
    let mut moves = Vec::new();
    let mut numbers = Vec::new();
    for (line, words) in lines {
        moves.extend(language.moves(words).map_err(|text| BadMoves { line, text })?);
        numbers.resize(moves.len(), line);
    }

    let player = Player::play(entry, scenario, &moves, 0).map_err(|stuck| BadMoves {
        line: stuck.place.map_or(first, |place| numbers[place]),
        text: stuck.why,
    })?;
    Ok(player.scenario())
}

/// The text of a run of moves.
pub fn write(scenario: &Scenario, entry: &ProtocolEntry) -> Result<String, String> {
    let language = Language { entry, scenario };
    let lines = language.recorded()?.iter().map(|one| language.line(one) + "\n").collect::<String>();
    let mut text = format!("{}\n{lines}", setup::write(scenario, entry));

    if !setup::is_all_written(scenario, entry) {
        text += "# This text lacks some settings of the network, the clocks or the names.\n";
    }
    if plain_entries(scenario) > 0 {
        text += "# This text lacks the edits that are no moves. Changing it removes them.\n";
    }
    Ok(text)
}

/// Plays the moves again with the scenario's settings, and removes all other script entries. An error names the first
/// move that does not apply.
pub fn replay(scenario: &Scenario, entry: &ProtocolEntry) -> Result<Scenario, String> {
    let Edit { scenario, obstacle, .. } = Demo::of(scenario, entry)?.replay()?;
    obstacle.map_or(Ok(scenario), Err)
}

/// The number of script entries that belong to no move.
pub fn plain_entries(scenario: &Scenario) -> usize {
    let played = scenario.played_moves().ok().flatten().unwrap_or_default();
    scenario.script.iter().filter(|entry| !played.iter().any(|it| it.entries.contains(&entry.id))).count()
}
