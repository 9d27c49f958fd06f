//! Where the lanes of two runs fork into a rail for each.

use lightcone_sim::compare::Common;
use lightcone_sim::ids::NodeId;
use lightcone_sim::trace::Trace;

use crate::layout::Layout;
use crate::layout::measures::LEAD;

/// Where each lane forks.
#[derive(Clone, Debug)]
pub(crate) struct Rails(Vec<(NodeId, Fork)>);

/// Where a lane forks: from its last place in common to where the first thing differs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fork {
    pub from: f64,
    pub to: f64,
}

/// How long a fork is at most, by the size of text over 12 px.
const FORK: f64 = 14.0;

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
            Some((node, Fork { from: from.max(to - FORK * unit), to }))
        };
        Rails(all.chain(more).filter_map(fork).collect())
    }

    /// Where a node's lane forks, if it does.
    pub fn fork(&self, node: NodeId) -> Option<Fork> {
        self.0.iter().find(|(other, _)| *other == node).map(|(_, fork)| *fork)
    }
}
