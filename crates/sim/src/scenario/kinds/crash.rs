//! Crashes and recovery.

use super::{Amnesia, Crash, CrashInside, Kind, Recover, Target, Words};
use crate::scenario::Entry;
use crate::scenario::plan::Plan;
use crate::trace::EventKind;

declare! {
    /// The node stops; its volatile state is gone, its disk stays.
    Crash("crash") {
        /// The node.
        node: NodeId,
    },
    /// The node stops inside an activation, after its `after`-th effect: the rest does not happen.
    CrashInside("crash-inside") {
        /// The activation.
        event: EventId,
        /// How many of its effects happen.
        after: u32,
    },
    /// The node stops and its disk is lost with the rest.
    Amnesia("amnesia") {
        /// The node.
        node: NodeId,
    },
    /// A stopped node starts again from its disk.
    Recover("recover") {
        /// The node.
        node: NodeId,
    },
}

impl Kind for Crash<'_> {
    fn target(&self) -> Target {
        Target::Machine(*self.node)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.happen(entry, *self.node, EventKind::Crash);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} crashes", words.node(*self.node))
    }
}

impl Kind for CrashInside<'_> {
    fn target(&self) -> Target {
        Target::Activation(*self.event)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.crashes_inside.get_or_insert(*self.event, (*self.after, entry.id));
    }

    fn sentence(&self, words: &dyn Words) -> String {
        let effects = match self.after {
            0 => "none of its effects".to_owned(),
            1 => "1 effect".to_owned(),
            after => format!("{after} effects"),
        };
        format!("{} crashes inside {}, after {effects}", words.node(self.event.node), self.event)
    }
}

impl Kind for Amnesia<'_> {
    fn target(&self) -> Target {
        Target::Machine(*self.node)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.happen(entry, *self.node, EventKind::Amnesia);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} crashes and loses its disk", words.node(*self.node))
    }
}

impl Kind for Recover<'_> {
    fn target(&self) -> Target {
        Target::Machine(*self.node)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.happen(entry, *self.node, EventKind::Recover);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} recovers", words.node(*self.node))
    }
}
