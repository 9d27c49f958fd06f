//! Decides where a scene tells each call, so that its text stands once: on its arrow, or else in a bar.

use lightcone_sim::Session;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::trace::OpRecord;

use crate::base::ink::Ink;
use crate::content::cast::{key_of, sent};
use crate::content::focus::Marks;
use crate::content::fold::Folds;

/// A picture with more calls than this is about load, and has bars for them all.
const MAX_TOLD_CALLS: usize = 24;

/// The further mark of a call whose text stands on its arrow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ToldCall {
    Nothing,
    /// The call's result, written at the event at which the call returns.
    Result(EventId),
    /// A bar with the word "waits".
    Wait,
}

impl Folds {
    /// Fills `told_calls` and `unlabelled` for a picture that ends at `end`.
    pub fn tell_calls(&mut self, session: &dyn Session, ink: Ink, end: Key) {
        let trace = session.trace();
        let Some(focus) = self.focus.as_ref().filter(|_| !ink.has(Ink::ALL)) else { return };
        let of_events = focus.events.iter().filter(|event| event.node.is_client()).filter_map(|event| {
            let calls = &trace.lane(event.node)?.ops;
            calls[..calls.partition_point(|call| call.invoked <= event.index)].last()
        });
        let mut calls: Vec<&OpRecord> = of_events.collect();
        calls.dedup_by_key(|call| call.id);
        if calls.len() > MAX_TOLD_CALLS {
            return;
        }

        for call in calls {
            let Some((request, answer)) = session.call_words(call.id) else { continue };
            let event = |index| EventId { node: call.id.client, index };
            let returned = call.returned.map(event).filter(|&id| key_of(trace, id) <= end);
            let label =
                |id: &MsgId| session.message(*id).filter(|_| focus.messages.contains(id)).map(|it| it.label);
            let requests: Vec<MsgId> = sent(trace, event(call.invoked)).collect();
            let replies: Vec<MsgId> = returned.into_iter().flat_map(|id| trace.received_at(id)).collect();

            let has = |messages: &[MsgId], words: &str| {
                messages.iter().filter_map(label).any(|it| it.contains(words))
            };
            // The arrow of a call that is a single request tells it well enough, in whatever words.
            let is_single =
                returned.is_some_and(|event| event.index == call.invoked + 1) && requests.len() == 1;
            let is_told = has(&requests, &request) || is_single && has(&requests, "") && has(&replies, "");
            if ink.has(Ink::BARS) || !is_told {
                self.unlabelled
                    .extend(requests.iter().copied().filter(|id| label(id).as_ref() == Some(&request)));
                self.unlabelled.extend(replies.iter().copied().filter(|id| label(id) == answer));
                continue;
            }

            // A call that returns at once, or a reply that only acknowledges, needs no result.
            let is_plain =
                call.returned == Some(call.invoked) || answer.as_deref() == Some("ok") && has(&replies, "");
            let is_said = is_plain || has(&replies, &answer.unwrap_or_default());
            let told = match returned {
                Some(event) if focus.events.contains(&event) && !is_said => ToldCall::Result(event),
                None if is_waiting(session, focus, call, end) => ToldCall::Wait,
                _ => ToldCall::Nothing,
            };
            self.told_calls.insert(call.id, told);
        }
    }
}

/// Whether an open call is a subject, and no message that the picture draws is still on its way.
fn is_waiting(session: &dyn Session, focus: &Marks, call: &OpRecord, end: Key) -> bool {
    let is_under_way = |&id: &MsgId| {
        session
            .trace()
            .message(id)
            .is_some_and(|it| it.is_under_way(end.instant()) && !it.is_held() && it.waits_from().is_none())
    };
    focus.ops.contains(&call.id) && !focus.messages.iter().any(is_under_way)
}
