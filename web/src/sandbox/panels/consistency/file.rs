//! The full-page view of a history file: its operations as bars, and its verdicts.

mod bars;
mod faults;

use std::rc::Rc;

use gloo::file::Blob;
use lightcone_check::assumptions::Guess;
use lightcone_check::read::{self, Fault, Lanes, Source};
use lightcone_check::runs::RunHistory;
use lightcone_sim::pauses::Pause;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::base::task::{self, Task};
use crate::sandbox::panels::consistency::file::bars::Bars;
use crate::sandbox::panels::consistency::verdicts::Judged;
use crate::sandbox::panels::consistency::{CSS, labels};
use crate::sandbox::parts::reading::reading_sheet;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::DocumentAction;
use crate::state::verdict::{Chosen, SharedHistory};

/// The file size limit in bytes.
const LARGEST: f64 = 128e6;

#[derive(Clone, Properties, PartialEq)]
pub struct FileProps {
    pub file: web_sys::File,
    /// Size of the smallest text.
    pub text_px: f64,
}

/// Reads and shows a history file. If it is invalid, shows an error and leaves the page unchanged.
#[component]
pub fn File(props: &FileProps) -> Html {
    let actions = use_actions();
    let observed = use_state_eq(|| None::<ViewProps>);
    let percent = use_state_eq(|| 0);
    use_effect_with(props.file.clone(), {
        let percent = percent.setter();
        let (actions, set) = (actions.clone(), observed.setter());
        let text_px = props.text_px;
        move |file: &web_sys::File| {
            actions.doc.dispatch(DocumentAction::Pause);
            let file = file.clone();
            let reading = Task::spawn(async move {
                match opened(&file, &task::showing(move |done| percent.set(done))).await {
                    Ok(Source {
                        file: read::File { history, .. }, faults, lanes, notes, guesses, ..
                    }) => {
                        let observed =
                            SharedHistory(Rc::new(RunHistory { history, ..RunHistory::default() }));
                        let name = file.name().into();
                        let faults = Rc::new(faults);
                        let lanes = Rc::new(lanes);
                        set.set(Some(ViewProps { name, observed, faults, lanes, notes, guesses, text_px }));
                    }
                    Err(why) => {
                        let name = file.name();
                        let why = why.trim_end_matches('.');
                        let text = format!(
                            "{name} could not be opened as a history: {why}. Nothing else has changed."
                        );
                        actions.complain(text);
                        actions.pop.set(None);
                    }
                }
            });
            move || drop(reading)
        }
    });
    match &*observed {
        None => reading_sheet(&actions, &props.file.name(), *percent),
        Some(view) => html! { <View key="view" text_px={props.text_px} ..view.clone() /> },
    }
}

async fn opened(file: &web_sys::File, pause: Pause<'_>) -> Result<Source, String> {
    if file.size() > LARGEST {
        return Err("it is larger than the 128 MB that this page reads".to_owned());
    }
    let blob = Blob::from(web_sys::Blob::from(file.clone()));
    let bytes = gloo::file::futures::read_as_bytes(&blob)
        .await
        .map_err(|_| "the browser cannot read it".to_owned())?;
    let source = read::open_with_pauses(&bytes, None, pause).await.map_err(|bad| bad.to_string())?;
    if source.file.history.operations.is_empty() {
        return Err("it has no client operations".to_owned());
    }
    // Drawing the history takes a slice of its own.
    pause(1, 1).await;
    Ok(source)
}

#[derive(Clone, Properties, PartialEq)]
struct ViewProps {
    name: AttrValue,
    observed: SharedHistory,
    faults: Rc<Vec<Fault>>,
    lanes: Rc<Lanes>,
    /// The parser's notes on input that it guessed at or skipped.
    notes: Vec<String>,
    guesses: Vec<Guess>,
    text_px: f64,
}

#[component]
fn View(props: &ViewProps) -> Html {
    let actions = use_actions();
    let chosen = use_state_eq(|| None::<Chosen>);
    let onchoose = use_callback(chosen.setter(), |new: Option<Chosen>, set| set.set(new));
    let node = use_node_ref();
    use_effect_with((), {
        let node = node.clone();
        move |()| {
            if let Some(view) = node.cast::<web_sys::HtmlElement>() {
                let _ = view.focus();
            }
        }
    });
    let history = &props.observed.0.history;
    let counted = |count: usize, word: &str| format!("{count} {word}{}", if count == 1 { "" } else { "s" });
    let operations = history.operations.len();
    let clients = props.lanes.processes.len();
    let extent = format!("{} of {}", counted(operations, "operation"), counted(clients, "client"));
    style::adopt_file(CSS);
    html! {
        <div class="file-view" ref={node} tabindex="-1" role="dialog" aria-modal="true" aria-label={format!("History {}", props.name)} data-sheet="history">
            <header class="file-head">
                <h1>{ props.name.clone() }</h1>
                <span class="small">{ extent }</span>
                { back(&actions) }
            </header>
            <div class="file-main">
                <Bars lanes={props.lanes.clone()} observed={props.observed.clone()} faults={props.faults.clone()} chosen={(*chosen).clone()} text_px={props.text_px} />
                <div class="file-side saw" tabindex="0" role="region" aria-label="Verdicts">
                    { for props.notes.iter().map(|note| html! { <p class="small" role="note">{ format!("{}.", labels::sentence(note)) }</p> }) }
                    <Judged observed={props.observed.clone()} guesses={props.guesses.clone()} {onchoose} selects_violation=true />
                </div>
            </div>
        </div>
    }
}

fn back(actions: &Actions) -> Html {
    let button = Button::new(Sign::Cross, "Back to the run", actions.popping(None)).worded().hint("Esc");
    html! { <div class="row">{ button.html() }</div> }
}
