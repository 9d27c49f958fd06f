//! Turns the readings of a chart's runs into a plot.

use lightcone_diagram::chart::{Axis, Cause, Line, Panel, Plot, Point, Span, Style};
use lightcone_sim::scenario::Entry;
use lightcone_sim::{NodeId, Ns, Scenario};

use crate::chart::Kind;
use crate::histogram::{Example, Histogram, ms};
use crate::plan::{Case, Plan};
use crate::query::{Quantity, name_of};
use crate::recorder::{Readings, Sample, Series};
use lightcone_sim::ProtocolEntry;

const TARGET_BIN_COUNT: f64 = 40.0;
/// A line with fewer time windows than this is drawn as a step chart.
const FEW_WINDOWS: usize = 25;
/// Scripted calls are marked on a chart only if there are at most this many.
const MARKED_CALLS: usize = 3;
/// Points that are closer than this share of a panel's height hide each other.
const OVERLAP_HEIGHT_SHARE: f64 = 0.01;

/// The data of one line: a series from each run that has one.
struct Source<'a> {
    variant: usize,
    query: usize,
    group: &'a str,
    unit: &'static str,
    runs: Vec<(usize, &'a Series)>,
}

pub(crate) fn plot(plan: &Plan, readings: &[&Readings]) -> Plot {
    let (chart, sources) = (&plan.chart, sources(plan, readings));
    let mut plot = empty_plot(plan);
    let edges = edges(&sources, chart.log_x);
    let mut kinds: Vec<(usize, &str)> = Vec::new();
    let mut units: Vec<&str> = Vec::new();
    for source in &sources {
        index_of(&mut kinds, (source.variant, source.group));
        index_of(&mut units, source.unit);
    }
    // A server's line gets the same colour as that server has in the picture of a hash ring.
    let server = |group: &str| group.parse::<NodeId>().ok().filter(|node| !node.is_client());
    let is_by_server = kinds.iter().all(|&(variant, group)| variant == 0 && server(group).is_some());
    for unit in units {
        let own: Vec<&Source<'_>> = sources.iter().filter(|source| source.unit == unit).collect();
        let mut queries = Vec::new();
        own.iter().for_each(|source| _ = index_of(&mut queries, source.query));
        let line = |index: usize| {
            let source = own[index];
            let (style, points) = match chart.kind {
                _ if chart.sweep.is_some() || plan.is_whole => {
                    (Style::Dotted, over_sweep(plan, source, readings.len()))
                }
                Kind::Time => over_time(plan, source, readings, plot.range.unwrap_or_default()),
                Kind::Histogram => (Style::Bars, bars(source.runs[0], &edges)),
                Kind::Cdf => (Style::Plain, cdf_points(source.runs[0])),
            };
            let label = plan.queries[source.query].label();
            let mut names = vec![&*chart.line[source.variant].name, &label, source.group];
            if queries.len() == 1 && !plan.is_whole && names.concat() != label {
                names.remove(1);
            }
            names.retain(|name| !name.is_empty());
            // With several variants or groups, each gets a colour and each quantity a dash pattern. Otherwise, each
            // quantity gets a colour.
            let (hue, dash) = match kinds.len() {
                // Dash the offered load, which often coincides with goodput.
                1 => (
                    source.query,
                    usize::from(plan.queries[source.query].quantity == Quantity::Load && own.len() > 1),
                ),
                _ => (
                    match server(source.group).filter(|_| is_by_server) {
                        Some(node) => node.number().into(),
                        None => index_of(&mut kinds, (source.variant, source.group)),
                    },
                    index_of(&mut queries, source.query),
                ),
            };
            Line { name: names.join(", "), style, hue, dash, points }
        };
        let mut lines: Vec<Line> = (0..own.len()).map(line).collect();
        if !chart.log {
            dash_overlapping_lines(&mut lines);
        }
        plot.panels.push(Panel {
            y: Axis { is_logarithmic: chart.log, ..vertical_axis(plan, &queries, unit) },
            lines,
        });
    }
    plot
}

