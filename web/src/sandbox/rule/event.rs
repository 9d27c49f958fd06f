//! Chooses the event whose executed lines are highlighted, in the pseudocode card and in the editor of a program.

use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use yew::prelude::*;

use crate::base::hooks::store::use_store;
use crate::sandbox::hooks::throttle::use_throttled;
use crate::state::actions::Actions;
use crate::state::doc::OpenDocument;
use crate::state::pick::Pick;

/// The event to explain when nothing is selected: the last event of `viewer` if there is one, or else the current
/// move's outcome, or else the last event. `None` during playback, when events pass too quickly to read.
fn resting_event(doc: &OpenDocument, viewer: Option<NodeId>) -> Option<EventId> {
    let own =
        viewer.map(|node| EventId { node, index: doc.run.session().trace().node_count_until(node, doc.now) });
    let of_move = || {
        let story = doc.run.session().trace().moves().first().map(|_| doc.run.story())?;
        Some(story.outcome_of_move(&*doc.run.session(), doc.now)?.event())
    };
    own.or_else(of_move).or(doc.last_event()).filter(|id| id.index > 0 && !doc.playback.playing)
}

/// The selected event, or the one that handled the selected message. `None` if that event is in a hidden future.
fn picked_event(doc: &OpenDocument, pick: Pick) -> Option<EventId> {
    let session = doc.run.session();
    let event = match pick {
        Pick::Event(id) => id,
        Pick::Message(id) => {
            let message = session.trace().message(id).filter(|message| message.fate.event > 0)?;
            EventId { node: message.to, index: message.fate.event }
        }
    };
    let has_happened = session.trace().event(event)?.key <= doc.now;
    (has_happened || !doc.hides()).then_some(event)
}

#[hook]
pub(crate) fn use_explained_event(actions: &Actions) -> Option<EventId> {
    let doc = use_throttled(&actions.doc);
    let pick = *use_store(&actions.pick);
    let viewer = use_store(&actions.view_state).viewer();
    // Once the playhead has moved to another event since the selection was made, explain that event instead of the
    // selection.
    let last = resting_event(&doc, viewer);
    let last_at_pick = *use_memo((pick, doc.run.clone()), |_| last);
    pick.filter(|_| last_at_pick.is_none() || last_at_pick == last)
        .and_then(|pick| picked_event(&doc, pick))
        .or(last)
}
