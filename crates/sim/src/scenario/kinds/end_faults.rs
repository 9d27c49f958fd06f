//! The end of a scenario's random faults.

use super::{EndFaults, Kind, Target, Words};
use crate::scenario::Entry;
use crate::scenario::plan::Plan;

declare! {
    /// Random faults end: none begins from here on, and those under way are over. Clocks stay as they were set.
    EndFaults("end-faults") {
        /// Which of `faults`, counted from 1; absent: all.
        fault: Option<u32> => Limit::Range(1, 100),
    },
}

impl Kind for EndFaults<'_> {
    fn target(&self) -> Target {
        Target::Everything
    }

    /// Only marks the entry as having acted: `faults::entries` has already ended the faults.
    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        if self.fault.unwrap_or(1) as usize <= plan.random_faults {
            plan.acted.push(entry.id);
        }
    }

    fn sentence(&self, _words: &dyn Words) -> String {
        match self.fault {
            Some(number) => format!("Random faults of kind {number} end"),
            None => "Random faults end".to_owned(),
        }
    }
}
