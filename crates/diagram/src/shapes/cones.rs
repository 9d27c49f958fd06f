//! Draws the selected event's causal past and future as tinted light cones, and highlights events that an edit may have
//! changed.

use std::rc::Rc;

use lightcone_sim::cone::Cone;
use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::session::Session;
use lightcone_sim::trace::Trace;

use crate::base::place::{Place, at};
use crate::base::scene::Layer;
use crate::content::differences::Stretch;
use crate::content::related::Related;
use crate::layout::Layout;
use crate::layout::event_layout::EventLayout;
use crate::layout::lanes::Lanes;
use crate::layout::measures::LEAD;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

pub(crate) fn cones(
    pen: &mut Pen,
    moment: &Moment<'_>,
    lanes: &Lanes,
    event_layout: &EventLayout,
    related: &Related,
) {
    let nodes = moment.trace.nodes();
    let field = |end: f64, edge: &dyn Fn(usize) -> Option<f64>| -> Option<Vec<Place>> {
        let places: Vec<(f64, Option<f64>)> = lanes
            .shown()
            .iter()
            .filter_map(|&node| Some((lanes.across(node)?, edge(nodes.index(node)?))))
            .collect();
        places
            .iter()
            .any(|(_, along)| along.is_some())
            .then(|| places.iter().map(|&(across, along)| at(along.unwrap_or(end), across)).collect())
    };
    let past = field(LEAD, &|lane| event_layout.event(lane, *related.past.get(lane)?));
    fill(pen, "past", lanes, LEAD, past);
    // The future cone would reveal when messages will arrive.
    if moment.hides_future {
        return;
    }
    let future = field(event_layout.length, &|lane| {
        related.future.from(nodes.at(lane)).map(|from| event_layout.axis.x_on(lane, from))
    });
    fill(pen, "future", lanes, event_layout.length, future);
}

/// Fills the area between the line `edge` and one end of the time axis.
fn fill(pen: &mut Pen, key: &str, lanes: &Lanes, end: f64, edge: Option<Vec<Place>>) {
    let Some(edge) = edge else { return };
    let (Some(&first), Some(&last)) = (edge.first(), edge.last()) else { return };
    let mut way = pen.way().to(at(end, lanes.from)).line(at(first.along, lanes.from));
    for &place in &edge {
        way = way.line(place);
    }
    way = way.line(at(last.along, lanes.to)).line(at(end, lanes.to)).close();
    pen.path(key, format!("cone {key}"), way);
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
    /// Highlights ranges of events by replacing the `glow` layer of a scene or overview.
    pub fn light(&self, session: &dyn Session, stretches: &[Stretch], layers: &mut [Layer]) {
        let Some(layer) = layers.iter_mut().find(|layer| layer.name == "glow") else { return };
        let mut pen = Pen::new(self.view.flow);
        let x = |node: NodeId, index: u32| {
            let lane = self.nodes.index(node)?;
            let event = session.trace().event(EventId { node, index })?;
            Some(
                self.event_layout
                    .event(lane, index)
                    .unwrap_or_else(|| self.event_layout.axis.x_on(lane, event.key.instant())),
            )
        };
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
