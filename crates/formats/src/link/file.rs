//! The saved file: a document as JSON.

use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::located;
use lightcone_sim::scenario::named::NamedEntries;
use lightcone_sim::validate::{self, BadScenario};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Serializer, Value};

use super::form::Form;
use super::{BadLink, Document, LATEST_VERSION, MAX_FILE, comments, version_of};
use crate::checksum::Seal;
use crate::text::one_line;

/// A saved file. The `scenario` key distinguishes it from a bare scenario.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct File<S> {
    version: u32,
    scenario: S,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    moves: Option<Value>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    remarks: Option<Value>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    playhead: Option<Key>,
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    view: Map<String, Value>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    seal: Option<Seal>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    quiz: bool,
}

pub(super) fn write(document: &Document, pretty: bool) -> String {
    let mut scenario = document.scenario.clone();
    let moves = scenario.moves.take().and_then(|moves| serde_json::to_value(moves).ok());
    let remarks = Some(std::mem::take(&mut scenario.remarks)).filter(|remarks| !remarks.is_empty());
    let remarks = remarks.and_then(|remarks| serde_json::to_value(remarks).ok());
    let file = File {
        version: version_of(document),
        scenario,
        moves,
        remarks,
        playhead: document.playhead,
        view: document.view.clone(),
        seal: document.sealed.clone(),
        quiz: document.quiz,
    };
    let mut text = Vec::new();
    // Cannot fail: a document is plain data with string keys, and JSON is UTF-8.
    match file.serialize(&mut Serializer::with_formatter(&mut text, Form::new(pretty))) {
        Ok(()) => String::from_utf8(text).unwrap_or_default(),
        Err(_) => String::new(),
    }
}

pub(super) fn read(text: &str) -> Result<Document, BadLink> {
    let with_ids = |value| Ok((validate::from_value(value)?, NamedEntries::default()));
    read_with(text, with_ids).map(|(document, _)| document)
}

type ReadScenario = fn(Value) -> Result<(Scenario, NamedEntries), BadScenario>;

pub(super) fn read_with(text: &str, read: ReadScenario) -> Result<(Document, NamedEntries), BadLink> {
    if text.len() > MAX_FILE {
        return Err(BadLink::TooLarge(MAX_FILE));
    }
    let text = &*comments::blanked(text);
    let scenario = |value| read(value).map_err(|error| BadLink::Damaged(one_line(&error.to_string())));
    let whole: Value = serde_json::from_str(text).map_err(damaged)?;
    let version = whole.get("version").and_then(Value::as_u64);
    if let Some(newer) = version.filter(|&version| version > u64::from(LATEST_VERSION)) {
        return Err(BadLink::Newer(newer));
    }
    if whole.get("scenario").is_none() {
        let (scenario, named) = scenario(whole)?;
        return Ok((scenario.into(), named));
    }
    let file: File<Value> = located::read(whole).map_err(damaged)?;
    let (mut scenario, named) = scenario(file.scenario)?;
    let refusal = |bad: BadScenario| BadLink::Damaged(one_line(&bad.0));
    if let Some(moves) = file.moves {
        scenario.set_stored_moves(moves).map_err(refusal)?;
    }
    if let Some(remarks) = file.remarks {
        scenario.set_stored_remarks(remarks).map_err(refusal)?;
    }
    let File { playhead, view, seal: sealed, quiz, .. } = file;
    Ok((Document { scenario, playhead, view, sealed, quiz }, named))
}

fn damaged(error: serde_json::Error) -> BadLink {
    BadLink::Damaged(one_line(&format!("this is not a saved scenario: {error}")))
}
