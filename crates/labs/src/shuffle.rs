//! The order in which a question shows its choices.

use std::hash::Hasher;

use lightcone_sim::hash::PortableHasher;

use crate::lab::{Choice, Prediction};

impl Prediction {
    /// The choices in the order for a reader with this seed, each with its index in [`Prediction::choices`].
    pub fn shuffled(&self, seed: u32) -> Vec<(usize, &Choice)> {
        let mut choices: Vec<_> = self.choices.iter().enumerate().collect();
        if !self.outcome.keeps_choice_order {
            choices.sort_by_key(|(_, choice)| {
                let mut hasher = PortableHasher::default();
                hasher.write(format!("{seed}\n{}\n{}", self.question, choice.text).as_bytes());
                hasher.finish_all()
            });
        }
        choices
    }

    /// The fixed order that lectures and handouts share.
    pub fn for_audience(&self) -> Vec<(usize, &Choice)> {
        self.shuffled(0)
    }
}

/// The default for `ordered`. True if three or more choices form a rising or falling numeric scale, or one refers to
/// "the above".
pub(crate) fn look_ordered(choices: &[Choice]) -> bool {
    let first_number = |choice: &Choice| {
        let mut words = choice.text.split([' ', ':', ',', '=', '%']);
        words.find_map(|word| word.parse::<f64>().ok())
    };
    let numbers: Vec<f64> = choices.iter().map(first_number).collect::<Option<_>>().unwrap_or_default();
    let is_scale = numbers.is_sorted_by(|a, b| a < b) || numbers.is_sorted_by(|a, b| a > b);
    (numbers.len() > 2 && is_scale) || choices.iter().any(|choice| choice.text.contains("the above"))
}
