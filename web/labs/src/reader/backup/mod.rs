//! Saves the reader's work in a [`file`], [`merge`]s such a file or a hand-in back in, and forgets the work.

mod file;
mod hand_in;
mod merge;

use gloo::file::Blob;
use gloo::file::futures::read_as_bytes;
use lightcone_exercises::{HandIn, Upload};
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::{dom, lazy};
use lightcone_web::routes::lab::place::{OPENED, Place};
use lightcone_web::state::persistence::{frame_warning, is_in_foreign_frame, use_is_at_risk};
use lightcone_web::state::storage::{self, Owner, Snapshot, Store, has_unsaved, use_storage};
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

pub use self::file::version;
use self::hand_in::READ_HAND_IN;
use crate::reader::draft::Draft;
use crate::reader::progress::{Progress, ProgressAction};

const NAME: &str = "lightcone-progress.json";
const AUTHORS_NAME: &str = "lightcone-teaching.lecturer-only.json";
/// The size limit of an imported file. It is more than a browser's storage can hold.
const MAX_BYTES: u64 = 16 << 20;

const FORGET_STUDENT: &str = "Forget your name, your programs, your answers and solutions in all labs and puzzles, and the runs in all \
    open tabs? The next student at this browser starts afresh. To keep your work, cancel, and choose “Export progress” first.";
const FORGET_AUTHOR: &str = "This browser also holds a lecturer's own homework or lecture, with any solutions. Delete that too? \
    If you cancel, it stays here for whoever uses this browser next. “Export your teaching”, below the list of labs, saves a copy.";

/// Sentences about what was restored, or about why nothing was.
pub type Restored = Result<String, String>;

/// Forgets the student, and a lecturer's texts, each only if the reader confirms it. Returns whether the student is
/// forgotten.
pub(crate) fn close_and_forget() -> bool {
    if !gloo::dialogs::confirm(FORGET_STUDENT) {
        return false;
    }

    if has_teaching() && gloo::dialogs::confirm(FORGET_AUTHOR) {
        storage::forget(&[Owner::Author]);
    }
    storage::start_afresh();
    true
}

/// Brings back the work that [`storage::forget`] returned.
pub(crate) fn undo_forgetting(work: &Snapshot) {
    // One by one, so that a damaged entry costs no other.
    for entry in work.clone() {
        let _ = merge::into_storage([entry].into());
    }
}

fn has_teaching() -> bool {
    !storage::snapshot(&[Owner::Author]).is_empty()
}

fn export(_: MouseEvent) {
    dom::download(NAME, &file::write(Owner::STUDENT));
}

/// The button that exports a lecturer's texts, if there are any.
pub(crate) fn teaching_button() -> Option<Html> {
    let onclick = |_| dom::download(AUTHORS_NAME, &file::write(&[Owner::Author]));
    has_teaching().then(|| html! {
        <button type="button" class="button" title="Saves the homework and the lecture that you wrote, with their solutions" {onclick}>
            { icon(Sign::Save) }<span>{ "Export your teaching" }</span>
        </button>
    })
}

pub fn buttons(progress: &UseReducerHandle<Progress>, onrestored: Callback<Restored>) -> Html {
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
            <button type="button" class="button" title="Saves all your work as a student in one file" onclick={export}>{ icon(Sign::Save) }<span>{ "Export progress" }</span></button>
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
    let report = read(&file, &progress).await.and_then(confirm_owner).and_then(merge::into_storage);
    progress.dispatch(ProgressAction::Reread);
    onrestored.emit(report.map_err(|why| format!("{} {why}. Your progress is unchanged.", file.path)));
}

/// Asks before importing a file with another student's name, since its first answers could replace the reader's own.
fn confirm_owner(backup: Snapshot) -> Result<Snapshot, String> {
    let theirs = backup.get(&Store::Answers.at("")).and_then(|json| serde_json::from_str(json).ok());
    let theirs: Draft = theirs.unwrap_or_default();
    let name = &theirs.name;
    let question =
        format!("This file has another name than yours: “{name}”. Its answers may replace yours. Add it?");
    if Draft::recall().has_other_name(&theirs) && !gloo::dialogs::confirm(&question) {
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

async fn read(file: &Upload, present: &Progress) -> Result<Snapshot, String> {
    const MISSING: &str = "needs a part of the page that could not be loaded";
    let bytes = file.content.as_ref()?;
    let text = DECODE.fetch().await.map_err(|_| MISSING)?(bytes)?;
    if version(&text).is_some() || !HandIn::is_one(&text) {
        return file::read(&text);
    }

    let read_hand_in = READ_HAND_IN.fetch().await.map_err(|_| MISSING)?;
    read_hand_in(&(bytes.clone(), present.clone()))?.await.map_err(|_| MISSING.to_owned())
}

/// The URL for continuing in a new tab that does not share this page's storage. A lab from a file is left out of the
/// URL, because the reader must open that file again.
pub(crate) fn tab_address() -> String {
    match Place::current() {
        Place::Lab { id, .. } if id == OPENED => dom::base(),
        place => dom::base() + &place.fragment(),
    }
}

/// Whether the student has done more than open pages.
fn has_work(progress: &Progress) -> bool {
    let by_opening = [Store::Progress, Store::ShortCourse, Store::Assignment, Store::Problems];
    let is_work = |store: Store| store.is_lasting_work() && !by_opening.contains(&store);
    progress.has_work() || storage::snapshot(Owner::STUDENT).keys().any(|key| is_work(key.store))
}

fn save_button() -> Html {
    html! { <button type="button" class="spot" onclick={export}>{ "Save a copy" }</button> }
}

/// Warns while the browser refuses to store any of the reader's work.
#[component]
pub(crate) fn Unsaved() -> Html {
    use_storage();
    let words = "This browser does not save your answers: its storage is full or switched off. They last until you leave this page. ";
    let warning = has_unsaved().then(|| html! { <p class="keeping unsaved">{ words }{ save_button() }</p> });
    html! { <div aria-live="polite">{ warning }</div> }
}

/// Renders a warning if the browser may delete the reader's work, with a button that saves a copy. In another site's
/// frame, the warning also links to `address` in a new tab.
#[hook]
pub(crate) fn use_keeping(progress: &UseReducerHandle<Progress>, address: fn() -> String) -> Option<Html> {
    use_storage();
    let is_at_risk = use_is_at_risk(has_work(progress));
    if has_unsaved() {
        return None;
    }
    if is_in_foreign_frame() {
        return Some(html! {
            <p class="keeping in-frame">
                { frame_warning(address()) }{ save_button() }{ " of any work here, and use “Import progress” there, below the list of labs." }
            </p>
        });
    }

    let words = "Only this browser has your work, and may delete it if you stay away for a week or more. ";
    is_at_risk.then(|| html! { <p class="keeping small">{ words }{ save_button() }</p> })
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub progress: UseReducerHandle<Progress>,
}

#[component]
pub(crate) fn Keeping(props: &Props) -> Html {
    let notice = use_keeping(&props.progress, tab_address);
    html! { <div aria-live="polite">{ notice }</div> }
}
