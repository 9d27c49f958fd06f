//! Charts of the operations' latency and rate over time, with the faults.

use std::collections::BTreeMap;

use lightcone_check::OpStatus;
use lightcone_diagram::Theme;
use lightcone_diagram::chart::{Axis, Chart, Mark, Series, Span};

use super::seconds;
use crate::judge::Calls;
use crate::record::{Entry, FaultKind, Nanos, Record};

/// The width and height of a chart, in px.
const SIZE: (f64, f64) = (900.0, 380.0);
/// The maximum number of intervals in the rate chart. Intervals are at least a second long, unless the run is shorter.
const MAX_RATE_INTERVALS: u64 = 120;

/// Each operation's latency, at the time of its invocation.
pub(super) fn latency(record: &Record, calls: &Calls) -> String {
    let series = series(record, calls, [Mark::Dots, Mark::Crosses], |operations| {
        let point = |[call, end]: &[&Entry; 2]| {
            (seconds(call.time), seconds(end.time.saturating_sub(call.time)) * 1e3)
        };
        operations.iter().map(point).collect()
    });
    chart(record, "latency of each operation", Axis::logarithmic("latency", "ms"), series)
}

pub(super) fn rate(record: &Record, calls: &Calls) -> String {
    let began = record.began.unwrap_or(0);
    let length = record.ended.saturating_sub(began).max(1);
    let count = (length / 1_000_000_000).clamp(1, MAX_RATE_INTERVALS);
    let interval: Nanos = length.div_ceil(count);
    let series = series(record, calls, [Mark::Line, Mark::DashedLine], |operations| {
        let mut counts = vec![0.0; count as usize];
        for [_, end] in operations {
            counts[(end.time.saturating_sub(began) / interval).min(count - 1) as usize] += 1.0;
        }
        let middle = |index: u64| seconds(began + index * interval + interval / 2);
        counts.into_iter().zip(0..).map(|(count, index)| (middle(index), count / seconds(interval))).collect()
    });
    chart(record, "completed operations", Axis::linear("rate", "operations a second"), series)
}

/// Builds a series per operation name and outcome. Successes use `marks[0]`, all others `marks[1]`.
fn series(
    record: &Record,
    calls: &Calls,
    marks: [Mark; 2],
    points: impl Fn(&[[&Entry; 2]]) -> Vec<(f64, f64)>,
) -> Vec<Series> {
    let mut groups: BTreeMap<_, Vec<[&Entry; 2]>> = BTreeMap::new();
    for (index, operation) in calls.history.operations.iter().enumerate() {
        let outcome = match operation.outcome {
            OpStatus::Ok => "ok",
            OpStatus::Fail => "fail",
            OpStatus::Unknown => "info",
        };
        groups
            .entry((outcome != "ok", operation.f.as_str(), outcome))
            .or_default()
            .push(calls.entries(record, index));
    }
    let series = groups.iter().enumerate().map(|(hue, (&(has_failed, f, outcome), operations))| Series {
        name: format!("{f} {outcome}"),
        mark: marks[usize::from(has_failed)],
        hue,
        points: points(operations),
    });
    series.collect()
}

fn chart(record: &Record, title: &str, y: Axis, series: Vec<Series>) -> String {
    let spans = record.faults.iter().map(|fault| {
        let name = match fault.kind {
            FaultKind::Partition { .. } => "partition",
            FaultKind::Kill(_) => "kill",
            FaultKind::Pause(_) => "pause",
            FaultKind::Loss(_) => "loss",
            FaultKind::Duplicate(_) => "copies",
            FaultKind::Reorder(_) => "reordering",
        };
        Span {
            name: name.to_owned(),
            from: seconds(fault.from),
            to: seconds(fault.until.unwrap_or(record.ended)),
        }
    });
    let title = format!("{}: {title}", record.test.workload.name());
    Chart { title, x: Axis::linear("time", "s"), y, series, spans: spans.collect() }.svg(SIZE, Theme::Auto)
}
