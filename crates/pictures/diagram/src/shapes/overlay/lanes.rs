//! Draws the lanes of an overlay: one line while the runs agree, then two parallel rails.

use crate::base::place::at;
use crate::base::scene::Target;
use crate::content::status::status_text;
use crate::content::two::Side;
use crate::layout::Layout;
use crate::layout::measures::CHUNK;
use crate::layout::overlay::lift;
use crate::layout::overlay::rails::Rails;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;
use crate::shapes::worldlines::{look, mark, spans};

pub(super) fn draw(
    pen: &mut Pen,
    (layout, moment): (&Layout, &Moment<'_>),
    rails: &Rails,
    side: Side,
    chunk: usize,
) {
    let unit = layout.view.text_px / 12.0;
    let (from, to) = (chunk as f64 * CHUNK, ((chunk + 1) as f64 * CHUNK).min(layout.event_layout.end));
    for &node in layout.lanes.shown() {
        let (Some(lane), Some(middle)) = (layout.nodes.index(node), layout.lanes.across(node)) else {
            continue;
        };
        let across = middle + lift(side, unit);
        let Some(line) = moment.trace.lane(node) else { continue };
        let fork = rails.fork(node);
        let known = match moment.hides_future {
            true => layout.event_layout.axis.x_on(lane, moment.now.instant()),
            false => f64::INFINITY,
        };
        let (own_from, own_to) = match (side, fork) {
            (Side::Both, Some(fork)) => {
                (f64::NEG_INFINITY, if known < fork.to { fork.to } else { fork.from })
            }
            (Side::Both, None) => (f64::NEG_INFINITY, f64::INFINITY),
            (_, Some(fork)) if known >= fork.to => (fork.to, f64::INFINITY),
            (_, _) => continue,
        };
        let (a, b) = (from.max(own_from), to.min(own_to).min(known));
        let class_of =
            |class: &str| if node.is_client() { format!("{class} client") } else { class.to_owned() };
        if let Some(fork) = fork.filter(|fork| side != Side::Both && fork.to >= from && fork.to < to) {
            // Style the fork with the node's status at the fork's start.
            let status = line.statuses.iter().rposition(|&(index, _)| {
                layout.event_layout.event(lane, index).is_some_and(|x| x <= fork.from)
            });
            if let Some(status) = status {
                let class = class_of(look(line, status).0);
                pen.line(format!("{node}-fork"), class, at(fork.from, middle), at(fork.to, across))
                    .target(Target::Lane(node));
            }
        }
        if a >= b {
            continue;
        }
        for (position, span) in spans(line, &layout.event_layout, lane, (a, b)).into_iter().enumerate() {
            let (class, _) = look(line, span.status);
            pen.line(
                format!("{node}-{position}"),
                class_of(class),
                at(span.from, across),
                at(span.to, across),
            )
            .target(Target::Lane(node))
            .title(status_text(moment.session, &node.to_string(), line, span.status));
        }
        for lane_span in layout
            .lane_spans
            .iter()
            .filter(|lane_span| lane_span.lane == lane && moment.shows(lane_span.since))
        {
            let (a, b) = (lane_span.from.max(a), lane_span.to.min(b));
            if a < b {
                mark(pen, (node, lane_span), (a, b), across, unit);
            }
        }
    }
}
