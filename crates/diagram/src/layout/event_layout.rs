//! Positions each event on its line, and each message between two events.

use std::rc::Rc;

use lightcone_sim::ids::MsgId;
use lightcone_sim::session::Session;
use lightcone_sim::sorted::Map;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{FateKind, Instant, MessageRecord, Trace};

use crate::base::palette::hue;
use crate::base::view::{Space, TimeScale, View};
use crate::content::flights::ending;
use crate::content::fold::{Folds, MessageSummary};
use crate::layout::lanes::Lanes;
use crate::layout::measures::{CHUNK, COLUMN, LEAD, TAIL, measures};
use crate::layout::scale::{Axis, Gaps};
use crate::layout::slots::{Marks, axis, place_quiet};

/// A message on the picture. Times are the run's, places are px along the axis.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Arrow {
    pub id: MsgId,
    /// Sender and receiver, by `Nodes::index`.
    pub from: usize,
    pub to: usize,
    pub sent: Instant,
    /// When it arrives or is lost; `Ns::NEVER` for a message that is held.
    pub over: Instant,
    /// Up to where it then waits on its receiver's lane, and until when; `Ns::NEVER`: nobody has handled it yet.
    pub wait: Option<(f64, Instant)>,
    /// Where it sets out.
    pub x0: f64,
    /// Where it lands, or would have.
    pub x1: f64,
    /// How much of the way it makes: 1 unless it is lost.
    pub part: f64,
    pub fate: FateKind,
    pub held: bool,
    pub by_hand: bool,
    /// The receiver's event that handles it, or 0.
    pub landed: u32,
    /// The sender's event.
    pub event: u32,
    pub epoch: Option<u8>,
    pub routine: bool,
    /// Its shaft is drawn in ink, apart from the phases before and after it.
    pub inked: bool,
    /// It goes to a client or comes from one.
    pub client: bool,
    /// It says something else than its sender said.
    pub forged: bool,
    /// Drawn only while it is under way or selected.
    pub folded: bool,
    /// Never drawn.
    pub hidden: bool,
    /// How far beside their lanes its ends stand: where two runs lie over one another, each has its own side.
    pub lift: (f64, f64),
}

impl Arrow {
    /// How far along it is where it ends.
    pub fn x_end(&self) -> f64 {
        self.x0 + (self.x1 - self.x0) * self.part
    }
}

/// A stretch of the time axis, with the messages that set out in it.
#[derive(Clone, Debug)]
pub(crate) struct Chunk {
    /// Indices into [`EventLayout::arrows`].
    pub arrows: Vec<u32>,
    /// How many of them are drawn though nothing is under way or selected.
    pub drawn: usize,
    /// How far any of them reaches.
    pub reach: f64,
    /// The first sending and the last end among them.
    pub times: Option<(Instant, Instant)>,
}

/// More messages than this in a chunk are drawn together, without labels or marks of their own.
const DENSE: usize = 420;

impl Chunk {
    /// Whether there is too much in it for each to be seen.
    pub fn is_dense(&self) -> bool {
        self.drawn > DENSE
    }
}

/// So far apart, at text of 12 px, are messages that would lie over one another.
const TWINS: f64 = 5.0;

/// Everything with its place.
#[derive(Debug)]
pub(crate) struct EventLayout {
    pub axis: Axis,
    /// By lane and event: how far along it is.
    pub events: Vec<Vec<f64>>,
    pub arrows: Vec<Arrow>,
    /// When messages were lost, in order.
    pub lost: Vec<Instant>,
    /// By lane: where its own messages begin among the arrows.
    first: Vec<u32>,
    copies: Map<MsgId, u32>,
    pub chunks: Vec<Chunk>,
    pub length: f64,
    /// Where the run ends; beyond it is only what is still under way then.
    pub end: f64,
    /// Width of a column in logical order.
    pub column: f64,
    /// The part that holds the focus, if that is framed.
    pub window: Option<(f64, f64)>,
    /// What has a place; nothing from afar.
    marks: Option<Rc<Marks>>,
}

impl EventLayout {
    /// Gives everything in a run its place. Reuses results computed for the same run at another zoom.
    pub fn new(
        known: Option<&EventLayout>,
        session: &dyn Session,
        view: &View,
        space: &Space,
        lanes: &Lanes,
        folds: &Rc<Folds>,
    ) -> EventLayout {
        let trace = session.trace();
        let measures = measures(session, view, space);
        let marks = Marks::of(known.and_then(|known| known.marks.as_ref()), trace, view, lanes, folds);
        let placed = axis(trace, view, space, &marks, measures);
        EventLayout {
            marks: Some(marks),
            ..EventLayout::on_axis(trace, view, (lanes, folds), placed, measures)
        }
    }

