//! The overview's histogram bars and their legend.

use lightcone_sim::Ns;
use lightcone_sim::sorted::Map;
use lightcone_sim::trace::{FateKind, Instant, Lane};

use crate::base::classes::Class;
use crate::base::palette::{host_hue, hue};
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::Anchor;
use crate::base::text::{grouped, width};
use crate::base::view::Flow;
use crate::content::flights::ending;
use crate::layout::Layout;
use crate::layout::bar_scale::Scale;
use crate::shapes::overview::viewport::{Viewport, span};
use crate::shapes::pen::Pen;

/// The height of a full bar of events and of lost messages, in lane gaps.
const FULL_BAR_HEIGHTS: (f64, f64) = (0.46, 0.3);

/// The minimum height of a non-empty bar, in px.
const MIN_BAR_HEIGHT_PX: f64 = 1.5;

/// Individual messages are drawn only if the window has at least this many px per message.
const MIN_MESSAGE_ROOM_PX: f64 = 1.5;

#[derive(Clone, Debug)]
pub(super) struct Counts {
    /// The visible lanes, as (node index, across coordinate, bars).
    lanes: Vec<(usize, f64, Vec<Bar>)>,
    /// The count of a full bar, for servers and for clients: the largest visible count, rounded up.
    full: [u32; 2],
}

#[derive(Clone, Copy, Debug, Default)]
struct Bar {
    events: u32,
    lost: u32,
    /// The hue of the node's epoch at the end of the bar.
    hue: Option<u8>,
}

pub(super) fn count(viewport: &Viewport<'_>) -> Counts {
    let mut edges: Vec<Instant> =
        (0..=viewport.bars()).map(|bar| viewport.instant(viewport.edge(bar))).collect();
    // Exclude a hidden future, even within a bar.
    let last = viewport.last();
    edges.iter_mut().for_each(|edge| *edge = (*edge).min((last.0, last.1.saturating_add(1))));
    let lost = viewport.layout.index.as_deref().map_or(&[][..], |index| &index.lost);
    let mut most = [0, 0];
    let lanes = viewport.lanes().filter_map(|(lane, across)| {
        let node = viewport.layout.nodes.at(lane);
        let line = viewport.moment.trace.lane(node)?;
        let most = &mut most[usize::from(node.is_client())];
        let lost = lost.get(lane).map_or(&[][..], |lost| lost);
        let host = host_hue(viewport.moment.session, node);
        let mut events = count_events_before(line, edges[0], 0);
        let mut missing = lost.partition_point(|&at| at < edges[0]);
        let mut bars = Vec::with_capacity(edges.len());
        for &edge in &edges[1..] {
            let next = count_events_before(line, edge, events);
            let next_missing = missing + lost[missing..].partition_point(|&at| at < edge);
            let bar = Bar {
                events: (next - events) as u32,
                lost: (next_missing - missing) as u32,
                hue: hue_at(line, next).or(host),
            };
            *most = bar.events.max(bar.lost).max(*most);
            bars.push(bar);
            (events, missing) = (next, next_missing);
        }
        Some((lane, across, bars))
    });
    let lanes = lanes.collect();
    Counts { lanes, full: most.map(round_up) }
}

/// The number of a lane's events before `at`. `known` is a lower bound from which to search.
fn count_events_before(line: &Lane, at: Instant, known: usize) -> usize {
    known + line.events[known..].partition_point(|event| event.key.instant() < at)
}

/// The hue of a node's epoch after its first `events` events.
fn hue_at(line: &Lane, events: usize) -> Option<u8> {
    let index = line.statuses.partition_point(|&(from, _)| from as usize <= events);
    line.statuses[..index].last()?.1?.epoch.map(hue)
}

/// Rounds up to one significant digit, or to 15, 150, … where that is closer.
fn round_up(count: u32) -> u32 {
    let mut unit = 1_u32;
    while unit <= count / 10 {
        unit *= 10;
    }
    let round = count.div_ceil(unit).saturating_mul(unit);
    let half = unit + unit / 2;
    if count <= half && count > unit && unit > 1 { half } else { round }
}

impl Counts {
    pub fn scale(&self, viewport: &Viewport<'_>) -> Scale {
        let span = viewport.bar / viewport.layout.space.px_per_s;
        let span = rounded(Ns((span * 1e9).round() as u64));
        Scale { full: self.full, span, is_timed: viewport.layout.numbers.is_timed }
    }
}

/// Rounds to two significant digits.
fn rounded(span: Ns) -> Ns {
    let unit = 10_u64.pow(span.0.max(1).ilog10().saturating_sub(1));
    Ns((span.0 + unit / 2) / unit * unit)
}

/// Draws the bars: events above each lane, and lost messages below it.
pub(super) fn draw(pen: &mut Pen, viewport: &Viewport<'_>, counts: &Counts) {
    let gap = viewport.layout.lanes.gap;
    let air = viewport.bar * 0.2;
    let clear = 3.5;
    for (lane, across, bars) in &counts.lanes {
        let node = viewport.layout.nodes.at(*lane);
        let full = f64::from(counts.full[usize::from(node.is_client())]);
        let high = |count: u32, most: f64| (f64::from(count) / full * most * gap).max(MIN_BAR_HEIGHT_PX);
        let mut events: Map<Option<u8>, Vec<(Place, Place)>> = Map::new();
        let mut lost = Vec::new();
        for (place, bar) in bars.iter().enumerate() {
            let (from, to) = (viewport.edge(place), viewport.edge(place + 1) - air);
            if bar.events > 0 {
                let top = across - clear - high(bar.events, FULL_BAR_HEIGHTS.0);
                events.or_default(bar.hue).push(span(from, to, (top, across - clear)));
            }
            if bar.lost > 0 {
                let bottom = across + clear + high(bar.lost, FULL_BAR_HEIGHTS.1);
                lost.push(span(from, to, (across + clear, bottom)));
            }
        }
        for (hue, rects) in events.iter() {
            let class = if node.is_client() { "count client" } else { "count" };
            pen.rects(format!("{node}-{hue:?}"), class, rects).hue(*hue);
        }
        if !lost.is_empty() {
            pen.rects(format!("{node}-lost"), "count lost", &lost);
        }
    }
}

