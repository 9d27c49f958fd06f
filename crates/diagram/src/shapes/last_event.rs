//! Draws the last event of a live view strongest: a ring around it, and its message heavy and always labelled.

use lightcone_sim::trace::Cause;

use crate::base::place::{Place, PlacedText};
use crate::base::scene::Target;
use crate::base::view::Labels;
use crate::layout::Layout;
use crate::layout::event_layout::Arrow;
use crate::layout::labels::{Area, Caption, CaptionTarget};
use crate::layout::live::along_arrow;
use crate::layout::proposals::{at_arrow, on_arrow};
use crate::layout::shaft::Shaft;
use crate::shapes::arrows::{head, refusal};
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// The label stays within this many em of the arrowhead along the time axis, since the sending may be out of sight.
const REACH: f64 = 18.0;
/// The size of the label relative to other labels.
const LARGER: f64 = 1.12;

pub(crate) struct LastEvent {
    place: Place,
    message: Option<Message>,
}

/// The message that the event handled.
struct Message {
    arrow: Arrow,
    shaft: Shaft,
    /// The CSS classes that the arrow, its head and its label share.
    classes: String,
    label: Option<(PlacedText, Area)>,
}

impl LastEvent {
    /// `None` for a sketch, or if the view is not live. A selection takes the emphasis for itself.
    pub fn new(layout: &Layout, moment: &Moment<'_>) -> Option<LastEvent> {
        if !layout.view.is_live() || moment.trace.is_sketch() || moment.related.is_some() {
            return None;
        }
        let id = moment.trace.last_event(moment.now)?;
        let (x, y) = layout.event_at(id)?;
        let arrow = match moment.trace.event(id)?.cause {
            Cause::Message(message) => layout.event_layout.arrow(moment.trace, message),
            _ => None,
        };
        let arrow = arrow.filter(|arrow| !arrow.hidden && arrow.from != arrow.to);
        let message = arrow.and_then(|arrow| Message::new(layout, moment, *arrow));
        Some(LastEvent { place: layout.view.flow.place(x, y), message })
    }

    pub fn emphasize(&self, pen: &mut Pen, layout: &Layout) {
        let unit = layout.view.text_px / 12.0;
        pen.circle("last-ring", "last-ring", self.place, 8.0 * unit);
        let Some(Message { arrow, shaft, classes, .. }) = &self.message else { return };
        let tip = 1.0 - shaft.part(4.0 * unit);
        let end = shaft.after(tip - shaft.part(10.0 * unit));
        pen.line("last-arrow", format!("last-arrow{classes}"), shaft.from, end)
            .hue(arrow.epoch)
            .target(Target::Message(arrow.id));
        head(pen, "last-head", &format!("last-head{classes}"), *shaft, tip, 1.6 * unit).hue(arrow.epoch);
    }

    pub fn write(&self, pen: &mut Pen) {
        if let Some(Message { arrow, classes, label: Some((words, _)), .. }) = &self.message {
            pen.words("last-label", format!("label last{classes}"), words)
                .hue(arrow.epoch)
                .target(Target::Message(arrow.id));
        }
    }

    /// Whether the last message's label replaces or covers this caption.
    pub fn displaces(&self, caption: &Caption) -> bool {
        let Some(Message { arrow, label: Some((_, area)), .. }) = &self.message else { return false };
        is_label_of(caption, arrow) || area.overlaps(&caption.area())
    }

    /// The position along the time axis before which no caption is displaced.
    pub fn begin(&self) -> f64 {
        match &self.message {
            Some(Message { arrow, label: Some((_, area)), .. }) => arrow.x0 - 2.0 * area.half.0,
            _ => self.place.along,
        }
    }
}

impl Message {
    fn new(layout: &Layout, moment: &Moment<'_>, arrow: Arrow) -> Option<Message> {
        let (shaft, content) = (Shaft::of(&arrow, &layout.lanes)?, moment.session.message(arrow.id)?);
        let classes = [if arrow.client { " client" } else { "" }, refusal(moment, &content.label)].concat();
        let text = match layout.view.labels {
            Labels::None => "",
            Labels::Kinds => content.kind,
            Labels::Full => &content.label,
        };
        // A sketch's label already stands whole, and may be too long for one line.
        let label = if text.is_empty() || moment.trace.is_sketch() {
            None
        } else {
            place(layout, moment, (&arrow, shaft), text)
        };
        Some(Message { arrow, shaft, classes, label })
    }
}

fn is_label_of(caption: &Caption, arrow: &Arrow) -> bool {
    matches!(caption.about, CaptionTarget::Arrow(_)) && caption.target == Some(Target::Message(arrow.id))
}

/// Places the label where it covers the fewest captions and lanes, preferably along the arrow and in the past.
fn place(
    layout: &Layout,
    moment: &Moment<'_>,
    (arrow, shaft): (&Arrow, Shaft),
    text: &str,
) -> Option<(PlacedText, Area)> {
    let (flow, em) = (layout.view.flow, layout.view.text_px);
    let words = PlacedText::unplaced(text, em * LARGER, true);
    let start = shaft.after(1.0 - REACH * em / (arrow.x1 - arrow.x0).max(REACH * em));
    let (from, to) = (flow.xy(start), flow.xy(shaft.to));
    let near = start.along - words.width()..arrow.x1 + words.width();
    let mut others = Vec::new();
    for chunk in layout.chunks_in((near.start, near.end)) {
        let captions = layout.captions(moment.session, chunk);
        let shown =
            captions.iter().filter(|caption| moment.shows(caption.from) && !is_label_of(caption, arrow));
        others.extend(
            shown.map(|caption| (Area::of(&caption.words), if caption.block.is_some() { 20 } else { 5 })),
        );
    }
    let cost = |words: &PlacedText, area: &Area| {
        let (middle, reach) = (flow.place(area.x, area.y), flow.place(area.reach().0, area.reach().1));
        let lanes = layout.lanes.shown().iter().filter_map(|&node| layout.lanes.across(node));
        let is_outside = middle.along < reach.along
            || !(reach.across..layout.lanes.size - reach.across).contains(&middle.across);
        others.iter().filter(|(other, _)| other.overlaps(area)).map(|(_, cost)| cost).sum::<usize>()
            + lanes.filter(|lane| (lane - middle.across).abs() < reach.across).count()
            + if words.rotate == 0.0 { 8 } else { 0 }
            + if middle.along + reach.along > arrow.x1 { 3 } else { 0 }
            + if is_outside { 40 } else { 0 }
    };
    let smaller = PlacedText::unplaced(text, em, true);
    let candidates = [along_arrow, at_arrow, on_arrow]
        .into_iter()
        .flat_map(|places| [places(from, to, &words), places(from, to, &smaller)].concat());
    let mut best: Option<(usize, PlacedText, Area)> = None;
    for words in candidates {
        let area = Area::of(&words).padded(em * 0.3, em * 0.15);
        match cost(&words, &area) {
            0 => return Some((words, area)),
            cost if best.as_ref().is_none_or(|best| cost < best.0) => best = Some((cost, words, area)),
            _ => {}
        }
    }
    best.map(|(_, words, area)| (words, area))
}
