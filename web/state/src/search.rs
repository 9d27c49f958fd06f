//! The search query and the highlighted request. Both are saved in links and files.

use std::rc::Rc;

use implicit_clone::unsync::IString;
use lightcone_sim::ids::EventId;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Search {
    pub text: IString,
    /// The results. `None` if the query is empty or invalid.
    pub found: Option<Found>,
    /// Counts the reader's jumps to the next or previous result. The flag is whether the last jump was backward.
    pub steps: (u32, bool),
    /// The number of `steps` already handled.
    pub gone: u32,
    /// The first event of the request whose critical path is highlighted.
    pub request: Option<EventId>,
}

/// The matching events in order.
#[derive(Clone, Debug)]
pub struct Found(pub Rc<Vec<EventId>>);

impl PartialEq for Found {
    fn eq(&self, other: &Found) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

#[derive(Clone, Debug)]
pub enum SearchAction {
    Write(IString),
    Find(Option<Found>),
    /// Moves to the next (`false`) or previous (`true`) result.
    Step(bool),
    /// Records the number of steps handled.
    Gone(u32),
    /// Finds and highlights the slowest request.
    Slowest,
    /// Sets or clears the request whose critical path is highlighted.
    Light(Option<EventId>),
}

pub const SLOWEST: &str = "is:slowest";

impl Search {
    #[must_use]
    pub(crate) fn after(mut self, action: SearchAction) -> Search {
        match action {
            SearchAction::Write(text) => {
                // A new query clears the highlighted request, which would obscure the results.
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
