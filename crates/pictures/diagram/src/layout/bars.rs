//! Places clients' operations as bars beside their lanes, from call to return.

use lightcone_sim::ids::{EventId, OpId};
use lightcone_sim::trace::{Instant, Trace};

use crate::base::scene::Target;
use crate::content::calls::ToldCall;
use crate::content::fold::Folds;
use crate::layout::event_layout::EventLayout;
use crate::layout::lanes::Lanes;
use crate::layout::measures::CHUNK;
use lightcone_sim::sorted;

/// The bounds of an operation's bar in the body, in px. `from` and `to` run along the time axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Extent {
    pub from: f64,
    pub to: f64,
    /// The across coordinate of the edge nearer to the client's lane.
    pub near: f64,
    /// The across coordinate of the edge farther from the client's lane.
    pub far: f64,
}

#[derive(Clone, Debug)]
pub(crate) struct Bar {
    pub id: OpId,
    pub called: Instant,
    /// `None` if the operation never returned.
    pub returned: Option<Instant>,
    pub from: f64,
    pub to: f64,
    /// Whether there is a focus that excludes the operation and its call and return events.
    pub is_aside: bool,
    /// Whether the call's arrow has its text, so that the bar only says that it waits.
    pub only_waits: bool,
    /// `near` and `far` are the bar's edges across the lanes.
    pub near: f64,
    pub far: f64,
}

/// A bar's offset from its lane and its height, in px, for the font size `text`.
fn room(text: f64) -> (f64, f64) {
    (text * 0.7, text * 1.5)
}

/// The row height of an unlabelled bar, in px.
const THIN_ROW_PX: f64 = 3.0;

impl Bar {
    /// Whether the bar is drawn as a thin line because its client has too many concurrent calls.
    pub fn is_thin(&self) -> bool {
        self.far - self.near < THIN_ROW_PX
    }
}

/// Places the bars of all operations. Overlapping operations of one client go into separate rows.
pub(crate) fn bars(
    trace: &Trace,
    lanes: &Lanes,
    event_layout: &EventLayout,
    folds: &Folds,
    text: f64,
) -> Bars {
    let (below, height) = room(text);
    let mut bars = Vec::new();
    for (lane, (node, line)) in trace.lanes().enumerate() {
        let Some(across) = lanes.across_at(lane) else { continue };
        // The bars of the last lane must not reach into the time axis.
        let room = lanes.gap_of(node).min(lanes.to - across);
        let (first, near) = (bars.len(), across + below);
        // In a run seen from one node, skip other nodes' calls with no known return: they may have returned unseen.
        let is_in_sight = trace.viewer().is_none_or(|viewer| viewer == node);
        for op in line.ops.iter().filter(|op| is_in_sight || op.returned.is_some()) {
            let at = |index| trace.event(EventId { node, index }).map(|event| event.key.instant());
            let (Some(from), Some(called)) = (event_layout.event(lane, op.invoked), at(op.invoked)) else {
                continue;
            };
            let returned = op.returned.and_then(at);
            let to =
                op.returned.and_then(|index| event_layout.event(lane, index)).unwrap_or(event_layout.end);
            let ends = op
                .returned
                .into_iter()
                .chain([op.invoked])
                .map(|index| Target::Event(EventId { node, index }));
            let is_aside = ends.chain([Target::Op(op.id)]).all(|target| folds.is_aside(target));
            let only_waits = match folds.told_calls.get(&op.id) {
                Some(ToldCall::Nothing | ToldCall::Result(_)) => continue,
                told => told.is_some(),
            };
            bars.push(Bar { id: op.id, called, returned, from, to, is_aside, only_waits, near, far: near });
        }
        let room = (near, room - below - text * 0.3);
        // If not all bars fit in labelled rows, reserve those rows for the bars in focus.
        if !stack(&mut bars[first..], room, height, false) {
            stack(&mut bars[first..], room, height, true);
        }
    }
    Bars::of(bars)
}

/// Assigns one client's bars to full-height rows. Bars that do not fit become thin lines beyond those rows. Returns
/// whether all bars fit.
fn stack(bars: &mut [Bar], (near, room): (f64, f64), height: f64, is_crowded: bool) -> bool {
    let spare = if is_crowded { 3.0 * THIN_ROW_PX } else { 0.0 };
    let rows = (((room - spare) / (height + 2.0)) as usize).max(1);
    let mut last: Vec<Option<usize>> = vec![None; rows];
    let taken = rows as f64 * (height + 2.0);
    let mut thin = vec![f64::NEG_INFINITY; (((room - taken) / THIN_ROW_PX) as usize).max(2)];
    let mut all_fit = true;
    for index in 0..bars.len() {
        let Bar { from, to, is_aside, .. } = bars[index];
        let row = last.iter().position(|last| last.is_none_or(|last| bars[last].to <= from));
        let (down, high) = if let Some(row) = row.filter(|_| !(is_crowded && is_aside)) {
            last[row] = Some(index);
            (row as f64 * (height + 2.0), height)
        } else {
            let row = thin.iter().position(|&end| end <= from).unwrap_or(index % thin.len());
            (thin[row], all_fit) = (thin[row].max(to), false);
            (taken + row as f64 * THIN_ROW_PX, THIN_ROW_PX * 0.6)
        };
        (bars[index].near, bars[index].far) = (near + down, near + down + high);
    }
    all_fit
}

/// The bars of a diagram, indexed for range queries.
#[derive(Debug, Default)]
pub(crate) struct Bars {
    /// Sorted by `from`.
    list: Vec<Bar>,
    /// The running maximum of `to` over `list`.
    reach: Vec<f64>,
}

impl Bars {
    pub fn of(mut list: Vec<Bar>) -> Bars {
        sorted::sort_by(&mut list, |one, other| one.from < other.from);
        let reach = list.iter().scan(f64::NEG_INFINITY, |reach, bar| {
            *reach = bar.to.max(*reach);
            Some(*reach)
        });
        Bars { reach: reach.collect(), list }
    }

    pub fn all(&self) -> &[Bar] {
        &self.list
    }

    /// The bars that start in a chunk.
    pub fn of_chunk(&self, chunk: usize) -> &[Bar] {
        let [first, last] =
            [chunk, chunk + 1].map(|edge| self.list.partition_point(|bar| bar.from < edge as f64 * CHUNK));
        &self.list[first..last]
    }

    /// Whether a chunk has so many bars that they are drawn as one shape, without labels.
    pub fn are_crowded(&self, chunk: usize) -> bool {
        self.of_chunk(chunk).len() > 160
    }

    pub fn filter_map(&self, pick: impl FnMut(&Bar) -> Option<Bar>) -> Bars {
        Bars::of(self.list.iter().filter_map(pick).collect())
    }

    /// A slice that contains all bars overlapping `from..to`. It may also contain some that end before `from`.
    pub fn within(&self, from: f64, to: f64) -> &[Bar] {
        let behind = self.list.partition_point(|bar| bar.from < to);
        let first = self.reach.partition_point(|&reach| reach < from).min(behind);
        &self.list[first..behind]
    }
}

/// The distance in px at which a long bar repeats its label, so that one is always visible.
pub(crate) const AGAIN: f64 = 440.0;

/// A bar's label: the request, and the response once it has arrived.
pub(crate) fn words(texts: Option<&(String, Option<String>)>, open: bool) -> String {
    match texts {
        Some((request, Some(answer))) if !open => format!("{request} → {answer}"),
        Some((request, _)) => format!("{request} …"),
        None => String::new(),
    }
}
