//! Slow disks: each write takes time. The rest of the step and all incoming events wait for it. A crash loses the write
//! and the rest of the step.

use super::{Kind, Offer, SlowDisk, Target, Words};
use crate::scenario::plan::Plan;
use crate::scenario::{Entry, Latency};
use crate::trace::EventKind;
use crate::{Action, NodeId, Ns};

declare! {
    /// From here on each write to the node's disk takes time. What follows the write in its step happens when it is done;
    /// until then the node takes no other step, and a crash loses the write with all that follows it.
    SlowDisk("slow-disk") {
        /// The node.
        node: NodeId,
        /// How long a write takes; absent: no time, as ever.
        write: Option<Latency>,
    },
}

impl Kind for SlowDisk<'_> {
    fn offer(node: NodeId) -> Option<Offer> {
        let slow = |min: u64, max: u64| {
            let (min, max) = (Ns::ms(min), Ns::ms(max));
            let write = if min == max { Latency::Constant(min) } else { Latency::Uniform { min, max } };
            Action::SlowDisk { node, write: Some(write) }
        };
        let quick = Action::SlowDisk { node, write: None };
        let choices = vec![("no time", quick), ("20 ms", slow(20, 20)), ("50 to 500 ms", slow(50, 500))];
        Some(Offer { name: "a write to disk takes", choices })
    }

    fn target(&self) -> Target {
        Target::Node(*self.node)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.disks.or_default(*self.node).push(((entry.at, entry.rank), self.write.clone()));
        let kind = if self.write.is_some() { EventKind::SlowDisk } else { EventKind::QuickDisk };
        plan.happen(entry, *self.node, kind);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        let node = words.node(*self.node);
        match self.write {
            None => format!("{node}'s disk is quick again"),
            Some(write) => format!("{node}'s disk becomes slow: a write takes {write}"),
        }
    }
}
