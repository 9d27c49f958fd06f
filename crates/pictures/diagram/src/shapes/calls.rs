//! Draws a client history without a run, such as one loaded from a file: a lane per client and a bar per operation.
//!
//! Only the order of invocations and returns is reliable, so the axis shows that order. Each bar gets the width that
//! its label needs, which spreads out short operations and omits idle time. Only the visible part is drawn.

use crate::base::classes::Class;
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::Shape;
use crate::base::text::{grouped, shorten, width};
use crate::base::view::Flow;
use crate::layout::bars::{AGAIN, Extent};
use crate::shapes::pen::Pen;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Ok,
    /// The operation did not take effect.
    Fail,
    /// The outcome is unknown.
    Open,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Call {
    /// An index into the clients.
    pub client: u32,
    /// The invocation's index in the sequence of all invocations and returns.
    pub began: u32,
    /// The return's index in the sequence of all invocations and returns, if the call returned.
    pub ended: Option<u32>,
    /// The bar's label.
    pub words: String,
    pub fate: Fate,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Calls {
    text: f64,
    /// The distance between lanes, in em.
    gap: f64,
    clients: Vec<String>,
    calls: Vec<Call>,
    /// The position of each invocation and return, in px at zoom 1.
    moments: Vec<f64>,
    /// The length without the margin, in px at zoom 1.
    end: f64,
    /// By client: the indices of its calls, in order.
    lanes: Vec<Vec<u32>>,
}

/// The visible part of the history, in px.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Part {
    /// The scale factor along the axis.
    pub zoom: f64,
    /// The visible range along the axis.
    pub along: (f64, f64),
    /// The visible range across the lanes.
    pub across: (f64, f64),
}

/// A lane with more visible bars than this is drawn as one shape, without labels.
const MAX_LABELLED_BARS: usize = 150;

/// The minimum (`MIN_LANE_GAP_EM`) and maximum (`MAX_LANE_GAP_EM`) distance between lanes, in em.
const MIN_LANE_GAP_EM: f64 = 2.9;

const MAX_LANE_GAP_EM: f64 = 7.0;

/// The maximum width reserved for a label, in em.
const MAX_LABEL_WIDTH_EM: f64 = 32.0;

impl Calls {
    /// Lays out a history. `moments` is the number of invocations and returns, and `room` the space across the lanes in
    /// px.
    pub fn new(clients: Vec<String>, calls: Vec<Call>, moments: usize, (text_px, room): (f64, f64)) -> Calls {
        let gap = (room / text_px / (clients.len() + 1) as f64).clamp(MIN_LANE_GAP_EM, MAX_LANE_GAP_EM);
        let mut lanes = vec![Vec::<u32>::new(); clients.len()];
        let mut ends: Vec<Option<usize>> = vec![None; moments];
        for (index, call) in calls.iter().enumerate() {
            if let Some(lane) = lanes.get_mut(call.client as usize) {
                // A bar without an answer ends where its client calls again.
                let open = lane.last().map(|&last| last as usize).filter(|&last| calls[last].ended.is_none());
                if let Some(end) = ends.get_mut(call.began as usize) {
                    *end = end.or(open);
                }
                lane.push(index as u32);
            }
            if let Some(end) = call.ended.and_then(|ended| ends.get_mut(ended as usize)) {
                *end = Some(index);
            }
        }

        let end_of_label = |xs: &[f64], call: &Call| {
            let from = xs.get(call.began as usize).copied().unwrap_or_default();
            from + width(&call.words, text_px).min(MAX_LABEL_WIDTH_EM * text_px) + text_px
        };
        let mut xs: Vec<f64> = Vec::with_capacity(moments);
        let mut x = text_px;
        for end in ends {
            x = end.map_or(x, |index| x.max(end_of_label(&xs, &calls[index])));
            xs.push(x);
            x += text_px * 0.4;
        }

        // If a client's last call never returned, its label may reach into the margin at the end.
        let last = lanes
            .iter()
            .filter_map(|lane| lane.last())
            .map(|&last| end_of_label(&xs, &calls[last as usize]) - text_px * 4.0);
        let end = last.fold(xs.last().copied().unwrap_or_default(), f64::max);
        Calls { text: text_px, gap, clients, calls, moments: xs, end, lanes }
    }

    pub fn length(&self, zoom: f64) -> f64 {
        self.end * zoom + self.text * 4.0
    }

