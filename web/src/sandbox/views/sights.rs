//! The available views of a run, and the buttons that select one.

use lightcone_sim::Session;
use yew::prelude::*;

use crate::state::actions::Actions;
use crate::state::picture::offered;
use crate::state::view_state::{ViewAction, ViewKind, ViewState};

pub(super) fn title(sight: ViewKind) -> String {
    let (initial, rest) = sight.name().split_at(1);
    initial.to_ascii_uppercase() + rest
}

fn button(actions: &Actions, sight: ViewKind, shown: ViewKind) -> Html {
    let word = title(sight);
    let key = ViewKind::ALL.iter().position(|&other| other == sight);
    html! {
        <button key={sight.name()} type="button" class="sight" aria-pressed={(sight == shown).to_string()} title={key.map(|key| format!("{word} ({})", key + 1))}
            onclick={actions.on_view_action(ViewAction::See(sight))}>{ &word }</button>
    }
}

pub(crate) fn sights(actions: &Actions, shown: ViewKind, session: &dyn Session) -> Html {
    let all = ViewKind::with_illustrations().filter(|&sight| offered(sight, session) == sight);
    html! { <span class="sights" role="group" aria-label="Shown as">{ for all.map(|sight| button(actions, sight, shown)) }</span> }
}

/// The buttons that lead from a document's illustration to its messages and back, while the toolbar is hidden.
pub fn switch(actions: &Actions, view_state: &ViewState, session: &dyn Session) -> Html {
    let own = view_state.illustration.as_ref().map(|view| ViewKind::Illustration(view.kind()));
    let own = own.filter(|&own| offered(own, session) == own);
    let both = own.into_iter().flat_map(|own| [own, ViewKind::SpaceTime]);
    html! {
        <div key="switch" class="sight-switch" hidden={own.is_none()}>
            if own.is_some() {
                <span class="sights" role="group" aria-label="Picture">{ for both.map(|sight| button(actions, sight, view_state.sight)) }</span>
            }
        </div>
    }
}
