//! Pairs the beginnings of slices (`B`) and of asynchronous operations (`b`, `S`) with their ends.

use std::collections::BTreeMap;

use super::Slice;

pub(super) struct Bound {
    /// The key that pairs a begin with its end: the thread, or the operation's category and id.
    pub track: String,
    pub is_end: bool,
    /// The begin or end entry, as a slice of length zero.
    pub slice: Slice,
}

/// Pairs begins with ends. Sorts by time first, since threads flush their buffers in any order.
pub(super) fn pair(mut bounds: Vec<Bound>) -> Vec<Slice> {
    bounds.sort_by_key(|bound| bound.slice.from);
    let mut slices: Vec<Slice> = Vec::new();
    let mut open: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for Bound { track, is_end, slice } in bounds {
        let open = open.entry(track).or_default();
        if !is_end {
            open.push(slices.len());
            slices.push(Slice { to: i64::MAX, ..slice });
            continue;
        }
        let Some(index) = slice_closed_by(&slices, open, &slice) else {
            // An operation may have begun before the recording did.
            slices.extend(slice.is_point.then(|| Slice { name: format!("{} ends", slice.name), ..slice }));
            continue;
        };
        let begun = &mut slices[open.remove(index)];
        begun.to = slice.from;
        if !begun.attributes.is_empty() && !slice.attributes.is_empty() {
            begun.attributes.push('\n');
        }
        begun.attributes.push_str(&slice.attributes);
    }
    slices
}

/// Returns the index in `open` of the slice that `end` closes: the latest one. For asynchronous operations, prefers the
/// same name, then the same thread.
fn slice_closed_by(slices: &[Slice], open: &[usize], end: &Slice) -> Option<usize> {
    /// Limits the search among open operations with the same id.
    const DEPTH: usize = 64;
    let depth = if end.is_point { DEPTH } else { 1 };
    let fit = |&index: &usize| {
        let begun = &slices[open[index]];
        (begun.name == end.name, begun.lane == end.lane)
    };
    (open.len().saturating_sub(depth)..open.len()).max_by_key(fit)
}
