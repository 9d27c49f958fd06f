//! Draws a clock's uncertainty interval (Corbett et al., *Spanner*, 2012, §3) as a bar along its lane.

use lightcone_sim::Ns;

use crate::base::ink::Ink;
use crate::base::place::at;
use crate::base::view::Selected;
use crate::layout::Layout;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// Draws the uncertainty interval of each clock that has an error bound. Uses the time of the selected event if that is
/// on the clock's lane, and otherwise the playhead's. An interval that excludes the true time gets the class `lie`.
pub(crate) fn draw(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let axis = &layout.event_layout.axis;
    for &node in layout.lanes.shown().iter().filter(|_| axis.is_timed() && layout.ink.has(Ink::TIMES)) {
        let (Some(across), Some(line)) = (layout.lanes.across(node), moment.trace.lane(node)) else {
            continue;
        };
        let selected = moment.related.and_then(|related| match related.selected {
            Selected::Event(id) if id.node == node => moment.trace.event(id),
            _ => None,
        });
        let when = selected.map_or(moment.now, |event| event.key);
        let reading = line.clock.read(when.at, when.rank);
        if reading.uncertainty == Ns::ZERO {
            continue;
        }
        let (earliest, latest) = reading.interval();
        let now = i64::try_from(when.at.0).unwrap_or(i64::MAX);
        let honest = if (earliest..=latest).contains(&now) { "interval" } else { "interval lie" };
        let along =
            |local: i64| axis.x_of((Ns(local.max(0) as u64), u32::MAX)).min(layout.event_layout.length);
        let (from, to, high) = (along(earliest), along(latest), layout.view.text_px * 0.5);
        let (near, far) = (across - high, across + high);
        let tooltip = format!(
            "at {} {node} believes it to be between {} and {}",
            when.at,
            format_local_time(earliest),
            format_local_time(latest)
        );
        pen.rect(node.to_string(), honest, at(from, near), at(to, far), 0.0).title(tooltip);
        for (end, x) in [("from", from), ("to", to)] {
            pen.line(format!("{node}-{end}"), honest, at(x, near), at(x, far));
        }
    }
}

fn format_local_time(local: i64) -> String {
    format!("{}{}", if local < 0 { "−" } else { "" }, Ns(local.unsigned_abs()))
}
