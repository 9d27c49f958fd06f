//! Undo and redo: earlier and later scenarios, with the playhead where it was.

use std::rc::Rc;

use lightcone_sim::Scenario;
use lightcone_sim::order::Key;

use crate::doc::{Editing, OpenDocument};

/// An undo or redo entry: a scenario and its playhead.
#[derive(Clone, Debug, PartialEq)]
pub struct Moment {
    pub scenario: Rc<Scenario>,
    pub now: Key,
}

/// The undo and redo stacks, with the next entry last. A change can be detected by comparing pointers.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct History {
    pub past: Rc<Vec<Moment>>,
    pub future: Rc<Vec<Moment>>,
}

impl History {
    pub fn is_same(&self, other: &History) -> bool {
        Rc::ptr_eq(&self.past, &other.past) && Rc::ptr_eq(&self.future, &other.future)
    }
}

impl OpenDocument {
    pub fn history(&self) -> &History {
        &self.history
    }

    pub fn remember(&mut self, history: History) {
        let scenarios = history.past.iter().chain(&*history.future);
        let numbers = scenarios.map(|moment| moment.scenario.next_entry().0 - 1);
        self.highest = numbers.fold(self.highest, u32::max);
        self.history = history;
    }

    pub(super) fn travel(&mut self, forth: bool) {
        let History { past, future } = &mut self.history;
        let (from, to) = if forth { (future, past) } else { (past, future) };
        let Some(moment) = from.last().cloned() else { return };
        // Keep any extension of the run that playback has made.
        let mut scenario = (*moment.scenario).clone();
        if !Editing::of(&scenario).ends_with_edits {
            scenario.until = scenario.until.max(self.scenario.until);
        }
        let run = match self.run.edited(&scenario) {
            Ok(run) => run,
            Err(bad) => return self.complain(bad),
        };
        Rc::make_mut(from).pop();
        Rc::make_mut(to).push(Moment { scenario: self.scenario.clone(), now: self.now });
        let run = if moment.now.at > scenario.until { run.until(moment.now.at) } else { run };
        self.take(Rc::new(scenario), run, !forth);
        self.now = moment.now;
        // Stop playing if playback was heading for `stop`: that moment belongs to the run before the undo or redo.
        self.playback.playing &= self.playback.stop.is_none();
        self.say(if forth { "Done again." } else { "Undone." });
    }
}
