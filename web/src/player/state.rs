//! The state of a presentation.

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
