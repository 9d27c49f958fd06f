//! The work budget of a check.

use crate::judge::Budget;

/// The budget is used up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Exhausted {
    Steps,
    Bytes,
}

/// How many words of sets of operations are scanned in the time that a step of a search takes.
const WORDS: u64 = 64;

/// Counts what is left of a budget.
pub(super) struct Meter {
    budget: Budget,
    words: u64,
}

impl Meter {
    pub fn new(budget: Budget) -> Meter {
        Meter { budget, words: budget.steps.saturating_mul(WORDS) }
    }

    /// Goes through some words.
    pub fn spend(&mut self, words: usize) -> Result<(), Exhausted> {
        self.words = self.words.checked_sub(words as u64).ok_or(Exhausted::Steps)?;
        Ok(())
    }

    /// Whether so much memory may be held at a time.
    pub fn hold(&self, bytes: usize) -> Result<(), Exhausted> {
        if bytes as u64 > self.budget.bytes { Err(Exhausted::Bytes) } else { Ok(()) }
    }

    /// The reason, in a clause.
    pub fn reason(&self, spent: Exhausted) -> String {
        match spent {
            Exhausted::Steps => format!("it takes more than {} steps to find out", self.budget.steps),
            Exhausted::Bytes => {
                format!("it takes more than {} bytes of memory to find out", self.budget.bytes)
            }
        }
    }
}
