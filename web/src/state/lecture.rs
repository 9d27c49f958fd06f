//! The state of a presentation, its orders and its caption.

use serde::{Deserialize, Serialize};
use yew::AttrValue;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lecture {
    /// Whether only the diagram and its caption are shown.
    pub on: bool,
    pub black: bool,
    pub laser: bool,
    /// The channel number of the presenter window, once that has been opened.
    pub window: Option<u64>,
    /// Whether the browser refused to open the presenter window.
    pub is_blocked: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// The presenter window asks for the current state.
    #[serde(rename = "Tell")]
    ReportState,
    Step,
    StepBack,
    /// A clicker's key: forward if `true`. In a run it goes from highlight to highlight.
    Highlight(bool),
    /// Plays or pauses.
    Play,
    ToStart,
    /// Toggles the dark screen.
    Black,
    /// Toggles the red pointer dot.
    Laser,
    /// Opens the presenter window.
    Notes,
    /// Starts or ends the presentation.
    Present,
    /// Leaves a presented beat for the sandbox's tools.
    Detour,
    /// Returns from a detour, or else ends the presentation.
    Back,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Caption {
    pub text: AttrValue,
    /// Whether the event violated an invariant.
    pub is_wrong: bool,
}
