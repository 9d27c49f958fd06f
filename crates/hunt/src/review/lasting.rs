//! Finds the damage that stands at the end of a run: a call or a node that is blocked, and replicas that stay apart.
//!
//! A call that waits may only wait for a timer. So an experiment lets the run go on, with its faults as they are, and damage
//! counts only if that does not mend it.

use std::cell::LazyCell;

use lightcone_sim::harm::Damage;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::Violation;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::call::CallStatus;
use lightcone_sim::protocol::{Rank, Weight};
use lightcone_sim::session::{Condition, PendingItem, Progress};
use lightcone_sim::story::Story;
use lightcone_sim::trace::{FateKind, OpRecord};
use lightcone_sim::validate::MAX_UNTIL;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario, Session, words};

use crate::service::GRACE;
use crate::{convergence, model_name};

/// The event limit of the experiment, which repeats the run.
const MAX_EVENTS: u64 = 30_000;

pub(super) fn damage(session: &dyn Session, until: Ns, entry: &ProtocolEntry) -> Option<Violation> {
    let (trace, end) = (session.trace(), Key::end_of(until));
    // A message that is held back may still arrive, and mend anything.
    let is_held = session
        .pending(end)
        .iter()
        .any(|it| it.due.is_none() && matches!(it.what, PendingItem::Message { .. }));
    if is_held || trace.order().len() as u64 > MAX_EVENTS {
        return None;
    }

    let later = LazyCell::new(|| {
        let until = (until + GRACE).min(MAX_UNTIL);
        let mut run = (entry.start)(Scenario { until, ..session.scenario().clone() }).ok()?;
        (run.run_until(until, MAX_EVENTS) == Progress::Done).then_some(run)
    });
    let later = || later.as_deref();
    let in_state = |run: &dyn Session, now| (entry.info.lasting_damage)(run, now).or_else(|| apart(run, now));
    let lasts = |found: &Violation| {
        let again = later().and_then(|run| in_state(run, Key::end_of(run.trace().reached())));
        again.is_some_and(|again| again.text == found.text)
    };
    // Without a fault, whoever waits only waits for a client, such as the holder of a lock.
    let blocked = || blocked_servers(session, end, &later).or_else(|| blocked_call(session, end, &later));
    let found = (in_state(session, end).filter(lasts)).or_else(|| has_fault(session).then(blocked)?)?;

    // The mark must not give away the answer to a question before the last move.
    let last_event = trace.event(trace.last_event(end)?)?.key;
    Some(Violation {
        since: trace.moves_until(end).last().map_or(last_event, |it| Key::end_of(it.end).min(end)),
        ..found
    })
}

fn has_fault(session: &dyn Session) -> bool {
    let is_lost = |kind| matches!(kind, FateKind::Dropped | FateKind::Cut | FateKind::ToCrashed);
    let stops_a_node = |action: &Action| {
        matches!(action, Action::Crash { .. } | Action::Amnesia { .. } | Action::Pause { .. })
    };
    session.scenario().script.iter().any(|entry| stops_a_node(&entry.action))
        || session.trace().messages().any(|(_, message)| is_lost(message.fate.kind))
}

type Later<'a> = dyn Fn() -> Option<&'a dyn Session> + 'a;

fn blocked_call<'a>(session: &dyn Session, end: Key, later: &Later<'a>) -> Option<Violation> {
    let trace = session.trace();
    let story = LazyCell::new(|| Story::of(trace));
    let begun =
        |call: &OpRecord| trace.event(EventId { node: call.id.client, index: call.invoked }).map(|it| it.key);
    let has_forgotten = |call: &OpRecord| {
        let mut statuses = trace.lane(call.id.client).into_iter().flat_map(|lane| &lane.statuses);
        statuses.any(|(index, status)| *index > call.invoked && status.is_none())
    };
    // A client that is paused, or whose time-out the script has suppressed, might yet help itself.
    let is_held_up = |client: NodeId| {
        let is_suppressed =
            |action: &Action| matches!(action, Action::Suppress { timer } if timer.node == client);
        session.node(client, end).is_some_and(|it| it.condition == Condition::Paused)
            || session.scenario().script.iter().any(|entry| is_suppressed(&entry.action))
    };
    // The servers may finish a call's work without its client, as a new coordinator does.
    let is_stuck = |call: &OpRecord| {
        let Some(stall) = story.result_of(call.id).filter(|&at| at <= end) else {
            return !trace.moves().is_empty();
        };
        let next_call = trace.ops().filter_map(begun).filter(|&at| at > stall).min().unwrap_or(end);
        !story
            .episodes(next_call)
            .iter()
            .any(|it| it.first() > stall && it.rank() >= Rank::Step && !it.is_stall())
    };
    let is_unanswered =
        |id| later().and_then(|run| run.typed_call(id)).is_some_and(|it| it.status() == CallStatus::Unknown);
    let call = trace.ops().find(|call| {
        call.returned.is_none()
            && !has_forgotten(call)
            && !is_held_up(call.id.client)
            && is_stuck(call)
            && is_unanswered(call.id)
    })?;

    let (client, (request, _)) = (call.id.client, session.call_words(call.id)?);
    let text = format!("{client}'s “{request}” is blocked: even {GRACE} more bring no answer.");
    Some(Damage::Blocked.at(session, EventId { node: client, index: call.invoked }, text))
}

/// The servers that are in a role of waiting, and whose status never changes again.
fn blocked_servers<'a>(session: &dyn Session, end: Key, later: &Later<'a>) -> Option<Violation> {
    let trace = session.trace();
    let role = |run: &dyn Session, node| {
        run.trace().status(node, Key::end_of(run.trace().reached())).map(|it| it.role)
    };
    // Some protocols draw a controller's lane dashed from its start.
    let has_changed = |node| {
        trace.lane(node).is_some_and(|lane| {
            lane.statuses.iter().filter_map(|it| it.1).any(|it| it.weight != Weight::Dashed)
        })
    };
    let waits = |&node: &NodeId| {
        !node.is_client()
            && has_changed(node)
            && trace.status(node, end).is_some_and(|it| it.weight == Weight::Dashed)
    };
    let stays = |node: &NodeId| later().is_some_and(|run| role(run, *node) == role(session, *node));
    let blocked: Vec<NodeId> = trace.nodes().iter().filter(waits).filter(stays).collect();

    let &node = blocked.last()?;
    let (verb, object) = if blocked.len() == 1 { ("is", "it") } else { ("are", "them") };
    let text = format!(
        "{} {verb} blocked: even {GRACE} more bring {object} no further.",
        words::list(&blocked, session.scenario())
    );
    Some(Damage::Blocked.at(session, EventId { node, index: trace.node_count_until(node, end) }, text))
}

/// Servers that differ in a field on which the protocol lets them converge.
fn apart(session: &dyn Session, now: Key) -> Option<Violation> {
    let promises = session.simulation().promises()?;
    let field = promises.list.iter().find_map(|one| model_name::converging_field(one.guarantee))?;
    let (one, value, other) = convergence::difference(session, field, now.at)?;
    let event = EventId { node: other, index: session.trace().node_count_until(other, now) };
    Some(Damage::Apart.at(
        session,
        event,
        format!("{one} and {other} stay apart: {one} has the {field} “{value}”, but {other} does not."),
    ))
}
