//! The minimap: the whole run in a strip below the diagram (above it for a log), with a draggable frame for the viewport.

use gloo::events::EventListener;
use lightcone_diagram::{Flow, strip};
use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use web_sys::{Element, HtmlCanvasElement, HtmlInputElement};
use yew::prelude::*;

use crate::base::hooks::measure::use_size;
use crate::base::lazy;
use crate::render::canvas::{Paints, paint};
use crate::sandbox::diagram::scroll::{room, scroll_to, span_in_sight};
use crate::state::run::Run;
use crate::state::shown::Plan;
use crate::state::words;

/// Thresholds for showing the minimap: (diagram length in viewports, events). For fewer events the scrubber suffices.
const MINIMAP_THRESHOLDS: (f64, usize) = (1.25, 3_000);
/// The event threshold for an imported log, which is lower because the reader does not know its contents.
const LOG_EVENTS: usize = 25;

#[derive(Clone, Properties, PartialEq)]
pub struct MinimapProps {
    pub plan: Plan,
    pub run: Run,
    pub now: Key,
    pub until: Ns,
    /// Whether events after the playhead are hidden.
    pub quiz: bool,
    /// The diagram's scroll container.
    pub scroll: NodeRef,
    pub dark: bool,
}

pub(crate) fn is_of_use(plan: &Plan, run: &Run, (width, height): (f64, f64), is_single_log: bool) -> bool {
    let least = if is_single_log { LOG_EVENTS } else { MINIMAP_THRESHOLDS.1 };
    let along = if plan.0.view().flow == Flow::LeftToRight { width } else { height };
    plan.0.length() > along * MINIMAP_THRESHOLDS.0 && run.session().trace().order().len() >= least
}

lazy::chunk! {
    pub(crate) static MINIMAP: minimap(MinimapProps) = |props| html! { <Minimap ..props.clone() /> };
}

#[component]
fn Minimap(props: &MinimapProps) -> Html {
    let (canvas, probe, node) = (use_node_ref(), use_node_ref(), use_node_ref());
    let size = use_size(&node);
    let sight = use_sight(&props.plan, &props.scroll);
    let until = if props.quiz { props.now.at } else { props.until };
    let ratio = gloo::utils::window().device_pixel_ratio();
    let drawn = use_memo((props.run.clone(), until, props.until, size), |(run, until, whole, size)| {
        let size = (*size)?;
        Some((strip(&*run.session(), (*until, *whole), size), size))
    });
    use_effect_with((drawn.clone(), props.dark, ratio), {
        let (canvas, probe) = (canvas.clone(), probe.clone());
        move |(drawn, ..)| {
            let (canvas, probe) = (canvas.cast::<HtmlCanvasElement>(), probe.cast::<Element>());
            if let (Some((strip, (width, height))), Some(canvas), Some(probe)) = (&**drawn, canvas, probe) {
                paint(&canvas, &strip.layers, &mut Paints::new(probe), (0.0, 0.0, *width, *height));
            }
        }
    });
    let whole = props.until.as_secs_f64().max(1e-9);
    let share = |at: Ns| (at.as_secs_f64() / whole * 100.0).clamp(0.0, 100.0);
    let (from, to) = sight;
    let frame = format!("left: {:.3}%; width: {:.3}%", share(from), share(to) - share(from));
    let oninput = {
        let (plan, scroll) = (props.plan.clone(), props.scroll.clone());
        Callback::from(move |event: InputEvent| {
            let field = event.target_dyn_into::<HtmlInputElement>();
            let value = field.and_then(|field| field.value().parse::<u64>().ok());
            if let (Some(ms), Some(element)) = (value, scroll.cast::<Element>()) {
                let flow = plan.0.view().flow;
                let middle = plan.0.x_of((Ns::ms(ms), 0));
                scroll_to(&element, flow, middle - room(&element, flow, plan.0.pinned()) / 2.0);
            }
        })
    };
    let ms = |at: Ns| (at.0 / 1_000_000).to_string();
    let middle = Ns(from.0 / 2 + to.0 / 2);
    let range_text = [from, to].map(|at| words::moment(props.run.session().trace(), at)).join(" to ");
    let step = (to.since(from).0 / 4_000_000).max(1).to_string();
    html! {
        <div class="minimap lightcone" ref={node}>
            <canvas ref={canvas} aria-hidden="true"></canvas>
            <svg ref={probe} class="probe lightcone" width="0" height="0" aria-hidden="true"></svg>
            <span class="minimap-now" ~style={format!("left: {:.3}%", share(props.now.at))}></span>
            <span class="minimap-frame" ~style={frame}></span>
            <input type="range" data-moves="" min="0" max={ms(props.until)} {step} value={ms(middle)} {oninput}
                aria-label="Part of the run in sight" aria-valuetext={range_text.clone()} title={format!("In sight: {range_text}. Drag to look elsewhere; the playhead stays.")} />
        </div>
    }
}

#[hook]
fn use_sight(plan: &Plan, scroll: &NodeRef) -> (Ns, Ns) {
    let sight = use_state_eq(|| (Ns::ZERO, Ns::ZERO));
    use_effect_with((plan.clone(), scroll.clone()), {
        let set = sight.setter();
        move |(plan, scroll)| {
            let plan = plan.clone();
            let listener = scroll.cast::<Element>().map(|element| {
                let look = {
                    let element = element.clone();
                    move || set.set(span_in_sight(&element, &plan.0))
                };
                look();
                EventListener::new(&element, "scroll", move |_| look())
            });
            move || drop(listener)
        }
    });
    *sight
}
