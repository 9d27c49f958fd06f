//! The route `program/NAME`, which leads to a programming exercise in the sandbox.

use gloo::utils::window;
use lightcone_exercises::program::{NAMES, Problem};
use lightcone_formats::link::Document;
use lightcone_sim::order::Key;
use lightcone_sim::{ProtocolEntry, Scenario};
use lightcone_web::base::dom;
use lightcone_web::state::{code, link};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// The address of a run in the sandbox, with the playhead at its end.
pub fn address(scenario: Scenario) -> String {
    let document = Document { playhead: Some(Key::end_of(scenario.until)), ..Document::from(scenario) };
    format!("{}#{}", dom::home(), link::fragment(&document))
}

/// The URL that opens an exercise's starter code in the sandbox. For a lecturer's own exercise, the URL includes the
/// students' copy of that exercise.
pub(crate) fn start_address(problem: &Problem, entry: &ProtocolEntry) -> String {
    let document = Document::from(problem.scenario(entry, &problem.start));
    format!("{}#{}", dom::home(), link::fragment(&document))
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub name: String,
}

#[component]
pub fn Opening(Props { name }: &Props) -> Html {
    let status = use_state_eq(|| "Opening the exercise…".to_owned());
    use_effect_with(name.clone(), {
        let status = status.setter();
        move |name| {
            let problem = Problem::named(name);
            spawn_local(async move {
                match (problem, code::programs().await) {
                    (None, _) => {
                        status.set(format!("There is no such exercise. There are: {}.", NAMES.join(", ")))
                    }
                    (_, Err(_)) => {
                        status.set("The exercise could not be loaded. Reload to try again.".to_owned())
                    }
                    (Some(problem), Ok(entry)) => {
                        let _ = window().location().replace(&start_address(&problem, entry));
                    }
                }
            });
        }
    });
    html! { <main class="home-main"><h1>{ "Programming exercise" }</h1><p role="status">{ &*status }</p></main> }
}
