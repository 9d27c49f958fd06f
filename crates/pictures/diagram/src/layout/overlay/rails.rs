//! Finds where each lane forks into two rails, one per run.

use lightcone_sim::NodeId;
use lightcone_sim::trace::Trace;
use lightcone_sim::trace::compare::Common;

use crate::layout::Layout;
use crate::layout::measures::LEAD;

#[derive(Clone, Debug)]
pub(crate) struct Rails(Vec<(NodeId, Fork)>);

/// The range along the axis over which a lane forks. It ends at the first differing event.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fork {
    pub from: f64,
    pub to: f64,
}

/// The maximum length of a fork, in px at a 12 px font.
const MAX_FORK_PX: f64 = 14.0;

impl Rails {
    pub fn new(traces: [&Trace; 2], common: &Common, first: &Layout, second: &Layout) -> Rails {
        let unit = first.view.text_px / 12.0;
        let all = traces[0].nodes().iter();
        let more = traces[1].nodes().iter().filter(|&node| traces[0].lane(node).is_none());
        let fork = |node: NodeId| {
            let count = common.count(node);
            let place = |index| {
                let places = [first, second]
                    .into_iter()
                    .filter_map(|layout| layout.event_layout.event(layout.nodes.index(node)?, index));
                places.min_by(f64::total_cmp)
            };
            let to = place(count + 1)?;
            let from = place(count).unwrap_or(LEAD).min(to);
            Some((node, Fork { from: from.max(to - MAX_FORK_PX * unit), to }))
        };
        Rails(all.chain(more).filter_map(fork).collect())
    }

    pub fn fork(&self, node: NodeId) -> Option<Fork> {
        self.0.iter().find(|(other, _)| *other == node).map(|(_, fork)| *fork)
    }
}
