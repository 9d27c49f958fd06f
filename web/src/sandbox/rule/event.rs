//! Chooses the event whose lines are lit, in the rule's card and in the editor of a program.

use lightcone_sim::ids::{EventId, NodeId};
use yew::prelude::*;

use crate::base::hooks::store::use_store;
use crate::sandbox::hooks::throttle::use_throttled;
use crate::state::actions::Actions;
use crate::state::pick::Pick;
use crate::state::work::Work;

/// A move's outcome or the last event, except during playback, when events pass too quickly to read. In a node's view, that node's last.
fn resting_event(work: &Work, viewer: Option<NodeId>) -> Option<EventId> {
    let own = viewer
        .map(|node| EventId { node, index: work.run.session().trace().node_count_until(node, work.now) });
    let of_move = || {
        let story = work.scenario.has_moves().then(|| work.run.story())?;
        Some(story.outcome_of_move(&*work.run.session(), work.now)?.event())
    };
    own.or_else(of_move).or(work.last_event()).filter(|id| id.index > 0 && !work.playing)
}

/// The selected event, or the one that handled the selected message, unless a question still hides it.
fn picked_event(work: &Work, pick: Pick) -> Option<EventId> {
    let session = work.run.session();
    let event = match pick {
        Pick::Event(id) => id,
        Pick::Message(id) => {
            let message = session.trace().message(id).filter(|message| message.fate.event > 0)?;
            EventId { node: message.to, index: message.fate.event }
        }
    };
    let has_happened = session.trace().event(event)?.key <= work.now;
    (has_happened || !work.hides()).then_some(event)
}

#[hook]
pub fn use_explained_event(actions: &Actions) -> Option<EventId> {
    let work = use_throttled(&actions.work);
    let pick = *use_store(&actions.pick);
    let viewer = use_store(&actions.look).viewer();
    // A step after a selection shows the step's own rule.
    let last = resting_event(&work, viewer);
    let last_at_pick = *use_memo((pick, work.run.clone()), |_| last);
    pick.filter(|_| last_at_pick.is_none() || last_at_pick == last)
        .and_then(|pick| picked_event(&work, pick))
        .or(last)
}
