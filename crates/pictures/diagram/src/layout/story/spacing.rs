//! Positions the marks of each column along the time axis. Lengths are in em.
//!
//! A mark's position is computed from the marks before it, so adding or changing later marks does not push earlier ones
//! aside.

use lightcone_sim::NodeId;
use lightcone_sim::ids::{EventId, MsgId};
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

/// The minimum distance between an arrow and the centre of a dot that it passes. Any closer, and the message would seem
/// to arrive at that event.
const DOT_CLEARANCE: f64 = 0.68;

/// To keep arrows out of dots, a mark is moved later in steps of `NUDGE`. At most `MAX_NUDGES` positions are tried.
pub(super) const NUDGE: f64 = 0.15;
const MAX_NUDGES: u32 = 120;

/// The space to reserve after a mark: for the text of a violation or a note (`SENTENCE_ROOM`), for a fault's label
/// (`FAULT_LABEL_ROOM`), and for the arrow of a message that is never handled (`LOST_ARROW_ROOM`).
const SENTENCE_ROOM: f64 = 8.0;
const FAULT_LABEL_ROOM: f64 = 5.5;
const LOST_ARROW_ROOM: f64 = 3.1;

/// The spacing of a column's marks, from loosest to densest. A greater value means a *shorter* column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Width {
    Wide,
    Tight,
    /// The densest spacing of an open column, used for example if the column would take over half of the board.
    Crowded,
    /// The column is drawn as `Fold::Narrow`: with smaller marks, and usually without the labels of messages.
    Narrow,
    /// Like `Narrow`, but only the heading's title gets space. Its detail is shown only if it happens to fit.
    Least,
}

impl Width {
    /// The minimum distance along the time axis from the sending of a strong message to its arrival.
    pub fn slant(self) -> f64 {
        match self {
            Width::Wide => 5.4,
            Width::Tight => 3.1,
            Width::Crowded => 2.2,
            Width::Narrow => 1.5,
            Width::Least => 1.1,
        }
    }

    /// The length over which the wait for a deciding timer is drawn to scale (see `clocks.rs`).
    fn timer(self) -> f64 {
        match self {
            Width::Wide => 18.0,
            Width::Tight | Width::Narrow => 16.5,
            Width::Crowded | Width::Least => 10.5,
        }
    }

    /// The minimum distance between two marks on the same lane. It also sets the margins at a column's ends.
    fn gap(self) -> f64 {
        match self {
            Width::Wide | Width::Tight => 1.2,
            Width::Crowded => 0.9,
            Width::Narrow | Width::Least => 0.7,
        }
    }
}

/// A mark: an event that is drawn, with its position and the constraints on that position.
#[derive(Clone, Copy, Debug)]
pub(super) struct PlacedEvent {
    pub at: Key,
    pub event: EventId,
    pub kind: EventKind,
    pub reason: Reason,
    arrival: Option<Arrival>,
    /// The space needed between this mark and the column's end, for a text or an undelivered message. Columns with
    /// dense spacing grant only half of it.
    pub room: f64,
    /// A lower bound for `x`. `pair.rs` sets it to align this mark with the same event on the other board.
    pub least_x: f64,
    /// The length that the event's Lamport or vector timestamp needs along the time axis. 0 if none is shown.
    stamp: f64,
    /// The time since the previous mark, as a fraction of the wait for the column's deciding timer (see `clocks.rs`). 0
    /// for a mark outside that wait.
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
    /// False for the start and the end of a partition, which are drawn as a band and not as dots.
    pub fn has_dot(&self) -> bool {
        !matches!(self.kind, EventKind::Cut | EventKind::Heal)
    }

    pub fn is_strong(&self, trace: &Trace, strong: &Set<MsgId>) -> bool {
        trace.received_at(self.event).chain(sent(trace, self.event)).any(|id| strong.contains(&id))
    }
}

/// The circle drawn for a mark, as an obstacle for arrows. `y` is the across coordinate of its lane.
#[derive(Clone, Copy)]
pub(super) struct Dot {
    x: f64,
    y: f64,
    /// The minimum distance that a passing arrow must keep from the centre.
    reach: f64,
}

impl Layout {
    fn dot(&self, mark: &PlacedEvent, width: Width) -> Option<Dot> {
        let y = self.lanes.across(mark.event.node).filter(|_| mark.has_dot())? / self.view.text_px;
        Some(Dot {
            x: mark.x,
            y,
            reach: if width >= Width::Narrow { DOT_CLEARANCE * SMALL } else { DOT_CLEARANCE },
        })
    }

    pub(super) fn dots(&self, parts: &[Part]) -> Vec<Dot> {
        parts
            .iter()
            .flat_map(|part| part.marks.iter().filter_map(|mark| self.dot(mark, part.width)))
            .collect()
    }
}

