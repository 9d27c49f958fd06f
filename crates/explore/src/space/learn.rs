//! Resolves cache misses. This is the only module in which the search runs a protocol's handlers.

use lightcone_sim::exploration::explored::LINEARIZABLE;
use lightcone_sim::exploration::single_step::Answers;

use super::StateSpace;
use super::batch::CacheMiss;
use crate::model::{Step, StepEffects};
use crate::tables::{Input, LOST, Transition, WAITS};

impl StateSpace {
    pub fn learn(&mut self, missing: &mut Vec<CacheMiss>) {
        for missing in missing.drain(..) {
            match missing {
                CacheMiss::Step { index, local, input } => {
                    self.step(index, local, input);
                }
                CacheMiss::History { history, local } => self.learn_history(history, local),
                CacheMiss::Explanations { history, by } => self.learn_seen(history, by),
                CacheMiss::Lies { message } => self.learn_lies(message),
                CacheMiss::Arrival { to, local, message } => self.learn_arrival(to, local, message),
            }
        }
    }

    /// Returns the number of a step's first outcome, or `WAITS` or `LOST`. Runs the step if it is not cached.
    pub(super) fn step(&mut self, index: usize, local: u32, input: Input) -> u32 {
        if let Some(first) = self.tables.find(local, input) {
            return first;
        }
        let first = match input {
            Input::Message(envelope) if !self.model.takes(index, local, envelope) => WAITS,
            Input::Message(_) if !self.tables.about(local).is_up => LOST,
            _ => {
                let first = self.tables.outcomes();
                match input {
                    Input::Crash | Input::Amnesia | Input::Tick => {
                        let local = self.model.befall(&mut self.tables, index, local, input);
                        let outcome = Transition::new(local, 0, None);
                        self.tables.keep_outcome(outcome, Vec::new(), &[], Vec::new());
                    }
                    _ => self.work_out(index, local, input),
                }
                self.tables.end_step();
                let waits = matches!(input, Input::Message(_)) && self.rules.idle_waits;
                if waits && self.is_idle(local, first) { WAITS } else { first }
            }
        };
        self.tables.keep_step(local, input, first);
        first
    }

    fn is_idle(&self, local: u32, first: u32) -> bool {
        let mut outcomes = first..self.tables.outcomes();
        outcomes
            .all(|number| self.tables.outcome(number).local == local && self.tables.sends(number).is_empty())
    }

    /// Runs a step for every combination of nondeterministic choices and crash points.
    fn work_out(&mut self, index: usize, local: u32, input: Input) {
        let is_judged = self.is_judged();
        let whole = Step { index, local, input, crash_after: None, is_judged };
        let mut answers = Some(Answers::default());
        while let Some(given) = answers {
            let (done, effects) = self.take(whole, given);
            answers = done.following();
            if self.rules.budgets.inside > 0 {
                for after in 0..effects {
                    self.take(Step { crash_after: Some(after), ..whole }, done.again());
                }
            }
        }
    }

    /// Runs a step once and stores its outcome. Returns the choices made, and the number of effects that the step has
    /// without a crash.
    fn take(&mut self, step: Step, answers: Answers) -> (Answers, u32) {
        let StepEffects { local, sends, replies, returned, answers, effects_in_all } =
            self.model.step(&mut self.tables, step, answers);
        // Saturating is safe, since no step has that many effects.
        let crash_after = step.crash_after.map(|after| u16::try_from(after).unwrap_or(u16::MAX));
        let outcome = Transition::new(local, replies, crash_after);
        self.tables.keep_outcome(outcome, sends, answers.given(), returned);
        (answers, effects_in_all)
    }

    pub(super) fn is_judged(&self) -> bool {
        self.rules.traits.has_object && self.tables.watched.is_only(LINEARIZABLE)
    }

    pub(super) fn takes(&self, index: usize, local: u32, envelope: u32) -> bool {
        match self.tables.find(local, Input::Message(envelope)) {
            Some(first) => first != WAITS,
            None => self.model.takes(index, local, envelope),
        }
    }

    fn learn_history(&mut self, history: u32, local: u32) {
        if self.history_with(history, local).is_some() {
            return;
        }
        let before = &self.history[history as usize];
        let (mut milestones, orders) = (before.milestones.clone(), before.orders);
        milestones.extend(self.tables.reached(local));
        milestones.sort_unstable();
        milestones.dedup();
        let number = self.history_number(milestones, orders);
        self.history_memo.put(u64::from(history) << 32 | u64::from(local), number);
    }

    fn learn_lies(&mut self, message: u32) {
        if self.tables.lies(message).is_none() {
            let lies = self.model.lies(message);
            let lies = lies
                .filter_map(|(name, value)| self.model.lie(&mut self.tables, message, name, value))
                .collect();
            self.tables.keep_lies(message, lies);
        }
    }

    fn learn_arrival(&mut self, to: usize, local: u32, message: u32) {
        if self.may_arrive(local, message).is_none() {
            let may = self.model.may_arrive(to, local, message);
            self.arrives_memo.put(u64::from(local) << 32 | u64::from(message), u32::from(may));
        }
    }
}
