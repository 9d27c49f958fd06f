//! Draws the questions of a round, and records the reader's answers.

use lightcone_exercises::question::{case_of, cases};
use lightcone_labs::{Practice, Topic};
use lightcone_web::state::storage::Store;
use serde::{Deserialize, Serialize};

use crate::reader::drill::Drill;
use crate::reader::mastery::{Level, Mastery, SKETCH};

const MIXED_QUESTIONS: usize = 10;
/// The number of random seeds to choose from for each case. The limit keeps the seed in a question's URL short.
const SEEDS_PER_CASE: u64 = 10_000;

type Case = (Practice, &'static str);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Round {
    pub items: Vec<Item>,
    /// The index of the open question. It equals the number of items once the round is over.
    pub place: usize,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Item {
    /// The exercise's name.
    name: String,
    pub drill: Drill,
    /// The result of the first check. `None` if the question is skipped or still ahead.
    pub is_right: Option<bool>,
}

/// The first field is the index of the question.
pub enum RoundAction {
    Save(usize, Drill),
    Mark(usize, bool),
    Leave(usize),
}

impl Item {
    pub fn practice(&self) -> Option<Practice> {
        Practice::named(&self.name, None).ok()
    }
}

impl Round {
    /// Ten questions. Cases that are not mastered come first, and the topics take turns. A case recurs only if the
    /// topics have fewer than ten.
    pub fn mixed(topics: &[Practice], mastery: &Mastery, chance: &mut impl FnMut() -> u64) -> Round {
        let mut ranked = Vec::new();
        for &practice in topics {
            let mut cases = levels(practice, mastery);
            cases.sort_by_cached_key(|&(_, level)| (level, chance()));
            for (turn, (case, level)) in cases.into_iter().enumerate() {
                ranked.push(((level == Level::Mastered, turn, chance()), (practice, case)));
            }
        }
        ranked.sort_by_key(|&(rank, _)| rank);

        Round::of(ranked.iter().map(|&(_, case)| case).cycle().take(MIXED_QUESTIONS).collect(), chance)
    }

    /// One fresh question for each missed case.
    pub fn of_misses(mastery: &Mastery, chance: &mut impl FnMut() -> u64) -> Round {
        let missed = |practice| {
            let cases = levels(practice, mastery).into_iter();
            cases.filter_map(move |(case, level)| (level == Level::Missed).then_some((practice, case)))
        };
        Round::of(Practice::all().flat_map(missed).collect(), chance)
    }

    fn of(mut cases: Vec<Case>, chance: &mut impl FnMut() -> u64) -> Round {
        cases.sort_by_cached_key(|_| chance());

        let item = |(practice, case): Case| {
            let seed = match practice.topic() {
                Some(topic) => seed_among(topic, chance(), |it| it == case)?,
                None => chance() as u32,
            };
            let drill = Drill { seed, ..Drill::default() };
            Some(Item { name: practice.name().to_owned(), drill, is_right: None })
        };
        Round { items: cases.into_iter().filter_map(item).collect(), place: 0 }
    }

    /// The reader's last round.
    pub fn recall() -> Option<Round> {
        Round::read(&Store::Round.get()?)
    }

    /// Rejects a round with a topic that this release lacks.
    pub fn read(json: &str) -> Option<Round> {
        let round: Round = serde_json::from_str(json).ok()?;
        round.items.iter().all(|item| item.practice().is_some()).then_some(round)
    }

    /// Returns whether the browser has stored the round.
    pub fn keep(&self) -> bool {
        serde_json::to_string(self).is_ok_and(|json| Store::Round.set(&json))
    }

    /// Applies an action to the stored round, unless another tab has replaced `self` with a new one.
    pub fn change(&self, action: RoundAction) {
        let Some(stored) = Round::recall().filter(|stored| stored.has_questions_of(self)) else { return };
        let changed = stored.clone().after(action);
        if changed != stored {
            changed.keep();
        }
    }

    fn after(mut self, action: RoundAction) -> Round {
        match action {
            RoundAction::Save(index, drill) => {
                let stored = &mut self.items[index].drill;
                if drill.changed_ms >= stored.changed_ms {
                    *stored = drill.replacing(stored);
                }
            }
            RoundAction::Mark(index, is_right) => {
                self.items[index].is_right.get_or_insert(is_right);
            }
            RoundAction::Leave(index) => self.place = self.place.max(index + 1),
        }
        self
    }

    fn has_questions_of(&self, other: &Round) -> bool {
        let question = |item: &Item| (item.name.clone(), item.drill.seed);
        self.items.iter().map(question).eq(other.items.iter().map(question))
    }

    /// Whether `self` takes the place of `ours`: it is further in the same questions, or it is open and `ours` is over.
    pub fn is_ahead_of(&self, ours: &Round) -> bool {
        if self.has_questions_of(ours) {
            return self.place > ours.place;
        }
        self.position().is_some() && ours.position().is_none()
    }

    /// `3 of 10`, or `None` once the round is over.
    pub fn position(&self) -> Option<String> {
        (self.place < self.items.len()).then(|| format!("{} of {}", self.place + 1, self.items.len()))
    }

    pub fn count(&self, is_right: Option<bool>) -> usize {
        self.items.iter().filter(|item| item.is_right == is_right).count()
    }

    /// The topics with a wrong or skipped question, each with its right answers and its questions.
    pub fn weak_topics(&self) -> Vec<(Practice, usize, usize)> {
        let score = |practice: Practice| {
            let items = self.items.iter().filter(|item| item.name == practice.name());
            let right = items.clone().filter(|item| item.is_right == Some(true)).count();
            (practice, right, items.count())
        };
        Practice::all().map(score).filter(|&(_, right, asked)| right < asked).collect()
    }
}

/// The reader's level in each distinct case of the exercise.
pub fn levels(practice: Practice, mastery: &Mastery) -> Vec<(&'static str, Level)> {
    let names = practice.topic().map_or(vec![SKETCH], cases);
    let distinct = names.iter().enumerate().filter(|(index, name)| !names[..*index].contains(name));
    distinct.map(|(_, &name)| (name, mastery.level(practice, name))).collect()
}

/// A seed of one of the wanted cases. `chance` is a random number.
pub fn seed_among(topic: Topic, chance: u64, is_wanted: impl Fn(&str) -> bool) -> Option<u32> {
    let count = cases(topic).len() as u64;
    let first = (1 + chance % SEEDS_PER_CASE) * count + 1;
    (first..first + count).find(|&seed| case_of(topic, seed).is_some_and(&is_wanted)).map(|seed| seed as u32)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn dice(mut state: u64) -> impl FnMut() -> u64 {
        move || {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            state >> 44
        }
    }

    fn named(name: &str) -> Practice {
        Practice::named(name, None).unwrap()
    }

    /// Stored mastery in which each of these cases needs `owed` right answers.
    fn mastery(cases: &[(&str, &str, u8)]) -> Mastery {
        let record = |(name, case, owed): &(&str, &str, u8)| {
            (format!("{name} {case}"), serde_json::json!({ "changed_ms": 1, "owed": owed }))
        };
        serde_json::from_value(cases.iter().map(record).collect()).unwrap()
    }

    fn cases_of(name: &str) -> Vec<&'static str> {
        levels(named(name), &Mastery::default()).into_iter().map(|(case, _)| case).collect()
    }

    fn asked(round: &Round) -> BTreeSet<(&str, &'static str)> {
        let case = |item: &Item| {
            let topic = item.practice().unwrap().topic();
            topic.map_or(SKETCH, |topic| case_of(topic, item.drill.seed.into()).unwrap())
        };
        round.items.iter().map(|item| (item.name.as_str(), case(item))).collect()
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn ten_questions_cover_the_chosen_topics_and_repeat_a_case_only_if_they_must() {
        let names = ["2pc-vote", "cut", "raft-vote"];
        for seed in 0..20 {
            let round = Round::mixed(&names.map(named), &Mastery::default(), &mut dice(seed));
            let cases = asked(&round);
            assert_eq!((round.items.len(), cases.len()), (10, 10));
            assert_eq!(cases.iter().map(|it| it.0).collect::<BTreeSet<_>>(), names.into());
        }

        let cuts = Round::mixed(&[named("cut")], &Mastery::default(), &mut dice(1));
        assert_eq!(cuts.items.iter().map(|item| item.drill.seed).collect::<BTreeSet<_>>().len(), 10);
        assert!(Round::mixed(&[], &Mastery::default(), &mut dice(1)).items.is_empty());
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn mastered_cases_only_fill_up_a_round() {
        let mastered: Vec<_> = cases_of("raft-vote").into_iter().map(|case| ("raft-vote", case, 0)).collect();
        for seed in 0..20 {
            let topics = ["raft-vote", "2pc-vote"].map(named);
            let round = Round::mixed(&topics, &mastery(&mastered), &mut dice(seed));
            let cases = asked(&round);
            assert!(cases_of("2pc-vote").into_iter().all(|case| cases.contains(&("2pc-vote", case))));
        }
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn the_round_of_misses_asks_each_missed_case_once() {
        let votes = cases_of("raft-vote");
        let mastery = mastery(&[("raft-vote", votes[1], 0), ("raft-vote", votes[2], 2), ("cut", SKETCH, 1)]);
        let round = Round::of_misses(&mastery, &mut dice(1));
        assert_eq!(asked(&round), [("raft-vote", votes[2]), ("cut", SKETCH)].into());
        assert_eq!(round.items.len(), mastery.misses());
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn the_score_counts_first_answers_and_a_stored_round_resumes() {
        use RoundAction::{Leave, Mark};

        let start = Round::mixed(&[named("cut")], &Mastery::default(), &mut dice(1));
        let actions = [Mark(0, false), Mark(0, true), Leave(0), Leave(0), Mark(1, true), Leave(1), Leave(0)];
        let round = actions.into_iter().fold(start, Round::after);
        assert_eq!(round.position().unwrap(), "3 of 10");
        assert_eq!(round.weak_topics(), [(named("cut"), 1, 10)]);

        let json = serde_json::to_string(&round).unwrap();
        assert_eq!(Round::read(&json).as_ref(), Some(&round));
        assert_eq!(Round::read(&json.replace("cut", "a-later-topic")), None);
    }
}
