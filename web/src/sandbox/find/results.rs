//! Search results: their count and navigation, or the error in the query.

use std::rc::Rc;

use lightcone_diagram::search::{BadQuery, Index, Query};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Session};
use yew::prelude::*;

use super::light;
use crate::base::hooks::store::Handle;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::OpenDocument;
use crate::state::pick::Pick;
use crate::state::run::Run;
use crate::state::search::{Found, SLOWEST, Search, SearchAction};
use crate::state::view_state::ViewAction;
use crate::state::words::grouped;

#[derive(Clone, Properties, PartialEq)]
pub struct ResultsProps {
    pub doc: Handle<OpenDocument>,
    pub search: Search,
    pub pick: Option<Pick>,
}

/// Query terms that search for requests, whose critical paths are then highlighted.
const ASK_FOR_REQUESTS: [&str; 2] = [SLOWEST, "is:request"];

/// (all matching events, the first event of each match)
type Outcome = Result<(Found, Found), BadQuery>;

#[component]
pub fn Results(props: &ResultsProps) -> Html {
    let actions = use_actions();
    let (run, text) = (&props.doc.run, &props.search.text);
    // Do not search a hidden future.
    let until = if props.doc.hides() { props.doc.now } else { Key::end_of(Ns::NEVER) };
    let outcome = use_outcome(run, until, text);
    use_effect_with(outcome.clone(), {
        let view_state = actions.view_state.clone();
        move |outcome| {
            let found = (**outcome).clone().ok().map(|(events, _)| events);
            view_state.dispatch(ViewAction::Search(SearchAction::Find(found)));
        }
    });
    let found = match &*outcome {
        Ok((_, starts)) => starts.0.clone(),
        Err(_) => Rc::default(),
    };
    use_steps(&actions, run, &props.search, &found, props.pick);
    let index = index_of(&*run.session(), &found, props.pick).ok();
    let step = |back| {
        let view_state = actions.view_state.clone();
        Callback::from(move |_: MouseEvent| view_state.dispatch(ViewAction::Search(SearchAction::Step(back))))
    };
    match &*outcome {
        Err(bad) => {
            let (before, part, after) = (&text[..bad.at.start], &text[bad.at.clone()], &text[bad.at.end..]);
            html! {
                <span class="search-wrong" role="alert">
                    <code translate="no">{ before }<mark>{ part }</mark>{ after }</code>{ " " }{ &bad.text }
                </span>
            }
        }
        Ok(_) => {
            let count = match (index, found.len()) {
                (_, 0) => "none".to_owned(),
                (Some(index), count) => format!("{} of {}", grouped(index as u64 + 1), grouped(count as u64)),
                (None, count) => grouped(count as u64),
            };
            let none = found.is_empty();
            html! {
                <span class="search-found">
                    <span class="small" role="status">{ count }</span>
                    { Button::new(Sign::Up, "Previous match", step(true)).hint("X").class("quiet").disabled(none).html() }
                    { Button::new(Sign::Down, "Next match", step(false)).hint("x").class("quiet").disabled(none).html() }
                </span>
            }
        }
    }
}

/// Runs the query. The search index is cached across queries.
#[hook]
fn use_outcome(run: &Run, until: Key, text: &AttrValue) -> Rc<Outcome> {
    let index = use_memo((run.clone(), until), |(run, until)| Index::new(&*run.session(), *until));
    use_memo((run.clone(), until, text.clone()), move |(run, _, text)| {
        let session = run.session();
        let query = Query::read(text, &*session)?;
        let found = index.matches(&*session, &query);
        Ok((Found(Rc::new(found.events)), Found(Rc::new(found.starts))))
    })
}

/// Returns `Ok` with the selection's index in `found`, or `Err` with the number of results before it.
fn index_of(session: &dyn Session, found: &[EventId], pick: Option<Pick>) -> Result<usize, usize> {
    let key = |id: EventId| session.trace().event(id).map(|event| event.key);
    let picked = pick.and_then(|pick| pick.event(session.trace())).and_then(key);
    found.binary_search_by_key(&picked, |&id| key(id))
}

/// Handles requests for the next or previous result, wrapping around at the ends.
#[hook]
fn use_steps(actions: &Actions, run: &Run, search: &Search, found: &Rc<Vec<EventId>>, pick: Option<Pick>) {
    let ((steps, back), gone) = (search.steps, search.gone);
    use_effect_with((steps, found.clone()), {
        let (actions, run, lights) =
            (actions.clone(), run.clone(), ASK_FOR_REQUESTS.iter().any(|ask| search.text.contains(ask)));
        move |(steps, found): &(u32, Rc<Vec<EventId>>)| {
            if *steps == gone || found.is_empty() {
                return;
            }
            actions.view_state.dispatch(ViewAction::Search(SearchAction::Gone(*steps)));
            let index = index_of(&*run.session(), found, pick);
            let next = match (index, back) {
                (Ok(index), false) => index + 1,
                (Err(index), false) => index,
                (Ok(index) | Err(index), true) => index + found.len() - 1,
            };
            let next = found[next % found.len()];
            actions.pick.set(Some(Pick::Event(next)));
            // For a request, also show what it waited for.
            if lights {
                light(&actions, &run, next);
            }
        }
    });
}
