use lightcone_diagram::chart::{Plot, number};
use lightcone_sim::measured::Measured;
use lightcone_sim::{ProtocolEntry, Scenario};

use crate::change::{changed, fitted, protocol, set};
use crate::chart::{Chart, Kind, Variant};
use crate::query::{By, Quantity, Query};
use crate::recorder::{Readings, Recorder, Series};
use crate::targets;
use crate::windows::Windows;

const MAX_RUNS: usize = 2_000;
const MAX_QUANTITIES: usize = 32;

/// The runs that a chart needs, ordered by seed: all points with the first seed, then all with the second, and so on. A
/// plan can be shared between threads.
#[derive(Clone, Debug)]
pub struct Plan {
    pub(crate) chart: Chart,
    /// The chart's queries, with its `by`, `from` and `to` filled in as defaults.
    pub(crate) queries: Vec<Query>,
    pub(crate) cases: Vec<Case>,
    seeds: usize,
    /// Whether each line is a single number for the whole run.
    pub(crate) is_whole: bool,
}

/// One variant at one point of the sweep.
#[derive(Clone, Debug)]
pub(crate) struct Case {
    pub variant: usize,
    pub x: f64,
    pub scenario: Scenario,
    pub(crate) entry: ProtocolEntry,
    /// One entry per query.
    windows: Vec<Windows>,
}

impl Plan {
    pub fn new(chart: &Chart, scenario: &Scenario, registry: &[ProtocolEntry]) -> Result<Plan, String> {
        Plan::of(chart, scenario, registry, false)
    }

    /// Like `new`, but measures the whole run as one window. Each line of the plot is then a single number, labelled
    /// with its full name.
    pub fn whole(chart: &Chart, scenario: &Scenario, registry: &[ProtocolEntry]) -> Result<Plan, String> {
        Plan::of(chart, scenario, registry, true)
    }

    fn of(
        chart: &Chart,
        scenario: &Scenario,
        registry: &[ProtocolEntry],
        is_whole: bool,
    ) -> Result<Plan, String> {
        let mut chart = chart.clone();
        if chart.line.is_empty() {
            chart.line.push(Variant::default());
        }
        let (queries, seeds) = (queries(&chart)?, chart.seeds.unwrap_or(1) as usize);
        let points = chart.sweep.as_ref().map(|sweep| sweep.points()).transpose()?;
        let runs = seeds.saturating_mul(chart.line.len()).saturating_mul(points.as_ref().map_or(1, Vec::len));
        if !(1..=MAX_RUNS).contains(&runs) {
            return Err(format!("lines, points and seeds make {runs} runs, and a chart has 1 to {MAX_RUNS}"));
        }
        let shared = changed(scenario, &chart.scenario, registry)?;
        let mut plan = Plan { chart: chart.clone(), queries, cases: Vec::new(), seeds, is_whole };
        for (variant, line) in chart.line.iter().enumerate() {
            let own = changed(&shared, &line.scenario, registry)
                .map_err(|why| format!("`{}`: {why}", line.name))?;
            let entry = protocol(&own.protocol, registry)?;
            let Some((sweep, points)) = chart.sweep.as_ref().zip(points.as_ref()) else {
                plan.add(variant, 0.0, own, entry)?;
                continue;
            };
            for (x, value) in points {
                let mut whole = serde_json::to_value(&own).unwrap_or_default();
                set(&mut whole, &sweep.key, value.clone(), entry)?;
                let swept =
                    fitted(whole, entry).map_err(|why| format!("with `{}` at {x}: {why}", sweep.key))?;
                plan.add(variant, *x, swept, entry)?;
            }
        }
        // A query need only be valid in one case: some variants may lack its tier.
        for query in &plan.queries {
            if !plan.cases.iter().any(|case| query.check(&case.scenario).is_ok()) {
                query.check(&plan.cases[0].scenario)?;
            }
        }
        Ok(plan)
    }

    fn add(
        &mut self,
        variant: usize,
        x: f64,
        scenario: Scenario,
        entry: &ProtocolEntry,
    ) -> Result<(), String> {
        let width = self.chart.line[variant].window.or(self.chart.window);
        let windows = |query: &Query| match query.keys.from {
            Some(from) if from >= scenario.until => {
                Err(format!("`from` is {from}, but the run ends at {}", scenario.until))
            }
            _ if self.is_over_time() => Windows::covering(&query.keys, &scenario, width),
            _ => Ok(Windows::whole(&query.keys, &scenario)),
        };
        let windows = self.queries.iter().map(windows).collect::<Result<_, _>>()?;
        self.cases.push(Case { variant, x, scenario, entry: *entry, windows });
        Ok(())
    }

    pub(crate) fn is_over_time(&self) -> bool {
        !self.is_whole && self.chart.sweep.is_none() && self.chart.kind == Kind::Time
    }

    pub fn runs(&self) -> usize {
        self.cases.len() * self.seeds
    }

    pub fn scenario(&self, run: usize) -> Scenario {
        let scenario = &self.cases[run % self.cases.len()].scenario;
        Scenario { seed: scenario.seed.wrapping_add((run / self.cases.len()) as u64), ..scenario.clone() }
    }

