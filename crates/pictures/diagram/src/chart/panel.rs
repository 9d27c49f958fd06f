//! Draws one panel of a plot: its vertical axis, its lines and their labels.

use super::axis::FittedAxis;
use super::draw::{HUES, caption};
use super::plot::exact;
use super::sheet::{EDGE, shortened, wrapped};
use super::{Line, Panel, PlacedPoint, PlotLayout, Point, Style};
use crate::base::text::width;

const DASHES: [&str; 4] = ["", "6 5", "1 4", "8 4 1 4"];
/// The width in px of the line sample before a label, including padding.
const LINE_SAMPLE_PX: f64 = 24.0;
/// Labels beside the lines take at most this share of the width.
const MAX_GUTTER_SHARE: f64 = 0.3;

/// The placement of a panel's line labels.
pub(super) enum Labels {
    /// No labels are needed, because the line has the same name as the vertical axis.
    Axis,
    /// At the lines' ends. Holds each name wrapped into rows, and the total width.
    Beside(Vec<Vec<String>>, f64),
    /// In a legend above the panel, when the names do not fit beside it.
    Above,
}

impl Labels {
    pub fn new(panel: &Panel, drawn: &PlotLayout, high: f64) -> Labels {
        if panel.current().iter().all(|line| line.name == panel.y.name) {
            return Labels::Axis;
        }
        let (most, wide) =
            (drawn.width * MAX_GUTTER_SHARE - LINE_SAMPLE_PX, |text: &str| width(text, drawn.text_px));
        let names: Vec<Vec<String>> =
            panel.current().iter().map(|line| wrapped(&line.name, most, wide)).collect();
        let widest = names.iter().flatten().map(|row| wide(row)).fold(0.0, f64::max);
        let rows = names.iter().flatten().count() as f64 + names.len() as f64 * 0.15;
        let fits =
            widest <= most && rows * drawn.leading() <= high && names.iter().all(|rows| rows.len() <= 2);
        if fits { Labels::Beside(names, widest + LINE_SAMPLE_PX) } else { Labels::Above }
    }

    /// The width that the labels need right of the panel.
    pub(crate) fn width(&self) -> f64 {
        if let Labels::Beside(_, width) = self { *width } else { 0.0 }
    }
}

pub(super) fn axis(panel: &Panel, ticks: f64) -> FittedAxis {
    let points = panel.lines.iter().flat_map(|line| &line.points);
    let spread = |point: &Point| point.spread.into_iter().flat_map(<[f64; 2]>::from);
    FittedAxis::new(
        &panel.y,
        points.flat_map(|point| point.y.into_iter().chain(spread(point))),
        ticks.clamp(4.0, 7.0),
    )
}

/// Draws the axis title and any legend above a panel, starting at `top`. Returns the y of their bottom edge.
pub(super) fn head(drawn: &mut PlotLayout, panel: &Panel, labels: &Labels, top: f64) -> f64 {
    let (leading, room) = (drawn.leading(), drawn.width - 2.0 * EDGE);
    let name = shortened(&caption(&panel.y), room, drawn.text_px);
    let (mut x, mut y) = (EDGE + width(&name, drawn.text_px) + 8.0, top + leading / 2.0);
    drawn.text((EDGE, y), "muted", "", &name);
    let named = panel.current().iter().filter(|_| matches!(labels, Labels::Above));
    for line in named.chain(panel.lines.get(panel.current().len())) {
        let name = if line.style == Style::Earlier { "before the change" } else { &line.name };
        let name = shortened(name, room - LINE_SAMPLE_PX, drawn.text_px);
        let wide = LINE_SAMPLE_PX + width(&name, drawn.text_px);
        if x + wide > drawn.width - EDGE {
            (x, y) = (EDGE, y + leading);
        }
        label(drawn, line, (x, y), &[name]);
        x += wide + 6.0;
    }
    y + leading / 2.0
}

/// Draws a line sample and the line's name. `y` is the middle of the first row.
fn label(drawn: &mut PlotLayout, line: &Line, (x, y): (f64, f64), rows: &[String]) {
    stroke(drawn, line, &format!("M{:.1} {y:.1}h{}", x + 6.0, LINE_SAMPLE_PX - 10.0));
    for (row, text) in rows.iter().enumerate() {
        drawn.text((x + LINE_SAMPLE_PX, y + row as f64 * drawn.leading()), &colour("t", line), "", text);
    }
}

fn colour(kind: &str, line: &Line) -> String {
    format!("{kind}{}", line.hue % HUES + 1)
}

fn stroke(drawn: &mut PlotLayout, line: &Line, way: &str) {
    if line.style == Style::Earlier {
        let paint = format!("stroke=\"var(--lc-{})\"", colour("e", line));
        return drawn.path(way, &format!("{paint} stroke-width=\"3\" stroke-opacity=\"0.28\""));
    }
    let width = drawn.text_px / if line.style == Style::Bars { 10.0 } else { 6.5 };
    drawn.stroke(way, &colour("e", line), width, DASHES[(line.dash + line.hue / HUES) % DASHES.len()]);
}

pub(super) struct Frame<'a> {
    pub panel: &'a Panel,
    pub index: usize,
    pub axis: &'a FittedAxis,
    pub top: f64,
    pub bottom: f64,
}

