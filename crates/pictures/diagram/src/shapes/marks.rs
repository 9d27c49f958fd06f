//! Draws the marks on lanes: events, timers, crashes, recoveries and folded messages.

use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::protocol::Weight;
use lightcone_sim::trace::{EventKind, EventRecord, Instant};
use lightcone_sim::words::tooltip;

use crate::base::classes::Class;
use crate::base::palette::{host_hue, hue, hue_in};
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::{Anchor, Shape, Target};
use crate::base::text::{grouped, width};
use crate::content::fold::Folds;
use crate::content::locals::FoldedEvents;
use crate::content::names::name_of;
use crate::content::rivals::rival_hue;
use crate::content::table::is_error;
use crate::content::titles::lost_its_disk;
use crate::layout::event_layout::{Chunk, EventLayout, events_in};
use crate::layout::lanes::Lanes;
use crate::layout::pulses::{Pulse, pulses_in};
use crate::shapes::moment::{Emphasis, Moment};
use crate::shapes::pen::{AGAIN, CROSS, HEART, Pen, TIMER};

/// With more events than this on one lane of a chunk, marks less than 1 px apart are skipped.
pub(crate) const CROWDED: u32 = 260;

pub(crate) fn chunk(
    pen: &mut Pen,
    moment: &Moment<'_>,
    (lanes, event_layout, folds): (&Lanes, &EventLayout, &Folds),
    pulses: &[Pulse],
    chunk: usize,
    unit: f64,
) {
    // In a dense chunk, mark only faults and other events that run no handler.
    let is_dense = event_layout.chunks.get(chunk).is_some_and(Chunk::is_dense);
    for (lane, (node, line)) in moment.trace.lanes().enumerate() {
        let Some(across) = lanes.across_at(lane) else { continue };
        let events = events_in(event_layout, lane, chunk);
        let crowded = events.end().saturating_sub(*events.start()) > CROWDED;
        let mut last = f64::NEG_INFINITY;
        for index in folds.drawn(lane, events) {
            let id = EventId { node, index };
            let (Some(x), Some(event)) =
                (event_layout.event(lane, index), line.events.get(index as usize - 1))
            else {
                continue;
            };
            if !moment.shows_event(id) {
                continue;
            }
            if event.kind.is_activation() && (is_dense || crowded && x - last < 1.0) {
                continue;
            }
            last = x;
            if let Some(bunch) = folds.bunch(lane, index) {
                mark(pen, moment, (node, bunch), at(x, across), unit);
                continue;
            }
            moment.draw_once(pen, Target::Event(id), &|pen| {
                let dim = moment.event_emphasis(lane, id).classes();
                event_mark(pen, moment, (lane, id, event), at(x, across), unit, dim);
            });
        }
    }
    if is_dense {
        return;
    }
    let known = event_layout.axis.x_of(moment.now.instant());
    for pulse in pulses_in(pulses, chunk) {
        let Some(across) = lanes.across_at(pulse.lane) else { continue };
        if moment.shows(pulse.stretch.from) && (!moment.hides_future || pulse.x <= known) {
            pulse_mark(pen, moment, pulse, at(pulse.x, across), unit);
        }
    }
}

/// A triangle, for an error in a log.
const WARNING: &str = "m0 -8l7.5 13h-15z";

pub(crate) fn event_mark(
    pen: &mut Pen,
    moment: &Moment<'_>,
    (lane, id, event): (usize, EventId, &EventRecord),
    place: Place,
    u: f64,
    more: &str,
) {
    let u = if moment.focus.is_some_and(|focus| focus.events.contains(&id)) { u * 1.2 } else { u };
    let key = id.to_string();
    let status = moment.trace.status(id.node, event.key);
    let epoch =
        hue_in(moment.session, status.and_then(|status| status.epoch)).or(host_hue(moment.session, id.node));
    let sends = !moment.trace.sends(id).is_empty();
    let client = if id.node.is_client() { " client" } else { "" };
    let class = |class: Class, detail: &str| format!("{class}{detail}{client}{more}");
    let shape = match event.kind {
        _ if is_error(moment.session, id) => {
            let way = pen.way().glyph(place, WARNING, u);
            pen.path(key, class(Class::Event, " error"), way)
        }
        EventKind::Boot => pen.circle(key, class(Class::Event, " boot"), place, 3.2 * u),
        EventKind::Message | EventKind::Op | EventKind::Local | EventKind::Written => {
            let (detail, r) = if sends { (" sends", 3.6) } else { ("", 2.8) };
            // A sketch draws all events large.
            let r = if moment.trace.is_sketch() { 4.0 } else { r };
            // A larger dot stands out on a thick lane.
            let is_thick = status.is_some_and(|status| status.weight == Weight::Thick);
            pen.circle(key, class(Class::Event, detail), place, if is_thick { 4.4 * u } else { r * u })
        }
        EventKind::Timer => {
            let way = pen.way().glyph(place, TIMER, u);
            pen.path(key, class(Class::Timer, ""), way)
        }
        EventKind::Crash | EventKind::Amnesia => {
            let way = pen.way().glyph(place, CROSS, 1.1 * u);
            pen.path(key, class(Class::Crash, ""), way)
        }
        EventKind::Recover => {
            let detail = if lost_its_disk(moment.trace, lane, id.index) { " amnesia" } else { "" };
            pen.circle(key, class(Class::Recover, detail), place, 5.0 * u)
        }
        EventKind::Clock => {
            let way = pen.way().glyph(place, "m0 3l5 8h-10z", u);
            pen.path(key, class(Class::ClockSet, ""), way)
        }
        EventKind::Byzantine | EventKind::Honest => {
            // A half-empty diamond for turning Byzantine, and a solid one for turning honest.
            let two = event.kind == EventKind::Byzantine;
            let way = if two { "m0 -6l6 6l-6 6l-6 -6zm0 2v8l-4 -4z" } else { "m0 -5l5 5l-5 5l-5 -5z" };
            let way = pen.way().glyph(place, way, u);
            pen.path(key, class(Class::Byzantine, ""), way)
        }
        EventKind::Cut | EventKind::Heal => {
            bar(pen, key, format!("link-event{client}{more}"), place, 4.0 * u)
        }
        _ => bar(pen, key, class(Class::PauseEdge, ""), place, 7.0 * u),
    };
    shape
        .hue(rival_hue(moment.session, id).or(epoch))
        .target(Target::Event(id))
        .title(tooltip(moment.session, id));
}

