//! The panels that a step shows beside the diagram.

use crate::lab::Step;
use crate::scene::Room;

/// Not a panel: the bar's buttons that change the run.
const VERBS: &str = "verbs";

/// The width that panels take from the diagram on a desk, in px.
const PANEL_PX: f64 = 308.0;
/// The height that the verbs take from the diagram on a phone, in px.
const VERBS_PX: f64 = 36.0;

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

    /// The room that its panels leave to the diagram, on a screen of 1280×720.
    pub fn desk(&self) -> Room {
        let taken = if self.panels().iter().any(|panel| *panel != VERBS) { PANEL_PX } else { 0.0 };
        Room { width: Room::DESK.width - taken, ..Room::DESK }
    }

    /// The room that its verbs leave to the diagram, on a screen of 390×844.
    pub fn phone(&self) -> Room {
        let taken = if self.panels().contains(&VERBS) { VERBS_PX } else { 0.0 };
        Room { height: Room::PHONE.height - taken, ..Room::PHONE }
    }
}
