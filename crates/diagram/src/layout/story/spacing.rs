//! Places a column's marks along the time axis, each from those before it. So a later mark moves no earlier one.
//! Lengths are in em.

use lightcone_sim::ids::{EventId, MsgId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{EventKind, Trace};

use crate::base::text::{self, LEADING};
use crate::base::view::Flow;
use crate::content::cast::{Cast, NEVER, Reason, handler, has_sentence, key_of, sent};
use crate::layout::Layout;
use crate::layout::geometry::{Area, Line};
use crate::layout::story::board::{Board, Part, Writer};
use crate::layout::story::{Fold, SMALL};

/// The least distance from an arrow to the middle of another event's dot.
const CLEAR: f64 = 0.68;

/// A mark moves on by this much, so many times at most, until no arrow runs through a dot.
pub(super) const NUDGE: f64 = 0.15;
const NUDGES: u32 = 120;

/// The room for a violation's sentence or a note, for a fault's word, and for a message that does not arrive.
const SENTENCE: f64 = 8.0;
const FAULT: f64 = 5.5;
const LOSS: f64 = 3.1;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Width {
    Wide,
    Tight,
    /// The column would take over half of the board.
    Crowded,
    /// The column has no labels of messages.
    Narrow,
    /// The column also lacks room for its heading's detail.
    Least,
}

impl Width {
    /// The length of a strong arrow.
    pub fn slant(self) -> f64 {
        match self {
            Width::Wide => 5.4,
            Width::Tight => 3.1,
            Width::Crowded => 2.2,
            Width::Narrow => 1.5,
            Width::Least => 1.1,
        }
    }

    /// The length of a deciding timer.
    fn timer(self) -> f64 {
        match self {
            Width::Wide => 18.0,
            Width::Tight | Width::Narrow => 16.5,
            Width::Crowded | Width::Least => 10.5,
        }
    }

    /// The least distance between two marks of one lane, which is also a column's margin.
    fn gap(self) -> f64 {
        match self {
            Width::Wide | Width::Tight => 1.2,
            Width::Crowded => 0.9,
            Width::Narrow | Width::Least => 0.7,
        }
    }
}

/// An event that has a position of its own.
#[derive(Clone, Copy, Debug)]
pub(super) struct PlacedEvent {
    pub at: Key,
    pub event: EventId,
    pub kind: EventKind,
    pub reason: Reason,
    arrival: Option<Arrival>,
    /// The least distance to the end of an open column.
    pub room: f64,
    /// The least `x`, by which another board keeps this one in step.
    pub least_x: f64,
    /// The length of the event's logical timestamp, or 0.
    stamp: f64,
    /// The time since the mark before, as a share of the column's deciding timer. 0 outside that timer.
    pub share: f64,
    pub x: f64,
}

/// The message that an event handles.
#[derive(Clone, Copy, Debug)]
struct Arrival {
    sender: NodeId,
    sent: Key,
    is_strong: bool,
}

impl PlacedEvent {
    /// A band stands for the events of a cut.
    pub fn has_dot(&self) -> bool {
        !matches!(self.kind, EventKind::Cut | EventKind::Heal)
    }

    pub fn is_strong(&self, trace: &Trace, strong: &Set<MsgId>) -> bool {
        trace.received_at(self.event).chain(sent(trace, self.event)).any(|id| strong.contains(&id))
    }
}

#[derive(Clone, Copy)]
pub(super) struct Dot {
    x: f64,
    y: f64,
    /// The least distance of a passing arrow.
    reach: f64,
}

impl Layout {
    fn dot(&self, stop: &PlacedEvent, width: Width) -> Option<Dot> {
        let y = self.lanes.across(stop.event.node).filter(|_| stop.has_dot())? / self.view.text_px;
        Some(Dot { x: stop.x, y, reach: if width >= Width::Narrow { CLEAR * SMALL } else { CLEAR } })
    }

    pub(super) fn dots(&self, parts: &[Part]) -> Vec<Dot> {
        parts
            .iter()
            .flat_map(|part| part.stops.iter().filter_map(|stop| self.dot(stop, part.width)))
            .collect()
    }
}

impl Board {
    /// The position of an event. One that is not drawn stands just after the last one that is.
    pub fn x_of(&self, at: Key) -> f64 {
        let place = self.parts.partition_point(|part| part.end < at).min(self.parts.len() - 1);
        let part = &self.parts[place];
        match part.stops[..part.stops.partition_point(|stop| stop.at <= at)].last() {
            Some(stop) if stop.at == at => stop.x,
            Some(stop) => stop.x + CLEAR,
            None if part.fold() == Fold::Strip => part.to - CLEAR,
            None => part.from,
        }
    }

    /// Stretches or squeezes all columns to this length.
    pub fn scale_to(&mut self, length: f64) {
        let factor = length / self.length();
        for part in &mut self.parts {
            part.from *= factor;
            part.to *= factor;
            part.stops.iter_mut().for_each(|stop| stop.x *= factor);
        }
    }
}

impl Writer<'_> {
    pub fn stops_of(&self, cast: &Cast) -> Vec<PlacedEvent> {
        let trace = self.session.trace();
        let stop = |(&at, &(event, reason)): (&Key, &(EventId, Reason))| {
            let kind = trace.event(event)?.kind;
            let arrival = trace.received_at(event).next().and_then(|id| {
                let sent = key_of(trace, trace.sender(id)?);
                let strong = self.subjects().map_or(&cast.strong, |subjects| &subjects.messages);
                Some(Arrival { sender: id.node, sent, is_strong: strong.contains(&id) })
            });
            let room = match kind {
                _ if has_sentence(self.session, event) => SENTENCE,
                _ if !kind.is_activation() => FAULT,
                _ if sent(trace, event).any(|id| handler(trace, id, NEVER).is_none()) => LOSS,
                _ => 0.0,
            };
            let stamp =
                self.stage.stamp(self.session, event).map_or(0.0, |stamp| match self.stage.view.flow {
                    Flow::LeftToRight => text::width(&stamp, 1.0) + CLEAR,
                    Flow::TopToBottom => LEADING + CLEAR,
                });
            Some(PlacedEvent {
                at,
                event,
                kind,
                reason,
                arrival,
                room,
                stamp,
                share: 0.0,
                least_x: 0.0,
                x: 0.0,
            })
        };
        cast.events.iter().filter(|_| !self.telling.states).filter_map(stop).collect()
    }

    /// Places the columns from the index `first` on.
    pub fn space_out(&self, board: &mut Board, first: usize) {
        for place in first..board.parts.len() {
            let from = board.parts[..place].last().map_or(0.0, |before| before.to);
            let least = self.least_length(&board.parts[place]);
            board.parts[place].from = from;

            let mut to = self.place_stops(board, place, self.stretch_of(&board.parts[place]));
            // The short arrows of a narrow column, and all of a focus, take the room that their heading leaves them.
            if (board.parts[place].fold() == Fold::Narrow || self.stage.is_board()) && to - from < least - 1.0
            {
                to = self.place_stops(board, place, (least / (to - from)).min(2.0));
            }
            board.parts[place].to = to.max(from + least).max(board.parts[place].least_to);
        }
    }

    /// Places a column's marks as closely as their arrows allow, times `stretch`. Returns the column's end.
    fn place_stops(&self, board: &mut Board, place: usize, stretch: f64) -> f64 {
        let Part { from, width, .. } = board.parts[place];
        let gap = width.gap() * stretch;
        let across = |node| Some(self.stage.lanes.across(node)? / self.stage.view.text_px);

        let mut dots = self.stage.dots(&board.parts[..place]);
        let mut arrows: Vec<Line> = Vec::new();
        let mut to = if self.stage.is_board() { from } else { from + 2.0 * gap };

        for index in 0..board.parts[place].stops.len() {
            let (before, rest) = board.parts[place].stops.split_at(index);
            let mut stop = rest[0];
            stop.x = match before.last() {
                None => from + gap * 0.8,
                // The messages that found the node down must end before it recovers.
                Some(last) if stop.kind == EventKind::Recover && last.room == LOSS => last.x + width.slant(),
                // A wall must be seen before anything runs into it.
                Some(last) if last.kind == EventKind::Cut && width < Width::Narrow => last.x + width.slant(),
                Some(last) if !last.kind.is_activation() => last.x + gap,
                Some(last) => last.x + gap / 5.0,
            };
            if let Some(on_lane) = before.iter().rfind(|it| it.event.node == stop.event.node) {
                stop.x = stop.x.max(on_lane.x + gap.max((on_lane.stamp + stop.stamp) / 2.0));
            }
            stop.x = stop.x.max(from + stop.stamp / 2.0).max(stop.least_x);
            stop.x = stop.x.max(
                before.last().map_or(from, |last| last.x) + stop.share * width.timer().min(self.room / 2.5),
            );
            // If time runs down, a timestamp reaches across to the next lane.
            if let Some(last) = before.last().filter(|_| self.stage.view.flow == Flow::TopToBottom) {
                stop.x = stop.x.max(last.x + stop.stamp);
            }

            let mut start = None;
            if let Some(Arrival { sender, sent, is_strong }) = stop.arrival {
                let slant =
                    if is_strong { width.slant() } else { (width.slant() / 2.0).max(Width::Least.slant()) };
                let x = board.x_of(sent);
                stop.x = stop.x.max(x + slant * stretch);
                start = across(sender).map(|y| (x, y));
            }
            if let Some(dot) = self.stage.dot(&stop, width) {
                let dot = clear_place(dot, start, &dots, &arrows);
                stop.x = dot.x;
                dots.push(dot);
                arrows.extend(start.map(|from| Line { from, to: (dot.x, dot.y) }));
            }

            let is_short = width >= if self.stage.is_planned_whole() { Width::Tight } else { Width::Narrow };
            let room = if is_short { stop.room / 2.0 } else { stop.room };
            to = to.max(stop.x + room.max(gap).max(stop.stamp / 2.0));
            board.parts[place].stops[index] = stop;
        }
        to
    }
}

