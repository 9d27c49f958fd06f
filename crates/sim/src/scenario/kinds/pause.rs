//! Nodes that stand still: a garbage collector stops the process, or the whole machine is suspended.

use super::{Kind, Pause, Resume, Target, Words};
use crate::clock::Change;
use crate::scenario::Entry;
use crate::scenario::plan::Plan;
use crate::trace::EventKind;

declare! {
    /// The node's process stands still (garbage collection); messages and due timers wait.
    Pause("pause") {
        /// The node.
        node: NodeId,
        /// The whole machine stands still (a virtual one that is suspended or moved): its monotonic clock does so, too,
        /// and its wall clock falls behind, until the script next resumes, crashes or recovers the node. (The machine
        /// does that even where its process is down, and the entry does nothing else.)
        vm: bool = false,
    },
    /// A paused node goes on, with what waited, in order.
    Resume("resume") {
        /// The node.
        node: NodeId,
    },
}

impl Kind for Pause<'_> {
    fn target(&self) -> Target {
        if *self.vm { Target::Clock(*self.node) } else { Target::Node(*self.node) }
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        if *self.vm {
            plan.set_clock(entry, *self.node, Change { stands: Some(true), ..Change::default() });
        }
        plan.happen(entry, *self.node, EventKind::Pause);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        let node = words.node(*self.node);
        if *self.vm { format!("{node}'s machine stands still") } else { format!("{node} stands still") }
    }
}

impl Kind for Resume<'_> {
    fn target(&self) -> Target {
        Target::Machine(*self.node)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.happen(entry, *self.node, EventKind::Resume);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        format!("{} goes on", words.node(*self.node))
    }
}
