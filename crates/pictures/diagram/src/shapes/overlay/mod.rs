//! Overlays two runs on one time axis. Common events are drawn once; after they diverge, each run takes its own side of the
//! lane.

mod draw;
mod heads;
mod lanes;

pub use crate::content::two::{RunPair, Side};
pub use crate::layout::overlay::Overlay;

/// Extra CSS rules for overlays, for both themes.
pub const CSS: &str = include_str!("overlay.css");
