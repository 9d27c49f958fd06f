//! The specification of a chart: its quantities, axes and variants.

use lightcone_diagram::chart::Axis;
use lightcone_sim::Ns;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::query::{By, Query, time};

/// The maximum number of steps in a sweep's range.
const MAX_POINTS: f64 = 200.0;
const USUAL_STEPS: f64 = 12.0;

/// A chart's specification, without data. A [`Job`](crate::Job) computes the data for a scenario.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case", deny_unknown_fields)]
pub struct Chart {
    #[serde(skip_serializing_if = "is_default")]
    pub title: String,
    /// The quantities to plot. Defaults to the median and p99, or to latency in a histogram or CDF.
    #[serde(skip_serializing_if = "is_default")]
    pub plot: Vec<Query>,
    /// The horizontal axis, unless there is a sweep.
    #[serde(skip_serializing_if = "is_default")]
    pub kind: Kind,
    /// A value of the scenario that changes along the horizontal axis.
    #[serde(skip_serializing_if = "is_default")]
    pub sweep: Option<Sweep>,
    /// The number of runs per point, with consecutive seeds. Defaults to 1.
    #[serde(skip_serializing_if = "is_default")]
    pub seeds: Option<u32>,
    /// Overrides of the scenario that apply to all runs.
    #[serde(skip_serializing_if = "is_default")]
    pub scenario: Map<String, Value>,
    /// Variants of the scenario, each with its own lines.
    #[serde(skip_serializing_if = "is_default")]
    pub line: Vec<Variant>,
    /// The default grouping, for quantities that have no `by` of their own.
    #[serde(skip_serializing_if = "is_default")]
    pub by: Option<By>,
    /// The start time, for quantities that have none of their own.
    #[serde(with = "time", skip_serializing_if = "is_default")]
    pub from: Option<Ns>,
    /// The end time, for quantities that have none of their own.
    #[serde(with = "time", skip_serializing_if = "is_default")]
    pub to: Option<Ns>,
    /// The time span that each point covers in a chart over time.
    #[serde(with = "time", skip_serializing_if = "is_default")]
    pub window: Option<Ns>,
    /// Whether the vertical axes are logarithmic.
    #[serde(skip_serializing_if = "is_default")]
    pub log: bool,
    #[serde(skip_serializing_if = "is_default")]
    pub log_x: bool,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    #[default]
    Time,
    /// A histogram of durations: the share of calls in each bin.
    Histogram,
    /// A cumulative distribution: for each duration, the share of calls that took at most that long.
    Cdf,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Variant {
    pub name: String,
    #[serde(default, skip_serializing_if = "is_default")]
    pub scenario: Map<String, Value>,
    /// Overrides the chart's window.
    #[serde(default, with = "time", skip_serializing_if = "is_default")]
    pub window: Option<Ns>,
}

/// The values that one key of a scenario takes: numbers, or times such as `"50ms"`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Sweep {
    /// A path into the scenario: `workload.mode.poisson`.
    pub key: String,
    #[serde(skip_serializing_if = "is_default")]
    pub from: Value,
    #[serde(skip_serializing_if = "is_default")]
    pub to: Value,
    /// The distance between values. Defaults to a round number.
    #[serde(skip_serializing_if = "is_default")]
    pub step: Value,
    /// The values, in place of a range.
    #[serde(skip_serializing_if = "is_default")]
    pub values: Vec<Value>,
    /// The axis label. Defaults to the last part of the key.
    #[serde(skip_serializing_if = "is_default")]
    pub label: Option<String>,
    /// The unit of the values. Times always use `ms`.
    #[serde(skip_serializing_if = "is_default")]
    pub unit: Option<String>,
    /// A multiplier from axis values to scenario values, such as 10000 from percent to parts per million.
    #[serde(skip_serializing_if = "is_default")]
    pub factor: Option<f64>,
}

/// Reads a number, or converts a time such as `"50ms"` to milliseconds.
pub fn numeric(value: &Value) -> Option<f64> {
    let time = value.as_str().filter(|text| text.ends_with('s')).and_then(|text| text.parse::<Ns>().ok());
    value.as_f64().or(time.map(|time| time.0 as f64 / 1e6))
}

impl Sweep {
    fn is_of_times(&self) -> bool {
        self.values.first().unwrap_or(&self.from).is_string()
    }

    pub(crate) fn axis(&self) -> Axis {
        let (name, unit) = match self.key.rsplit('.').next().unwrap_or_default() {
            "poisson" => ("load", "calls/s"),
            name => (name, ""),
        };
        let unit = if self.is_of_times() { "ms" } else { self.unit.as_deref().unwrap_or(unit) };
        Axis::linear(self.label.as_deref().unwrap_or(name), unit)
    }

    /// Each point's place on the axis and its value in the scenario, in rising order.
    pub(crate) fn points(&self) -> Result<Vec<(f64, Value)>, String> {
        const FORM: &str = "a sweep has a `key`, and either `from` and `to` or `values`: all numbers, or all times such as \"50ms\"";
        let read =
            |value: &Value| numeric(value).filter(|_| value.is_string() == self.is_of_times()).ok_or(FORM);
        let mut places: Vec<f64> = match &self.values[..] {
            _ if self.key.is_empty() => return Err(FORM.to_owned()),
            [] => {
                let step = Some(&self.step).filter(|step| !step.is_null()).map(read).transpose()?;
                self.range(read(&self.from)?, read(&self.to)?, step)?
            }
            values if self.from.is_null() && self.to.is_null() => {
                values.iter().map(read).collect::<Result<_, _>>()?
            }
            _ => return Err(FORM.to_owned()),
        };
        places.sort_by(f64::total_cmp);
        places.dedup();
        // Round away floating-point error, such as in 0.30000000000000004.
        let tidy = |number: f64| (number * 1e6).round() / 1e6;
        let point = |place: f64| {
            let value = if self.is_of_times() {
                (place * 1e6).round()
            } else {
                tidy(place * self.factor.unwrap_or(1.0))
            };
            (tidy(place), if value.fract() == 0.0 { Value::from(value as i64) } else { Value::from(value) })
        };
        Ok(places.into_iter().map(point).collect())
    }

    /// Lists the values from `from` to `to`. Without a step, picks round values between the ends, and integers if both
    /// ends are integers.
    fn range(&self, from: f64, to: f64, step: Option<f64>) -> Result<Vec<f64>, String> {
        let least = if self.from.is_i64() && self.to.is_i64() { 0 } else { -6 };
        let mut round =
            (least..18).flat_map(|power| [1.0, 2.0, 5.0].map(|factor| factor * 10f64.powi(power)));
        let width = step.or_else(|| round.find(|step| step * USUAL_STEPS >= to - from)).unwrap_or(0.0);
        let steps = ((to - from) / width + 1e-9).floor();
        if from >= to || !(1.0..=MAX_POINTS).contains(&steps) {
            return Err(format!("a sweep must lead from `from` up to `to` in 1 to {MAX_POINTS} steps"));
        }
        let first = if step.is_some() { from } else { (from / width).ceil() * width };
        let places = (0..=steps as u32).map(|place| first + f64::from(place) * width);
        if step.is_some() {
            return Ok(places.collect());
        }
        let is_inside = |place: &f64| (from + width / 4.0..to - width / 4.0).contains(place);
        Ok(places.filter(is_inside).chain([from, to]).collect())
    }
}
