//! Merges multiple reports of one span: resent batches, and Zipkin's fragments.

use std::collections::{BTreeMap, BTreeSet};

use super::{Id, Processes, Span, UNKNOWN};
use crate::import::counted;

/// The maximum number of spans with the same id that a fragment is compared with.
const MAX_MERGE_CANDIDATES: usize = 64;

/// Merges duplicates and fragments. `Span::lane` must still be the process index.
pub(super) fn merge(spans: &mut Vec<Span>, processes: &Processes, notes: &mut Vec<String>) {
    let mut order: Vec<usize> = (0..spans.len()).filter(|&index| spans[index].id != Id::default()).collect();
    order.sort_by_key(|&index| (&spans[index].id, spans[index].is_fragment));
    let mut pairs = Vec::new();
    for group in
        order.chunk_by(|&one, &other| spans[one].id == spans[other].id).filter(|group| group.len() > 1)
    {
        pair(spans, group, processes, &mut pairs);
    }
    let (mut is_merged, mut repeated) = (vec![false; spans.len()], Vec::new());
    // The attribute lines of each merge target, for deduplication.
    let mut lines: BTreeMap<usize, BTreeSet<String>> = BTreeMap::new();
    for (whole, part) in pairs {
        is_merged[part] = true;
        let part = std::mem::take(&mut spans[part]);
        let span = &mut spans[whole];
        let known =
            lines.entry(whole).or_insert_with(|| span.attributes.lines().map(str::to_owned).collect());
        let length = span.attributes.len();
        for line in part.attributes.lines().filter(|line| known.insert((*line).to_owned())) {
            span.attributes.extend([if span.attributes.is_empty() { "" } else { "\n" }, line]);
        }
        if !part.is_fragment && span.attributes.len() == length && span.lasted == part.lasted {
            repeated.push(part.line);
        }
        span.take_in(part);
    }
    let mut is_merged = is_merged.into_iter();
    spans.retain(|_| is_merged.next() == Some(false));
    if let Some(line) = repeated.iter().min() {
        let spans =
            counted(repeated.len(), "span that was sent again counts", "spans that were sent again count");
        notes.push(format!("{spans} once, from line {line} on"));
    }
}

/// Appends `(target, span to merge)` pairs for a group of spans with one id. Fragments must come last in `group`.
fn pair(spans: &[Span], group: &[usize], processes: &Processes, pairs: &mut Vec<(usize, usize)>) {
    let (mut wholes, mut by_start) = (Vec::new(), BTreeMap::new());
    for &index in group {
        let span = &spans[index];
        let whole = if span.is_fragment {
            let service = processes.service(span.lane);
            let fits = |whole: &usize| service == UNKNOWN || service == processes.service(spans[*whole].lane);
            let distance =
                |whole: &usize| (spans[*whole].lane != span.lane, spans[*whole].is_shared != span.is_shared);
            wholes.iter().copied().take(MAX_MERGE_CANDIDATES).filter(fits).min_by_key(distance)
        } else {
            let first = *by_start.entry((span.lane, span.at, span.is_shared)).or_insert(index);
            let name = &spans[first].name;
            (first != index && (*name == span.name || name.is_empty() || span.name.is_empty()))
                .then_some(first)
        };
        match whole {
            Some(whole) => pairs.push((whole, index)),
            None => wholes.push(index),
        }
    }
}

impl Span {
    fn take_in(&mut self, part: Span) {
        if self.name.is_empty() {
            self.name = part.name;
        }
        if self.links.is_empty() {
            self.links = part.links;
        }
        self.at = self.at.or(part.at);
        self.lasted = self.lasted.max(part.lasted);
        self.parent = self.parent.take().or(part.parent);
        self.failed |= part.failed;
        self.is_detached |= part.is_detached;
    }
}
