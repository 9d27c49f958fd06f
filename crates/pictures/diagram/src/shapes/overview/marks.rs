//! Marks drawn individually at any zoom: worldlines, faults and the selection.

use lightcone_sim::ids::MsgId;
use lightcone_sim::sorted::Map;
use lightcone_sim::trace::{EventKind, Lane};

use crate::base::classes::Class;
use crate::base::palette::{host_hue, hue};
use crate::base::place::{Place, at};
use crate::base::scene::Target;
use crate::base::view::Selected;
use crate::content::flights::ending;
use crate::content::index::Fault;
use crate::shapes::overview::viewport::{Viewport, span};
use crate::shapes::pen::{CROSS, Pen};
use crate::shapes::worldlines;

/// The minimum distance between marks on a lane, in px. Closer marks are skipped or merged.
pub(super) const APART: f64 = 14.0;

/// With more visible status changes than this, a lane's status is sampled once per bar.
const MAX_STATUS_CHANGES: usize = 400;

type Lines = Vec<(Place, Place)>;

/// Draws the worldlines: role as weight, epoch as hue, gaps where a node is down.
pub(super) fn lanes(pen: &mut Pen, viewport: &Viewport<'_>) {
    let (trace, known) = (viewport.moment.trace, viewport.known.min(viewport.window.1));
    for (lane, across) in viewport.lanes() {
        let node = viewport.layout.nodes.at(lane);
        let Some(line) = trace.lane(node) else { continue };
        let mut spans: Map<(&'static str, Option<u8>), Lines> = Map::new();
        for (status, from, to) in changes(line, viewport) {
            let (from, to) = (from.max(viewport.window.0), to.min(known));
            if from < to {
                let (class, epoch) = worldlines::look(line, status);
                spans.or_default((class, epoch.map(hue))).push((at(from, across), at(to, across)));
            }
        }
        for ((class, hue), lines) in spans.iter() {
            let class = if node.is_client() { format!("{class} client") } else { (*class).to_owned() };
            pen.lines(format!("{node} {class} {hue:?}"), class, lines)
                .hue(hue.or(host_hue(viewport.moment.session, node)));
        }
        draw_pauses(pen, viewport, lane, across);
    }
}

/// A lane's visible statuses, as (status index, start px, end px).
pub(super) fn changes(line: &Lane, viewport: &Viewport<'_>) -> Vec<(usize, f64, f64)> {
    let x_of = |status: usize| {
        // A sketch's nodes exist before their first event.
        if line.statuses.get(status).is_some_and(|&(index, _)| index == 0) {
            return viewport.x(Default::default());
        }
        let event = line
            .statuses
            .get(status)
            .and_then(|&(index, _)| line.events.get((index as usize).checked_sub(1)?));
        event.map_or(viewport.layout.event_layout.end, |event| viewport.x(event.key.instant()))
    };
    // A node has no lane before its first boot.
    let Some(start) = line.statuses.iter().position(|(_, status)| status.is_some()) else {
        return Vec::new();
    };
    let place = |x: f64| {
        let events = line.events.partition_point(|event| event.key.instant() < viewport.instant(x));
        line.statuses.partition_point(|&(from, _)| from as usize <= events)
    };
    let first = place(viewport.window.0).saturating_sub(1).max(start);
    let last = place(viewport.window.1).max(first + 1).min(line.statuses.len());
    if last - first <= MAX_STATUS_CHANGES {
        return (first..last).map(|status| (status, x_of(status), x_of(status + 1))).collect();
    }
    let at_bar = |bar: usize| {
        Some((place(viewport.edge(bar + 1)).checked_sub(1)?, viewport.edge(bar), viewport.edge(bar + 1)))
    };
    (0..viewport.bars()).filter_map(at_bar).filter(|&(status, ..)| status >= start).collect()
}

/// Draws a double line where a node is paused.
fn draw_pauses(pen: &mut Pen, viewport: &Viewport<'_>, lane: usize, across: f64) {
    let mut open: Option<f64> = None;
    let mut spans = Vec::new();
    for fault in faults_of(viewport, lane) {
        match (fault.kind, open) {
            (EventKind::Pause, None) => open = Some(viewport.x(fault.at)),
            (EventKind::Resume | EventKind::Crash | EventKind::Amnesia, Some(from)) => {
                spans.push((from, viewport.x(fault.at)));
                open = None;
            }
            _ => {}
        }
    }
    spans.extend(open.map(|from| (from, viewport.known)));
    let cut =
        |(from, to): (f64, f64)| (from.max(viewport.window.0), to.min(viewport.window.1).min(viewport.known));
    let spans: Vec<(f64, f64)> = spans.into_iter().map(cut).filter(|(from, to)| to - from >= 2.0).collect();
    if spans.is_empty() {
        return;
    }
    let ground: Vec<_> =
        spans.iter().map(|&(from, to)| span(from, to, (across - 3.5, across + 3.5))).collect();
    pen.rects(format!("{lane}-still-ground"), "still-ground", &ground);
    let rail =
        |side: f64| spans.iter().map(move |&(from, to)| (at(from, across + side), at(to, across + side)));
    pen.lines(format!("{lane}-still"), "still", &rail(-3.5).chain(rail(3.5)).collect::<Vec<_>>());
}

fn faults_of<'a>(viewport: &'a Viewport<'_>, lane: usize) -> impl Iterator<Item = &'a Fault> {
    let all = viewport.layout.index.as_deref().and_then(|index| index.faults.get(lane));
    let last = viewport.last();
    all.into_iter().flatten().take_while(move |fault| fault.at <= last)
}

/// A lane's crashes and recoveries with their positions, except those too close to the previous one.
pub(super) fn marked_faults<'a>(viewport: &'a Viewport<'_>, lane: usize) -> Vec<(&'a Fault, f64)> {
    let apart = APART * viewport.layout.view.text_px / 12.0;
    let mut marked: Vec<(&Fault, f64)> = Vec::new();
    for fault in faults_of(viewport, lane) {
        let x = viewport.x(fault.at);
        let has_mark = matches!(fault.kind, EventKind::Crash | EventKind::Amnesia | EventKind::Recover);
        let is_clear = marked.last().is_none_or(|last| x >= last.1 + apart);
        if has_mark && is_clear && (viewport.window.0..=viewport.window.1).contains(&x) {
            marked.push((fault, x));
        }
    }
    marked
}

