//! The route of a run: the sandbox in the whole window, with its document in the address.

use yew::prelude::*;

use crate::routes::{address, restored};

#[component]
pub fn App() -> Html {
    match &*use_memo((), |()| address::start()) {
        Some(actions) => restored::sandbox(actions.clone()),
        None => html! { <main><h1>{ "Lightcone" }</h1><p>{ "There is no protocol to open." }</p></main> },
    }
}
