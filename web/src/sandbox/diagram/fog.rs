//! The pane as one node sees it. It draws a copy of the document whose run is cut to that node's causal past.

use yew::prelude::*;

use crate::base::lazy;
use crate::sandbox::diagram::inbox::HasInboxes;
use crate::sandbox::diagram::pane::{Pane, PaneProps};

lazy::chunk! {
    /// Takes the same props as the ordinary `Pane`, with the whole run.
    pub(crate) static FOG: fog(PaneProps) = |props| html! { <FogPane ..props.clone() /> };
}

#[component]
fn FogPane(props: &PaneProps) -> Html {
    let doc = &props.doc;
    let viewer = props.view_state.viewer();
    let steps = viewer.map(|node| doc.run.session().trace().node_count_until(node, doc.now));
    let knowledge = use_memo((doc.run.clone(), viewer, steps), |_| doc.run.seen_by(viewer?, doc.now));
    let Some(knowledge) = (*knowledge).clone() else { return html! { <Pane ..props.clone() /> } };

    let pick = props.pick.and_then(|pick| pick.in_sight(knowledge.session().trace()));
    let props =
        PaneProps { doc: doc.with(doc.in_fog(knowledge)), pick, marks: None, lit: None, ..props.clone() };
    html! {
        <ContextProvider<HasInboxes> context={HasInboxes(false)}>
            <Pane ..props />
        </ContextProvider<HasInboxes>>
    }
}
