//! Finds the moments at which the sections of a story end.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::story::{Episode, Story};
use lightcone_sim::trace::{EventKind, Trace};
use lightcone_sim::{NodeId, Session};

use crate::base::ink::Ink;
use crate::content::cast::{NEVER, events_between, is_by_hand, key_of, sent};

/// The number of events after an outcome in which to look for its late messages.
const MAX_AFTERMATH_EVENTS: usize = 80;

/// The moment at which an episode's section ends. The section includes the messages that follow from the episode's
/// outcome, such as late votes and acknowledgements, until anything else happens.
pub(crate) fn after_outcome(
    session: &dyn Session,
    story: &Story,
    ink: Ink,
    episode: Episode<'_>,
    next: Option<Episode<'_>>,
) -> Key {
    let trace = session.trace();
    let end_of_move = end_of_move(trace, episode.end());
    if ink.has(Ink::MOVE_TITLES) && next.is_none_or(|next| next.first() > end_of_move) {
        return end_of_move.min(Key::end_of(trace.reached()));
    }

    let leads_on = |id: EventId| {
        let mut messages = trace.received_at(id).chain(sent(trace, id));
        next.is_some_and(|next| {
            key_of(trace, id) >= next.first() || messages.any(|id| next.messages().any(|own| own == id))
        })
    };
    let follows = |id: EventId| {
        trace.event(id).is_some_and(|event| event.kind.is_activation())
            && !is_by_hand(trace, id)
            && episode.events().any(|own| story.are_of_one_wave(own, id))
    };

    let later = events_between(trace, episode.end(), Key::end_of(trace.reached())).iter().copied();
    later
        .take(MAX_AFTERMATH_EVENTS)
        .take_while(|&id| !leads_on(id))
        .filter(|&id| !story.is_routine(session, id))
        .take_while(|&id| follows(id))
        .last()
        .map_or(episode.end(), |id| key_of(trace, id))
}

/// The first moment after `after` that comes just before a move, or `NEVER`. If no message is sent before the
/// first move, the start of the run belongs to that move.
pub(crate) fn end_of_move(trace: &Trace, after: Key) -> Key {
    let ends = trace.move_groups().map(|moves| moves[0].just_before());
    let is_silent = |end| events_between(trace, Key::START, end).iter().all(|&id| trace.sends(id).is_empty());
    ends.enumerate()
        .find(|&(index, end)| end > after && (index > 0 || !is_silent(end)))
        .map_or(NEVER, |(_, end)| end)
}

/// The moments in `after..=end` at which a timer makes a server a candidate of a higher epoch.
pub(crate) fn timeouts(trace: &Trace, node: NodeId, after: Key, end: Key) -> impl Iterator<Item = Key> {
    let statuses = trace.lane(node).filter(|_| !node.is_client()).map_or(&[][..], |lane| &lane.statuses);
    let [from, to] = [after, end.max(after)].map(|at| {
        let count = trace.node_count_until(node, at);
        statuses.partition_point(|&(index, _)| index <= count)
    });
    statuses[from.saturating_sub(1)..to].windows(2).filter_map(move |pair| {
        let event = trace.event(EventId { node, index: pair[1].0 })?;
        let stands = pair[1].1.filter(|status| status.weight == Weight::Dashed)?;
        (event.kind == EventKind::Timer && stands.epoch > pair[0].1?.epoch).then_some(event.key)
    })
}
