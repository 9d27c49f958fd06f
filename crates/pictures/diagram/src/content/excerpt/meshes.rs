//! Finds the phases in which all tell all. One band stands for the arrows of such a phase.

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{FateKind, Trace};
use lightcone_sim::{NodeId, Session};

use super::Span;
use crate::content::borders::end_of_move;
use crate::content::cast::{MESSAGES, NEVER, events_between, handler, key_of, sent};
use crate::content::focus::phases;
use crate::content::names::name_of;

/// The number of events before and after a known message among which the rest of its phase is sought.
const NEAR_EVENTS: usize = 150;
/// With more senders, a band counts them.
const MAX_NAMED: usize = 4;

#[derive(Clone, Debug)]
pub(crate) struct Mesh {
    pub messages: Vec<MsgId>,
    /// The senders and the receivers.
    pub nodes: Set<NodeId>,
    pub words: String,
    /// The moment at which its first message is sent.
    pub begins: Key,
}

impl Mesh {
    /// The phase of `known`. `None` unless each sender reaches all other nodes that are up: a band would hide the loss.
    pub(super) fn around(session: &dyn Session, known: MsgId) -> Option<Mesh> {
        let trace = session.trace();
        let at = key_of(trace, trace.sender(known)?);
        let before = events_between(trace, Key::START, at).iter().rev().take(NEAR_EVENTS);
        let near = before.chain(events_between(trace, at, NEVER).iter().take(NEAR_EVENTS));
        let broadcasts =
            near.filter(|&&id| trace.sends(id).len() > 1).flat_map(|&id| sent(trace, id).take(MESSAGES));
        let phase = phases(session, broadcasts).into_iter().find(|it| it.messages.contains(&known))?;

        let records: Vec<_> = phase.messages.iter().filter_map(|&id| trace.message(id)).collect();
        let senders: Set<NodeId> = phase.messages.iter().map(|id| id.node).collect();
        let nodes: Set<NodeId> = records.iter().map(|it| it.to).chain(senders.iter().copied()).collect();
        let is_plain = records.iter().all(|it| {
            !it.by_hand
                && matches!(it.fate.kind, FateKind::Delivered | FateKind::ToCrashed | FateKind::InFlight)
        });
        // Nodes that begin by their own timers, or in different moves, are no phase.
        let mut causes = phase.messages.iter().filter_map(|&id| trace.sender(id));
        let is_one_wave = causes.all(|event| {
            trace.received_at(event).next().is_some()
                && end_of_move(trace, key_of(trace, event)) == end_of_move(trace, at)
        });
        let is_whole = records.len() >= senders.len() * (nodes.len() - 1);

        let names = Vec::from_iter(senders.iter().map(|&node| name_of(session.scenario(), node)));
        let who = match names.len() {
            count if count == nodes.len() => "each".to_owned(),
            ..=MAX_NAMED => names.join(", "),
            count => format!("{count} nodes"),
        };
        let words = format!("{}: from {who} to all", phase.label);
        let senders = phase.messages.iter().filter_map(|&id| trace.sender(id));
        let begins = senders.map(|event| key_of(trace, event)).fold(at, Key::min);
        (phase.is_mesh() && is_plain && is_one_wave && is_whole).then_some(Mesh {
            messages: phase.messages,
            nodes,
            words,
            begins,
        })
    }

    /// The moment of the band: the first arrival that `is_drawn`. It is never after the middle one of all, so that stragglers
    /// do not reorder the phases. `None` if no arrival lies in `spans`.
    pub(super) fn moment(
        &self,
        trace: &Trace,
        spans: &[Span],
        is_drawn: impl Fn(&Key) -> bool,
    ) -> Option<Key> {
        let handlers = self.messages.iter().filter_map(|&id| handler(trace, id, NEVER));
        let arrivals: Set<Key> = handlers.map(|event| key_of(trace, event)).collect();
        let mut shown = arrivals.iter().copied().filter(|&at| spans.iter().any(|span| span.has(at)));
        let middle = arrivals.iter().copied().nth(arrivals.len() / 2)?;
        Some(shown.clone().find(is_drawn).or(shown.next())?.min(middle))
    }
}
