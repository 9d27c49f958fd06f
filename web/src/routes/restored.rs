//! Mounts a sandbox whose route restores the run after a reload.

use lightcone_sim::recorded::is_kept;
use yew::prelude::*;

use crate::base::parts::retry::ReloadNote;
use crate::routes::address;
use crate::sandbox::Sandbox;
use crate::state::actions::Actions;

pub fn sandbox(actions: Actions) -> Html {
    html! { <ContextProvider<ReloadNote> context={reload_note()}><Sandbox {actions} /></ContextProvider<ReloadNote>> }
}

fn reload_note() -> ReloadNote {
    ReloadNote(Callback::from(|()| match address::scenario_at_start() {
        Some(scenario) if is_kept(&scenario) => "After a reload, open your log again.",
        _ => "A reload keeps your run.",
    }))
}
