//! File import, with format detection. A Lightcone document is opened, a client history is checked for consistency, and
//! a log or trace of a real system becomes a run.
//!
//! A trace's format defines its events. A text log needs a regular expression to find them, which the user edits in a
//! sheet with a preview.

mod job;
mod kind;
mod lines;
mod log;
mod open;
mod picture;
mod pieces;
mod trace;

use std::cell::Cell;
use std::rc::Rc;

use lightcone_formats::import::{Parser, preview};
use lightcone_formats::link::MAX_FILE;
use lightcone_lectures::{Lecture, ROUTE};
use web_sys::File;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::lazy::{self, Lazy};
use crate::base::style;
use crate::sandbox::handover::{self, Destination};
use crate::sandbox::import::kind::{Kind, kind};
use crate::sandbox::import::log::{Log, SHOWN};
use crate::sandbox::import::pieces::{Excerpt, Pieces, excerpt};
use crate::sandbox::import::trace::Trace;
use crate::sandbox::panels::consistency::{CONSISTENCY, Consistency};
use crate::state::actions::{Actions, ImportTarget, use_actions};
use crate::state::doc::DocumentAction;
use crate::state::opening::Opening;

const NO_LOG: &str = "This file is no log, so it cannot be compared with one. Nothing else has changed.";

#[derive(Clone, Properties, PartialEq)]
pub struct ImportProps {
    /// Never empty.
    pub files: Vec<File>,
    pub goes: ImportTarget,
    /// Size of the smallest text.
    pub text_px: f64,
}

lazy::chunk! {
    pub(crate) static IMPORT: import(ImportProps) = |props| html! { <Import ..props.clone() /> };
}

/// Detects the files' format and opens them. On failure, shows an error and leaves the page unchanged.
#[component]
fn Import(props: &ImportProps) -> Html {
    let actions = use_actions();
    let found = use_state_eq(|| None::<(Kind, Excerpt)>);
    use_effect_with(props.files.clone(), {
        let (actions, set) = (actions.clone(), found.setter());
        let goes = props.goes;
        move |files: &Vec<File>| {
            actions.doc.dispatch(DocumentAction::Pause);
            set.set(None);
            let is_wanted = Rc::new(Cell::new(true));
            let (files, wanted) = (files.clone(), is_wanted.clone());
            spawn_local(async move {
                let looked = look(&files).await;
                if !wanted.get() {
                    return;
                }
                match looked {
                    Ok((
                        Kind::Ours
                        | Kind::Picture
                        | Kind::Sketch
                        | Kind::Moves
                        | Kind::Program
                        | Kind::ForLabs
                        | Kind::History,
                        _,
                    )) if goes == ImportTarget::Beside => {
                        actions.pop.set(None);
                        actions.complain(NO_LOG);
                    }
                    Ok((Kind::Ours, _)) => ours(&actions, &files, Opening::File).await,
                    Ok((Kind::Picture, _)) => {
                        let opening = picture::opening(&files[0]).await;
                        actions.pop.set(None);
                        actions.open.emit(opening);
                    }
                    Ok((Kind::Sketch, _)) => ours(&actions, &files, crate::sandbox::sketch::opening).await,
                    Ok((Kind::Moves, _)) => ours(&actions, &files, Opening::Moves).await,
                    Ok((Kind::Program, _)) => program(&actions, &files).await,
                    Ok((Kind::Lecture, _)) => lecture(&actions, &files).await,
                    Ok((Kind::ForLabs, _)) => for_labs(&actions, &files).await,
                    Ok(found) => set.set(Some(found)),
                    Err(why) => {
                        actions.pop.set(None);
                        actions.open.emit(Opening::Unreadable(why));
                    }
                }
            });
            move || is_wanted.set(false)
        }
    });
    let files = props.files.clone();
    let shown = match &*found {
        None => {
            html! { <p key="looking" class="sheet reading" role="status">{ "Looking into the file…" }</p> }
        }
        Some((
            Kind::History
            | Kind::Ours
            | Kind::Picture
            | Kind::Sketch
            | Kind::Moves
            | Kind::Program
            | Kind::Lecture
            | Kind::ForLabs,
            _,
        )) => match files.first() {
            Some(file) => {
                html! { <Lazy key="history" part={CONSISTENCY.with(Consistency::file(file.clone(), props.text_px))} /> }
            }
            None => Html::default(),
        },
        Some((Kind::Trace(kind), _)) => {
            html! { <Trace key="trace" {files} kind={*kind} goes={props.goes} /> }
        }
        Some((Kind::Log, head)) => {
            let (how, head) = expressions(head);
            html! { <Log key="log" {files} {head} {how} goes={props.goes} /> }
        }
    };
    style::adopt_file("import.css");
    shown
}

