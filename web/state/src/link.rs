//! Links and files: the current document as text, and back.

use lightcone_formats::checksum::{Seal, SealVerdict};
use lightcone_formats::link::{self, Document, MAX_LINK, Names, public};
use lightcone_protocols::chunk;
use lightcone_sim::order::Key;
use lightcone_sim::pauses::{NO_PAUSE, Pause, at_once};
use lightcone_sim::{Ns, ProtocolEntry, Scenario};

use crate::doc::OpenDocument;
use crate::run::{Run, protocol, protocols, unknown_protocol};
use crate::view_state::ViewState;

/// Captures the [`public`] copy of the current document for a link or a file, with a checksum of the run.
pub fn document(doc: &OpenDocument, view_state: &ViewState) -> Document {
    let document = with_checksum(doc, view_state, Seal::of(&*doc.run.session(), doc.now));
    Document { scenario: public::copy(&document.scenario, &LoadedProtocols), ..document }
}

/// Captures the document for the address bar. The URL changes at every step, so this uses the run's cached checksum.
pub fn address_document(doc: &OpenDocument, view_state: &ViewState) -> Document {
    with_checksum(doc, view_state, doc.run.link_checksum(doc.now, doc.scenario.until))
}

fn with_checksum(doc: &OpenDocument, view_state: &ViewState, checksum: Seal) -> Document {
    Document {
        scenario: (*doc.scenario).clone(),
        playhead: Some(doc.now),
        view: view_state.for_run(doc).to_map(),
        sealed: Some(checksum),
        quiz: doc.presenting.quiz,
    }
}

/// Resolves protocol names using the code loaded so far.
struct LoadedProtocols;

impl Names for LoadedProtocols {
    fn protocols(&self) -> Vec<ProtocolEntry> {
        protocols()
    }

    fn scenario(&self, name: &str, nodes: Option<u16>) -> Option<Scenario> {
        let entry = protocol(name)?;
        Some(Scenario { protocol: name.to_owned(), ..(entry.scenario)(nodes) })
    }

    fn fit(&self, scenario: &mut Scenario) {
        if let Some(entry) = protocol(&scenario.protocol) {
            (entry.info.fit)(scenario);
        }
    }

    fn public_sketch(&self, text: &str) -> String {
        chunk::public_sketch(text)
    }
}

/// The fragment that opens the public copy of a document, without `#`.
pub fn fragment(document: &Document) -> String {
    link::to_fragment(document, LoadedProtocols)
}

/// Like [`fragment`], but keeps all of the author's text. Only for the browser's storage.
pub fn private_fragment(document: &Document) -> String {
    link::to_private_fragment(document, LoadedProtocols)
}

pub fn is_too_long(fragment: &str) -> bool {
    fragment.len() > MAX_LINK
}

/// Parses a URL or its fragment. Until the protocol's code is loaded, only the protocol name in the result is reliable.
pub fn from_link(link: &str) -> Result<Document, String> {
    at_once(from_link_with_pauses(link, NO_PAUSE))
}

pub(crate) async fn from_link_with_pauses(link: &str, pause: Pause<'_>) -> Result<Document, String> {
    let document = link::from_fragment_with_pauses(link, &LoadedProtocols, pause).await;
    require_known_protocol(document.map_err(|bad| bad.to_string())?)
}

/// Parses a scenario file. Until the protocol's code is loaded, omits script entries that give their target by
/// description rather than by id.
pub fn from_file(text: &str) -> Result<Document, String> {
    let (document, named) = link::draft_from_json(text).map_err(|bad| bad.to_string())?;
    let mut document = require_known_protocol(document)?;
    if let Some(entry) = protocol(&document.scenario.protocol).filter(|_| chunk::is_here(&document.scenario))
    {
        (entry.info.fit)(&mut document.scenario);
        named.resolve(&mut document.scenario, entry).map_err(|bad| bad.to_string())?;
    }
    Ok(document)
}

fn require_known_protocol(document: Document) -> Result<Document, String> {
    match protocol(&document.scenario.protocol) {
        Some(_) => Ok(document),
        None => Err(unknown_protocol(&document.scenario.protocol)),
    }
}

/// The default document.
pub fn first() -> Option<Document> {
    let entry = protocol("raft").or_else(|| lightcone_protocols::all().first())?;
    Some(Document::from((entry.scenario)(None)))
}

/// Returns a warning if the run differs from the checksum saved in the document.
pub fn verdict(document: &Document, run: &Run) -> Option<String> {
    match document.sealed.as_ref()?.compare(&*run.session()) {
        SealVerdict::Same | SealVerdict::NotComputed => None,
        differs => Some(differs.to_string()),
    }
}

/// Returns the moment just before the first event after time zero, so that playback starts without an idle wait.
pub(crate) fn first_moment(run: &Run) -> Key {
    const LEAD: Ns = Ns::ms(10);
    let session = run.session();
    let trace = session.trace();
    let mut events = trace.order().iter().filter_map(|&id| trace.event(id));
    match events.find(|event| event.at() > Ns::ZERO).map(|event| event.at()) {
        Some(at) if at > LEAD => Key::end_of(at - LEAD),
        _ => Key::START,
    }
}

/// For a run that holds all messages from the start, returns the key of its last event. `None` for other runs.
pub(crate) fn still_moment(run: &Run) -> Option<Key> {
    let session = run.session();
    let trace = session.trace();
    trace.held_spans().iter().find(|(from, to)| from.0 == Ns::ZERO && to.0 == Ns::NEVER)?;
    let last = trace.order().last().and_then(|&id| trace.event(id));
    Some(last.map_or(Key::START, |event| event.key))
}

/// A moment worth showing first: the first answer to a client, or half-way through the run.
pub(crate) fn representative_moment(run: &Run, until: Ns) -> Key {
    let session = run.session();
    let trace = session.trace();
    let answers = trace.ops().filter_map(|op| {
        let event = lightcone_sim::ids::EventId { node: op.id.client, index: op.returned? };
        trace.event(event).map(|event| event.key)
    });
    answers.min().unwrap_or(Key::end_of(Ns(until.0 / 2)))
}