impl Frame<'_> {
    pub(crate) fn draw(&self, drawn: &mut PlotLayout, labels: &Labels) {
        let (left, right) = (drawn.area.0, drawn.area.2);
        let (mut grid, mut free) = (String::new(), f64::INFINITY);
        for (share, value) in self.axis.round_values() {
            let y = self.bottom - share * (self.bottom - self.top);
            grid += &format!("M{left:.1} {y:.1}H{right:.1}");
            if y <= free {
                drawn.text((left - 6.0, y), "muted", " text-anchor=\"end\"", &exact(value));
                free = y - drawn.leading();
            }
        }
        drawn.stroke(&grid, "hair", 0.6, "");
        let ends: Vec<f64> = (0..self.panel.lines.len()).map(|line| self.line(drawn, line)).collect();
        if let Labels::Beside(names, _) = labels {
            self.name_ends(drawn, names, &ends[..names.len()]);
        }
    }

    /// Converts a value to y in px, clamped to the panel.
    fn up(&self, value: f64) -> f64 {
        let share = self.axis.share(value).unwrap_or(if value > 0.0 { 1.0 } else { 0.0 });
        self.bottom - share.clamp(0.0, 1.0) * (self.bottom - self.top)
    }

    /// Draws the line at index `index`, and returns the y for its label.
    fn line(&self, drawn: &mut PlotLayout, index: usize) -> f64 {
        let line = &self.panel.lines[index];
        let (mut way, mut band, mut dots, mut nevers) = <(String, String, String, String)>::default();
        let mut spots = Vec::new();
        for (point, of) in line.points.iter().enumerate() {
            if let (Some(x), Some(y)) = (drawn.x_px(of.x), of.y) {
                spots.push(PlacedPoint { x, y: self.up(y), panel: self.index, line: index, point });
            }
        }
        let is_finite = |spot: &PlacedPoint| line.points[spot.point].y.is_some_and(f64::is_finite);
        let is_joined = |one: &PlacedPoint, next: &PlacedPoint| {
            one.point + 1 == next.point && is_finite(one) && is_finite(next)
        };
        for piece in spots.chunk_by(is_joined) {
            if !is_finite(&piece[0]) {
                nevers += &format!("M{:.1} {:.1}l4 7h-8z", piece[0].x, self.top - 4.0);
                continue;
            }
            let corners = |height: &dyn Fn(&Point) -> Option<f64>| self.corners(drawn, line, piece, height);
            let middle = corners(&|point| point.y);
            way += &path_through(&middle);
            let (upper, lower) = match line.style {
                Style::Bars => (middle, corners(&|_| Some(0.0))),
                _ => (corners(&|point| Some(point.spread?.1)), corners(&|point| Some(point.spread?.0))),
            };
            band += &path_through(&upper.into_iter().chain(lower.into_iter().rev()).collect::<Vec<_>>());
            if line.style == Style::Dotted || (line.style == Style::Plain && piece.len() == 1) {
                dots.extend(piece.iter().map(|spot| format!("M{:.1} {:.1}h0", spot.x, spot.y)));
            }
        }
        if line.style == Style::Earlier {
            stroke(drawn, line, &way);
            return self.bottom;
        }
        drawn.fill(&band, &colour("e", line), if line.style == Style::Bars { 0.3 } else { 0.16 });
        stroke(drawn, line, &way);
        drawn.stroke(
            &dots,
            &colour("e", line),
            drawn.text_px / if line.style == Style::Dotted { 2.0 } else { 4.0 },
            "",
        );
        drawn.fill(&nevers, &colour("e", line), 1.0);
        // The last point of a noisy line may be an outlier, so place the label at the median of the last few.
        let mut last: Vec<f64> = spots.iter().rev().take(1 + spots.len() / 15).map(|spot| spot.y).collect();
        last.sort_by(f64::total_cmp);
        drawn.spots.extend(spots);
        last.get(last.len() / 2).copied().unwrap_or(self.bottom)
    }

    /// The vertices of an unbroken piece of a line. `height` selects the value to plot for each point.
    fn corners(
        &self,
        drawn: &PlotLayout,
        line: &Line,
        piece: &[PlacedPoint],
        height: &dyn Fn(&Point) -> Option<f64>,
    ) -> Vec<(f64, f64)> {
        let style = if line.style == Style::Earlier { self.panel.lines[0].style } else { line.style };
        let mut corners = Vec::new();
        for spot in piece {
            let point = &line.points[spot.point];
            let y = height(point).map_or(spot.y, |value| self.up(value));
            match point.span.filter(|_| matches!(style, Style::Steps | Style::Bars)) {
                Some(span) => corners
                    .extend([span.0, span.1].map(|x| (drawn.across(drawn.x.share(x).unwrap_or(0.0)), y))),
                None => corners.push((spot.x, y)),
            }
        }
        corners
    }

    /// Draws the names at the lines' ends. Moves them down until they do not overlap, then up until they fit the panel.
    fn name_ends(&self, drawn: &mut PlotLayout, names: &[Vec<String>], ends: &[f64]) {
        let leading = drawn.leading();
        let high = |line: usize| (names[line].len() as f64 + 0.15) * leading;
        let mut labels: Vec<(f64, usize)> = ends.iter().copied().zip(0..).collect();
        labels.sort_by(|one, other| one.0.total_cmp(&other.0));
        let mut free = self.top;
        for (y, line) in &mut labels {
            *y = y.max(free);
            free = *y + high(*line);
        }
        let mut free = self.bottom + leading * 0.9;
        for &(y, line) in labels.iter().rev() {
            free = y.min(free - high(line));
            label(drawn, &self.panel.lines[line], (drawn.area.2, free), &names[line]);
        }
    }
}

fn path_through(corners: &[(f64, f64)]) -> String {
    let steps: Vec<String> = corners.iter().map(|(x, y)| format!("{x:.1} {y:.1}")).collect();
    format!("M{}", steps.join("L"))
}