impl Board {
    /// The position of the moment `at`. A moment without a mark is put just after the previous mark of its column. If
    /// there is none, it is put at the column's start, or near the end of a strip.
    pub fn x_of(&self, at: Key) -> f64 {
        let index = self.parts.partition_point(|part| part.end < at).min(self.parts.len() - 1);
        let part = &self.parts[index];
        match part.marks[..part.marks.partition_point(|mark| mark.at <= at)].last() {
            Some(mark) if mark.at == at => mark.x,
            Some(mark) => mark.x + DOT_CLEARANCE,
            None if part.fold() == Fold::Strip => part.to - DOT_CLEARANCE,
            None => part.from,
        }
    }

    /// Stretches or squeezes all columns to this length.
    pub fn scale_to(&mut self, length: f64) {
        let factor = length / self.length();
        for part in &mut self.parts {
            part.from *= factor;
            part.to *= factor;
            part.marks.iter_mut().for_each(|mark| mark.x *= factor);
        }
    }
}

impl Writer<'_> {
    pub fn marks_of(&self, cast: &Cast) -> Vec<PlacedEvent> {
        let trace = self.session.trace();
        let mark = |(&at, &(event, reason)): (&Key, &(EventId, Reason))| {
            let kind = trace.event(event)?.kind;
            let arrival = trace.received_at(event).next().and_then(|id| {
                let sent = key_of(trace, trace.sender(id)?);
                let strong = self.subjects().map_or(&cast.strong, |subjects| &subjects.messages);
                Some(Arrival { sender: id.node, sent, is_strong: strong.contains(&id) })
            });
            let room = match kind {
                _ if has_sentence(self.session, event) => SENTENCE_ROOM,
                _ if !kind.is_activation() => FAULT_LABEL_ROOM,
                _ if sent(trace, event).any(|id| handler(trace, id, NEVER).is_none()) => LOST_ARROW_ROOM,
                _ => 0.0,
            };
            let stamp =
                self.stage.stamp(self.session, event).map_or(0.0, |stamp| match self.stage.view.flow {
                    Flow::LeftToRight => text::width(&stamp, 1.0) + DOT_CLEARANCE,
                    Flow::TopToBottom => LEADING + DOT_CLEARANCE,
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
        cast.events.iter().filter(|_| !self.telling.states).filter_map(mark).collect()
    }

    /// Positions the columns from the index `first` on, and their marks. Each column starts where the previous ends.
    pub fn space_out(&self, board: &mut Board, first: usize) {
        for index in first..board.parts.len() {
            let from = board.parts[..index].last().map_or(0.0, |before| before.to);
            let least = self.least_length(&board.parts[index]);
            board.parts[index].from = from;

            let mut to = self.place_marks(board, index, self.stretch_of(&board.parts[index]));
            // If the heading makes the column longer than its marks need, spread the marks out, by a factor of at most
            // 2. This applies to narrow columns, whose arrows are very short, and to all columns of a focus.
            if (board.parts[index].fold() == Fold::Narrow || self.stage.is_board()) && to - from < least - 1.0
            {
                to = self.place_marks(board, index, (least / (to - from)).min(2.0));
            }
            board.parts[index].to = to.max(from + least).max(board.parts[index].least_to);
        }
    }

    /// Positions the marks of the column at index `position`, in the order of time. Returns the position at which the
    /// marks allow the column to end.
    ///
    /// Each mark takes the earliest position that is after the previous mark, a gap after the previous mark on its own
    /// lane, and an arrow's length after the sending of the message that it handles. It then moves later until no arrow
    /// runs through a dot. `stretch` multiplies the gap and the arrow's length.
    ///
    /// For example, in a wide column B's receipt of a strong message is at least 5.4 em after A sends it, or 10.8 em
    /// with a `stretch` of 2, however long the message really took.
    fn place_marks(&self, board: &mut Board, position: usize, stretch: f64) -> f64 {
        let Part { from, width, .. } = board.parts[position];
        let gap = width.gap() * stretch;
        let across = |node| Some(self.stage.lanes.across(node)? / self.stage.view.text_px);

        let mut dots = self.stage.dots(&board.parts[..position]);
        let mut arrows: Vec<Line> = Vec::new();
        let mut to = if self.stage.is_board() { from } else { from + 2.0 * gap };

        for index in 0..board.parts[position].marks.len() {
            let (before, rest) = board.parts[position].marks.split_at(index);
            let mut mark = rest[0];
            mark.x = match before.last() {
                None => from + gap * 0.8,
                // Leave room for the arrow of a message to the crashed node, so that it ends before the recovery.
                Some(last) if mark.kind == EventKind::Recover && last.room == LOST_ARROW_ROOM => {
                    last.x + width.slant()
                }
                // Let the partition's wall begin well before the next mark, so that it is seen before a message hits
                // it.
                Some(last) if last.kind == EventKind::Cut && width < Width::Narrow => last.x + width.slant(),
                Some(last) if !last.kind.is_activation() => last.x + gap,
                Some(last) => last.x + gap / 5.0,
            };
            if let Some(on_lane) = before.iter().rfind(|it| it.event.node == mark.event.node) {
                mark.x = mark.x.max(on_lane.x + gap.max((on_lane.stamp + mark.stamp) / 2.0));
            }
            mark.x = mark.x.max(from + mark.stamp / 2.0).max(mark.least_x);
            mark.x = mark.x.max(
                before.last().map_or(from, |last| last.x) + mark.share * width.timer().min(self.room / 2.5),
            );
            // If time runs down, a timestamp's text extends to the next lane, so keep it clear of marks on all lanes.
            if let Some(last) = before.last().filter(|_| self.stage.view.flow == Flow::TopToBottom) {
                mark.x = mark.x.max(last.x + mark.stamp);
            }

            let mut start = None;
            if let Some(Arrival { sender, sent, is_strong }) = mark.arrival {
                let slant =
                    if is_strong { width.slant() } else { (width.slant() / 2.0).max(Width::Least.slant()) };
                let x = board.x_of(sent);
                mark.x = mark.x.max(x + slant * stretch);
                start = across(sender).map(|y| (x, y));
            }
            if let Some(dot) = self.stage.dot(&mark, width) {
                let dot = clear_place(dot, start, &dots, &arrows);
                mark.x = dot.x;
                dots.push(dot);
                arrows.extend(start.map(|from| Line { from, to: (dot.x, dot.y) }));
            }

            let is_short = width >= if self.stage.is_planned_whole() { Width::Tight } else { Width::Narrow };
            let room = if is_short { mark.room / 2.0 } else { mark.room };
            to = to.max(mark.x + room.max(gap).max(mark.stamp / 2.0));
            board.parts[position].marks[index] = mark;
        }
        to
    }
}

/// Moves `dot` later until no earlier arrow runs through it, and its own incoming arrow, which begins at `start`, runs
/// through no other dot. If no such position is near, takes the best one.
fn clear_place(dot: Dot, start: Option<(f64, f64)>, dots: &[Dot], arrows: &[Line]) -> Dot {
    let x = nudged(dot.x, NUDGE, &|x| {
        let near = arrows.iter().rev().take_while(|arrow| arrow.to.0 > x - DOT_CLEARANCE);
        let own = start.map_or(1.0, |from| clearance(Line { from, to: (x, dot.y) }, dots));
        near.map(|&arrow| clearance(arrow, &[Dot { x, ..dot }])).fold(own, f64::min)
    });
    Dot { x, ..dot }
}

/// Tries the positions `x`, `x + step`, and so on. Returns the first whose `clearance` is at least 1, or the best one
/// if none of the `MAX_NUDGES` positions has that much.
pub(super) fn nudged(x: f64, step: f64, clearance: &dyn Fn(f64) -> f64) -> f64 {
    let mut best = (x, 0.0);
    for x in (0..MAX_NUDGES).map(|nudge| x + f64::from(nudge) * step) {
        match clearance(x) {
            1.0.. => return x,
            own if own > best.1 => best = (x, own),
            _ => {}
        }
    }
    best.0
}

/// Scores how well an arrow avoids the dots on the lanes that it crosses: 1 if it keeps the required distance from all
/// of them, down to 0 if it runs through a dot's centre. `dots` must be in the order of time.
pub(super) fn clearance(arrow: Line, dots: &[Dot]) -> f64 {
    let shaft = Area::along(arrow);
    let later = dots.iter().rev().take_while(|dot| dot.x > arrow.from.0 - DOT_CLEARANCE);
    let passed = later.filter(|dot| (dot.y - arrow.from.1) * (dot.y - arrow.to.1) < 0.0);
    passed.map(|dot| shaft.distance((dot.x, dot.y)) / dot.reach).fold(1.0, f64::min)
}

/// The room to leave after a figure's last column, for the dotted rests of those `messages` that are in flight.
pub(super) fn rest_em(trace: &Trace, mut messages: impl Iterator<Item = MsgId>, now: Key) -> f64 {
    const REST_EM: f64 = 6.0;
    let is_flying = |id| trace.message(id).is_some_and(|it| it.is_under_way(now.instant()) && !it.is_held());
    if messages.any(is_flying) { REST_EM } else { 0.0 }
}
