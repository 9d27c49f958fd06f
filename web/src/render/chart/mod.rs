//! Draws charts, and computes them in slices while they are shown.

mod excerpt;
pub mod live;
pub mod plot;

use yew::prelude::*;

pub(crate) use self::live::LiveChart;
pub use self::live::LiveChartProps;
pub use self::plot::{Playhead, PlotView};
use crate::base::lazy;

pub(crate) const CSS: &str = "chart.css";

lazy::chunk! {
    pub static CHART: chart(LiveChartProps) = |props| html! { <LiveChart ..props.clone() /> };
}
