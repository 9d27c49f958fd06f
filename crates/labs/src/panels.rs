//! The panels that a step shows beside the diagram.

use crate::lab::Step;

/// Not a panel: the bar's buttons that change the run.
const VERBS: &str = "verbs";

/// The sandbox's names for its panels.
pub(crate) const PANELS: [&str; 13] = [
    "event",
    "nodes",
    "next",
    "invariants",
    "clients",
    "script",
    "branches",
    "setup",
    "explore",
    "hunt",
    "roles",
    "write",
    VERBS,
];

impl Step {
    /// The panels to show: those that the step asks for, or else the one of what it selects. A task always has the means to act.
    pub fn panels(&self) -> Vec<&'static str> {
        let is_shown = |panel: &&str| match &self.look.panels {
            _ if *panel == VERBS && self.task.is_some() => true,
            Some(named) => named.iter().any(|name| name == panel),
            None => *panel == "event" && self.look.select.is_some(),
        };
        PANELS.into_iter().filter(is_shown).collect()
    }
}
