//! The cases of each exercise that the reader has mastered or got wrong. A *case* is one kind of question within an
//! exercise (`docs/contributing/practice-cases.md`).

use std::collections::BTreeMap;

use lightcone_exercises::question::Question;
use lightcone_exercises::{Exercise, Form};
use lightcone_labs::Practice;
use serde::{Deserialize, Serialize};

/// The name of the case for exercises on a random diagram, which have only one.
pub const SKETCH: &str = "A fresh diagram";

/// The number of right answers in a row that make up for a miss. One is not enough: it might merely repeat the
/// feedback.
const TO_MAKE_UP: u8 = 2;

/// Guessing masters a case at most once in this many tries.
const ODDS_AGAINST_LUCK: u32 = 8;

/// In the order in which a round asks a topic's cases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    Missed,
    /// Right so far, but too seldom to rule out luck.
    Begun,
    Untried,
    Mastered,
}

/// A record for each case tried. The key is the exercise's name, a space, and the case's name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mastery(BTreeMap<String, Record>);

/// The reader's standing in one case. Between tabs, the record that changed later wins. From a file, the better one does.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Record {
    changed_ms: u64,
    /// The number of right answers still needed to make up for a miss.
    owed: u8,
    /// The number of right answers still needed to rule out luck. Progress stored without this field needs none, so its
    /// mastered cases stay mastered.
    #[serde(default, skip_serializing_if = "is_zero")]
    unproven: u8,
}

fn is_zero(count: &u8) -> bool {
    *count == 0
}

/// The number of right answers in a row that rule out luck.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Streak(u8);

impl Streak {
    pub fn of_question(question: &Question) -> Streak {
        Streak::of(question.parts.iter().map(|part| match part.choices.len() as u32 {
            0 => u32::MAX,
            count if part.takes_several => 2_u32.saturating_pow(count) - 1,
            count => count,
        }))
    }

    pub fn of_exercise(exercise: &Exercise) -> Streak {
        Streak::of(exercise.blanks.iter().map(|blank| if blank.form == Form::YesNo { 2 } else { u32::MAX }))
    }

    /// Takes the number of possible answers to each part, with `u32::MAX` for a typed one.
    fn of(parts: impl IntoIterator<Item = u32>) -> Streak {
        let answers = parts.into_iter().fold(1, u32::saturating_mul).max(2);
        Streak((ODDS_AGAINST_LUCK - 1).ilog(answers) as u8 + 1)
    }
}

/// The result of the reader's first press of *Check* on one question.
#[derive(Clone, Copy, Debug)]
pub struct Attempt {
    pub practice: Practice,
    pub case: &'static str,
    pub is_right: bool,
    pub streak: Streak,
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
            Some(Record { owed: 0, unproven: 0, .. }) => Level::Mastered,
            Some(Record { owed: 0, .. }) => Level::Begun,
            Some(_) => Level::Missed,
        }
    }

    /// The number of right answers in a row that a tried case still needs.
    pub fn lacking(&self, practice: Practice, case: &str) -> u8 {
        self.0.get(&key(practice, case)).map_or(0, |record| record.owed.max(record.unproven))
    }

    /// The number of missed cases in all exercises.
    pub fn misses(&self) -> usize {
        self.0.values().filter(|record| record.owed > 0).count()
    }

    pub(super) fn record(&mut self, Attempt { practice, case, is_right, streak, at_ms }: Attempt) {
        let untried = Record { unproven: streak.0, ..Record::default() };
        let record = self.0.entry(key(practice, case)).or_insert(untried);
        record.owed = if is_right { record.owed.saturating_sub(1) } else { TO_MAKE_UP };
        record.unproven = if is_right { record.unproven.saturating_sub(1) } else { streak.0 };
        record.changed_ms = record.changed_ms.saturating_add(1).max(at_ms);
    }

    /// Keeps the better record of each case. Returns the number of cases in which the two differ.
    pub(super) fn keep_better(&mut self, other: &Mastery) -> usize {
        let lack = |record: Record| (record.owed, record.unproven);
        let mut differences = 0;
        for (key, &theirs) in &other.0 {
            let ours = self.0.entry(key.clone()).or_insert(theirs);
            if lack(*ours) != lack(theirs) {
                // The result must be the latest, or another tab would merge the worse record back in.
                let changed_ms = ours.changed_ms.max(theirs.changed_ms).saturating_add(1);
                *ours = Record { changed_ms, ..if lack(theirs) < lack(*ours) { theirs } else { *ours } };
                differences += 1;
            }
        }
        differences
    }

    pub(super) fn merge(&mut self, other: &Mastery) {
        for (key, &theirs) in &other.0 {
            let ours = self.0.entry(key.clone()).or_default();
            *ours = theirs.max(*ours);
        }
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::Level::{Begun, Mastered, Missed};
    use super::*;

    fn named(name: &str) -> Practice {
        Practice::named(name, None).unwrap()
    }

    /// The level after each answer.
    fn levels<const N: usize>(mut mastery: Mastery, name: &str, answers: [bool; N]) -> [Level; N] {
        let practice = named(name);
        let streak = Streak::of_exercise(&Exercise::sample(practice));
        answers.map(|is_right| {
            mastery.record(Attempt { practice, case: SKETCH, is_right, streak, at_ms: 1 });
            mastery.level(practice, SKETCH)
        })
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn fewer_possible_answers_need_a_longer_streak() {
        let parts: [&[u32]; 6] = [&[2], &[3], &[2, 2], &[7], &[2, 4], &[2, u32::MAX]];
        assert_eq!(parts.map(|it| Streak::of(it.iter().copied()).0), [3, 2, 2, 2, 1, 1]);
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_yes_or_no_needs_three_right_answers_in_a_row_and_typed_clocks_one() {
        assert_eq!(levels(Mastery::default(), "cut", [true; 3]), [Begun, Begun, Mastered]);
        assert_eq!(
            levels(Mastery::default(), "cut", [true, true, false, true, true, true]),
            [Begun, Begun, Missed, Missed, Begun, Mastered]
        );
        assert_eq!(
            levels(Mastery::default(), "vector", [true, false, true, true]),
            [Mastered, Missed, Missed, Mastered]
        );
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn an_import_keeps_the_better_record_and_another_tab_does_not_undo_that() {
        let record = |changed_ms, owed| {
            Mastery([(key(named("cut"), SKETCH), Record { changed_ms, owed, unproven: 0 })].into())
        };
        let (mastered, missed) = (record(5, 0), record(9, 2));
        for (mut ours, theirs) in [(missed.clone(), &mastered), (mastered.clone(), &missed)] {
            assert_eq!(ours.keep_better(theirs), 1);
            ours.merge(&missed);
            assert_eq!(ours.level(named("cut"), SKETCH), Mastered);
        }
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_case_that_an_earlier_release_mastered_stays_mastered() {
        let released = r#"{"cut A fresh diagram":{"changed_ms":5,"owed":0},"vector A fresh diagram":{"changed_ms":6,"owed":1}}"#;
        let mastery: Mastery = serde_json::from_str(released).unwrap();
        assert_eq!(serde_json::to_string(&mastery).unwrap(), released);
        assert_eq!((mastery.level(named("cut"), SKETCH), mastery.misses()), (Mastered, 1));
        assert_eq!(levels(mastery, "cut", [true]), [Mastered]);
    }
}
