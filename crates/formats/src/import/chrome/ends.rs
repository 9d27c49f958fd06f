//! Pairs the beginnings of slices (`B`) and of asynchronous operations (`b`, `S`) with their ends.

use std::collections::BTreeMap;

use super::Slice;

/// Where a slice begins or ends.
pub(super) struct Bound {
    /// What the two bounds of a slice share: the thread, or the operation's category and id.
    pub track: String,
    pub is_end: bool,
    /// The slice that begins, or the end as a point.
    pub slice: Slice,
}

/// The slices with their lengths. Bounds count in the order of their times: threads flush their buffers in any order.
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
        let Some(place) = ended(&slices, open, &slice) else {
            // An operation may have begun before the recording did.
            slices.extend(slice.is_point.then(|| Slice { name: format!("{} ends", slice.name), ..slice }));
            continue;
        };
        let begun = &mut slices[open.remove(place)];
        begun.to = slice.from;
        if !begun.attributes.is_empty() && !slice.attributes.is_empty() {
            begun.attributes.push('\n');
        }
        begun.attributes.push_str(&slice.attributes);
    }
    slices
}

/// Which of the open slices of a track ends. On a thread that is the last one. Of operations it is the last one of the same
/// name, preferably on the same thread.
fn ended(slices: &[Slice], open: &[usize], end: &Slice) -> Option<usize> {
    /// Only so many open operations of one id are searched.
    const DEPTH: usize = 64;
    let depth = if end.is_point { DEPTH } else { 1 };
    let fit = |&place: &usize| {
        let begun = &slices[open[place]];
        (begun.name == end.name, begun.lane == end.lane)
    };
    (open.len().saturating_sub(depth)..open.len()).max_by_key(fit)
}
