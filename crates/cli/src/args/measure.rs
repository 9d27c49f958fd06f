//! The options of `lightcone measure`.

use std::path::PathBuf;

use clap::{Args, value_parser};
use lightcone_diagram::Theme;
use lightcone_formats::picture::Size;
use lightcone_measure::{By, Kind, Query, Sweep};
use lightcone_sim::Ns;
use lightcone_sim::validate::MAX_RATE;
use serde_json::{Map, Value};

use super::SourceArgs;
use super::values::{THEMES, choice};

/// What to measure.
#[derive(Debug, Args)]
pub(crate) struct MeasureArgs {
    #[command(flatten)]
    pub(crate) source: SourceArgs,
    /// Let calls arrive at random, so many a second, in place of the scenario's pace.
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=i64::from(MAX_RATE)))]
    pub(crate) load: Option<u32>,
    /// A quantity, with its keys after a colon: `p99.9`, `goodput:within=1s`, `gauge:name=depth,tier=web`. Can be repeated
    /// [default: a summary, or rates and percentiles]
    #[arg(long, value_name = "QUANTITY", value_parser = quantity)]
    pub(crate) plot: Vec<Query>,
    /// Measure at several values of a parameter, of `load`, or of a path into the scenario: `load=10..90`, `load=10..90:20`
    /// with a step, or `timeout=50ms,200ms,1s`.
    #[arg(long, value_name = "KEY=FROM..TO", value_parser = sweep, conflicts_with_all = ["kind", "window"])]
    pub(crate) sweep: Option<Sweep>,
    /// Take the mean of this many runs, each with the next seed, and show their spread.
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..))]
    pub(crate) seeds: Option<u32>,
    /// Measure over `time`, or show durations as a `histogram` or a `cdf`.
    #[arg(long, value_name = "KIND", value_parser = kind)]
    pub(crate) kind: Option<Kind>,
    /// Measure over time, in windows of this width.
    #[arg(long, value_name = "TIME")]
    pub(crate) window: Option<Ns>,
    /// Split each quantity by `class`, `client`, `node`, `tier`, `version` or `outcome`.
    #[arg(long, value_name = "WHAT", value_parser = by)]
    pub(crate) by: Option<By>,
    /// Measure only from this time on.
    #[arg(long, value_name = "TIME")]
    pub(crate) from: Option<Ns>,
    /// Measure only before this time.
    #[arg(long, value_name = "TIME")]
    pub(crate) to: Option<Ns>,
    /// For goodput, success and errors: a call that takes longer is late.
    #[arg(long, value_name = "TIME")]
    pub(crate) within: Option<Ns>,
    /// Start from this chart: JSON, or a file with it.
    #[arg(long, value_name = "CHART")]
    pub(crate) chart: Option<String>,
    /// Print a JSON array with an object for each point.
    #[arg(long, conflicts_with = "csv")]
    pub(crate) json: bool,
    /// Print comma-separated values, a row for each point.
    #[arg(long)]
    pub(crate) csv: bool,
    /// Also draw a chart: .svg, .png or .pdf. That of a summary is over time.
    #[arg(short, long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    /// Give the chart logarithmic vertical axes.
    #[arg(long)]
    pub(crate) log_scale: bool,
    /// The chart's size: `slide`, `column`, `page`, or WIDTHxHEIGHT in px.
    #[arg(long, value_name = "SIZE")]
    pub(crate) size: Option<Size>,
    /// Light or dark colours. With `auto`, an SVG follows the reader's system.
    #[arg(long, value_parser = choice(THEMES), value_name = "THEME", default_value = "light")]
    pub(crate) theme: Theme,
    /// The number of threads [default: all cores]. The numbers do not depend on it.
    #[arg(long, value_name = "N", value_parser = value_parser!(u16).range(1..=256))]
    pub(crate) threads: Option<u16>,
    /// Print the progress to standard error, as lines. On a terminal it is shown without this.
    #[arg(long)]
    pub(crate) progress: bool,
}

fn value(text: &str) -> Value {
    text.trim().parse().map_or_else(|_| text.trim().into(), Value::Number)
}

/// Parses a quantity such as `goodput:within=1s,is=get`.
pub(crate) fn quantity(text: &str) -> Result<Query, String> {
    let (name, keys) = text.split_once(':').unwrap_or((text, ""));
    let key = |pair: &str| {
        let (key, text) =
            pair.split_once('=').ok_or("expected NAME:KEY=VALUE,…, such as goodput:within=1s")?;
        Ok((key.trim().to_owned(), value(text)))
    };
    let keys = keys.split_terminator(',').map(key).collect::<Result<Map<_, _>, String>>()?;
    Value::Object(Map::from_iter([(name.to_owned(), keys.into())])).try_into()
}

fn sweep(text: &str) -> Result<Sweep, String> {
    let (key, values) = text.split_once('=').ok_or("expected KEY=FROM..TO, such as load=10..90")?;
    let key = crate::settings::path(key);
    let Some((from, rest)) = values.split_once("..") else {
        return Ok(Sweep { key, values: values.split(',').map(value).collect(), ..Sweep::default() });
    };
    let (to, step) = rest.split_once(':').map_or((rest, Value::Null), |(to, step)| (to, value(step)));
    Ok(Sweep { key, from: value(from), to: value(to), step, ..Sweep::default() })
}

fn kind(text: &str) -> Result<Kind, serde_json::Error> {
    serde_json::from_value(text.into())
}

fn by(text: &str) -> Result<By, serde_json::Error> {
    serde_json::from_value(text.into())
}
