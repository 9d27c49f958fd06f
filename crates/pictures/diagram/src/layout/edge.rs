//! Measures the labels of the time axis, so that the viewport can start without cutting one.

use lightcone_sim::Ns;

use crate::base::text::width;
use crate::base::view::{Flow, TimeScale};
use crate::layout::Layout;
use crate::layout::measures::LEAD;
use crate::layout::numbers::{TickLabel, Unit};
use crate::layout::scale::Break;

/// Moves `x` back to the start of the axis label that it would cut, if any.
pub(crate) fn clear_edge(layout: &Layout, x: f64) -> f64 {
    let (axis, text) = (&layout.event_layout.axis, layout.view.text_px);
    if layout.view.flow == Flow::TopToBottom {
        return x;
    }
    let near = (x - text * 10.0, x + text * 10.0);
    let ticks = if layout.view.scale == TimeScale::Logical {
        columns(layout, near.0, near.1)
    } else {
        layout.numbers.within(axis, near.0, near.1)
    };
    let mut words: Vec<_> = ticks.into_iter().map(|(at, tick)| (at, tick.to_string())).collect();
    let middle = |gap: &Break| (gap.from + gap.to) / 2.0;
    let first = axis.breaks.partition_point(|gap| middle(gap) < near.0);
    let breaks = axis.breaks[first..].iter().take_while(|gap| middle(gap) < near.1);
    words.extend(breaks.map(|gap| (middle(gap), left_out(gap))));
    let cut = words.iter().find_map(|(at, words)| {
        let half = width(words, text) / 2.0 + 2.0;
        (at - half < x && x < at + half).then_some(at - half)
    });
    cut.unwrap_or(x).max(0.0)
}

/// The label of an axis break. The word "skips" distinguishes it from the tick labels beside it.
pub(crate) fn left_out(gap: &Break) -> String {
    format!("skips {}", idle(gap.span))
}

/// The axis labels of the logical scale, at every fifth column.
pub(crate) fn columns(layout: &Layout, from: f64, to: f64) -> Vec<(f64, TickLabel)> {
    let column = layout.column();
    let first = ((from - LEAD) / column).ceil().max(0.0) as u64;
    let last = ((to - LEAD) / column).floor().max(0.0) as u64;
    (first..=last)
        .filter(|count| count % 5 == 0 && *count > 0)
        .map(|count| {
            (LEAD + count as f64 * column, TickLabel { number: count.to_string(), unit: Unit::Step })
        })
        .filter(|(x, _)| *x < to - 20.0 && *x > from + 20.0)
        .collect()
}

pub(crate) fn idle(span: Ns) -> String {
    if span >= Ns::s(1) {
        format!("{:.2} s", span.as_secs_f64())
    } else {
        Ns((span.0 / 1_000_000).max(1) * 1_000_000).to_string()
    }
}

impl Layout {
    /// The nearest position at or before `x` at which the viewport can start without cutting an axis label.
    pub fn clear_edge(&self, x: f64) -> f64 {
        clear_edge(self, x)
    }
}
