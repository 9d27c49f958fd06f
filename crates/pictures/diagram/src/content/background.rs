//! Removes what a scene is not about. A few other messages stay, as the *context* of its subjects.

use lightcone_sim::Session;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{FateKind, Instant, Trace};

use crate::base::view::View;
use crate::content::cast::{MESSAGES, NEVER, handler, sent};
use crate::content::flights::ending;
use crate::content::focus::{Marks, Phase, phases};
use crate::content::fold::Folds;

/// Folds the marks in sight that are neither subjects nor their context. `is_in_sight` takes a span of time.
pub(crate) fn remove_background(
    session: &dyn Session,
    view: &View,
    folds: &mut Folds,
    is_in_sight: &dyn Fn(Instant, Instant) -> bool,
) {
    let trace = session.trace();
    let Some(mut focus) = folds.focus.take() else { return };
    let is_shown = |id: MsgId| {
        let summary = trace.nodes().index(id.node).and_then(|lane| folds.summary(lane, id));
        summary.is_some_and(|it| !it.folded) && !focus.messages.contains(&id)
    };
    let context: Set<MsgId> = context(session, view, &focus).filter(|&id| is_shown(id)).collect();
    let ends = context.iter().flat_map(|&id| [trace.sender(id), handler(trace, id, NEVER)]).flatten();
    focus.context_events = ends.chain(view.unfolded.iter().copied()).collect();
    focus.context = context;
    focus.side_phases = side_phases(session, &focus);

    for (lane, (node, line)) in trace.lanes().enumerate() {
        for ((record, seq), summary) in line.messages.iter().zip(1..).zip(&mut folds.messages[lane]) {
            let id = MsgId::new(node, seq);
            let is_kept = focus.messages.contains(&id) || focus.context.contains(&id);
            if !summary.folded && !is_kept && is_in_sight(record.sent, ending(record).0) {
                summary.folded = true;
                folds.has_left_out |= !summary.routine;
            }
        }
        for ((event, index), quiet) in line.events.iter().zip(1..).zip(&mut folds.quiet[lane]) {
            let id = EventId { node, index };
            if focus.context_events.contains(&id) {
                *quiet = false;
            } else if !*quiet && event.kind.is_activation() && !focus.events.contains(&id) {
                *quiet = is_in_sight(event.key.instant(), event.key.instant());
            }
        }
    }
    folds.stretches.retain(|stretch| !is_in_sight(stretch.from, stretch.to));
    folds.focus = Some(focus);
}

/// The messages that stay beside the subjects.
fn context(session: &dyn Session, view: &View, focus: &Marks) -> impl Iterator<Item = MsgId> {
    let trace = session.trace();
    let is_small = focus.messages.len() <= MESSAGES;
    let subjects = || focus.messages.iter().copied().filter(|_| is_small);
    let meshes: Set<MsgId> = focus
        .phases
        .iter()
        .filter(|phase| phase.is_mesh())
        .flat_map(|phase| phase.messages.clone())
        .collect();

    let mut all: Vec<MsgId> = subjects().flat_map(|id| broadcast(session, id)).collect();
    let requests = all.clone().into_iter().filter(|id| !meshes.contains(id));
    all.extend(requests.flat_map(|request| counted_replies(trace, focus, request)));

    // An event that is a subject by itself, such as an outcome, needs the message that it handled.
    let messages = |event| trace.received_at(event).chain(sent(trace, event));
    let lone = focus.events.iter().filter(|&&event| messages(event).all(|id| !focus.messages.contains(&id)));
    all.extend(lone.flat_map(|&event| trace.received_at(event)));

    // The messages between the events that a text or an answer names.
    let is_named = |event: Option<EventId>| event.is_none_or(|it| view.unfolded.contains(&it));
    all.extend(
        view.unfolded
            .iter()
            .flat_map(|&event| sent(trace, event))
            .filter(|&id| is_named(handler(trace, id, NEVER)))
            .flat_map(|id| broadcast(session, id)),
    );
    all.into_iter()
}

/// The replies to `request` that its sender counts toward an outcome in focus.
fn counted_replies(trace: &Trace, focus: &Marks, request: MsgId) -> Vec<MsgId> {
    let Some((asked, lane)) = handler(trace, request, NEVER).zip(trace.lane(request.node)) else {
        return Vec::new();
    };
    let is_counted = |reply: &MsgId| {
        let Some(event) = handler(trace, *reply, NEVER).filter(|it| it.node == request.node) else {
            return false;
        };
        let later = &lane.headlines[lane.headlines.partition_point(|it| it.event < event.index)..];
        let own = later.iter().take_while(|it| it.event == event.index);
        own.filter_map(|count| {
            later.iter().take(MESSAGES).find(|it| it.topic == count.topic && it.rank.is_some())
        })
        .any(|outcome| focus.events.contains(&EventId { index: outcome.event, ..event }))
    };
    sent(trace, asked).filter(is_counted).collect()
}

/// All messages that the sender of `id` has sent in the same step with the same label.
pub(crate) fn broadcast(session: &dyn Session, id: MsgId) -> impl Iterator<Item = MsgId> {
    let trace = session.trace();
    let kind = move |id| session.message(id).map(|it| (it.kind, it.label));
    let all: Vec<MsgId> =
        trace.sender(id).into_iter().flat_map(|event| sent(trace, event).take(MESSAGES)).collect();
    let own = (all.len() > 1).then(|| kind(id));
    all.into_iter().filter(move |&other| other == id || own.as_ref().is_some_and(|own| *own == kind(other)))
}

/// The groups of a focus's context that need a label of their own. A lost message always does.
pub(crate) fn side_phases(session: &dyn Session, focus: &Marks) -> Vec<Phase> {
    let is_lost = |id| {
        session
            .trace()
            .message(id)
            .is_some_and(|it| matches!(it.fate.kind, FateKind::Dropped | FateKind::Cut))
    };
    let is_labelled =
        |&id: &MsgId| !is_lost(id) && broadcast(session, id).any(|other| focus.messages.contains(&other));
    let mut phases = phases(session, focus.context.iter().copied().filter(|id| !is_labelled(id)));
    phases.retain(|phase| !phase.label.is_empty());
    phases
}
