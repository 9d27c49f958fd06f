//! Event search and a request's critical path, shown in the toolbar, on the diagram and in a panel.
//!
//! The search field is in the main module. The rest is one chunk, loaded on first use.

mod field;
mod marks;
mod pad;
mod request;
mod results;

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use yew::prelude::*;

use self::marks::{Marks, MarksProps};
use self::pad::Pad;
use self::request::{Request, RequestProps};
use self::results::{Results, ResultsProps};
use crate::base::hooks::store::Handle;
use crate::base::{lazy, style};
use crate::state::actions::Actions;
use crate::state::doc::OpenDocument;
use crate::state::pick::Pick;
use crate::state::run::Run;
use crate::state::search::{Search, SearchAction};
use crate::state::shown::Plan;
use crate::state::view_state::ViewAction;

pub use self::field::field;

#[derive(Clone, PartialEq)]
pub enum Find {
    /// The match count, or the error in the query.
    Results(ResultsProps),
    /// Search matches and highlights on a diagram.
    Marks(MarksProps),
    /// The breakdown of a request's duration.
    Request(RequestProps),
    /// The pad for drawing a search pattern. Holds the search field's current text.
    Pad(AttrValue),
}

impl Find {
    pub fn results(doc: Handle<OpenDocument>, search: Search, pick: Option<Pick>) -> Find {
        Find::Results(ResultsProps { doc, search, pick })
    }

    /// Returns the highlights for the visible `window`, or `None` if there is no search result or highlighted request.
    pub fn marks(plan: Plan, run: Run, search: &Search, window: Option<(f64, f64)>) -> Option<Find> {
        let (found, request) = (search.found.clone(), search.request);
        let is_lit = found.is_some() || request.is_some();
        is_lit.then_some(Find::Marks(MarksProps { plan, run, found, request, window }))
    }

    pub fn request(run: Run, request: EventId, pick: Option<Pick>) -> Find {
        Find::Request(RequestProps { run, request, pick })
    }
}

lazy::chunk! {
    pub(crate) static FIND: find(Find) = |find| {
        style::adopt_file("find.css");
        style::adopt(lightcone_diagram::lit::CSS);
        match find {
            Find::Results(props) => html! { <Results ..props.clone() /> },
            Find::Marks(props) => html! { <Marks ..props.clone() /> },
            Find::Request(props) => html! { <Request ..props.clone() /> },
            Find::Pad(query) => html! { <Pad query={query.clone()} /> },
        }
    };
}

/// Highlights a request's critical path, and zooms to fit it.
pub fn light(actions: &Actions, run: &Run, request: EventId) {
    let extent = {
        let session = run.session();
        let path = lightcone_diagram::critical::critical_path(&*session, request);
        path.map(|path| (path.request, path.from, path.to))
    };
    if let Some((request, from, to)) = extent {
        actions.view_state.dispatch(ViewAction::Search(SearchAction::Light(Some(request))));
        actions.view_state.dispatch(ViewAction::Show(from, to));
        actions.go(Key::end_of(to));
    }
}

pub(crate) fn has_path(session: &dyn Session, event: EventId) -> bool {
    lightcone_diagram::critical::critical_path(session, event).is_some()
}
