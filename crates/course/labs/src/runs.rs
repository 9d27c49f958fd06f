//! Runs of a lab's scenarios. Steps, choices and scenes share them.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_sim::scenario::Entry;
use lightcone_sim::{ProtocolEntry, Scenario, Session};

use crate::judge::{Judge, end};
use crate::lab::{Choice, Prediction};
use crate::read::{protocol_of, run};

/// The cache's capacity: enough for the runs of a step, its choices and the previous step.
const MAX_CACHED_RUNS: usize = 6;

/// An LRU cache of finished runs, the most recent last.
pub(crate) struct Runs<'a> {
    pub registry: &'a [ProtocolEntry],
    kept: RefCell<Vec<(Scenario, Rc<dyn Session>)>>,
}

impl<'a> Runs<'a> {
    pub fn new(registry: &'a [ProtocolEntry]) -> Runs<'a> {
        Runs { registry, kept: RefCell::default() }
    }

    pub(crate) fn of(&self, scenario: &Scenario) -> Result<Rc<dyn Session>, String> {
        let mut kept = self.kept.borrow_mut();
        let session = match kept.iter().position(|(known, _)| known == scenario) {
            Some(index) => kept.remove(index).1,
            None => Rc::from(run(protocol_of(scenario, self.registry)?, scenario)?),
        };
        if kept.len() == MAX_CACHED_RUNS {
            kept.remove(0);
        }
        kept.push((scenario.clone(), Rc::clone(&session)));
        Ok(session)
    }

    /// Returns whether each choice is correct. Each is judged on the scenario plus its own `given` entries.
    pub(crate) fn right(&self, prediction: &Prediction, scenario: &Scenario) -> Result<Vec<bool>, String> {
        let judge = |choice: &Choice| {
            let session = self.of(&with(scenario, &choice.given))?;
            if let Some(idle) = choice.given.iter().find(|given| !session.trace().has_acted(given.id)) {
                return Err(format!("`{}`: its entry at {} does nothing", choice.text, idle.at));
            }
            Ok(Judge::new(&*session, &scenario.script).holds(&choice.when, end(&*session)))
        };
        prediction.choices.iter().map(judge).collect()
    }
}

pub(crate) fn with(scenario: &Scenario, more: &[Entry]) -> Scenario {
    let mut scenario = scenario.clone();
    scenario.script.extend(more.iter().cloned());
    scenario
}
