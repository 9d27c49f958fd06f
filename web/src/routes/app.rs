//! The route of a run: the sandbox in the whole window, with its document in the address. It is a chunk, together with the
//! code that reads and writes links.

use gloo::utils::history;
use lightcone_protocols::chunk;
use wasm_bindgen::JsValue;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::lazy;
use crate::base::site::SANDBOX;
use crate::routes::first::{First, Loading};
use crate::routes::{address, failure, restored};
use crate::state::actions::{Actions, ImportTarget};
use crate::state::run::protocol;

lazy::chunk! {
    static APP: sandbox(First) -> Loading =
        |first| Box::pin(with_protocol(first.clone()));
}

/// Loads and mounts the sandbox. The placeholder in index.html stays up meanwhile.
pub fn start() {
    spawn_local(async {
        match load(First::Address).await {
            Ok(children) => drop(yew::Renderer::<Root>::with_props(RootProps { children }).render()),
            Err(part) => failure::show_not_fetched(part, "The address still holds the run."),
        }
    });
}

/// Fetches the code of the sandbox, and of the protocol that the address names.
pub fn load(first: First) -> Loading {
    Box::pin(async move { APP.fetch().await.map_err(|_| "The sandbox")?(&first).await })
}

async fn with_protocol(first: First) -> Result<Html, &'static str> {
    if let Some(wanted) = address::scenario_at_start() {
        let title = protocol(&wanted.protocol).map_or("The protocol", |entry| entry.title);
        chunk::fetch(&wanted).await.map_err(|_| title)?;
    }
    Ok(html! { <App {first} /> })
}

#[derive(Properties, PartialEq)]
struct RootProps {
    children: Html,
}

#[component]
fn Root(props: &RootProps) -> Html {
    props.children.clone()
}

#[derive(Default, Properties, PartialEq)]
pub struct AppProps {
    first: First,
}

#[component]
pub fn App(props: &AppProps) -> Html {
    match &*use_memo((), |()| open(props.first.clone())) {
        Some(actions) => restored::sandbox(actions.clone()),
        None => html! { <main><h1>{ "Lightcone" }</h1><p>{ "There is no protocol to open." }</p></main> },
    }
}

fn open(first: First) -> Option<Actions> {
    if first != First::Address {
        let _ = history().push_state_with_url(&JsValue::NULL, "", Some(SANDBOX));
    }

    let actions = address::start()?;
    match first {
        First::Address => {}
        First::Opening(opening) => address::open_in_place(&actions, opening),
        First::Files(files) => actions.take(Some(files), ImportTarget::Here),
    }
    Some(actions)
}
