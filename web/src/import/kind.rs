//! Detects a file's format from its beginning.

use lightcone_check::read;
use lightcone_formats::import;

/// A kind of file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A scenario or a document of this page.
    Ours,
    /// A sketch, or a sequence diagram of Mermaid or PlantUML.
    Sketch,
    /// A lecture, which the page of the labs opens.
    Lecture,
    /// Clients' invocations and responses.
    History,
    /// A log of text, whose events an expression finds.
    Log,
    /// A trace that tells by itself what is an event.
    Trace(import::Kind),
}

/// The kind of a file, by its name and its first lines. `text` is as much of it as is searched for diagrams.
pub fn kind(name: &str, head: &str, text: &str) -> Kind {
    let name = name.trim_end_matches(".gz");
    match import::Kind::of(head) {
        _ if lightcone_lectures::is_lecture(name, head) => Kind::Lecture,
        Some(_) if lightcone_sketch::is_surely_sketch(name, text) => Kind::Sketch,
        Some(import::Kind::ShiViz) => Kind::Log,
        Some(kind) => Kind::Trace(kind),
        None if lightcone_sketch::is_sketch(name, text) => Kind::Sketch,
        None if read::is_history(head) || name.ends_with(".jsonl") || name.ends_with(".edn") => Kind::History,
        None if name.ends_with(".json") => Kind::Ours,
        None => Kind::Log,
    }
}