    /// Gives all but what is drawn of events its place along an axis (those have theirs; others: NaN).
    pub fn on_axis(
        trace: &Trace,
        view: &View,
        (lanes, folds): (&Lanes, &Folds),
        (axis, mut events): (Axis, Vec<Vec<f64>>),
        (gaps, column): (Gaps, f64),
    ) -> EventLayout {
        place_quiet(trace, &axis, &mut events);
        let mut event_layout = EventLayout {
            axis,
            events,
            arrows: Vec::new(),
            lost: Vec::new(),
            first: Vec::new(),
            copies: Map::new(),
            chunks: Vec::new(),
            length: 0.0,
            end: 0.0,
            column,
            window: None,
            marks: None,
        };
        event_layout.add_arrows(trace, view, lanes, folds, gaps);
        let lost =
            |arrow: &&Arrow| matches!(arrow.fate, FateKind::Dropped | FateKind::Cut | FateKind::ToCrashed);
        event_layout.lost = event_layout
            .arrows
            .iter()
            .filter(lost)
            .map(|arrow| arrow.wait.map_or(arrow.over, |wait| wait.1))
            .collect();
        event_layout.lost.sort();
        event_layout.measure(trace);
        event_layout.cut_into_chunks();
        event_layout
    }

    /// True time, in which nothing has a place of its own.
    pub fn bare(trace: &Trace, px_per_s: f64) -> EventLayout {
        let axis = Axis::straight(LEAD, px_per_s);
        let end = axis.x_of((trace.reached(), u32::MAX));
        let mut event_layout = EventLayout {
            axis,
            events: vec![Vec::new(); trace.nodes().len()],
            arrows: Vec::new(),
            lost: Vec::new(),
            first: Vec::new(),
            copies: Map::new(),
            chunks: Vec::new(),
            length: end + TAIL,
            end,
            column: COLUMN,
            window: None,
            marks: None,
        };
        event_layout.cut_into_chunks();
        event_layout
    }

    /// How far along an event is.
    pub fn event(&self, lane: usize, index: u32) -> Option<f64> {
        self.events.get(lane)?.get(index.checked_sub(1)? as usize).copied()
    }

    /// A message's arrow.
    pub fn arrow(&self, trace: &Trace, id: MsgId) -> Option<&Arrow> {
        let place = if id.is_copy() {
            *self.copies.get(&id)?
        } else {
            let lane = trace.nodes().index(id.node)?;
            let place = self.first.get(lane)? + id.seq.checked_sub(1)?;
            if place >= *self.first.get(lane + 1)? {
                return None;
            }
            place
        };
        self.arrows.get(place as usize)
    }

    fn add_arrows(&mut self, trace: &Trace, view: &View, lanes: &Lanes, folds: &Folds, gaps: Gaps) {
        for (from, (node, lane)) in trace.lanes().enumerate() {
            self.first.push(self.arrows.len() as u32);
            for (message, seq) in lane.messages.iter().zip(1..) {
                let id = MsgId::new(node, seq);
                let mut arrow = self.arrow_of(trace, view, lanes, folds, gaps, (id, from, message));
                self.part_twins(&mut arrow, TWINS * view.text_px / 12.0);
                self.arrows.push(arrow);
            }
        }
        self.first.push(self.arrows.len() as u32);
        for (from, (node, lane)) in trace.lanes().enumerate() {
            for (&(seq, copy), message) in &lane.copies {
                let id = MsgId { node, seq, copy };
                self.copies.insert(id, self.arrows.len() as u32);
                let arrow = self.arrow_of(trace, view, lanes, folds, gaps, (id, from, message));
                self.arrows.push(arrow);
            }
        }
    }

    /// Messages that set out and arrive together would be one line: each but the first keeps beside the one before, so that
    /// all are seen and can be pointed at.
    fn part_twins(&self, arrow: &mut Arrow, apart: f64) {
        // A step says hardly more than a few things to each of few nodes; where it says more, they are far apart.
        let last = &self.arrows[self.arrows.len().saturating_sub(8)..];
        let is_twin = |other: &&Arrow| {
            (other.from, other.event, other.to) == (arrow.from, arrow.event, arrow.to) && !other.folded
        };
        let places: Vec<f64> = last.iter().filter(is_twin).map(|other| other.x1).collect();
        for place in places {
            let by = place + apart - arrow.x1;
            if (0.0..2.0 * apart).contains(&by) {
                (arrow.x0, arrow.x1) = (arrow.x0 + by, arrow.x1 + by);
            }
        }
    }

