//! A cut through named events, which stand in causal order. The inside of the cut is tinted.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::illustration::{Cut, Form, Illustration};
use lightcone_sim::sorted::{Map, sort_by_key};
use lightcone_sim::trace::Trace;
use lightcone_sim::{NodeId, Session};

use super::IllustrationView;
use super::canvas::{Canvas, between, distance};
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::{Anchor, Target};
use crate::base::view::{Stamps, View};
use crate::content::focus::gather;
use crate::layout::geometry::Area;
use crate::layout::tail::not_shown;

const MAX_EVENTS: usize = 48;
/// The number of events that are drawn after the playhead, unless a focus sets the end.
const EVENTS_AFTER_PLAYHEAD: usize = 6;

fn event_name(session: &dyn Session, event: EventId) -> String {
    let name = session.scenario().names.get(&event.node);
    name.map_or_else(|| event.to_string(), |name| format!("{name}:{}", event.index))
}

fn receiver(trace: &Trace, id: MsgId) -> Option<EventId> {
    trace.message(id).map(|message| EventId { node: message.to, index: message.fate.event })
}

pub(super) fn judged(session: &dyn Session, wanted: &IllustrationView, now: Key) -> Illustration {
    let trace = session.trace();
    let count = |node| match wanted.frontier.iter().rfind(|event| event.node == node) {
        None if wanted.frontier.is_empty() => trace.node_count_until(node, now),
        last => last.map_or(0, |event| event.index),
    };
    let counts: Vec<u32> = trace.nodes().iter().map(count).collect();
    let sentence = match trace.orphan(&counts).and_then(|id| receiver(trace, id).zip(trace.sender(id))) {
        _ if wanted.hides_verdict => "The tinted events are inside the cut.".to_owned(),
        Some((effect, cause)) => {
            let [effect, cause] = [effect, cause].map(|event| event_name(session, event));
            format!("Inconsistent: {effect} is inside, and its cause {cause} is not.")
        }
        None if trace.is_consistent(&counts) => {
            "Consistent: the cut holds every cause of its events.".to_owned()
        }
        None => "Inconsistent: an event is inside, and one of its causes is not.".to_owned(),
    };
    let cut =
        Cut { counts: trace.nodes().iter().zip(counts).collect(), marks_orphans: !wanted.hides_verdict };
    Illustration { form: Form::Cut(cut), sentence }
}

/// Gives each event the first column after its causes. Returns the columns and their number.
fn columns(trace: &Trace, events: &[EventId]) -> (Map<EventId, u32>, u32) {
    let mut columns: Map<EventId, u32> = Map::new();
    for &event in events {
        let previous = EventId { index: event.index - 1, ..event };
        let causes = trace.received_at(event).filter_map(|id| trace.sender(id)).chain([previous]);
        let column = causes.filter_map(|cause| columns.get(&cause)).max().map_or(0, |last| last + 1);
        columns.insert(event, column);
    }
    let count = columns.values().max().map_or(1, |last| last + 1);
    (columns, count)
}

/// The events to choose from, in order: the last ones up to the end of the focus, or to shortly after the playhead.
fn candidates(trace: &Trace, lanes: &[(NodeId, u32)], view: &View, now: Key) -> Vec<EventId> {
    let past = trace.count_until(now);
    let end = match view.focus.as_ref().and_then(|focus| focus.to) {
        _ if view.hide_future => past,
        Some(to) => trace.count_until(Key::end_of(to)).max(past),
        None => trace.order().len().min(past + EVENTS_AFTER_PLAYHEAD),
    };
    let events = trace.order()[end.saturating_sub(MAX_EVENTS)..end].iter().copied();
    events.filter(|event| lanes.iter().any(|lane| lane.0 == event.node)).collect()
}

/// The lanes to draw. If rows of `least_row` em do not fit and the picture cannot scroll, leaves out the nodes that
/// have been idle longest, and names them.
fn lanes(canvas: &mut Canvas<'_>, cut: &Cut, view: &View, least_row: f64) -> Vec<(NodeId, u32)> {
    let mut lanes: Vec<_> =
        cut.counts.iter().copied().filter(|it| !view.hidden_nodes.contains(&it.0)).collect();
    let rows = |height: f64| (((height / canvas.em - 1.5) / least_row) as usize).max(2);
    if canvas.scrolls || lanes.len() <= rows(canvas.height) {
        return lanes;
    }

    let trace = canvas.session.trace();
    let mut idle = lanes.clone();
    sort_by_key(&mut idle, |&(node, index)| trace.event(EventId { node, index }).map(|event| event.key));
    idle.truncate(lanes.len() - rows(canvas.height));
    let names: Vec<String> =
        lanes.iter().filter(|lane| idle.contains(lane)).map(|lane| canvas.name(lane.0)).collect();
    lanes.retain(|lane| !idle.contains(lane));

    let note =
        not_shown(&names.iter().map(String::as_str).collect::<Vec<_>>(), canvas.width / canvas.em - 1.0);
    let words = PlacedText::unplaced(note.unwrap_or_default(), canvas.em, false);
    canvas
        .pen
        .left_out(&PlacedText { x: canvas.em / 2.0, y: canvas.height + 0.1 * canvas.em, ..words }, &names);
    lanes
}

