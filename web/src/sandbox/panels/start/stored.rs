//! Keeps one draft for each protocol in the tab's storage, until a run starts from it.

use lightcone_sim::Scenario;
use lightcone_sim::protocol::given::Given;
use serde::{Deserialize, Serialize};
use yew::prelude::*;

use crate::sandbox::panels::start::draft::Draft;
use crate::sandbox::panels::start::table::SERVERS_MAX;
use crate::state::actions::Actions;
use crate::state::run::is_same_run;
use crate::state::storage::{Key, Store};

#[derive(Serialize, Deserialize)]
struct StoredDraft {
    /// The document's number, if its run specifies an initial state. Reopening the run gives it a new number. This
    /// draft then no longer matches, and the editor shows the run's own state.
    document: Option<u32>,
    original: Scenario,
    edited: Scenario,
}

/// Resumes the draft that began as `original`, and stores each change.
#[hook]
pub(crate) fn use_draft(actions: &Actions, original: &Draft) -> UseStateHandle<Draft> {
    let key = key(actions, original);
    let document = (original.given != Given::default()).then_some(actions.doc.get().number);
    let draft = use_state(|| {
        let stored = key.as_ref().and_then(|key| load_draft(key, document, &original.scenario()));
        stored.unwrap_or_else(|| original.clone())
    });

    // Merely opening the editor must not overwrite another run's draft.
    let is_opening = use_mut_ref(|| true);
    use_memo(draft.scenario(), |edited| {
        let Some(key) = key.filter(|_| !is_opening.replace(false)) else { return };
        let stored = StoredDraft { document, original: original.scenario(), edited: edited.clone() };
        key.set(&serde_json::to_string(&stored).unwrap_or_default());
    });
    draft
}

pub fn forget(actions: &Actions, draft: &Draft) {
    if let Some(key) = key(actions, draft) {
        key.remove();
    }
}

fn key(actions: &Actions, draft: &Draft) -> Option<Key> {
    actions.config.has_storage.then(|| Store::Starts.at(&draft.base.protocol))
}

fn load_draft(key: &Key, document: Option<u32>, original: &Scenario) -> Option<Draft> {
    let stored: StoredDraft = serde_json::from_str(&key.get()?).ok()?;
    let is_for_this_run = stored.document == document && is_same_run(&stored.original, original);

    let sizes = 1..=SERVERS_MAX.max(original.nodes);
    let is_intact = stored.edited.protocol == original.protocol && sizes.contains(&stored.edited.nodes);
    (is_for_this_run && is_intact).then(|| Draft::of(stored.edited))
}
