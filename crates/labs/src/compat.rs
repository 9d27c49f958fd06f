//! Aliases from earlier releases, kept for compatibility. Lightcone itself does not use them.

pub use crate::{AnswerView as Outcome, CellQuery as Asks, CheckReport as Checked, NewTerms as Explained};
use crate::{Lab, Scenes};

impl Scenes<'_> {
    /// The same as [`Scenes::link_subjects`].
    pub fn phrase(&self, step: usize, subjects: &[String]) -> Vec<String> {
        self.link_subjects(step, subjects)
    }
}

impl Lab {
    /// Moves a `(step, beat)` position by `by` beats, stopping at the lab's first or last beat.
    pub fn beat_after(&self, (step, beat): (usize, usize), by: isize) -> (usize, usize) {
        let all: Vec<(usize, usize)> = self
            .steps
            .iter()
            .enumerate()
            .flat_map(|(step, of)| (0..of.beats().len()).map(move |beat| (step, beat)))
            .collect();
        let here = all.iter().position(|&place| place == (step, beat)).unwrap_or(0);
        let there = here.saturating_add_signed(by).min(all.len().saturating_sub(1));
        all.get(there).copied().unwrap_or_default()
    }
}
