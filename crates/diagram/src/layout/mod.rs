//! Stage 2, where: the [`Layout`] of a run holds all positions. It is computed once per run, view and size, and does not
//! depend on the playhead.

pub(crate) mod bands;
pub(crate) mod bar_scale;
pub(crate) mod bars;
pub(crate) mod cache;
pub(crate) mod captions;
pub(crate) mod cluster;
pub(crate) mod cut_lines;
pub(crate) mod edge;
pub(crate) mod event_layout;
mod framing;
pub(crate) mod gutter;
pub(crate) mod labels;
pub(crate) mod lane_spans;
pub(crate) mod lanes;
pub(crate) mod late;
pub(crate) mod measures;
mod nearest;
mod numbers;
pub(crate) mod overlay;
mod proposals;
pub(crate) mod pulses;
mod scale;
pub(crate) mod shaft;
mod slots;
pub(crate) mod stays;
mod stretch;
pub(crate) mod strips;
pub(crate) mod tail;
pub(crate) mod through;
pub(crate) mod ticks;
pub(crate) mod walk;

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_sim::cone::Cone;
use lightcone_sim::ids::{EventId, MsgId, NodeId, Nodes, OpId};
use lightcone_sim::order::Key;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{Instant, Trace};

use crate::base::place::at;
use crate::base::view::{Flow, MIN_TEXT_PX, Selected, Space, View};
use crate::content::fold::{Earlier, Folds, fold};
use crate::content::groups::named_alike;
use crate::content::index::Index;
use crate::content::related::Related;
use crate::content::sides::lane_order;
use crate::content::stale::{Stale, stales};
use crate::layout::bands::{Band, bands, stop_at_bands};
use crate::layout::bars::{Bars, Extent, bars};
use crate::layout::cache::Cache;
use crate::layout::event_layout::EventLayout;
use crate::layout::gutter::gutter;
use crate::layout::lane_spans::{LaneSpan, lane_spans};
use crate::layout::lanes::Lanes;
use crate::layout::measures::CHUNK;
use crate::layout::numbers::Numbers;
use crate::layout::pulses::{Pulse, pulses};
use crate::layout::shaft::Shaft;
use crate::layout::strips::{Strip, strips};
use crate::layout::tail::Tail;
use crate::layout::through::{IndirectArrow, throughs};

/// Where everything in a run stands. It does not depend on the playhead: a step moves no mark.
///
/// It holds for the run as far as it was computed when it was made, and for that session alone.
#[derive(Debug)]
pub struct Layout {
    pub(crate) view: View,
    pub(crate) space: Space,
    pub(crate) nodes: Nodes,
    pub(crate) lanes: Lanes,
    pub(crate) folds: Rc<Folds>,
    pub(crate) event_layout: EventLayout,
    pub(crate) bands: Vec<Band>,
    pub(crate) bars: Bars,
    pub(crate) strips: Vec<Strip>,
    pub(crate) pulses: Vec<Pulse>,
    pub(crate) lane_spans: Vec<LaneSpan>,
    pub(crate) stales: Rc<Vec<Stale>>,
    /// Who talked through hidden nodes.
    pub(crate) throughs: Vec<IndirectArrow>,
    pub(crate) numbers: Numbers,
    pub(crate) gutter: f64,
    pub(crate) tail: Tail,
    /// Whether `folds` are this run's: an overview does without.
    pub(crate) is_folded: bool,
    /// What an overview needs to know of the whole run, once there was one.
    pub(crate) index: Option<Rc<Index>>,
    pub(crate) cache: RefCell<Cache>,
}

impl Layout {
    /// Gives everything in a run its place.
    pub fn new(session: &dyn Session, view: &View, space: Space) -> Layout {
        Layout::whole(None, None, session, view, space)
    }

    /// The same run, as far as it was computed for this layout, in another room or view. What follows from the run alone
    /// is not worked out again: to ask what each message says costs more than to place it.
    #[must_use]
    pub fn again(&self, session: &dyn Session, view: &View, space: Space) -> Layout {
        Layout::whole(Some(self), None, session, view, space)
    }

