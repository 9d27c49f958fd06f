//! Where a document comes from.

use lightcone_formats::link::Document;
use lightcone_sim::scenario::Scenario;

use crate::link;

/// Tracks the documents that a route has asked the sandbox to show.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scenes {
    /// The number of scenes opened so far.
    pub count: u32,
    /// The scenario of the last scene. Any other run on the screen is the reader's edit.
    pub scenario: Option<Scenario>,
    /// The number of the latest request to show a document. A download for an older request is discarded.
    pub request: u32,
    /// Whether the latest request waits for its protocol's code.
    pub is_loading: bool,
}

/// A document to be opened.
#[derive(Clone, Debug, PartialEq)]
pub enum Opening {
    /// This one.
    Document(Box<Document>),
    /// This one, with another scenario beside it; and what the two are called.
    Compared(Box<Document>, Box<Scenario>, [String; 2]),
    /// What this link opens: a protocol's name is one.
    Link(String),
    /// The one in this file.
    File(String),
    /// The file could not be read.
    Unreadable(String),
}

impl Opening {
    /// The document that it is, or why it is none.
    pub fn document(&self) -> Result<Document, String> {
        match self {
            Opening::Document(document) | Opening::Compared(document, ..) => Ok((**document).clone()),
            Opening::Link(text) => link::from_link(text),
            Opening::File(text) => link::from_file(text),
            Opening::Unreadable(why) => Err(why.clone()),
        }
    }
}
