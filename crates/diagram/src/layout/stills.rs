//! Places the stretches in which a node is paused or its clock stands still.

use lightcone_sim::trace::{EventKind, Instant, Trace};

use crate::layout::weave::Weave;

/// What a node does for a while, besides what its role says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StillKind {
    /// It stands still.
    Stands,
    /// It waits for its disk.
    Writes,
    /// It is byzantine.
    Lies,
}

/// A part of a lane that is marked.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Still {
    pub kind: StillKind,
    pub lane: usize,
    pub from: f64,
    pub to: f64,
    pub since: Instant,
}

/// All stretches in which nodes stand still, wait for their disks or are byzantine.
pub(crate) fn stills(trace: &Trace, weave: &Weave) -> Vec<Still> {
    let mut stills = Vec::new();
    for (lane, (_, line)) in trace.lanes().enumerate() {
        // Of each sort the one that goes on: standing still, and being byzantine.
        let mut open: [Option<Still>; 2] = [None, None];
        for (event, index) in line.events.iter().zip(1u32..) {
            let (kind, begins) = match event.kind {
                EventKind::Pause => (StillKind::Stands, true),
                EventKind::Resume | EventKind::Crash | EventKind::Amnesia => (StillKind::Stands, false),
                EventKind::Byzantine => (StillKind::Lies, true),
                EventKind::Honest => (StillKind::Lies, false),
                _ => continue,
            };
            let Some(x) = weave.event(lane, index) else { continue };
            let open = &mut open[usize::from(kind == StillKind::Lies)];
            if begins {
                open.get_or_insert(Still { kind, lane, from: x, to: weave.end, since: event.key.instant() });
            } else {
                stills.extend(open.take().map(|open| Still { to: x, ..open }));
            }
        }
        stills.extend(open.into_iter().flatten());
        stills.extend(line.writes.iter().filter_map(|write| {
            let since = line.events.get(write.event as usize - 1)?.key.instant();
            let to = weave.event(lane, write.over).unwrap_or(weave.end);
            Some(Still { kind: StillKind::Writes, lane, from: weave.event(lane, write.event)?, to, since })
        }));
    }
    stills
}
