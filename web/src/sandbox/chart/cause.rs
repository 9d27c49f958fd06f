//! Opens the cause of a chart's point: the run at that moment, focused on one request.

use lightcone_diagram::Focus;
use lightcone_diagram::chart::Cause;
use lightcone_formats::link::Document;
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Scenario};

use crate::state::actions::Actions;
use crate::state::doc::OpenDocument;
use crate::state::opening::Opening;
use crate::state::view_state::{ViewAction, ViewKind};

fn focus(cause: &Cause) -> Option<Focus> {
    let on = vec![format!("call {}", cause.call?)];
    // A server's span begins when the request arrives. Begin just before that, or the focus would lack the request.
    Some(Focus { on, from: Some(cause.from.since(Ns(1))), to: Some(cause.to) })
}

pub fn cause_document(scenario: &Scenario, cause: &Cause) -> Document {
    let mut document = Document::from(scenario.clone());
    document.playhead = Some(Key::end_of(cause.to));
    // Use the true time scale: the warped one compresses idle time, and would make the request's wait look short.
    document.view.insert("scale".to_owned(), "true".into());
    let focus = focus(cause).and_then(|focus| serde_json::to_value(focus).ok());
    document.view.extend(focus.map(|focus| ("focus".to_owned(), focus)));
    document
}

/// Shows a cause in the sandbox. If the protocol stays the same, this counts as an edit of the document, so it can be
/// undone.
pub(super) fn show(actions: &Actions, doc: &OpenDocument, (mut scenario, cause): (Scenario, Cause)) {
    // The chart may have measured a longer version of this run. Keep the document's length if the cause starts within
    // it.
    if cause.from <= doc.scenario.until {
        scenario.until = doc.scenario.until;
    }
    let is_traced = scenario == *doc.scenario && doc.run.reached() >= cause.to;
    if !is_traced {
        let document = cause_document(&scenario, &cause);
        if document.scenario.protocol != doc.scenario.protocol {
            return actions.open.emit(Opening::Document(Box::new(document)));
        }
        if scenario != *doc.scenario {
            actions.apply(document.scenario);
        }
    }
    actions.pick.set(None);
    actions.view_state.dispatch(ViewAction::See(ViewKind::SpaceTime));
    actions.view_state.dispatch(ViewAction::Focus(focus(&cause)));
    actions.go(Key::end_of(cause.to));
}
