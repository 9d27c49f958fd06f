//! The counts that explain the events of a focus: votes against the quorum, at the event that counts them.

use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::pictures::{Form, Picture};
use lightcone_sim::protocol::Weight;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::EventKind;

use crate::content::focus::Marks;
use crate::content::state::after;

/// A focus with more events has no counts: each event is a replay.
const EVENTS: usize = 400;

/// More counts than this hide the arrows.
const MOST: usize = 9;

/// Each count that reaches its quorum at an event in focus, then the last state of each that is still below it at `end`.
pub(crate) fn decisions(session: &dyn Session, focus: &Marks, end: Ns) -> Vec<(EventId, Picture)> {
    let (mut reached, mut open) = (Vec::new(), Vec::<(EventId, Picture)>::new());
    for &event in focus.events.iter().filter(|_| focus.events.len() <= EVENTS) {
        let [before, own] = [event.index - 1, event.index]
            .map(|count| session.pictures(event.node, after(session.trace(), event.node, count)));
        // A count that is gone did not stay below its quorum: the node has moved on.
        open.retain(|(at, count)| at.node != event.node || own.iter().any(|own| own.name == count.name));
        let is_elected = |count: &Picture| {
            let [before, own] = [event.index - 1, event.index].map(|count| leads(session, event.node, count));
            !before
                && own
                && session.trace().event(event).is_some_and(|event| event.kind == EventKind::Message)
                && matches!(count.form, Form::Count { have, need, .. } if have + 1 == need)
        };
        // A leader no longer keeps the votes that have elected it: this message brought the one that was missing.
        for count in
            before.iter().filter(|count| own.iter().all(|own| own.name != count.name) && is_elected(count))
        {
            let mut count = count.clone();
            if let Form::Count { have, .. } = &mut count.form {
                *have += 1;
            }
            reached.push((event, count));
        }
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
    open.retain(|(at, count)| session.pictures(at.node, Key::end_of(end)).contains(count));
    reached.into_iter().chain(open).take(MOST).collect()
}

/// Whether a node leads after so many of its events.
fn leads(session: &dyn Session, node: NodeId, count: u32) -> bool {
    let trace = session.trace();
    trace.status(node, after(trace, node, count)).is_some_and(|status| status.weight == Weight::Thick)
}
