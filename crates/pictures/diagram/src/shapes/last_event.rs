//! Emphasizes the last event of a live view: draws a ring around it, and makes its message's arrow heavy.

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Cause;

use crate::base::classes::Class;
use crate::base::scene::Target;
use crate::layout::Layout;
use crate::layout::shaft::Shaft;
use crate::shapes::arrows::{head, refusal};
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// Draws the ring around the last event in a view with a focus. Does not make its message heavier, since the author has
/// chosen which messages to emphasize.
pub(crate) fn in_scene(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let trace = moment.trace;
    if layout.view.focus.is_some()
        && layout.has_playhead(trace, moment.now)
        && moment.related.is_none()
        && !trace.is_sketch()
        && let Some(id) = trace.last_event(moment.now)
        && trace.event(id).is_some_and(|event| event.kind.is_activation())
        && !layout.folds.is_aside(Target::Event(id))
        && let Some(dot) = layout.event_at(id)
    {
        ring(pen, layout, dot);
    }
}

fn ring(pen: &mut Pen, layout: &Layout, (x, y): (f64, f64)) {
    pen.circle("last-ring", Class::LastRing, pen.flow.place(x, y), layout.view.text_px / 1.5);
}

pub(crate) fn emphasize(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, id: EventId) {
    let unit = layout.view.text_px / 12.0;
    let Some((dot, event)) = layout.event_at(id).zip(moment.trace.event(id)) else { return };
    ring(pen, layout, dot);

    let Cause::Message(message) = event.cause else { return };
    let arrow = layout.event_layout.arrow(moment.trace, message);
    let Some(arrow) = arrow.filter(|arrow| !arrow.hidden && arrow.from != arrow.to) else { return };
    let Some((shaft, content)) = Shaft::of(arrow, &layout.lanes).zip(moment.session.message(message)) else {
        return;
    };

    let classes = [if arrow.client { " client" } else { "" }, refusal(moment, &content.label)].concat();
    let tip = 1.0 - shaft.part(4.0 * unit);
    let end = shaft.after(tip - shaft.part(10.0 * unit));
    pen.line("last-arrow", format!("{}{classes}", Class::LastArrow), shaft.from, end)
        .hue(arrow.epoch)
        .target(Target::Message(message));
    head(pen, "last-head", &format!("{}{classes}", Class::LastHead), shaft, tip, 1.6 * unit).hue(arrow.epoch);
}
