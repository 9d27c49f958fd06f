//! Broadcast and g-set: Jepsen's checker `set-full`.
//!
//! An element is *known* once it is acknowledged or first read. It is *stable* if the read that began last contains it, and *lost*
//! if that read lacks it and began after it was known. No other read has to contain it.

use std::collections::BTreeMap;

use lightcone_check::{Evidence, OpStatus, Operation};
use serde_json::Value;

use super::{Calls, Figures, Findings, evidence};
use crate::record::Record;

/// The quantiles of latencies that Maelstrom reports.
pub(crate) const QUANTILES: [f64; 5] = [0.0, 0.5, 0.95, 0.99, 1.0];

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SetFigures {
    pub stable: Vec<Element>,
    pub lost: Vec<Element>,
    /// The elements that are neither stable nor lost.
    pub never_read: Vec<i64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Element {
    pub value: i64,
    /// The time from when the element became known to the start of the last read that lacked it (if stable) or
    /// contained it (if lost).
    pub latency_ms: u64,
}

impl Element {
    /// The latencies of elements at the `QUANTILES`.
    pub fn quantiles(elements: &[Element]) -> Option<[u64; 5]> {
        let mut sorted: Vec<u64> = elements.iter().map(|element| element.latency_ms).collect();
        sorted.sort_unstable();
        let last = sorted.len().checked_sub(1)?;
        Some(QUANTILES.map(|quantile| sorted[last.min((sorted.len() as f64 * quantile) as usize)]))
    }
}

/// Tracks one element across all reads. Operations are identified by index, in order of invocation.
struct Trail {
    value: i64,
    add: usize,
    /// The earliest completion that acknowledged or returned the element, as (entry index, operation index).
    known: Option<(u32, usize)>,
    last_present: Option<usize>,
    last_absent: Option<usize>,
    /// The first final read that lacks the element, though it began after the element was known.
    missed_by: Option<usize>,
}

fn elements(read: &Operation) -> &[Value] {
    read.told.as_array().map_or(&[], Vec::as_slice)
}

pub(super) fn check(record: &Record, calls: &Calls, is_finished: bool) -> Findings {
    let operations = &calls.history.operations;
    let (trails, oddities) = trace_elements(record, calls);
    let time = |position: u32| record.history[position as usize].time;
    let mut figures = SetFigures::default();
    let mut first_lost = None;
    for trail in &trails {
        let element = |last_other: Option<usize>| {
            let settled = last_other.map_or(0, |read| time(operations[read].began) + 1);
            let known = trail.known.map_or(0, |(position, _)| time(position));
            Element { value: trail.value, latency_ms: settled.saturating_sub(known) / 1_000_000 }
        };
        match (trail.known, trail.last_absent) {
            _ if trail.last_present > trail.last_absent => figures.stable.push(element(trail.last_absent)),
            (Some((known, _)), Some(read)) if is_finished && known < operations[read].began => {
                figures.lost.push(element(trail.last_present));
                first_lost.get_or_insert((trail, read));
            }
            _ => figures.never_read.push(trail.value),
        }
    }
    let lacks = |anomaly, trail: &Trail, read: usize, count: usize| {
        let (source, node) = (trail.known.map_or(trail.add, |known| known.1), calls.node_name(record, read));
        let verb = if source == trail.add { "acknowledged" } else { "returned" };
        let which = if calls.entries(record, read)[0].is_final { "final" } else { "last" };
        let others = match count {
            1 => String::new(),
            _ => format!(" In all, {count} of {} values are missing.", trails.len()),
        };
        let source_name = calls.node_name(record, source);
        let text =
            format!("{source_name} {verb} {}, but the {which} read of {node} lacks it.{others}", trail.value);
        evidence(anomaly, &[trail.add, source, read], text)
    };
    let failures =
        Vec::from_iter(first_lost.map(|(trail, read)| lacks("lost", trail, read, figures.lost.len())));
    let missed: Vec<_> = trails.iter().filter_map(|trail| Some((trail, trail.missed_by?))).collect();
    let first_missed = missed.first().filter(|_| failures.is_empty());
    let missing = first_missed.map(|&(trail, read)| lacks("missing", trail, read, missed.len()));
    Findings {
        failures,
        stricter: missing.into_iter().chain(oddities).chain(unread(record, calls)).collect(),
        doubt: figures.stable.is_empty().then(|| "the last read returned none of the values".to_owned()),
        figures: Figures::Set(figures),
        ..Findings::default()
    }
}

/// Reports the first final read that did not succeed, which leaves its node's state unchecked.
pub(super) fn unread(record: &Record, calls: &Calls) -> Option<Evidence> {
    let is_unread = |&index: &usize| {
        let [call, end] = calls.entries(record, index);
        call.is_final
            && end.outcome != Some(OpStatus::Ok)
            && end.error != Some(crate::record::Error::Interrupted)
    };
    let read = (0..calls.history.operations.len()).find(is_unread)?;
    let text = format!("The final read of {} did not succeed.", calls.node_name(record, read));
    Some(evidence("no-final-read", &[read], text))
}

/// Follows each element through the reads. Also returns the first invented and the first repeated element.
fn trace_elements(record: &Record, calls: &Calls) -> (Vec<Trail>, Vec<Evidence>) {
    let operations = &calls.history.operations;
    let trail = |(add, operation): (usize, &Operation)| {
        let known = operation.ended.filter(|_| operation.outcome == OpStatus::Ok).map(|ended| (ended, add));
        let value = operation.asked.as_i64().filter(|_| operation.f != "read")?;
        Some(Trail { value, add, known, last_present: None, last_absent: None, missed_by: None })
    };
    let mut trails: Vec<Trail> = operations.iter().enumerate().filter_map(trail).collect();
    let places: BTreeMap<i64, usize> = trails.iter().map(|trail| trail.value).zip(0..).collect();
    let (mut invented, mut repeated) = (None, None);
    for (index, read) in calls.succeeded("read") {
        let ended = read.ended.unwrap_or(u32::MAX);
        // Like Jepsen, consider only the elements whose add was invoked before this read ended.
        let begun = trails.partition_point(|trail| operations[trail.add].began < ended);
        for element in elements(read) {
            match element.as_i64().and_then(|value| places.get(&value)).filter(|&&at| at < begun) {
                None => _ = invented.get_or_insert((index, element)),
                Some(&at) if trails[at].last_present == Some(index) => {
                    _ = repeated.get_or_insert((index, element))
                }
                Some(&at) => {
                    let trail = &mut trails[at];
                    trail.last_present = Some(index);
                    trail.known = Some(trail.known.map_or((ended, index), |known| known.min((ended, index))));
                }
            }
        }
        let is_final = calls.entries(record, index)[0].is_final;
        for trail in trails[..begun].iter_mut().filter(|trail| trail.last_present != Some(index)) {
            trail.last_absent = Some(index);
            if is_final && trail.known.is_some_and(|(known, _)| known < read.began) {
                trail.missed_by.get_or_insert(index);
            }
        }
    }
    let odd = |anomaly, found: Option<(usize, &Value)>, what: &str| {
        let (read, element) = found?;
        let element = crate::report::excerpt(&element.to_string());
        Some(evidence(
            anomaly,
            &[read],
            format!("A read of {} returned {element}{what}.", calls.node_name(record, read)),
        ))
    };
    let oddities =
        [odd("invented", invented, ", which no client had sent"), odd("duplicated", repeated, " twice")];
    (trails, oddities.into_iter().flatten().collect())
}
