//! Draws captions, violation rings and note flags.
//!
//! Captions of future events are grey but drawn above the veil that fades the future, so they stay readable. Captions
//! of past events keep their colour even where they extend past the playhead. The playhead's line never crosses a
//! caption.

use lightcone_sim::ids::EventId;
use lightcone_sim::scenario::Action;
use lightcone_sim::trace::Instant;

use crate::base::place::{Place, at};
use crate::base::scene::Target;
use crate::layout::Layout;
use crate::layout::labels::{Area, Caption, CaptionTarget, REMARK};
use crate::layout::measures::CHUNK;
use crate::shapes::arrows::refusal;
use crate::shapes::axis::present;
use crate::shapes::last_event::LastEvent;
use crate::shapes::moment::Moment;
use crate::shapes::pen::{FLAG, Pen};

/// An annotation's stacking order relative to the playhead's line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Depth {
    /// Drawn in its usual layer: under the veil that fades the future if it is a mark, and over the veil if it is a
    /// caption.
    Below,
    /// Drawn over both the veil and the playhead's line.
    Above,
    /// Hidden, because the line or the last message's label would cross it.
    Gone,
}

/// The playhead's line, used to decide the `Depth` of annotations.
pub(crate) struct PresentLine<'a> {
    layout: &'a Layout,
    moment: &'a Moment<'a>,
    line: Vec<Place>,
    last: Option<&'a LastEvent>,
}

