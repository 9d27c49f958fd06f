//! The search query and the highlighted request. Both travel in links and files.

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use yew::AttrValue;

/// A search and what is lit.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Search {
    /// What the reader writes.
    pub text: AttrValue,
    /// What was found; `None`: nothing is asked for, or the question is wrong.
    pub found: Option<Found>,
    /// How often the next event was asked for, and whether the last time it was the one before.
    pub steps: (u32, bool),
    /// How many of these steps have been gone.
    pub gone: u32,
    /// The request whose critical path is lit, by the event at which it begins.
    pub request: Option<EventId>,
}

/// Events in their order, compared by identity.
#[derive(Clone, Debug)]
pub struct Found(pub Rc<Vec<EventId>>);

impl PartialEq for Found {
    fn eq(&self, other: &Found) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// What can happen to a search.
#[derive(Clone, Debug)]
pub enum SearchAction {
    /// The reader writes this.
    Write(AttrValue),
    /// This was found.
    Find(Option<Found>),
    /// To the next event that was found, or to the one before.
    Step(bool),
    /// So many steps have been gone.
    Gone(u32),
    /// The request that took longest is looked for, and lit.
    Slowest,
    /// The critical path of a request is lit, or none.
    Light(Option<EventId>),
}

/// What finds the slowest request.
pub const SLOWEST: &str = "is:slowest";

impl Search {
    /// The search after that.
    #[must_use]
    pub fn after(mut self, action: SearchAction) -> Search {
        match action {
            SearchAction::Write(text) => {
                // Hits would be hard to see beside a request that is lit.
                self.request = self.request.filter(|_| text == self.text);
                self.text = text;
            }
            SearchAction::Find(found) => self.found = found,
            SearchAction::Step(back) => self.steps = (self.steps.0 + 1, back),
            SearchAction::Gone(steps) => self.gone = steps,
            SearchAction::Slowest => {
                self.text = SLOWEST.into();
                self.steps = (self.steps.0 + 1, false);
            }
            SearchAction::Light(request) => self.request = request,
        }
        if self.text.trim().is_empty() {
            self.found = None;
        }
        self
    }
}
