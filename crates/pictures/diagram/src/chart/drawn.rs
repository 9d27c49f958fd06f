//! A plot that is laid out: its SVG, and where its points are.
//!
//! Colours are attributes, not styles, so a page can show it under a strict content security policy.

use std::fmt::Write;

use super::axis::FittedAxis;
use crate::base::markup::escape_markup;
use crate::base::palette::{Theme, variables};
use crate::base::typeface::{FAMILIES, embedded};
use crate::base::view::MIN_TEXT_PX;

/// The hit radius around a point, in px.
const HIT_RADIUS_PX: f64 = 32.0;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Size {
    /// In px.
    pub width: f64,
    /// In px.
    pub height: f64,
    pub text_px: f64,
}

impl Size {
    /// A size with this width and the default height and font size.
    pub fn wide(width: f64) -> Size {
        Size { width, height: (width * 0.56).clamp(240.0, 420.0), text_px: MIN_TEXT_PX.max(13.0) }
    }
}

/// The screen position of a data point, with its indices in the plot.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PlacedPoint {
    /// In px from the left.
    pub x: f64,
    /// In px from the top.
    pub y: f64,
    pub panel: usize,
    pub line: usize,
    pub point: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub struct PlotLayout {
    /// In px.
    pub width: f64,
    /// In px.
    pub height: f64,
    /// The edges of all panels together: left, top, right, bottom.
    pub area: (f64, f64, f64, f64),
    /// The points that are drawn, line by line.
    pub spots: Vec<PlacedPoint>,
    pub(super) x: FittedAxis,
    pub(super) title: String,
    pub(super) text_px: f64,
    pub(super) body: String,
}

impl PlotLayout {
    /// Converts a value of the horizontal axis to px. `None` if it is out of range.
    pub fn x_px(&self, x: f64) -> Option<f64> {
        Some(self.across(self.x.share(x).filter(|share| (-1e-9..=1.0 + 1e-9).contains(share))?))
    }

    /// Converts px to a value of the horizontal axis, clamped to its range.
    pub fn x_at(&self, px: f64) -> f64 {
        self.x.value(((px - self.area.0) / (self.area.2 - self.area.0)).clamp(0.0, 1.0))
    }

    /// The point nearest to the pointer, if any is within `HIT_RADIUS_PX`. Vertical distance counts less, so that the pointer
    /// need not follow a line exactly.
    pub fn hit(&self, x: f64, y: f64) -> Option<PlacedPoint> {
        let distance = |spot: &PlacedPoint| (spot.x - x).hypot((spot.y - y) / 4.0);
        let near = self.spots.iter().filter(|spot| distance(spot) <= HIT_RADIUS_PX);
        near.min_by(|one, other| distance(one).total_cmp(&distance(other))).copied()
    }

    /// An `<svg>` for a page that sets the diagram's [`variables`].
    pub fn inline(&self) -> String {
        self.document(&self.body)
    }

    /// Returns a standalone SVG file, optionally with a playhead at a value of the horizontal axis.
    pub fn file(&self, theme: Theme, playhead: Option<f64>) -> String {
        let mut whole = PlotLayout { body: String::new(), ..self.clone() };
        whole.fill(&format!("M0 0H{}V{}H0z", self.width, self.height), "ground", 1.0);
        whole.body += &self.body;
        if let Some(x) = playhead.and_then(|x| self.x_px(x)) {
            whole.stroke(&format!("M{x:.1} {:.1}V{:.1}", self.area.1, self.area.3), "gold", 2.0, "");
        }
        // Inline the colours: librsvg and resvg do not support custom properties, and skip the media query.
        let (mut body, mut rules) = (whole.body, String::new());
        let (own, dark) = (variables(theme), variables(Theme::Dark));
        for ((name, colour), (_, dark)) in colours(&own).zip(colours(&dark)) {
            for paint in ["fill", "stroke"] {
                let variable = format!("{paint}=\"var(--{name})\"");
                if body.contains(&variable) {
                    body = body.replace(&variable, &format!("{paint}=\"{colour}\" class=\"{paint}-{name}\""));
                    let _ = writeln!(rules, ".{paint}-{name} {{ {paint}: {dark}; }}");
                }
            }
        }
        if theme == Theme::Auto {
            body = format!("<style>@media (prefers-color-scheme: dark) {{\n{rules}}}</style>\n{body}");
        }
        embedded(self.document(&format!("<title>{}</title>\n{body}", escape_markup(&self.title))))
    }

    fn document(&self, body: &str) -> String {
        let PlotLayout { width, height, text_px, .. } = self;
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" \
             role=\"img\" aria-label=\"{}\" font-family=\"{FAMILIES}\" font-size=\"{text_px}\" fill=\"none\" \
             stroke-linejoin=\"round\" stroke-linecap=\"round\">\n{body}</svg>\n",
            escape_markup(&self.title)
        )
    }

    /// Converts a fraction of the horizontal axis to px.
    pub(super) fn across(&self, share: f64) -> f64 {
        self.area.0 + share.clamp(0.0, 1.0) * (self.area.2 - self.area.0)
    }

    pub(super) fn leading(&self) -> f64 {
        (self.text_px * 1.25).round()
    }

    pub(super) fn stroke(&mut self, way: &str, colour: &str, width: f64, dashes: &str) {
        let dashes =
            if dashes.is_empty() { String::new() } else { format!(" stroke-dasharray=\"{dashes}\"") };
        self.path(way, &format!("stroke=\"var(--lc-{colour})\" stroke-width=\"{width:.1}\"{dashes}"));
    }

    pub(super) fn fill(&mut self, way: &str, colour: &str, opacity: f64) {
        self.path(way, &format!("fill=\"var(--lc-{colour})\" fill-opacity=\"{opacity}\""));
    }

    pub(super) fn path(&mut self, way: &str, paint: &str) {
        if !way.is_empty() {
            let _ = writeln!(self.body, "<path d=\"{way}\" {paint}/>");
        }
    }

    /// Draws text anchored at `x` and vertically centred on `y`. `more` holds extra SVG attributes.
    pub(super) fn text(&mut self, (x, y): (f64, f64), colour: &str, more: &str, text: &str) {
        let (y, text) = (y + self.text_px * 0.35, escape_markup(text));
        let _ = writeln!(
            self.body,
            "<text x=\"{x:.1}\" y=\"{y:.1}\" fill=\"var(--lc-{colour})\"{more}>{text}</text>"
        );
    }
}

fn colours(variables: &str) -> impl Iterator<Item = (&str, &str)> {
    variables
        .lines()
        .filter_map(|line| line.trim().strip_prefix("--")?.trim_end_matches(';').split_once(": "))
}