    /// The same as [`Layout::new`], but faster if `session` is an edit or a continuation of `old`, the run of this layout.
    #[must_use]
    pub fn edited(&self, old: &dyn Session, session: &dyn Session, view: &View, space: Space) -> Layout {
        let cone = Cone::of_edit((old.scenario(), old.trace()), (session.scenario(), session.trace()));
        let earlier = cone.filter(|_| view.focus.is_none() && self.folds_as(view)).map(|cone| Earlier {
            folds: &self.folds,
            until: self.nodes.iter().filter_map(|node| cone.from(node)).min().unwrap_or((Ns::NEVER, 0)),
        });
        Layout::whole(None, earlier, session, view, space)
    }

    /// The layout with its pictures of state.
    fn whole(
        known: Option<&Layout>,
        earlier: Option<Earlier<'_>>,
        session: &dyn Session,
        view: &View,
        space: Space,
    ) -> Layout {
        let layout = Layout::reusing(known, earlier, session, view, space);
        match late::steps() {
            Some(steps) => (steps.with_tail)(layout, known, session),
            None => layout,
        }
    }

    fn reusing(
        known: Option<&Layout>,
        earlier: Option<Earlier<'_>>,
        session: &dyn Session,
        view: &View,
        space: Space,
    ) -> Layout {
        let trace = session.trace();
        let (view, space) = sane(view, space, trace.reached());
        let ordered = View { order: lane_order(session, &view), ..view.clone() };
        let lanes = lanes_of(trace.nodes(), session.scenario(), &ordered, &space);
        if view.overview {
            return Layout::far(known, session, (view, space), lanes);
        }
        let folds = match known.filter(|known| known.folds_as(&view)) {
            Some(known) => known.folds.clone(),
            None => {
                let marks = view
                    .focus
                    .as_ref()
                    .zip(late::steps())
                    .map(|(focus, steps)| (steps.gather)(session, focus).0);
                Rc::new(fold(session, &view, marks, earlier))
            }
        };
        let event_layout =
            EventLayout::new(known.map(|known| &known.event_layout), session, &view, &space, &lanes, &folds);
        let stales = known.map_or_else(|| Rc::new(stales(session)), |known| known.stales.clone());
        let layout = Layout::assemble(session, (view, space), lanes, (folds, stales), event_layout);
        Layout { index: known.and_then(|known| known.index.clone()), ..layout }
    }

    /// The rest, once events and messages have their places.
    pub(crate) fn assemble(
        session: &dyn Session,
        (view, space): (View, Space),
        lanes: Lanes,
        (folds, stales): (Rc<Folds>, Rc<Vec<Stale>>),
        mut event_layout: EventLayout,
    ) -> Layout {
        let trace = session.trace();
        let mut bands = bands(session.scenario(), trace, &lanes, &view);
        stop_at_bands(&mut bands, trace, &lanes, &mut event_layout);
        let bars = bars(trace, &lanes, &event_layout, &folds, view.text_px);
        let strips = strips(session, &lanes, &event_layout, view.text_px);
        let pulses = pulses(&folds, trace, &lanes, &event_layout);
        let lane_spans = lane_spans(trace, &event_layout);
        let throughs = throughs(session, &lanes, &event_layout, &folds);
        let gutter = gutter(session, &lanes, &view);
        let numbers = Numbers::new(trace, &event_layout.axis, (&view, space.px_per_s), event_layout.end);
        Layout {
            view,
            space,
            nodes: trace.nodes(),
            lanes,
            folds,
            event_layout,
            bands,
            bars,
            strips,
            pulses,
            lane_spans,
            stales,
            throughs,
            numbers,
            gutter,
            tail: Tail::default(),
            is_folded: true,
            index: None,
            cache: RefCell::default(),
        }
    }

    /// Time is true, and no event has a place of its own: nothing is done for each of them.
    fn far(
        known: Option<&Layout>,
        session: &dyn Session,
        (view, space): (View, Space),
        lanes: Lanes,
    ) -> Layout {
        let trace = session.trace();
        let event_layout = EventLayout::bare(trace, space.px_per_s);
        let bands = bands(session.scenario(), trace, &lanes, &view);
        let index = known.and_then(|known| known.index.clone()).unwrap_or_else(|| Rc::new(Index::new(trace)));
        let heads = |view: &View| (view.order.clone(), view.hidden_nodes.clone(), view.flow, view.text_px);
        let gutter = match known.filter(|known| heads(&known.view) == heads(&view)) {
            Some(known) => known.gutter,
            None => gutter(session, &lanes, &view),
        };
        let numbers = Numbers::new(trace, &event_layout.axis, (&view, space.px_per_s), event_layout.end);
        let folds = known.filter(|known| known.folds_as(&view)).map(|known| known.folds.clone());
        Layout {
            nodes: trace.nodes(),
            lanes,
            is_folded: folds.is_some(),
            folds: folds.unwrap_or_default(),
            event_layout,
            bands,
            bars: Bars::default(),
            strips: Vec::new(),
            pulses: Vec::new(),
            lane_spans: Vec::new(),
            stales: known.map_or_else(|| Rc::new(stales(session)), |known| known.stales.clone()),
            throughs: Vec::new(),
            numbers,
            gutter,
            tail: Tail::default(),
            index: Some(index),
            cache: RefCell::default(),
            view,
            space,
        }
    }

