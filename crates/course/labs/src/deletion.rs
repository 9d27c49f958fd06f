//! Recognises a run that reaches a task's goal only because the reader has deleted the lab's own fault or call.

use lightcone_sim::scenario::{Entry, Target};
use lightcone_sim::{ProtocolEntry, Scenario};

use crate::judge::{Judge, end};
use crate::lab::Task;
use crate::runs::Runs;

impl Judge<'_> {
    /// Whether the reader's deletions reach the goal by themselves, and their other changes do not.
    pub fn rests_on_deletion(&self, task: &Task, registry: &[ProtocolEntry]) -> bool {
        let made = self.session.scenario();
        // An entry does not count as deleted if the reader has moved it to another time within the run, or has replaced
        // it with another entry about the same message.
        let replaces = |own: &Entry, given: &Entry| match given.action.target() {
            message @ Target::Message(_) => own.action.target() == message,
            _ => own.action == given.action && own.at < made.until,
        };
        let is_kept =
            |given: &Entry| made.script.contains(given) || self.added().any(|own| replaces(own, given));

        let (kept, deleted): (Vec<Entry>, Vec<Entry>) = self.given.iter().cloned().partition(is_kept);
        // The author's `solution` can only add entries. So a task that has no solution may be meant to be solved by a
        // deletion.
        if deleted.is_empty() || task.solution.is_empty() {
            return false;
        }

        let mut restored = made.clone();
        for entry in deleted {
            restored.push(entry.at, entry.action);
        }
        let mut not_own = self.given.to_vec();
        not_own.extend(restored.script.iter().filter(|entry| !made.script.contains(entry)).cloned());

        let solves = |scenario: &Scenario| {
            let run = Runs::new(registry).of(scenario);
            run.is_ok_and(|run| Judge::new(&*run, &not_own).holds(&task.when, end(&*run)))
        };
        solves(&Scenario { script: kept, ..made.clone() }) && !solves(&restored)
    }
}
