//! Checks the counter workloads. Each final read must equal the sum of all acknowledged deltas plus some subset of
//! those with an unknown outcome.

use lightcone_check::OpStatus;

use super::{Calls, Figures, Findings, evidence, set};
use crate::record::Record;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CounterFigures {
    /// The successful final reads, as operation indices.
    pub final_reads: Vec<usize>,
    /// The final reads that returned an impossible sum.
    pub wrong_reads: Vec<usize>,
    /// The possible sums, as inclusive ranges in rising order.
    pub acceptable: Vec<(i64, i64)>,
}

pub(super) fn check(record: &Record, calls: &Calls) -> Findings {
    let operations = &calls.history.operations;
    let sure: i64 = calls.succeeded("add").filter_map(|(_, add)| add.asked.as_i64()).sum();
    let unsure = operations.iter().filter(|add| add.f == "add" && add.outcome == OpStatus::Unknown);
    let unsure: Vec<i64> = unsure.filter_map(|add| add.asked.as_i64()).collect();
    let acceptable = unsure.iter().fold(vec![(sure, sure)], |ranges, &delta| with_optional(ranges, delta));
    let reads = calls.succeeded("read").map(|(index, _)| index);
    let final_reads: Vec<usize> = reads.filter(|&index| calls.entries(record, index)[0].is_final).collect();
    let sum = |read: usize| &operations[read].told;
    let is_right = |sum: i64| acceptable.iter().any(|&(from, to)| (from..=to).contains(&sum));
    let wrong_reads: Vec<usize> =
        final_reads.iter().copied().filter(|&read| !sum(read).as_i64().is_some_and(is_right)).collect();
    let returned = |read: usize| format!("{} returned {}", calls.node_name(record, read), sum(read));
    let wrong = wrong_reads.first().map(|&read| {
        let (least, most) = (acceptable[0].0, acceptable[acceptable.len() - 1].1);
        let others = match unsure.len() {
            0 => String::new(),
            count => format!(" No choice among the {count} of unknown outcome explains that: they give sums from {least} to {most}."),
        };
        let text = format!("The final read of {}, but the acknowledged deltas add up to {sure}.{others}", returned(read));
        evidence("wrong-sum", &final_reads.iter().copied().take(4).chain([read]).collect::<Vec<_>>(), text)
    });
    let differing = final_reads.windows(2).find(|pair| wrong.is_none() && sum(pair[0]) != sum(pair[1]));
    let diverged = differing.map(|pair| {
        evidence(
            "diverged",
            pair,
            format!("The final reads differ: {}, and {}.", returned(pair[0]), returned(pair[1])),
        )
    });
    Findings {
        failures: Vec::from_iter(wrong),
        stricter: diverged.into_iter().chain(set::unread(record, calls)).collect(),
        figures: Figures::Counter(CounterFigures { final_reads, wrong_reads, acceptable }),
        ..Findings::default()
    }
}

/// Extends the ranges of possible sums by a delta that may or may not have been applied.
fn with_optional(ranges: Vec<(i64, i64)>, delta: i64) -> Vec<(i64, i64)> {
    let mut all: Vec<_> =
        ranges.into_iter().flat_map(|(from, to)| [(from, to), (from + delta, to + delta)]).collect();
    all.sort_unstable();
    all.dedup_by(|next, kept| {
        let touches = next.0 <= kept.1 + 1;
        if touches {
            kept.1 = kept.1.max(next.1);
        }
        touches
    });
    all
}
