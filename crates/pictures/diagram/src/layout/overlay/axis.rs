//! A shared time axis for two runs: common events appear once, and the others do not overlap.

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Trace;
use lightcone_sim::trace::compare::Common;

use crate::base::view::{Space, TimeScale, View};
use crate::content::fold::Folds;
use crate::layout::lanes::Lanes;
use crate::layout::measures::LEAD;
use crate::layout::scale::{Axis, Gaps, Mark, order, warp};
use crate::layout::slots::{Owner, Slot, collect_slots};

pub(super) struct Placement {
    /// Each run's axis. They differ only on the logical scale, where each lane has its own positions.
    pub axes: [Axis; 2],
    /// Event positions by run, lane and event. NaN for events without a slot.
    pub events: [Vec<Vec<f64>>; 2],
}

pub(super) fn common(
    traces: [&Trace; 2],
    view: &View,
    space: &Space,
    (lanes, folds): (&[Lanes; 2], &[Folds; 2]),
    common: &Common,
    (gaps, column): (Gaps, f64),
) -> Placement {
    let mut events =
        traces.map(|trace| trace.lanes().map(|(_, lane)| vec![f64::NAN; lane.events.len()]).collect());
    if view.scale == TimeScale::True {
        let axis = Axis::straight(LEAD, space.px_per_s);
        return Placement { axes: [axis.clone(), axis], events };
    }
    let all = [0, 1].map(|run| collect_slots(traces[run], view, &lanes[run], &folds[run]));
    let (marks, owners) = interleave(traces, all, common, view.scale == TimeScale::Warped);
    let counts = traces.map(|trace| trace.nodes().len());
    let (axes, xs) = if view.scale == TimeScale::Warped {
        let (curve, breaks, xs) = warp(&marks, counts[0] + counts[1], LEAD, space.px_per_s, gaps);
        let axis = Axis::warped(curve, breaks);
        ([axis.clone(), axis], xs)
    } else {
        let last = (traces[0].reached().max(traces[1].reached()), u32::MAX);
        let (front, mut lines, xs) = order(&marks, counts[0] + counts[1], LEAD, column, last);
        let theirs = lines.split_off(counts[0]);
        ([Axis::logical(front.clone(), lines), Axis::logical(front, theirs)], xs)
    };
    for (x, (run, owner)) in xs.into_iter().zip(owners) {
        if let Some((lane, index)) = owner {
            let lanes: &mut Vec<Vec<f64>> = &mut events[run];
            lanes[lane][index as usize - 1] = x;
        }
    }
    Placement { axes, events }
}

/// Merges the slots of both runs in time order, keeping their lanes separate. A common event takes no column of its own
/// in the second run, so it lands at the same position as in the first.
fn interleave(
    traces: [&Trace; 2],
    all: [Vec<Slot>; 2],
    common: &Common,
    is_timed: bool,
) -> (Vec<Mark>, Vec<(usize, Owner)>) {
    let mut both: Vec<(usize, Slot)> = Vec::new();
    for (run, slots) in all.into_iter().enumerate() {
        both.extend(slots.into_iter().map(|slot| (run, slot)));
    }
    // At equal instants, the first run comes first.
    both.sort_by_key(|(run, slot)| (slot.at, *run));
    let mut place_of: [Vec<Vec<usize>>; 2] =
        traces.map(|trace| trace.lanes().map(|(_, lane)| vec![usize::MAX; lane.events.len()]).collect());
    let known = |place_of: &[Vec<Vec<usize>>; 2], run: usize, id: EventId| {
        let lane = traces[run].nodes().index(id.node)?;
        let position = *place_of[run][lane].get(id.index.checked_sub(1)? as usize)?;
        (position != usize::MAX).then_some(position)
    };
    let own_lines = traces[0].nodes().len();
    let (mut marks, mut owners) = (Vec::with_capacity(both.len()), Vec::with_capacity(both.len()));
    for (run, slot) in both {
        let id = slot.owner.map(|(lane, index)| EventId { node: traces[run].nodes().at(lane), index });
        let twin = id.filter(|&id| run == 1 && common.has(id)).and_then(|id| known(&place_of, 0, id));
        let cause = slot.cause.and_then(|message| {
            let event = traces[run].message(message.original())?.event;
            known(&place_of, run, EventId { node: message.node, index: event })
        });
        if let Some((lane, index)) = slot.owner {
            place_of[run][lane][index as usize - 1] = marks.len();
        }
        let lane = match slot.lane {
            usize::MAX => usize::MAX,
            lane => lane + run * own_lines,
        };
        let (after, drawn) = match twin {
            Some(_) if is_timed => (None, false),
            Some(_) => (twin, false),
            None => (cause, slot.drawn),
        };
        marks.push(Mark { at: slot.at, lane, after, room: slot.room, drawn });
        owners.push((run, slot.owner));
    }
    (marks, owners)
}
