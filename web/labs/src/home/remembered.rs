//! The section of the home page that exports, imports or erases the reader's progress.

use std::rc::Rc;

use gloo::file::Blob;
use gloo::file::futures::read_as_text;
use lightcone_web::base::dom;
use lightcone_web::base::icons::{Sign, icon};
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

use crate::progress::{Progress, ProgressAction};
use crate::progress_file;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub progress: UseReducerHandle<Progress>,
}

/// The result of the reader's last action in this section.
#[derive(Clone, PartialEq)]
enum Outcome {
    /// Holds the erased progress, for undo.
    Forgotten(Rc<Progress>),
    /// The number of labs imported.
    Imported(usize),
    Refused(String),
}

#[component]
pub fn Remembered(props: &Props) -> Html {
    let outcome = use_state_eq(|| None::<Outcome>);
    let progress = &props.progress;
    let export = {
        let progress = progress.clone();
        Callback::from(move |_| dom::download(progress_file::NAME, &progress_file::write(&progress)))
    };
    let forget = {
        let (outcome, progress) = (outcome.setter(), progress.clone());
        Callback::from(move |_| {
            outcome.set(Some(Outcome::Forgotten(Rc::new((*progress).clone()))));
            progress.dispatch(ProgressAction::Forget);
        })
    };
    let undo = |before: &Rc<Progress>| {
        let (before, outcome, progress) = (before.clone(), outcome.setter(), progress.dispatcher());
        Callback::from(move |_| {
            progress.dispatch(ProgressAction::Restore(before.clone()));
            outcome.set(None);
        })
    };
    let (status, refusal) = match &*outcome {
        None => (String::new(), None),
        Some(Outcome::Forgotten(_)) => ("Everything is forgotten.".to_owned(), None),
        Some(Outcome::Imported(1)) => ("Added your progress in 1 lab.".to_owned(), None),
        Some(Outcome::Imported(labs)) => (format!("Added your progress in {labs} labs."), None),
        Some(Outcome::Refused(why)) => {
            (String::new(), Some(html! { <p class="alert" role="alert">{ why }</p> }))
        }
    };
    html! {
        <section class="remembered" aria-label="What this browser remembers">
            <h2>{ "What this browser remembers" }</h2>
            <p class="home-lead">{ "Which steps you have seen, your answers, and which challenges you have solved. A lab is finished when you have answered its questions, and done its tasks or looked at their solutions. It is solved when every answer is right and you have met its challenges yourself. The " }<a href="#end">{ "summary" }</a>{ " asks the missed questions again. All this is kept only in this browser. Export it as a file to keep a copy, or to continue in another browser. An import adds to what is here. Your lecture and your homework are kept apart: remove them on their pages." }</p>
            <div class="row">
                <button key="export" type="button" class="button" disabled={progress.lasting().is_empty()} onclick={export}>{ icon(Sign::Save) }<span>{ "Export progress" }</span></button>
                { importer(progress.dispatcher(), outcome.setter()) }
                if let Some(Outcome::Forgotten(before)) = &*outcome {
                    <button key="back" type="button" class="button" onclick={undo(before)}>{ icon(Sign::Undo) }<span>{ "Undo" }</span></button>
                } else {
                    <button key="forget" type="button" class="button" disabled={progress.is_empty()} onclick={forget}>{ icon(Sign::Cross) }<span>{ "Forget everything" }</span></button>
                }
                <span key="status" role="status" class="small">{ status }</span>
            </div>
            <div>{ refusal }</div>
        </section>
    }
}

fn importer(progress: UseReducerDispatcher<Progress>, outcome: UseStateSetter<Option<Outcome>>) -> Html {
    let onchange = Callback::from(move |event: Event| {
        let Some(field) = event.target_dyn_into::<HtmlInputElement>() else { return };
        let Some(file) = field.files().and_then(|files| files.get(0)) else { return };
        // Clear the input, so that choosing the same file again fires a change event.
        field.set_value("");
        let (progress, outcome) = (progress.clone(), outcome.clone());
        spawn_local(async move {
            let name = file.name();
            outcome.set(Some(match read(file).await {
                Ok(imported) => {
                    let labs = imported.labs().count();
                    progress.dispatch(ProgressAction::Restore(Rc::new(imported)));
                    Outcome::Imported(labs)
                }
                Err(why) => Outcome::Refused(format!("{name} {why}. Your progress is unchanged.")),
            }));
        });
    });
    html! {
        <label key="import" class="button import-progress">
            { icon(Sign::Folder) }<span>{ "Import progress…" }</span>
            <input type="file" class="unseen" accept=".json,application/json" {onchange} />
        </label>
    }
}

async fn read(file: File) -> Result<Progress, String> {
    if file.size() > progress_file::MAX_BYTES {
        return Err("is too large for a progress file: the limit is 1 MiB".to_owned());
    }
    let text = read_as_text(&Blob::from(web_sys::Blob::from(file))).await;
    progress_file::read(&text.map_err(|_| "could not be read")?)
}
