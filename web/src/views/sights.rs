//! The available views of a run, and the buttons that select one.

use lightcone_diagram::has_logs;
use lightcone_sim::session::Session;
use yew::prelude::*;

use crate::actions::Actions;
use crate::store::look::{LookAction, ViewKind};

/// The requested view if this run supports it, else the space-time diagram.
pub fn offered(requested: ViewKind, session: &dyn Session) -> ViewKind {
    if requested == ViewKind::Logs && !has_logs(session) { ViewKind::SpaceTime } else { requested }
}

pub fn sights(actions: &Actions, shown: ViewKind, session: &dyn Session) -> Html {
    let button = |(place, sight): (usize, ViewKind)| {
        let word = match sight {
            ViewKind::SpaceTime => "Space-time",
            ViewKind::Cluster => "Cluster",
            ViewKind::Logs => "Logs",
            ViewKind::Table => "Table",
        };
        let pressed = if sight == shown { "true" } else { "false" };
        html! {
            <button key={word} type="button" class="sight" aria-pressed={pressed} title={format!("{word} ({})", place + 1)}
                onclick={actions.looking(LookAction::See(sight))}>{ word }</button>
        }
    };
    let all = ViewKind::ALL.into_iter().enumerate().filter(|&(_, sight)| offered(sight, session) == sight);
    html! { <span class="sights" role="group" aria-label="Shown as">{ for all.map(button) }</span> }
}
