//! The texts for the bands that show an event's causal past and future: their legend, and the names of two compared
//! events. Both are added to a finished scene, so that a selection moves no other text.

use std::rc::Rc;

use lightcone_sim::Session;
use lightcone_sim::ask::Answer;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;

use crate::base::classes::{Class, LayerKind};
use crate::base::place::{PlacedText, at};
use crate::base::scene::{Anchor, Geometry, Layer, Shape};
use crate::base::text::width;
use crate::base::view::{Flow, Selected};
use crate::content::related::Related;
use crate::layout::Layout;
use crate::layout::geometry::{Area, Line};
use crate::shapes::cones::cones;
use crate::shapes::pen::Pen;

/// The classes of the legend's swatches, each with the word that joins it to an event's name, as in `concurrent with
/// a`.
const ENTRIES: [(&str, &str); 3] = [("past", "of"), ("future", "of"), ("concurrent", "with")];
/// The entries with their meanings, for a legend that has the room.
const EXPLAINED: [&str; 3] = ["past: may have caused it", "future: it may cause this", "concurrent: neither"];

/// The room before an entry's words and after them, and the legend's height, in em.
const SWATCH_ROOM_EM: f64 = 1.7;
const ENTRY_GAP_EM: f64 = 0.5;
const HEIGHT: f64 = 1.5;

/// The most places along the axis that are tried for the legend.
const MAX_PLACES: u32 = 60;

/// The places for an event's name, in em from its dot, the best first.
const NAME_OFFSETS_EM: [(f64, f64); 8] =
    [(0.0, -1.5), (0.0, 1.5), (-1.3, -1.3), (1.3, -1.3), (-1.3, 1.3), (1.3, 1.3), (-1.5, 0.0), (1.5, 0.0)];

/// Covering a text or a dot costs as much as covering this many arrows.
const COVERING_COST: usize = 8;

impl Layout {
    /// Labels events with the short names that `answer` gives them, such as `a` and `b`, and draws the causal past and
    /// future of the first of these events.
    pub(crate) fn draw_order(
        &self,
        session: &dyn Session,
        answer: &Answer,
        now: Key,
        layers: &mut Vec<Layer>,
    ) {
        let Some(&(first, _)) = answer.names.first() else { return };
        let Some(bands) = layers.iter_mut().find(|layer| layer.is(LayerKind::Cones)) else { return };
        let Some(related) = Related::new(session.trace(), Selected::Event(first)) else { return };
        let mut pen = Pen::new(self.view.flow);
        cones(&mut pen, self, session.trace(), &related, now);
        bands.shapes = Rc::new(std::mem::take(&mut pen.shapes));

        let em = self.view.text_px;
        let is_drawn = |id: EventId| {
            let is_hidden =
                self.view.hide_future && id.index > session.trace().node_count_until(id.node, now);
            !is_hidden && (!self.is_story() || self.draws(session.trace(), Selected::Event(id)))
        };
        let mut taken = obstacles(layers);
        for (id, name) in answer.names.iter().filter(|(id, name)| session.caption(*id) != Some(name)) {
            let Some((x, y)) = self.event_at(*id).filter(|_| is_drawn(*id)) else { continue };
            let places =
                NAME_OFFSETS_EM.map(|(dx, dy)| Area::upright(x + dx * em, y + dy * em, 0.5 * em, 0.6 * em));
            let inside = places.into_iter().filter(|place| place.x.min(place.y) > 0.7 * em);
            let Some(place) = least_obstructed_place(inside, &taken) else { continue };
            taken.push((place, COVERING_COST));

            let words = PlacedText::unplaced(name, 1.3 * em, true);
            let words = PlacedText { x: place.x, y: place.y + 0.4 * em, anchor: Anchor::Middle, ..words };
            pen.words(id.to_string(), "event-letter", &words);
        }
        layers.push(Layer { name: "letters", chunk: 0, shapes: Rc::new(pen.shapes) });
    }

