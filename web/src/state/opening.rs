//! Requests to open documents.

use std::rc::Rc;

use lightcone_formats::link::Document;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Scenario;
use yew::AttrValue;

use crate::state::link;
use crate::state::run::protocol;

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
    /// The number of the latest request to show a document. A download for an older request is discarded.
    pub request: u32,
    /// Whether the latest request waits for its protocol's code.
    pub is_loading: bool,
}

/// A lecturer's excursion from a presented beat.
#[derive(Clone, Debug, PartialEq)]
pub struct Detour {
    /// The beat's playhead.
    pub from: Key,
    /// The beat's open question, until the lecturer asks for the explanations that could answer it.
    pub question: Option<AttrValue>,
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
    /// The error from reading a file.
    Unreadable(String),
}

impl Opening {
    pub fn document(&self) -> Result<Document, String> {
        match self {
            Opening::Document(document) | Opening::Compared(document, ..) => Ok((**document).clone()),
            Opening::Link(text) => link::from_link(text),
            Opening::Protocol(name) => {
                link::from_link(&protocol(name).ok_or("there is no such protocol")?.menu_link())
            }
            Opening::File(text) => link::from_file(text),
            Opening::Unreadable(why) => Err(why.clone()),
        }
    }
}
