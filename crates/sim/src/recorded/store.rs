//! Finds a scenario's recording: embedded in its parameters, or in this process's cache.

use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, PoisonError};

use serde_json::Value;

use crate::hash::PortableHasher;
use crate::ids::excerpt;
use crate::recorded::NAME;
use crate::recorded::events::{Recording, STEP};
use crate::validate::BadScenario;
use crate::{NodeId, Scenario, pauses};

/// The maximum size of an embedded recording, in bytes. A longer one is referred to by hash, to keep scenarios and
/// links small.
const MAX_INSIDE: usize = 100_000;
/// The number of recordings cached. The oldest is evicted first.
const CACHE_SIZE: usize = 16;
/// The number of bytes hashed between two pauses.
const HASHED_BYTES_PER_PAUSE: usize = 1 << 20;
/// The maximum length of a node's name in any scenario, in bytes.
const MAX_NAME: usize = 40;

/// Recordings by their hashes, the oldest first.
static CACHE: Mutex<Vec<(String, Arc<Recording>)>> = Mutex::new(Vec::new());

async fn cache_recording(recording: Recording, pause: &impl AsyncFn()) -> String {
    let hash = recording.hash(pause).await;
    let mut cache = CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    if !cache.iter().any(|(known, _)| *known == hash) {
        if cache.len() == CACHE_SIZE {
            cache.remove(0);
        }
        cache.push((hash.clone(), Arc::new(recording)));
    }
    hash
}

fn find_cached(hash: &str) -> Option<Arc<Recording>> {
    let cache = CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    cache.iter().find(|(known, _)| known == hash).map(|(_, recording)| recording.clone())
}

/// Builds the scenario that opens a recording. `title` names the log in the error shown if the recording is missing.
pub fn scenario(recording: Recording, title: &str) -> Scenario {
    pauses::at_once(scenario_with_pauses(recording, title, &pauses::none))
}

/// Like `scenario`, but yields through `pause` between portions of work.
pub async fn scenario_with_pauses(recording: Recording, title: &str, pause: &impl AsyncFn()) -> Scenario {
    let mut scenario = Scenario::new(NAME, recording.lanes.len() as u16);
    scenario.workload.clients = 0;
    scenario.until =
        recording.end() + if recording.is_timed { crate::Ns(recording.end().0 / 50) } else { STEP };
    let names = (0..).zip(&recording.lanes).map(|(lane, name)| (NodeId::server(lane), shorten_name(name)));
    scenario.names = names.filter(|(node, name)| !name.is_empty() && node.to_string() != *name).collect();
    if !title.is_empty() {
        scenario.params.insert("title".to_owned(), title.into());
    }
    let is_short = recording.words.len() + recording.attributes.len() + 4 * recording.len() <= MAX_INSIDE;
    let text = is_short.then(|| recording.to_text()).filter(|text| text.len() <= MAX_INSIDE);
    let (key, value) = match text {
        Some(text) => ("log", text),
        None => ("kept", cache_recording(recording, pause).await),
    };
    scenario.params.insert(key.to_owned(), value.into());
    scenario
}

/// Returns the scenario with its recording embedded, however long, so that it can be opened elsewhere.
pub fn whole(scenario: &Scenario) -> Result<Scenario, BadScenario> {
    let mut whole = scenario.clone();
    if whole.params.remove("kept").is_some() {
        whole.params.insert("log".to_owned(), of(scenario)?.to_text().into());
    }
    Ok(whole)
}

pub(super) fn of(scenario: &Scenario) -> Result<Arc<Recording>, BadScenario> {
    if let Some(name) = scenario.params.keys().find(|name| !["log", "kept", "title"].contains(&name.as_str()))
    {
        return Err(BadScenario(format!(
            "{NAME} has no parameter `{}`: it has log, kept, title",
            excerpt(name)
        )));
    }
    let text = |name: &str| scenario.params.get(name).and_then(Value::as_str);
    match (text("log"), text("kept")) {
        (Some(log), _) => Recording::from_text(log).map(Arc::new),
        (None, Some(hash)) => find_cached(hash).ok_or_else(|| {
            let title = text("title").map_or("the log".to_owned(), |title| format!("`{}`", excerpt(title)));
            BadScenario(format!(
                "this run was recorded, and its log is too long to be included: open {title} again"
            ))
        }),
        (None, None) => Err(BadScenario("a recorded run has its events in the parameter `log`".to_owned())),
    }
}

fn shorten_name(name: &str) -> String {
    let name = crate::ids::one_line(name.trim());
    if name.len() <= MAX_NAME {
        return name;
    }
    let ends =
        name.char_indices().map(|(index, _)| index).take_while(|&index| index + '…'.len_utf8() <= MAX_NAME);
    format!("{}…", &name[..ends.last().unwrap_or(0)])
}

impl Recording {
    /// Hashes the recording to hex digits. Omits details, so that links stay valid when a later parser extracts more of
    /// them.
    async fn hash(&self, pause: &impl AsyncFn()) -> String {
        let mut hasher = PortableHasher::default();
        (&self.lanes, self.is_timed, self.events.len()).hash(&mut hasher);
        for words in self.words.as_bytes().chunks(HASHED_BYTES_PER_PAUSE) {
            hasher.write(words);
            pause().await;
        }
        for (done, message) in self.messages.iter().enumerate() {
            pauses::after(done, pause).await;
            message.hash(&mut hasher);
        }
        for (done, event) in self.events.iter().enumerate() {
            pauses::after(done, pause).await;
            (event.lane, event.at, event.end).hash(&mut hasher);
        }
        for span in &self.spans {
            span.hash(&mut hasher);
        }
        hasher.finish_all()[..16].iter().map(|byte| format!("{byte:02x}")).collect()
    }
}