/// Returns the first file's format and first lines.
async fn look(files: &[File]) -> Result<(Kind, Excerpt), String> {
    let first = files.first().ok_or("there is none")?;
    if picture::is_in(first).await {
        return Ok((Kind::Picture, Excerpt { first: 1, text: String::new() }));
    }

    let head = excerpt(&files[..1], 1, SHOWN).await?;
    if head.text.contains('\0') {
        return Err("it holds no text".to_owned());
    }
    // A sequence diagram may appear far down in a document, so search all of a small file.
    let is_small = first.size() <= lightcone_sketch::SEARCHED_BYTES as f64;
    let whole = if is_small { all(&files[..1]).await.ok() } else { None };
    Ok((kind(&first.name(), &head.text, whole.as_deref().unwrap_or(&head.text)), head))
}

async fn program(actions: &Actions, files: &[File]) {
    let code = crate::state::code::programs().await;
    let opening = |text: String| match code {
        Ok(_) => crate::sandbox::program::opening(&files[0].name(), &text),
        Err(_) => {
            Opening::Unreadable("the code that runs programs could not be loaded. Try again".to_owned())
        }
    };
    ours(actions, files, opening).await;
}

async fn for_labs(actions: &Actions, files: &[File]) {
    let sent = if actions.config.is_hosted {
        Err("it is no run. Drop it on the lab's text".to_owned())
    } else {
        handover::send(files, Destination::Labs).await
    };
    actions.pop.set(None);
    if let Err(why) = sent {
        actions.open.emit(Opening::Unreadable(why));
    }
}

/// Opens a lecture file in the labs page.
async fn lecture(actions: &Actions, files: &[File]) {
    let read = if files[0].size() > lightcone_lectures::MAX_BYTES as f64 {
        Err("it is larger than any lecture".to_owned())
    } else if actions.config.is_hosted || crate::base::dom::page().starts_with("file:") {
        Err("it is a lecture. Drop it on the list of labs".to_owned())
    } else {
        all(&files[..1]).await.and_then(|text| Lecture::read(&text).map_err(|bad| bad.to_string()))
    };
    actions.pop.set(None);
    let address = match read {
        Ok(read) => crate::sandbox::top::share::lecture::open(&read).await.map_err(|why| why.to_string()),
        Err(why) => Err(why),
    };
    match address {
        Ok(address) => drop(gloo::utils::window().location().assign(&format!("labs/#{ROUTE}{address}"))),
        Err(why) => actions.open.emit(Opening::Unreadable(why)),
    }
}

/// Opens a Lightcone document or a sketch, unless the file exceeds `MAX_FILE`.
async fn ours(actions: &Actions, files: &[File], opening: impl FnOnce(String) -> Opening) {
    let text = match files.first() {
        Some(file) if file.size() > MAX_FILE as f64 => Err("it is larger than any scenario".to_owned()),
        _ => all(&files[..1]).await,
    };
    let note = text.as_deref().ok().and_then(lightcone_decode::markdown::further_blocks);
    let opening = text.map_or_else(Opening::Unreadable, opening);
    actions.pop.set(None);
    actions.open.emit(match note {
        Some(note) => Opening::Noted(Box::new(opening), format!("{}: {note}.", files[0].name())),
        None => opening,
    });
}

async fn all(files: &[File]) -> Result<String, String> {
    let (mut pieces, mut text) = (Pieces::new(files), String::new());
    while let Some(piece) = pieces.next().await? {
        text.push_str(&piece);
        if text.len() > MAX_FILE {
            return Err("it is larger than any scenario".to_owned());
        }
    }
    Ok(text)
}

/// Returns the initial (event, delimiter) expressions, and the excerpt without its header. Uses the log's header lines
/// if present, or else the best known format.
fn expressions(head: &Excerpt) -> ((String, String), Excerpt) {
    let mut lines = head.text.splitn(3, '\n');
    let (first, second) = (lines.next().unwrap_or_default(), lines.next().unwrap_or_default());
    if ["(?<host>", "(?<clock>", "(?<event>"].iter().all(|group| first.contains(group)) {
        let rest = Excerpt { first: 3, text: lines.next().unwrap_or_default().to_owned() };
        return ((first.trim().to_owned(), second.trim().to_owned()), rest);
    }
    let event =
        Parser::found(&head.text).map_or(preview::KNOWN[0].1.to_owned(), |parser| parser.event().to_owned());
    ((event, preview::DELIMITER.to_owned()), head.clone())
}
