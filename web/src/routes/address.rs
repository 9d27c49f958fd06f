//! Keeps the sandbox's document in the URL, for copying, reloading and the browser's history.
//!
//! A step or an edit replaces the address a moment later. Opening another document pushes a history entry. Earlier documents
//! stay in memory with their undo histories, for Back and Forward.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::{document, history, window};
use lightcone_formats::link::{Document, from_json, to_json};
use lightcone_protocols::chunk;
use lightcone_sim::Scenario;
use lightcone_sim::sorted::Map;
use wasm_bindgen::JsValue;
use yew::Callback;
use yew::platform::spawn_local;

use crate::base::dom;
use crate::base::store::Subscription;
use crate::player;
use crate::routes::{failure, welcome};
use crate::sandbox::open::ready;
use crate::state::actions::Actions;
use crate::state::config::Config;
use crate::state::doc::branches::Branches;
use crate::state::doc::{History, OpenDocument};
use crate::state::opening::Opening;
use crate::state::opening::not_opened;
use crate::state::storage::{self, Store};
use crate::state::view_state::ViewState;
use crate::state::{keep, link};

/// The address is written this many ms after the last change.
const WRITE_DELAY_MS: u32 = 250;

thread_local! {
    /// Global, because a window has only one URL and the panic hook needs access to it.
    static ADDRESS: RefCell<Address> = RefCell::default();
}

#[derive(Default)]
struct Address {
    /// Every document that was opened on this page, by number, as it was left.
    documents: Map<u32, (Rc<OpenDocument>, Rc<ViewState>)>,
    current: u32,
    highest: u32,
    /// The undo history that was last stored, and its document's number.
    history: Option<(u32, History)>,
    branches: Option<Branches>,
    timer: Option<Timeout>,
    subscriptions: Vec<Subscription>,
}

/// Whether this tab has had a run in its sandbox.
pub(crate) fn has_stored_run() -> bool {
    Store::DocumentCount.get().is_some()
}

/// Whether the browser's history has led back to a run that was forgotten. The address holds that run, with its moves
/// or its program.
pub fn is_forgotten() -> bool {
    state_number().is_some_and(storage::is_forgotten_document)
}

fn next_number() -> u32 {
    let stored = Store::DocumentCount.get().and_then(|count| count.parse().ok()).unwrap_or(0);
    ADDRESS.with_borrow_mut(|address| {
        address.highest = address.highest.max(stored) + 1;
        Store::DocumentCount.set(&address.highest.to_string());
        address.highest
    })
}

/// Opens the document of the address, and keeps the address up to date from then on. The protocol's code must be loaded.
pub fn start() -> Option<Actions> {
    let config = Config {
        is_hosted: dom::is_framed(),
        fills_window: true,
        has_storage: true,
        presenter: Some(player::presenter()),
        oncopy: Callback::from(|()| flush()),
        ..player::config()
    };
    let actions = Actions::new(first_document()?, config);

    let on_change = {
        let actions = actions.clone();
        move || record(actions.doc.get(), actions.view_state.get())
    };
    on_change();
    let subscriptions =
        vec![actions.doc.subscribe(on_change.clone()), actions.view_state.subscribe(on_change)];
    ADDRESS.with_borrow_mut(|address| address.subscriptions = subscriptions);
    failure::save_with(flush);
    EventListener::new(&window(), "pagehide", |_| flush()).forget();
    EventListener::new(&document(), "visibilitychange", |_| flush()).forget();
    let stores = actions.clone();
    EventListener::new(&window(), "popstate", move |_| navigate(&stores)).forget();
    let stores = actions.clone();
    let open = Callback::from(move |opening| stores.open_for_reader(opening, next_number(), push));
    Some(Actions { open, back: Callback::from(|()| dom::back()), ..actions })
}

