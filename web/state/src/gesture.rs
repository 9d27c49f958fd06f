//! The point in a run at which a user action takes effect: resolved once, and stored as an absolute time.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{CutRule, Entry};
use lightcone_sim::session::{Pending, PendingItem};
use lightcone_sim::trace::{CutSpan, FateKind, Instant, Trace};
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

use lightcone_sim::sorted;
/// The delay before a held message arrives once it is chosen, so that its arrow slants.
const HELD_MESSAGE_DELAY: Ns = Ns::ms(10);

/// Returns the instant for a new script entry: the playhead's time, ranked after everything already played at that
/// time.
pub fn here(session: &dyn Session, script: &[Entry], now: Key) -> Instant {
    if now.rank < u32::MAX {
        return (now.at, now.rank + 1);
    }
    let trace = session.trace();
    let event = trace.last_event(now).and_then(|id| trace.event(id)).map(|event| event.key.instant());
    let event = event.filter(|instant| instant.0 == now.at).map(|instant| instant.1);
    let entry = script.iter().filter(|entry| entry.at == now.at).map(|entry| entry.rank).max();
    (now.at, event.max(entry).map_or(0, |rank| rank.saturating_add(1)))
}

/// Returns the instant for an action at a chosen time: before that time's events. A `Recover` or `Resume` instead comes
/// after its node's events at that time, so that it follows the crash or pause that it ends.
pub fn at(trace: &Trace, at: Ns, action: &Action) -> Instant {
    let (Action::Recover { node } | Action::Resume { node }) = *action else { return (at, 0) };
    let last = trace.event(EventId { node, index: trace.node_count_until(node, Key::end_of(at)) });
    (at, last.filter(|event| event.at() == at).map_or(0, |event| event.key.rank.saturating_add(1)))
}

/// Returns the instant at which a held message or timer takes effect when chosen: `HELD_MESSAGE_DELAY` after the playhead, but
/// before anything already scheduled.
pub fn soon(session: &dyn Session, script: &[Entry], now: Key) -> Instant {
    let here = here(session, script, now);
    let due = session.pending(now).into_iter().filter_map(|pending| pending.due);
    let planned = script.iter().map(|entry| (entry.at, entry.rank));
    let next = due.chain(planned).filter(|&instant| instant >= here).map(|instant| instant.0).min();
    let at = (here.0 + HELD_MESSAGE_DELAY).min(next.map_or(Ns::NEVER, |next| Ns(next.0.saturating_sub(1))));
    if at <= here.0 {
        return here;
    }
    let taken = script.iter().filter(|entry| entry.at == at).map(|entry| entry.rank).max();
    (at, taken.map_or(0, |rank| rank.saturating_add(1)))
}

/// Whether all messages and timers are held for the user to choose from at `now`.
pub fn holds_all(session: &dyn Session, now: Key) -> bool {
    let now = now.instant();
    session.trace().held_spans().iter().any(|&(from, to)| from <= now && now < to)
}

/// Returns the pending messages and timers. While all are held, they have no time order, so messages come first.
pub fn pending(session: &dyn Session, now: Key) -> Vec<Pending> {
    let mut pending = session.pending(now);
    if holds_all(session, now) {
        sorted::sort_by_key(&mut pending, |pending| matches!(pending.what, PendingItem::Timer(_)));
    }
    pending
}

/// The link cuts that are in force at `now`.
pub fn cuts(trace: &Trace, now: Key) -> impl Iterator<Item = &CutSpan> {
    trace.cuts().iter().filter(move |span| (span.from..span.to).contains(&now.instant()))
}

/// Whether a cut link prevents an in-flight message from arriving.
pub fn is_cut(session: &dyn Session, id: MsgId, now: Key) -> bool {
    let trace = session.trace();
    let Some(message) = trace.message(id) else { return false };
    let stays = session.scenario().network.cut_rule == CutRule::InFlight;
    let now = now.instant();
    let is_of = |span: &CutSpan| span.sender == id.node && span.receiver == message.to && span.from <= now;
    let stops = |span: &CutSpan| now < span.to || (stays && message.sent < span.to);
    message.fate.kind == FateKind::Cut || trace.cuts().iter().any(|span| is_of(span) && stops(span))
}

/// Returns the partition action that isolates `node` from all other servers.
pub fn cut_off(scenario: &Scenario, node: NodeId, until: Option<Ns>) -> Action {
    let others = scenario.node_set().iter().filter(|&other| other != node && !other.is_client());
    Action::Partition { groups: vec![vec![node], others.collect()], until, one_way: false }
}

/// Returns the playhead position after all events at `instant`, but before those of a higher rank at the same time.
pub fn after(instant: Instant) -> Key {
    let last = NodeId::client(u16::MAX);
    Key::fate(instant, last, MsgId { node: last, seq: u32::MAX, copy: u32::MAX })
}
