//! Splits a lab into presentation beats, one per clicker press.
//!
//! A step starts with its prose. A prediction then takes two beats: the question with the future hidden, and the answer
//! with the run advanced. A task shows its goal, then a solution. An exercise is shown blank, then solved.

use crate::lab::Step;

/// The part of a step that one clicker press shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepBeat {
    /// The step's prose.
    Tell,
    Table,
    Ask,
    Answer,
    Goal,
    Solution,
}

impl Step {
    /// The step's beats in order. Never empty.
    pub fn beats(&self) -> Vec<StepBeat> {
        let asks = self.prediction.as_ref().map(|_| [StepBeat::Ask, StepBeat::Answer]);
        let task = self
            .task
            .as_ref()
            .map(|task| (StepBeat::Goal, (!task.solution.is_empty()).then_some(StepBeat::Solution)));
        let table = (!self.tables.is_empty()).then_some(StepBeat::Table);
        let tells = !self.prose.is_empty() || (asks.is_none() && task.is_none());
        let task = task.into_iter().flat_map(|(goal, solution)| [Some(goal), solution]).flatten();
        let (early, late) = if self.asks_before_tables() { (None, table) } else { (table, None) };
        let tells = tells.then_some(StepBeat::Tell).into_iter().chain(early);
        let key = self.exercise.map(|_| StepBeat::Answer);
        tells.chain(asks.into_iter().flatten()).chain(late).chain(task).chain(key).collect()
    }

    /// Whether the author has put the step's tables after its question. They then wait for the answer.
    pub fn asks_before_tables(&self) -> bool {
        self.prediction.as_ref().is_some_and(|question| question.reveals_tables)
    }

    /// Whether the step has a question that is still open at `beat`.
    pub fn is_asking_at(&self, beat: StepBeat) -> bool {
        let is_early_table = beat == StepBeat::Table && !self.asks_before_tables();
        self.prediction.is_some() && (is_early_table || matches!(beat, StepBeat::Tell | StepBeat::Ask))
    }
}
