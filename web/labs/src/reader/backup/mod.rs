//! Saves all of the reader's work in one [`file`], and [`merge`]s such a file or a hand-in back in.

mod file;
mod hand_in;
mod merge;

use std::rc::Rc;

use gloo::file::Blob;
use gloo::file::futures::read_as_bytes;
use lightcone_class::{HandIn, Upload};
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::{dom, lazy};
use lightcone_web::routes::lab::place::{OPENED, Place};
use lightcone_web::state::persistence::{frame_warning, is_in_foreign_frame, use_is_at_risk};
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

pub use self::file::{Backup, version};
use self::hand_in::READ_HAND_IN;
use crate::reader::progress::{Progress, ProgressAction};
use crate::reader::storage::{self, Draft};

const NAME: &str = "lightcone-progress.json";
/// The size limit of an imported file. It is more than a browser's storage can hold.
const MAX_BYTES: u64 = 16 << 20;

/// Sentences about what was restored, or about why nothing was.
pub type Restored = Result<String, String>;

fn exporting(progress: &UseReducerHandle<Progress>) -> Callback<MouseEvent> {
    let progress = progress.clone();
    Callback::from(move |_| dom::download(NAME, &Backup::of_browser(&progress).write()))
}

pub fn buttons(progress: &UseReducerHandle<Progress>, onrestored: Callback<Restored>) -> Html {
    let onclick = exporting(progress);
    let progress = progress.clone();
    let onchange = move |event: Event| {
        let Some(field) = event.target_dyn_into::<HtmlInputElement>() else { return };
        let Some(file) = field.files().and_then(|files| files.get(0)) else { return };
        // Clear the input, so that choosing the same file again fires a change event.
        field.set_value("");
        let progress = progress.clone();
        let onrestored = onrestored.clone();
        spawn_local(async move { restore(upload(file).await, progress, onrestored).await });
    };
    html! {
        <>
            <button type="button" class="button" title="Saves all your work in one file" {onclick}>{ icon(Sign::Save) }<span>{ "Export progress" }</span></button>
            <label class="button import-progress" title="Adds the work in an exported file or a hand-in">
                { icon(Sign::Folder) }<span>{ "Import progress…" }</span>
                <input type="file" class="unseen" accept=".json,application/json" {onchange} />
            </label>
        </>
    }
}

pub fn report(restored: Option<&Restored>) -> Html {
    let refusal = restored.and_then(|it| it.as_ref().err());
    html! {
        <div>
            <p class="restored" aria-live="polite">{ restored.and_then(|it| it.as_ref().ok()).cloned() }</p>
            <div>{ refusal.map(|why| html! { <p class="alert" role="alert">{ why }</p> }) }</div>
        </div>
    }
}

async fn upload(file: File) -> Upload {
    let path = file.name();
    let blob = Blob::from(web_sys::Blob::from(file));
    let content = if blob.size() > MAX_BYTES {
        Err("is too large for a progress file: the limit is 16 MiB".to_owned())
    } else {
        read_as_bytes(&blob).await.map_err(|_| "could not be read".to_owned())
    };
    Upload { path, content }
}

pub async fn restore(file: Upload, progress: UseReducerHandle<Progress>, onrestored: Callback<Restored>) {
    onrestored.emit(match read(&file, &progress).await.and_then(confirm_owner) {
        Ok(backup) => {
            progress.dispatch(ProgressAction::Restore(Rc::new(backup.progress.lasting())));
            Ok(merge::into_storage(&backup, &progress))
        }
        Err(why) => Err(format!("{} {why}. Your progress is unchanged.", file.path)),
    });
}

/// Asks before importing a file with another student's name, since its first answers could replace the reader's own.
fn confirm_owner(backup: Backup) -> Result<Backup, String> {
    let name = &backup.homework.name;
    let question =
        format!("This file has another name than yours: “{name}”. Its answers may replace yours. Add it?");
    if Draft::recall().has_other_name(&backup.homework) && !gloo::dialogs::confirm(&question) {
        return Err("was not added".to_owned());
    }
    Ok(backup)
}

lazy::chunk! {
    /// Decodes a file's text. This is a chunk because the tables of text encodings are large.
    static DECODE: decode(Vec<u8>) -> Result<String, String> = |bytes| {
        let decoded = lightcone_decode::text(bytes).map_err(|why| format!("could not be read: {why}"))?;
        Ok(decoded.text.into_owned())
    };
}

async fn read(file: &Upload, present: &Progress) -> Result<Backup, String> {
    const MISSING: &str = "needs a part of the page that could not be loaded";
    let bytes = file.content.as_ref()?;
    let text = DECODE.fetch().await.map_err(|_| MISSING)?(bytes)?;
    if version(&text).is_some() || !HandIn::is_one(&text) {
        return Backup::read(&text);
    }

    let read_hand_in = READ_HAND_IN.fetch().await.map_err(|_| MISSING)?;
    read_hand_in(&(bytes.clone(), present.clone()))?.await.map_err(|_| MISSING.to_owned())
}

pub fn is_unsaved(progress: &Progress) -> bool {
    progress.is_unsaved() || storage::has_unsaved()
}

/// The URL for continuing in a new tab that does not share this page's storage. A lab from a file is left out of the
/// URL, because the reader must open that file again.
pub fn tab_address() -> String {
    match Place::current() {
        Place::Lab { id, .. } if id == OPENED => dom::base(),
        place => dom::base() + &place.fragment(),
    }
}

/// Renders a warning if the browser does not store the reader's work or may delete it, with a button that saves a copy.
/// In another site's frame, the warning also links to `address` in a new tab.
#[hook]
pub fn use_keeping(progress: &UseReducerHandle<Progress>, address: fn() -> String) -> Option<Html> {
    let is_at_risk = use_is_at_risk(progress.has_work() || Backup::of_browser(progress).has_work());
    let save =
        html! { <button type="button" class="spot" onclick={exporting(progress)}>{ "Save a copy" }</button> };
    if is_in_foreign_frame() && !is_unsaved(progress) {
        return Some(html! {
            <p class="keeping in-frame">
                { frame_warning(address()) }{ save }{ " of any work here, and use “Import progress” there, below the list of labs." }
            </p>
        });
    }

    let (class, words) = if is_unsaved(progress) {
        (
            "unsaved",
            "This browser does not save your answers: its storage is full or switched off. They last until you leave this page. ",
        )
    } else if is_at_risk {
        ("small", "Only this browser has your work, and may delete it if you stay away for a week or more. ")
    } else {
        return None;
    };
    Some(html! { <p class={classes!("keeping", class)}>{ words }{ save }</p> })
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub progress: UseReducerHandle<Progress>,
}

#[component]
pub fn Keeping(props: &Props) -> Html {
    let notice = use_keeping(&props.progress, tab_address);
    html! { <div aria-live="polite">{ notice }</div> }
}
