//! Search in a run, and the critical path of a request: in the toolbar, on the diagram and beside it.
//!
//! The field itself is a part of the page. All that is heavy comes when something is asked for, as one chunk.

mod field;
mod marks;
mod pad;
mod request;
mod results;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use yew::prelude::*;

use self::marks::{Marks, MarksProps};
use self::pad::Pad;
use self::request::{Request, RequestProps};
use self::results::{Results, ResultsProps};
use crate::actions::Actions;
use crate::diagram::plan::Plan;
use crate::hooks::store::Handle;
use crate::lazy;
use crate::store::look::LookAction;
use crate::store::pick::Pick;
use crate::store::run::Run;
use crate::store::search::{Search, SearchAction};
use crate::store::work::Work;
use crate::style;

pub use self::field::field;

/// The look of all of it.
const CSS: &str = include_str!(concat!(env!("OUT_DIR"), "/find.css"));

/// Which part of it is shown.
#[derive(Clone, PartialEq)]
pub enum Find {
    /// How many were found, or what is wrong with the question.
    Results(ResultsProps),
    /// Search matches and highlights on a diagram.
    Marks(MarksProps),
    /// What a request's duration consisted of.
    Request(RequestProps),
    /// The drawing pad, for the text of the search field.
    Pad(AttrValue),
}

impl Find {
    /// How many were found.
    pub fn results(work: Handle<Work>, search: Search, pick: Option<Pick>) -> Find {
        Find::Results(ResultsProps { work, search, pick })
    }

    /// What is lit on a layout, as far as that is in sight; `None`: nothing is.
    pub fn marks(plan: Plan, run: Run, search: &Search, window: Option<(f64, f64)>) -> Option<Find> {
        let (found, request) = (search.found.clone(), search.request);
        let is_lit = found.is_some() || request.is_some();
        is_lit.then_some(Find::Marks(MarksProps { plan, run, found, request, window }))
    }

    /// What a request's duration consisted of.
    pub fn request(run: Run, request: EventId, pick: Option<Pick>) -> Find {
        Find::Request(RequestProps { run, request, pick })
    }
}

lazy::chunk! {
    /// Search and the critical path.
    pub static FIND: find(Find) = |find| {
        style::adopt(CSS);
        style::adopt(lightcone_diagram::lit::CSS);
        match find {
            Find::Results(props) => html! { <Results ..props.clone() /> },
            Find::Marks(props) => html! { <Marks ..props.clone() /> },
            Find::Request(props) => html! { <Request ..props.clone() /> },
            Find::Pad(query) => html! { <Pad query={query.clone()} /> },
        }
    };
}

/// Lights the critical path of a request and comes so near that all of it is in sight.
pub fn light(actions: &Actions, run: &Run, request: EventId) {
    let extent = {
        let session = run.session();
        let path = lightcone_diagram::critical::critical_path(&*session, request);
        path.map(|path| (path.request, path.from, path.to))
    };
    if let Some((request, from, to)) = extent {
        actions.look.dispatch(LookAction::Search(SearchAction::Light(Some(request))));
        actions.look.dispatch(LookAction::Show(from, to));
        actions.go(Key::end_of(to));
    }
}

/// Whether a critical path leads through an event.
pub fn has_path(session: &dyn Session, event: EventId) -> bool {
    lightcone_diagram::critical::critical_path(session, event).is_some()
}