    /// The legend of a light cone, if `layers` have one. It stands within `window`, a span of the time
    /// axis, where it covers least. `answer` may name its event.
    pub fn legend(&self, layers: &[Layer], window: (f64, f64), answer: Option<&Answer>) -> Option<Layer> {
        layers.iter().find(|layer| layer.is(LayerKind::Cones) && !layer.shapes.is_empty())?;
        let em = self.view.text_px;
        let flow = self.view.flow;
        let (from, to) = (window.0.max(0.0), window.1.min(self.length()));

        let name = answer.and_then(|answer| answer.names.first()).map(|(_, name)| name);
        let name = name.filter(|_| flow == Flow::LeftToRight && to - from > 32.0 * em);
        let texts = ENTRIES
            .map(|(kind, joint)| name.map_or(kind.to_owned(), |name| format!("{kind} {joint} {name}")));
        let length = |text: &String| width(text, em) + (SWATCH_ROOM_EM + ENTRY_GAP_EM) * em;
        let explained = EXPLAINED.map(str::to_owned);
        let has_room =
            flow == Flow::LeftToRight && explained.iter().map(length).sum::<f64>() + 4.0 * em < to - from;
        let texts = if name.is_none() && has_room { explained } else { texts };
        let size = Area::upright(0.0, 0.0, texts.iter().map(length).sum::<f64>() / 2.0, HEIGHT * em / 2.0);
        let place = least_obstructed_place(self.legend_places(size, (from, to)), &obstacles(layers))?;

        // The legend is upright in either flow.
        let mut pen = Pen::new(Flow::LeftToRight);
        let (corner, opposite) = place.corners(pen.flow);
        pen.rect("ground", "cone-legend", corner, opposite, em / 4.0);
        let mut x = corner.along;
        for ((kind, _), text) in ENTRIES.into_iter().zip(&texts) {
            let [one, other] = [-0.5, 0.5].map(|side| at(x + (0.85 + side) * em, place.y + side * 0.9 * em));
            pen.rect(format!("{kind}~swatch"), format!("cone-swatch {kind}"), one, other, em / 5.0);
            let words = PlacedText {
                x: x + SWATCH_ROOM_EM * em,
                y: place.y + 0.35 * em,
                ..PlacedText::unplaced(text, em, false)
            };
            pen.words(kind, "cone-word", &words);
            x += length(text);
        }
        Some(Layer { name: "legend", chunk: 0, shapes: Rc::new(pen.shapes) })
    }

    /// The positions to try for the legend, best first: in the margins, and then beside the outer lanes. If time runs
    /// down, the legend crosses the lanes.
    fn legend_places(&self, size: Area, (from, to): (f64, f64)) -> impl Iterator<Item = Area> {
        let em = self.view.text_px;
        let flow = self.view.flow;
        let half = flow.place(size.half.0 + 2.0, size.half.1 + 2.0);
        let far = self.lanes.size - half.across;
        let rows = match flow {
            Flow::LeftToRight if self.is_story() => {
                vec![far, self.lanes.to - half.across, self.lanes.from + half.across]
            }
            Flow::LeftToRight => {
                vec![half.across, self.lanes.from + half.across, self.lanes.to - half.across]
            }
            Flow::TopToBottom => vec![far, half.across],
        };

        let steps = (((to - from - 2.0 * half.along) / em) as u32).min(MAX_PLACES);
        rows.into_iter().flat_map(move |across| {
            (0..=steps).map(move |step| {
                let inset = half.along + f64::from(step) * em;
                let along = if flow == Flow::LeftToRight { from + inset } else { to - inset };
                let (x, y) = flow.xy(at(along, across));
                Area { x, y, ..size }
            })
        })
    }
}

/// The areas of the texts, dots and arrows, each with the cost of covering it.
fn obstacles(layers: &[Layer]) -> Vec<(Area, usize)> {
    let area = |shape: &Shape| match shape.geometry {
        Geometry::Circle { cx, cy, r } => Some((Area::upright(cx, cy, r, r), COVERING_COST)),
        Geometry::Line { x1, y1, x2, y2 } if shape.has(Class::Arrow) => {
            Some((Area::along(Line { from: (x1, y1), to: (x2, y2) }), 1))
        }
        _ => Some((shape.text_area()?.padded(4.0, 0.0), COVERING_COST)),
    };
    layers.iter().flat_map(|layer| layer.shapes.iter()).filter_map(area).collect()
}

fn least_obstructed_place(places: impl Iterator<Item = Area>, taken: &[(Area, usize)]) -> Option<Area> {
    places.min_by_key(|place| {
        taken.iter().filter(|(area, _)| area.overlaps(place)).map(|(_, cost)| cost).sum::<usize>()
    })
}