fn bar(pen: &mut Pen, key: String, class: String, place: Place, half: f64) -> &mut Shape {
    let (one, other) = (at(place.along, place.across - half), at(place.along, place.across + half));
    pen.line(key, class, one, other)
}

/// Draws a heart for folded heartbeats, or a looping arrow for folded retries. Both are paths, so they need no font.
pub(crate) fn pulse_mark(pen: &mut Pen, moment: &Moment<'_>, pulse: &Pulse, place: Place, u: f64) {
    let stretch = &pulse.stretch;
    let (again, glyph) = if pulse.is_retry { (" again", AGAIN) } else { ("", HEART) };
    let way = pen.way().glyph(place, glyph, u);
    let aside = if moment.focus.is_some() { Emphasis::OutOfFocus.classes() } else { "" };
    if moment.focus.is_none() {
        pen.circle(format!("{}-ground", stretch.first), "pulse-ground", place, 8.0 * u);
    }
    let client = if stretch.node.is_client() { " client" } else { "" };
    pen.path(stretch.first.to_string(), format!("{}{again}{client}{aside}", Class::Pulse), way)
        .hue(stretch.epoch.map(hue))
        .target(Target::Message(stretch.first))
        .title(pulse_title(moment, pulse));
}

fn pulse_title(moment: &Moment<'_>, pulse: &Pulse) -> String {
    let stretch = &pulse.stretch;
    let what = if pulse.is_retry { "the same" } else { "routine messages" };
    if !moment.shows(stretch.to) {
        return format!("{} sends {what}, from {}", stretch.node, stretch.from.0);
    }
    let span = |from: Instant, to: Instant| {
        if from == to { format!("at {}", from.0) } else { format!("from {} to {}", from.0, to.0) }
    };
    format!(
        "{} sends {what} {} times, {} in all, {}",
        stretch.node,
        grouped(stretch.rounds as usize),
        grouped(stretch.messages as usize),
        span(stretch.from, stretch.to)
    )
}

pub(crate) fn mark(
    pen: &mut Pen,
    moment: &Moment<'_>,
    (node, bunch): (NodeId, FoldedEvents),
    place: Place,
    unit: f64,
) {
    let id = EventId { node, index: bunch.first };
    let count = grouped(bunch.count() as usize);
    let size = 12.0 * unit;
    let (x, y) = pen.flow.xy(place);
    let half = width(&count, size) / 2.0 + 4.0 * unit;
    let corners = [(x - half, y - 8.5 * unit), (x + half, y + 8.5 * unit)];
    let [one, other] = corners.map(|(x, y)| pen.flow.place(x, y));
    let times = [bunch.first, bunch.last].map(|index| {
        moment
            .trace
            .event(EventId { node, index })
            .map(|event| moment.trace.when(event.at()))
            .unwrap_or_default()
    });
    let title = format!(
        "{count} events of {} between two messages, {} to {}. Click to see each",
        name_of(moment.session.scenario(), node),
        times[0],
        times[1]
    );
    pen.rect(format!("{id}-bunch"), "bunch", one, other, 5.0 * unit)
        .hue(host_hue(moment.session, node))
        .target(Target::Event(id))
        .title(title.clone());
    let words = PlacedText {
        x,
        y: y + 4.2 * unit,
        anchor: Anchor::Middle,
        rotate: 0.0,
        size,
        bold: false,
        content: count,
    };
    pen.words(format!("{id}-count"), "bunch-count", &words).target(Target::Event(id)).title(title);
}
