//! A history without a run, as a file may hold it: clients' operations as bars, a lane a client.
//!
//! Nothing but the order of beginnings and ends is known for sure, so that is the axis. One pass over them gives each bar the
//! room that its words need, which brings short operations apart and leaves out idle time. Only what is in sight is drawn.

use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::Shape;
use crate::base::text::{grouped, shorten, width};
use crate::base::view::Flow;
use crate::layout::bars::{AGAIN, Extent};
use crate::shapes::pen::Pen;

/// What became of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It was answered.
    Ok,
    /// It did not take effect.
    Fail,
    /// Nobody knows.
    Open,
}

/// One operation.
#[derive(Clone, Debug, PartialEq)]
pub struct Call {
    /// Whose it is, as a place among the clients.
    pub client: u32,
    /// When it began, as a place in the order of all beginnings and ends.
    pub began: u32,
    /// When it ended, in the same order.
    pub ended: Option<u32>,
    /// What stands on its bar.
    pub words: String,
    /// What became of it.
    pub fate: Fate,
}

/// The bars of a history, each with its place.
#[derive(Clone, Debug, PartialEq)]
pub struct Calls {
    text: f64,
    /// From lane to lane, by the size of text.
    gap: f64,
    clients: Vec<String>,
    calls: Vec<Call>,
    /// How far along each beginning and end is, at the natural size.
    moments: Vec<f64>,
    /// What each client did, in order.
    lanes: Vec<Vec<u32>>,
}

/// A part of the picture, in px.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Part {
    /// How much larger than its natural size the picture is along the axis.
    pub zoom: f64,
    /// From where to where along the axis.
    pub along: (f64, f64),
    /// From where to where across the lanes.
    pub across: (f64, f64),
}

/// More bars than this on a lane are drawn together: their words could not be read.
const CROWDED: usize = 150;

/// Lanes are so close where there are many, and so far apart where there are few, by the size of text.
const CLOSE: f64 = 2.9;

const WIDE: f64 = 7.0;

/// Words take no more than so much, by the size of text.
const LONGEST: f64 = 15.0;

impl Calls {
    /// Gives everything its place. `moments`: how many beginnings and ends there were; then the size of text, and how much
    /// room there is across the lanes, in px.
    pub fn new(clients: Vec<String>, calls: Vec<Call>, moments: usize, (text_px, room): (f64, f64)) -> Calls {
        let gap = (room / text_px / (clients.len() + 1) as f64).clamp(CLOSE, WIDE);
        let mut lanes = vec![Vec::new(); clients.len()];
        let mut ends: Vec<Option<usize>> = vec![None; moments];
        for (place, call) in calls.iter().enumerate() {
            if let Some(lane) = lanes.get_mut(call.client as usize) {
                lane.push(place as u32);
            }
            if let Some(end) = call.ended.and_then(|ended| ends.get_mut(ended as usize)) {
                *end = Some(place);
            }
        }
        let mut xs: Vec<f64> = Vec::with_capacity(moments);
        let mut x = text_px;
        for end in ends {
            if let Some(call) = end.map(|place| &calls[place]) {
                let from = xs.get(call.began as usize).copied().unwrap_or_default();
                x = x.max(from + width(&call.words, text_px).min(LONGEST * text_px) + text_px * 0.9);
            }
            xs.push(x);
            x += text_px * 0.4;
        }
        Calls { text: text_px, gap, clients, calls, moments: xs, lanes }
    }

    /// Length of the picture along the axis.
    pub fn length(&self, zoom: f64) -> f64 {
        self.moments.last().copied().unwrap_or_default() * zoom + self.text * 4.0
    }

    /// Size of the picture across the lanes.
    pub fn across(&self) -> f64 {
        self.lane(self.clients.len()) + self.text
    }

    /// How large it is at first: a short history uses the room that there is.
    pub fn natural(&self, room: f64) -> f64 {
        let whole = (room - self.text * 4.0) / self.moments.last().copied().unwrap_or_default().max(1.0);
        whole.clamp(1.0, 3.0)
    }

    /// The zoom at which all of it has so much room.
    pub fn fitting(&self, room: f64) -> f64 {
        ((room - self.text * 4.0) / self.moments.last().copied().unwrap_or_default().max(1.0))
            .clamp(1e-6, 1.0)
    }

    /// Where a client's lane begins across. Before the first is room for what is said above it.
    fn lane(&self, client: usize) -> f64 {
        self.text * (1.8 + self.gap * client as f64)
    }

    /// How far along a beginning or an end is.
    pub fn along(&self, moment: u32, zoom: f64) -> Option<f64> {
        self.moments.get(moment as usize).map(|x| x * zoom)
    }