/// Gives dashes to each line that would hide an earlier one.
fn dash_overlapping_lines(lines: &mut [Line]) {
    let values = lines.iter().flat_map(|line| &line.points).filter_map(|point| point.y);
    let near = values.filter(|value| value.is_finite()).fold(0.0, f64::max) * OVERLAP_HEIGHT_SHARE;
    let covers = |upper: &Line, lower: &Line| {
        let is_on = |(one, other): &(&Point, &Point)| {
            one.x == other.x && one.y.zip(other.y).is_some_and(|(one, other)| (one - other).abs() <= near)
        };
        let hidden = upper.points.iter().zip(&lower.points).filter(is_on).count();
        upper.dash == lower.dash && upper.style != Style::Bars && hidden * 10 > lower.points.len() * 9
    };
    for upper in 1..lines.len() {
        while lines[..upper].iter().any(|lower| covers(&lines[upper], lower)) {
            lines[upper].dash += 1;
        }
    }
}

/// Returns the index of `item`, appending it if absent.
fn index_of<T: PartialEq>(list: &mut Vec<T>, item: T) -> usize {
    list.iter().position(|known| *known == item).unwrap_or_else(|| {
        list.push(item);
        list.len() - 1
    })
}

fn sources<'a>(plan: &Plan, readings: &[&'a Readings]) -> Vec<Source<'a>> {
    let (mut keys, mut sources) = (Vec::new(), Vec::new());
    for (run, readings) in readings.iter().enumerate() {
        let variant = plan.cases[run % plan.cases.len()].variant;
        for (query, series) in
            readings.series.iter().enumerate().flat_map(|(query, all)| all.iter().map(move |it| (query, it)))
        {
            let index = index_of(&mut keys, (variant, query, &series.group));
            if index == sources.len() {
                sources.push(Source {
                    variant,
                    query,
                    group: &series.group,
                    unit: series.unit,
                    runs: Vec::new(),
                });
            }
            sources[index].runs.push((run, series));
        }
    }
    sources.sort_by_key(|source| (source.query, source.variant));
    sources
}

fn empty_plot(plan: &Plan) -> Plot {
    let chart = &plan.chart;
    let mut plot = Plot { title: chart.title.clone(), is_over_time: plan.is_over_time(), ..Plot::default() };
    if let Some(sweep) = &chart.sweep {
        let xs = || plan.cases.iter().map(|case| case.x).filter(|&x| x > 0.0 || !chart.log_x);
        (plot.x, plot.range) = (sweep.axis(), xs().reduce(f64::min).zip(xs().reduce(f64::max)));
    } else if plot.is_over_time {
        let until = plan.cases.iter().map(|case| case.scenario.until).max().unwrap_or_default();
        let from = plan.queries.iter().map(|query| query.keys.from.unwrap_or_default()).min();
        let to = plan.queries.iter().map(|query| query.keys.to.unwrap_or(until).min(until)).max();
        plot.x = Axis::linear("time", "s");
        plot.range = from.map(Ns::as_secs_f64).zip(to.map(Ns::as_secs_f64));
        for Case { scenario, entry: protocol, .. } in &plan.cases {
            let mut own: Vec<Span> =
                scenario.script.iter().filter_map(|entry| mark(entry, scenario, protocol)).collect();
            own.sort_by(|one, other| one.from.total_cmp(&other.from));
            merge_fault_spans(own).into_iter().for_each(|mark| _ = index_of(&mut plot.marks, mark));
        }
        plot.marks.sort_by(|one, other| one.from.total_cmp(&other.from));
    } else {
        plot.x = Axis::linear("latency", "ms");
    }
    plot.x.is_logarithmic = chart.log_x && !plot.is_over_time;
    plot
}

/// A script entry as a mark: `crash web 2`, `load 300 %`, `deploy web 2`. Notes get none.
fn mark(entry: &Entry, scenario: &Scenario, protocol: &ProtocolEntry) -> Option<Span> {
    let kind = Some(entry.action.name()).filter(|kind| *kind != "note")?;
    let fields = serde_json::to_value(entry).ok()?;
    if kind == "op" {
        let calls = scenario.script.iter().filter(|entry| entry.action.name() == kind).count();
        let name = protocol.spoken_call(fields["op"].as_str()?);
        let at = entry.at.as_secs_f64();
        return (calls <= MARKED_CALLS).then_some(Span { name, from: at, to: at });
    }
    let node = fields["node"].as_str().and_then(|node| node.parse().ok()).map(|node| name_of(scenario, node));
    let name = match node.or(fields["percent"].as_u64().map(|percent| format!("{percent} %"))) {
        Some(more) => format!("{kind} {more}"),
        None => kind.to_owned(),
    };
    let to = fields["until"].as_u64().map_or(entry.at, Ns);
    Some(Span { name, from: entry.at.as_secs_f64(), to: to.as_secs_f64() })
}