/// Records the current document, and schedules a URL update if the change affects its link.
fn record(doc: Rc<OpenDocument>, view_state: Rc<ViewState>) {
    ADDRESS.with_borrow_mut(|address| {
        let is_same = address.documents.get(&address.current).is_some_and(|(old, old_view_state)| {
            (old.number, old.now, old.presenting.quiz, &old.scenario, old_view_state)
                == (doc.number, doc.now, doc.presenting.quiz, &doc.scenario, &view_state)
        });
        if !is_same {
            address.timer = Some(Timeout::new(WRITE_DELAY_MS, flush));
        }
        address.current = doc.number;
        address.documents.insert(doc.number, (doc, view_state));
    });
}

/// Adds a history entry for a document that is about to open.
fn push(doc: &OpenDocument, view_state: &ViewState) {
    flush();
    let url = format!("#{}", write_down(doc, view_state));
    let _ = history().push_state_with_url(&doc.number.into(), "", Some(&url));
}

/// Opens a document in the current history entry. The reader has not seen the one that it replaces, so Back must skip that.
pub(super) fn open_in_place(actions: &Actions, opening: Opening) {
    actions.open_for_reader(opening, next_number(), |doc, view_state| {
        flush();
        let _ = history_replace(doc.number, &write_down(doc, view_state));
    });
}

/// Restores the undo history and branches from session storage, if `is_kept`.
fn with_stored_history(
    (mut doc, view_state): (OpenDocument, ViewState),
    is_kept: bool,
) -> (OpenDocument, ViewState) {
    if is_kept {
        doc.remember(keep::history(doc.number));
        doc.branches = keep::branches(doc.number);
        fetch_ahead(&doc);
    }
    (doc, view_state)
}

/// Prefetches protocol code that undo, redo or switching branches may need.
fn fetch_ahead(doc: &OpenDocument) {
    let History { past, future } = doc.history();
    let scenarios = past.iter().chain(&**future).map(|moment| &moment.scenario);
    let mut scenarios = scenarios.chain(doc.branches.list.iter().map(|branch| &branch.scenario));
    if let Some(wanted) = scenarios.find(|scenario| !chunk::is_here(scenario)).cloned() {
        spawn_local(async move {
            let _ = chunk::fetch(&wanted).await;
        });
    }
}

/// Returns the scenario in the URL at startup. Until its protocol's code is loaded, the result is reliable only for
/// choosing which code to fetch.
pub(super) fn scenario_at_start() -> Option<Scenario> {
    let fragment = dom::fragment();
    let kept = number_at_start().and_then(|number| stored_document(number, &fragment));
    let document = kept.or_else(|| (fragment.len() > 1).then(|| link::from_link(&fragment).ok())?)?;
    Some(document.scenario)
}

/// Starts the document that the address asks for. If that fails, starts the default document with an error banner.
fn first_document() -> Option<(OpenDocument, ViewState)> {
    let fragment = dom::fragment();
    let kept = number_at_start().and_then(|number| Some((number, stored_document(number, &fragment)?)));
    let (number, found) = match kept.clone() {
        Some((number, document)) => (number, Ok(document)),
        None if fragment.len() > 1 => (next_number(), link::from_link(&fragment)),
        None => (next_number(), link::first().ok_or_else(|| "There is no protocol here.".to_owned())),
    };
    let is_kept = kept.is_some();
    let opened = found
        .and_then(|document| ready(number, &document))
        .map(|opened| with_stored_history(opened, is_kept));
    let (doc, view_state) = opened
        .or_else(|bad| {
            let first = link::first().ok_or(bad.clone())?;
            let (mut doc, view_state) = ready(number, &first)?;
            doc.complain(not_opened("This link", &bad));
            Ok::<_, String>((doc, view_state))
        })
        .ok()?;
    let _ = history_replace(number, &fragment);
    Some((doc, view_state))
}

fn state_number() -> Option<u32> {
    history().state().ok()?.as_f64().map(|number| number as u32)
}

/// The number of the document that the page starts with, from `history.state`. After a reload, falls back on
/// `Store::LastUrlWriter`, because Chromium loses that state if the URL is replaced while the reload is under way.
fn number_at_start() -> Option<u32> {
    state_number().or_else(|| Store::LastUrlWriter.get().filter(|_| dom::is_reloaded())?.parse().ok())
}

