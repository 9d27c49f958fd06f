//! The pane as one node sees it. It draws a copy of the document whose run is cut to that node's causal past.

use yew::prelude::*;

use crate::base::lazy;
use crate::sandbox::diagram::inbox::HasInboxes;
use crate::sandbox::diagram::pane::{Pane, PaneProps};

lazy::chunk! {
    /// Takes the props of the whole run's pane.
    pub static FOG: fog(PaneProps) = |props| html! { <FogPane ..props.clone() /> };
}

#[component]
fn FogPane(props: &PaneProps) -> Html {
    let work = &props.work;
    let viewer = props.look.viewer();
    let steps = viewer.map(|node| work.run.session().trace().node_count_until(node, work.now));
    let knowledge = use_memo((work.run.clone(), viewer, steps), |_| work.run.seen_by(viewer?, work.now));
    let Some(knowledge) = (*knowledge).clone() else { return html! { <Pane ..props.clone() /> } };

    let pick = props.pick.and_then(|pick| pick.in_sight(knowledge.session().trace()));
    let props =
        PaneProps { work: work.with(work.in_fog(knowledge)), pick, marks: None, lit: None, ..props.clone() };
    html! {
        <ContextProvider<HasInboxes> context={HasInboxes(false)}>
            <Pane ..props />
        </ContextProvider<HasInboxes>>
    }
}
