//! Charts of measurements as SVG files: lines and dots over two axes with units, and shaded spans such as faults.
//!
//! Each series has its name beside its end, so there is no legend. The colours are the diagram's.
//!
//! A [`Chart`] draws plain points into a file. A [`Plot`] is for measured runs: it has panels, fits narrow screens, and
//! its points link to the parts of the runs that caused them.

mod axis;
mod draw;
mod drawn;
mod panel;
mod plot;
mod sheet;

pub use self::drawn::{PlacedPoint, PlotLayout, Size};
pub use self::plot::{Cause, Line, Panel, Plot, Point, Style, number, with_unit};
use crate::base::palette::Theme;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Chart {
    pub title: String,
    pub x: Axis,
    pub y: Axis,
    /// The measurements. Later series are drawn over earlier ones.
    pub series: Vec<Series>,
    /// Shaded spans of the horizontal axis.
    pub spans: Vec<Span>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Axis {
    /// The quantity: `latency`.
    pub name: String,
    /// The unit, such as `ms`.
    pub unit: String,
    /// A logarithmic axis omits values that are not positive. A linear axis always includes 0.
    pub is_logarithmic: bool,
}

impl Axis {
    pub fn linear(name: &str, unit: &str) -> Axis {
        Axis { name: name.to_owned(), unit: unit.to_owned(), is_logarithmic: false }
    }

    pub fn logarithmic(name: &str, unit: &str) -> Axis {
        Axis { is_logarithmic: true, ..Axis::linear(name, unit) }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Series {
    pub name: String,
    pub mark: Mark,
    /// The colour index. Colours repeat after seven.
    pub hue: usize,
    /// The points, as (x, y). Those that are not finite are omitted.
    pub points: Vec<(f64, f64)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mark {
    /// A line through the points, in order.
    #[default]
    Line,
    DashedLine,
    Dots,
    Crosses,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Span {
    /// The label. Spans with the same name share a row above the plot.
    pub name: String,
    pub from: f64,
    pub to: f64,
}

impl Chart {
    /// A complete SVG document of this width and height in px, with real text and no scripts.
    pub fn svg(&self, size: (f64, f64), theme: Theme) -> String {
        draw::svg(self, size, theme)
    }
}
