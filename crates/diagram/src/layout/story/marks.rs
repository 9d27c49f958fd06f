//! Turns a story's plan into the positions of events and arrows.

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{EventKind, FateKind, MessageRecord, Trace};

use crate::base::view::View;
use crate::content::cast::{handler, holds_all, sent};
use crate::content::focus::{Marks, phases};
use crate::content::fold::{Folds, summary_of};
use crate::layout::Layout;
use crate::layout::event_layout::{Arrow, EventLayout};
use crate::layout::scale::{Axis, Curve};
use crate::layout::slots::place_quiet;
use crate::layout::story::Fold;
use crate::layout::story::columns::Plan;

/// Folds everything but the marks of the open columns, and puts their strong marks in focus.
pub(super) fn folds(session: &dyn Session, view: &View, plan: &Plan<'_>) -> Folds {
    let trace = session.trace();
    let mut focus = Marks { is_story: true, ..Marks::default() };
    let mut drawn: Vec<MsgId> = Vec::new();
    for cast in plan.parts.iter().filter(|part| part.fold == Fold::Open).map(|part| &part.cast) {
        let first_told: Vec<MsgId> =
            cast.strong.iter().copied().filter(|&id| focus.messages.insert(id)).collect();
        focus.phases.extend(phases(session, first_told.into_iter()));
        focus.events.extend(cast.events.iter().copied());
        focus.ops.extend(cast.calls.iter().copied());
        drawn.extend(cast.strong.iter().chain(&cast.faint));
    }

    // The message just handled carries its group's label.
    let stepped = trace.last_event(plan.now()).and_then(|last| trace.received_at(last).next());
    for phase in &mut focus.phases {
        if let Some(id) = stepped.filter(|id| phase.messages.contains(id)) {
            phase.messages = vec![id];
        }
    }

    // Messages in flight are drawn from every dot. Routine ones, and those that wait for the user, only from the last.
    let now = plan.now();
    let is_under_way = |id: &MsgId| trace.message(*id).is_some_and(|it| it.is_under_way(now.instant()));
    drawn.extend(focus.events.iter().flat_map(|&id| sent(trace, id)).filter(is_under_way));
    let is_clutter = |id: &MsgId| {
        is_under_way(id) && (holds_all(trace, now) || session.message(*id).is_some_and(|it| it.routine))
    };
    drawn.retain(|id| {
        !is_clutter(id) || focus.messages.contains(id) || trace.sender(*id) == trace.last_event(now)
    });

    // A call that still waits has its bar, even if its request is folded.
    for (node, lane) in trace.lanes() {
        let count = trace.node_count_until(node, now);
        let latest = lane.ops[..lane.ops.partition_point(|call| call.invoked <= count)].last();
        focus.ops.extend(
            latest.filter(|call| call.returned.is_none_or(|index| index > count)).map(|call| call.id),
        );
    }
    focus.timers = focus.events.clone();

    let mut quiet: Vec<Vec<bool>> = trace.lanes().map(|(_, lane)| vec![true; lane.events.len()]).collect();
    for id in plan.stops.values().filter_map(|stop| stop.event) {
        let Some((lane, event)) = trace.nodes().index(id.node).zip(trace.event(id)) else { continue };
        if plan.is_noted(id) {
            focus.events.insert(id);
        }
        // A band shows where a scripted cut begins and ends.
        let is_fault = !event.kind.is_activation() && !matches!(event.kind, EventKind::Cut | EventKind::Heal);
        quiet[lane][id.index as usize - 1] = !is_fault && !focus.events.contains(&id);
    }

    let mut folds = Folds { focus: Some(focus), quiet, ..Folds::default() };
    for id in drawn {
        if let Some(summary) = summary_of(session, view, id) {
            folds.single.insert(id, summary);
        }
    }
    folds
}

