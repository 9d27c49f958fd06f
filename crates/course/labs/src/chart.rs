//! Charts in a lab's text, and claims about their points.

use lightcone_diagram::chart::{number, with_unit};
use lightcone_measure::{Chart, Job, Kind, Plan, Plot, numeric};
use lightcone_sim::{ProtocolEntry, Scenario};
use serde::Deserialize;
use serde_json::Value;

use crate::blocks::parse;
use crate::error::{TextError, instead};
use crate::predicate::bounds;

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct StepChart {
    /// Computed from the step's scenario, with its controls applied.
    pub chart: Chart,
    /// Whether the chart is in [`Step::after`](crate::Step::after) rather than in the step's prose.
    pub is_after: bool,
    /// The number of text blocks before the chart.
    pub index: usize,
    expect: Vec<Expect>,
}

/// A claim about one point.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
struct Expect {
    line: Option<String>,
    at: Value,
    about: Option<f64>,
    tolerance: Option<f64>,
    at_least: Option<f64>,
    at_most: Option<f64>,
}

#[derive(Deserialize)]
struct Block {
    #[serde(default)]
    expect: Vec<Expect>,
    #[serde(flatten)]
    chart: serde_json::Map<String, Value>,
}

impl StepChart {
    pub(crate) fn new(
        source: &str,
        (is_after, place): (bool, usize),
        scenario: &Scenario,
        registry: &[ProtocolEntry],
    ) -> Result<StepChart, TextError> {
        // Locate an error at the word that it quotes.
        let placed = |text: String| {
            let word = text.split('`').nth(1).unwrap_or_default().to_owned();
            TextError::new(crate::blocks::with_suggestion(&text)).near(source, &word)
        };
        let Block { mut expect, chart } = parse(source)?;
        let chart = Chart::deserialize(Value::Object(chart)).map_err(|error| placed(error.to_string()))?;
        let plan = Plan::new(&chart, scenario, registry).map_err(placed)?;
        // Start one run to validate the protocol's parameters, which are not parsed before then.
        plan.start(0).map_err(placed)?;
        for claim in &mut expect {
            let given = bounds((claim.at_least, claim.at_most), claim.about, claim.tolerance);
            (claim.at_least, claim.at_most) =
                given.map_err(|why| TextError::new(why).near(source, "expect"))?;
            if numeric(&claim.at).is_none() || claim.at_least.or(claim.at_most).is_none() {
                let form = "an `expect` has `at`, a number or a time, and `about`, `at-least` or `at-most`";
                return Err(TextError::new(form).near(source, "expect"));
            }
        }
        Ok(StepChart { chart, is_after, index: place, expect })
    }

    pub fn computed(&self, scenario: &Scenario, registry: &[ProtocolEntry]) -> Result<Job, String> {
        let mut job = Job::new(&self.chart, scenario, registry)?;
        job.advance(u64::MAX)?;
        Ok(job)
    }

    /// Checks the chart's claims. Returns `(holds, description)` for each.
    pub(crate) fn claims(&self, scenario: &Scenario, registry: &[ProtocolEntry]) -> Vec<(bool, String)> {
        let of_chart = |text: String| format!("the chart “{}”: {text}", self.chart.title);
        let job = match self.computed(scenario, registry) {
            Ok(job) => job,
            Err(why) => return vec![(false, of_chart(why))],
        };
        let (plot, gaps) = (job.plot(), job.gaps());
        let whole = gaps.is_empty().then(|| (true, "every quantity has points".to_owned()));
        let expected = self
            .expect
            .iter()
            .map(|claim| claim.judged(&plot, self.chart.kind).unwrap_or_else(|why| (false, why)));
        let all = whole.into_iter().chain(gaps.into_iter().map(|gap| (false, gap))).chain(expected);
        all.map(|(holds, text)| (holds, of_chart(text))).collect()
    }
}

impl Expect {
    fn judged(&self, plot: &Plot, kind: Kind) -> Result<(bool, String), String> {
        let is_only = self.line.is_none() && plot.lines().count() == 1;
        let found = plot.lines().find(|(_, line)| is_only || Some(&line.name) == self.line.as_ref());
        let (panel, line) = found.ok_or_else(|| {
            let known = instead("", plot.lines().map(|(_, line)| &*line.name));
            format!("there is no line `{}`: {known}", self.line.as_deref().unwrap_or_default())
        })?;
        let x = numeric(&self.at).unwrap_or_default()
            / if plot.is_over_time && self.at.is_string() { 1e3 } else { 1.0 };
        let point = line.points.iter().rfind(|point| match point.span {
            Some((from, to)) => (from..=to).contains(&x),
            None => (point.x - x).abs() < 1e-9 || kind == Kind::Cdf && point.x < x,
        });
        let what = format!("{} at {}", line.name, with_unit(x, &plot.x.unit));
        let y = point.and_then(|point| point.y).or((kind != Kind::Time).then_some(0.0));
        let y = y.ok_or_else(|| format!("there is no point of {what}"))?;
        let ends = [
            self.at_least.map(|it| format!("at least {}", number(it))),
            self.at_most.map(|it| format!("at most {}", number(it))),
        ];
        let ends = ends.into_iter().flatten().collect::<Vec<_>>().join(" and ");
        let holds = self.at_least.is_none_or(|least| y >= least) && self.at_most.is_none_or(|most| y <= most);
        Ok((holds, format!("{what} is {ends} (it is: {})", with_unit(y, &panel.y.unit))))
    }
}
