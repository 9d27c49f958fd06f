//! Draws a verdict on the operations' bars: the conflicting operations, or the point at which each takes effect.

use std::rc::Rc;

use gloo::utils::document;
use lightcone_check::{Model, Point, Relation, Verdict};
use lightcone_diagram::witness::{CSS, Effect, Extent, Precedence, Ring, Surface, Witness, reach, witness};
use lightcone_diagram::{Flow, Layer as LayerData, LayerKind, Shape};
use lightcone_sim::ids::OpId;
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Map;
use yew::prelude::*;

use crate::base::idle;
use crate::base::style;
use crate::render::layer::Layer;
use crate::sandbox::diagram::scroll::{offset, room, scroll_to};
use crate::sandbox::panels::consistency::labels;
use crate::state::shown::Plan;
use crate::state::verdict::Chosen;

/// Builds the drawable evidence for a verdict. `along` maps the index of an operation's start or end to its position on
/// the time axis.
pub fn proof(chosen: &Chosen, along: &dyn Fn(u32) -> Option<f64>) -> Witness {
    let operations = &chosen.observed.0.history.operations;
    let ring = |index: u32| {
        let one = operations.get(index as usize)?;
        // Matches the transaction names in the checker's explanations.
        let tag = if one.f == "txn" { format!("T{}", one.index) } else { String::new() };
        Some(Ring { operation: index, tag, title: labels::whose(&chosen.observed.0.history, index) })
    };
    match &*chosen.verdict {
        Verdict::Unknown(_) => Witness::default(),
        Verdict::Holds(points) => Witness {
            points: effects(points, respects_real_time(chosen.model).then_some(along)),
            ..Witness::default()
        },
        Verdict::Violated(evidence) => {
            let mut ringed = evidence.operations.clone();
            ringed.extend(evidence.cycle.iter().flat_map(|edge| [edge.from, edge.to]));
            ringed.sort_unstable();
            ringed.dedup();
            let edges = evidence.cycle.iter().map(|edge| Precedence {
                from: edge.from,
                to: edge.to,
                label: label(edge.relation, edge.key.as_deref()),
                title: edge.text.clone(),
            });
            Witness {
                rings: ringed.into_iter().filter_map(ring).collect(),
                text: labels::sentence(&evidence.text),
                edges: edges.collect(),
                points: Vec::new(),
            }
        }
    }
}

/// Labels a dependency edge with its standard abbreviation and its key.
pub fn label(relation: Relation, key: Option<&str>) -> String {
    let short = match relation {
        Relation::WriteWrite => "ww",
        Relation::WriteRead => "wr",
        Relation::ReadWrite => "rw",
        Relation::Session => "so",
        Relation::RealTime => "rt",
        Relation::Causal => "co",
    };
    key.map_or_else(|| short.to_owned(), |key| format!("{short} {key}"))
}

/// Whether the model's order respects real time, so that its points can be placed on the time axis.
pub(crate) fn respects_real_time(model: Model) -> bool {
    matches!(model, Model::Linearizable | Model::StrictSerializable | Model::StrongSnapshotIsolation)
}

/// Positions the points at which operations take effect. Points between the same two endpoints are spaced evenly.
fn effects(points: &[Point], along: Option<&dyn Fn(u32) -> Option<f64>>) -> Vec<Effect> {
    let mut effects = Vec::with_capacity(points.len());
    for together in points.chunk_by(|one, next| one.after == next.after) {
        let after = together[0].after;
        let gap = along.and_then(|along| {
            let from = along(after)?;
            Some((from, along(after + 1).unwrap_or(from).max(from)))
        });
        for (index, point) in together.iter().enumerate() {
            let part = (index + 1) as f64 / (together.len() + 1) as f64;
            effects.push(Effect {
                operation: point.operation,
                along: gap.map(|(from, to)| from + (to - from) * part),
                place: effects.len() as u32 + 1,
            });
        }
    }
    effects
}

pub fn layer(shapes: Vec<Shape>) -> Html {
    let layer = LayerData { name: LayerKind::Witness.name(), chunk: 0, shapes: Rc::new(shapes) };
    html! { <Layer {layer} /> }
}

/// Scrolls a range of the diagram into view, or its start if it is too long.
fn scroll_range_into_view((from, to): (f64, f64), flow: Flow, gutter: f64) {
    let Some(diagram) = document().query_selector(".pane > .scroll").ok().flatten() else { return };
    let (offset, room) = (offset(&diagram, flow), room(&diagram, flow, gutter));
    if from < offset || to > offset + room {
        scroll_to(&diagram, flow, from - ((room - (to - from)) / 2.0).max(SCROLL_MARGIN_PX));
    }
}

/// The minimum margin in px before a range that is scrolled into view.
const SCROLL_MARGIN_PX: f64 = 48.0;

#[derive(Clone, Properties, PartialEq)]
pub struct MarksProps {
    pub chosen: Chosen,
    pub plan: Plan,
    pub now: Key,
    /// The visible range of the time axis, in px.
    pub window: Option<(f64, f64)>,
}

#[component]
pub fn Marks(props: &MarksProps) -> Html {
    let layout = &props.plan.0;
    let marks = use_memo((props.chosen.clone(), props.plan.clone(), props.now), |(chosen, plan, now)| {
        let bars: Map<OpId, Extent> = plan.0.ops(*now).collect();
        let observed = &chosen.observed.0;
        let mut moments = vec![None; observed.history.times.len()];
        // A client queues an operation until its previous one ends, so the operation may start partway along its bar.
        let mut free = vec![0.0_f64; observed.history.processes.len()];
        for (one, id) in observed.history.operations.iter().zip(&observed.ids) {
            let (Some(bar), Some(free)) = (bars.get(id), free.get_mut(one.process as usize)) else {
                continue;
            };
            moments[one.began as usize] = Some(bar.from.max(*free));
            if let Some(ended) = one.ended {
                moments[ended as usize] = Some(bar.to);
                *free = bar.to;
            }
        }
        // The end of an operation with an unknown outcome has no position on a bar, so reuse the previous endpoint's
        // position.
        let mut last = None;
        for moment in &mut moments {
            last = moment.or(last);
            *moment = last;
        }
        let witness = proof(chosen, &|index| moments.get(index as usize).copied().flatten());
        (witness, bars)
    });
    let ids = &props.chosen.observed.0.ids;
    let (marks, bars) = &*marks;
    let bar = |index: u32| bars.get(ids.get(index as usize)?).copied();
    let (flow, text_px) = (layout.view().flow, layout.view().text_px);
    // Scroll the verdict's marks into view whenever the selected verdict, the text size or the flow changes.
    let (reached, gutter) = (reach(marks, &bar), layout.gutter());
    use_effect_with((props.chosen.clone(), text_px, flow), move |_| {
        // Deferred, so that it runs after the diagram has scrolled to the playhead.
        let timer =
            reached.map(|reached| idle::defer(0, move || scroll_range_into_view(reached, flow, gutter)));
        move || drop(timer)
    });
    let ground = Surface {
        flow,
        text_px,
        size: (layout.length(), layout.across()),
        window: props.window.unwrap_or((0.0, layout.length())),
    };
    style::adopt(CSS);
    html! { <g>{ layer(witness(marks, &bar, &ground)) }</g> }
}
