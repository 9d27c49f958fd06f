//! A chart that is computed while it is shown: in slices, so that the page stays responsive.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use lightcone_diagram::MIN_TEXT_PX;
use lightcone_diagram::chart::{Cause, Plot};
use lightcone_measure::{Chart, Job};
use lightcone_protocols::chunk;
use lightcone_sim::Scenario;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::memory::Watch;
use crate::base::{dom, style};
use crate::render::chart::CSS;
use crate::render::chart::excerpt::around;
use crate::render::chart::plot::{Playhead, PlotView};
use crate::state::run::protocol;

/// The duration of one slice of computation. Several charts take turns.
pub(super) const SLICE_MS: f64 = 15.0;
/// The number of events computed between checks of the clock.
pub(super) const PORTION: u64 = 1_024;
/// The redraw interval of an unfinished chart.
const DRAW_MS: f64 = 250.0;

#[derive(Clone, Properties, PartialEq)]
pub struct LiveChartProps {
    pub chart: Rc<Chart>,
    /// The base scenario of the chart's runs.
    pub scenario: Rc<Scenario>,
    /// Receives a chosen point's scenario, and the cause's position in it.
    pub oncause: Callback<(Scenario, Cause)>,
    /// The size of the smallest text.
    #[prop_or(MIN_TEXT_PX)]
    pub text_px: f64,
    #[prop_or_default]
    pub playhead: Option<Playhead>,
}

/// A snapshot of a chart's computation.
#[derive(Clone)]
struct Stage {
    job: Rc<RefCell<Job>>,
    plot: Rc<Plot>,
    /// In percent. `None` once finished.
    progress: Option<u32>,
    /// The reason that a quantity has no points.
    gap: Option<String>,
    undecided: Option<String>,
    /// The inputs of the computation.
    source: (Rc<Chart>, Rc<Scenario>),
}

/// Computes and renders a chart. After a change, the previous plot stays until the new one has partial results. The
/// previous lines are then drawn faintly with the new ones.
#[component]
pub(crate) fn LiveChart(props: &LiveChartProps) -> Html {
    style::adopt_file(CSS);
    let stage = use_state(|| None::<Result<Stage, String>>);
    let finished = use_mut_ref(|| None::<(Rc<Chart>, Rc<Plot>)>);
    let source = (props.chart.clone(), props.scenario.clone());
    use_effect_with(source.clone(), {
        let set = stage.setter();
        move |source| {
            let is_wanted = Rc::new(Cell::new(true));
            let (source, still) = (source.clone(), is_wanted.clone());
            spawn_local(async move {
                let earlier = finished.borrow().clone().filter(|(chart, _)| *chart == source.0);
                let show = |mut stage: Stage| {
                    if stage.progress.is_none() {
                        finished.replace(Some((stage.source.0.clone(), stage.plot.clone())));
                    }
                    if let Some((_, earlier)) = &earlier {
                        stage.plot = Rc::new((*stage.plot).clone().with_earlier(earlier));
                    }
                    set.set(Some(Ok(stage)));
                };
                let result = compute(source, &still, show).await;
                if let Some(why) = result.err().filter(|_| still.get()) {
                    set.set(Some(Err(why)));
                }
            });
            move || is_wanted.set(false)
        }
    });
    let (shown, why) = match &*stage {
        Some(Ok(stage)) => (Some(stage), None),
        Some(Err(why)) => (None, Some(format!("This chart cannot be drawn: {}.", why.trim_end_matches('.')))),
        None => (None, None),
    };
    let current = shown.filter(|stage| stage.source == source);
    let progress = current.map_or(why.is_none().then_some(0), |stage| stage.progress);
    let gap = current.and_then(|stage| stage.gap.clone());
    let plot = shown.map(|stage| {
        let (job, oncause, own) = (stage.job.clone(), props.oncause.clone(), props.scenario.clone());
        let oncause = Callback::from(move |cause: Cause| {
            let (scenario, oncause) = (job.borrow().scenario(cause.run), oncause.clone());
            // The chart's base run is already traced for the diagram, so it needs no excerpt.
            if scenario == *own {
                return oncause.emit((scenario, cause));
            }
            spawn_local(async move { oncause.emit(around(scenario, cause).await) });
        });
        html! { <PlotView plot={stage.plot.clone()} note={stage.undecided.clone()} {oncause} text_px={props.text_px} playhead={props.playhead.clone()} /> }
    });
    html! {
        <div class="live-chart" aria-busy={progress.is_some().to_string()}>
            <progress max="100" value={progress.unwrap_or(100).to_string()} hidden={progress.is_none()} aria-label="Measuring" />
            <p class="wrong" role="alert" hidden={why.is_none()}>{ why }</p>
            <p class="small plot-gap" hidden={gap.is_none()}>{ gap }</p>
            { plot.unwrap_or_else(|| html! { <div class="plot" /> }) }
        </div>
    }
}

/// Computes a chart until it is done or `is_wanted` turns false, passing periodic snapshots to `show`.
async fn compute(
    source: (Rc<Chart>, Rc<Scenario>),
    is_wanted: &Cell<bool>,
    show: impl Fn(Stage),
) -> Result<(), String> {
    chunk::fetch(&source.1).await.map_err(|why| why.to_string())?;
    let registry = protocol(&source.1.protocol).map(std::slice::from_ref).unwrap_or_default();
    let job = Job::new(&source.0, &source.1, registry)?;
    let job = Rc::new(RefCell::new(job));
    let memory = Watch::begin();
    let mut drawn = dom::ms();
    while is_wanted.get() {
        let (began, mut is_done) = (dom::ms(), false);
        while !is_done && dom::ms() - began < SLICE_MS {
            is_done = job.borrow_mut().advance(PORTION)?;
            if memory.is_full() {
                return Err(
                    "the requests under way need too much memory. Shorten the run, or lower its load"
                        .to_owned(),
                );
            }
        }
        if is_done || dom::ms() - drawn > DRAW_MS {
            let (plot, percent) = (Rc::new(job.borrow().plot()), (job.borrow().progress() * 100.0) as u32);
            let gap = is_done.then(|| job.borrow().gaps().pop()).flatten();
            show(Stage {
                job: job.clone(),
                plot,
                gap,
                undecided: job.borrow().undecided(),
                progress: (!is_done).then_some(percent),
                source: source.clone(),
            });
            drawn = dom::ms();
        }
        if is_done {
            break;
        }
        TimeoutFuture::new(0).await;
    }
    Ok(())
}