impl<'a> PresentLine<'a> {
    pub fn new(layout: &'a Layout, moment: &'a Moment<'a>) -> PresentLine<'a> {
        PresentLine { layout, moment, line: present(layout, moment.now), last: None }
    }

    /// Makes the captions give way to the label of the last event's message.
    pub fn around(self, last: Option<&'a LastEvent>) -> PresentLine<'a> {
        PresentLine { last, ..self }
    }

    /// Whether the playhead's line is in this chunk or the previous one, or the last message reaches it.
    /// Both may affect the chunk's annotations.
    pub fn touches(&self, chunk: usize) -> bool {
        let (from, to) = (chunk as f64 * CHUNK, (chunk + 1) as f64 * CHUNK);
        self.line.iter().any(|place| place.along >= from - CHUNK && place.along < to)
            || self.last.is_some_and(|last| last.begin() < to && !self.is_before(chunk))
    }

    /// Whether the playhead's line lies entirely before the chunk.
    pub fn is_before(&self, chunk: usize) -> bool {
        self.line.iter().all(|place| place.along < chunk as f64 * CHUNK)
    }

    /// The line's position along the axis at the coordinate `across`.
    fn along(&self, across: f64) -> f64 {
        let before = self.line.iter().rev().find(|place| place.across <= across);
        before.or(self.line.first()).map_or(0.0, |place| place.along)
    }

    fn depth_of_words(&self, caption: &Caption) -> Depth {
        if self.last.is_some_and(|last| last.displaces(caption)) {
            return Depth::Gone;
        }
        let flow = self.layout.view.flow;
        let area = caption.area().padded(3.0, 3.0);
        let is_crossed = self.line.windows(2).any(|pair| area.is_crossed(flow.xy(pair[0]), flow.xy(pair[1])));
        let middle = flow.place(area.x, area.y);
        let is_beyond =
            !matches!(caption.about, CaptionTarget::Other) && middle.along > self.along(middle.across);
        let now = self.moment.now.instant();
        let is_held = || self.moment.trace.held_spans().iter().any(|&(from, to)| from <= now && now < to);
        // Waiting messages stand after the line, and the lane's head tells the role too.
        if (is_crossed || is_beyond) && self.last.is_some() && caption.class == "role-word" && is_held() {
            return Depth::Gone;
        }
        match (caption.from <= now, is_crossed) {
            (true, true) => Depth::Above,
            (true, false) if is_beyond => Depth::Above,
            (false, true) if caption.class == REMARK => Depth::Above,
            (false, true) => Depth::Gone,
            _ => Depth::Below,
        }
    }

    /// Raises a past event's ring or flag above the playhead's line if the two overlap.
    fn depth_of_mark(&self, place: Place, happened: Instant) -> Depth {
        let reach = 10.0 * self.layout.view.text_px / 12.0;
        let is_here = (place.along - self.along(place.across)).abs() <= reach;
        if is_here && happened <= self.moment.now.instant() { Depth::Above } else { Depth::Below }
    }

    /// Draws a chunk's captions at `depth`. A caption is dimmed if its subject is.
    pub fn labels(&self, pen: &mut Pen, chunk: usize, depth: Depth) {
        let (layout, moment) = (self.layout, self.moment);
        let known = layout.event_layout.axis.x_of(moment.now.instant());
        // Omit captions in the hidden future: a span's label would float alone, and a message's label would reveal its
        // path.
        let floats = |caption: &Caption| {
            let (area, flow) = (caption.area(), layout.view.flow);
            let along = match caption.about {
                CaptionTarget::Event(..) | CaptionTarget::Call { .. } => return false,
                // The playhead has reached the end of the focus, so the labelled part of the arrow is visible.
                CaptionTarget::Arrow(_) if known >= layout.horizon() => return false,
                // The whole arrow is drawn, so its label reveals nothing.
                CaptionTarget::Arrow(place)
                    if moment.trace.is_sketch()
                        && moment.shows(layout.event_layout.arrows[place as usize].over) =>
                {
                    return false;
                }
                CaptionTarget::Other => flow.place(caption.words.x, caption.words.y).along,
                CaptionTarget::Arrow(_) => {
                    let (dx, dy) = area.reach();
                    flow.place(area.x + dx, area.y + dy).along
                }
            };
            moment.hides_future && along > known
        };
        let touches = self.touches(chunk);
        let here = |caption: &&Caption| {
            let own = if touches { self.depth_of_words(caption) } else { Depth::Below };
            let is_known = match caption.about {
                CaptionTarget::Event(_, id) => moment.shows_event(id),
                CaptionTarget::Arrow(place) => {
                    moment.shows_arrow(&layout.event_layout.arrows[place as usize])
                }
                CaptionTarget::Call { .. } => caption.names_call(moment.now.instant()),
                CaptionTarget::Other => true,
            };
            own == depth && is_known && moment.shows(caption.from) && !floats(caption)
        };
        for caption in layout.captions(moment.session, chunk).iter().filter(here) {
            let dim = match caption.about {
                CaptionTarget::Event(lane, id) => moment.dim_event(lane, id),
                CaptionTarget::Arrow(place) => moment.dim_arrow(&layout.event_layout.arrows[place as usize]),
                CaptionTarget::Call { .. } | CaptionTarget::Other => "",
            };
            if let Some(line) = caption.leader {
                let (from, to) =
                    (pen.flow.place(line.from.0, line.from.1), pen.flow.place(line.to.0, line.to.1));
                let kind = if caption.class == "violation-text" { caption.class } else { "tie" };
                let class = format!("leader {kind}{dim}");
                pen.line(format!("{}~leader", caption.key), class, from, to);
            }
            let is_ahead = if touches { caption.from > moment.now.instant() } else { self.is_before(chunk) };
            let is_role = caption.class == "role-word";
            let is_message = matches!(caption.about, CaptionTarget::Arrow(_));
            let refusal = if is_role || is_message { refusal(moment, &caption.words.content) } else { "" };
            if is_role && layout.view.is_live() && !is_ahead {
                tag(pen, caption, format!("role-tag{refusal}{dim}"));
            }
            let class = format!("{}{refusal}{dim}{}", caption.class, if is_ahead { " ahead" } else { "" });
            let shape = pen.words(&caption.key, class, &caption.words).hue(caption.hue);
            shape.target = caption.target;
            if let Some((_, whole)) = &caption.block {
                shape.title(&**whole);
            }
        }
    }

    /// Draws a chunk's violation rings and note flags at `depth`.
    pub fn faults(&self, pen: &mut Pen, chunk: usize, depth: Depth) {
        let (layout, moment) = (self.layout, self.moment);
        let unit = layout.view.text_px / 12.0;
        let touches = self.touches(chunk);
        let here = |event: EventId| {
            let lane = layout.nodes.index(event.node)?;
            let x = layout.event_layout.event(lane, event.index)?;
            let place = at(x, layout.lanes.across(event.node)?);
            let happened = moment.trace.event(event)?.key.instant();
            let own = if touches { self.depth_of_mark(place, happened) } else { Depth::Below };
            let is_in_chunk = x >= chunk as f64 * CHUNK && x < (chunk + 1) as f64 * CHUNK;
            (is_in_chunk && own == depth && moment.shows_event(event)).then_some(place)
        };
        for (number, violation) in moment.trace.violations().iter().enumerate() {
            if let Some(place) = here(violation.event) {
                pen.circle(format!("violation-{number}"), "violation", place, 10.0 * unit)
                    .target(Target::Event(violation.event))
                    .title(format!("{} is broken: {}", violation.monitor, violation.text));
            }
        }
        for entry in &moment.session.scenario().script {
            let Action::Note { event, text } = &entry.action else { continue };
            if let Some(place) = here(*event) {
                let way = pen.way().glyph(place, FLAG, unit);
                pen.path(format!("note-{}", entry.id), "note", way)
                    .target(Target::Entry(entry.id))
                    .title(text.as_str());
            }
        }
    }
}

/// Frames a role, which tells it from the labels of messages.
fn tag(pen: &mut Pen, caption: &Caption, class: String) {
    let size = caption.words.size;
    let area = Area::of(&caption.words).padded(size * 0.3, size * 0.12);
    let (dx, dy) = area.reach();
    let (one, other) = (pen.flow.place(area.x - dx, area.y - dy), pen.flow.place(area.x + dx, area.y + dy));
    pen.rect(format!("{}~tag", caption.key), class, one, other, size * 0.3).hue(caption.hue);
}
