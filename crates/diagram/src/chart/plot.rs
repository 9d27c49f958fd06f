//! What a plot of measured runs shows, and its numbers in words.

use lightcone_sim::ids::OpId;
use lightcone_sim::time::Ns;

use super::draw::caption;
use super::{Axis, PlacedPoint, PlotLayout, Size, Span};

/// Panels of lines above one horizontal axis.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plot {
    /// The heading. It may be empty.
    pub title: String,
    /// The horizontal axis.
    pub x: Axis,
    /// Where that axis begins and ends, so that it stands still while points come. `None`: it fits the points.
    pub range: Option<(f64, f64)>,
    /// Whether that axis is the time of a run, in seconds.
    pub is_over_time: bool,
    /// One for each unit, from the top.
    pub panels: Vec<Panel>,
    /// Moments and spans of the horizontal axis, such as script entries.
    pub marks: Vec<Span>,
}

/// The lines that share a vertical axis.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Panel {
    /// That axis.
    pub y: Axis,
    /// Later lines are drawn over earlier ones.
    pub lines: Vec<Line>,
}

/// The points of one quantity.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Line {
    /// Its label.
    pub name: String,
    /// How it is drawn.
    pub style: Style,
    /// Its colour, by number. Colours repeat after seven.
    pub hue: usize,
    /// Its pattern of dashes, by number. 0 is solid.
    pub dash: usize,
    /// From left to right.
    pub points: Vec<Point>,
}

/// How a [`Line`] is drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Style {
    /// Straight from point to point.
    #[default]
    Plain,
    /// The same, with a dot at each.
    Dotted,
    /// Level over each point's span.
    Steps,
    /// A bar over each point's span.
    Bars,
}

/// A measured number.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// Its place on the horizontal axis.
    pub x: f64,
    /// The part of that axis which it sums up, if it is a window or a bin.
    pub span: Option<(f64, f64)>,
    /// The number. `None` breaks the line; infinity means never, and is marked at the top.
    pub y: Option<f64>,
    /// The least and the most of several runs.
    pub spread: Option<(f64, f64)>,
    /// Where to see it happen.
    pub cause: Option<Cause>,
}

/// The stretch of a run that shows why a point is what it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cause {
    /// Which of the plot's runs.
    pub run: usize,
    /// One call of that kind. A gauge has none.
    pub call: Option<OpId>,
    /// When the stretch begins.
    pub from: Ns,
    /// When it ends.
    pub to: Ns,
}

impl Plot {
    /// Lays it out. It gets higher than asked if its panels need that.
    pub fn draw(&self, size: Size) -> PlotLayout {
        super::sheet::draw(self, size)
    }

    /// The same with a note below the horizontal axis, in the same room.
    pub fn draw_with_note(&self, size: Size, note: Option<&str>) -> PlotLayout {
        super::sheet::draw_with_note(self, size, note.unwrap_or_default())
    }

    /// Every line, with its panel.
    pub fn lines(&self) -> impl Iterator<Item = (&Panel, &Line)> {
        self.panels.iter().flat_map(|panel| panel.lines.iter().map(move |line| (panel, line)))
    }

    /// The point that is drawn at a spot of this plot.
    pub fn point(&self, spot: PlacedPoint) -> &Point {
        &self.panels[spot.panel].lines[spot.line].points[spot.point]
    }

    /// That point in words: `p99: 460 ms (410 to 520) at load 90 calls/s`.
    pub fn describe(&self, spot: PlacedPoint) -> String {
        let (panel, point) = (&self.panels[spot.panel], self.point(spot));
        let at = format!("{} {} {}", self.x.name, point.place(), self.x.unit);
        format!("{}: {} at {}", panel.lines[spot.line].name, point.words(&panel.y.unit), at.trim())
    }

    /// The same numbers for who cannot see it: a head, then a row for each place on the horizontal axis.
    pub fn table(&self) -> Vec<Vec<String>> {
        let plain = |name: &str, axis: &Axis| caption(&Axis::linear(name, &axis.unit));
        let names = self.lines().map(|(panel, line)| plain(&line.name, &panel.y));
        let head: Vec<String> = [plain(&self.x.name, &self.x)].into_iter().chain(names).collect();
        let columns = self.lines().enumerate();
        let mut points: Vec<(usize, &Point)> = columns
            .flat_map(|(column, (_, line))| line.points.iter().map(move |point| (column, point)))
            .collect();
        points.retain(|(_, point)| point.y.is_some());
        points.sort_by(|one, other| one.1.x.total_cmp(&other.1.x));
        let row = |points: &[(usize, &Point)]| {
            let mut row = vec![String::new(); head.len()];
            for (column, point) in points {
                (row[0], row[column + 1]) = (point.place(), point.words(""));
            }
            row
        };
        let rows = points.chunk_by(|one, other| one.1.x == other.1.x && one.1.span == other.1.span).map(row);
        [head.clone()].into_iter().chain(rows).collect()
    }
}

impl Point {
    fn place(&self) -> String {
        self.span.map_or_else(|| exact(self.x), |(from, to)| format!("{} to {}", exact(from), exact(to)))
    }

    fn words(&self, unit: &str) -> String {
        let spread = self.spread.map(|(least, most)| format!(" ({} to {})", number(least), number(most)));
        self.y.map(|y| with_unit(y, unit)).unwrap_or_default() + &spread.unwrap_or_default()
    }
}

/// A measured number with three digits: `0.0125`, `46.1`, `12345`. Infinity is `never`.
pub fn number(value: f64) -> String {
    // 99.96 % is not 100 %.
    rounded(value, if (99.9..100.0).contains(&value) { 4 } else { 3 })
}

/// The same with its unit: `46.1 ms`, `80/s`.
pub fn with_unit(value: f64, unit: &str) -> String {
    match unit {
        _ if value.is_infinite() || unit.is_empty() => number(value),
        _ if unit.starts_with('/') => number(value) + unit,
        _ => format!("{} {unit}", number(value)),
    }
}

/// A place on an axis.
pub(super) fn exact(value: f64) -> String {
    rounded(value, 6)
}

fn rounded(value: f64, digits: i32) -> String {
    if !value.is_finite() {
        return "never".to_owned();
    }
    let decimals = (f64::from(digits - 1) - value.abs().log10().floor()).clamp(0.0, 9.0) as usize;
    let text = format!("{value:.decimals$}");
    if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.').to_owned() } else { text }
}