    /// The bar of an operation. What never ended reaches to what its client did next, or to the end.
    pub fn bar(&self, call: u32, zoom: f64) -> Option<Extent> {
        let (place, call) = (call, self.calls.get(call as usize)?);
        let from = self.along(call.began, zoom)?;
        let to = match call.ended {
            Some(ended) => self.along(ended, zoom)?,
            None => {
                let lane = self.lanes.get(call.client as usize)?;
                let next = lane.get(lane.partition_point(|&other| other <= place));
                let next = next.and_then(|&next| self.along(self.calls[next as usize].began, zoom));
                next.map_or_else(|| self.length(zoom), |next| next - 2.0)
            }
        };
        let near = self.lane(call.client as usize) + self.text * 0.6;
        Some(Extent { from, to: to.max(from + 1.0), near, far: near + self.text * 1.7 })
    }

    /// The lanes in sight: their clients' names and where their middles are.
    pub fn heads(&self, across: (f64, f64)) -> impl Iterator<Item = (usize, &str, f64)> {
        let middle = |client: usize| self.lane(client) + self.text * 1.45;
        self.clients_in_sight(across)
            .map(move |client| (client, self.clients[client].as_str(), middle(client)))
    }

    fn clients_in_sight(&self, (from, to): (f64, f64)) -> std::ops::Range<usize> {
        let place = |across: f64| ((across / self.text - 1.8) / self.gap).floor().max(0.0) as usize;
        let last = (place(to) + 1).min(self.clients.len());
        place(from).min(last)..last
    }

    /// The part that is in sight, lane by lane.
    pub fn shapes(&self, part: &Part) -> Vec<Shape> {
        let mut pen = Pen::new(Flow::LeftToRight);
        for client in self.clients_in_sight(part.across) {
            let middle = self.lane(client) + self.text * 1.45;
            pen.line(
                format!("lane-{client}"),
                "call-lane",
                at(part.along.0.max(0.0), middle),
                at(part.along.1.min(self.length(part.zoom)), middle),
            );
            let lane = &self.lanes[client];
            let bar = |call: u32| self.bar(call, part.zoom);
            let first = lane.partition_point(|&call| bar(call).is_some_and(|bar| bar.to < part.along.0));
            let last = lane.partition_point(|&call| bar(call).is_some_and(|bar| bar.from <= part.along.1));
            let here = &lane[first.min(last)..last];
            if here.len() > CROWDED {
                self.together(&mut pen, client, here, part.zoom);
                continue;
            }
            for &call in here {
                self.draw(&mut pen, call, part);
            }
        }
        pen.shapes
    }

    /// Many bars as one shape. What lies within one px is drawn once.
    fn together(&self, pen: &mut Pen, client: usize, calls: &[u32], zoom: f64) {
        let mut corners: Vec<(Place, Place)> = Vec::new();
        for bar in calls.iter().filter_map(|&call| self.bar(call, zoom)) {
            match corners.last_mut() {
                Some(last) if bar.to < last.1.along + 1.0 => {}
                Some(last) if bar.from < last.1.along + 0.5 => last.1.along = bar.to,
                _ => corners.push((at(bar.from, bar.near), at(bar.to, bar.far))),
            }
        }
        let title = format!("{} operations; zoom in to see each", grouped(calls.len()));
        pen.rects(format!("together-{client}"), "op call", &corners).title(title);
    }

    fn draw(&self, pen: &mut Pen, place: u32, part: &Part) {
        let (Some(bar), Some(call)) = (self.bar(place, part.zoom), self.calls.get(place as usize)) else {
            return;
        };
        let (class, word) = match call.fate {
            Fate::Ok => ("op call", ""),
            Fate::Fail => ("op call fail", ", failed"),
            Fate::Open => ("op call open", ", never answered"),
        };
        let client = self.clients.get(call.client as usize).map_or("", String::as_str);
        let title = format!("{client}: {}{word}", call.words);
        pen.rect(
            format!("call-{place}"),
            class,
            at(bar.from, bar.near),
            at(bar.to, bar.far),
            (self.text * 0.4).min((bar.to - bar.from) / 2.0),
        )
        .title(title);
        self.label(pen, (place, call), bar, part);
    }

    /// Writes on a bar what it is, and along a long one again.
    fn label(&self, pen: &mut Pen, (place, call): (u32, &Call), bar: Extent, part: &Part) {
        let class = if call.fate == Fate::Fail { "op-text fail" } else { "op-text" };
        let lead = self.text * 0.4;
        let first = ((part.along.0 - bar.from) / AGAIN).floor().max(0.0) as usize;
        for count in first.. {
            let start = bar.from + count as f64 * AGAIN;
            if start > part.along.1.min(bar.to) {
                return;
            }
            let Some(fits) = shorten(&call.words, self.text, (bar.to - start).min(AGAIN) - 2.0 * lead) else {
                return;
            };
            let y = (bar.near + bar.far) / 2.0 + self.text * 0.36;
            let words = PlacedText { x: start + lead, y, ..PlacedText::unplaced(fits, self.text, false) };
            pen.words(format!("words-{place}-{count}"), class, &words);
        }
    }
}
