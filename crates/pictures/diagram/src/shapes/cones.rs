//! Draws the selected event's light cone: its causal past and future, as two regions across the lanes. Also highlights
//! the events that an edit may have changed.

use std::rc::Rc;

use lightcone_sim::causality::cone::Cone;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::Trace;
use lightcone_sim::{Ns, Session};

use crate::base::classes::LayerKind;
use crate::base::place::{Place, at};
use crate::base::scene::Layer;
use crate::content::differences::Stretch;
use crate::content::related::Related;
use crate::layout::Layout;
use crate::layout::event_layout::EventLayout;
use crate::layout::lanes::Lanes;
use crate::shapes::pen::Pen;
use lightcone_sim::sorted;

/// A region reaches this many em beyond the middle of a dot.
const OVERHANG_EM: f64 = 0.8;

pub(crate) fn cones(pen: &mut Pen, layout: &Layout, trace: &Trace, related: &Related, now: Key) {
    let reach = OVERHANG_EM * layout.view.text_px;
    // Each row has its two sides, and the spans of past and future along it.
    let mut rows = Vec::new();
    for (lane, node) in trace.nodes().iter().enumerate() {
        let Some(across) = layout.lanes.across(node) else { continue };

        // Nodes that share a lane each get a stripe of it.
        let group = layout.lanes.together(node);
        let half = (reach / 2.0).min(layout.lanes.gap_of(node) * 0.4);
        let thickness = 2.0 * half / group.len().max(1) as f64;
        let near = across - half + thickness * group.iter().position(|&it| it == node).unwrap_or(0) as f64;
        rows.push(([near, near + thickness], spans(layout, trace, related, lane, now)));
    }
    sorted::sort_by(&mut rows, |one, other| one.0[0] < other.0[0]);
    if let Some(([near, _], _)) = rows.first_mut() {
        *near -= reach;
    }
    if let Some(([_, far], _)) = rows.last_mut() {
        *far += reach;
    }

    // The past reaches back to the start, and the future on to the end. Each has its outline on the side of the event.
    let end = rows.iter().map(|(_, [_, future])| future.1).fold(0.0, f64::max);
    let past = rows.iter().flat_map(|(sides, [past, _])| sides.map(|side| at(past.1, side)));
    let future = rows.iter().flat_map(|(sides, [_, future])| {
        sides.map(|side| at(if future.0 < future.1 { future.0 } else { end }, side))
    });
    region(pen, "past", &past.collect::<Vec<_>>(), 0.0);
    region(pen, "future", &future.collect::<Vec<_>>(), end);
}

/// Shades the area between `outline` and the position `back` on the time axis.
fn region(pen: &mut Pen, kind: &str, outline: &[Place], back: f64) {
    let (Some(first), Some(last)) = (outline.first(), outline.last()) else { return };
    if outline.iter().all(|place| place.along == back) {
        return;
    }

    let area = outline.iter().fold(pen.way().to(at(back, first.across)), |way, &place| way.line(place));
    pen.path(kind, format!("cone {kind}"), area.line(at(back, last.across)).close());
    let parts = outline.windows(2).filter(|pair| pair.iter().any(|place| place.along != back));
    let edge = parts.fold(pen.way(), |way, pair| way.to(pair[0]).line(pair[1]));
    pen.path(format!("{kind}-edge"), format!("cone-edge {kind}"), edge);
}

/// The ranges along a lane of the selection's causal past and causal future. If the future is hidden, events after
/// `now` affect neither range.
fn spans(layout: &Layout, trace: &Trace, related: &Related, lane: usize, now: Key) -> [(f64, f64); 2] {
    let node = trace.nodes().at(lane);
    let reach = OVERHANG_EM * layout.view.text_px;
    let until = if layout.view.hide_future { now } else { Key::end_of(Ns::NEVER) };
    let count = trace.node_count_until(node, until);
    let x = |index| layout.along_of(trace, EventId { node, index }).unwrap_or_default();

    // Clamps `wanted`, the position of a region's edge after the event `last`, so that it clears the dots on both sides.
    let edge = |last: u32, wanted: f64| {
        let is_drawn = |index: &u32| layout.is_overview() || !layout.folds.is_quiet(lane, *index);
        let before = (1..=last).rfind(is_drawn).map_or(-reach, x);
        let after = (last + 1..=count).find(is_drawn).map_or(f64::INFINITY, x);
        let margin = reach.min((after - before) / 2.0);
        wanted.max(before + margin).min(after - margin)
    };

    let last = related.past[lane].min(count);
    let past = if last == 0 { 0.0 } else { edge(last, x(last) + reach) };
    let end = if layout.view.hide_future { layout.frontier(lane, now) } else { layout.event_layout.end };
    let end = end.max(x(count) + reach);
    match related.future[lane].filter(|&first| first <= count) {
        Some(first) if first == last => [(0.0, x(last)), (x(last), end)],
        Some(first) => [(0.0, past), (edge(first - 1, x(first) - reach).max(past), end)],
        None => [(0.0, past), (end, end)],
    }
}

/// Highlights the parts of the lanes that an edit may have changed.
pub(crate) fn glow(pen: &mut Pen, trace: &Trace, lanes: &Lanes, event_layout: &EventLayout, cone: &Cone) {
    for &node in lanes.shown() {
        let (Some(across), Some(lane), Some(from)) =
            (lanes.across(node), trace.nodes().index(node), cone.from(node))
        else {
            continue;
        };
        let from = event_layout.axis.x_on(lane, from).min(event_layout.end);
        pen.line(node.to_string(), "glow", at(from, across), at(event_layout.end, across));
    }
}

impl Layout {
    /// An event's position along the axis, in an overview too.
    fn along_of(&self, trace: &Trace, id: EventId) -> Option<f64> {
        let lane = self.nodes.index(id.node)?;
        let at = trace.event(id)?.key.instant();
        Some(self.event_layout.event(lane, id.index).unwrap_or_else(|| self.event_layout.axis.x_on(lane, at)))
    }

    /// Highlights ranges of events by replacing the `glow` layer of a scene or overview.
    pub fn light(&self, session: &dyn Session, stretches: &[Stretch], layers: &mut [Layer]) {
        let Some(layer) = layers.iter_mut().find(|layer| layer.is(LayerKind::Glow)) else { return };
        let mut pen = Pen::new(self.view.flow);
        let x = |node, index| self.along_of(session.trace(), EventId { node, index });
        for stretch in stretches {
            let Some(across) = self.lanes.across(stretch.node) else { continue };
            let ends = (x(stretch.node, stretch.first), x(stretch.node, stretch.last));
            if let (Some(from), Some(to)) = ends {
                // Some renderers skip the round caps of a zero-length line.
                let to = to.max(from + 0.5);
                pen.line(stretch.begin().to_string(), "glow", at(from, across), at(to, across));
            }
        }
        layer.shapes = Rc::new(pen.shapes);
    }
}
