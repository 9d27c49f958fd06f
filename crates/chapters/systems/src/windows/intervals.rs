//! The worker's windows, its events and its watermark, on the axis of event time.

use lightcone_sim::protocol::illustration::{
    Form, Illustration, Interval, Intervals, Point, Replay, Row, Tone,
};

use super::{Job, Op, Params, SINK, SOURCE, State, Time, WORKER, Window, Windows};

const MAX_EVENTS: usize = 24;

pub(super) fn illustrate(params: &Params, run: &Replay<'_, Windows>) -> Option<Illustration> {
    let job = match run.state(WORKER) {
        Some(State::Worker(job, _)) => job,
        _ => &run.disk(WORKER)?.checkpoint,
    };
    // The worker keeps only sums, so read its part of the log again to find each event's fate.
    let (mut reader, mut events) = (Job::default(), Vec::new());
    for &entry in run.disk(SOURCE)?.log.iter().take(job.offset) {
        let dropped = reader.dropped;
        reader.read(params, entry);
        if let Op::Event(value, time) = entry {
            events.push((value, time, reader.dropped > dropped));
        }
    }
    let events = &events[events.len().saturating_sub(MAX_EVENTS)..];
    let point = |&(value, time, is_dropped): &(u32, Time, bool)| Point {
        at: time.0 as f64,
        label: value.to_string(),
        note: if is_dropped { "dropped".to_owned() } else { String::new() },
        tone: match job.windows.keys().any(|window| (window.start..window.end).contains(&time)) {
            _ if is_dropped => Tone::Alarm,
            true => Tone::Active,
            false => Tone::Plain,
        },
    };
    let interval = |window: &Window, label, tone| Interval {
        from: window.start.0 as f64,
        to: window.end.0 as f64,
        label,
        tone,
    };
    let kept = job.windows.iter().map(|(window, sum)| {
        let word = if job.watermark < window.end { "open" } else { "kept" };
        interval(window, format!("{word}: {}", sum.all), Tone::Active)
    });
    let is_closed = |old: &Window| job.windows.keys().all(|it| it.end <= old.start || old.end <= it.start);
    let closed = run.disk(SINK)?.results.iter().filter(|(window, _)| is_closed(window));
    let closed = closed.map(|(window, sum)| interval(window, format!("closed: {sum}"), Tone::Plain));
    let length = u64::from(params.window);
    let first = events.iter().map(|event| event.1.0).min().unwrap_or(0) / length;
    let ends = job.windows.keys().map(|window| window.end).fold(job.watermark, Time::max);
    let count = ends.0.div_ceil(length).saturating_sub(first).max(4);
    let stride = count.div_ceil(12);
    let ticks = (0..=count.div_ceil(stride)).map(|tick| (first + tick * stride) * length);
    let sentence = match events.iter().rfind(|event| event.2) {
        Some((value, time, _)) => format!("The {value} of {time} came after its window had closed."),
        None => "Each event counts in the window of the time when it happened.".to_owned(),
    };
    let points = events.iter().map(point).collect();
    let intervals = Intervals {
        axis: "when the event happened".to_owned(),
        ticks: ticks.map(|at| (at as f64, Time(at).to_string())).collect(),
        rows: vec![Row { intervals: closed.chain(kept).collect(), points, ..Row::default() }],
        lines: vec![(job.watermark.0 as f64, "watermark".to_owned())],
    };
    Some(Illustration { form: Form::Intervals(intervals), sentence })
}
