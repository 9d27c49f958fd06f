//! Retargets script entries after an edit.
//!
//! Entries name messages, timers and events by number, and an edit renumbers all later ones. So the shrinker describes
//! each target, such as "a Prepare to B", and looks for the nearest match in the edited run.

use lightcone_sim::ids::{EntryId, EventId, MsgId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Target;
use lightcone_sim::session::PendingItem;
use lightcone_sim::trace::{Cause, EventKind};
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

use super::nodes;
use crate::script;
use crate::trial::Trial;

/// The number of messages or events on each side of a target's old time that are searched for its match.
const MATCH_SEARCH_RADIUS: usize = 24;

/// A fault's script entries, and a description of their original target.
pub(super) struct Aim {
    entries: Vec<EntryId>,
    was: Description,
    /// The time from the earliest possible start of the fault to its first entry.
    lag: Ns,
}

#[derive(PartialEq)]
enum Description {
    /// The message's receiver and kind.
    Message(NodeId, &'static str),
    /// The timer's description.
    Timer(String),
    /// The event's kind, and the kind of the message that it handles.
    Event(EventKind, Option<&'static str>),
    /// A message to a removed node.
    Gone,
}

/// The node whose lane, message or timer an entry names.
pub(super) fn node_of(action: &mut Action) -> Option<&mut NodeId> {
    match action {
        Action::Crash { node }
        | Action::Amnesia { node }
        | Action::Recover { node }
        | Action::Pause { node, .. }
        | Action::Resume { node }
        | Action::Slow { node, .. }
        | Action::SlowDisk { node, .. }
        | Action::Clock { node, .. } => Some(node),
        action => number_of(action).map(|(node, _)| node),
    }
}

/// The node and number of the message, timer or event that an entry names.
fn number_of(action: &mut Action) -> Option<(&mut NodeId, &mut u32)> {
    match action {
        Action::Drop { message }
        | Action::Deliver { message }
        | Action::Duplicate { message }
        | Action::Hold { message }
        | Action::Release { message }
        | Action::Rewrite { message, .. } => Some((&mut message.node, &mut message.seq)),
        Action::Fire { timer } | Action::Suppress { timer } => Some((&mut timer.node, &mut timer.seq)),
        Action::CrashInside { event, .. } => Some((&mut event.node, &mut event.index)),
        _ => None,
    }
}

fn describe(session: &dyn Session, target: Target) -> Option<Description> {
    let trace = session.trace();
    Some(match target {
        Target::Message(id) | Target::Copy(id) => {
            Description::Message(trace.message(id.original())?.to, session.message_kind(id.original())?)
        }
        Target::Timer(id) => Description::Timer(session.simulation().timer(id)?),
        Target::Activation(id) => {
            let event = trace.event(id)?;
            let kind =
                if let Cause::Message(message) = event.cause { session.message_kind(message) } else { None };
            Description::Event(event.kind, kind)
        }
        _ => return None,
    })
}

/// Describes the original targets of the faults that remain in `edited`, which lacks the nodes `gone`.
pub(super) fn aims(before: &Trial, edited: &Scenario, gone: &[NodeId]) -> Vec<Aim> {
    let aim = |fault: script::Fault<'_>| {
        let old = before.scenario.script.iter().find(|entry| entry.id == fault[0].id)?;
        let mut was = describe(&*before.session, old.action.target())?;
        if let Description::Message(to, _) = &mut was
            && !nodes::rename(to, gone)
        {
            was = Description::Gone;
        }

        let message = script::message_of(old).and_then(|id| before.session.trace().message(id));
        let in_flight = message.filter(|message| old.at < message.natural.0);
        let lag = in_flight.map_or(Ns::ZERO, |message| old.at.since(message.sent.0 + Ns(1)));
        Some(Aim { entries: script::ids(&fault), was, lag })
    };
    script::faults(edited).into_iter().filter_map(aim).collect()
}

/// Retargets each fault to its nearest match in a run. A retargeted fault changes the run after it, so the later faults
/// may miss their targets again.
pub(super) fn aim_again(mut scenario: Scenario, session: &dyn Session, aims: &[Aim]) -> Scenario {
    for Aim { entries, was, lag } in aims {
        if *was == Description::Gone {
            scenario.script.retain(|entry| !entries.contains(&entry.id));
        }
        let Some(first) = scenario.script.iter().find(|entry| entry.id == entries[0]) else { continue };
        let at = first.at;
        let Some((number, now)) = nearest(session, &first.action, at.since(*lag), was) else { continue };

        for entry in scenario.script.iter_mut().filter(|entry| entries.contains(&entry.id)) {
            // The fault's start moves with its target. Its end keeps its time if possible.
            let beginning = now + *lag + entry.at.since(at).min(Ns(2));
            entry.at = if entry.at.since(at) < Ns(2) { beginning } else { entry.at.max(beginning) };
            if let Some((_, old)) = number_of(&mut entry.action) {
                *old = number;
            }
        }
    }
    scenario
}

/// Finds the target nearest to `at` that matches `was`. Returns its number, and the time for an entry aimed at it.
fn nearest(session: &dyn Session, action: &Action, at: Ns, was: &Description) -> Option<(u32, Ns)> {
    let trace = session.trace();
    let around = |position: usize| {
        (position.saturating_sub(MATCH_SEARCH_RADIUS) + 1..=position + MATCH_SEARCH_RADIUS)
            .map(|number| number as u32)
    };
    let mut candidates: Vec<(u32, Ns, Target)> = match action.target() {
        Target::Message(MsgId { node, .. }) | Target::Copy(MsgId { node, .. }) => {
            let position = trace.lane(node)?.messages.partition_point(|message| message.sent.0 < at);
            let sent = |seq| {
                Some((
                    seq,
                    trace.message(MsgId::new(node, seq))?.sent.0 + Ns(1),
                    Target::Message(MsgId::new(node, seq)),
                ))
            };
            around(position).filter_map(sent).collect()
        }
        Target::Activation(EventId { node, .. }) => {
            let position = trace.lane(node)?.events.partition_point(|event| event.at() < at);
            let event = |index| {
                Some((
                    index,
                    trace.event(EventId { node, index })?.at(),
                    Target::Activation(EventId { node, index }),
                ))
            };
            around(position).filter_map(event).collect()
        }
        Target::Timer(TimerId { node, .. }) if matches!(action, Action::Suppress { .. }) => {
            let timers = trace.lane(node)?.timers.iter().zip(1..);
            let ran_out = timers.filter(|(timer, _)| {
                trace
                    .event(EventId { node, index: timer.over })
                    .is_none_or(|over| over.at() >= timer.natural.0)
            });
            ran_out.map(|(timer, seq)| (seq, timer.natural.0, Target::Timer(TimerId { node, seq }))).collect()
        }
        Target::Timer(TimerId { node, .. }) => {
            let pending = session.pending(Key::end_of(at.since(Ns(1)))).into_iter();
            let timer = |what| match what {
                PendingItem::Timer(timer) if timer.node == node => {
                    Some((timer.seq, at, Target::Timer(timer)))
                }
                _ => None,
            };
            pending.filter_map(|pending| timer(pending.what)).collect()
        }
        _ => return None,
    };
    candidates.sort_by_key(|&(_, then, _)| then.0.abs_diff(at.0));
    let found =
        candidates.into_iter().find(|(_, _, target)| describe(session, target.clone()).as_ref() == Some(was));
    found.map(|(number, then, _)| (number, then))
}
