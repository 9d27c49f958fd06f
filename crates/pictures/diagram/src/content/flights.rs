//! The messages at a moment: the progress of those in flight, and the fate of those that just ended.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::session::PendingItem;
use lightcone_sim::sorted::{self, Set};
use lightcone_sim::trace::{Cause, FateKind, Instant, MessageRecord, Trace};
use lightcone_sim::{NodeId, Ns, Session};

use crate::base::view::View;

/// The number of recent events to search for lost messages that are still visible.
const MAX_RECENT_EVENTS: usize = 256;

/// The minimum time for which a lost message stays visible.
const MIN_LOSS_VISIBLE_TIME: Ns = Ns::ms(8);

/// The fraction of its path at which a held message stops, as in the space-time diagram.
pub(crate) const HELD: f64 = 0.3;

/// A message that is in flight, or has just arrived or been lost.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Flight {
    pub id: MsgId,
    pub to: NodeId,
    /// The fraction of the path travelled. For a message that is cut off, the path ends at the cut.
    pub part: f64,
    /// The fraction of the path that no cut blocks.
    pub reach: f64,
    /// Whether a cut link blocks the message. False if the future is hidden and the message has not been blocked yet.
    pub is_cut: bool,
    pub state: State,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum State {
    UnderWay,
    /// Stopped until it is released.
    Held,
    /// Delivered by the most recent event.
    Landed,
    /// Recently dropped, cut off, or delivered to a crashed node.
    Lost(FateKind),
}

/// The messages visible at `now`, sorted by id.
pub(crate) fn flights(session: &dyn Session, view: &View, now: Key) -> Vec<Flight> {
    let trace = session.trace();
    let mut ids: Set<MsgId> = Set::new();
    for pending in session.pending(now) {
        if let PendingItem::Message { id, .. } = pending.what {
            ids.insert(id);
        }
    }
    let last = trace.last_event(now);
    if let Some(Cause::Message(id)) = last.and_then(|last| trace.event(last)).map(|event| event.cause) {
        ids.insert(id);
    }
    for &event in trace.order()[..trace.count_until(now)].iter().rev().take(MAX_RECENT_EVENTS) {
        sent_by(trace, event, |id| {
            ids.insert(id);
        });
    }
    let flight = |&id: &MsgId| {
        let record = trace.message(id)?;
        let state = state(record, last, now)?;
        let is_known = matches!(state, State::Lost(_)) || !view.hide_future;
        Some(Flight {
            id,
            to: record.to,
            part: part(session, (id.node, record), state, view.hide_future, now),
            reach: 1.0,
            is_cut: is_known && record.fate.kind == FateKind::Cut,
            state,
        })
    };
    let mut flights: Vec<Flight> = ids.iter().filter_map(flight).collect();
    sorted::sort_by_key(&mut flights, |flight| flight.id);
    flights
}

/// Calls `each` for every message that `event` sent, including copies.
fn sent_by(trace: &Trace, event: EventId, mut each: impl FnMut(MsgId)) {
    for seq in trace.sends(event) {
        each(MsgId::new(event.node, seq));
        let copies = trace.lane(event.node).map(|lane| &lane.copies);
        for (&(_, copy), _) in copies.into_iter().flat_map(|copies| copies.range((seq, 0)..=(seq, u32::MAX)))
        {
            each(MsgId { node: event.node, seq, copy });
        }
    }
}

fn state(record: &MessageRecord, last: Option<EventId>, now: Key) -> Option<State> {
    let instant = now.instant();
    if record.sent > instant {
        return None;
    }
    if record.is_held() {
        return Some(State::Held);
    }
    let (over, _) = ending(record);
    let handled = EventId { node: record.to, index: record.fate.event };
    if record.fate.kind == FateKind::Delivered && record.fate.event > 0 && last == Some(handled) {
        return Some(State::Landed);
    }
    if instant < over {
        return Some(State::UnderWay);
    }
    let is_lost = matches!(record.fate.kind, FateKind::Dropped | FateKind::Cut | FateKind::ToCrashed);
    let stays = record.fate.at.0.since(record.sent.0).max(MIN_LOSS_VISIBLE_TIME);
    (is_lost && now.at.since(over.0) <= stays).then_some(State::Lost(record.fate.kind))
}

fn part(
    session: &dyn Session,
    (from, record): (NodeId, &MessageRecord),
    state: State,
    hides_future: bool,
    now: Key,
) -> f64 {
    let gone = now.at.since(record.sent.0).as_secs_f64();
    match state {
        State::Held => HELD,
        State::Landed | State::Lost(FateKind::ToCrashed | FateKind::Cut) => 1.0,
        State::Lost(_) => ending(record).1,
        // Approach the receiver asymptotically, so that the speed does not reveal the arrival time.
        State::UnderWay if hides_future => {
            let network = &session.scenario().network;
            let usual = network.latency.usual() + network.apart(from, record.to);
            0.9 * gone / (gone + usual.as_secs_f64()).max(1e-9)
        }
        State::UnderWay => {
            // A message that has arrived waits at the receiver until it is handled.
            let arrives = record.fate.at.0.min(record.arrived);
            let whole = arrives.since(record.sent.0).as_secs_f64();
            if whole > 0.0 { (gone / whole).min(1.0) } else { 0.0 }
        }
    }
}

/// Returns when a message's flight ends, and the fraction of its path that it covers. A randomly dropped message covers
/// 60 %.
pub(crate) fn ending(message: &MessageRecord) -> (Instant, f64) {
    let fate = message.fate;
    match fate.kind {
        FateKind::Delivered | FateKind::ToCrashed | FateKind::InFlight => (fate.at, 1.0),
        FateKind::Dropped | FateKind::Cut => {
            let (sent, whole) = (message.sent.0, fate.at.0.since(message.sent.0).0 as f64);
            if fate.lost < fate.at {
                let part = if whole > 0.0 { fate.lost.0.since(sent).0 as f64 / whole } else { 0.6 };
                (fate.lost, part.clamp(0.12, 0.9))
            } else {
                (((sent + Ns((whole * 0.6) as u64)), fate.at.1), 0.6)
            }
        }
    }
}
