//! A question's picture, drawn for the width that it has.

use lightcone_exercises::question::Figure;
use lightcone_exercises::sheet::data_url;
use lightcone_web::base::hooks::measure::use_size;
use yew::prelude::*;

/// The picture's text grows with its width, as on a projector, between these sizes in px.
const TEXT_PX: (f64, f64) = (13.0, 18.0);

#[derive(Properties, PartialEq)]
pub struct Props {
    pub figure: Figure,
    #[prop_or_default]
    pub onload: Callback<Event>,
}

#[component]
pub fn Picture(Props { figure, onload }: &Props) -> Html {
    let node = use_node_ref();
    let width = use_size(&node).map(|size| size.0);
    let source = use_memo((figure.clone(), width), |_| {
        let text_px = (width? / 48.0).floor().clamp(TEXT_PX.0, TEXT_PX.1);
        Some(AttrValue::from(data_url(&figure.picture(width? as u32, text_px)?)))
    });

    let alt = format!("A space-time diagram of this: {}", figure.source().trim().replace('\n', "; "));
    html! { <div ref={node} class="asked-figure">{ (*source).clone().map(|src| html! { <img {src} {alt} onload={onload.clone()} /> }) }</div> }
}
