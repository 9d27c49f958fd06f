//! Selects the quorum counts, such as votes received, to show beside the events in focus.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::protocol::pictures::{Form, Picture};
use lightcone_sim::trace::EventKind;
use lightcone_sim::{NodeId, Ns, Session};

use crate::content::focus::Marks;
use crate::content::state::after;

/// The maximum number of events in focus for which counts are shown. Each event costs a replay.
const MAX_REPLAYED_EVENTS: usize = 400;

/// The maximum number of counts to show. More would hide the arrows.
const MAX_SHOWN_COUNTS: usize = 9;

/// Returns the counts that reach their quorum at an event in focus, then the latest value of each count that is still
/// below its quorum at `end`.
pub(crate) fn decisions(session: &dyn Session, focus: &Marks, end: Ns) -> Vec<(EventId, Picture)> {
    let (mut reached, mut open) = (Vec::new(), Vec::<(EventId, Picture)>::new());
    for &event in focus.events.iter().filter(|_| focus.events.len() <= MAX_REPLAYED_EVENTS) {
        let [before, own] = [event.index - 1, event.index].map(|count| {
            session.simulation().pictures(event.node, after(session.trace(), event.node, count))
        });
        // Forget counts that the node has stopped showing.
        open.retain(|(at, count)| at.node != event.node || own.iter().any(|own| own.name == count.name));
        let is_elected = |count: &Picture| {
            let [before, own] =
                [event.index - 1, event.index].map(|count| is_leader(session, event.node, count));
            !before
                && own
                && session.trace().event(event).is_some_and(|event| event.kind == EventKind::Message)
                && matches!(count.form, Form::Count { have, need, .. } if have + 1 == need)
        };
        // A new leader discards its vote count, so reconstruct it: this message brought the last vote needed.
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
                // The count reaches its quorum at this very event, so show the verdict, such as `a majority`.
                reached.push((event, picture.settled(None)));
            } else if have < need && had.is_some_and(|had| had < have) {
                open.push((event, picture));
            }
        }
    }
    open.retain(|(at, count)| session.simulation().pictures(at.node, Key::end_of(end)).contains(count));
    reached.into_iter().chain(open).take(MAX_SHOWN_COUNTS).collect()
}

fn is_leader(session: &dyn Session, node: NodeId, count: u32) -> bool {
    let trace = session.trace();
    trace.status(node, after(trace, node, count)).is_some_and(|status| status.weight == Weight::Thick)
}

/// The counts that one event completes, or else those that it raises.
pub(crate) fn decisions_at(session: &dyn Session, event: EventId) -> Vec<(EventId, Picture)> {
    let marks = Marks { events: [event].into_iter().collect(), ..Marks::default() };
    let all = decisions(session, &marks, session.trace().event(event).map_or(Ns::ZERO, |event| event.at()));
    let (complete, raised): (Vec<_>, _) = all
        .into_iter()
        .partition(|(_, it)| matches!(it.form, Form::Count { have, need, .. } if have >= need));
    if complete.is_empty() { raised } else { complete }
}

/// Returns the quorum counts to show at the viewer's own events among `events`. Empty unless the run is seen from one
/// node (`Trace::viewer`). A story normally shows an unfinished count at a stall, but such a run has no stalls.
pub(crate) fn counts_of_viewer(
    session: &dyn Session,
    events: impl Iterator<Item = EventId>,
) -> Vec<(EventId, Picture)> {
    let events = events.filter(|id| Some(id.node) == session.trace().viewer()).collect();
    decisions(session, &Marks { events, ..Marks::default() }, session.trace().reached())
}
