//! Draws a story's clocks: their ticks, and the folded events that a logical clock counts.

use lightcone_sim::ids::EventId;
use lightcone_sim::skew::timestamp;

use crate::base::place::at;
use crate::base::view::Stamps;
use crate::content::names::name_of;
use crate::layout::Layout;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// The number of each lane's latest events among which folded ones get a small dot, to show that the logical clocks
/// count them.
const MAX_COUNTED: usize = 200;

pub(crate) fn draw(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    ticks(pen, layout, moment);
    if layout.view.stamps != Stamps::None {
        counted_events(pen, layout, moment);
    }
}

fn ticks(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let em = layout.view.text_px;
    for tick in layout.rows.iter().flat_map(|rows| &rows.ticks).filter(|tick| tick.at <= moment.now.at) {
        let Some(lane) = layout.lanes.across(tick.node) else { continue };
        let class = if tick.is_wrong { "clock-tick wrong-clock" } else { "clock-tick" };
        pen.line(
            format!("{}-{}", tick.node, tick.at.0),
            class,
            at(tick.x, lane),
            at(tick.x, lane + 0.55 * em),
        )
        .title(format!(
            "{}'s clock: {}",
            name_of(moment.session.scenario(), tick.node),
            timestamp(tick.reading)
        ));
    }
}

fn counted_events(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    for (lane, node) in layout.nodes.iter().enumerate() {
        let latest = (1..=moment.trace.node_count_until(node, moment.now)).rev().take(MAX_COUNTED);
        for id in
            latest.filter(|&index| layout.folds.is_quiet(lane, index)).map(|index| EventId { node, index })
        {
            if let Some((x, y)) = layout.event_at(id)
                && moment.trace.event(id).is_some_and(|event| event.kind.is_activation())
            {
                pen.circle(id.to_string(), "counted-event", pen.flow.place(x, y), 0.16 * layout.view.text_px)
                    .title("A folded event, which the logical clocks count too");
            }
        }
    }
}
