//! The performance targets ("marks") of Gossip Glomers challenges 3d and 3e. The other challenges only require a valid
//! run.

use std::time::Duration;

use super::{Element, Figures, Stats};
use crate::record::{Ending, Record};

/// A measurement that must stay below a limit.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    pub name: &'static str,
    /// The unit with a leading space, or an empty string.
    pub unit: &'static str,
    pub below: f64,
    pub measured: Option<f64>,
    pub result: MarkResult,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkResult {
    Met,
    Missed,
    /// The run is unsuitable for judging this mark, for the given reason.
    Withheld(&'static str),
}

pub(super) fn of(record: &Record, stats: &Stats, figures: &Figures) -> Vec<Mark> {
    let Record { test, lag, .. } = record;
    let (messages, median, most) = match test.challenge.as_deref() {
        Some("3d") => (30.0, 400.0, 600.0),
        Some("3e") => (20.0, 1_000.0, 2_000.0),
        _ => return Vec::new(),
    };
    let Figures::Set(set) = figures else { return Vec::new() };
    let is_as_set =
        test.nodes.len() == 25 && test.rate == 100.0 && test.latency == Duration::from_millis(100);
    let unfit = match () {
        () if record.ending != Ending::Finished => Some("the run did not finish"),
        () if !test.nemeses.is_empty() => Some("the marks are for runs without faults"),
        () if !is_as_set => Some("the marks are for 25 nodes, a rate of 100 and a latency of 100 ms"),
        () if !set.lost.is_empty() => Some("values were lost"),
        () => None,
    };
    // High lag withholds all marks, even the message count: late acknowledgements cause retries, and stalls make
    // batches larger.
    let withheld = unfit.or(lag.is_high().then_some("this machine was too busy"));
    let mark = |name, unit, below, measured: Option<f64>| {
        let result = match (withheld, measured) {
            (Some(why), _) => MarkResult::Withheld(why),
            (None, None) => MarkResult::Withheld("nothing was measured"),
            (None, Some(measured)) if measured < below => MarkResult::Met,
            (None, Some(_)) => MarkResult::Missed,
        };
        Mark { name, unit, below, measured, result }
    };
    let per_operation = stats.per_operation(record.journal.servers.sent).map(f64::from);
    let latency = |quantile: usize| Element::quantiles(&set.stable).map(|all| all[quantile] as f64);
    vec![
        mark("messages an operation", "", messages, per_operation),
        mark("median stable latency", " ms", median, latency(1)),
        mark("maximum stable latency", " ms", most, latency(4)),
    ]
}
