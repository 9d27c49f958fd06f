//! Lays out two runs on one time axis.
//!
//! Each run has its own `Layout` on the shared axis. The second layout omits the marks that both runs have.

mod axis;
mod folds;
pub(crate) mod rails;

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_sim::ids::{EventId, MsgId, OpId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::compare::Common;
use lightcone_sim::trace::{OpRecord, Trace};
use lightcone_sim::{NodeId, Nodes};

use crate::base::place::at;
use crate::base::scene::Target;
use crate::base::view::{Flow, Selected, Space, View};
use crate::content::cast::NEVER;
use crate::content::fold::fold;
use crate::content::stale::stales;
use crate::content::two::{RunPair, Side};
use crate::layout::bands::Band;
use crate::layout::bars::{Bar, Bars};
use crate::layout::cache::LayerCache;
use crate::layout::event_layout::EventLayout;
use crate::layout::measures::measures;
use crate::layout::overlay::rails::Rails;
use crate::layout::pulses::Pulse;
use crate::layout::walk::Direction;
use crate::layout::{Layout, lanes_of, sane};

/// The layout of two overlaid runs. It does not depend on the playhead.
#[derive(Debug)]
pub struct Overlay {
    pub(crate) first: Rc<Layout>,
    /// Omits the marks that the first run also has.
    pub(crate) second: Rc<Layout>,
    pub(crate) common: Common,
    pub(crate) rails: Rails,
    pub(crate) bars: [Bars; 3],
    /// The number of bands common to both runs. They come first in `first.bands`.
    pub(crate) bands: usize,
    pub(crate) drawn: RefCell<LayerCache>,
}

impl Overlay {
    pub fn new(two: RunPair<'_>, view: &View, space: Space) -> Overlay {
        let traces = [two.first.trace(), two.second.trace()];
        let common = Common::of(two.first, two.second);
        let (view, space) = sane(view, space, traces[0].reached().max(traces[1].reached()));
        let all = lanes_of(union(traces[0].nodes(), traces[1].nodes()), two.first.scenario(), &view, &space);
        let lanes = traces.map(|trace| all.only(trace.nodes()));
        let mut folds = [fold(two.first, &view, None, None), fold(two.second, &view, None, None)];
        folds::agree(traces, &common, &mut folds);
        let measures = measures(two.first, &view, &space);
        let placed = axis::common(traces, &view, &space, (&lanes, &folds), &common, measures);
        let [one, other] = lanes;
        let [mut event_layout, mut twin] = [(&one, 0), (&other, 1)].map(|(lanes, index)| {
            let placed = (placed.axes[index].clone(), placed.events[index].clone());
            let mut event_layout =
                EventLayout::on_axis(traces[index], &view, (lanes, &folds[index]), placed, measures);
            part_arrows(two, &common, index, view.text_px / 12.0, &mut event_layout);
            event_layout
        });
        let (length, end) = (event_layout.length.max(twin.length), event_layout.end.max(twin.end));
        for event_layout in [&mut event_layout, &mut twin] {
            (event_layout.length, event_layout.end) = (length, end);
            event_layout.cut_into_chunks();
        }
        let [mine, theirs] = folds.map(Rc::new);
        let stale = [two.first, two.second].map(|session| Rc::new(stales(session)));
        let folding = (mine, stale[0].clone());
        let mut first = Layout::assemble(two.first, (view.clone(), space), one, folding, event_layout);
        let folding = (theirs, stale[1].clone());
        let mut second = Layout::assemble(two.second, (view.clone(), space), other, folding, twin);
        first.gutter = gutter(&first, &second);
        second.gutter = first.gutter;
        let bands = part_bands(&mut first, &mut second);
        let bars = part_bars(traces, &common, [&first, &second]);
        second.bars = bars[Side::Second as usize].filter_map(|bar| Some(bar.clone()));
        second.pulses.retain(|pulse| !common.has(first_of(pulse)));
        for (layout, side) in [(&mut first, Side::First), (&mut second, Side::Second)] {
            let own = layout.pulses.iter_mut().filter(|pulse| !common.has(first_of(pulse)));
            own.for_each(|pulse| pulse.lift = lift(side, view.text_px / 12.0));
        }
        let rails = Rails::new(traces, &common, &first, &second);
        let drawn = RefCell::default();
        Overlay { first: Rc::new(first), second: Rc::new(second), common, rails, bars, bands, drawn }
    }

    /// The first run's layout, which defines the axis, the lanes and the size.
    pub fn plan(&self) -> Rc<Layout> {
        self.first.clone()
    }

    pub fn common(&self) -> &Common {
        &self.common
    }

    /// Returns `Side::Both` if the event is common to both runs, and `side` otherwise.
    pub fn side_of(&self, side: Side, event: EventId) -> Side {
        if self.common.has(event) { Side::Both } else { side }
    }

    /// Returns `Side::Both` if the message is common to both runs, and `side` otherwise.
    pub fn side_of_message(&self, two: RunPair<'_>, side: Side, id: MsgId) -> Side {
        let is_common = self.common.has_message(two.first.trace(), two.second.trace(), id);
        if is_common { Side::Both } else { side }
    }

    /// An event's (x, y) in the body. `None` if it is hidden.
    pub fn event_at(&self, side: Side, id: EventId) -> Option<(f64, f64)> {
        let layout = self.layout(side);
        let lane = layout.nodes.index(id.node)?;
        let side = self.side_of(side, id);
        let across = layout.lanes.across(id.node)? + self.lift(side);
        Some(layout.view.flow.xy(at(layout.event_layout.event(lane, id.index)?, across)))
    }

    /// The nearest event at most `within` px from a point of the body, and the run that it belongs to. Falls back to
    /// the nearest message in that range.
    pub fn nearest(&self, two: RunPair<'_>, x: f64, y: f64, within: f64) -> Option<(Side, Target)> {
        let events = [Side::First, Side::Second].into_iter().flat_map(|side| {
            let layout = self.layout(side);
            let place = layout.view.flow.place(x, y);
            let node = layout.lanes.nearest(place.across);
            let index = node.and_then(|node| layout.nodes.index(node));
            let xs = index.map_or(&[][..], |lane| &layout.event_layout.events[lane]);
            let from = xs.partition_point(|&x| x < place.along - within);
            let near = (from..xs.len()).take_while(move |&index| xs[index] <= place.along + within);
            near.filter_map(move |event| {
                let id = EventId { node: node?, index: event as u32 + 1 };
                let is_drawn =
                    !layout.folds.is_quiet(index?, id.index) && (side == Side::First || !self.common.has(id));
                let (left, top) = self.event_at(side, id).filter(|_| is_drawn)?;
                Some(((left - x).hypot(top - y), side, id))
            })
        });
        let nearest = events.min_by(|one, other| one.0.total_cmp(&other.0));
        let event = nearest.filter(|(away, ..)| *away <= within);
        event.map(|(_, side, id)| (self.side_of(side, id), Target::Event(id))).or_else(|| {
            [Side::First, Side::Second].into_iter().find_map(|side| {
                match self.layout(side).nearest(two.of(side), NEVER, (x, y), within) {
                    Some(Target::Message(id)) => {
                        Some((self.side_of_message(two, side, id), Target::Message(id)))
                    }
                    _ => None,
                }
            })
        })
    }

    /// Keyboard navigation: the next mark in direction `way`, with its run. Where a lane has forked, up and down also
    /// move between its two rails.
    pub fn walk(
        &self,
        two: RunPair<'_>,
        side: Side,
        from: Selected,
        way: Direction,
        until: Key,
    ) -> Option<(Side, Selected)> {
        let side = if side == Side::Second { Side::Second } else { Side::First };
        let trace = two.of(side).trace();
        if !matches!(way, Direction::Up | Direction::Down) {
            return Some((side, self.layout(side).walk(trace, from, way, until)?));
        }
        let (node, x) = self.layout(side).position(trace, from)?;
        let all = self.first.lanes.shown().iter();
        let more = self.second.lanes.shown().iter().filter(|&&node| self.first.lanes.across(node).is_none());
        let tracks: Vec<(NodeId, Side)> =
            all.chain(more).flat_map(|&node| [(node, Side::First), (node, Side::Second)]).collect();
        // Treat a common mark as being on the first run's rail.
        let is_common = match from {
            Selected::Event(id) => self.common.has(id),
            Selected::Message(id) => self.common.has(EventId { node, index: trace.message(id)?.event }),
        };
        let here =
            tracks.iter().position(|&track| track == (node, if is_common { Side::First } else { side }))?;
        let tracks: Vec<(NodeId, Side)> = match way {
            Direction::Up => tracks[..here].iter().rev().copied().collect(),
            _ => tracks[here + 1..].to_vec(),
        };
        tracks.into_iter().find_map(|(lane, side)| {
            let marks = self.layout(side).marks_of(two.of(side).trace(), lane, until);
            let own = |mark: &&(f64, Selected)| match mark.1 {
                Selected::Event(id) => side == Side::First || !self.common.has(id),
                Selected::Message(_) => true,
            };
            let away = |mark: &&(f64, Selected)| (mark.0 - x).abs();
            // Do not move to this lane's second rail before the fork.
            let fork = if side == Side::Second { self.rails.fork(lane)?.from } else { f64::NEG_INFINITY };
            let near = marks.iter().filter(own).min_by(|one, other| away(one).total_cmp(&away(other)));
            near.filter(|_| lane != node || x >= fork).map(|mark| (side, mark.1))
        })
    }

    /// Describes a mark in a sentence. If only one run has the mark, the sentence names that run.
    pub fn describe(&self, two: RunPair<'_>, side: Side, mark: Selected, until: Key) -> String {
        let description = self.layout(side).describe(two.of(side), mark, until);
        let of = match mark {
            Selected::Event(id) => self.side_of(side, id),
            Selected::Message(id) => self.side_of_message(two, side, id),
        };
        match of {
            Side::Both => description,
            Side::First => format!("Only in {}: {description}", two.names[0]),
            Side::Second => format!("Only in {}: {description}", two.names[1]),
        }
    }

    /// The (x, y) in the body of a mark of the run `side`.
    pub fn mark_at(&self, two: RunPair<'_>, side: Side, mark: Selected) -> Option<(f64, f64)> {
        match mark {
            Selected::Event(id) => self.event_at(side, id),
            Selected::Message(_) => self.layout(side).mark_at(two.of(side).trace(), mark),
        }
    }

    pub(crate) fn layout(&self, side: Side) -> &Layout {
        if side == Side::Second { &self.second } else { &self.first }
    }

    fn lift(&self, side: Side) -> f64 {
        lift(side, self.first.view.text_px / 12.0)
    }
}

/// The offset from the lane for the marks of `side`, in px.
pub(crate) fn lift(side: Side, unit: f64) -> f64 {
    match side {
        Side::Both => 0.0,
        Side::First => -5.0 * unit,
        Side::Second => 5.0 * unit,
    }
}

/// The first event of a series of folded messages.
pub(crate) fn first_of(pulse: &Pulse) -> EventId {
    EventId { node: pulse.stretch.node, index: pulse.stretch.events.0 }
}

fn union(one: Nodes, other: Nodes) -> Nodes {
    Nodes { servers: one.servers.max(other.servers), clients: one.clients.max(other.clients) }
}

/// Moves the ends of each arrow onto the rails of its events, and hides the second run's copy of each common message.
fn part_arrows(
    two: RunPair<'_>,
    common: &Common,
    position: usize,
    unit: f64,
    event_layout: &mut EventLayout,
) {
    let side = [Side::First, Side::Second][position];
    let nodes = two.of(side).trace().nodes();
    let (first, second) = (two.first.trace(), two.second.trace());
    for arrow in &mut event_layout.arrows {
        let end = |lane: usize, index: u32| {
            let own = index > 0 && !common.has(EventId { node: nodes.at(lane), index });
            lift(if own { side } else { Side::Both }, unit)
        };
        let is_common = common.has_message(first, second, arrow.id);
        arrow.lift = (end(arrow.from, arrow.event), end(arrow.to, arrow.landed));
        if arrow.landed == 0 && !is_common {
            arrow.lift.1 = lift(side, unit);
        }
        arrow.hidden |= is_common && side == Side::Second;
    }
}

/// Moves the common bands to the front of the first layout and removes them from the second. Returns their number.
fn part_bands(first: &mut Layout, second: &mut Layout) -> usize {
    let is_same = |one: &Band, other: &Band| {
        (one.entry, one.from, one.to, &one.name) == (other.entry, other.from, other.to, &other.name)
    };
    let others = second.bands.clone();
    let is_common = |band: &Band| others.iter().any(|other| is_same(band, other));
    second.bands.retain(|band| !first.bands.iter().any(|one| is_same(one, band)));
    let (mut common, own): (Vec<_>, Vec<_>) =
        std::mem::take(&mut first.bands).into_iter().partition(is_common);
    let count = common.len();
    common.extend(own);
    first.bands = common;
    count
}

/// Splits the operation bars into common, first-only and second-only. The second-only bars move down a row if there is
/// room.
fn part_bars([one, other]: [&Trace; 2], common: &Common, [first, second]: [&Layout; 2]) -> [Bars; 3] {
    let has = |node: NodeId, index: u32| common.has(EventId { node, index });
    let calls = one.lanes().flat_map(|(node, lane)| lane.ops.iter().map(move |op| (node, op)));
    let is_same = |(node, op): &(NodeId, &OpRecord)| {
        has(*node, op.invoked)
            && op.returned.is_none_or(|index| has(*node, index))
            && other.lane(*node).is_some_and(|lane| lane.ops.contains(op))
    };
    let same: Set<OpId> = calls.filter(is_same).map(|(_, op)| op.id).collect();
    let text = first.view.text_px;
    let down = if first.lanes.gap >= text * 3.9 { text * 1.5 + 2.0 } else { 0.0 };
    let lowered = |bar: &Bar| Bar { near: bar.near + down, far: bar.far + down, ..bar.clone() };
    [
        first.bars.filter_map(|bar| same.contains(&bar.id).then(|| bar.clone())),
        first.bars.filter_map(|bar| (!same.contains(&bar.id)).then(|| bar.clone())),
        second.bars.filter_map(|bar| (!same.contains(&bar.id)).then(|| lowered(bar))),
    ]
}

/// The gutter size that fits the heads of both runs and the symbols that identify the runs.
pub(super) fn gutter(first: &Layout, second: &Layout) -> f64 {
    let signs = if first.view.flow == Flow::LeftToRight { first.view.text_px * 1.5 } else { 0.0 };
    first.gutter.max(second.gutter) + signs
}
