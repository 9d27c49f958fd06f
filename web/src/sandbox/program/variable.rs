//! Leads from a variable in the panel *Nodes* to the event and the line that last changed it.

use std::rc::Rc;

use lightcone_protocols::javascript::last_change;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use yew::prelude::*;

use crate::base::hooks::store::{use_store, use_store_by};
use crate::state::actions::{Actions, use_actions};
use crate::state::requests::{Request, use_requests};
use crate::state::run::Run;
use crate::state::words;

#[derive(Properties, PartialEq)]
pub struct VariableProps {
    pub node: NodeId,
    /// The variable's place among the fields of the node's view.
    pub index: usize,
    pub name: &'static str,
}

/// A variable's name. It is a button while the editor is there to show the line.
#[component]
pub fn Variable(&VariableProps { node, index: place, name }: &VariableProps) -> Html {
    let actions = use_actions();
    let view_state = use_store(&actions.view_state);
    let doc = use_store_by(&actions.doc, |doc| doc.branches.shown().is_some());
    if !super::has_editor(&actions.config, &doc, &view_state) || doc.branches.shown().is_some() {
        return html! { <span>{ name }</span> };
    }

    let onclick = move |_| {
        actions.requests.send(Request::LastChange(node, place));
    };
    html! { <button type="button" class="variable" title="Go to its last change" {onclick}>{ name }</button> }
}

/// The answer to a click on a variable.
#[derive(Clone)]
pub struct Origin {
    request: Request,
    /// This answer is valid only for this run, and while `event` is the one being explained.
    run: Run,
    event: Option<EventId>,
    pub line: Option<usize>,
    pub sentence: String,
}

/// Carries out [`Request::LastChange`]. Returns the answer for as long as its event is the `explained` one.
#[hook]
pub(crate) fn use_origin(actions: &Actions, run: &Run, explained: Option<EventId>) -> Option<Origin> {
    let latest = use_state(|| None::<Origin>);
    let origin = (*latest).clone().filter(|origin| origin.run.is_of(run) && origin.event == explained);

    let answered = origin.as_ref().map(|origin| origin.request);
    let stores = actions.clone();
    let handler = move |request| {
        let Request::LastChange(node, place) = request else { return false };
        latest.set(go_to_change(&stores, node, place, answered == Some(request)));
        true
    };
    use_requests(&actions.requests, Rc::new(handler));
    origin
}

/// Moves the playhead to the event that last changed a variable. If `is_repeated`, skips the change that is already
/// shown, and goes to the one before.
fn go_to_change(actions: &Actions, node: NodeId, position: usize, is_repeated: bool) -> Option<Origin> {
    let doc = actions.doc.get();
    let session = doc.run.session();
    let field = session.node(node, doc.now)?.view?.fields.into_iter().nth(position)?;
    let key = |event| session.trace().event(event).map(|event| event.key);

    let index = session.trace().node_count_until(node, doc.now) - u32::from(is_repeated);
    let change = key(EventId { node, index })
        .and_then(|until| last_change(&*session, node, until, field.name, field.durable));
    let moment = change.and_then(|change| key(change.event));
    drop(session);

    actions.pick.set(None);
    actions.go(moment.unwrap_or(doc.now));

    let variable = format!("{}'s {}", words::name(&doc.scenario, node), field.name);
    let line = change.and_then(|change| change.line);
    Some(Origin {
        request: Request::LastChange(node, position),
        run: doc.run.clone(),
        event: change.map(|change| change.event).or(doc.last_event()),
        line: line.map(|line| line as usize),
        sentence: match (change, line) {
            (None, _) => format!("Found no earlier change of {variable}."),
            (_, None) => format!("This event changed {variable}."),
            (_, Some(line)) => format!("Line {line} changed {variable}."),
        },
    })
}
