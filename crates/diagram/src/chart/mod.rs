//! Charts of measurements as SVG files: lines and dots over two axes with units, and shaded spans such as faults.
//!
//! Each series has its name beside its end, so there is no legend. The colours are the diagram's.
//!
//! A [`Chart`] is a file of plain points. A [`Plot`] is for measured runs: it has panels, fits narrow screens, and its points lead
//! to their causes.

mod axis;
mod draw;
mod drawn;
mod panel;
mod plot;
mod sheet;

pub use self::drawn::{PlacedPoint, PlotLayout, Size};
pub use self::plot::{Cause, Line, Panel, Plot, Point, Style, number, with_unit};
use crate::base::palette::Theme;

#[doc(hidden)]
pub use self::{PlacedPoint as Spot, PlotLayout as Drawn};

/// A chart. Its axes fit the data.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Chart {
    /// The heading.
    pub title: String,
    /// The horizontal axis.
    pub x: Axis,
    /// The vertical axis.
    pub y: Axis,
    /// The measurements. Later series are drawn over earlier ones.
    pub series: Vec<Series>,
    /// Shaded spans of the horizontal axis.
    pub spans: Vec<Span>,
}

/// What an axis measures.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Axis {
    /// The quantity: `latency`.
    pub name: String,
    /// Its unit: `ms`.
    pub unit: String,
    /// Whether each power of ten gets the same room. Such an axis omits values that are not positive; a linear one includes 0.
    pub is_logarithmic: bool,
}

impl Axis {
    /// A linear axis.
    pub fn linear(name: &str, unit: &str) -> Axis {
        Axis { name: name.to_owned(), unit: unit.to_owned(), is_logarithmic: false }
    }

    /// A logarithmic axis.
    pub fn logarithmic(name: &str, unit: &str) -> Axis {
        Axis { is_logarithmic: true, ..Axis::linear(name, unit) }
    }
}

/// Measurements of one kind.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Series {
    /// Its label.
    pub name: String,
    /// How its points are drawn.
    pub mark: Mark,
    /// Its colour, by number. Colours repeat after seven.
    pub hue: usize,
    /// The points, as (x, y). Those that are not finite are omitted.
    pub points: Vec<(f64, f64)>,
}

/// How points are drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mark {
    /// A line through them, in their order.
    #[default]
    Line,
    /// The same, dashed.
    DashedLine,
    /// A dot each.
    Dots,
    /// A cross each.
    Crosses,
}

/// A span of the horizontal axis.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Span {
    /// Its label. Spans of one name share a row above the plot.
    pub name: String,
    /// Where it begins.
    pub from: f64,
    /// Where it ends.
    pub to: f64,
}

impl Chart {
    /// A complete SVG document of this width and height in px, with real text and no scripts.
    pub fn svg(&self, size: (f64, f64), theme: Theme) -> String {
        draw::svg(self, size, theme)
    }
}
