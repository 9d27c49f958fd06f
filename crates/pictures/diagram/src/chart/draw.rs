//! Writes a chart as SVG.

use std::collections::BTreeSet;

use super::axis::FittedAxis;
use super::{Axis, Chart, Mark, Series};
use crate::base::markup::escape_markup;
use crate::base::palette::{Theme, variables};
use crate::base::text::{width, with_direction};
use crate::base::typeface::{FAMILIES, embedded};

/// The size of text, and the distance between its lines, in px.
const TEXT_SIZE_PX: f64 = 13.0;
const LINE_HEIGHT_PX: f64 = 17.0;
/// The diagram's hues 1 to 7. Hue 0 is grey.
pub(super) const HUES: usize = 7;

const CSS_RULES: &str = "text { font-size: 13px; fill: var(--lc-muted); }
.title { font-size: 16px; font-weight: 700; fill: var(--lc-ink); }
.ground { fill: var(--lc-ground); }
.grid { stroke: var(--lc-hair); stroke-width: 0.6; }
.axis { stroke: var(--lc-plain); fill: none; }
.span { fill: var(--lc-alarm); fill-opacity: 0.1; }
.span-bar { fill: var(--lc-alarm); }
.span-name { fill: var(--lc-alarm-text); }
.series { fill: none; stroke-width: 2; stroke-linejoin: round; stroke-linecap: round; }
.dashed { stroke-dasharray: 5 5; }
.dots { stroke-width: 4; stroke-opacity: 0.7; }
.crosses { stroke-width: 1.4; }
";

pub(super) fn svg(chart: &Chart, (wide, high): (f64, f64), theme: Theme) -> String {
    let mut rows: Vec<&str> = Vec::new();
    for span in &chart.spans {
        rows.extend((!rows.contains(&&*span.name)).then_some(&*span.name));
    }
    let names = chart.series.iter().map(|series| &*series.name).chain(rows.iter().copied());
    let labels = names.map(|name| width(name, TEXT_SIZE_PX)).fold(0.0, f64::max).min(wide / 3.0);
    let (left, right) = (64.0, wide - labels - 44.0);
    let (top, bottom) = (58.0 + LINE_HEIGHT_PX * rows.len().saturating_sub(1) as f64, high - 46.0);
    let points = || chart.series.iter().flat_map(|series| &series.points);
    let xs = points().map(|point| point.0).chain(chart.spans.iter().flat_map(|span| [span.from, span.to]));
    let x = FittedAxis::new(&chart.x, xs, ((right - left) / 70.0).max(2.0));
    let y = FittedAxis::new(&chart.y, points().map(|point| point.1), ((bottom - top) / 36.0).max(2.0));
    let plot = Plot { chart, x, y, left, right, top, bottom };
    embedded(format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{wide}\" height=\"{high}\" viewBox=\"0 0 {wide} {high}\" \
         role=\"img\">\n<title>{}</title>\n<style>\n{}</style>\n<rect class=\"ground\" width=\"{wide}\" height=\"{high}\"/>\n\
         {}{}{}{}</svg>\n",
        escape_markup(&chart.title),
        css(theme),
        text("title", (12.0, 24.0), "start", &chart.title),
        plot.spans(&rows),
        plot.axes(),
        plot.series(),
    ))
}

struct Plot<'a> {
    chart: &'a Chart,
    x: FittedAxis,
    y: FittedAxis,
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
}

