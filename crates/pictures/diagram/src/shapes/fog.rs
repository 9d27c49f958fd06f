//! Draws the edge of a node's knowledge: fog over the other lanes, and a question mark for a message's unknown fate.

use lightcone_sim::ids::EventId;

use crate::base::place::{Place, at};
use crate::base::scene::Target;
use crate::content::cast::sent;
use crate::content::names::name_of;
use crate::layout::Layout;
use crate::layout::event_layout::Arrow;
use crate::shapes::arrows::Style;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// The distance between a lane's last known event and its fog, in em.
const CLEARANCE: f64 = 0.7;

/// Covers each other node's lane after the last event that the viewing node knows of. The fog is opaque, so that no
/// role, lock or call seems to continue there.
pub(crate) fn cover(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let Some(viewer) = moment.trace.viewer() else { return };
    let Layout { lanes, event_layout, .. } = layout;
    let name = |node| name_of(moment.session.scenario(), node);
    let last_known = |node| {
        let index = moment.trace.node_count_until(node, moment.now);

        // In a story, the arrow of a folded event may begin before the event's own place.
        let arrow =
            sent(moment.trace, EventId { node, index }).find_map(|id| event_layout.arrow(moment.trace, id));
        arrow.map(|it| it.x0).or(event_layout.event(layout.nodes.index(node)?, index))
    };

    for (position, &node) in lanes.shown().iter().enumerate() {
        let Some(across) = lanes.across(node).filter(|&it| Some(it) != lanes.across(viewer)) else {
            continue;
        };
        let known = lanes.together(node).into_iter().filter_map(last_known).reduce(f64::max);
        let from = known.map_or(0.0, |x| x + CLEARANCE * layout.view.text_px).min(layout.length());

        // The fog of adjacent lanes meets halfway between them, and overlaps a little so that no seam shows.
        let [before, after] = [position.wrapping_sub(1), position + 1].map(|position| {
            let neighbour = lanes.shown().get(position).and_then(|&it| lanes.across(it));
            neighbour.map_or(lanes.gap_of(node), |it| (it - across).abs()) / 2.0 + 0.5
        });
        pen.rect(
            node.to_string(),
            "fog",
            at(from, across - before),
            at(layout.length(), across + after),
            0.0,
        )
        .title(format!("{} has no news of {} from here on", name(viewer), name(node)));
        pen.line(format!("{node}-lane"), "fog-lane", at(from, across), at(layout.length(), across))
            .target(Target::Lane(node));
    }
}

pub(crate) fn question_mark(pen: &mut Pen, arrow: &Arrow, place: Place, style: Style<'_>) {
    let flow = pen.flow;
    let (x, y) = flow.xy(place);
    let point = |dx: f64, dy: f64| flow.place(x + dx * style.unit, y + dy * style.unit);
    pen.circle(format!("{}o", arrow.id), format!("unknown-ground{}", style.more), place, 6.5 * style.unit)
        .hue(arrow.epoch)
        .target(Target::Message(arrow.id));

    let hook = pen.way().to(point(-2.2, -1.9)).curve(point(-2.0, -3.8), point(0.0, -3.8));
    let hook = hook.curve(point(3.6, -3.2), point(1.2, -0.8)).curve(point(0.0, 0.0), point(0.0, 1.0));
    let sign = hook.to(point(0.0, 3.5)).line(point(0.0, 3.8));
    pen.path(format!("{}q", arrow.id), format!("unknown-fate{}", style.more), sign).hue(arrow.epoch);
}
