//! Reads a document that is to open, while the open one stays in use. Reading may wait for a protocol's code, and for a
//! long text of moves to be played. A later request for a document cancels it.

use std::future::poll_fn;
use std::rc::Rc;
use std::task::Poll;

use futures_util::FutureExt;
use gloo::timers::callback::Timeout;
use lightcone_formats::link::Document;
use lightcone_protocols::chunk;
use lightcone_sim::Scenario;
use yew::platform::spawn_local;

use crate::base::idle::Busy;
use crate::base::{dom, task};
use crate::state::actions::Actions;
use crate::state::doc::{BannerAction, Retry, Wait};
use crate::state::opening::{Opening, Scenes, not_opened};
use crate::state::run::protocol;

/// A banner says what the page waits for after this many ms.
pub(crate) const SLOW_MS: u32 = 300;

/// Takes a document whose protocol's code is loaded, or says why it cannot.
type Then = Box<dyn FnOnce(Document) -> Result<(), String>>;

impl Actions {
    /// Reads a document, and passes it to `then`: at once, unless there is something to wait for. After an error, a
    /// banner gives the reason.
    pub(crate) fn read(&self, opening: Rc<Opening>, then: Then) {
        let mut reading = Box::pin(self.clone().read_in_slices(opening.clone()));
        if let Some(read) = (&mut reading).now_or_never() {
            return self.pass_on(opening, read, then);
        }

        let actions = self.clone();
        let request = self.next_request(true);
        let busy = Busy::begin();
        spawn_local(async move {
            let read = poll_fn(|context| match actions.is_latest(request) {
                true => reading.poll_unpin(context).map(Some),
                false => Poll::Ready(None),
            });
            if let Some(read) = read.await {
                actions.stop_waiting();
                actions.pass_on(opening, read, then);
            }
            drop(busy);
        });
    }

    /// Gives up the document that is being read, if there is one.
    pub(crate) fn stop_waiting(&self) {
        self.next_request(false);
        if self.doc.get().banners.awaited.is_some() {
            self.banner(BannerAction::Await(None));
        }
    }

    pub(super) fn next_request(&self, is_loading: bool) -> u32 {
        let scenes = self.scenes.get();
        self.scenes.set(Scenes { request: scenes.request + 1, is_loading, ..(*scenes).clone() });
        scenes.request + 1
    }

    fn is_latest(&self, request: u32) -> bool {
        self.scenes.get().request == request
    }

    async fn read_in_slices(self, opening: Rc<Opening>) -> Result<Document, String> {
        let slow_from = dom::ms() + f64::from(SLOW_MS);
        let pause = task::showing(move |percent| {
            if dom::ms() > slow_from {
                self.banner(BannerAction::Await(Some(Wait::Moves(percent))));
            }
        });
        task::begin_slice();
        opening.document(&pause).await
    }

    fn pass_on(&self, opening: Rc<Opening>, read: Result<Document, String>, then: Then) {
        match read {
            Ok(document) if !chunk::is_here(&document.scenario) => {
                let actions = self.clone();
                // Parse the document again, because a link parses correctly only once its protocol's code is loaded.
                self.download(
                    document.scenario,
                    opening.clone(),
                    Box::new(move || actions.read(opening, then)),
                );
            }
            read => {
                read.and_then(then).unwrap_or_else(|why| self.complain(not_opened(opening.subject(), &why)))
            }
        }
    }

    /// Fetches the code of a scenario's protocol, and calls `then`. After a failure, a banner offers `opening` again.
    pub(super) fn download(&self, wanted: Scenario, opening: Rc<Opening>, then: Box<dyn FnOnce()>) {
        let title = protocol(&wanted.protocol).map_or("", |entry| entry.title);
        let actions = self.clone();
        let request = self.next_request(true);
        spawn_local(async move {
            let waiting = actions.clone();
            let slow = Timeout::new(SLOW_MS, move || {
                // Nothing would remove the banner of a request that another has replaced.
                if waiting.is_latest(request) {
                    waiting.banner(BannerAction::Await(Some(Wait::Code(title))));
                }
            });
            let fetched = chunk::fetch(&wanted).await;
            drop(slow);
            if !actions.is_latest(request) {
                return;
            }

            actions.stop_waiting();
            match fetched {
                Ok(()) => then(),
                Err(_) => {
                    let text =
                        format!("{title} could not be loaded: a download failed. Nothing else has changed.");
                    actions.banner(BannerAction::NotLoaded(text, Retry::Open(opening)));
                }
            }
        });
    }
}