/// Moves a dot on until it is clear of all arrows, and its own arrow from `start` of all dots.
fn clear_place(dot: Dot, start: Option<(f64, f64)>, dots: &[Dot], arrows: &[Line]) -> Dot {
    let x = nudged(dot.x, NUDGE, &|x| {
        let near = arrows.iter().rev().take_while(|arrow| arrow.to.0 > x - CLEAR);
        let own = start.map_or(1.0, |from| clearance(Line { from, to: (x, dot.y) }, dots));
        near.map(|&arrow| clearance(arrow, &[Dot { x, ..dot }])).fold(own, f64::min)
    });
    Dot { x, ..dot }
}

/// The first position from `x` on that has a `clearance` of 1, or else the one that has most.
pub(super) fn nudged(x: f64, step: f64, clearance: &dyn Fn(f64) -> f64) -> f64 {
    let mut best = (x, 0.0);
    for x in (0..NUDGES).map(|nudge| x + f64::from(nudge) * step) {
        match clearance(x) {
            1.0.. => return x,
            own if own > best.1 => best = (x, own),
            _ => {}
        }
    }
    best.0
}

/// An arrow's least distance to the dots between its two lanes, as a share of what they need, and at most 1. The dots
/// are in the order of time.
pub(super) fn clearance(arrow: Line, dots: &[Dot]) -> f64 {
    let shaft = Area::along(arrow);
    let later = dots.iter().rev().take_while(|dot| dot.x > arrow.from.0 - CLEAR);
    let passed = later.filter(|dot| (dot.y - arrow.from.1) * (dot.y - arrow.to.1) < 0.0);
    passed.map(|dot| shaft.distance((dot.x, dot.y)) / dot.reach).fold(1.0, f64::min)
}
