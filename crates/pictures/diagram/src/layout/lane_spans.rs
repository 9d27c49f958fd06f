//! Places the intervals in which a node is paused, writing to disk, or Byzantine.

use lightcone_sim::trace::{EventKind, Instant, Trace};

use crate::layout::event_layout::EventLayout;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LaneSpanKind {
    /// The node is paused.
    Stands,
    /// The node waits for a disk write.
    Writes,
    /// The node is Byzantine.
    Lies,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct LaneSpan {
    pub kind: LaneSpanKind,
    pub lane: usize,
    pub from: f64,
    pub to: f64,
    pub since: Instant,
}

pub(crate) fn lane_spans(trace: &Trace, event_layout: &EventLayout) -> Vec<LaneSpan> {
    let mut lane_spans = Vec::new();
    for (lane, (_, line)) in trace.lanes().enumerate() {
        // The pause and the Byzantine interval that have begun but not yet ended.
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
