//! "Can this ever happen?": explores every schedule from the start or the playhead, in time slices that keep the page
//! responsive.

mod answer;
mod elected;
mod form;
mod job;
mod panel;
mod written;

use std::rc::Rc;

use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::base::lazy;
use crate::sandbox::parts::unfold::unfold;
use crate::state::actions::Actions;
use crate::state::run::Run;
use crate::state::view_state::ViewState;

lazy::chunk! {
    pub(crate) static EXPLORE: explore(ExploreProps) = panel;
}

fn panel(props: &ExploreProps) -> Html {
    let key = format!("{} {}", props.number, props.scenario.protocol);
    match &props.written {
        Some(words) => html! { <written::Written key={format!("{key} {words}")} ..props.clone() /> },
        None => html! { <panel::Explore {key} ..props.clone() /> },
    }
}

/// Expands the Explore panel when a link requests a search.
#[hook]
pub(crate) fn use_written(actions: &Actions, view_state: &ViewState) {
    let actions = actions.clone();
    use_effect_with((view_state.replaced, view_state.written.clone()), move |(_, written)| {
        if written.is_some() {
            unfold(&actions, "explore", None);
        }
    });
}

#[derive(Clone, Properties, PartialEq)]
pub struct ExploreProps {
    pub number: u32,
    pub run: Run,
    pub scenario: Rc<Scenario>,
    pub now: Key,
    /// A search requested by a link, as the arguments of `lightcone explore`.
    pub written: Option<Rc<str>>,
}