impl Plot<'_> {
    fn across(&self, share: f64) -> f64 {
        self.left + share * (self.right - self.left)
    }

    fn up(&self, share: f64) -> f64 {
        self.bottom - share * (self.bottom - self.top)
    }

    fn axes(&self) -> String {
        let Plot { left, right, top, bottom, .. } = *self;
        let mut out = String::new();
        for (share, number) in self.y.ticks() {
            let y = self.up(share);
            out += &path("grid", &format!("M{left} {y:.1}H{right:.1}"));
            out += &text("tick", (left - 8.0, y + 4.0), "end", &number);
        }
        for (share, number) in self.x.ticks() {
            let x = self.across(share);
            out += &path("axis", &format!("M{x:.1} {bottom}v5"));
            out += &text("tick", (x, bottom + 19.0), "middle", &number);
        }
        out += &path("axis", &format!("M{left} {top}V{bottom}H{right:.1}"));
        out += &text("name", (self.across(0.5), bottom + 38.0), "middle", &caption(&self.chart.x));
        out + &format!(
            "<g transform=\"translate(18 {:.1}) rotate(-90)\">{}</g>\n",
            self.up(0.5),
            text("name", (0.0, 0.0), "middle", &caption(&self.chart.y))
        )
    }

    /// Shades the spans. Also draws each as a bar in a labelled row above the plot, so that overlapping spans can be
    /// told apart.
    fn spans(&self, rows: &[&str]) -> String {
        let mut out = String::new();
        for (row, name) in rows.iter().enumerate() {
            let y = self.top - 12.0 - LINE_HEIGHT_PX * row as f64;
            out += &text("span-name", (self.right + 10.0, y + 6.0), "start", name);
            for span in self.chart.spans.iter().filter(|span| span.name == *name) {
                let (Some(from), Some(to)) = (self.x.share(span.from), self.x.share(span.to)) else {
                    continue;
                };
                let (x, wide) = (self.across(from), (self.across(to) - self.across(from)).max(1.0));
                out += &path("span", &format!("M{x:.1} {}h{wide:.1}V{}H{x:.1}z", self.top, self.bottom));
                out += &path("span-bar", &format!("M{x:.1} {y}h{wide:.1}v4H{x:.1}z"));
            }
        }
        out
    }

    fn series(&self) -> String {
        let (mut out, mut labels) = (String::new(), Vec::new());
        for series in &self.chart.series {
            let place =
                |&(x, y): &(f64, f64)| Some((self.across(self.x.share(x)?), self.up(self.y.share(y)?)));
            let places: Vec<(f64, f64)> = series.points.iter().filter_map(place).collect();
            out += &marks(series, &places);
            // A single point may be an outlier, so place the label at the median of the last few.
            let mut last: Vec<f64> = places.iter().rev().take(9).map(|place| place.1).collect();
            last.sort_by(f64::total_cmp);
            labels.extend(last.get(last.len() / 2).map(|&y| (y, series)));
        }
        labels.sort_by(|one, other| one.0.total_cmp(&other.0));
        // Move the labels down until they do not overlap, then up until they fit in the plot.
        let mut free = self.top + 8.0;
        for (y, _) in &mut labels {
            *y = y.max(free);
            free = *y + LINE_HEIGHT_PX;
        }
        let mut free = self.bottom;
        for &(y, series) in labels.iter().rev() {
            let (x, y) = (self.right + 10.0, y.min(free));
            free = y - LINE_HEIGHT_PX;
            let is_line = matches!(series.mark, Mark::Line | Mark::DashedLine);
            let sample = if is_line { vec![(x, y), (x + 16.0, y)] } else { vec![(x + 8.0, y)] };
            out += &marks(series, &sample);
            out += &text(&format!("t{}", hue(series)), (x + 22.0, y + 4.0), "start", &series.name);
        }
        out
    }
}

fn hue(series: &Series) -> usize {
    series.hue % HUES + 1
}

/// Draws a series at these places. Marks on the same px are drawn once, which bounds the size of the file.
fn marks(series: &Series, places: &[(f64, f64)]) -> String {
    let each = |outline: &str| -> String {
        let pixels: BTreeSet<_> = places.iter().map(|(x, y)| (x.round() as i32, y.round() as i32)).collect();
        pixels.iter().map(|(x, y)| format!("M{x} {y}{outline}")).collect()
    };
    let line = || {
        let steps: Vec<String> = places.iter().map(|(x, y)| format!("{x:.1} {y:.1}")).collect();
        format!("M{}h0", steps.join("L"))
    };
    let (class, way) = match series.mark {
        _ if places.is_empty() => return String::new(),
        Mark::Line => ("line", line()),
        Mark::DashedLine => ("dashed", line()),
        Mark::Dots => ("dots", each("h0")),
        Mark::Crosses => ("crosses", each("m-3 -3l6 6m0 -6l-6 6")),
    };
    path(&format!("series {class} e{}", hue(series)), &way)
}

/// Formats an axis title, such as `latency (ms, log scale)`.
pub(super) fn caption(axis: &Axis) -> String {
    let parts = [&*axis.unit, if axis.is_logarithmic { "log scale" } else { "" }];
    let parts: Vec<&str> = parts.into_iter().filter(|part| !part.is_empty()).collect();
    if parts.is_empty() { axis.name.clone() } else { format!("{} ({})", axis.name, parts.join(", ")) }
}

fn path(class: &str, way: &str) -> String {
    format!("<path class=\"{class}\" d=\"{way}\"/>\n")
}

fn text(class: &str, (x, y): (f64, f64), anchor: &str, content: &str) -> String {
    let content = escape_markup(&with_direction(content));
    format!("<text class=\"{class}\" x=\"{x:.1}\" y=\"{y:.1}\" text-anchor=\"{anchor}\">{content}</text>\n")
}

/// The CSS rules with the theme's colours inlined, since librsvg and resvg do not support custom properties.
fn css(theme: Theme) -> String {
    if theme == Theme::Auto {
        return format!(
            "{}@media (prefers-color-scheme: dark) {{\n{}}}\n",
            css(Theme::Light),
            css(Theme::Dark)
        );
    }
    let hues = (1..=HUES)
        .map(|n| format!(".e{n} {{ stroke: var(--lc-e{n}); }} .t{n} {{ fill: var(--lc-t{n}); }}\n"));
    let rules = format!("text {{ font-family: {FAMILIES}; }}\n{CSS_RULES}") + &hues.collect::<String>();
    let colours = variables(theme);
    let colours = colours.lines().filter_map(|line| line.trim().trim_end_matches(';').split_once(": "));
    colours.fold(rules, |rules, (name, colour)| rules.replace(&format!("var({name})"), colour))
}
