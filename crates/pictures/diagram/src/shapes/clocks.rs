//! Draws a story's clocks: their ticks, the deciding timers, and the folded events that a logical clock counts.

use lightcone_sim::Ns;
use lightcone_sim::ids::EventId;
use lightcone_sim::skew::{Skew, timestamp};

use crate::base::classes::Class;
use crate::base::place::{PlacedText, at};
use crate::base::text::brief;
use crate::base::view::{Flow, Stamps};
use crate::content::cast::key_of;
use crate::content::names::name_of;
use crate::layout::Layout;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// The number of each lane's latest events among which folded ones get a small dot, to show that the logical clocks
/// count them.
const MAX_COUNTED: usize = 200;

pub(crate) fn draw(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    ticks(pen, layout, moment);
    timers(pen, layout, moment);
    if layout.view.stamps != Stamps::None {
        counted_events(pen, layout, moment);
    }
}

fn ticks(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let em = layout.view.text_px;
    for tick in layout.tail.clocks.ticks.iter().filter(|tick| tick.at <= moment.now.at) {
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

/// Draws the timers' bars. A bar appears only once the deciding timeout has happened, since it would otherwise reveal
/// the outcome.
fn timers(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let em = layout.view.text_px;
    for (bar, (one, other)) in layout.timer_bars().filter(|(bar, _)| moment.has_happened(bar.wait.end)) {
        let key = format!("{}-{}", bar.wait.set, bar.wait.end);
        let skew = Skew::of(moment.trace, bar.wait.set.node, key_of(moment.trace, bar.wait.end));
        let class = if skew.is_some_and(Skew::drifts) { "timer-bar wrong-clock" } else { "timer-bar" };
        pen.rect(key.clone(), class, one, other, 0.3 * em).title(bar.wait.wordings[0].clone());

        // The "to scale" note goes in the bottom row. If the list of earlier outcomes (`recap`) has that row, use the
        // line above it, unless the last lane is so close that a call's bar could reach into that line.
        let y = layout.lanes.size - 2.0 * em;
        let last =
            layout.lanes.shown().last().and_then(|&node| layout.lanes.across(node)).unwrap_or_default();
        let has_recap = layout.columns().first().is_some_and(|it| !it.recap.is_empty());
        let y = if has_recap { Some(y).filter(|y| y - last > 3.0 * em) } else { Some(y + 1.3 * em) };
        // Below the title "10 s later", the scale of a far shorter part would read as a second duration.
        let wait =
            moment.trace.moves_until(key_of(moment.trace, bar.wait.end)).last().filter(|it| it.is_wait);
        let agrees = |&(_, time): &(f64, Ns)| wait.is_none_or(|it| it.end.since(it.at) < time + time);
        if let Some(((from, time), y)) =
            bar.scale.filter(agrees).zip(y).filter(|_| pen.flow == Flow::LeftToRight)
        {
            let text = PlacedText::unplaced(format!("{}, to scale", brief(time)), em, false);
            if from + text.width() + 2.5 * em < bar.to {
                pen.words(key + "-scale", Class::AxisNumber, &PlacedText { x: from + 0.3 * em, y, ..text });
            }
        }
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
