//! Aligns the folds of two runs, so that their common part is folded identically and no fold spans the point where they
//! diverge.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::trace::Trace;
use lightcone_sim::trace::compare::Common;

use crate::content::fold::{Folds, stretches};

/// Unfolds the common messages and events that either run draws, then regroups the folded ones.
pub(super) fn agree([one, other]: [&Trace; 2], common: &Common, [first, second]: &mut [Folds; 2]) {
    for (node, lane) in one.lanes() {
        let (Some(mine), Some(theirs)) = (one.nodes().index(node), other.nodes().index(node)) else {
            continue;
        };
        for seq in 1..=lane.messages.len() as u32 {
            let position = seq as usize - 1;
            if let (Some(a), Some(b)) =
                (first.messages[mine].get(position), second.messages[theirs].get(position))
                && common.has_message(one, other, MsgId::new(node, seq))
            {
                let folded = a.folded && b.folded;
                first.messages[mine][position].folded = folded;
                second.messages[theirs][position].folded = folded;
            }
        }
        for index in 1..=common.count(node) {
            let quiet = first.is_quiet(mine, index) && second.is_quiet(theirs, index);
            debug_assert!(common.has(EventId { node, index }));
            first.quiet[mine][index as usize - 1] = quiet;
            second.quiet[theirs][index as usize - 1] = quiet;
        }
    }
    for (folds, trace) in [(first, one), (second, other)] {
        if folds.stretches.is_empty() {
            continue;
        }
        folds.stretches.clear();
        for (index, (node, lane)) in trace.lanes().enumerate() {
            stretches(folds, index, node, lane, common.count(node));
        }
    }
}
