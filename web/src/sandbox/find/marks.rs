//! Search matches and highlights on a diagram.

use std::rc::Rc;

use lightcone_diagram::Layer as LayerData;
use lightcone_diagram::critical::critical_path;
use lightcone_diagram::lit;
use lightcone_sim::ids::EventId;
use yew::prelude::*;

use crate::render::layer::Layer;
use crate::state::run::Run;
use crate::state::search::Found;
use crate::state::shown::Plan;

#[derive(Clone, Properties, PartialEq)]
pub struct MarksProps {
    pub plan: Plan,
    pub run: Run,
    pub found: Option<Found>,
    pub request: Option<EventId>,
    /// The visible range of the time axis, in px.
    pub window: Option<(f64, f64)>,
}

#[component]
pub fn Marks(props: &MarksProps) -> Html {
    let path = use_memo((props.run.clone(), props.request), |(run, request)| {
        request.and_then(|request| critical_path(&*run.session(), request))
    });
    let (layout, session) = (&props.plan.0, props.run.session());
    let window = props.window.unwrap_or((0.0, layout.length()));
    let shapes = match (&*path, &props.found) {
        (Some(path), _) => lit::path(layout, &*session, path, window),
        (None, Some(found)) => lit::hits(layout, &*session, &found.0, window),
        (None, None) => Vec::new(),
    };
    let layer = LayerData { name: lit::LAYER, chunk: 0, shapes: Rc::new(shapes) };
    html! { <Layer {layer} /> }
}
