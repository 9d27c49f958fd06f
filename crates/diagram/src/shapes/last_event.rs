//! Draws the last event of a live view strongest: a ring around it, and its message heavy.

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Cause;

use crate::base::scene::Target;
use crate::layout::Layout;
use crate::layout::shaft::Shaft;
use crate::shapes::arrows::{head, refusal};
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

pub(crate) fn emphasize(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, id: EventId) {
    let unit = layout.view.text_px / 12.0;
    let Some(((x, y), event)) = layout.event_at(id).zip(moment.trace.event(id)) else { return };
    pen.circle("last-ring", "last-ring", pen.flow.place(x, y), 8.0 * unit);

    let Cause::Message(message) = event.cause else { return };
    let arrow = layout.event_layout.arrow(moment.trace, message);
    let Some(arrow) = arrow.filter(|arrow| !arrow.hidden && arrow.from != arrow.to) else { return };
    let Some((shaft, content)) = Shaft::of(arrow, &layout.lanes).zip(moment.session.message(message)) else {
        return;
    };

    let classes = [if arrow.client { " client" } else { "" }, refusal(moment, &content.label)].concat();
    let tip = 1.0 - shaft.part(4.0 * unit);
    let end = shaft.after(tip - shaft.part(10.0 * unit));
    pen.line("last-arrow", format!("last-arrow{classes}"), shaft.from, end)
        .hue(arrow.epoch)
        .target(Target::Message(message));
    head(pen, "last-head", &format!("last-head{classes}"), shaft, tip, 1.6 * unit).hue(arrow.epoch);
}
