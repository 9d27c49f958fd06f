//! Lays a plot out from the top: title, marks, panels, horizontal axis.

use super::axis::FittedAxis;
use super::draw::caption;
use super::panel::{self, Labels};
use super::plot::exact;
use super::{Axis, Plot, PlotLayout, Size};
use crate::base::text::{bold_width, shorten, width};

/// The outer margin, in px.
pub(super) const EDGE: f64 = 4.0;
/// The minimum height of a panel, in lines of text.
const MIN_LINES: f64 = 6.0;
/// The maximum number of rows for the names of marks. Names that do not fit are omitted.
const MARK_ROWS: usize = 2;
/// A horizontal axis that reaches this many ms is labelled in seconds.
const LONG_MS: f64 = 5_000.0;

/// Lays out the plot, and retries with shorter panels if it is too tall. The height of legends and mark names is known
/// only after a layout.
pub(super) fn draw(plot: &Plot, size: Size) -> PlotLayout {
    let (mut drawn, mut height) = (laid_out(plot, size), size.height);
    for _ in 0..2 {
        if drawn.height > size.height {
            height -= drawn.height - size.height + 1.0;
            drawn = laid_out(plot, Size { height, ..size });
        }
    }
    drawn
}

pub(super) fn draw_with_note(plot: &Plot, size: Size, note: &str) -> PlotLayout {
    let rows = wrapped(note, size.width - 2.0 * EDGE, |text| width(text, size.text_px));
    let leading = (size.text_px * 1.4).round();
    let mut drawn = draw(plot, Size { height: size.height - rows.len() as f64 * leading, ..size });
    for row in rows {
        drawn.text((EDGE, drawn.height + size.text_px / 2.0), "muted", "", &row);
        drawn.height += leading;
    }
    drawn
}

fn laid_out(plot: &Plot, size: Size) -> PlotLayout {
    let Size { width: wide, text_px, .. } = size;
    let points = plot.lines().flat_map(|(_, line)| &line.points);
    let xs: Vec<f64> = match plot.range {
        Some(range) => vec![range.0, range.1],
        None => points.flat_map(|point| point.span.map_or([point.x; 2], Into::into)).collect(),
    };
    let mut drawn = PlotLayout {
        width: wide,
        height: 0.0,
        area: (0.0, 0.0, 0.0, 0.0),
        spots: Vec::new(),
        x: FittedAxis::tight(&plot.x, xs.into_iter(), (wide / text_px / 5.5).clamp(4.0, 10.0)),
        title: if plot.title.is_empty() { "Chart".to_owned() } else { plot.title.clone() },
        text_px,
        body: String::new(),
    };
    let leading = drawn.leading();
    let mut y = EDGE;
    for row in wrapped(&plot.title, wide - 2.0 * EDGE, |text| bold_width(text, text_px)) {
        drawn.text((EDGE, y + leading / 2.0), "ink", " font-weight=\"700\"", &row);
        y += leading;
    }

    let count = plot.panels.len().max(1) as f64;
    let mark_rows = if plot.marks.is_empty() { 0.0 } else { leading };
    let high =
        ((size.height - y - mark_rows - 2.6 * leading) / count - 2.0 * leading).max(MIN_LINES * leading);
    let axes: Vec<FittedAxis> = plot.panels.iter().map(|it| panel::axis(it, high / leading / 2.0)).collect();
    let numbers =
        axes.iter().flat_map(FittedAxis::round_values).map(|(_, value)| width(&exact(value), text_px));
    let labels: Vec<Labels> = plot.panels.iter().map(|it| Labels::new(it, &drawn, high)).collect();
    drawn.area.0 = EDGE + numbers.fold(text_px, f64::max) + 6.0;
    drawn.area.2 = wide - EDGE - labels.iter().map(Labels::width).fold(text_px, f64::max);

    for (index, (axis, labels)) in axes.iter().zip(&labels).enumerate() {
        y = panel::head(&mut drawn, &plot.panels[index], labels, y + leading * 0.4);
        if index == 0 {
            y = name_marks(&mut drawn, plot, y);
        }
        y += leading * 0.6;
        drawn.area.1 = if index == 0 { y } else { drawn.area.1 };
        shade_marks(&mut drawn, plot, (y, y + high));
        panel::Frame { panel: &plot.panels[index], index, axis, top: y, bottom: y + high }
            .draw(&mut drawn, labels);
        y += high;
        drawn.area.3 = y;
        y += leading * 0.3;
    }
    if plot.panels.is_empty() {
        (drawn.area.1, drawn.area.3) = (y, y + high + 2.0 * leading);
    }
    horizontal_axis(&mut drawn, plot);
    drawn.height = (drawn.area.3 + 2.6 * leading).ceil();
    drawn
}