/// Merges each pause with its resume, and each crash with its recovery, into one span. `marks` must be sorted by time.
fn merge_fault_spans(marks: Vec<Span>) -> Vec<Span> {
    let mut spans: Vec<Span> = Vec::new();
    for mark in marks {
        let begin = [("resume ", "pause "), ("recover ", "crash ")]
            .into_iter()
            .find_map(|(end, begin)| Some(format!("{begin}{}", mark.name.strip_prefix(end)?)));
        match spans.iter_mut().rfind(|span| Some(&span.name) == begin.as_ref() && span.from == span.to) {
            Some(span) => span.to = mark.from,
            None => spans.push(mark),
        }
    }
    spans
}

fn vertical_axis(plan: &Plan, queries: &[usize], unit: &str) -> Axis {
    let has_gauge = queries.iter().any(|&query| plan.queries[query].quantity == Quantity::Gauge);
    let name = match (plan.chart.kind, queries, unit) {
        (Kind::Histogram, ..) => return Axis::linear("calls", "%"),
        (Kind::Cdf, ..) => return Axis::linear("calls that took no longer", "%"),
        (_, [only], _) => plan.queries[*only].label(),
        (.., "ms") => "latency".to_owned(),
        (.., "/s") if has_gauge => "rate".to_owned(),
        (.., "%") if has_gauge => "share".to_owned(),
        (.., "/s" | "%") => "calls".to_owned(),
        (.., "") => "number".to_owned(),
        _ => "attempts".to_owned(),
    };
    Axis::linear(&name, if unit == "/s" { "per second" } else { unit })
}

fn cause(run: usize, Example { call, from, to }: Example) -> Cause {
    Cause { run, call, from, to }
}

/// Averages the runs' samples into a point with their spread. The point links to the run nearest to the mean.
fn point(x: f64, samples: &[(usize, Sample)]) -> Point {
    let values = || samples.iter().filter_map(|(_, sample)| sample.value);
    let y = values().reduce(|sum, value| sum + value).map(|sum| sum / values().count() as f64);
    let spread = values().reduce(f64::min).zip(values().reduce(f64::max)).filter(|_| values().count() > 1);
    let distance = |sample: &Sample| match sample.value.zip(y) {
        Some((value, mean)) if value == mean => 0.0,
        Some((value, mean)) => (value - mean).abs(),
        None => f64::INFINITY,
    };
    let nearest = samples.iter().min_by(|one, other| distance(&one.1).total_cmp(&distance(&other.1)));
    let cause = nearest.map(|&(run, Sample { window: (from, to), example, .. })| {
        cause(run, example.unwrap_or(Example { call: None, from, to }))
    });
    Point { x, span: None, y, spread, cause }
}

/// Returns the sample for a group that had no requests in a run: 0 for rates, counts and errors by outcome, otherwise
/// no value.
fn sample_without_requests(plan: &Plan, source: &Source<'_>, like: &Sample) -> Sample {
    let query = &plan.queries[source.query];
    let is_zero = match query.quantity {
        Quantity::Errors => query.keys.by == Some(crate::By::Outcome),
        Quantity::Load | Quantity::Throughput | Quantity::Goodput | Quantity::Count | Quantity::UnderWay => {
            true
        }
        _ => false,
    };
    Sample { window: like.window, value: is_zero.then_some(0.0), example: None, undecided: 0, begun: 0 }
}

fn samples(
    plan: &Plan,
    source: &Source<'_>,
    runs: impl Iterator<Item = usize>,
    index: usize,
) -> Vec<(usize, Sample)> {
    let sample = |run: usize| match source.runs.binary_search_by_key(&run, |&(run, _)| run) {
        Ok(found) => source.runs[found].1.samples.get(index).copied(),
        Err(_) => Some(sample_without_requests(plan, source, source.runs[0].1.samples.get(index)?)),
    };
    runs.filter_map(|run| Some((run, sample(run)?))).collect()
}

