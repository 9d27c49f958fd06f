//! The cluster's texts that belong to no node, and the obstacles that all texts avoid.

use crate::base::palette::hue_in;
use crate::base::place::{Place, PlacedText};
use crate::base::scene::{Anchor, Target};
use crate::base::text::{shorten, width};
use crate::base::view::{Flow, Labels};
use crate::content::flights::{Flight, State};
use crate::layout::cluster::cuts::{Cut, pieces};
use crate::layout::geometry::{Area, Line};
use crate::layout::placer::nearby::{Label, Near};
use crate::layout::placer::occupancy::Kind;
use crate::layout::shaft::Shaft;
use crate::shapes::cluster::{Painter, Track};
use crate::shapes::pen::Pen;
use lightcone_sim::words::title;

/// Up to this many nodes, texts keep off all links where they can, so that they stay in place while messages fly.
const FEW_NODES: usize = 12;
/// The width of the top right corner, which is kept for the note about texts without room. In em.
const NOTE_WIDTH_EM: f64 = 11.0;

impl Painter<'_> {
    pub(super) fn take_marks(&mut self, cuts: &[Cut], flights: &[Flight]) {
        let text = self.view.text_px;
        let nodes = self.places.nodes.clone();
        for (number, &(node, index)) in nodes.iter().enumerate() {
            self.occupancy.take(self.area_of((node, index)));
            for &(_, other) in
                nodes[..number.min(self.places.servers)].iter().filter(|_| nodes.len() <= FEW_NODES)
            {
                self.occupancy.add(Kind::Lane, line(index, other).padded(0.0, text * 0.6), None);
            }
        }
        for flight in flights {
            let Some(track) = self.track(flight) else { continue };
            self.occupancy.add(Kind::Dot, self.head(flight, &track), None);
            self.occupancy.add(Kind::Arrow, line(track.shaft.from, track.here), None);
        }
        for [from, to] in pieces(cuts) {
            self.occupancy.add(Kind::Rule, line(from, to), None);
        }

        let (right, bottom) = self.room;
        self.occupancy.take(Area::upright(right, 0.0, (NOTE_WIDTH_EM + 0.5) * text, 1.5 * text));
        self.occupancy.take(Area::upright(right / 2.0, bottom, right / 2.0, 1.9 * text));
    }

    /// The mark at a message's current position.
    fn head(&self, flight: &Flight, &Track { shaft, here }: &Track) -> Area {
        let text = self.view.text_px;
        let length = shaft.part(text * 1.15).min(1.0);
        let tip = flight.part.max(length);
        let point = Area::point(Flow::LeftToRight.xy(here)).padded(text * 0.7, text * 0.7);
        let arrowhead = line(shaft.after(tip - length), shaft.after(tip)).padded(0.0, text * 0.45);
        match flight.state {
            State::Held => point,
            State::Lost(_) => Area::enclosing([point, arrowhead].into_iter()),
            _ => Area::enclosing([arrowhead].into_iter()),
        }
    }

    /// Lists the cuts in the top left corner.
    pub(super) fn names_of_cuts(&mut self, pen: &mut Pen, cuts: &[Cut]) {
        let text = self.view.text_px;
        let mut corner = Area::point((text * 0.5, text * 1.2));
        for cut in cuts {
            let words = PlacedText::unplaced(&cut.name, text, true);
            let Some(label) = self.occupancy.label(Near::required(corner, (1.0, 0.0), text), &words) else {
                self.left_out.push(cut.name.clone());
                continue;
            };
            corner.y = label.area.y + label.area.half.1 + text * 0.8;
            let label = Label { leader: None, ..label };
            pen.label(
                &format!("cut-{}", cut.entry),
                "cut-name",
                &label,
                None,
                Some(Target::Entry(cut.entry)),
            );
        }
    }

    /// Labels the messages. Routine messages are placed last, so the others get the best places.
    pub(super) fn labels(&mut self, pen: &mut Pen, flights: &[Flight]) {
        let text = self.view.text_px;
        for routine in [false, true] {
            for flight in flights.iter().filter(|_| !routine || !self.view.fold_routine) {
                let content = self.session.message(flight.id).filter(|content| content.routine == routine);
                let Some((content, track)) = content.zip(self.track(flight)) else { continue };
                let label = match self.view.labels {
                    Labels::Full => content.label.as_str(),
                    Labels::Kinds => content.kind,
                    Labels::None => return,
                };
                let words =
                    PlacedText::unplaced(shorten(label, text, text * 12.0).unwrap_or_default(), text, false);

                // Each message travels on the right of its link and replies travel on the other side, so put the label
                // on the right.
                let Shaft { from, to } = track.shaft;
                let right = (from.across - to.across, to.along - from.along);
                let near = Near::optional(self.head(flight, &track), right, text);
                if let Some(label) = self.occupancy.label(near, &words) {
                    let client = flight.id.node.is_client() || flight.to.is_client();
                    let class = if client { "label client" } else { "label" };
                    let target = Some(Target::Message(flight.id));
                    pen.label(
                        &format!("{}l", flight.id),
                        class,
                        &label,
                        hue_in(self.session, content.epoch),
                        target,
                    );
                }
            }
        }
    }

    pub(super) fn last_event_caption(&self, pen: &mut Pen) {
        let text = self.view.text_px;
        let Some(last) = self.session.trace().last_event(self.frame.now) else { return };
        let Some(caption) = shorten(&title(self.session, last), text, self.room.0 - text * 2.0) else {
            return;
        };
        let (x, y) = (self.room.0 / 2.0, self.room.1 - text * 0.9);
        let words = PlacedText { x, y, anchor: Anchor::Middle, ..PlacedText::unplaced(caption, text, false) };
        pen.words("happened", "happened", &words).target(Target::Event(last));
    }

    pub(super) fn note(&self, pen: &mut Pen) {
        let text = self.view.text_px;
        let named = format!("no room for {}", self.left_out.join(", "));
        let content = match self.left_out.len() {
            0 => return,
            _ if width(&named, 1.0) <= NOTE_WIDTH_EM => named,
            1 => "1 detail left out".to_owned(),
            count => format!("{count} details left out"),
        };
        let (x, y) = (self.room.0 - text * 0.4, text * 1.2);
        pen.left_out(
            &PlacedText { x, y, anchor: Anchor::End, ..PlacedText::unplaced(content, text, false) },
            &self.left_out,
        )
        .for_author();
    }
}

fn line(from: Place, to: Place) -> Area {
    Area::along(Line { from: (from.along, from.across), to: (to.along, to.across) })
}
