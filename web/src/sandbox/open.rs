//! Commands that open documents in a sandbox.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_formats::link::Document;
use lightcone_protocols::chunk;
use lightcone_sim::{Ns, Scenario};
use serde_json::Value;
use yew::prelude::*;

use crate::base::dom;
use crate::base::hooks::media::{NARROW, STILL, matches};
use crate::base::store::{Store, Subscription};
use crate::state::actions::Actions;
use crate::state::config::Config;
use crate::state::doc::{BannerAction, DocumentAction, OpenDocument};
use crate::state::link;
use crate::state::opening::{self, Opening, Scenes, not_opened, picked};
use crate::state::pick::Pick;
use crate::state::preferences::Preferences;
use crate::state::run::{fitted, is_same_run, protocol};
use crate::state::view_state::{ViewAction, ViewState};

/// Starts a document's run in this browser, and reads its view. The protocol's code must be loaded.
pub fn ready(number: u32, document: &Document) -> Result<(OpenDocument, ViewState), String> {
    opening::start(number, document, dom::ms, matches(STILL))
}

impl Actions {
    /// Creates the stores of a sandbox that shows this document, and ignores the reader's requests to open others.
    pub fn new((doc, view_state): (OpenDocument, ViewState), config: Config) -> Actions {
        let actions = Actions {
            pick: Store::new(picked(&doc, &view_state)),
            doc: Store::new(doc),
            view_state: Store::new(view_state),
            preferences: Store::new(if config.has_storage {
                Preferences::recall()
            } else {
                Preferences::default()
            }),
            config: Rc::new(config),
            lecture: Store::default(),
            pop: Store::default(),
            chosen: Store::default(),
            claimed_models: Store::default(),
            focus_links: Store::default(),
            onpoint: Store::default(),
            scenes: Store::default(),
            requests: Default::default(),
            shown: Default::default(),
            root: NodeRef::default(),
            open: Callback::noop(),
            back: Callback::noop(),
        };
        actions
            .view_state
            .set(actions.with_usual_view(&actions.doc.get(), (*actions.view_state.get()).clone()));
        actions
    }

    /// Creates the stores of a sandbox for a lab or a lecture. Until the first scene opens, they hold an empty run with number 0.
    pub fn for_scenes(preferences: Store<Preferences>, config: Config) -> Actions {
        let empty = link::first().and_then(|first| {
            OpenDocument::open(0, Scenario { until: Ns::ms(1), ..first.scenario }, None, false, dom::ms).ok()
        });
        let actions =
            Actions::new((empty.expect("the default scenario is valid"), ViewState::default()), config);
        let actions = Actions { preferences, ..actions };
        let previous = Rc::new(RefCell::new(None));
        let back = {
            let (actions, previous) = (actions.clone(), previous.clone());
            Callback::from(move |()| {
                previous.take().into_iter().for_each(|document| actions.replace(document))
            })
        };
        let stores = actions.clone();
        let open = Callback::from(move |opening| {
            previous.replace(Some(((*stores.doc.get()).clone(), (*stores.view_state.get()).clone())));
            stores.open_for_reader(opening, stores.doc.get().number + 1, |_, _| {});
        });
        Actions { open, back, ..actions }
    }

    /// Clears the selection when an edit removes the selected event or message. Also applies a scene's initial
    /// selection once the playhead reaches `opens.stop`, where the scene's playback ends.
    pub(super) fn track_selection(&self) -> Subscription {
        let (actions, before) = (self.clone(), RefCell::new(self.doc.get()));
        self.doc.subscribe(move || {
            let (doc, view_state) = (actions.doc.get(), actions.view_state.get());
            let before = before.replace(doc.clone());
            if before.run != doc.run {
                let is_same =
                    |pick: &Pick| pick.is_same(before.run.session().trace(), doc.run.session().trace());
                actions.pick.set(actions.pick.get().filter(is_same));
            }
            if view_state.opens.stop == Some(doc.now)
                && (before.now, before.playback.stop) != (doc.now, doc.playback.stop)
            {
                actions.pick.set(picked(&doc, &view_state).or(*actions.pick.get()));
            }
        })
    }

    /// Puts a document whose run has been started on the screen.
    pub(crate) fn replace(&self, (doc, view_state): (OpenDocument, ViewState)) {
        self.next_request(false);
        // An open menu belongs to the previous document, or would cover a run that starts to play.
        if doc.number != self.doc.get().number || view_state.opens.plays {
            self.pop.set(None);
        }
        let pick = picked(&doc, &view_state);
        let view_state = self.with_usual_view(&doc, view_state);
        // Replace the document first, because a route may store each view state under the current document.
        self.doc.dispatch(DocumentAction::Replace(Box::new(doc)));
        self.view_state.dispatch(ViewAction::Replace(Box::new(view_state)));
        self.pick.set(pick);
    }

    /// Reads a document, starts its run, and passes it to `then`. After an error the open document stays, and a banner
    /// gives the reason.
    pub(crate) fn load(&self, opening: Opening, number: u32, then: Callback<(OpenDocument, ViewState)>) {
        let start = move |document| ready(number, &document).map(|started| then.emit(started));
        self.read(Rc::new(opening), Box::new(start));
    }

