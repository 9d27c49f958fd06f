//! Places tracing spans as strips beside their lanes, with children below their parents.

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::{Instant, Lane};
use lightcone_sim::{NodeId, Ns, Session};

use crate::base::palette::lane_hue;
use crate::base::place::{Place, at};
use crate::base::text::{brief, shorten};
use crate::base::view::Flow;
use crate::layout::event_layout::EventLayout;
use crate::layout::lanes::Lanes;

#[derive(Clone, Debug)]
pub(crate) struct Strip {
    pub event: EventId,
    pub at: Instant,
    pub lasted: Ns,
    pub has_failed: bool,
    pub from: f64,
    pub to: f64,
    /// `near` and `far` are the strip's edges across the lanes.
    pub near: f64,
    pub far: f64,
    pub hue: u8,
    /// The position by which the label must end. Less than `to` if the next strip in the row overlaps this one.
    pub name_to: f64,
}

impl Strip {
    /// The label (name and duration), truncated to end before the position `known`. `None` if there is no room.
    pub fn name(&self, session: &dyn Session, flow: Flow, text: f64, known: f64) -> Option<String> {
        if flow != Flow::LeftToRight || self.far - self.near < text * 1.05 {
            return None;
        }
        let whole = format!("{} {}", session.words(self.event).unwrap_or_default(), brief(self.lasted));
        shorten(&whole, text, self.name_to.min(known) - self.from - text * 0.7)
    }

    /// Two opposite corners of the strip, clipped to a range of the axis.
    pub(crate) fn within(&self, (from, to): (f64, f64)) -> Option<(Place, Place)> {
        (self.from < to && self.to > from)
            .then(|| (at(self.from.max(from), self.near), at(self.to.min(to), self.far)))
    }
}

/// The least height of a strip, in px.
const MIN_STRIP_HEIGHT_PX: f64 = 3.0;

/// The strips of a run, lane by lane. Only logs have any.
pub(crate) fn strips(
    session: &dyn Session,
    lanes: &Lanes,
    event_layout: &EventLayout,
    text: f64,
) -> Vec<Strip> {
    let below = text * 0.55;
    let mut strips: Vec<Strip> = Vec::new();
    for (lane, (node, line)) in session.trace().lanes().enumerate() {
        let Some(across) = lanes.across_at(lane) else { continue };
        let room = (lanes.below(across) - below - text * 0.5).max(MIN_STRIP_HEIGHT_PX);
        let rows = Rows::new(session, node, line, (room / (MIN_STRIP_HEIGHT_PX + 1.0)) as usize);
        let height = (room / rows.ends.len().max(1) as f64 - 1.0).clamp(MIN_STRIP_HEIGHT_PX, text * 1.5);
        let mut last_in_row = vec![None; rows.ends.len()];
        for (event, index) in line.events.iter().zip(1..) {
            let id = EventId { node, index };
            let (Some(span), Some(from)) = (session.spans().span(id), event_layout.event(lane, index)) else {
                continue;
            };
            let (Some(lasted), Some(row)) = (span.lasted, rows.places[index as usize - 1]) else { continue };
            let near = across + below + row as f64 * (height + 1.0);
            let to = event_layout.axis.x_of((event.key.at + lasted, 0)).min(event_layout.end).max(from + 1.0);
            if let Some(last) = last_in_row[row].replace(strips.len()) {
                strips[last].name_to = strips[last].to.min(from);
            }
            strips.push(Strip {
                event: id,
                at: event.key.instant(),
                lasted,
                has_failed: span.failed,
                from,
                to,
                name_to: to,
                near,
                far: near + height,
                hue: lane_hue(lane),
            });
        }
    }
    strips
}

struct Rows {
    places: Vec<Option<usize>>,
    /// The end time of the last span in each row.
    ends: Vec<Ns>,
}

impl Rows {
    fn new(session: &dyn Session, node: NodeId, line: &Lane, most: usize) -> Rows {
        let mut rows = Rows { places: vec![None; line.events.len()], ends: Vec::new() };
        for index in 1..=line.events.len() as u32 {
            rows.place(session, EventId { node, index }, line, most.max(1));
        }
        rows
    }

    /// Assigns a span to the first free row below its parent's.
    fn place(&mut self, session: &dyn Session, id: EventId, line: &Lane, most: usize) {
        // With millisecond timestamps a child may sort before its parent, so place the ancestors first.
        let mut chain = vec![id];
        while let Some(outer) = chain.last().and_then(|&last| session.spans().span(last)?.parent) {
            // The parent may be missing if the run is not fully computed yet.
            let is_open = outer.node == id.node && self.places.get(outer.index as usize - 1) == Some(&None);
            if !is_open || chain.contains(&outer) {
                break;
            }
            chain.push(outer);
        }
        for id in chain.into_iter().rev() {
            let index = id.index as usize - 1;
            let Some(span) = session.spans().span(id).filter(|_| self.places[index].is_none()) else {
                continue;
            };
            let Some(lasted) = span.lasted else { continue };
            let outer = span.parent.filter(|outer| outer.node == id.node);
            let outer = outer.and_then(|outer| *self.places.get(outer.index as usize - 1)?);
            let first = outer.map_or(0, |row| row + 1);
            let at = line.events[index].key.at;
            let free = (first..self.ends.len()).find(|&row| self.ends[row] <= at);
            let row = free.unwrap_or(self.ends.len().max(first)).min(most - 1);
            self.ends.resize(self.ends.len().max(row + 1), Ns::ZERO);
            self.ends[row] = self.ends[row].max(at + lasted);
            self.places[index] = Some(row);
        }
    }
}
