//! Interactive charts. `lightcone_measure` computes them and `lightcone_diagram::chart` draws them. This module runs
//! the computation in slices, adds a playhead, and links each point to its cause in the run.

mod cause;
mod choices;
mod editor;
mod live;
mod plot;
mod strip;

use serde_json::Value;
use yew::prelude::*;

pub use self::cause::cause_document;
pub use self::live::{LiveChart, LiveChartProps};
pub use self::plot::{Playhead, PlotView, PlotViewProps};
use self::strip::{Strip, StripProps};
use crate::hooks::store::Handle;
use crate::lazy::{self, Lazy};
use crate::store::look::Look;
use crate::store::work::Work;

const CSS: &str = include_str!(concat!(env!("OUT_DIR"), "/chart.css"));

lazy::chunk! {
    pub static CHART: chart(LiveChartProps) = |props| html! { <LiveChart ..props.clone() /> };
}

lazy::chunk! {
    static STRIP: charts(StripProps) = |props| html! { <Strip ..props.clone() /> };
}

pub fn usual() -> Vec<Value> {
    vec!["goodput".into(), "latency".into()]
}

/// Returns the charts that a document asks for, if any. The `services` protocol gets default charts, unless a lab or
/// lesson shows its own (`has_own`).
pub fn wanted(work: &Work, look: &Look, has_own: bool) -> Option<Vec<Value>> {
    let by_default = || (!has_own && work.scenario.protocol == "services").then(usual);
    look.charts.clone().or_else(by_default).filter(|charts| !charts.is_empty())
}

pub fn charts(work: &Handle<Work>, look: &Look, text_px: f64, has_own: bool) -> Option<Html> {
    let charts = wanted(work, look, has_own)?;
    let part = STRIP.with(StripProps { work: work.clone(), charts, text_px });
    Some(html! { <section key="charts" class="charts" aria-label="Charts"><Lazy {part} /></section> })
}
