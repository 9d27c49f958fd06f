//! The timers that a story draws as bars: the one whose firing decides an episode, and a *beaten* one, which was still
//! running on another node at that moment.

use lightcone_sim::ids::{EventId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::protocol::pictures::{Deadline, Form, Picture};
use lightcone_sim::session::PendingItem;
use lightcone_sim::skew::Skew;
use lightcone_sim::story::Episode;
use lightcone_sim::trace::Cause;
use lightcone_sim::{NodeId, Ns, Session};

use crate::base::text::brief;
use crate::content::cast::key_of;
use crate::content::names::name_of;
use crate::content::state::described;

/// The time that one timer's bar covers: from the event that set the timer to the timeout that decides the episode.
#[derive(Clone, Debug)]
pub(crate) struct Wait {
    pub set: EventId,
    /// The deciding timeout, which may be another node's.
    pub end: EventId,
    /// Alternative labels for the bar, from long to short.
    pub wordings: Vec<String>,
}

/// The timers to draw for an episode: the one that decides it, then the one that it has beaten, if any. Empty unless a
/// clock is wrong, or the deciding timer ends a lease or a commit wait.
pub(crate) fn waits(session: &dyn Session, episode: Episode<'_>) -> Vec<Wait> {
    let Some(own) = deciding_wait(session, episode) else { return Vec::new() };
    let beaten = beaten_countdown(session, &own).or_else(|| beaten_timer(session, &own));
    [own].into_iter().chain(beaten).collect()
}

fn deciding_wait(session: &dyn Session, episode: Episode<'_>) -> Option<Wait> {
    let trace = session.trace();
    let end = episode.timeout(session)?;
    let Cause::Timer(seq) = trace.event(end)?.cause else { return None };
    let id = TimerId { node: end.node, seq };
    let is_timeout = session.simulation().awaited(id).is_some();

    let is_timed = |picture: &Picture| matches!(picture.form, Form::Span(_) | Form::Countdown(_));
    let ends_duration = || {
        let [before, after] =
            [end.index - 1, end.index].map(|count| described(session, end.node, count, false));
        !is_timeout && before.iter().any(|it| is_timed(it) && after.iter().all(|own| own.name != it.name))
    };
    let is_skewed = Skew::all(trace, key_of(trace, end)).next().is_some();
    let decides = is_timeout || episode.events().any(|id| id == end);
    if !decides || !is_skewed && !ends_duration() {
        return None;
    }

    let timer = trace.timer(id)?;
    let set = EventId { index: timer.event, ..end };
    let length = brief(Ns(timer
        .deadline
        .saturating_sub(trace.lane(end.node)?.clock.monotonic(key_of(trace, set).at))));
    let name = session.simulation().timer(id)?;
    let awaited = awaited(session, set).filter(|_| is_timeout).map(|peer| name_of(session.scenario(), peer));

    let name = awaited.map_or(name, |peer| format!("waits for {peer}"));
    let own = format!("{length} on {}'s clock", name_of(session.scenario(), end.node));
    let wordings = vec![format!("{name}: {own}"), format!("{name}: {length}"), own, length];
    Some(Wait { set, end, wordings })
}

/// The server that a timer waits for: the one whose message was handled at `set`, the event that set the timer. For a
/// timer set at the node's first event, the leader.
fn awaited(session: &dyn Session, set: EventId) -> Option<NodeId> {
    let trace = session.trace();
    let leads = |&node: &NodeId| {
        set.index == 1 && trace.status(node, key_of(trace, set)).is_some_and(|it| it.weight == Weight::Thick)
    };
    let mut peers = trace.received_at(set).map(|id| id.node).chain(trace.nodes().iter().filter(leads));
    peers.find(|&peer| !peer.is_client() && peer != set.node)
}

/// The awaited server's timer, such as its heartbeat, if it has not fired during the wait.
fn beaten_timer(session: &dyn Session, wait: &Wait) -> Option<Wait> {
    let trace = session.trace();
    let peer = awaited(session, wait.set)?;
    let now = key_of(trace, wait.end);
    session.pending(now).into_iter().find_map(|pending| match pending.what {
        PendingItem::Timer(id) if id.node == peer && session.simulation().awaited(id).is_none() => {
            let timer = trace.timer(id).filter(|it| {
                key_of(trace, EventId { node: peer, index: it.event }) < key_of(trace, wait.set)
            })?;
            let left = timer.deadline.checked_sub(trace.lane(peer)?.clock.monotonic(now.at))?;
            Some(still_running(
                &pending.label,
                Ns(left),
                EventId { node: peer, index: timer.event },
                wait.end,
            ))
        }
        _ => None,
    })
}

/// A countdown, such as a lease, on the node whose message set the wait's timer. `None` unless it is still running on
/// that node's clock when the wait ends.
fn beaten_countdown(session: &dyn Session, &Wait { set, end, .. }: &Wait) -> Option<Wait> {
    const SEARCHED: usize = 64;
    let trace = session.trace();
    let now = key_of(trace, end);
    let node = trace.received_at(set).next()?.node;
    let reading = trace.lane(node)?.clock.read(now.at, now.rank);
    let (picture, left) = session.simulation().pictures(node, now).into_iter().find_map(|picture| {
        let left = match picture.form {
            Form::Countdown(Deadline::Monotonic(end, _)) => end.since(reading.monotonic),
            Form::Countdown(Deadline::Wall(end, _)) => Ns(end.saturating_sub(reading.wall).max(0) as u64),
            _ => return None,
        };
        (left > Ns::ZERO).then_some((picture, left))
    })?;

    let past =
        (1..=trace.node_count_until(node, now)).rev().take(SEARCHED).map(|index| EventId { node, index });
    let has_it = |at: Key| session.simulation().pictures(node, at).iter().any(|it| it.form == picture.form);
    Some(still_running(picture.name, left, past.take_while(|&id| has_it(key_of(trace, id))).last()?, end))
}

fn still_running(name: &str, left: Ns, set: EventId, end: EventId) -> Wait {
    let left = format!("{} left", brief(left));
    Wait { set, end, wordings: vec![format!("{name}: {left}"), left] }
}
