//! Measures and removes the parts of a figure that distract a class.

use std::rc::Rc;

use lightcone_diagram::{Class, Geometry, Scene, Shape, Target, shapes};
use lightcone_sim::ids::OpId;
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;

/// The maximum length of a call that a slide prints both on its bar and at the end of its lane, in characters.
const SHORT_CALL: usize = 20;

/// The total length of the lines that tie labels to their marks, in px.
pub(super) fn leaders_px(scene: &Scene) -> f64 {
    let length = |shape: &Shape| match shape.geometry {
        Geometry::Line { x1, y1, x2, y2 } => ((x2 - x1) * (x2 - x1) + (y2 - y1) * (y2 - y1)).sqrt(),
        _ => 0.0,
    };
    shapes(scene).filter(|shape| shape.has(Class::Leader)).map(length).sum()
}

/// Removes a long call from the state at the end of its lane, if the label on the call's bar already shows its whole
/// text at `now`.
pub(super) fn drop_repeated_calls(run: &dyn Session, scene: &mut Scene, now: Key) {
    let Some((tail, _)) = scene.tail() else { return };
    let mut kept = Vec::new();
    // Each cell ends with a `state-cell` box, whose target identifies the call that the preceding shapes show.
    for cell in tail.shapes.split_inclusive(|shape| shape.has(Class::StateCell)) {
        let target = cell.last().and_then(|shape| shape.target);
        let is_repeat = matches!(target, Some(Target::Op(call)) if is_long_label(run, scene, call, now));
        kept.extend(cell.iter().filter(|it| !(is_repeat && it.has(Class::StateCall))).cloned());
    }

    if let Some(tail) = scene.heads.last_mut() {
        tail.shapes = Rc::new(kept);
    }
}

fn is_long_label(run: &dyn Session, scene: &Scene, call: OpId, now: Key) -> bool {
    let Some((request, answer)) = run.op(call).filter(|(request, _)| request.chars().count() > SHORT_CALL)
    else {
        return false;
    };
    let count = run.trace().node_count_until(call.client, now);
    let has_returned = run.trace().ops().any(|op| op.id == call && op.returned.is_some_and(|it| it <= count));

    let own = shapes(scene).filter(|it| it.target == Some(Target::Op(call)) && it.has(Class::OpText));
    let lines = own.filter_map(|shape| match &shape.geometry {
        Geometry::Text { content, .. } => Some(content.as_str()),
        _ => None,
    });
    let label = lines.collect::<Vec<_>>().join(" ");
    let answer = answer.filter(|_| has_returned).unwrap_or_default();
    label.split_once(&request).is_some_and(|(_, rest)| rest.contains(&answer))
}
