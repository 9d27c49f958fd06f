//! A slide's words make a claim, and its figure is the evidence. This module removes the arrows that the claim does not
//! need, and reports those that the figure lacks. A *subject* is a mark in focus. Other marks are drawn faint.

use std::rc::Rc;

use lightcone_diagram::{Class, Geometry, Scene, Shape, Target, shapes};
use lightcone_sim::ids::{EventId, MsgId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::FateKind;

fn message_of(shape: &Shape) -> Option<MsgId> {
    if let Target::Message(id) | Target::Head(id) = shape.target? { Some(id) } else { None }
}

/// The messages whose arrows are drawn faint if `are_faint` is set, and otherwise those whose arrows are in focus.
fn arrows(scene: &Scene, are_faint: bool) -> Set<MsgId> {
    let wanted = shapes(scene).filter(|it| it.has(Class::Arrow) && it.has(Class::Aside) == are_faint);
    wanted.filter_map(message_of).collect()
}

fn label(run: &dyn Session, id: MsgId) -> Option<String> {
    run.message(id).map(|it| it.label).filter(|it| !it.is_empty())
}

/// All messages that the same event has sent with the same label.
fn broadcast(run: &dyn Session, id: MsgId) -> Vec<MsgId> {
    let sent = run.trace().sender(id).into_iter().flat_map(|event| run.trace().sends(event));
    sent.map(|seq| MsgId::new(id.node, seq)).filter(|&other| label(run, other) == label(run, id)).collect()
}

/// Removes the faint broadcasts of which no message is needed. Returns whether one of them had arrived.
///
/// A message is needed if it is a subject, leads to one, or is lost. With `keeps_arrived`, every delivered message is
/// needed too.
pub(super) fn drop_needless(run: &dyn Session, scene: &mut Scene, now: Key, keeps_arrived: bool) -> bool {
    let trace = run.trace();
    let strong = arrows(scene, false);
    let faint = arrows(scene, true);
    let labelled: Set<MsgId> =
        shapes(scene).filter(|it| it.has(Class::Label)).filter_map(message_of).collect();

    // Equal replies share one label.
    let is_under_way = |id: &&MsgId| trace.message(**id).is_some_and(|it| it.is_under_way(now.instant()));
    let labels_in_flight: Set<_> = labelled.iter().filter(is_under_way).map(|&id| label(run, id)).collect();

    let mut causes = Set::new();
    let subjects = shapes(scene).filter(|it| !it.has(Class::Aside)).filter_map(event_of);
    let mut open: Vec<EventId> = subjects.collect();
    while let Some(event) = open.pop() {
        let received = trace.received_at(event).filter(|id| faint.contains(id) && causes.insert(*id));
        open.extend(received.filter_map(|id| trace.sender(id)));
    }

    let is_needed = |id: &MsgId| {
        let Some(message) = trace.message(*id).filter(|_| !strong.contains(id)) else { return true };
        match message.fate_at(now.instant()) {
            // The partial arrow of a message in flight to a client would seem to point at the servers in between.
            FateKind::InFlight => {
                message.by_hand
                    || message.arrived <= now.at
                    || labels_in_flight.contains(&label(run, *id)) && !message.to.is_client()
            }
            FateKind::Delivered => keeps_arrived || causes.contains(id) || labelled.contains(id),
            _ => true,
        }
    };
    let is_needless = |&id: &MsgId| !id.is_copy() && !broadcast(run, id).iter().any(is_needed);
    let needless: Set<MsgId> = faint.iter().copied().filter(is_needless).collect();

    remove(run, scene, &needless);
    needless.iter().filter_map(|&id| trace.message(id)).any(|it| !it.is_under_way(now.instant()))
}

fn event_of(shape: &Shape) -> Option<EventId> {
    if let Target::Event(id) = shape.target? { Some(id) } else { None }
}

/// Removes messages with their labels, and the faint dots that then have no arrow.
fn remove(run: &dyn Session, scene: &mut Scene, messages: &Set<MsgId>) {
    let trace = run.trace();
    let is_removed = |shape: &Shape| message_of(shape).is_some_and(|id| messages.contains(&id));
    let is_bare = |event: EventId| {
        let sent = trace.sends(event).map(|seq| MsgId::new(event.node, seq));
        let mut own = trace.received_at(event).chain(sent).peekable();
        own.peek().is_some() && own.all(|id| messages.contains(&id))
    };

    let labels = shapes(scene).filter(|it| is_removed(it) && matches!(it.geometry, Geometry::Text { .. }));
    let keys: Set<String> = labels.map(|label| label.key.clone()).collect();
    for layer in &mut scene.layers {
        Rc::make_mut(&mut layer.shapes).retain(|shape| {
            let is_of_label =
                shape.key.split_once('~').is_some_and(|(key, _)| keys.iter().any(|it| it == key));
            let is_bare_dot = shape.has(Class::Aside) && event_of(shape).is_some_and(is_bare);
            !is_removed(shape) && !is_of_label && !is_bare_dot
        });
    }
}

/// A sentence for each message in focus whose label appears on no arrow, and for each broadcast in focus whose message
/// to a visible lane is not drawn.
pub(super) fn gaps(run: &dyn Session, scene: &Scene, hidden: &[NodeId]) -> Vec<String> {
    let label = |id| label(run, id);
    let labels: Set<String> =
        shapes(scene).filter(|it| it.has(Class::Label)).filter_map(message_of).filter_map(label).collect();
    let drawn: Set<MsgId> = shapes(scene).filter_map(message_of).collect();

    let mut gaps = Set::new();
    for id in arrows(scene, false) {
        let Some(label) = label(id) else { continue };
        if !labels.contains(&label) {
            gaps.insert(format!("the message “{label}” has a strong arrow, but no label"));
        }

        let missing = broadcast(run, id).into_iter().filter(|other| !id.is_copy() && !drawn.contains(other));
        if let Some(to) =
            missing.filter_map(|it| Some(run.trace().message(it)?.to)).find(|to| !hidden.contains(to))
        {
            gaps.insert(format!(
                "{}'s broadcast “{label}” is cut: its message to {to} is not drawn",
                id.node
            ));
        }
    }
    gaps.into_iter().collect()
}
