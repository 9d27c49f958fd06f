//! The steps of an embedded run, counted from its link's playhead.

use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

use crate::store::gesture;

/// The maximum number of steps. The rest of the run can be reached by playing.
const MOST: usize = 10_000;

#[derive(Clone, Debug, PartialEq)]
pub struct Steps {
    /// The playhead's position at each step.
    stops: Vec<Key>,
    /// Whether the network holds all messages and something is pending, so that one more step is possible after the
    /// last stop.
    is_held: bool,
}

impl Steps {
    pub fn of(session: &dyn Session, first: Key, end: Ns) -> Steps {
        let trace = session.trace();
        let next = |&now: &Key| trace.step(now).filter(|next| next.at <= end);
        let stops: Vec<Key> = std::iter::successors(Some(first), next).take(MOST).collect();
        let last = stops.last().copied().unwrap_or(first);
        let is_held = gesture::holds_all(session, last) && !gesture::pending(session, last).is_empty();
        Steps { stops, is_held }
    }

    pub fn count(&self) -> usize {
        self.stops.len() + usize::from(self.is_held)
    }

    /// The step at which the playhead is, from 1.
    pub fn at(&self, now: Key) -> usize {
        self.stops.partition_point(|&stop| stop <= now).max(1)
    }

    /// Returns the last known stop at or before `step`, and the number of further steps needed to reach `step`.
    pub fn stop(&self, step: usize) -> (Key, usize) {
        let place = step.clamp(1, self.count());
        let known = place.min(self.stops.len());
        (self.stops.get(known - 1).copied().unwrap_or(Key::START), place - known)
    }
}

#[cfg(test)]
mod tests {
    use lightcone_sim::scenario::Scenario;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;
    use crate::link::{first_moment, from_link};
    use crate::store::run::Run;

    #[wasm_bindgen_test(unsupported = test)]
    fn a_step_is_a_press_of_the_key_and_is_found_again() {
        let scenario: Scenario = from_link("raft").unwrap().scenario;
        let run = Run::whole(&scenario).unwrap();
        let session = run.session();
        let first = first_moment(&run);
        let steps = Steps::of(&*session, first, scenario.until);
        assert!(steps.count() > 100);
        let mut now = first;
        for step in 1..=steps.count() {
            assert_eq!((steps.at(now), steps.stop(step)), (step, (now, 0)));
            now = session.trace().step(now).unwrap_or(now);
        }
        assert_eq!(steps.stop(usize::MAX), steps.stop(steps.count()));
        assert_eq!(steps.at(Key::START), 1, "before the link's moment");
    }
}
