//! The order in which a question shows its choices.

use std::hash::Hasher;

use lightcone_sim::hash::PortableHasher;

use crate::lab::{Choice, Prediction};

impl Prediction {
    /// The choices in the order for a reader with this seed, each with its index in [`Prediction::choices`].
    pub fn shuffled(&self, seed: u32) -> Vec<(usize, &Choice)> {
        let mut choices: Vec<_> = self.choices.iter().enumerate().collect();
        if !self.is_ordered {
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
