//! Finds the *beats* of a run: the moments at which the player's *Next* button stops.
//!
//! Besides stopping at outcomes and faults, *Next* advances through a scripted call one *phase* at a time, so that the
//! user can inject a fault between two phases. A phase is the set of steps that are the same number of message hops
//! away from the call. In 2PC, the coordinator's sending of prepare is one phase, the participants' votes are the next,
//! and the coordinator's handling of those votes is the third.

use std::iter::successors;

use super::Story;
use super::cut::change_at;
use crate::Session;
use crate::ids::{EventId, MsgId, OpId, OpSource};
use crate::order::Key;
use crate::sorted;
use crate::trace::{Cause, EventKind, OpRecord, Trace};

/// A call has at most this many phases. The limit is needed because a wave may never end, as with a circling token.
const MAX_HOPS: usize = 12;

/// The search for the final beat looks at this many events after the last of the other beats.
const MAX_CONSEQUENCES: usize = 200;

impl Story {
    /// The moments at which *Next* stops, in order: the [main beats](Story::main_beats), the phases of scripted calls,
    /// and a final beat that lets the messages in flight arrive. Links that are cut or healed at the same instant share
    /// one beat. A run without outcomes also has its [plain beats](Trace::plain_beats).
    ///
    /// This list may differ between releases, so a saved position must count the main beats instead.
    pub fn beats(&self, session: &dyn Session) -> Vec<Key> {
        let trace = session.trace();
        if trace.has_moves() {
            return self.beats_of_moves(session);
        }

        let is_of_links =
            |id| trace.event(id).is_some_and(|event| matches!(event.kind, EventKind::Cut | EventKind::Heal));
        let changes: Vec<Key> =
            self.faults.iter().filter(|&&(_, id)| is_of_links(id)).map(|&(at, _)| at).collect();
        let is_superseded = |at: Key| {
            let next = changes.binary_search(&at).ok().and_then(|index| changes.get(index + 1));
            next.is_some_and(|next| next.instant() == at.instant()) && self.outcomes_at(at).is_empty()
        };

        let mut beats = self.main_beats();
        beats.retain(|&at| !is_superseded(at));
        for call in trace.ops().filter(|call| matches!(call.id.source, OpSource::Entry(_))) {
            beats.extend(self.phases(trace, call));
            beats.extend(self.last_retry(trace, call));
        }

        // A server's timeout may decide a call, as when a 2PC coordinator gives up on a vote. The timeout starts its
        // own wave, so no phase of the call covers it, and it needs its own beat.
        for episode in self.episodes(Key::end_of(trace.reached())) {
            let is_scripted = episode.calls().any(|call| matches!(call.source, OpSource::Entry(_)));
            beats.extend((is_scripted && self.call_at(episode.event()).is_none()).then(|| episode.lead().at));
        }

        sorted::sort(&mut beats);
        beats.dedup();
        let last = beats.last().copied();
        beats.extend(
            last.and_then(|last| rest(session, last).or_else(|| self.last_consequence(session, last))),
        );

        if self.is_empty() {
            beats.extend(trace.plain_beats());
            sorted::sort(&mut beats);
            beats.dedup();
        }
        beats
    }

    /// The end of a call's first phase. If the client sends one request, this is when the server has handled it. If the
    /// client sends several, this is when it has sent them. `None` if the only request never arrives.
    pub fn opening_of(&self, trace: &Trace, call: OpId) -> Option<Key> {
        self.phases(trace, trace.ops().find(|it| it.id == call)?).first().copied()
    }

    /// The timeout at which the client began the attempt that was answered. `None` if the call has no answer, or its
    /// first attempt was answered.
    fn last_retry(&self, trace: &Trace, call: &OpRecord) -> Option<Key> {
        let answer = EventId { node: call.id.client, index: call.returned? };
        let attempt = &self.waves[self.waves.id_of(answer)?];
        Some(trace.event(attempt.earlier.and(Some(attempt.first))?)?.key)
    }

    /// The final beat: the last step after `now` that is not routine and belongs to a wave which had begun by `now`.
    /// `None` if all such steps only receive late replies and send nothing, or if the last is still part of the set-up.
    fn last_consequence(&self, session: &dyn Session, now: Key) -> Option<Key> {
        let trace = session.trace();
        let was_under_way = |id| {
            let first = self.waves.id_of(id).and_then(|wave| trace.event(self.waves[wave].first));
            first.is_some_and(|first| first.key <= now)
        };

        let later = trace.order()[trace.count_until(now)..].iter().take(MAX_CONSEQUENCES).copied();
        let steps: Vec<EventId> =
            later.filter(|&id| was_under_way(id) && !self.is_routine(session, id)).collect();
        let last = steps.last().filter(|_| steps.iter().any(|&id| is_news(trace, id)))?;
        Some(trace.event(*last)?.key).filter(|&at| Some(at) > self.end_of_setup(trace))
    }

