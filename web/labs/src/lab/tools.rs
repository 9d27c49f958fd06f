//! The sandbox buttons that a task needs, called its *tools*. The style sheet hides the other buttons until the reader
//! asks for them.

use lightcone_labs::{Lab, Tool};
use yew::prelude::*;

use crate::step::prose::marked;

/// The names of a step's tools, for the page's attribute `data-tools`. With `None`, all buttons are shown.
pub fn names(lab: &Lab, step: usize) -> Option<String> {
    let names: Vec<&str> = lab.tools(step)?.iter().map(|tool| tool.name).collect();
    Some(names.join(" "))
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub tools: Vec<&'static Tool>,
    pub has_directions: bool,
}

#[component]
pub fn Tools(props: &Props) -> Html {
    let shows_all = use_state_eq(|| false);
    let onclick = {
        let shows_all = shows_all.clone();
        move |_: MouseEvent| shows_all.set(!*shows_all)
    };
    let directions: Vec<&str> = props.tools.iter().filter_map(|tool| tool.directions).collect();

    html! {
        <p class="small task-tools">
            <span hidden={!props.has_directions}>{ marked(&directions.join(" ")) }{ " " }</span>
            <span class="sheet-note">{ marked("The run's buttons are under *Controls and panels*.") }{ " " }</span>
            <button type="button" class="spot all-tools" aria-expanded={shows_all.to_string()} {onclick}>
                { if *shows_all { "Hide the other tools" } else { "Offer all tools" } }
            </button>
        </p>
    }
}