/// Draws the messages, if they are few enough to be told apart.
pub(super) fn arrows(pen: &mut Pen, viewport: &Viewport<'_>) {
    let trace = viewport.moment.trace;
    let (from, to) = (viewport.instant(viewport.window.0), viewport.instant(viewport.window.1));
    let ranges = viewport.lanes().filter_map(|(lane, across)| {
        let node = viewport.layout.nodes.at(lane);
        let line = trace.lane(node)?;
        let first = line.messages.partition_point(|message| message.sent < from);
        let last = line.messages.partition_point(|message| message.sent < to);
        Some((line, host_hue(viewport.moment.session, node), across, first..last))
    });
    let ranges: Vec<_> = ranges.collect();
    let count: usize = ranges.iter().map(|(.., range)| range.len()).sum();
    if count as f64 * MIN_MESSAGE_ROOM_PX > viewport.window.1 - viewport.window.0 {
        return;
    }
    let mut arrows: Map<Option<u8>, Vec<(Place, Place)>> = Map::new();
    let mut lost = Vec::new();
    for (line, host, across, range) in ranges {
        for message in &line.messages[range] {
            let Some(to_across) = viewport.layout.lanes.across(message.to) else { continue };
            let (over, part) = ending(message);
            if message.is_held() || over > viewport.last() {
                continue;
            }
            let (x0, x1) = (viewport.x(message.sent), viewport.x(message.fate.at));
            let end = at(x0 + (x1 - x0) * part, across + (to_across - across) * part);
            let is_lost =
                matches!(message.fate.kind, FateKind::Dropped | FateKind::Cut | FateKind::ToCrashed);
            let hue = hue_at(line, message.event as usize).or(host);
            let kind = if is_lost { &mut lost } else { arrows.or_default(hue) };
            kind.push((at(x0, across), end));
        }
    }
    for (hue, lines) in arrows.iter() {
        pen.lines(format!("{hue:?}"), format!("{} {}", Class::Arrow, Class::Far), lines).hue(*hue);
    }
    if !lost.is_empty() {
        pen.lines("lost", format!("{} {} lost", Class::Arrow, Class::Far), &lost);
    }
}

/// Draws the number of events between each pair of adjacent axis labels.
pub(super) fn sums(pen: &mut Pen, viewport: &Viewport<'_>) {
    let layout = viewport.layout;
    if layout.view.flow == Flow::TopToBottom {
        return;
    }
    let text = layout.view.text_px;
    let numbers =
        layout.numbers.within(&layout.event_layout.axis, viewport.window.0 - 1.0, viewport.window.1 + 1.0);
    for pair in numbers.windows(2) {
        let (from, to) = (pair[0].0, pair[1].0.min(viewport.known));
        if from >= to {
            break;
        }
        let (first, last) = (viewport.instant(from), viewport.instant(to));
        let count: usize = viewport
            .lanes()
            .filter_map(|(lane, _)| viewport.moment.trace.lane(layout.nodes.at(lane)))
            .map(|line| count_events_before(line, last, 0) - count_events_before(line, first, 0))
            .sum();
        let long = format!("{} events", grouped(count));
        let content = if width(&long, text) < (to - from) - text { long } else { grouped(count) };
        if count == 0 || width(&content, text) > to - from - text {
            continue;
        }
        let words = PlacedText {
            x: (from + to) / 2.0,
            y: layout.axis_across() + text * 3.0,
            anchor: Anchor::Middle,
            rotate: 0.0,
            size: text,
            bold: false,
            content,
        };
        pen.words(format!("sum {from}"), format!("{} sum", Class::AxisNumber), &words);
    }
}

pub(super) fn legend(pen: &mut Pen, layout: &Layout, scale: Scale) {
    let text = layout.view.text_px;
    if layout.view.flow == Flow::TopToBottom {
        return;
    }
    let words = PlacedText {
        x: text * 0.5,
        y: text * 2.0,
        anchor: Anchor::Start,
        rotate: 0.0,
        size: text,
        bold: false,
        content: "bars count events".to_owned(),
    };
    let words = match words.x + words.width() <= layout.gutter {
        true => words,
        false => PlacedText { content: "events".to_owned(), ..words },
    };
    pen.words("what", Class::AxisNumber, &words)
        .title("Zoomed out: bars count events. Zoom in or double-click to see each event.");
    let rows = [("count", scale.full[0]), ("count client", scale.full[1])];
    for (row, (class, full)) in rows.into_iter().filter(|(_, full)| *full > 0).enumerate() {
        let (x, y) = (text * 0.9, layout.axis_across() + text * (1.5 + 1.5 * row as f64));
        pen.rect(
            format!("full {row}"),
            class,
            at(x, y - text * 0.95),
            at(x + text * 0.35, y + text * 0.1),
            0.0,
        );
        let words = PlacedText {
            x: x + text * 0.8,
            y,
            anchor: Anchor::Start,
            rotate: 0.0,
            size: text,
            bold: false,
            content: scale.summary(full, ""),
        };
        pen.words(format!("scale {row}"), Class::AxisNumber, &words)
            .title(format!("A full bar stands for {scale}"));
    }
}