    /// The ends of a call's phases, in order.
    fn phases(&self, trace: &Trace, call: &OpRecord) -> Vec<Key> {
        let invoked = EventId { node: call.id.client, index: call.invoked };
        let phases = successors(Some(vec![invoked]), |steps| {
            let next = steps.iter().flat_map(|&step| handling_events(trace, step));
            Some(next.filter(|&step| self.are_of_one_wave(invoked, step)).collect())
        });
        let has_one_request = trace.sends(invoked).len() <= 1;

        let mut ends = Vec::new();
        for steps in phases.skip(usize::from(has_one_request)).take(MAX_HOPS) {
            if let Some(end) = self.end_of_phase(trace, &steps) {
                // A slow node may finish an earlier phase after a quorum has already finished this one. Drop the end of
                // that earlier phase, so that the phases stay in order.
                ends.retain(|&earlier| earlier < end);
                ends.push(end);
            }
        }
        ends
    }

    /// The moment at which a phase ends. If its steps have outcomes, this is the last outcome, or a later change of
    /// role in the phase. Otherwise it is the last step that does more than silently receive a reply.
    fn end_of_phase(&self, trace: &Trace, steps: &[EventId]) -> Option<Key> {
        let key = |&step: &EventId| Some(trace.event(step)?.key);
        let outcome = steps.iter().filter_map(key).filter(|&at| !self.outcomes_at(at).is_empty()).max();
        let changes_role =
            |step: &&EventId| trace.lane(step.node).is_some_and(|it| change_at(it, step.index).is_some());
        let settled = outcome.map(|at| steps.iter().filter(changes_role).filter_map(key).fold(at, Key::max));
        settled.or_else(|| steps.iter().filter(|&&step| is_news(trace, step)).filter_map(key).max())
    }
}

/// The run's last event, if a timer fires after `now` and the run soon comes to rest, with no timer left. A queue may
/// still have to hand on its last message, for example.
fn rest(session: &dyn Session, now: Key) -> Option<Key> {
    let trace = session.trace();
    let later = Some(&trace.order()[trace.count_until(now)..]).filter(|it| it.len() <= MAX_CONSEQUENCES)?;
    let hands_on = |&id: &EventId| {
        trace.event(id).is_some_and(|it| it.kind == EventKind::Timer) && !trace.sends(id).is_empty()
    };
    let is_at_rest = later.iter().any(hands_on) && session.pending(Key::end_of(trace.reached())).is_empty();
    is_at_rest.then_some(trace.event(*later.last()?)?.key)
}

/// The events that handle the messages which `step` sends, including the events in which those handlers continue after
/// a write to a slow disk.
fn handling_events(trace: &Trace, step: EventId) -> impl Iterator<Item = EventId> {
    let arrivals = trace.sends(step).filter_map(move |seq| {
        let id = MsgId::new(step.node, seq);
        let message = trace.message(id).filter(|message| message.fate.event > 0)?;
        let arrival = EventId { node: message.to, index: message.fate.event };
        (trace.event(arrival)?.cause == Cause::Message(id)).then_some(arrival)
    });
    arrivals.flat_map(|arrival| successors(Some(arrival), |&event| end_of_write(trace, event)))
}

fn end_of_write(trace: &Trace, start: EventId) -> Option<EventId> {
    let lane = trace.lane(start.node).filter(|_| trace.begins_write(start))?;
    let mut later = (start.index + 1..).zip(lane.events.get(start.index as usize..)?);
    let (index, _) = later.find(|(_, event)| matches!(event.cause, Cause::Write(_)))?;
    Some(EventId { index, ..start }).filter(|&end| trace.cause(end) == Some(start))
}

fn is_news(trace: &Trace, step: EventId) -> bool {
    !trace.sends(step).is_empty() || !handles_reply(trace, step)
}

/// Whether the message that the step handles is a reply, that is, was caused by a message from the step's own node.
fn handles_reply(trace: &Trace, step: EventId) -> bool {
    let causes = successors(Some(step), |&event| trace.cause(event));
    let mut messages = causes.filter_map(|event| trace.received_at(event).next());
    messages.nth(1).is_some_and(|request| request.node == step.node)
}
