//! Slow nodes: each step takes time, and incoming events wait.

use super::{Kind, Offer, Slow, Target, Words};
use crate::scenario::Entry;
use crate::scenario::plan::Plan;
use crate::trace::EventKind;
use crate::{Action, NodeId, Ns};

declare! {
    /// From here on the node takes so long for each of its steps; meanwhile all that comes to it waits.
    Slow("slow") {
        /// The node.
        node: NodeId,
        /// How long a step takes; 0: the node is as quick as ever.
        step: Ns,
    },
}

impl Kind for Slow<'_> {
    fn offer(node: NodeId) -> Option<Offer> {
        let slow = |ms: u64| Action::Slow { node, step: Ns::ms(ms) };
        let choices = vec![("no time", slow(0)), ("5 ms", slow(5)), ("50 ms", slow(50))];
        Some(Offer { name: "a step takes", choices })
    }

    fn target(&self) -> Target {
        Target::Node(*self.node)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.steps.insert(((entry.at, entry.rank), *self.node, entry.id), *self.step);
        let kind = if *self.step == Ns::ZERO { EventKind::Quick } else { EventKind::Slow };
        plan.happen(entry, *self.node, kind);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        let node = words.node(*self.node);
        match *self.step {
            Ns::ZERO => format!("{node} is quick again"),
            step => format!("{node} becomes slow: {step} a step"),
        }
    }
}