/// The stored document with this number, if it matches the fragment.
fn stored_document(number: u32, fragment: &str) -> Option<Document> {
    let kept = keep::document(number)?;
    kept.is_at(fragment.trim_start_matches('#')).then(|| from_json(kept.file()).ok()).flatten()
}

fn history_replace(number: u32, fragment: &str) -> Result<(), JsValue> {
    let url =
        if fragment.is_empty() { dom::base() } else { format!("#{}", fragment.trim_start_matches('#')) };
    history().replace_state_with_url(&JsValue::from(number), "", Some(&url))
}

/// Saves a document in session storage, and returns its URL fragment. If that would be too long for a link, returns
/// only the protocol's name.
fn write_down(doc: &OpenDocument, view_state: &ViewState) -> String {
    let document = link::address_document(doc, view_state);
    let mut fragment = link::fragment(&document);
    if link::is_too_long(&fragment) {
        fragment = doc.scenario.protocol.clone();
    }
    keep::keep_document(doc.number, &fragment, dom::fragment().trim_start_matches('#'), &to_json(&document));
    fragment
}

/// Writes the current document into the address at once. Does nothing on a route that keeps no document there.
pub fn flush() {
    ADDRESS.with(|address| {
        // After a panic the value may still be borrowed.
        if let Ok(mut address) = address.try_borrow_mut() {
            write(&mut address);
        }
    });
}

fn write(address: &mut Address) {
    address.timer = None;
    let Some((doc, view_state)) = address.documents.get(&address.current) else { return };
    let fragment = write_down(doc, view_state);
    let is_own = state_number() == Some(doc.number);
    if dom::fragment().trim_start_matches('#') != fragment || !is_own {
        // If the history entry is not this document's, as after a link that failed to open, clear the key so that a
        // reload retries the link.
        Store::LastUrlWriter.set(&if is_own { doc.number.to_string() } else { String::new() });
        let _ = history_replace(doc.number, &fragment);
    }
    let is_kept =
        |(number, history): &(u32, History)| *number == doc.number && history.is_same(doc.history());
    if !address.history.as_ref().is_some_and(is_kept) {
        keep::keep_history(doc.number, doc.history());
        address.history = Some((doc.number, doc.history().clone()));
    }
    // Store the branches only if they have changed. That is rare, and cheap to detect, because an unchanged list keeps
    // its pointer.
    let is_kept = |kept: &Branches| Rc::ptr_eq(&kept.list, &doc.branches.list) && *kept == doc.branches;
    if !doc.branches.list.is_empty() && !address.branches.as_ref().is_some_and(is_kept) {
        keep::keep_branches(doc.number, &doc.branches);
        address.branches = Some(doc.branches.clone());
    }
}

/// Handles Back, Forward, and an address that was changed by hand.
fn navigate(actions: &Actions) {
    if welcome::is_requested() {
        // Forget the documents. Otherwise, unloading the page would overwrite the welcome page's URL with a document's
        // link.
        drop(ADDRESS.take());
        let _ = window().location().reload();
        return;
    }
    if is_forgotten() {
        drop(ADDRESS.take());
        return storage::leave();
    }
    let (fragment, number) = (dom::fragment(), state_number());
    if let Some((doc, view_state)) = ADDRESS.with_borrow(|address| address.documents.get(&number?).cloned()) {
        return actions.replace((doc.revisited(), (*view_state).clone()));
    }
    let stored = number.and_then(|number| stored_document(number, &fragment));
    let is_kept = stored.is_some();
    let opening =
        stored.map_or_else(|| Opening::Link(fragment.clone()), |stored| Opening::Document(Box::new(stored)));
    let stores = actions.clone();
    let then = move |document| {
        let opened = match stores.moved(&document) {
            Some(moved) => moved,
            None => with_stored_history(ready(number.unwrap_or_else(next_number), &document)?, is_kept),
        };
        let _ = history_replace(opened.0.number, &fragment);
        stores.replace(opened);
        Ok(())
    };
    actions.read(Rc::new(opening), Box::new(then));
}
