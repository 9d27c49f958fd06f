//! The work budget of a check.

use crate::judge::Budget;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Exhausted {
    Steps,
    Bytes,
}

/// Scanning this many bit-set words counts as one search step.
const WORDS_PER_STEP: u64 = 64;

pub(super) struct Meter {
    budget: Budget,
    words: u64,
}

impl Meter {
    pub fn new(budget: Budget) -> Meter {
        Meter { budget, words: budget.steps.saturating_mul(WORDS_PER_STEP) }
    }

    pub fn spend(&mut self, words: usize) -> Result<(), Exhausted> {
        self.words = self.words.checked_sub(words as u64).ok_or(Exhausted::Steps)?;
        Ok(())
    }

    pub fn hold(&self, bytes: usize) -> Result<(), Exhausted> {
        if bytes as u64 > self.budget.bytes { Err(Exhausted::Bytes) } else { Ok(()) }
    }

    pub fn reason(&self, spent: Exhausted) -> String {
        match spent {
            Exhausted::Steps => format!("it takes more than {} steps to find out", self.budget.steps),
            Exhausted::Bytes => {
                format!("it takes more than {} bytes of memory to find out", self.budget.bytes)
            }
        }
    }
}