fn horizontal_axis(drawn: &mut PlotLayout, plot: &Plot) {
    let ((left, _, right, bottom), leading) = (drawn.area, drawn.leading());
    let mut way = format!("M{left:.1} {bottom:.1}H{right:.1}");
    let mut free = 0.0;
    let is_long = plot.x.unit == "ms" && drawn.x.value(1.0) >= LONG_MS;
    let (unit, each) = if is_long { ("s", 1_000.0) } else { (&*plot.x.unit, 1.0) };
    for (share, value) in drawn.x.round_values() {
        let (x, number) = (drawn.across(share), exact(value / each));
        let wide = width(&number, drawn.text_px);
        let from = (x - wide / 2.0).min(drawn.width - wide);
        way += &format!("M{x:.1} {bottom:.1}v4");
        if from >= free {
            drawn.text(
                (from + wide / 2.0, bottom + leading * 0.85),
                "muted",
                " text-anchor=\"middle\"",
                &number,
            );
            free = from + wide + 6.0;
        }
    }
    drawn.stroke(&way, "plain", 1.0, "");
    let name = shortened(
        &caption(&Axis { unit: unit.to_owned(), ..plot.x.clone() }),
        drawn.width - 2.0 * EDGE,
        drawn.text_px,
    );
    let half = width(&name, drawn.text_px) / 2.0;
    let middle = f64::midpoint(left, right).max(half + EDGE);
    drawn.text((middle, bottom + leading * 1.95), "muted", " text-anchor=\"middle\"", &name);
}

/// The visible marks, as (start px, end px, name).
fn marks<'a>(drawn: &PlotLayout, plot: &'a Plot) -> Vec<(f64, f64, &'a str)> {
    let placed = plot.marks.iter().filter_map(|mark| {
        let (from, to) = (drawn.x.share(mark.from)?, drawn.x.share(mark.to)?);
        (from <= 1.0 && to >= 0.0).then(|| (drawn.across(from), drawn.across(to), &*mark.name))
    });
    placed.collect()
}

/// Draws the names of the marks, starting at `top`. Returns the y of their bottom edge.
fn name_marks(drawn: &mut PlotLayout, plot: &Plot, top: f64) -> f64 {
    let mut free: Vec<f64> = Vec::new();
    for (from, _, name) in marks(drawn, plot) {
        let name = shortened(name, drawn.width / 2.0, drawn.text_px);
        let wide = width(&name, drawn.text_px);
        let x = from.min(drawn.width - EDGE - wide);
        let row = free.iter().position(|&free| free <= x).unwrap_or(free.len());
        if row < MARK_ROWS {
            free.resize(free.len().max(row + 1), 0.0);
            free[row] = x + wide + 8.0;
            drawn.text((x, top + (row as f64 + 0.5) * drawn.leading()), "alarm-text", "", &name);
        }
    }
    top + free.len() as f64 * drawn.leading()
}

fn shade_marks(drawn: &mut PlotLayout, plot: &Plot, (top, bottom): (f64, f64)) {
    let (mut shades, mut lines) = (String::new(), String::new());
    for (from, to, _) in marks(drawn, plot) {
        lines += &format!("M{from:.1} {:.1}V{bottom:.1}", top - drawn.leading() * 0.5);
        if to > from {
            shades += &format!("M{from:.1} {top:.1}H{to:.1}V{bottom:.1}H{from:.1}z");
        }
    }
    drawn.fill(&shades, "alarm", 0.1);
    drawn.stroke(&lines, "alarm", 1.0, "2 3");
}

/// Breaks a text between words into rows of at most this width. A single word may be wider.
pub(super) fn wrapped(text: &str, most: f64, width: impl Fn(&str) -> f64) -> Vec<String> {
    let mut rows: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match rows.last_mut() {
            Some(row) if width(&format!("{row} {word}")) <= most => *row = format!("{row} {word}"),
            _ => rows.push(word.to_owned()),
        }
    }
    rows
}

/// Shortens `text` to at most `most` px, if need be to a bare ellipsis.
pub(super) fn shortened(text: &str, most: f64, text_px: f64) -> String {
    shorten(text, text_px, most).unwrap_or_else(|| "…".to_owned())
}
