//! Opens runs of moves.

use lightcone_sim::pauses::{NO_PAUSE, Pause, at_once};
use lightcone_sim::{ProtocolEntry, Scenario};

use super::{BadLink, Document};
use crate::text::push_encoded;

/// Compiles a text of moves into a document. The document opens in the story view, with the protocol's default view
/// options (`Info::opens_with`).
pub fn from_moves(text: &str, registry: &[ProtocolEntry]) -> Result<Document, BadLink> {
    at_once(read(text, registry, NO_PAUSE))
}

pub(super) async fn read(
    text: &str,
    registry: &[ProtocolEntry],
    pause: Pause<'_>,
) -> Result<Document, BadLink> {
    let scenario = lightcone_moves::read_with_pauses(text, registry, None, pause).await;
    of_moves(scenario.map_err(|bad| BadLink::Damaged(bad.to_string()))?, registry)
}

/// Like [`from_moves`], for a text that has been compiled.
pub fn of_moves(scenario: Scenario, registry: &[ProtocolEntry]) -> Result<Document, BadLink> {
    let settings = entry_of(&scenario, registry)?.info.opens_with.iter();

    let mut document = Document::from(scenario);
    // The timed run of an example opens in the view that suits it.
    document
        .view
        .extend(document.scenario.features().is_one_story.then(|| ("story".to_owned(), true.into())));
    document.view.extend(settings.filter_map(|setting| {
        let (name, value) = setting.strip_prefix("view.")?.split_once('=')?;
        Some((name.to_owned(), serde_json::from_str(value).ok()?))
    }));
    Ok(document)
}

/// The fragment that opens a text of moves, without `#`.
pub fn moves_fragment(text: &str) -> String {
    let mut fragment = "moves?text=".to_owned();
    push_encoded(&mut fragment, text);
    fragment
}

/// Converts a scenario to a run of moves in which no move has been made yet. Returns it unchanged if the protocol's
/// code is not loaded yet.
pub(super) fn tidy(scenario: Scenario, registry: &[ProtocolEntry]) -> Result<Scenario, BadLink> {
    let entry = entry_of(&scenario, registry)?;
    if !entry.carried(&scenario.params).is_loaded {
        return Ok(scenario);
    }
    lightcone_moves::tidy(scenario, entry).map_err(BadLink::Damaged)
}

fn entry_of<'a>(scenario: &Scenario, registry: &'a [ProtocolEntry]) -> Result<&'a ProtocolEntry, BadLink> {
    let entry = registry.iter().find(|entry| entry.name == scenario.protocol);
    entry.ok_or_else(|| BadLink::UnknownName(scenario.protocol.clone()))
}
