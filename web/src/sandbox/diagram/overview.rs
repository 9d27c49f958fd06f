//! The zoomed-out overview. Most marks are drawn on a canvas, and the interactive ones as DOM elements on top of it.

use lightcone_diagram::{Flow, Frame, overview};
use web_sys::{Element, HtmlCanvasElement};
use yew::prelude::*;

use crate::base::lazy;
use crate::render::canvas::{Paints, paint};
use crate::render::layer::{Edges, Layer};
use crate::sandbox::ask::order::Legend;
use crate::sandbox::diagram::beside::Lit;
use crate::sandbox::diagram::tail::Tail;
use crate::state::run::Run;
use crate::state::shown::Plan;

#[derive(Clone, Properties, PartialEq)]
pub struct OverviewProps {
    pub plan: Plan,
    pub run: Run,
    pub frame: Frame,
    /// In a comparison, the parts that only this run has.
    pub lit: Option<Lit>,
    /// The drag preview and search highlights.
    pub ghost: Html,
    /// The canvas must be repainted when the theme changes.
    pub dark: bool,
    pub edges: Edges,
}

lazy::chunk! {
    pub(crate) static OVERVIEW: overview(OverviewProps) = |props| html! { <FromAfar ..props.clone() /> };
}

#[component]
fn FromAfar(props: &OverviewProps) -> Html {
    let (canvas, probe) = (use_node_ref(), use_node_ref());
    let layout = &props.plan.0;
    let flow = layout.view().flow;
    let mut seen = overview(layout, &*props.run.session(), &props.frame);
    if let Some(lit) = &props.lit {
        layout.light(&*props.run.session(), &lit.stretches, &mut seen.marks);
    }
    let (width, height) = match flow {
        Flow::LeftToRight => (layout.length(), layout.across()),
        Flow::TopToBottom => (layout.across(), layout.length()),
    };
    let (from, to) = props.frame.window.unwrap_or((0.0, layout.length()));
    let (from, to) = (from.max(0.0), to.min(layout.length()).max(from.max(0.0)));
    let part = match flow {
        Flow::LeftToRight => (from, 0.0, to - from, height),
        Flow::TopToBottom => (0.0, from, width, to - from),
    };
    let ratio = gloo::utils::window().device_pixel_ratio();
    use_effect_with((seen.ground.clone(), part, props.dark, ratio), {
        let (canvas, probe) = (canvas.clone(), probe.clone());
        move |(ground, part, ..)| {
            if let (Some(canvas), Some(probe)) = (canvas.cast::<HtmlCanvasElement>(), probe.cast::<Element>())
            {
                paint(&canvas, ground, &mut Paints::new(probe), *part);
            }
        }
    });
    let gutter = layout.gutter().ceil();
    let (head_width, head_height) = match flow {
        Flow::LeftToRight => (gutter, height),
        Flow::TopToBottom => (width, gutter),
    };
    let (left, top) = match flow {
        Flow::LeftToRight => (gutter + part.0, 0.0),
        Flow::TopToBottom => (0.0, gutter + part.1),
    };
    let place = format!("left: {left}px; top: {top}px; width: {}px; height: {}px", part.2, part.3);
    html! {
        <div translate="no" class={classes!("stage", "afar", "lightcone", if flow == Flow::LeftToRight { "across" } else { "down" })}>
            <canvas ref={canvas} ~style={place} aria-hidden="true"></canvas>
            <svg key="probe" ref={probe} class="probe lightcone" width="0" height="0" aria-hidden="true"></svg>
            <svg key="heads" class="heads" width={head_width.to_string()} height={head_height.to_string()} role="group" aria-label="Nodes">
                { for seen.heads.iter().take(1).map(|layer| html! { <Layer key={layer.name} layer={layer.clone()} /> }) }
            </svg>
            <svg key="body" class="body" width={width.ceil().to_string()} height={height.ceil().to_string()} role="group" aria-label="The run from afar" data-scale={seen.scale.to_string()}>
                <ContextProvider<Edges> context={props.edges.clone()}>
                    <desc key="desc">{ &seen.desc }</desc>
                    { for seen.marks.iter().map(|layer| html! { <Layer key={layer.name} layer={layer.clone()} /> }) }
                    <g key="drag" class="layer-drag">{ props.ghost.clone() }</g>
                    <Legend key="legend" plan={props.plan.clone()} layers={seen.marks.clone()} answer={None} edges={props.edges.clone()} />
                </ContextProvider<Edges>>
            </svg>
            <Tail key="tail" plan={props.plan.clone()} run={props.run.clone()} now={props.frame.now} />
        </div>
    }
}
