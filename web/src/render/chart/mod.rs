//! Draws charts, and computes them in slices while they are shown.

mod excerpt;
pub mod live;
pub mod plot;

use yew::prelude::*;

pub use self::live::{LiveChart, LiveChartProps};
pub use self::plot::{Playhead, PlotView, PlotViewProps};
use crate::base::lazy;

pub(crate) const CSS: &str = "chart.css";

lazy::chunk! {
    pub static CHART: chart(LiveChartProps) = |props| html! { <LiveChart ..props.clone() /> };
}