    /// Whether its folds are those of a view too.
    fn folds_as(&self, view: &View) -> bool {
        self.is_folded
            && self.view.fold_routine == view.fold_routine
            && self.view.hidden_kinds == view.hidden_kinds
            && self.view.fold_local == view.fold_local
            && self.view.unfolded == view.unfolded
            && self.view.focus == view.focus
    }

    /// Whether the run is seen from afar; then [`crate::overview`] draws it.
    pub fn is_overview(&self) -> bool {
        self.view.overview
    }

    /// Length of the body along the time axis, in px.
    pub fn length(&self) -> f64 {
        self.event_layout.length
    }

    /// Size of the body across the lanes, in px, with the axis and the room for the playhead's pill.
    pub fn across(&self) -> f64 {
        self.lanes.size
    }

    /// Width (left to right) or height (top to bottom) of the heads, in px.
    pub fn gutter(&self) -> f64 {
        self.gutter
    }

    /// How much room the pictures of state take at the lanes' ends, in px along the time axis.
    pub fn tail(&self) -> f64 {
        self.tail.size
    }

    /// The room that heads and pictures of state take together, in px along the time axis. Neither scrolls.
    pub fn pinned(&self) -> f64 {
        self.gutter() + self.tail()
    }

    /// The view that it was made for, with sizes made sane.
    pub fn view(&self) -> &View {
        &self.view
    }

    /// How far along an instant is, in px of the body (in logical order: where it is farthest).
    pub fn x_of(&self, at: Instant) -> f64 {
        self.event_layout.axis.x_of(at).min(self.event_layout.length)
    }

    /// How far along an instant is on a node's lane.
    pub fn x_on(&self, node: NodeId, at: Instant) -> f64 {
        let lane = self.nodes.index(node).unwrap_or(0);
        self.event_layout.axis.x_on(lane, at).min(self.event_layout.length)
    }

    /// The time at a place along the axis: the inverse of [`Layout::x_of`].
    pub fn time_at(&self, x: f64) -> Ns {
        self.event_layout.axis.time_at(x)
    }

    /// The node whose lane is nearest to a place across the lanes.
    pub fn lane_at(&self, across: f64) -> Option<NodeId> {
        self.lanes.nearest(across)
    }

    /// How far across a node's lane is; `None` if it is hidden.
    pub fn lane_y(&self, node: NodeId) -> Option<f64> {
        self.lanes.across(node)
    }

    /// Where an event stands, as (x, y) in the body; `None` if it is hidden.
    pub fn event_at(&self, id: EventId) -> Option<(f64, f64)> {
        let lane = self.nodes.index(id.node)?;
        let place = at(self.event_layout.event(lane, id.index)?, self.lanes.across(id.node)?);
        Some(self.view.flow.xy(place))
    }

    /// The bars of clients' operations as they are drawn at a moment, by where they begin.
    pub fn ops(&self, now: Key) -> impl Iterator<Item = (OpId, Extent)> {
        let known = if self.view.hide_future { self.x_of(now.instant()) } else { f64::INFINITY };
        self.bars.all().iter().map(move |bar| {
            let to = bar.to.min(known).max(bar.from + self.view.text_px);
            (bar.id, Extent { from: bar.from, to, near: bar.near, far: bar.far })
        })
    }

    /// Where a message sets out and where it lands (or would have), as (x, y) in the body.
    pub fn message_at(&self, session: &dyn Session, id: MsgId) -> Option<((f64, f64), (f64, f64))> {
        let arrow = self.event_layout.arrow(session.trace(), id).filter(|arrow| !arrow.hidden)?;
        let shaft = Shaft::of(arrow, &self.lanes)?;
        Some((self.view.flow.xy(shaft.from), self.view.flow.xy(shaft.to)))
    }