    pub fn across(&self) -> f64 {
        self.lane(self.clients.len()) + self.text
    }

    /// The initial zoom, which stretches a short history towards `room` px.
    pub fn natural(&self, room: f64) -> f64 {
        let whole = (room - self.text * 4.0) / self.end.max(1.0);
        whole.clamp(1.0, 3.0)
    }

    /// The zoom at which the whole history fits `room` px, at most 1.
    pub fn fitting(&self, room: f64) -> f64 {
        ((room - self.text * 4.0) / self.end.max(1.0)).clamp(1e-6, 1.0)
    }

    /// The top of a client's lane. Leaves a margin for text above the first lane.
    fn lane(&self, client: usize) -> f64 {
        self.text * (1.8 + self.gap * client as f64)
    }

    /// The position of an invocation or return along the axis.
    pub fn along(&self, moment: u32, zoom: f64) -> Option<f64> {
        self.moments.get(moment as usize).map(|x| x * zoom)
    }

    /// An operation's bar. If it never returned, the bar extends to the client's next call or to the end.
    pub fn bar(&self, call: u32, zoom: f64) -> Option<Extent> {
        let (index, call) = (call, self.calls.get(call as usize)?);
        let from = self.along(call.began, zoom)?;
        let to = match call.ended {
            Some(ended) => self.along(ended, zoom)?,
            None => {
                let lane = self.lanes.get(call.client as usize)?;
                let next = lane.get(lane.partition_point(|&other| other <= index));
                let next = next.and_then(|&next| self.along(self.calls[next as usize].began, zoom));
                next.map_or_else(|| self.length(zoom), |next| next - 2.0)
            }
        };
        let near = self.lane(call.client as usize) + self.text * 0.6;
        Some(Extent { from, to: to.max(from + 1.0), near, far: near + self.text * 1.7 })
    }

    /// The visible lanes, as (client index, name, y of the centre).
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
            if here.len() > MAX_LABELLED_BARS {
                self.together(&mut pen, client, here, part.zoom);
                continue;
            }
            for &call in here {
                self.draw(&mut pen, call, part);
            }
        }
        pen.shapes
    }

    /// Draws many bars as one shape, merging those that touch.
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
        pen.rects(format!("together-{client}"), format!("{} {}", Class::Op, Class::Call), &corners)
            .title(title);
    }

    fn draw(&self, pen: &mut Pen, index: u32, part: &Part) {
        let (Some(bar), Some(call)) = (self.bar(index, part.zoom), self.calls.get(index as usize)) else {
            return;
        };
        let (fate, word) = match call.fate {
            Fate::Ok => ("", ""),
            Fate::Fail => (" fail", ", failed"),
            Fate::Open => (" open", ", never answered"),
        };
        let client = self.clients.get(call.client as usize).map_or("", String::as_str);
        let title = format!("{client}: {}{word}", call.words);
        pen.rect(
            format!("call-{index}"),
            format!("{} {}{fate}", Class::Op, Class::Call),
            at(bar.from, bar.near),
            at(bar.to, bar.far),
            (self.text * 0.4).min((bar.to - bar.from) / 2.0),
        )
        .title(title);
        self.label(pen, (index, call), bar, part);
    }

    /// Labels a bar, and repeats the label along a long one.
    fn label(&self, pen: &mut Pen, (place, call): (u32, &Call), bar: Extent, part: &Part) {
        let class = if call.fate == Fate::Fail { "op-text fail" } else { "op-text" };
        let lead = self.text * 0.4;
        let again =
            AGAIN.max(width(&call.words, self.text).min(MAX_LABEL_WIDTH_EM * self.text) + 4.0 * self.text);
        let first = ((part.along.0 - bar.from) / again).floor().max(0.0) as usize;
        for count in first.. {
            let start = bar.from + count as f64 * again;
            if start > part.along.1.min(bar.to) {
                return;
            }
            let Some(fits) = shorten(&call.words, self.text, (bar.to - start).min(again) - 2.0 * lead) else {
                return;
            };
            let y = (bar.near + bar.far) / 2.0 + self.text * 0.36;
            let words = PlacedText { x: start + lead, y, ..PlacedText::unplaced(fits, self.text, false) };
            pen.words(format!("words-{place}-{count}"), class, &words);
        }
    }
}
