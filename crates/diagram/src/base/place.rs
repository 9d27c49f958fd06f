//! Places in the picture: along the time axis and across the lanes, and on the screen.

use crate::base::scene::Anchor;
use crate::base::text::{BOLD, width};
use crate::base::view::Flow;

/// A place: how far along the time axis, and how far across the lanes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Place {
    pub along: f64,
    pub across: f64,
}

/// The place at these distances.
pub(crate) const fn at(along: f64, across: f64) -> Place {
    Place { along, across }
}

impl Flow {
    /// A place on the screen.
    pub(crate) fn xy(self, place: Place) -> (f64, f64) {
        match self {
            Flow::LeftToRight => (place.along, place.across),
            Flow::TopToBottom => (place.across, place.along),
        }
    }

    /// The place of a point on the screen.
    pub(crate) fn place(self, x: f64, y: f64) -> Place {
        match self {
            Flow::LeftToRight => at(x, y),
            Flow::TopToBottom => at(y, x),
        }
    }
}

/// A number of px as short as a tenth of a px allows.
pub(crate) fn px(value: f64) -> f64 {
    let rounded = (value * 10.0).round() / 10.0;
    if rounded == 0.0 { 0.0 } else { rounded }
}

/// A text and where it stands on the screen.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PlacedText {
    pub x: f64,
    pub y: f64,
    pub anchor: Anchor,
    pub rotate: f64,
    pub size: f64,
    /// Whether its class makes it bold: it is wider then.
    pub bold: bool,
    pub content: String,
}

impl PlacedText {
    /// A text that has no place yet.
    pub fn unplaced(content: impl Into<String>, size: f64, bold: bool) -> PlacedText {
        PlacedText { x: 0.0, y: 0.0, anchor: Anchor::Start, rotate: 0.0, size, bold, content: content.into() }
    }
}

/// How wide a text is.
impl PlacedText {
    /// Its width in px.
    pub fn width(&self) -> f64 {
        width(&self.content, self.size * self.weight())
    }

    /// How much wider it is for being bold.
    pub fn weight(&self) -> f64 {
        if self.bold { BOLD } else { 1.0 }
    }
}
