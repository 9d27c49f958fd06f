//! Collects the slots (items that need a position on the time axis) and builds the axis from them.

use std::rc::Rc;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{FateKind, Instant, Trace};
use lightcone_sim::{NodeId, Nodes, Session};

use crate::base::view::{Space, Stamps, TimeScale, View};
use crate::content::fold::{Folds, Stretch};
use crate::layout::lanes::Lanes;
use crate::layout::measures;
use crate::layout::measures::{LEAD, stretch_room};
use crate::layout::room::claim;
use crate::layout::scale::{Axis, Gaps, Mark, order, warp};

/// Builds the time axis. Also returns event positions by lane, with NaN for events without a slot.
pub(super) fn axis(
    trace: &Trace,
    view: &View,
    space: &Space,
    marks: &Marks,
    (gaps, column): (Gaps, f64),
) -> (Axis, Vec<Vec<f64>>) {
    let mut events: Vec<Vec<f64>> =
        trace.lanes().map(|(_, lane)| vec![f64::NAN; lane.events.len()]).collect();
    let gaps = match view.scale {
        TimeScale::True if !trace.is_sketch() => return (Axis::straight(LEAD, space.px_per_s), events),
        // A sketch's times have no unit, so even its true scale may be stretched to make room for texts.
        TimeScale::True => {
            let line = if view.stamps == Stamps::None { 0.0 } else { view.text_px * 2.5 };
            Gaps { neighbours: 0.0, line, slant: view.text_px * 0.6, idle: f64::INFINITY, ..gaps }
        }
        _ => gaps,
    };
    let count = trace.nodes().len();
    let (axis, xs) = if view.scale != TimeScale::Logical {
        let (curve, breaks, xs) = warp(&marks.list, count, LEAD, space.px_per_s, gaps);
        (Axis::warped(curve, breaks), xs)
    } else {
        let last = (trace.reached(), u32::MAX);
        let (front, mut lines, xs) = order(&marks.list, count, LEAD, column, last);
        // Nodes that share a lane share its curve.
        for (position, &row) in marks.of.2.1.iter().enumerate().filter(|(position, row)| *position != **row) {
            lines[position] = lines[row].clone();
        }
        (Axis::logical(front, lines), xs)
    };
    for (x, owner) in xs.into_iter().zip(&marks.owners) {
        if let &Some((lane, index)) = owner {
            events[lane][index as usize - 1] = x;
        }
    }
    (axis, events)
}

/// The event that a slot belongs to, as (lane index, event index).
pub(crate) type Owner = Option<(usize, u32)>;

/// A request for a position on the axis. Becomes a `Mark` once its cause is resolved.
#[derive(Clone, Copy)]
pub(crate) struct Slot {
    pub at: Instant,
    pub lane: usize,
    pub owner: Owner,
    pub room: f64,
    pub drawn: bool,
    pub cause: Option<MsgId>,
}

impl Slot {
    /// Keeps `room` px after `at` free on all lanes.
    pub fn claim(at: Instant, room: f64) -> Slot {
        Slot { at, lane: usize::MAX, owner: None, room, drawn: false, cause: None }
    }
}

/// The values of `Lanes::shown` and `Lanes::rows`.
type LaneOrder = (Vec<NodeId>, Vec<usize>);

/// All marks that need a position on the axis. Independent of the zoom, and so reused across zoom levels.
#[derive(Debug)]
pub(crate) struct Marks {
    /// Sorted by time.
    list: Vec<Mark>,
    /// The event of each mark in `list`.
    owners: Vec<Owner>,
    /// The cache key: scale, font size, lanes and folds.
    of: (TimeScale, f64, LaneOrder, Rc<Folds>),
}

impl Marks {
    /// Collects the marks of a run, or reuses `known` if its inputs are unchanged.
    pub(super) fn of(
        known: Option<&Rc<Marks>>,
        session: &dyn Session,
        view: &View,
        lanes: &Lanes,
        folds: &Rc<Folds>,
    ) -> Rc<Marks> {
        let trace = session.trace();
        // The room for a sketch's words also depends on the gap between the lanes.
        let known = known.filter(|_| !trace.is_sketch()).filter(|known| {
            let (scale, text, shown, of) = &known.of;
            let is_same = shown.0 == lanes.shown() && shown.1 == lanes.rows();
            (*scale, *text) == (view.scale, view.text_px) && is_same && Rc::ptr_eq(of, folds)
        });
        known.cloned().unwrap_or_else(|| {
            // On the true scale, positions follow from time alone.
            let (list, owners) = match view.scale {
                TimeScale::True if !trace.is_sketch() => (Vec::new(), Vec::new()),
                _ => {
                    let mut slots = collect_slots(trace, view, lanes, folds);
                    claim(session, view, (lanes, folds), &mut slots);
                    marks(trace, slots)
                }
            };
            let shown = (lanes.shown().to_vec(), lanes.rows().to_vec());
            let of = (view.scale, view.text_px, shown, folds.clone());
            Rc::new(Marks { list, owners, of })
        })
    }

    pub(super) fn of_slots(trace: &Trace, view: &View, lanes: &Lanes, slots: Vec<Slot>) -> Marks {
        let (list, owners) = marks(trace, slots);
        let shown = (lanes.shown().to_vec(), lanes.rows().to_vec());
        Marks { list, owners, of: (view.scale, view.text_px, shown, Rc::default()) }
    }
}

