//! Nodes that stand still: a garbage collector stops the process, or the whole machine is suspended.

use super::{Kind, Pause, Resume, Target, Words};
use crate::clock::Change;
use crate::plan::Plan;
use crate::scenario::Entry;
use crate::trace::EventKind;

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
