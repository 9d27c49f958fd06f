//! Interventions on a single message in flight.

use super::{Deliver, Drop, Duplicate, Hold, Kind, Release, Rewrite, Target, Words};
use crate::scenario::Entry;
use crate::scenario::plan::{Plan, TouchKind};

declare! {
    /// A message on its way is lost.
    Drop("drop") {
        /// The message.
        message: MsgId,
    },
    /// A message arrives at this entry's time: sooner, later, or though it was held.
    Deliver("deliver", "delay") {
        /// The message.
        message: MsgId,
    },
    /// The network makes a copy, which travels from this entry's time on with a latency of its own.
    Duplicate("duplicate") {
        /// The message.
        message: MsgId,
    },
    /// A message on its way stands still.
    Hold("hold") {
        /// The message.
        message: MsgId,
    },
    /// A held message goes on with what was left of its way.
    Release("release") {
        /// The message.
        message: MsgId,
    },
    /// A message on its way is lost, and a forged form of it goes on in its place, with what was left of the way.
    Rewrite("rewrite") {
        /// The message.
        message: MsgId,
        /// The number that is changed, by the protocol's name for it.
        field: String => Limit::NotEmpty,
        /// Its value after the change.
        value: i64,
    },
}

impl Kind for Drop<'_> {
    fn target(&self) -> Target {
        Target::Message(*self.message)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.touch(entry, *self.message, TouchKind::Drop);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} is lost", words.message(*self.message))
    }
}

impl Kind for Deliver<'_> {
    fn target(&self) -> Target {
        Target::Message(*self.message)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.touch(entry, *self.message, TouchKind::Deliver);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} arrives", words.message(*self.message))
    }
}

impl Kind for Duplicate<'_> {
    fn target(&self) -> Target {
        Target::Copy(*self.message)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.touch(entry, *self.message, TouchKind::Duplicate);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} is copied", words.message(*self.message))
    }
}

impl Kind for Hold<'_> {
    fn target(&self) -> Target {
        Target::Message(*self.message)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.touch(entry, *self.message, TouchKind::Hold);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} is held", words.message(*self.message))
    }
}

impl Kind for Release<'_> {
    fn target(&self) -> Target {
        Target::Message(*self.message)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.touch(entry, *self.message, TouchKind::Release);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} goes on", words.message(*self.message))
    }
}

impl Kind for Rewrite<'_> {
    fn target(&self) -> Target {
        Target::Message(*self.message)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.touch(entry, *self.message, TouchKind::Rewrite);
        plan.rewrites.insert(entry.id, (self.field.clone(), *self.value));
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} is forged: {} becomes {}", words.message(*self.message), self.field, self.value)
    }
}
