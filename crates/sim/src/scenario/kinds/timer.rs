//! Interventions on a single timer.

use super::{Fire, Kind, Suppress, Target, Words};
use crate::scenario::Entry;
use crate::scenario::plan::{Plan, TouchKind};

declare! {
    /// A timer fires at this entry's time.
    Fire("fire") {
        /// The timer.
        timer: TimerId,
    },
    /// A timer does not fire by itself.
    Suppress("suppress") {
        /// The timer.
        timer: TimerId,
    },
}

impl Kind for Fire<'_> {
    fn target(&self) -> Target {
        Target::Timer(*self.timer)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.touch_timer(entry, *self.timer, TouchKind::Deliver);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} fires", words.timer(*self.timer))
    }
}

impl Kind for Suppress<'_> {
    fn target(&self) -> Target {
        Target::Timer(*self.timer)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.touch_timer(entry, *self.timer, TouchKind::Drop);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} does not fire", words.timer(*self.timer))
    }
}
