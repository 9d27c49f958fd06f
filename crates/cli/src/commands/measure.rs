//! `lightcone measure`, and the charts of `lightcone draw`.

mod compute;
mod print;

use std::path::Path;

use lightcone_diagram::Theme;
use lightcone_diagram::chart::Size as Room;
use lightcone_formats::picture::Size;
use lightcone_measure::{By, Chart, Plan, Plot, Quantity, Query, Readings};
use lightcone_sim::measured::{Measured, Observer};
use lightcone_sim::scenario::WorkloadMode;
use lightcone_sim::{Ns, ProtocolEntry, Scenario};

use self::compute::compute;
use super::draw::{Kind, write_one};
use crate::Streams;
use crate::args::{MeasureArgs, Picture, quantity};
use crate::failure::{Code, Failure, unless_closed};
use crate::source::{self, Source};

const SUMMARY: [&str; 16] = [
    "count",
    "under-way",
    "load",
    "throughput",
    "goodput",
    "errors",
    "errors:by=outcome",
    "attempts",
    "mean",
    "median",
    "p90",
    "p99",
    "p99.9",
    "max",
    "waited:by=tier",
    "undecided",
];
const CURVES: [&str; 4] = ["load", "goodput", "median", "p99"];

struct Figure {
    plot: Plot,
    /// A copy of `plot` whose values are the numbers of undecided calls: those still open at the run's end. Has no
    /// lines for a histogram or CDF.
    undecided: Plot,
    /// A sentence about the undecided calls.
    note: Option<String>,
}

impl Figure {
    fn new(chart: &Chart, plan: &Plan, readings: &[&Readings]) -> Figure {
        let has_samples = chart.kind == lightcone_measure::Kind::Time;
        let mut counts: Vec<Readings> = readings.iter().copied().filter(|_| has_samples).cloned().collect();
        let series = counts.iter_mut().flat_map(|run| &mut run.series).flatten();
        series
            .flat_map(|series| &mut series.samples)
            .for_each(|sample| sample.value = Some(sample.undecided as f64));
        let undecided = plan.plot(&counts.iter().collect::<Vec<_>>());
        Figure { plot: plan.plot(readings), undecided, note: plan.undecided(readings) }
    }
}

pub(super) fn run(
    registry: &[ProtocolEntry],
    args: &MeasureArgs,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let file = args.output.as_deref().map(|path| Ok::<_, Failure>((path, kind(path)?))).transpose()?;
    let mut source = source::open(registry, &args.source, streams)?;
    args.chart.iter().for_each(|file| streams.files.protect(file));
    let workload = &mut source.document.scenario.workload;
    workload.mode = args.load.map_or(workload.mode, WorkloadMode::Poisson);
    let scenario = &source.document.scenario;
    let is_summary =
        args.sweep.is_none() && args.kind.is_none() && args.window.is_none() && args.chart.is_none();
    let mut plot = |chart: &Chart, is_summary: bool| {
        let plan = if is_summary { Plan::whole } else { Plan::new }(chart, scenario, registry)
            .map_err(Failure::BadInput)?;
        let readings = compute(&plan, args.threads, args.progress, streams.err)?;
        let readings: Vec<_> = readings.iter().collect();
        // The default summary includes quantities that only some protocols have, so missing data is not an error there.
        let gaps = plan.gaps(&readings).into_iter().next().filter(|_| !is_summary || !args.plot.is_empty());
        gaps.map_or_else(|| Ok((Figure::new(chart, &plan, &readings), plan)), Failure::bad)
    };
    let (printed, plan) = plot(&chart(args, &source, is_summary)?, is_summary)?;
    if let Some((path, kind)) = file {
        let drawn = if is_summary { &plot(&chart(args, &source, false)?, false)?.0 } else { &printed };
        write_one(
            &streams.files,
            path,
            kind,
            &svg(drawn, args.size.unwrap_or_default(), args.theme, None),
            2.0,
        )?;
    }
    unless_closed(match (args.json, args.csv) {
        (true, _) => print::json(&printed, &plan, is_summary, streams.out),
        (_, true) => print::csv(&printed, &plan, is_summary, streams.out),
        _ => print::text(&printed, is_summary, streams.out),
    })?;
    unless_closed(streams.out.flush())?;
    // A summary already shows the undecided calls in each row, except in CSV.
    let note = printed.note.filter(|_| !is_summary || args.csv);
    let warning = plan.moved_target().map(|text| format!("warning: {text}"));
    source::warn(&warning.into_iter().chain(note).collect::<Vec<_>>(), &args.source, streams)?;
    Ok(Code::Fine)
}