    /// Whether an event stands for others that fold with it into one mark.
    pub fn is_bunch(&self, id: EventId) -> bool {
        self.nodes.index(id.node).is_some_and(|lane| self.folds.bunch(lane, id.index).is_some())
    }

    /// How far across the axis of time is.
    pub(crate) fn axis_across(&self) -> f64 {
        match self.view.flow {
            Flow::LeftToRight => self.lanes.to + self.view.text_px * 0.5,
            Flow::TopToBottom => self.lanes.from - self.view.text_px * 0.3,
        }
    }

    /// Width of a column in logical order.
    pub(crate) fn column(&self) -> f64 {
        self.event_layout.column
    }

    /// How far along a node's lane has come.
    pub(crate) fn frontier(&self, lane: usize, now: Key) -> f64 {
        self.event_layout.axis.x_on(lane, now.instant()).min(self.event_layout.end)
    }

    /// The cones of what is selected.
    pub(crate) fn related(&self, session: &dyn Session, selected: Option<Selected>) -> Option<Rc<Related>> {
        let selected = selected?;
        if let Some((known, related)) = &self.cache.borrow().related
            && *known == selected
        {
            return related.clone();
        }
        let related = Related::new(session.trace(), selected).map(Rc::new);
        self.cache.borrow_mut().related = Some((selected, related.clone()));
        related
    }

    /// A node's condition, without a pass over its events at every step.
    pub(crate) fn condition(&self, trace: &Trace, node: NodeId, now: Key) -> &'static str {
        self.cache.borrow_mut().faults.or_default(node).condition(trace, node, now)
    }

    /// The chunks that a window touches.
    pub(crate) fn chunks_in(&self, window: (f64, f64)) -> std::ops::Range<usize> {
        let count = self.event_layout.chunks.len();
        let first = ((window.0 / CHUNK).floor().max(0.0) as usize).min(count);
        let last = ((window.1 / CHUNK).floor().max(0.0) as usize + 1).min(count);
        first..last.max(first)
    }
}

/// Farther apart than this, what belongs together is no longer seen together.
const STRETCH: f64 = 3.0;
/// A sketch is squeezed so far at most, if it then fits.
const SQUEEZE: f64 = 0.3;

/// A view and a room with sizes made sane, for runs that have come so far.
pub(crate) fn sane(view: &View, space: Space, reached: Ns) -> (View, Space) {
    let mut view = view.clone();
    view.text_px = if view.text_px.is_finite() { view.text_px.clamp(MIN_TEXT_PX, 48.0) } else { MIN_TEXT_PX };
    view.lane_gap_px = if view.lane_gap_px.is_finite() { view.lane_gap_px.clamp(16.0, 400.0) } else { 56.0 };
    view.stretch = if view.stretch.is_finite() { view.stretch.clamp(SQUEEZE, STRETCH) } else { 1.0 };
    let px_per_s = sane_zoom(space.px_per_s * view.stretch).min(longest(reached));
    (view, Space { px_per_s, ..space })
}

/// The lanes of a view.
pub(crate) fn lanes_of(nodes: Nodes, scenario: &Scenario, view: &View, space: &Space) -> Lanes {
    // A lane of its own says whose it is.
    let belong = if scenario.names.is_empty() { Vec::new() } else { named_alike(scenario) };
    Lanes::new(nodes, &belong, view, space, margins(view), is_recorded(scenario))
}

fn sane_zoom(px_per_s: f64) -> f64 {
    if px_per_s.is_finite() { px_per_s.clamp(1e-3, 1e10) } else { 1_000.0 }
}

/// The zoom at which a run has as many px as a picture may have.
fn longest(reached: Ns) -> f64 {
    4e7 / reached.as_secs_f64().max(1e-9)
}

/// Room across before the first lane and after the last: for the playhead's pill and the axis.
fn margins(view: &View) -> (f64, f64) {
    let text = view.text_px;
    match view.flow {
        // From afar, what happened between two numbers is counted below them.
        Flow::LeftToRight if view.overview => (text * 2.4, text * 4.1),
        Flow::LeftToRight => (text * 2.4, text * 2.6),
        Flow::TopToBottom => (text * 5.4, text * 0.8),
    }
}