    fn arrow_of(
        &self,
        trace: &Trace,
        view: &View,
        lanes: &Lanes,
        folds: &Folds,
        gaps: Gaps,
        (id, from, message): (MsgId, usize, &MessageRecord),
    ) -> Arrow {
        let summary = folds.summary(from, id).unwrap_or(MessageSummary {
            epoch: None,
            routine: false,
            hidden: false,
            folded: false,
            inked: false,
        });
        let to = trace.nodes().index(message.to).unwrap_or(from);
        let fate = message.fate;
        let held = message.is_held();
        let x0 = match self.event(from, message.event) {
            Some(x) if !id.is_copy() => x,
            _ => self.axis.x_on(from, message.sent),
        };
        let least = if view.scale == TimeScale::True { 0.0 } else { gaps.slant };
        let mut x1 = match self.event(to, fate.event) {
            Some(x) => x,
            None if held => x0 + gaps.slant * 2.0,
            None => self.axis.x_on(to, fate.at).max(x0 + least),
        };
        let (mut over, part) = ending(message);
        // Cause before effect knows no time in which it could wait.
        let waits = message.waits_from().filter(|_| self.axis.is_timed());
        let wait = waits.map(|arrived| {
            let until = if fate.kind == FateKind::InFlight { (Ns::NEVER, 0) } else { over };
            let end = if until.0 == Ns::NEVER { self.axis.x_of((trace.reached(), u32::MAX)) } else { x1 };
            (over, x1) = (arrived, self.axis.x_on(to, arrived).max(x0 + least).min(end));
            (end, until)
        });
        Arrow {
            id,
            from,
            to,
            sent: message.sent,
            over,
            wait,
            x0,
            x1,
            part,
            fate: fate.kind,
            held,
            by_hand: message.by_hand,
            landed: fate.event,
            event: message.event,
            epoch: summary.epoch.map(hue),
            routine: summary.routine,
            inked: summary.inked,
            client: id.node.is_client() || message.to.is_client(),
            forged: folds.forged.contains_key(&id),
            folded: summary.folded && !id.is_copy(),
            hidden: summary.hidden
                || lanes.across_at(from).is_none()
                || lanes.across_at(to).is_none()
                || from != to && lanes.row(from) == lanes.row(to),
            lift: (0.0, 0.0),
        }
    }

    fn measure(&mut self, trace: &Trace) {
        let end = self.axis.x_of((trace.reached(), u32::MAX));
        let last = self.events.iter().filter_map(|xs| xs.last().copied()).fold(end, f64::max);
        let reach = self.arrows.iter().filter(|arrow| !arrow.hidden).map(Arrow::x_end).fold(last, f64::max);
        // What is still under way where the run ends may be under way for long.
        self.end = last;
        self.length = reach.min(last + 7.0 * TAIL) + TAIL;
    }

    /// Sorts what is drawn of messages by where it sets out.
    pub fn cut_into_chunks(&mut self) {
        let count = (self.length / CHUNK).ceil().max(1.0) as usize;
        self.chunks = vec![Chunk { arrows: Vec::new(), drawn: 0, reach: 0.0, times: None }; count];
        for (place, arrow) in self.arrows.iter().enumerate().filter(|(_, arrow)| !arrow.hidden) {
            let chunk = &mut self.chunks[((arrow.x0 / CHUNK) as usize).min(count - 1)];
            chunk.arrows.push(place as u32);
            chunk.drawn += usize::from(!arrow.folded);
            chunk.reach = chunk.reach.max(arrow.x1);
            let (first, last) = chunk.times.unwrap_or((arrow.sent, arrow.over));
            chunk.times = Some((first.min(arrow.sent), last.max(arrow.over)));
        }
    }

    /// The chunks of which something lies between two places.
    pub fn chunks_within(&self, window: (f64, f64)) -> impl Iterator<Item = usize> + '_ {
        self.chunks.iter().enumerate().filter_map(move |(place, chunk)| {
            let from = place as f64 * CHUNK;
            (from <= window.1 && chunk.reach.max(from + CHUNK) >= window.0).then_some(place)
        })
    }
}

/// The events of a lane in a chunk, by index.
pub(crate) fn events_in(
    event_layout: &EventLayout,
    lane: usize,
    chunk: usize,
) -> std::ops::RangeInclusive<u32> {
    events_between(event_layout, lane, (chunk as f64 * CHUNK, (chunk + 1) as f64 * CHUNK))
}

/// The same between two places.
pub(crate) fn events_between(
    event_layout: &EventLayout,
    lane: usize,
    span: (f64, f64),
) -> std::ops::RangeInclusive<u32> {
    let xs = &event_layout.events[lane];
    let from = xs.partition_point(|&x| x < span.0);
    let to = xs.partition_point(|&x| x < span.1);
    from as u32 + 1..=to as u32
}
