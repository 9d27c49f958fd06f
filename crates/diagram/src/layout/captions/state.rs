//! Places the state pictures inside the diagram's body: spans on lanes, and quorum counts at events in focus.

use lightcone_sim::order::Key;

use crate::base::place::at;
use crate::base::view::Flow;
use crate::content::state::after;
use crate::content::state::cells::{Sign, cell};
use crate::layout::captions::writer::{CROSSINGS, Writer};
use crate::layout::labels::Area;
use crate::layout::tail::Reason;
use crate::layout::tail::cells::{BOX, flow, length};

/// Candidate positions for a count, best first, as (side of the event, downward offset in em).
const AROUND: [(f64, f64); 10] = [
    (1.0, 1.5),
    (1.0, -1.5),
    (-1.0, 1.5),
    (-1.0, -1.5),
    (0.0, 1.6),
    (0.0, -1.6),
    (1.0, 0.0),
    (-1.0, 0.0),
    (1.0, 2.9),
    (1.0, -2.9),
];

impl Writer<'_> {
    pub fn take_spans(&mut self) {
        let until = self.layout.hidden_after().map(Key::end_of);
        for span in self.layout.spans(self.session, self.span, until) {
            let (x, y) = self.flow().xy(at((span.from + span.reach) / 2.0, span.middle));
            let (wide, high) = self.flow().xy(at((span.reach - span.from) / 2.0, self.text * 0.7));
            self.occupancy.take(Area::upright(x, y, wide, high));
        }
        for stay in self.layout.stays().iter().filter(|stay| !stay.labels.is_empty()) {
            let (from, to) = stay.reach;
            let (x, y) = self.flow().xy(at((from + to) / 2.0, stay.middle));
            let (wide, high) = self.flow().xy(at((to - from) / 2.0, stay.half));
            self.occupancy.take(Area::upright(x, y, wide, high));
        }
    }

    /// Places each quorum count, dropping its text if space is short.
    pub fn reasons(&mut self) {
        let (layout, text) = (self.layout, self.text);
        for (event, picture) in layout.tail.decisions.iter() {
            let now = after(self.session.trace(), event.node, event.index);
            let Some((x, y)) = layout.event_at(*event).filter(|_| self.is_known(now.instant())) else {
                continue;
            };
            if !(self.span.0..self.span.1).contains(&self.flow().place(x, y).along) {
                continue;
            }
            let plain = cell(self.session, (event.node, now), picture, Some(picture));
            let mut named = plain.clone();
            if let Some(Sign::Text(verdict, _)) = named.pieces.last_mut().map(|piece| &mut piece.sign)
                && !verdict.contains(picture.name)
            {
                *verdict = format!("{}: {verdict}", picture.name);
            }
            let around = |wide: f64| {
                let half = (wide * text / 2.0, BOX * text / 2.0);
                AROUND.map(|(side, down)| {
                    Area::upright(x + side * (half.0 + text * 0.7), y + down * text, half.0, half.1)
                })
            };
            let [whole, short, figure] = [&named.pieces[..], &plain.pieces, &plain.pieces[..1]].map(length);
            let tries = [(whole, 0), (short, 0), (figure, 0), (figure, 1), (figure, CROSSINGS)];
            // Vertical lanes are too close together, so allow the count to cover them.
            let crossings = |area: &Area| match self.flow() {
                Flow::LeftToRight => self.occupancy.crossings(area),
                Flow::TopToBottom => self.occupancy.crossings_over_lanes(area),
            };
            let is_free = |area: &Area, most| crossings(area).is_some_and(|lines| lines <= most);
            let found = tries.into_iter().find_map(|(wide, most)| {
                Some((wide, around(wide).into_iter().find(|area| is_free(area, most))?))
            });
            let Some((wide, area)) = found else { continue };
            self.occupancy.take(area);
            let placed = flow(if wide < whole { &plain } else { &named }, (wide, BOX));
            let reason = Reason { at: (area.x - area.half.0, area.y), placed, title: plain.title };
            layout.tail.reasons.borrow_mut().insert((*event, picture.name), reason);
        }
    }
}
