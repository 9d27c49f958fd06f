//! Requests to open documents, and the playhead, view and selection with which a document opens.

use std::rc::Rc;

use implicit_clone::unsync::IString;
use lightcone_formats::link::{Document, is_quiet, moves_fragment};
use lightcone_sim::order::Key;
use lightcone_sim::pauses::Pause;
use lightcone_sim::{Ns, Scenario};

use crate::doc::OpenDocument;
use crate::pick::Pick;
use crate::run::{Clock, is_program, protocol};
use crate::view_state::{ViewKind, ViewState};
use crate::{link, words};

/// A link may put the playhead this far past the end of its run, which is then extended.
const MAX_PLAYHEAD_OVERSHOOT: Ns = Ns::s(60);

/// Tracks the documents that a route has asked the sandbox to show.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scenes {
    /// The number of scenes opened so far.
    pub count: u32,
    /// The scenario of the last scene. Any other run on the screen is the reader's edit.
    pub scenario: Option<Scenario>,
    /// The last scene, to which a detour returns.
    pub document: Option<Rc<Document>>,
    pub detour: Option<Detour>,
    /// The moment of a lecture's current step, and its sentence.
    pub sentence: Option<(Key, IString)>,
    /// The number of the latest request to show a document. The work for an older request is discarded.
    pub request: u32,
    /// Whether the latest request waits for its protocol's code, or for its moves to be played.
    pub is_loading: bool,
}

/// The state kept while a lecturer experiments with a presented beat's run in the sandbox.
#[derive(Clone, Debug, PartialEq)]
pub struct Detour {
    /// The beat's playhead.
    pub from: Key,
    /// The run without the lecturer's edits.
    pub scenario: Rc<Scenario>,
    /// The beat's open question, until the lecturer asks for the explanations that could answer it.
    pub question: Option<IString>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Opening {
    Document(Box<Document>),
    /// A document, a scenario to compare it with, and the names of both.
    Compared(Box<Document>, Box<Scenario>, [String; 2]),
    /// A URL or fragment, which may be just a protocol's name.
    Link(String),
    /// The name of a protocol that the reader chose from the menu.
    Protocol(String),
    /// The contents of a file.
    File(String),
    /// A text of moves.
    Moves(String),
    /// The error from reading a file.
    Unreadable(String),
    /// Another opening, and a warning to show once its document is open.
    Noted(Box<Opening>, String),
}

impl Opening {
    /// Reads the document. Only a text of moves pauses.
    pub async fn document(&self, pause: Pause<'_>) -> Result<Document, String> {
        match self {
            Opening::Document(document) | Opening::Compared(document, ..) => Ok((**document).clone()),
            Opening::Link(text) => link::from_link_with_pauses(text, pause).await,
            Opening::Protocol(name) => {
                link::from_link(&protocol(name).ok_or("there is no such protocol")?.menu_link())
            }
            Opening::File(text) => link::from_file(text),
            Opening::Moves(text) => link::from_link_with_pauses(&moves_fragment(text), pause).await,
            Opening::Unreadable(why) => Err(why.clone()),
            Opening::Noted(opening, _) => Box::pin(opening.document(pause)).await,
        }
    }

    /// The subject of a sentence about this opening.
    pub fn subject(&self) -> &'static str {
        match self {
            Opening::Document(_) | Opening::Compared(..) => "This",
            Opening::Protocol(_) => "This protocol",
            Opening::Link(_) => "This link",
            Opening::Moves(_) => "These moves",
            Opening::File(_) | Opening::Unreadable(_) => "This file",
            Opening::Noted(opening, _) => opening.subject(),
        }
    }
}

/// Starts a document's run, and reads its view. The protocol's code must be loaded. `is_still` says that the reader
/// prefers reduced motion.
pub fn start(
    number: u32,
    document: &Document,
    clock: Clock,
    is_still: bool,
) -> Result<(OpenDocument, ViewState), String> {
    let mut document = document.clone();
    if let Some(entry) = protocol(&document.scenario.protocol) {
        document.complete_sketch(entry);
    }
    let end = document.scenario.until;
    let wild = document.playhead.filter(|now| now.at > end && now.at.since(end) > MAX_PLAYHEAD_OVERSHOOT);
    let now = if wild.is_some() { Some(Key::end_of(end)) } else { document.playhead };
    let mut doc = OpenDocument::open(number, document.scenario.clone(), now, document.quiz, clock)?;
    if let Some(wild) = wild {
        let (wild, end) = (words::clock(wild.at), words::clock(end));
        doc.banners.complain_of_playhead(format!(
            "This run ends at {end}, so the playhead is there. The link asks for {wild}, which is too far past the end."
        ));
    }

    let mut view_state = ViewState::of(&document);
    if document.playhead.is_none() {
        if let Some(first) = doc.demo_stops().first() {
            doc.now = first.at;
            // A story hides the future by itself, and the other views would give the demo's end away.
            doc.presenting.quiz |= doc.editing().has_times;
        } else if let Some(still) = link::still_moment(&doc.run) {
            doc.now = still;
        } else if doc.editing().ends_with_edits || is_quiet(&doc.scenario) && doc.scenario.script.is_empty() {
            doc.now = doc.quiet_start();
            if let Some(kind) = doc.opening_illustration().filter(|_| document.view.is_empty()) {
                view_state.sight = ViewKind::Illustration(kind);
            }
        } else if is_still || is_program(&doc.scenario) {
            doc.now = link::representative_moment(&doc.run, doc.scenario.until);
        } else {
            doc.now = link::first_moment(&doc.run);
            doc.playback.playing = true;
        }
    }
    if let Some(differs) = link::verdict(&document, &doc.run) {
        doc.complain(differs);
    }
    doc.playback.playing |= view_state.opens.plays;
    if let Some(stop) = view_state.opens.stop {
        doc.play_to(stop, is_still);
    }
    Ok((doc, view_state))
}

/// Returns the document's initial selection, unless it is missing from the run, is hidden by a quiz, or playback has
/// yet to reach its stop.
pub fn picked(doc: &OpenDocument, view_state: &ViewState) -> Option<Pick> {
    let session = doc.run.session();
    let is_seen = |pick: &Pick| {
        pick.exists(session.trace()) && (!doc.presenting.quiz || pick.happened(session.trace(), doc.now))
    };
    view_state.opens.pick.filter(is_seen).filter(|_| doc.playback.stop.is_none())
}

pub fn not_opened(what: &str, why: &str) -> String {
    let mut why = why.trim_end_matches('.').to_owned();
    if why.is_empty() {
        why.push_str("it cannot be read");
    }
    format!("{what} could not be opened: {why}. Nothing else has changed.")
}
