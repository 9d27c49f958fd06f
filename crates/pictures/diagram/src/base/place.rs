//! Diagram coordinates (along the time axis, across the lanes) and their mapping to the screen.

use crate::base::scene::Anchor;
use crate::base::text::{BOLD, width};
use crate::base::view::Flow;

/// A position in px, along the time axis and across the lanes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Place {
    pub along: f64,
    pub across: f64,
}

pub(crate) const fn at(along: f64, across: f64) -> Place {
    Place { along, across }
}

impl Flow {
    pub(crate) fn xy(self, place: Place) -> (f64, f64) {
        match self {
            Flow::LeftToRight => (place.along, place.across),
            Flow::TopToBottom => (place.across, place.along),
        }
    }

    pub(crate) fn place(self, x: f64, y: f64) -> Place {
        match self {
            Flow::LeftToRight => at(x, y),
            Flow::TopToBottom => at(y, x),
        }
    }
}

/// Rounds to a tenth of a px, and turns -0 into 0.
pub(crate) fn px(value: f64) -> f64 {
    let rounded = (value * 10.0).round() / 10.0;
    if rounded == 0.0 { 0.0 } else { rounded }
}

/// A line of text with its screen position.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PlacedText {
    pub x: f64,
    pub y: f64,
    pub anchor: Anchor,
    pub rotate: f64,
    pub size: f64,
    /// Whether the text's CSS class makes it bold, and so wider.
    pub bold: bool,
    pub content: String,
}

impl PlacedText {
    pub fn unplaced(content: impl Into<String>, size: f64, bold: bool) -> PlacedText {
        PlacedText { x: 0.0, y: 0.0, anchor: Anchor::Start, rotate: 0.0, size, bold, content: content.into() }
    }
}

impl PlacedText {
    pub fn width(&self) -> f64 {
        width(&self.content, self.size * self.weight())
    }

    pub fn weight(&self) -> f64 {
        if self.bold { BOLD } else { 1.0 }
    }
}