    /// Opens a document that the reader chose. Calls `before` with the new document just before replacing the current
    /// one.
    pub(crate) fn open_for_reader(
        &self,
        opening: Opening,
        number: u32,
        before: fn(&OpenDocument, &ViewState),
    ) {
        let afterwards = match &opening {
            Opening::Compared(_, other, names) => {
                Some(DocumentAction::CompareWith(names.clone(), other.clone()))
            }
            Opening::Noted(_, note) => Some(DocumentAction::Banner(BannerAction::Complain(note.clone()))),
            _ => None,
        };
        let actions = self.clone();
        let is_text = matches!(opening, Opening::Moves(_));
        let then = Callback::from(move |(mut doc, mut view_state): (OpenDocument, ViewState)| {
            view_state.has_text = is_text && actions.view_state.get().has_text;
            let old = actions.doc.get();
            doc.banners.left = protocol(&old.scenario.protocol)
                .filter(|_| old.can_undo() && old.puzzle.is_none())
                .map(|entry| entry.title);
            // Autoplay the new document only if the old one was still playing.
            doc.playback.playing &= old.playback.playing;
            before(&doc, &view_state);
            actions.replace((doc, view_state));
            afterwards.iter().for_each(|action| actions.doc.dispatch(action.clone()));
        });
        self.load(opening, number, then);
    }

    /// Returns the open document with the playhead and view of `target`, if both have the same scenario. This keeps the run and
    /// the undo history.
    pub(crate) fn moved(&self, target: &Document) -> Option<(OpenDocument, ViewState)> {
        let doc = self.doc.get();
        let now = target.playhead.filter(|_| *doc.scenario == target.scenario)?;
        let mut doc = doc.revisited();
        let view_state = ViewState::of(target);
        (doc.now, doc.presenting.quiz, doc.playback.playing, doc.playback.stop) =
            (now, target.quiz, view_state.opens.plays, None);
        if let Some(stop) = view_state.opens.stop {
            doc.play_to(stop, matches(STILL));
        }
        Some((doc, view_state))
    }

    pub fn open_scene(&self, document: &Document) {
        let scenes = self.scenes.get();
        self.scenes.set(Scenes { count: scenes.count + 1, ..(*scenes).clone() });
        self.vary_scene(document);
    }

    /// Replaces the current scene's run, for example after a slider moves. The new run does not count as the reader's
    /// edit.
    pub fn vary_scene(&self, document: &Document) {
        let scenario = Some(fitted(document.scenario.clone()));
        self.scenes.set(Scenes {
            scenario,
            document: Some(Rc::new(document.clone())),
            ..(*self.scenes.get()).clone()
        });
        self.show(document);
    }

    /// Shows a document, but keeps the scenario that `is_scene_edited` compares against.
    pub fn show(&self, document: &Document) {
        let mut document = document.clone();
        document.view.insert("bare".to_owned(), self.lecture.get().on.into());
        // On a phone the event panel would crowd out the diagram, so leave it closed until the reader taps a mark.
        if let Some(Value::Array(panels)) = document.view.get_mut("panels").filter(|_| matches(NARROW)) {
            panels.retain(|panel| panel != "event");
        }
        if let Some(moved) = self.moved(&document).filter(|_| !self.config.restarts_scenes) {
            return self.replace(moved);
        }
        if chunk::is_here(&document.scenario) {
            return self.start_scene(&document);
        }
        // `load` would do this too, but would pull the code that reads links into the main module.
        let actions = self.clone();
        let opening = Rc::new(Opening::Document(Box::new(document.clone())));
        self.download(document.scenario.clone(), opening, Box::new(move || actions.start_scene(&document)));
    }

    fn start_scene(&self, document: &Document) {
        let number = self.doc.get().number + 1;
        match ready(number, document) {
            Ok((mut doc, view_state)) => {
                if self.config.restarts_scenes {
                    // Count the scene as a jump, so that the diagram does not keep its scroll position.
                    doc.playback.gone = number;
                }
                self.replace((doc, view_state));
            }
            Err(why) => self.complain(not_opened("This", &why)),
        }
    }

    /// Whether the last document that was asked for is on the screen.
    pub fn is_ready(&self) -> bool {
        self.doc.get().number > 0 && !self.scenes.get().is_loading
    }

    /// Returns the document on the screen without a checksum, or `None` while it is loading.
    pub fn document(&self) -> Option<Document> {
        let doc = self.doc.get();
        let view = self.view_state.get().for_run(&doc).to_map();
        let scenario = self.is_ready().then(|| (*doc.scenario).clone())?;
        Some(Document { scenario, playhead: Some(doc.now), view, sealed: None, quiz: doc.presenting.quiz })
    }

    pub fn is_scene_edited(&self) -> bool {
        let differs = |scene: &Scenario| !is_same_run(scene, &self.doc.get().scenario);
        self.is_ready() && self.scenes.get().scenario.as_ref().is_some_and(differs)
    }
}
