//! Places the ticks of a node's own clock along its lane.

use lightcone_sim::Ns;
use lightcone_sim::clock::Segment;
use lightcone_sim::trace::Lane;

use crate::base::view::{TimeScale, View};
use crate::layout::event_layout::EventLayout;
use crate::layout::measures::CHUNK;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Tick {
    pub x: f64,
    /// The reading of the node's wall clock, in seconds.
    pub local: f64,
    /// True for every fifth tick.
    pub is_long: bool,
}

/// The ticks of a node's own clock in a chunk, and their step in seconds.
pub(crate) fn ticks_of(
    line: &Lane,
    event_layout: &EventLayout,
    (view, px_per_s): (&View, f64),
    chunk: usize,
) -> (Vec<Tick>, f64) {
    if view.scale == TimeScale::Logical {
        return (Vec::new(), 0.0);
    }
    let (from, to) = (chunk as f64 * CHUNK, ((chunk + 1) as f64 * CHUNK).min(event_layout.length));
    let window = (event_layout.axis.time_at(from), event_layout.axis.time_at(to));
    // A fast clock's ticks are closer together, down to a quarter of the usual spacing.
    let fastest = line.clock.segments().iter().map(|span| span.pace().abs()).fold(0.0, f64::max);
    let step = nice_step(30.0 * view.text_px / 12.0 / px_per_s * (fastest / 4.0).max(1.0));
    let mut ticks = Vec::new();
    for (correction, span) in corrections(line, window) {
        for (segment, until) in segments(line, span) {
            tick_segment(&mut ticks, event_layout, (segment, until), correction, span, step);
        }
    }
    (ticks, step)
}

/// Splits `window` where the node corrects its clock. Returns each part with its correction in ns.
fn corrections(line: &Lane, window: (Ns, Ns)) -> impl Iterator<Item = (i64, (Ns, Ns))> {
    let time = |index: u32| line.events.get(index as usize - 1).map_or(Ns::NEVER, |event| event.at());
    let first = line.corrections.partition_point(|&(index, _)| time(index) <= window.0);
    let parts = (first..=line.corrections.len()).map(move |next| {
        let (from, correction) =
            line.corrections[..next].last().map_or((Ns::ZERO, 0), |&(index, by)| (time(index), by));
        let until = line.corrections.get(next).map_or(Ns::NEVER, |&(index, _)| time(index));
        (correction, (from.max(window.0), until.min(window.1)))
    });
    parts.take_while(move |(_, span)| span.0 <= window.1)
}

/// The clock's constant-rate segments that overlap `window`, each with its end time.
fn segments(line: &Lane, window: (Ns, Ns)) -> impl Iterator<Item = (&Segment, Ns)> {
    let segments = line.clock.segments();
    segments.iter().enumerate().filter_map(move |(index, segment)| {
        let until = segments.get(index + 1).map_or(Ns::NEVER, |next| next.from);
        (segment.from <= window.1 && until > window.0).then_some((segment, until.min(window.1)))
    })
}

fn tick_segment(
    ticks: &mut Vec<Tick>,
    event_layout: &EventLayout,
    (segment, until): (&Segment, Ns),
    correction: i64,
    window: (Ns, Ns),
    step: f64,
) {
    // Handle a clock that runs backward by negating its readings.
    let sign = segment.pace().signum();
    let rate = segment.pace().abs();
    if rate == 0.0 {
        return;
    }
    let origin = sign * (segment.monotonic as f64 + segment.offset as f64 + correction as f64) / 1e9;
    let local = |time: Ns| origin + time.since(segment.from).as_secs_f64() * rate;
    let begin = segment.from.max(window.0);
    let mut count = (local(begin) / step).ceil();
    let last = (local(until) / step).floor();
    while count <= last {
        let elapsed = (count * step - origin) / rate;
        let time = segment.from + Ns((elapsed.max(0.0) * 1e9).round() as u64);
        let x = event_layout.axis.x_of((time, u32::MAX));
        // Skip ticks inside an axis break.
        let after = event_layout.axis.breaks.partition_point(|gap| gap.to <= x);
        if let Some(gap) = event_layout.axis.breaks.get(after).filter(|gap| gap.from < x) {
            count = (local(event_layout.axis.time_at(gap.to)) / step).floor().max(count) + 1.0;
            continue;
        }
        ticks.push(Tick { x, local: sign * count * step, is_long: (count % 5.0).abs() < 0.5 });
        count += 1.0;
    }
}

/// The smallest value of 1, 2 or 5 times a power of ten that is at least `least`.
pub(crate) fn nice_step(least: f64) -> f64 {
    let least = least.max(1e-9);
    let (mut tens, mut parts) = (1.0, 1.0);
    while tens * 10.0 <= least {
        tens *= 10.0;
    }
    while tens > least * parts {
        parts *= 10.0;
    }
    let power = tens / parts;
    [1.0, 2.0, 5.0, 10.0]
        .into_iter()
        .map(|digit| digit * power)
        .find(|&step| step >= least * 0.999)
        .unwrap_or(power * 10.0)
}
