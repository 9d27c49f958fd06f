//! The diagram option that selects which state pictures are shown.

use lightcone_diagram::state_names;
use yew::prelude::*;

use crate::base::dom;
use crate::base::hooks::store::Handle;
use crate::state::actions::use_actions;
use crate::state::run::Run;
use crate::state::view_state::{ViewAction, ViewKind, ViewState};

#[derive(Properties, PartialEq)]
pub struct StateChoiceProps {
    pub run: Run,
    pub view_state: Handle<ViewState>,
}

/// A checkbox for each state picture of the run, and for each other field of its nodes.
#[component]
pub(crate) fn StateChoice(props: &StateChoiceProps) -> Html {
    let actions = use_actions();
    let names = use_memo(props.run.clone(), |run| state_names(&*run.session()));
    let view = &props.view_state.view;
    let legend = props.run.session().simulation().legend();
    let is_auto = props.view_state.sight == ViewKind::SpaceTime
        && actions.shown.plan().is_some_and(|plan| plan.0.view().has_auto_state());
    let chosen: Vec<String> = match &view.state {
        Some(names) if !view.has_auto_state() => names.clone(),
        _ if is_auto && !legend.columns.is_empty() => legend.shown().map(str::to_owned).collect(),
        _ => names.usual().filter(|_| is_auto || view.focus.is_some()).map(str::to_owned).collect(),
    };
    let tick = |&name: &&'static str| {
        let checked = chosen.iter().any(|own| own == name);
        let (view_state, chosen) = (actions.view_state.clone(), chosen.clone());
        let onchange = Callback::from(move |event: Event| {
            let others = chosen.iter().filter(|own| *own != name).cloned();
            view_state.dispatch(ViewAction::State(
                others.chain(dom::ticked(&event).then(|| name.to_owned())).collect(),
            ));
        });
        let sentence = legend.sentence(name);
        html! {
            <div key={name} class={classes!(sentence.map(|_| "explained"))}>
                <label class="tick"><input type="checkbox" aria-description={sentence} {checked} {onchange} /><span>{ name }</span></label>
                <span class="small">{ sentence }</span>
            </div>
        }
    };
    let ticks: Vec<Html> = names.pictures.iter().chain(&names.fields).map(tick).collect();
    html! {
        <div class="state-choice" role="group" aria-label="State at the lanes' ends" hidden={ticks.is_empty()}>
            <h3>{ "State at the lanes' ends" }</h3>
            <div class="ticks">{ for ticks }</div>
        </div>
    }
}
