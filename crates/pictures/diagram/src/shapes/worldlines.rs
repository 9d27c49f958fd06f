//! Draws the nodes' lanes. The line's weight shows the role, and its hue shows the epoch. The line has a gap while the
//! node is down, looks like a ladder while it is paused, and is doubled while it waits for the disk. Ticks show the
//! node's own clock.

use lightcone_sim::ids::EventId;
use lightcone_sim::protocol::Weight;
use lightcone_sim::trace::Lane;
use lightcone_sim::{NodeId, Ns};

use crate::base::palette::{host_hue, hue_in};
use crate::base::place::at;
use crate::base::scene::{Shape, Target};
use crate::content::rivals::{end_of_support, rival_hue};
use crate::content::stale::Stale;
use crate::content::status::status_text;
use crate::layout::Layout;
use crate::layout::event_layout::EventLayout;
use crate::layout::lane_spans::{LaneSpan, LaneSpanKind};
use crate::layout::lanes::Lanes;
use crate::layout::measures::{CHUNK, LEAD};
use crate::layout::ticks::ticks_of;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

pub(crate) fn chunk(
    pen: &mut Pen,
    moment: &Moment<'_>,
    (lanes, event_layout): (&Lanes, &EventLayout),
    (lane_spans, stales): (&[LaneSpan], &[Stale]),
    chunk: usize,
    unit: f64,
) {
    let (from, to) = (chunk as f64 * CHUNK, ((chunk + 1) as f64 * CHUNK).min(event_layout.end));
    for &node in lanes.shown() {
        let (Some(lane), Some(across)) = (moment.trace.nodes().index(node), lanes.across(node)) else {
            continue;
        };
        let Some(line) = moment.trace.lane(node) else { continue };
        let to =
            if moment.hides_future { to.min(event_layout.axis.x_on(lane, moment.now.instant())) } else { to };
        if lanes.together(node).len() > 1 {
            // Draw a shared lane hollow, since it has no single role.
            for class in ["lane group", "lane-stale"].into_iter().filter(|_| from.max(LEAD) < to) {
                pen.line(format!("{node} {class}"), class, at(from.max(LEAD), across), at(to, across))
                    .target(Target::Lane(node));
            }
            continue;
        }
        for (position, span) in spans(line, event_layout, lane, (from, to)).into_iter().enumerate() {
            let (class, epoch) = look(line, span.status);
            let class = if node.is_client() { format!("{class} client") } else { class.to_owned() };
            let usual = hue_in(moment.session, epoch).or(host_hue(moment.session, node));

            let first = EventId { node, index: line.statuses[span.status].0 };
            let rival = rival_hue(moment.session, first);
            let end =
                rival.and_then(|_| event_layout.event(lane, end_of_support(moment.trace, first)?.index));
            let middle = end.unwrap_or(span.to).clamp(span.from, span.to);
            for (key, from, to, hue) in
                [("", span.from, middle, rival.or(usual)), ("-led", middle, span.to, usual)]
            {
                if from < to {
                    pen.line(
                        format!("{node}-{position}{key}"),
                        class.clone(),
                        at(from, across),
                        at(to, across),
                    )
                    .hue(hue)
                    .target(Target::Lane(node))
                    .title(status_text(
                        moment.session,
                        &node.to_string(),
                        line,
                        span.status,
                    ));
                }
            }

            let stale = stales.iter().find(|stale| stale.lane == lane && stale.status == span.status);
            if let Some(stale) = stale {
                let from = event_layout.axis.x_on(lane, stale.since).max(span.from);
                if from < span.to {
                    pen.line(
                        format!("{node}-{position}-stale"),
                        "lane-stale",
                        at(from, across),
                        at(span.to, across),
                    );
                }
            }
        }
        for lane_span in
            lane_spans.iter().filter(|lane_span| lane_span.lane == lane && moment.shows(lane_span.since))
        {
            let (a, b) = (lane_span.from.max(from), lane_span.to.min(to));
            if a < b {
                mark(pen, (node, lane_span), (a, b), across, unit);
            }
        }
    }
}

/// A part of a lane with a single status.
pub(crate) struct Span {
    pub from: f64,
    pub to: f64,
    /// An index into the lane's statuses.
    pub status: usize,
}

