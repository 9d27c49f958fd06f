//! The nodes' state pictures, pinned to the end of the lanes while the body scrolls.

use gloo::events::EventListener;
use lightcone_diagram::Flow;
use lightcone_sim::order::Key;
use web_sys::Element;
use yew::prelude::*;

use crate::render::layer::Layer;
use crate::state::actions::use_actions;
use crate::state::run::Run;
use crate::state::shown::Plan;

/// The visible lanes are tracked in steps of this many px, so that scrolling redraws only occasionally.
const VIEWPORT_STEP_PX: i32 = 256;

#[derive(Properties, PartialEq)]
pub struct TailProps {
    pub plan: Plan,
    pub run: Run,
    pub now: Key,
    /// The pictures of all lanes, if the caller has drawn them already.
    #[prop_or_default]
    pub drawn: Option<lightcone_diagram::Layer>,
}

#[component]
pub fn Tail(props: &TailProps) -> Html {
    let actions = use_actions();
    let node = use_node_ref();
    let sight = use_state_eq(|| (0, 4));
    use_effect_with(props.drawn.is_none().then(|| props.plan.clone()), {
        let (node, sight) = (node.clone(), sight.setter());
        move |_| {
            let scroll = node.cast::<Element>().and_then(|tail| tail.closest(".scroll").ok().flatten());
            let listener = scroll.map(|scroll| {
                let element = scroll.clone();
                let measure = move || {
                    let top = element.scroll_top();
                    sight.set((
                        top / VIEWPORT_STEP_PX - 1,
                        (top + element.client_height()) / VIEWPORT_STEP_PX + 2,
                    ));
                };
                measure();
                EventListener::new(&scroll, "scroll", move |_| measure())
            });
            move || drop(listener)
        }
    });
    let layout = &props.plan.0;
    let across = (f64::from(sight.0 * VIEWPORT_STEP_PX), f64::from(sight.1 * VIEWPORT_STEP_PX));
    let layer = props.drawn.clone().or_else(|| layout.state(&*props.run.session(), props.now, across));
    let Some(layer) = layer else { return Html::default() };
    let (x, y, width, height) = match layout.view().flow {
        Flow::LeftToRight => (layout.gutter(), 0.0, layout.tail(), layout.across().ceil()),
        Flow::TopToBottom => (0.0, layout.gutter(), layout.across().ceil(), layout.tail()),
    };
    // The body extends beneath the pictures, and must not receive their pointer events.
    let oncontextmenu = Callback::from(|event: MouseEvent| event.stop_propagation());
    let onclick = Callback::from(move |event: MouseEvent| {
        event.stop_propagation();
        actions.ask_at(&event);
    });
    let onpointerdown = Callback::from(|event: PointerEvent| event.stop_propagation());
    // A click must not focus the diagram, or the arrow keys would move between marks instead of stepping.
    let onmousedown = Callback::from(|event: MouseEvent| event.prevent_default());
    html! {
        <svg ref={node} class="tail" width={width.to_string()} height={height.to_string()} viewBox={format!("{x} {y} {width} {height}")}
            preserveAspectRatio="xMinYMin slice" role="group" aria-label="State of the nodes" {oncontextmenu} {onclick} {onpointerdown} {onmousedown}>
            <Layer {layer} />
        </svg>
    }
}