fn over_sweep(plan: &Plan, source: &Source<'_>, finished: usize) -> Vec<Point> {
    let cases =
        plan.cases.iter().enumerate().take(finished).filter(|(_, case)| case.variant == source.variant);
    let runs = |first: usize| (first..finished).step_by(plan.cases.len());
    cases.map(|(first, case)| point(case.x, &samples(plan, source, runs(first), 0))).collect()
}

fn over_time(
    plan: &Plan,
    source: &Source<'_>,
    readings: &[&Readings],
    range: (f64, f64),
) -> (Style, Vec<Point>) {
    let windows = &source.runs[0].1.samples;
    let at = |(index, first): (usize, &Sample)| {
        let (from, to) = (first.window.0.as_secs_f64(), first.window.1.as_secs_f64());
        let runs = (source.variant..readings.len()).step_by(plan.cases.len());
        let x = f64::midpoint(from.max(range.0), to.min(range.1));
        Point { span: Some((from, to)), ..point(x, &samples(plan, source, runs, index)) }
    };
    let width = windows.first().map_or(0.0, |first| (first.window.1 - first.window.0).as_secs_f64());
    let style = if width * FEW_WINDOWS as f64 > range.1 - range.0 { Style::Steps } else { Style::Plain };
    (style, windows.iter().enumerate().map(at).collect())
}

/// The edges of the bins that all lines of a histogram share, in ms.
fn edges(sources: &[Source<'_>], is_logarithmic: bool) -> Vec<f64> {
    let durations = || {
        let buckets = sources.iter().flat_map(|source| source.runs[0].1.durations.buckets());
        buckets.map(|(value, ..)| ms(value)).filter(|&value| value.is_finite() && value > 0.0)
    };
    let (least, most) =
        (durations().reduce(f64::min).unwrap_or(1.0), durations().reduce(f64::max).unwrap_or(1.0));
    if is_logarithmic {
        let each = (TARGET_BIN_COUNT / (most / least).log10().max(1.0)).round();
        let (first, last) = ((least.log10() * each).floor() as i32, (most.log10() * each).floor() as i32 + 1);
        return (first..=last).map(|step| 10f64.powf(f64::from(step) / each)).collect();
    }
    let mut round = (-6..9).flat_map(|power| [1.0, 2.0, 5.0].map(|factor| factor * 10f64.powi(power)));
    let width = round.find(|width| width * TARGET_BIN_COUNT * 1.5 >= most).unwrap_or(most);
    (0..=(most / width) as u32 + 1).map(|step| f64::from(step) * width).collect()
}

fn bars((run, series): (usize, &Series), edges: &[f64]) -> Vec<Point> {
    let bin = |pair: &[f64]| Point {
        x: f64::midpoint(pair[0], pair[1]),
        span: Some((pair[0], pair[1])),
        ..Point::default()
    };
    let mut points: Vec<Point> = edges.windows(2).map(bin).collect();
    for (value, count, example) in series.durations.buckets().filter(|(value, ..)| *value != Ns::NEVER) {
        let index = edges.partition_point(|&edge| edge <= ms(value)).clamp(1, points.len()) - 1;
        *points[index].y.get_or_insert(0.0) += percent_of(count, &series.durations);
        points[index].cause.get_or_insert(cause(run, example));
    }
    points
}

/// The points of a cumulative distribution: about one per percentile, and more in the tail.
fn cdf_points((run, series): (usize, &Series)) -> Vec<Point> {
    let (mut points, mut below, mut next) = (Vec::new(), 0, 0.0);
    for (value, count, example) in series.durations.buckets().filter(|(value, ..)| *value != Ns::NEVER) {
        let before = percent_of(below, &series.durations);
        below += count;
        let y = percent_of(below, &series.durations);
        if y >= next {
            let point =
                Point { x: ms(value), y: Some(y), cause: Some(cause(run, example)), ..Point::default() };
            // Draw a vertical step where many calls have the same duration.
            points.extend((y - before > 2.0).then_some(Point { y: Some(before), ..point }));
            points.push(point);
            next = y + ((100.0 - y) / 5.0).min(1.0);
        }
    }
    points
}

fn percent_of(count: u64, of: &Histogram) -> f64 {
    100.0 * count as f64 / of.count() as f64
}