/// Splits the range `from..to` of a lane by status.
pub(crate) fn spans(
    line: &Lane,
    event_layout: &EventLayout,
    lane: usize,
    (from, to): (f64, f64),
) -> Vec<Span> {
    let x_of = |position: usize| match line.statuses.get(position)?.0 {
        // A sketch's nodes exist before their first event.
        0 => Some(LEAD),
        index => event_layout.event(lane, index),
    };
    let first = line.statuses.partition_point(|&(index, _)| {
        index == 0 || event_layout.event(lane, index).is_some_and(|x| x < from)
    });
    let mut spans = Vec::new();
    // Draw nothing before the first boot, rather than showing the node as down.
    let start = line.statuses.iter().position(|(_, status)| status.is_some()).unwrap_or(usize::MAX);
    for status in first.saturating_sub(1).max(start)..line.statuses.len() {
        let (Some(begin), end) = (x_of(status), x_of(status + 1).unwrap_or(event_layout.end)) else {
            continue;
        };
        if begin >= to {
            break;
        }
        let (a, b) = (begin.max(from), end.min(to));
        if a < b {
            spans.push(Span { from: a, to: b, status });
        }
    }
    spans
}

pub(crate) fn look(line: &Lane, status: usize) -> (&'static str, Option<u64>) {
    match line.statuses[status].1 {
        None => ("lane down", None),
        Some(status) => {
            let class = match status.weight {
                Weight::Thin => "lane thin",
                Weight::Dashed => "lane dashed",
                Weight::Thick => "lane thick",
            };
            (class, status.epoch)
        }
    }
}

pub(crate) fn mark(
    pen: &mut Pen,
    (node, lane_span): (NodeId, &LaneSpan),
    (from, to): (f64, f64),
    across: f64,
    unit: f64,
) {
    let begin = lane_span.from as i64;
    match lane_span.kind {
        LaneSpanKind::Lies => {
            let beside = across - 4.5 * unit;
            pen.line(format!("{node}-lies-{begin}"), "lane-lies", at(from, beside), at(to, beside))
                .title(format!("{node} is byzantine: it may say anything"));
        }
        LaneSpanKind::Writes => {
            rails(pen, &format!("{node}-write-{begin}"), (from, to), across, (unit, false))
                .title("writes to its disk, and waits");
        }
        LaneSpanKind::Stands => {
            rails(pen, &format!("{node}-still-{begin}"), (from, to), across, (unit, true))
                .title("stands still");
        }
    }
}

/// Draws part of a lane as two parallel lines, joined like a ladder if `has_rungs` is set.
fn rails<'pen>(
    pen: &'pen mut Pen,
    key: &str,
    (from, to): (f64, f64),
    across: f64,
    (unit, has_rungs): (f64, bool),
) -> &'pen mut Shape {
    let half = 3.5 * unit;
    pen.rect(format!("{key}-ground"), "still-ground", at(from, across - half), at(to, across + half), 0.0);
    let mut way = pen.way();
    for side in [-half, half] {
        way = way.to(at(from, across + side)).line(at(to, across + side));
    }
    let step = 9.0 * unit;
    let mut along = (from / step).ceil() * step;
    while has_rungs && along < to {
        way = way.to(at(along, across - half)).line(at(along, across + half));
        along += step;
    }
    pen.path(key, "still", way)
}

/// Draws the ticks of every node's own clock in a chunk, up to the position `until`.
pub(crate) fn ticks(pen: &mut Pen, moment: &Moment<'_>, layout: &Layout, (chunk, until): (usize, f64)) {
    let Layout { lanes, event_layout, view, .. } = layout;
    let unit = view.text_px / 12.0;
    for &node in lanes.shown().iter().filter(|_| !moment.trace.is_sketch()) {
        let line = moment.trace.lane(node).filter(|line| layout.has_ticks(line));
        let (Some(across), Some(line)) = (lanes.across(node), line) else { continue };
        let (ticks, step) = ticks_of(line, event_layout, (view, layout.space.px_per_s), chunk);
        let mut way = pen.way();
        for tick in ticks.iter().filter(|tick| tick.x <= until.min(event_layout.end)) {
            let length = if tick.is_long { 6.5 } else { 4.5 };
            way = way.to(at(tick.x, across + 3.0 * unit)).line(at(tick.x, across + (3.0 + length) * unit));
        }
        if !way.is_empty() {
            pen.path(node.to_string(), "ticks", way)
                .title(format!("{node}'s own clock: a tick each {}", seconds(step)));
        }
    }
}

/// Formats a duration, given in seconds, with a suitable unit.
pub(crate) fn seconds(span: f64) -> String {
    Ns((span * 1e9).round() as u64).to_string()
}
