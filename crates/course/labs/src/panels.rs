//! The panels that a step shows beside the diagram.

use crate::lab::Step;
use crate::scene::Room;

/// A pseudo-panel for the toolbar buttons that edit the run.
const EDIT_BUTTONS_PANEL: &str = "verbs";

/// The width that panels take from the diagram on a desktop.
const PANEL_PX: f64 = 308.0;
/// The height that the edit buttons take from the diagram on a phone.
const VERBS_PX: f64 = 36.0;

/// The sandbox's names for its panels.
pub(crate) const PANELS: [&str; 14] = [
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
    "rule",
    EDIT_BUTTONS_PANEL,
];

impl Step {
    /// The panels that the step names. Defaults to the event panel if the step has a selection. A task always gets the
    /// edit buttons.
    pub fn panels(&self) -> Vec<&'static str> {
        let is_shown = |panel: &&str| match &self.look.panels {
            _ if *panel == EDIT_BUTTONS_PANEL && self.task.is_some() => true,
            Some(named) => named.iter().any(|name| name == panel),
            None => *panel == "event" && self.look.select.is_some(),
        };
        PANELS.into_iter().filter(is_shown).collect()
    }

    /// The space left for the diagram on a 1280×720 screen.
    pub fn desk(&self) -> Room {
        let taken =
            if self.panels().iter().any(|panel| *panel != EDIT_BUTTONS_PANEL) { PANEL_PX } else { 0.0 };
        Room { width: Room::DESK.width - taken, ..Room::DESK }
    }

    /// The space left for the diagram on a 390×844 screen.
    pub fn phone(&self) -> Room {
        let taken = if self.panels().contains(&EDIT_BUTTONS_PANEL) { VERBS_PX } else { 0.0 };
        Room { height: Room::PHONE.height - taken, ..Room::PHONE }
    }
}
