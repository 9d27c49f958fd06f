//! A slide's words make a claim, and its figure is the evidence. This module reports the arrows and labels that the
//! figure lacks.

use lightcone_diagram::{Class, Geometry, Scene, Shape, Target, shapes};
use lightcone_sim::ids::MsgId;
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, Session};

fn message_of(shape: &Shape) -> Option<MsgId> {
    if let Target::Message(id) | Target::Head(id) = shape.target? { Some(id) } else { None }
}

/// The messages whose arrows are in focus.
fn subjects(scene: &Scene) -> Set<MsgId> {
    let is_subject = |shape: &&Shape| {
        shape.has(Class::Arrow)
            && !shape.has(Class::Aside)
            && shape.has_any(&[Class::InFocus, Class::InStory])
    };
    shapes(scene).filter(is_subject).filter_map(message_of).collect()
}

fn label(run: &dyn Session, id: MsgId) -> Option<String> {
    run.message(id).map(|it| it.label).filter(|it| !it.is_empty())
}

/// All messages that the same event has sent with the same label.
fn broadcast(run: &dyn Session, id: MsgId) -> Vec<MsgId> {
    let sent = run.trace().sender(id).into_iter().flat_map(|event| run.trace().sends(event));
    sent.map(|seq| MsgId::new(id.node, seq)).filter(|&other| label(run, other) == label(run, id)).collect()
}

/// The words in the calls' bars. A request and its reply need no label that repeats them.
fn words_of_bars(scene: &Scene) -> String {
    let texts = shapes(scene).filter_map(|shape| match (&shape.geometry, shape.target) {
        (Geometry::Text { content, .. }, Some(Target::Op(_))) => Some(content.as_str()),
        _ => None,
    });
    texts.collect::<Vec<_>>().join(" ")
}

/// A sentence for each message in focus whose label appears on no arrow or bar, and for each broadcast in focus whose message
/// to a visible lane is not drawn.
pub(super) fn gaps(run: &dyn Session, scene: &Scene, hidden: &[NodeId]) -> Vec<String> {
    let label = |id| label(run, id);
    let labels: Set<String> =
        shapes(scene).filter(|it| it.has(Class::Label)).filter_map(message_of).filter_map(label).collect();
    let drawn: Set<MsgId> = shapes(scene).filter_map(message_of).collect();
    let bars = words_of_bars(scene);

    let mut gaps = Set::new();
    for id in subjects(scene) {
        let Some(label) = label(id) else { continue };
        let is_of_call = id.node.is_client() || run.trace().message(id).is_some_and(|it| it.to.is_client());
        if !(labels.contains(&label) || is_of_call && bars.contains(&label)) {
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