/// `lightcone draw --chart`
pub(super) fn draw(
    registry: &[ProtocolEntry],
    source: &Source<'_>,
    picture: &Picture,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let kind = kind(&picture.output)?;
    picture.chart.iter().for_each(|file| streams.files.protect(file));
    let mut chart = match &picture.chart[..] {
        [whole] if whole.trim_start().starts_with('{') || whole.ends_with(".json") => read(whole)?,
        names => Chart { plot: quantities(names)?, ..Chart::default() },
    };
    (chart.from, chart.to) = (picture.from.or(chart.from), picture.to.or(chart.to));
    let plan = Plan::new(&chart, &source.document.scenario, registry).map_err(Failure::BadInput)?;
    let readings = compute(&plan, None, false, streams.err)?;
    let readings: Vec<_> = readings.iter().collect();
    if let Some(gap) = plan.gaps(&readings).into_iter().next() {
        return Failure::bad(gap);
    }
    let size = picture.size.or(picture.width.map(Size::Wide)).unwrap_or_default();
    let playhead = picture.at.or(source.document.playhead.map(|key| key.at));
    let svg = svg(&Figure::new(&chart, &plan, &readings), size, picture.theme, playhead);
    if picture.output.as_os_str() == "-" {
        streams.out.write_all(svg.as_bytes())?;
    } else {
        write_one(&streams.files, &picture.output, kind, &svg, picture.density)?;
    }
    Ok(Code::Fine)
}

fn kind(path: &Path) -> Result<Kind, Failure> {
    match Kind::of(path) {
        Ok(Kind::Gif) | Err(_) => {
            Failure::bad(format!("{}: a chart is drawn as .svg, .png or .pdf", path.display()))
        }
        kind => kind,
    }
}

fn svg(Figure { plot, note, .. }: &Figure, size: Size, theme: Theme, playhead: Option<Ns>) -> String {
    let stacked = |width: f64| {
        let room = Room::wide(width);
        Room { height: room.height * (0.65 + 0.35 * plot.panels.len() as f64), ..room }
    };
    let room = match size {
        Size::Natural => stacked(760.0),
        Size::Wide(width) => stacked(width.into()),
        Size::Column => stacked(336.0),
        Size::Page => stacked(624.0),
        Size::Slide => Room { width: 1280.0, height: 720.0, text_px: 22.0 },
        Size::Box(width, height) => Room { height: height.into(), ..Room::wide(width.into()) },
    };
    plot.draw_with_note(room, note.as_deref())
        .file(theme, playhead.filter(|_| plot.is_over_time).map(Ns::as_secs_f64))
}

fn quantities(names: &[impl AsRef<str>]) -> Result<Vec<Query>, Failure> {
    names.iter().map(|name| quantity(name.as_ref()).map_err(Failure::BadInput)).collect()
}

fn read(text: &str) -> Result<Chart, Failure> {
    let is_json = text.trim_start().starts_with('{');
    let json = if is_json { text.to_owned() } else { super::program::read(Path::new(text))? };
    serde_json::from_str(&json).or_else(|error| Failure::bad(format!("--chart: {error}")))
}

fn chart(args: &MeasureArgs, source: &Source<'_>, is_summary: bool) -> Result<Chart, Failure> {
    let given = args.chart.as_deref().map(read).transpose()?.unwrap_or_default();
    let mut chart = Chart {
        plot: if args.plot.is_empty() { given.plot.clone() } else { args.plot.clone() },
        kind: args.kind.unwrap_or(given.kind),
        sweep: args.sweep.clone().or(given.sweep.clone()),
        seeds: args.seeds.or(given.seeds),
        by: args.by.or(given.by),
        from: args.from.or(given.from),
        to: args.to.or(given.to),
        window: args.window.or(given.window),
        log: args.log_scale || given.log,
        ..given
    };
    let scenario = &source.document.scenario;
    if scenario.workload.ops.is_empty() && args.load.is_some() {
        return Failure::bad("--load: the scenario's `workload` has no `ops` to call");
    }
    if chart.plot.is_empty() && is_summary {
        chart.plot = quantities(&SUMMARY)?;
        chart.plot.extend(gauges(source.entry, scenario)?);
    } else if chart.plot.is_empty() && chart.kind == lightcone_measure::Kind::Time {
        chart.plot = quantities(&CURVES)?;
    }
    for query in &mut chart.plot {
        if matches!(
            query.quantity,
            Quantity::Goodput | Quantity::Success | Quantity::Errors | Quantity::Undecided
        ) {
            query.keys.within = query.keys.within.or(args.within);
        }
    }
    Ok(chart)
}

/// Returns a query for each gauge that the nodes publish at time zero. Each query is split by tier: a group of nodes
/// such as `web 1` and `web 2`.
fn gauges(entry: &ProtocolEntry, scenario: &Scenario) -> Result<Vec<Query>, Failure> {
    struct NoObserver;
    impl Observer for NoObserver {}
    let mut run = Measured::of(&*(entry.start)(scenario.clone())?)?;
    run.run_until(Ns::ZERO, 10_000, &mut NoObserver);
    let mut names: Vec<&str> =
        scenario.node_set().iter().flat_map(|node| run.gauges(node)).map(|gauge| gauge.name).collect();
    names.sort_unstable();
    names.dedup();
    let query = |name: &&str| {
        let mut query = Query::from(Quantity::Gauge);
        (query.keys.name, query.keys.by) = (Some((*name).to_owned()), Some(By::Tier));
        query
    };
    Ok(names.iter().take(SUMMARY.len()).map(query).collect())
}
