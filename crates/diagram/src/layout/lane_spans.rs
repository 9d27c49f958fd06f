//! Places the stretches in which a node is paused or its clock stands still.

use lightcone_sim::trace::{EventKind, Instant, Trace};

use crate::layout::event_layout::EventLayout;

/// What a node does for a while, besides what its role says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LaneSpanKind {
    /// It stands still.
    Stands,
    /// It waits for its disk.
    Writes,
    /// It is byzantine.
    Lies,
}

/// A part of a lane that is marked.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LaneSpan {
    pub kind: LaneSpanKind,
    pub lane: usize,
    pub from: f64,
    pub to: f64,
    pub since: Instant,
}

/// All stretches in which nodes stand still, wait for their disks or are byzantine.
pub(crate) fn lane_spans(trace: &Trace, event_layout: &EventLayout) -> Vec<LaneSpan> {
    let mut lane_spans = Vec::new();
    for (lane, (_, line)) in trace.lanes().enumerate() {
        // Of each sort the one that goes on: standing still, and being byzantine.
        let mut open: [Option<LaneSpan>; 2] = [None, None];
        for (event, index) in line.events.iter().zip(1u32..) {
            let (kind, begins) = match event.kind {
                EventKind::Pause => (LaneSpanKind::Stands, true),
                EventKind::Resume | EventKind::Crash | EventKind::Amnesia => (LaneSpanKind::Stands, false),
                EventKind::Byzantine => (LaneSpanKind::Lies, true),
                EventKind::Honest => (LaneSpanKind::Lies, false),
                _ => continue,
            };
            let Some(x) = event_layout.event(lane, index) else { continue };
            let open = &mut open[usize::from(kind == LaneSpanKind::Lies)];
            if begins {
                open.get_or_insert(LaneSpan {
                    kind,
                    lane,
                    from: x,
                    to: event_layout.end,
                    since: event.key.instant(),
                });
            } else {
                lane_spans.extend(open.take().map(|open| LaneSpan { to: x, ..open }));
            }
        }
        lane_spans.extend(open.into_iter().flatten());
        lane_spans.extend(line.writes.iter().filter_map(|write| {
            let since = line.events.get(write.event as usize - 1)?.key.instant();
            let to = event_layout.event(lane, write.over).unwrap_or(event_layout.end);
            Some(LaneSpan {
                kind: LaneSpanKind::Writes,
                lane,
                from: event_layout.event(lane, write.event)?,
                to,
                since,
            })
        }));
    }
    lane_spans
}
