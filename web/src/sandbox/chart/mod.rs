//! The charts below the diagram, and their editor. Each point leads to its cause in the run. `render::chart` draws them.

mod cause;
mod choices;
mod editor;
mod strip;

use serde_json::Value;
use yew::prelude::*;

pub use self::cause::cause_document;
use self::strip::{Strip, StripProps};
use crate::base::hooks::store::Handle;
use crate::base::lazy::{self, Lazy};
use crate::state::look::Look;
use crate::state::work::Work;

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
