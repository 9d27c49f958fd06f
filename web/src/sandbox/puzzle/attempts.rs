//! The reader's last attempt and best solution for each puzzle, in the browser's storage.
//!
//! Each change is applied to the stored copy, which another tab may have changed.

use std::collections::BTreeMap;

use lightcone_exercises::puzzle::{Puzzle, Verdict, former_key, key};
use serde::{Deserialize, Serialize};

use crate::state::persistence;
use crate::state::storage::Store;

/// By [`lightcone_exercises::puzzle::key`].
pub type Attempts = BTreeMap<String, Attempt>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Attempt {
    /// The moves that were last on the board, as text.
    pub last: String,
    /// The number of moves in the shortest solution, and its text.
    pub best: Option<(usize, String)>,
}

impl Attempt {
    pub fn of(verdict: &Verdict) -> Attempt {
        let best = verdict.solved_at.map(|_| (verdict.count, verdict.moves.clone()));
        Attempt { last: verdict.moves.clone(), best }
    }

    /// The moves that count for homework.
    pub fn handed_in(&self) -> Option<&str> {
        Some(self.best.as_ref().map_or(&self.last, |(_, moves)| moves).as_str()).filter(|it| !it.is_empty())
    }

    fn keep_shorter(&mut self, other: &Attempt) {
        self.best = self.best.take().into_iter().chain(other.best.clone()).min_by_key(|(count, _)| *count);
    }
}

pub fn recall() -> Attempts {
    Store::Puzzles.get().and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
}

/// Returns whether the browser has stored the change.
fn store(mut all: Attempts) -> bool {
    all.retain(|_, attempt| *attempt != Attempt::default());
    if all.is_empty() {
        Store::Puzzles.remove();
        return true;
    }

    persistence::ask();
    serde_json::to_string(&all).is_ok_and(|text| Store::Puzzles.set(&text))
}

/// Replaces a puzzle's last attempt. Returns whether the browser has stored it.
pub(super) fn record(key: &str, mut attempt: Attempt) -> bool {
    let mut all = recall();
    if let Some(mut earlier) = all.remove(key) {
        earlier.keep_shorter(&attempt);
        attempt.best = earlier.best;
    }
    all.insert(key.to_owned(), attempt);
    store(all)
}

/// Adds the attempts of a file. The shorter solution wins, and this browser's last attempt stays. Returns whether the
/// browser has stored them.
pub fn merge(other: &Attempts) -> bool {
    let mut all = recall();
    for (key, theirs) in other {
        all.entry(key.clone()).or_insert_with(|| theirs.clone()).keep_shorter(theirs);
    }
    store(all)
}

/// Copies the attempt that an earlier release stored under the puzzle's former key.
pub fn migrate(puzzle: &Puzzle) {
    let (former, present) = (former_key(puzzle), key(puzzle));
    if former != present
        && let Some(attempt) = recall().remove(&former)
    {
        merge(&Attempts::from([(present, attempt)]));
    }
}
