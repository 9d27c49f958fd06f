//! The data model of a plot of measured runs, and number formatting.

use lightcone_sim::Ns;
use lightcone_sim::ids::OpId;

use super::draw::caption;
use super::{Axis, PlacedPoint, PlotLayout, Size, Span};

/// Panels of lines above one horizontal axis.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plot {
    pub title: String,
    pub x: Axis,
    /// A fixed range for the horizontal axis, so that it does not move while points are added. `None` fits the points.
    pub range: Option<(f64, f64)>,
    /// Whether the horizontal axis is the time of a run, in seconds.
    pub is_over_time: bool,
    /// One panel per unit, from top to bottom.
    pub panels: Vec<Panel>,
    /// Moments and spans of the horizontal axis, such as script entries.
    pub marks: Vec<Span>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Panel {
    pub y: Axis,
    pub lines: Vec<Line>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Line {
    pub name: String,
    pub style: Style,
    /// The colour index. Colours repeat after seven.
    pub hue: usize,
    /// The index of the dash pattern. 0 is solid.
    pub dash: usize,
    /// From left to right.
    pub points: Vec<Point>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Style {
    #[default]
    Plain,
    /// Like `Plain`, with a dot at each point.
    Dotted,
    /// A horizontal segment over each point's span.
    Steps,
    /// A bar over each point's span.
    Bars,
    /// A faint line from before the last change, without a label. Such lines come last in their panel.
    Earlier,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    pub x: f64,
    /// The range of x that the point aggregates, if it is a window or a bin.
    pub span: Option<(f64, f64)>,
    /// `None` breaks the line. Infinity means "never", and is marked at the top of the panel.
    pub y: Option<f64>,
    /// The minimum and maximum over several runs.
    pub spread: Option<(f64, f64)>,
    /// The part of a run that explains this value.
    pub cause: Option<Cause>,
}

/// The time span of a run that explains a point's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cause {
    pub run: usize,
    /// A representative call. `None` for a gauge.
    pub call: Option<OpId>,
    pub from: Ns,
    pub to: Ns,
}

impl Panel {
    pub(super) fn current(&self) -> &[Line] {
        &self.lines[..self.lines.partition_point(|line| line.style != Style::Earlier)]
    }
}

impl Plot {
    /// Adds the lines of an earlier plot of the same chart, in the style [`Style::Earlier`], if they differ.
    #[must_use]
    pub fn with_earlier(mut self, earlier: &Plot) -> Plot {
        for (panel, old) in self.panels.iter_mut().zip(&earlier.panels).filter(|(new, old)| new.y == old.y) {
            let changed = old.current().iter().filter(|line| !panel.lines.contains(line));
            let faint: Vec<Line> =
                changed.map(|line| Line { style: Style::Earlier, ..line.clone() }).collect();
            panel.lines.extend(faint);
        }
        self
    }

    /// Renders the plot. The result is taller than `size` if the panels need it.
    pub fn draw(&self, size: Size) -> PlotLayout {
        super::sheet::draw(self, size)
    }

    pub fn draw_with_note(&self, size: Size, note: Option<&str>) -> PlotLayout {
        super::sheet::draw_with_note(self, size, note.unwrap_or_default())
    }

    pub fn lines(&self) -> impl Iterator<Item = (&Panel, &Line)> {
        self.panels.iter().flat_map(|panel| panel.current().iter().map(move |line| (panel, line)))
    }

    pub fn point(&self, spot: PlacedPoint) -> &Point {
        &self.panels[spot.panel].lines[spot.line].points[spot.point]
    }

    /// Describes the point at `spot`: `p99: 460 ms (410 to 520) at load 90 calls/s`.
    pub fn describe(&self, spot: PlacedPoint) -> String {
        let (panel, point) = (&self.panels[spot.panel], self.point(spot));
        let at = format!("{} {} {}", self.x.name, point.place(), self.x.unit);
        format!("{}: {} at {}", panel.lines[spot.line].name, point.words(&panel.y.unit), at.trim())
    }

    /// The plot as a table for screen readers: a header, then one row per x value.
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

/// Formats a number to three significant digits, keeping all integer digits: `0.0125`, `46.1`, `12345`. Infinity is
/// `never`.
pub fn number(value: f64) -> String {
    // Use a fourth digit so that 99.96 % does not round to 100 %.
    rounded(value, if (99.9..100.0).contains(&value) { 4 } else { 3 })
}

/// Like `number`, with a unit: `46.1 ms`, `80/s`.
pub fn with_unit(value: f64, unit: &str) -> String {
    match unit {
        _ if value.is_infinite() || unit.is_empty() => number(value),
        _ if unit.starts_with('/') => number(value) + unit,
        _ => format!("{} {unit}", number(value)),
    }
}

/// Formats an axis value to six significant digits.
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
