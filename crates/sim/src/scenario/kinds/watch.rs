//! Entries for inspecting a run: holding all messages and timers, and attaching notes to events.

use super::{HoldAll, Kind, Note, Target, Words};
use crate::scenario::Entry;
use crate::scenario::plan::Plan;

declare! {
    /// From here on (or no longer) every message and timer waits for the person.
    HoldAll("hold-all") {
        /// On or off.
        on: bool,
    },
    /// A remark, pinned to an event. Changes nothing.
    Note("note") {
        /// The event.
        event: EventId,
        /// The remark.
        text: String,
    },
}

impl Kind for HoldAll<'_> {
    fn target(&self) -> Target {
        Target::Everything
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.hold_all((entry.at, entry.rank), *self.on, entry.id);
    }

    fn sentence(&self, _words: &dyn Words) -> String {
        let sentence = if *self.on { "Everything waits for you" } else { "Everything goes on by itself" };
        sentence.to_owned()
    }
}

impl Kind for Note<'_> {
    fn target(&self) -> Target {
        Target::Remark(*self.event)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.notes.or_default(*self.event).push(entry.id);
    }

    fn sentence(&self, _words: &dyn Words) -> String {
        format!("Note at {}: {}", self.event, self.text)
    }
}
