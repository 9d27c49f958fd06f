//! The counts that explain the events of a focus: votes against the quorum, at the event that counts them.

use lightcone_sim::ids::EventId;
use lightcone_sim::pictures::{Form, Picture};
use lightcone_sim::session::Session;

use crate::content::focus::Marks;
use crate::content::state::after;

/// A focus with more events has no counts: each event is a replay.
const EVENTS: usize = 400;

/// More counts than this hide the arrows.
const MOST: usize = 9;

/// Each count that reaches its quorum at an event in focus, then the last state of each that stays below it.
pub(crate) fn decisions(session: &dyn Session, focus: &Marks) -> Vec<(EventId, Picture)> {
    let (mut reached, mut open) = (Vec::new(), Vec::<(EventId, Picture)>::new());
    for &event in focus.events.iter().filter(|_| focus.events.len() <= EVENTS) {
        let [before, own] = [event.index - 1, event.index]
            .map(|count| session.pictures(event.node, after(session.trace(), event.node, count)));
        // A count that is gone did not stay below its quorum: the node has moved on.
        open.retain(|(at, count)| at.node != event.node || own.iter().any(|own| own.name == count.name));
        for picture in own {
            let Form::Count { have, need, .. } = picture.form else { continue };
            let had = before.iter().find_map(|before| match before.form {
                Form::Count { have, .. } if before.name == picture.name => Some(have),
                _ => None,
            });
            if had != Some(have) || have >= need {
                open.retain(|(at, count)| (at.node, count.name) != (event.node, picture.name));
            }
            if have >= need && had.is_some_and(|had| had < need) {
                reached.push((event, picture));
            } else if have < need && had.is_some_and(|had| had < have) {
                open.push((event, picture));
            }
        }
    }
    reached.into_iter().chain(open).take(MOST).collect()
}
