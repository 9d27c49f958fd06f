//! Decides which events are *routine*, so that a reader who steps through a run message by message can skip heartbeats
//! and futile retries.

use super::Story;
use super::cut::change_at;
use crate::Session;
use crate::ids::{EventId, MsgId};
use crate::order::Key;
use crate::trace::{Cause, FateKind};

/// To recognise a retry, a message is compared with this many of its sender's earlier messages.
const RETRY_LOOKBACK_MESSAGES: u32 = 32;

impl Story {
    /// Whether an event is routine: it has no outcome, changes no role, and handles and sends only routine messages or
    /// futile retries. If the user's move asked for a heartbeat, its wave is not routine: the user wants to see it.
    pub fn is_routine(&self, session: &dyn Session, id: EventId) -> bool {
        let trace = session.trace();
        let is_move = |first: &EventId| {
            trace.event(*first).is_some_and(|event| {
                trace.moves().iter().any(|it| !it.is_wait && (it.start()..=it.acted()).contains(&event.key))
            })
        };
        self.changes_nothing(session, id)
            && !self.origin(id).filter(is_move).is_some_and(|first| self.changes_nothing(session, first))
    }

    fn changes_nothing(&self, session: &dyn Session, id: EventId) -> bool {
        let trace = session.trace();
        let Some((lane, event)) = trace.lane(id.node).zip(trace.event(id)) else { return false };
        if change_at(lane, id.index).is_some() || !self.outcomes_at(event.key).is_empty() {
            return false;
        }

        let has_routine_cause = match event.cause {
            Cause::Message(message) => {
                trace.message(message).is_some_and(|it| !it.by_hand)
                    && session.message(message).is_some_and(|it| it.routine)
            }
            Cause::Timer(_) => !trace.sends(id).is_empty(),
            _ => false,
        };
        has_routine_cause && trace.sends(id).all(|seq| says_nothing_new(session, MsgId::new(id.node, seq)))
    }

    /// The next moment after `now` that has an outcome or an event that is not routine. `None` if the run, as far as it
    /// is computed, has none.
    pub fn step(&self, session: &dyn Session, now: Key) -> Option<Key> {
        let trace = session.trace();
        let outcome = self.outcomes.get(self.outcomes.partition_point(|it| it.at <= now)).map(|it| it.at);
        let steps = std::iter::successors(trace.step(now), |&at| trace.step(at));
        let mut before = steps.take_while(|&at| outcome.is_none_or(|outcome| at < outcome));
        before.find(|&at| self.is_news_at(session, at)).or(outcome)
    }

    /// The inverse of [`Story::step`].
    pub fn step_back(&self, session: &dyn Session, now: Key) -> Option<Key> {
        let trace = session.trace();
        let outcome = self.outcomes[..self.outcomes.partition_point(|it| it.at < now)].last().map(|it| it.at);
        let last = trace.step(trace.step_back(now)?);
        let steps = std::iter::successors(last, |&at| trace.step_back(at)).filter(|&at| at < now);
        steps.take_while(|&at| Some(at) > outcome).find(|&at| self.is_news_at(session, at)).or(outcome)
    }

    fn is_news_at(&self, session: &dyn Session, at: Key) -> bool {
        session.trace().last_event(at).is_none_or(|id| !self.is_routine(session, id))
    }
}

/// Whether a message is routine or a futile retry. A retry is futile if an earlier message with the same label and
/// receiver hit a cut link or a crashed node, and no later message to that receiver has been delivered. In a trace that
/// shows only one node's view, it is enough that the earlier message is not known to have arrived.
fn says_nothing_new(session: &dyn Session, id: MsgId) -> bool {
    let trace = session.trace();
    let Some((record, content)) = trace.message(id).zip(session.message(id)) else { return false };
    if content.routine {
        return true;
    }

    let earlier =
        (id.seq.saturating_sub(RETRY_LOOKBACK_MESSAGES)..id.seq).rev().map(|seq| MsgId { seq, ..id });
    let on_link = earlier.filter_map(|id| Some((id, trace.message(id).filter(|it| it.to == record.to)?)));
    on_link.take_while(|(_, it)| it.fate_at(record.sent) != FateKind::Delivered).any(|(id, earlier)| {
        let is_in_fog = trace.viewer().is_some() && earlier.is_held();
        (is_in_fog || matches!(earlier.fate_at(record.sent), FateKind::Cut | FateKind::ToCrashed))
            && session.message(id).is_some_and(|earlier| earlier.label == content.label)
    })
}