pub(super) fn faults(pen: &mut Pen, viewport: &Viewport<'_>) {
    let unit = viewport.layout.view.text_px / 12.0;
    for (lane, across) in viewport.lanes() {
        for (fault, x) in marked_faults(viewport, lane) {
            let key = fault.id.to_string();
            let drawn = if fault.kind == EventKind::Recover {
                pen.circle(key, Class::Recover, at(x, across), 3.5 * unit)
            } else {
                let way = pen.way().glyph(at(x, across), CROSS, unit);
                pen.path(key, Class::Crash, way)
            };
            let when = viewport.moment.trace.when(fault.at.0);
            drawn.target(Target::Event(fault.id)).title(format!(
                "{}: {}, at {when}",
                fault.id.node,
                fault.kind.name()
            ));
        }
    }
}

pub(super) fn selected(pen: &mut Pen, viewport: &Viewport<'_>) {
    let Some(related) = viewport.moment.related else { return };
    let unit = viewport.layout.view.text_px / 12.0;
    match related.selected {
        Selected::Event(id) => {
            let Some(event) = viewport.moment.trace.event(id) else { return };
            let Some(across) = viewport.layout.lanes.across(id.node) else { return };
            pen.circle("selected", "selected", at(viewport.x(event.key.instant()), across), 6.0 * unit)
                .target(Target::Event(id))
                .title(id.to_string());
        }
        Selected::Message(id) => {
            if let Some((from, to)) = message(viewport, id) {
                pen.line("selected", "selected-line", from, to)
                    .target(Target::Message(id))
                    .title(id.to_string());
            }
        }
    }
}

fn message(viewport: &Viewport<'_>, id: MsgId) -> Option<(Place, Place)> {
    let message = viewport.moment.trace.message(id).filter(|message| !message.is_held())?;
    let (over, _) = ending(message);
    let over = over.min(viewport.last());
    let lanes = &viewport.layout.lanes;
    Some((
        at(viewport.x(message.sent), lanes.across(id.node)?),
        at(viewport.x(over), lanes.across(message.to)?),
    ))
}
