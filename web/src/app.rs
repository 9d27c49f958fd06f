//! The route of a run: the sandbox in the whole window, with its document in the address.

use yew::prelude::*;

use crate::address;
use crate::sandbox::Sandbox;

#[component]
pub fn App() -> Html {
    match &*use_memo((), |()| address::start()) {
        Some(actions) => html! { <Sandbox actions={actions.clone()} /> },
        None => html! { <main><h1>{ "Lightcone" }</h1><p>{ "There is no protocol to open." }</p></main> },
    }
}