/// Places the events up to the playhead, and the arrows of the messages in `folds`.
pub(super) fn place(trace: &Trace, stage: &Layout, plan: &Plan<'_>, folds: &Folds) -> EventLayout {
    let em = stage.view.text_px;
    let now = plan.now();
    let mut layout = EventLayout::bare(trace, 0.0);
    layout.axis = axis(plan, em, stage.space.px_per_s);
    layout.end = plan.length() * em;

    layout.events =
        trace.nodes().iter().map(|node| vec![f64::NAN; trace.node_count_until(node, now) as usize]).collect();
    for stop in plan.stops.values() {
        if let Some(id) = stop.event
            && let Some(lane) = trace.nodes().index(id.node)
        {
            // A boot follows its recovery at once.
            let count =
                if trace.event(id).is_some_and(|event| event.kind == EventKind::Recover) { 2 } else { 1 };
            layout.events[lane][id.index as usize - 1..]
                .iter_mut()
                .take(count)
                .for_each(|x| *x = stop.x * em);
        }
    }
    place_quiet(trace, &layout.axis, &mut layout.events);

    let slant = plan.slant * em;
    for &id in folds.single.keys() {
        let Some((from, message)) = trace.nodes().index(id.node).zip(trace.message(id)) else { continue };
        let mut arrow = layout.arrow_of(trace, &stage.view, &stage.lanes, folds, slant, (id, from, message));
        if handler(trace, id, now).is_some() {
            arrow.x1 = arrow.x1.max(arrow.x0 + em);
            // A grip on every arrow would single out none.
            arrow.by_hand &= !holds_all(trace, Key::fate(message.fate.at, message.to, id));
        } else {
            let arrival = plan.stops.get(&Key::fate(message.fate.at, message.to, id)).map(|stop| stop.x * em);
            arrow = unhandled(trace, &layout, (arrow, message), slant, now);
            arrow.x1 = arrival.unwrap_or(arrow.x1);
        }
        layout.add_single(arrow, em);
    }
    layout
}

/// Time stands still from a column's last mark to its end, so the playhead rests on the column's border.
fn axis(plan: &Plan<'_>, em: f64, px_per_s: f64) -> Axis {
    let mut points = vec![((Ns::ZERO, 0), 0.0)];
    let mut stops = plan.stops.iter().peekable();
    for (part, end) in plan.parts.iter().zip(&plan.ends) {
        while let Some((at, stop)) = stops.next_if(|(at, _)| **at <= part.end) {
            points.push((at.instant(), stop.x * em));
        }
        points.push((part.end.instant(), end * em));
    }
    Axis::warped(Curve::through(points, px_per_s), Vec::new())
}

/// The arrow of a message that is lost or still on its way. Its slope must not tell when it will arrive.
fn unhandled(
    trace: &Trace,
    layout: &EventLayout,
    (arrow, message): (Arrow, &MessageRecord),
    slant: f64,
    now: Key,
) -> Arrow {
    const NEVER: (Ns, u32) = (Ns::NEVER, 0);
    let near = arrow.x0 + slant;
    let fate = message.fate_at(now.instant());
    let open = Arrow { fate: FateKind::InFlight, landed: 0, part: 1.0, by_hand: false, ..arrow };

    match fate {
        FateKind::ToCrashed => arrow,
        // A flat arrow meets the wall after it has begun. `fan_out` then gives the arrow its slope.
        FateKind::Cut => Arrow { x1: arrow.x0 + 10.0 * layout.end, part: 0.5, ..arrow },
        FateKind::Dropped => Arrow { x1: near, part: arrow.part.max(0.4), ..arrow },
        _ if message.arrived <= now.at => {
            Arrow { x1: arrow.x1.min(layout.end), wait: Some((layout.end, NEVER)), ..open }
        }
        _ => {
            let held = holds_all(trace, now) || message.is_held();
            let x1 = if held { near } else { layout.end + slant * 0.6 };
            Arrow { x1, held, over: NEVER, wait: None, ..open }
        }
    }
}

/// Fans out the arrows that one event sends into a wall, so that their crosses can be counted.
pub(super) fn fan_out(layout: &mut EventLayout, em: f64) {
    for sent in layout.arrows.chunk_by_mut(|one, next| (one.from, one.event) == (next.from, next.event)) {
        for (arrow, place) in sent.iter_mut().filter(|arrow| arrow.fate == FateKind::Cut).zip((1..=4).cycle())
        {
            let cross = layout.axis.first_x_of(arrow.over).max(arrow.x0) + f64::from(place) * 0.95 * em;
            arrow.x1 = arrow.x0 + (cross.min(layout.end) - arrow.x0) / arrow.part;
        }
    }
}
