//! Folds consecutive local events of a host in a log into one mark with a count.

use lightcone_sim::ids::EventId;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{EventKind, Lane};
use lightcone_sim::{NodeId, Session};

use crate::base::view::View;
use crate::content::table::is_error;

/// The minimum number of events to fold. Folding fewer saves no space.
const MIN_FOLDED_EVENTS: u32 = 3;

/// An inclusive range of events that fold into one mark, drawn at the first event.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct FoldedEvents {
    pub first: u32,
    pub last: u32,
}

impl FoldedEvents {
    pub fn count(self) -> u32 {
        self.last - self.first + 1
    }
}

/// Finds the groups of local events to fold on a lane. Pinned events, calls, returns, errors and events with a duration
/// never fold.
pub(crate) fn bunches(
    session: &dyn Session,
    view: &View,
    (node, lane): (NodeId, &Lane),
    pinned: &[EventId],
) -> Vec<FoldedEvents> {
    if !view.fold_local || !session.trace().features().has_event_texts {
        return Vec::new();
    }
    let mut bunches: Vec<FoldedEvents> = Vec::new();
    let mut open: Option<FoldedEvents> = None;
    let mut sent = 0;
    let ops: Set<u32> = lane.ops.iter().flat_map(|op| [Some(op.invoked), op.returned]).flatten().collect();
    for (event, index) in lane.events.iter().zip(1u32..) {
        let id = EventId { node, index };
        let speaks = event.sent > sent;
        sent = event.sent;
        let folds = event.kind == EventKind::Local
            && !speaks
            && pinned.binary_search(&id).is_err()
            && !ops.contains(&index)
            && session.spans().lasted(id).is_none()
            && !is_error(session, id);
        match &mut open {
            Some(bunch) if folds => bunch.last = index,
            _ => {
                bunches.extend(open.take());
                open = folds.then_some(FoldedEvents { first: index, last: index });
            }
        }
    }
    bunches.extend(open);
    let is_open = |first| view.unfolded.contains(&EventId { node, index: first });
    bunches.retain(|bunch| bunch.count() >= MIN_FOLDED_EVENTS && !is_open(bunch.first));
    bunches
}