pub(super) fn draw(canvas: &mut Canvas<'_>, cut: &Cut, view: &View) {
    let (em, session, trace) = (canvas.em, canvas.session, canvas.session.trace());
    // The height of an event's name and stamp, from the lane on.
    let words = if view.stamps == Stamps::None { 1.55 } else { 2.65 };
    let least_row = words + if canvas.scrolls { 1.25 } else { 0.4 };
    let lanes = lanes(canvas, cut, view, least_row);

    let is_inside = |event: EventId| lanes.iter().any(|it| it.0 == event.node && event.index <= it.1);
    let events = candidates(trace, &lanes, view, canvas.now);
    let names = lanes.iter().map(|lane| canvas.text_width(&canvas.name(lane.0)));
    let (left, right) =
        (names.fold(em, f64::max).min(canvas.width / 3.0) + 1.2 * em, canvas.width - 0.6 * em);
    let widths = events.iter().map(|&event| canvas.text_width(&event_name(session, event)));
    let most = (right - left) / (widths.fold(0.0, f64::max) + 0.6 * em);
    // Trim the side of the cut that has more events, until the rest fits.
    let mut events = &events[..];
    while events.len() > 1 && f64::from(columns(trace, events).1) > most {
        let inside = events.iter().filter(|&&event| is_inside(event)).count();
        events = if 2 * inside > events.len() { &events[1..] } else { &events[..events.len() - 1] };
    }
    let (columns, count) = columns(trace, events);
    let step = (right - left) / (f64::from(count) + 0.25);
    let (top, row) = canvas.rows(lanes.len(), (least_row, 9.0), (1.2, 0.3));
    let lane = |node| lanes.iter().position(|lane| lane.0 == node).unwrap_or(0);
    let y = |node| top + (lane(node) as f64 + 0.5) * row;
    // Shift every other lane, so that an arrow across it misses its events.
    let shift = |node| 0.5 + 0.25 * (lane(node) % 2) as f64;
    let place = |event: EventId| {
        Some(at(left + (f64::from(*columns.get(&event)?) + shift(event.node)) * step, y(event.node)))
    };
    let has_two_sides = row >= 2.0 * words * em;
    let crossing = |&(node, _): &(NodeId, u32)| {
        let last = events.iter().rfind(|&&event| event.node == node && is_inside(event));
        let x = last.and_then(|&event| place(event)).map_or(left, |last| last.along + step / 2.0);
        // If the lanes are close together, all labels are above their events, so the cut's line must bend above the
        // labels.
        let [above, below] =
            if has_two_sides { [0.45 * row; 2] } else { [words * em, (row - words * em).min(0.4 * row)] };
        [at(x, y(node) - above), at(x, y(node) + below)]
    };
    let frontier: Vec<Place> = lanes.iter().flat_map(crossing).collect();
    let [first, .., last] = frontier[..] else { return };
    canvas.line("wash active", &[&frontier[..], &[at(left, last.across), at(left, first.across)]].concat());
    for &(node, _) in &lanes {
        canvas.line("lane", &[at(left, y(node)), at(right, y(node))]);
        let name = canvas.shortened(&canvas.name(node), canvas.width / 3.0);
        canvas.text("name", at(left - 0.6 * em, y(node)), Anchor::End, &name);
    }
    canvas.line("frontier", &frontier);
    let focus = view.focus.as_ref().map(|focus| gather(session, focus).0.messages);
    let received = events.iter().flat_map(|&event| trace.received_at(event));
    let is_under_way = |id: &MsgId| {
        trace.message(*id).is_some_and(|message| message.is_under_way(canvas.now.instant()))
            && receiver(trace, *id).and_then(place).is_none()
    };
    let under_way: Vec<MsgId> = focus.iter().flat_map(|it| it.iter().copied()).filter(is_under_way).collect();
    let mut labels = Vec::new();
    for id in received.chain(under_way) {
        let Some((sender, event)) = trace.sender(id).zip(receiver(trace, id)) else { continue };
        let Some(from) = place(sender) else { continue };
        let is_aside = focus.as_ref().is_some_and(|focus| !focus.contains(&id));
        let (to, class) = match place(event) {
            None => (between(from, at(right, y(event.node)), 0.7), "plain dashed"),
            Some(to) if cut.marks_orphans && is_inside(event) && !is_inside(sender) => (to, "alarm heavy"),
            Some(to) => (to, if is_aside { "faint" } else { "plain" }),
        };
        let label = session.message(id).map(|view| view.label).unwrap_or_default();
        arrow(canvas, (from, to), id, &label, class);
        let crosses = place(event).is_none() || is_inside(event) != is_inside(sender);
        labels.extend((crosses && !is_aside).then_some(((from, to), label)));
    }

    for (event, centre) in events.iter().filter_map(|&event| Some((event, place(event)?))) {
        // Write on the side that the event's arrow does not use, if the next lane's names leave room there.
        let sent = trace.sends(event).filter_map(|seq| trace.message(MsgId::new(event.node, seq)));
        let other = trace.received_at(event).map(|id| id.node).chain(sent.map(|message| message.to)).next();
        let side =
            if has_two_sides && other.is_some_and(|other| y(other) < centre.across) { 1.0 } else { -1.0 };
        dot(canvas, event, (centre, side), (view.stamps, step));
    }
    label_arrows(canvas, &labels, row);
}