    pub fn start(&self, run: usize) -> Result<Recorder, String> {
        let case = &self.cases[run % self.cases.len()];
        let measured = (case.entry.start)(self.scenario(run)).and_then(|session| Measured::of(&*session));
        let measured = measured.map_err(|bad| match &self.chart.sweep {
            Some(sweep) => format!("with `{}` at {}: {bad}", sweep.key, case.x),
            None => bad.to_string(),
        })?;
        Ok(Recorder::new(measured, self.queries.iter().cloned().zip(case.windows.iter().copied())))
    }

    /// Builds the plot from the readings of the first `readings.len()` runs.
    pub fn plot(&self, readings: &[&Readings]) -> Plot {
        crate::plotting::plot(self, readings)
    }

    /// Warns about unfinished calls whose outcome could still change the plot. Reports the line with the largest share
    /// of them.
    pub fn undecided(&self, readings: &[&Readings]) -> Option<String> {
        let counts = |series: &Series| {
            series
                .samples
                .iter()
                .fold((0, 0), |(undecided, begun), it| (undecided + it.undecided, begun + it.begun))
        };
        let lines = readings.iter().enumerate().flat_map(|(run, readings)| {
            let queries = self.queries.iter().zip(&readings.series);
            queries.flat_map(move |(query, all)| {
                all.iter().map(move |series| (counts(series), run, query, series))
            })
        });
        let percent = |(undecided, begun): (u64, u64)| 100.0 * undecided as f64 / begun as f64;
        let affected = lines.filter(|((undecided, _), ..)| *undecided > 0);
        let ((undecided, begun), run, query, series) =
            affected.max_by(|one, other| percent(one.0).total_cmp(&percent(other.0)))?;
        let case = &self.cases[run % self.cases.len()];
        let point =
            self.chart.sweep.as_ref().map(|sweep| format!("{} {}", sweep.axis().name, number(case.x)));
        let share = format!("{} %", number(percent((undecided, begun))));
        let group = if query.sorts_by_answer() { "" } else { &series.group };
        let mut details =
            vec![&*share, &self.chart.line[case.variant].name, group, point.as_deref().unwrap_or_default()];
        details.retain(|detail| !detail.is_empty());
        let most = if readings.len() > 1 { "up to " } else { "" };
        let noun = if query.is_at_servers() { "requests" } else { "calls" };
        let when = match self.chart.to {
            Some(to) if to < case.scenario.until => format!("{} after", case.scenario.until.since(to)),
            _ => "at".to_owned(),
        };
        Some(format!(
            "Undecided {when} the end: {most}{undecided} of {begun} {noun} ({})",
            details.join(", ")
        ))
    }

    /// A warning if the script's faults hit different servers in different runs. That happens when a sweep changes a
    /// tier's `count`, which shifts the node ids.
    pub fn moved_target(&self) -> Option<String> {
        let pairs = self.cases.windows(2).filter(|pair| pair[0].variant == pair[1].variant);
        let pairs = pairs.map(|pair| (&pair[0].scenario, &pair[1].scenario));
        pairs.filter(|(one, next)| one.names != next.names).find_map(|(one, next)| targets::moved(one, next))
    }

    /// Explains each quantity that has no points, except those that [`Plan::undecided`] covers.
    pub fn gaps(&self, readings: &[&Readings]) -> Vec<String> {
        let gap = |(index, query): (usize, &Query)| {
            let mut samples =
                readings.iter().flat_map(|run| &run.series[index]).flat_map(|series| &series.samples);
            let first = readings
                .first()
                .filter(|_| samples.all(|sample| sample.value.is_none() && sample.undecided == 0))?;
            Some(format!("`{}` has no points: {}", query.label(), first.why_empty(query)))
        };
        self.queries.iter().enumerate().filter_map(gap).collect()
    }
}

fn queries(chart: &Chart) -> Result<Vec<Query>, String> {
    let mut queries = match (&chart.plot[..], chart.kind) {
        ([], Kind::Time) => vec![Quantity::Percentile(50.0).into(), Quantity::Percentile(99.0).into()],
        ([], _) => vec![Quantity::Latency.into()],
        _ => chart.plot.clone(),
    };
    if queries.len() > MAX_QUANTITIES {
        return Err(format!("a chart plots at most {MAX_QUANTITIES} quantities"));
    }
    if chart.kind != Kind::Time {
        if chart.sweep.is_some() || chart.seeds > Some(1) {
            return Err("a histogram or a CDF shows one run, so it has no `sweep` and no `seeds`".to_owned());
        }
        if let Some(other) = queries.iter().find(|query| !query.quantity.is_duration()) {
            return Err(format!(
                "a histogram or a CDF plots durations such as `latency`, not `{}`",
                other.quantity
            ));
        }
    }
    for Query { quantity, keys } in &mut queries {
        let suits = |by: &By| *quantity != Quantity::Gauge || matches!(by, By::Node | By::Client | By::Tier);
        if keys.by.is_some_and(|by| !suits(&by)) {
            return Err("a gauge is split by `node` or `tier` only".to_owned());
        }
        (keys.by, keys.from, keys.to) =
            (keys.by.or(chart.by.filter(suits)), keys.from.or(chart.from), keys.to.or(chart.to));
        if keys.from.zip(keys.to).is_some_and(|(from, to)| from >= to) {
            return Err("`from` must come before `to`".to_owned());
        }
    }
    Ok(queries)
}
