//! Persists a tab's documents, undo histories and branches across reloads, as plain text in session storage.
//!
//! Best effort: full or blocked storage is silently ignored, and unreadable data is treated as absent.
//! A sandbox uses the storage only if its route offers it (`Config::has_storage`).

use std::rc::Rc;

use lightcone_formats::link::Document;
use serde::{Deserialize, Serialize};

use crate::state::doc::branches::{Branch, Branches};
use crate::state::doc::{History, Moment};
use crate::state::link;
use crate::state::storage::Store;

/// The version of the history format.
const HISTORY_FORMAT_VERSION: &str = "1";
/// The maximum number of stored undo entries, and likewise of redo entries.
const MAX_UNDO_ENTRIES: usize = 60;
/// The size limit of a stored history.
const MAX_BYTES: usize = 400_000;

/// A stored document: a line with its URL fragment, a line with the previous fragment, then its JSON.
#[derive(Debug)]
pub struct Kept(String);

impl Kept {
    fn part(&self, index: usize) -> &str {
        self.0.splitn(3, '\n').nth(index).unwrap_or_default()
    }

    /// Whether the document belongs to this fragment. The previous fragment matches too, because a reload right after a
    /// change may still use the old URL.
    pub fn is_at(&self, fragment: &str) -> bool {
        self.part(0) == fragment || self.part(1) == fragment
    }

    /// The document's JSON.
    pub fn file(&self) -> &str {
        self.part(2)
    }
}

pub fn document(number: u32) -> Option<Kept> {
    Store::Documents.at(number).get().map(Kept)
}

/// Stores a document with its fragment. `stands` is the fragment currently in the address bar.
pub(crate) fn keep_document(number: u32, fragment: &str, stands: &str, file: &str) {
    // An unloading page saves twice. The second save must keep the previous fragment that the first one recorded.
    let again = if stands == fragment { document(number) } else { None };
    let before = again.as_ref().map_or(stands, |kept| kept.part(1));
    Store::Documents.at(number).set(&[fragment, before, file].join("\n"));
}

/// Stores an editor's text while it differs from the document's `source`, for example because it has an error.
pub(crate) fn keep_draft(number: u32, source: &str, text: &str) {
    Store::Drafts.at(number).set(&if text == source { String::new() } else { format!("{source}\0{text}") });
}

pub fn draft(number: u32, source: &str) -> Option<String> {
    Some(Store::Drafts.at(number).get()?.strip_prefix(source)?.strip_prefix('\0')?.to_owned())
}

/// Stores a history as one link per line, prefixed with `-` for undo or `+` for redo. Each stack is written with its
/// top entry last.
pub(crate) fn keep_history(number: u32, history: &History) {
    Store::Histories.at(number).set(&text_of(history, MAX_BYTES));
}

/// Serialises a history. Returns an empty string if it exceeds `most` bytes.
pub(crate) fn text_of(history: &History, most: usize) -> String {
    let mut text = HISTORY_FORMAT_VERSION.to_owned();
    append_moments(&mut text, '-', &history.past);
    append_moments(&mut text, '+', &history.future);
    if text.len() > most {
        text.clear();
    }
    text
}

fn append_moments(text: &mut String, sign: char, moments: &[Moment]) {
    for moment in &moments[moments.len().saturating_sub(MAX_UNDO_ENTRIES)..] {
        let mut document = Document::from((*moment.scenario).clone());
        document.playhead = Some(moment.now);
        text.push('\n');
        text.push(sign);
        text.push_str(&link::private_fragment(&document));
    }
}

/// Returns a document's stored history, or an empty one if it is missing, damaged or of another version.
pub fn history(number: u32) -> History {
    Store::Histories.at(number).get().and_then(|text| history_from(&text)).unwrap_or_default()
}

#[derive(Serialize, Deserialize)]
struct KeptBranch {
    id: u32,
    parent: Option<u32>,
    name: String,
    link: String,
    #[serde(default)]
    history: String,
}

pub(crate) fn keep_branches(number: u32, branches: &Branches) {
    // The branches share one size budget. Histories that exceed it are dropped.
    let mut room = MAX_BYTES;
    let kept = |branch: &Branch| {
        let history = text_of(&branch.history, room);
        room -= history.len();
        let mut document = Document::from((*branch.scenario).clone());
        document.playhead = Some(branch.now);
        let link = link::private_fragment(&document);
        KeptBranch { id: branch.id, parent: branch.parent, name: branch.name.clone(), link, history }
    };
    let list: Vec<KeptBranch> = branches.list.iter().map(kept).collect();
    if let Ok(text) = serde_json::to_string(&(branches.current, branches.beside, list)) {
        Store::Branches.at(number).set(&text);
    }
}

/// Returns a document's stored branches, or none if they are damaged.
pub fn branches(number: u32) -> Branches {
    let kept = Store::Branches.at(number).get().and_then(|text| serde_json::from_str(&text).ok());
    let Some((current, beside, list)): Option<(u32, Option<u32>, Vec<KeptBranch>)> = kept else {
        return Branches::default();
    };
    let read = |kept: KeptBranch| {
        let document = link::from_link(&kept.link).ok()?;
        let (scenario, now) = (Rc::new(document.scenario), document.playhead?);
        Some(Branch {
            id: kept.id,
            parent: kept.parent,
            name: kept.name,
            scenario,
            now,
            history: history_from(&kept.history).unwrap_or_default(),
        })
    };
    match list.into_iter().map(read).collect::<Option<Vec<_>>>() {
        Some(list) if list.iter().any(|branch| branch.id == current) => {
            Branches { list: Rc::new(list), current, beside }
        }
        _ => Branches::default(),
    }
}

pub(crate) fn history_from(text: &str) -> Option<History> {
    let mut lines = text.split('\n');
    if lines.next() != Some(HISTORY_FORMAT_VERSION) {
        return None;
    }
    let (mut past, mut future) = (Vec::new(), Vec::new());
    for line in lines {
        let (way, fragment) = match line.strip_prefix('-') {
            Some(fragment) => (&mut past, fragment),
            None => (&mut future, line.strip_prefix('+')?),
        };
        let document = link::from_link(fragment).ok()?;
        way.push(Moment { scenario: Rc::new(document.scenario), now: document.playhead? });
    }
    Some(History { past: Rc::new(past), future: Rc::new(future) })
}
