//! The cases of each exercise that the reader has mastered or got wrong. A *case* is one kind of question within an
//! exercise (`docs/contributing/practice-cases.md`).

use std::collections::BTreeMap;

use lightcone_labs::Practice;
use serde::{Deserialize, Serialize};

/// The name of the case for exercises on a random diagram, which have only one.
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

/// A record for each case tried. The key is the exercise's name, a space, and the case's name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mastery(BTreeMap<String, Record>);

/// The reader's standing in one case. When progress is merged, the record that changed later wins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Record {
    changed_ms: u64,
    /// The number of right answers still needed to master the case.
    owed: u8,
}

/// The result of the reader's first press of *Check* on one question.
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
