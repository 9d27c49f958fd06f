//! The cases of each exercise that the reader has mastered or missed.

use std::collections::BTreeMap;

use lightcone_labs::Practice;
use serde::{Deserialize, Serialize};

/// The only case of an exercise on a sketch.
pub const SKETCH: &str = "A fresh diagram";

/// The number of right answers in a row that make up for a miss. One is not enough: it might merely repeat the
/// feedback.
const TO_MAKE_UP: u8 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    Missed,
    Untried,
    Mastered,
}

/// By the exercise's name and the case's name, with a space between them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mastery(BTreeMap<String, Record>);

/// A merge keeps the later record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Record {
    changed_ms: u64,
    /// The right answers still needed.
    owed: u8,
}

/// The first check of one question.
#[derive(Clone, Copy, Debug)]
pub struct Attempt {
    pub practice: Practice,
    pub case: &'static str,
    pub is_right: bool,
    pub at_ms: u64,
}

fn key(practice: Practice, case: &str) -> String {
    format!("{} {case}", practice.name())
}

impl Mastery {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn level(&self, practice: Practice, case: &str) -> Level {
        match self.0.get(&key(practice, case)) {
            None => Level::Untried,
            Some(Record { owed: 0, .. }) => Level::Mastered,
            Some(_) => Level::Missed,
        }
    }

    /// The number of missed cases.
    pub fn missed(&self, practice: Practice) -> usize {
        let prefix = key(practice, "");
        self.0.iter().filter(|(key, record)| key.starts_with(&prefix) && record.owed > 0).count()
    }

    pub(super) fn record(&mut self, Attempt { practice, case, is_right, at_ms }: Attempt) {
        let record = self.0.entry(key(practice, case)).or_default();
        record.owed = if is_right { record.owed.saturating_sub(1) } else { TO_MAKE_UP };
        record.changed_ms = record.changed_ms.saturating_add(1).max(at_ms);
    }

    pub(super) fn merge(&mut self, other: &Mastery) {
        for (key, &theirs) in &other.0 {
            let ours = self.0.entry(key.clone()).or_default();
            *ours = theirs.max(*ours);
        }
    }
}