fn arrow(canvas: &mut Canvas<'_>, (from, to): (Place, Place), id: MsgId, label: &str, class: &str) {
    let [tip, base] = [0.45, 1.15].map(|back| between(to, from, back * canvas.em / distance(from, to)));
    let (dx, dy) = (0.4 * (tip.across - base.across), 0.4 * (base.along - tip.along));
    canvas.line(&format!("edge {class}"), &[from, base]).title(label).target(Target::Message(id));
    let head = [tip, at(base.along + dx, base.across + dy), at(base.along - dx, base.across - dy)];
    canvas.line(&format!("solid {class}"), &head);
}

/// Labels arrows, best halfway between two lanes. A label without room is left to its arrow's tooltip.
fn label_arrows(canvas: &mut Canvas<'_>, labels: &[((Place, Place), String)], row: f64) {
    for &((from, to), ref label) in labels {
        let share = 0.5 * row / (to.across - from.across).abs().max(row);
        let shares = [share, 1.0 - share, 0.5, 0.4, 0.6, 0.3, 0.7];
        let size = (canvas.text_width(label) + 0.3 * canvas.em, 1.04 * canvas.em);
        if let Some(place) = canvas.free(&shares.map(|share| between(from, to, share)), size) {
            on_ground(canvas, place, label);
        }
    }
}

/// Writes a text on a rectangle in the background colour. A halo around the letters would let lines show between the
/// words.
fn on_ground(canvas: &mut Canvas<'_>, place: Place, text: &str) {
    if !text.is_empty() {
        canvas.rect(
            "ground",
            place,
            (canvas.text_width(text) + 0.2 * canvas.em, canvas.em),
            0.25 * canvas.em,
        );
        canvas.text("muted", place, Anchor::Middle, text);
    }
}

fn dot(canvas: &mut Canvas<'_>, event: EventId, (centre, side): (Place, f64), (stamps, room): (Stamps, f64)) {
    let (em, trace) = (canvas.em, canvas.session.trace());
    let name = event_name(canvas.session, event);
    let title = canvas.session.explain(event).map(|it| it.title).unwrap_or_default();
    canvas.circle("solid", centre, 0.35 * em);
    canvas.occupancy.take(Area::upright(centre.along, centre.across, 0.35 * em, 0.35 * em));
    canvas.text("name halo", at(centre.along, centre.across + side * em), Anchor::Middle, &name);
    let stamp = match stamps {
        Stamps::None => Vec::new(),
        Stamps::Lamport => Vec::from_iter(trace.event(event).map(|event| event.lamport)),
        _ => trace.vector(event),
    };
    let stamp = stamp.iter().map(u32::to_string).collect::<Vec<_>>().join(" ");
    let stamp = canvas.shortened(&stamp, room * 1.05);
    on_ground(canvas, at(centre.along, centre.across + side * 2.1 * em), &stamp);
    canvas.circle("reach", centre, 1.2 * em).title(format!("{name}: {title}")).target(Target::Event(event));
}