/// Resolves each slot's cause. Returns the marks and their events.
fn marks(trace: &Trace, slots: Vec<Slot>) -> (Vec<Mark>, Vec<Owner>) {
    let nodes = trace.nodes();
    let mut place_of: Vec<Vec<u32>> =
        trace.lanes().map(|(_, lane)| vec![u32::MAX; lane.events.len()]).collect();
    let mut marks = Vec::with_capacity(slots.len());
    for &Slot { at, lane, owner, room, drawn, cause } in &slots {
        let after = cause.and_then(|id| {
            let sender = nodes.index(id.node)?;
            let event = trace.message(id.original())?.event;
            let position = *place_of[sender].get(event.checked_sub(1)? as usize)?;
            (position != u32::MAX).then_some(position as usize)
        });
        if let Some((lane, index)) = owner {
            place_of[lane][index as usize - 1] = marks.len() as u32;
        }
        marks.push(Mark { at, lane, after, room, drawn });
    }
    (marks, slots.into_iter().map(|slot| slot.owner).collect())
}

/// The slots of a run, sorted by time.
pub(crate) fn collect_slots(trace: &Trace, view: &View, lanes: &Lanes, folds: &Folds) -> Vec<Slot> {
    let nodes = trace.nodes();
    let first = |stretch: &Stretch| EventId { node: stretch.node, index: stretch.events.0 };
    let firsts: Set<EventId> = folds.stretches.iter().map(first).collect();
    let mut slots = Vec::with_capacity(trace.order().len());
    for &id in trace.order() {
        let (Some(lane), Some(record)) = (nodes.index(id.node), trace.event(id)) else { continue };
        if lanes.across_at(lane).is_none() {
            continue;
        }
        let is_first = firsts.contains(&id);
        let drawn = is_first || !folds.is_quiet(lane, id.index);
        // A folded event needs a slot only on the logical scale, to stay after its cause. On the other scales, its
        // position follows from its time.
        if !drawn && view.scale != TimeScale::Logical {
            continue;
        }
        let at = record.key.instant();
        let sent = |message: &MsgId| trace.message(*message).map(|message| message.sent);
        let cause = trace.received_at(id).max_by_key(sent);
        if view.scale == TimeScale::Logical {
            // An event that receives several messages must come after each of their senders.
            let others = trace.received_at(id).filter(|&message| Some(message) != cause);
            slots.extend(others.map(|message| Slot {
                at,
                lane: lanes.row(lane),
                owner: None,
                room: 0.0,
                drawn: false,
                cause: Some(message),
            }));
        }
        let room = match folds.bunch(lane, id.index) {
            Some(_) => measures::room(view.text_px),
            None if is_first => stretch_room(view.text_px),
            None => 0.0,
        };
        slots.push(Slot { at, lane: lanes.row(lane), owner: Some((lane, id.index)), room, drawn, cause });
    }
    for (id, message) in trace.messages() {
        let Some(lane) = nodes.index(message.to) else { continue };
        let mut add_slot = |at, lane| {
            slots.push(Slot { at, lane, owner: None, room: 0.0, drawn: true, cause: Some(id) });
        };
        if message.fate.kind == FateKind::ToCrashed {
            add_slot(message.fate.at, lane);
        }
        // A message that waits at its receiver needs a slot for its arrival.
        let waits = message.waits_from().filter(|_| view.scale == TimeScale::Warped);
        if let Some(arrived) = waits.filter(|_| !is_folded(folds, nodes, id)) {
            add_slot(arrived, usize::MAX);
        }
    }
    // Give the ends of spans a slot, or they could fall inside an axis break.
    let ends = folds.ends.iter().filter(|_| view.scale == TimeScale::Warped);
    slots.extend(ends.map(|&at| Slot {
        at,
        lane: usize::MAX,
        owner: None,
        room: 0.0,
        drawn: true,
        cause: None,
    }));
    let end = (trace.reached(), u32::MAX);
    slots.push(Slot { at: end, lane: usize::MAX, owner: None, room: 0.0, drawn: false, cause: None });
    slots.sort_by_key(|slot| slot.at);
    slots
}

fn is_folded(folds: &Folds, nodes: Nodes, id: MsgId) -> bool {
    nodes.index(id.node).and_then(|lane| folds.summary(lane, id)).is_some_and(|summary| summary.folded)
}

/// Fills in the positions of events without a slot from their times.
pub(super) fn place_quiet(trace: &Trace, axis: &Axis, events: &mut [Vec<f64>]) {
    for (index, (_, lane)) in trace.lanes().enumerate() {
        let mut walk = axis.walk();
        for (x, event) in events[index].iter_mut().zip(&lane.events) {
            if x.is_nan() {
                *x = match &mut walk {
                    Some(walk) => walk(event.key.instant()),
                    None => axis.x_on(index, event.key.instant()),
                };
            }
        }
        // An instant's position is that of its last mark, which may come after this event.
        let mut next = f64::INFINITY;
        for x in events[index].iter_mut().rev() {
            next = next.min(*x);
            *x = next;
        }
    }
}

/// Sets the simultaneous events of a lane up to `apart` px apart, in their order. The last keeps its true position. No
/// event moves past its lane's previous event, or past the sending of a message that it receives.
pub(super) fn part_simultaneous(trace: &Trace, axis: &Axis, events: &mut [Vec<f64>], apart: f64) {
    for ((node, _), xs) in trace.lanes().zip(events) {
        let (mut before, mut first) = (0.0, 1);
        for tied in xs.chunk_by_mut(|one, next| one == next) {
            let (x, count) = (tied[0], tied.len() as u32);
            if count > 1 {
                let received =
                    (first..first + count - 1).flat_map(|index| trace.received_at(EventId { node, index }));
                let sent = received.filter_map(|id| Some(axis.x_of(trace.message(id)?.sent)));
                let step = apart.min((x - sent.fold(before, f64::max)).max(0.0) / f64::from(count));
                tied.iter_mut().rev().zip(0..).for_each(|(x, back)| *x -= step * f64::from(back));
            }
            (before, first) = (x, first + count);
        }
    }
}
