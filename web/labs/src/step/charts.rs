//! The charts of a step. They follow its controls, and a point opens its run in the sandbox.

use std::rc::Rc;

use lightcone_diagram::chart::Cause;
use lightcone_labs::{Step, StepBeat, StepChart};
use lightcone_sim::{Ns, Scenario};
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::lazy::Lazy;
use lightcone_web::render::chart::{CHART, LiveChartProps, Playhead};
use yew::prelude::*;

use crate::step::controls::Controls;

/// The font size of charts in px: (for a reader, when presenting).
pub const TEXT_PX: (f64, f64) = (13.0, 18.0);

pub struct Charts<'a> {
    pub step: (&'a Step, usize),
    pub controls: &'a Controls,
    /// The playhead of the sandbox, if it shows a run.
    pub now: Option<Ns>,
    pub ongo: Callback<Ns>,
}

impl Charts<'_> {
    /// Renders the charts that belong at `place` in the text, given as `(is_after, place)`. This is for phones, which
    /// have no space for charts below the diagram.
    pub fn in_text(&self, place: (bool, usize)) -> Option<Html> {
        self.with_note(|chart| (chart.is_after, chart.index) == place)
    }

    /// Renders the charts below the diagram. Those that come after the step's question or task appear only if
    /// `shows_after`.
    pub(crate) fn on_stage(&self, shows_after: bool) -> Option<Html> {
        self.with_note(|chart| shows_after || !chart.is_after)
    }

    fn with_note(&self, is_here: impl Fn(&StepChart) -> bool) -> Option<Html> {
        let charts = self.html(is_here, TEXT_PX.0)?;
        let back = self.controls.oncause.reform(|_: MouseEvent| None);
        let shows_cause = self.controls.shows_cause;
        Some(html! {
            <div class="lab-charts">
                { charts }
                <p class="small chart-note">
                    <span role="status">{ if shows_cause { "The diagram shows that point's run." } else { "Press a point to see what caused it." } }</span>
                    <button type="button" class="button quiet" hidden={!shows_cause} onclick={back}>{ icon(Sign::Reset) }<span>{ "Back" }</span></button>
                </p>
            </div>
        })
    }

    /// Renders the charts for a beat of a presentation. At the last beat, charts that follow the question or task
    /// replace the others.
    pub(crate) fn for_presentation(&self, beat: StepBeat) -> Option<Html> {
        let step = self.step.0;
        let is_after = step.beats().last() == Some(&beat) && step.charts.iter().any(|chart| chart.is_after);
        let width = gloo::utils::body().client_width();
        let text_px = (TEXT_PX.1 * f64::from(width) / 1280.0).round().clamp(TEXT_PX.1, 28.0);
        self.html(|chart| chart.is_after == is_after && (is_after || beat != StepBeat::Table), text_px)
    }

    fn html(&self, is_here: impl Fn(&StepChart) -> bool, text_px: f64) -> Option<Html> {
        let one = |(index, of): (usize, &StepChart)| {
            let oncause = self.controls.oncause.reform(|cause: (Scenario, Cause)| Some(cause));
            let playhead = self.now.map(|at| Playhead { at, hides: false, ongo: self.ongo.clone() });
            let (chart, scenario) = (Rc::new(of.chart.clone()), self.controls.scenario.clone());
            let part = CHART.with(LiveChartProps { chart, scenario, oncause, text_px, playhead });
            html! { <figure key={format!("{} {index}", self.step.1)} class="lab-chart"><Lazy {part} /></figure> }
        };
        let here: Vec<Html> =
            self.step.0.charts.iter().enumerate().filter(|(_, chart)| is_here(chart)).map(one).collect();
        (!here.is_empty()).then(|| here.into_iter().collect())
    }
}
