//! Warnings about the current scenario. Used only by lazily loaded chunks, to keep the initial download small.

use lightcone_sim::Scenario;
use yew::prelude::*;

use crate::state::run::protocol;

/// Renders the scenario's warnings as a list, which is hidden if there are none.
pub fn list(scenario: &Scenario, class: &'static str) -> Html {
    let warnings = protocol(&scenario.protocol)
        .map(|entry| lightcone_protocols::warnings(scenario, entry))
        .unwrap_or_default();
    let item = |text: &String| {
        let parts = text.split('`').enumerate().map(|(index, part)| match index % 2 {
            0 => html! { { part } },
            _ => html! { <code translate="no">{ part }</code> },
        });
        html! { <li><b>{ "Warning: " }</b>{ for parts }{ "." }</li> }
    };
    html! { <ul {class} aria-label="Warnings" tabindex="0" hidden={warnings.is_empty()}>{ for warnings.iter().map(item) }</ul> }
}
