//! Stage 2, layout: the [`Layout`] of a run holds all positions. It is computed once per run, view and size, and does
//! not depend on the playhead.

mod annotations;
pub(crate) mod bands;
pub(crate) mod bar_scale;
pub(crate) mod bars;
pub(crate) mod cache;
pub(crate) mod clock_ticks;
pub(crate) mod cluster;
pub(crate) mod cut_lines;
pub(crate) mod edge;
pub(crate) mod event_layout;
pub(crate) mod framing;
pub(crate) mod geometry;
pub(crate) mod gutter;
pub(crate) mod lane_spans;
pub(crate) mod lanes;
pub(crate) mod live;
pub(crate) mod measures;
pub(crate) mod names;
mod nearest;
pub(crate) mod numbers;
pub(crate) mod overlay;
pub(crate) mod pages;
pub(crate) mod placer;
pub(crate) mod pulses;
mod room;
pub(crate) mod rows;
pub(crate) mod scale;
pub(crate) mod shaft;
mod slots;
pub(crate) mod stays;
mod stretch;
pub(crate) mod strips;
pub(crate) mod tail;
pub(crate) mod texts;
pub(crate) mod through;
pub(crate) mod ticks;
pub(crate) mod walk;

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_sim::causality::cone::Cone;
use lightcone_sim::ids::{EventId, MsgId, OpId};
use lightcone_sim::order::Key;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::trace::{Instant, Trace};
use lightcone_sim::{NodeId, Nodes, Ns, Scenario, Session};

use crate::base::ink::Ink;
use crate::base::place::at;
use crate::base::view::{Flow, MIN_TEXT_PX, Selected, Space, View};
use crate::content::focus::gather;
use crate::content::fold::{Earlier, Folds, fold};
use crate::content::groups::named_alike;
use crate::content::index::Index;
use crate::content::related::Related;
use crate::content::sides::lane_order;
use crate::content::stale::{Stale, stales};
use crate::content::status::Condition;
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
use crate::layout::rows::RowLayout;
use crate::layout::shaft::Shaft;
use crate::layout::strips::{Strip, strips};
use crate::layout::tail::Tail;
use crate::layout::through::{IndirectArrow, throughs};

/// The positions of everything in a run. They do not depend on the playhead, so stepping moves nothing.
///
/// A layout is valid only for the session it was built from, and only as far as that had been simulated.
#[derive(Debug)]
pub struct Layout {
    pub(crate) view: View,
    pub(crate) ink: Ink,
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
    /// Communication that passes through hidden nodes.
    pub(crate) throughs: Vec<IndirectArrow>,
    pub(crate) numbers: Numbers,
    pub(crate) gutter: f64,
    pub(crate) tail: Tail,
    pub(crate) rows: Option<Rc<RowLayout>>,
    /// Whether `folds` can be reused for another layout. They cannot if an overview skipped computing them, or if
    /// fitting a focus to the viewport changed them.
    pub(crate) is_folded: bool,
    /// The overview's index. Built on first use and passed on to later layouts.
    pub(crate) index: Option<Rc<Index>>,
    pub(crate) cache: RefCell<Cache>,
}

impl Layout {
    pub fn new(session: &dyn Session, view: &View, space: Space) -> Layout {
        Layout::whole(None, None, session, (view, Ink::ALL), space)
    }

    /// Lays out the same run for another view or viewport. The session must not have advanced. Reuses the results that
    /// depend only on the run, since querying each message costs more than placing it.
    #[must_use]
    pub fn again(&self, session: &dyn Session, view: &View, space: Space) -> Layout {
        Layout::whole(Some(self), None, session, (view, Ink::ALL), space)
    }

    /// Like `Layout::new`, but faster if `session` is an edit or a continuation of `old`. `self` must be the layout of
    /// `old`.
    #[must_use]
    pub fn edited(&self, old: &dyn Session, session: &dyn Session, view: &View, space: Space) -> Layout {
        let cone = Cone::of_edit((old.scenario(), old.trace()), (session.scenario(), session.trace()));
        let earlier = cone.filter(|_| view.focus.is_none() && self.folds_as(view)).map(|cone| Earlier {
            folds: &self.folds,
            until: self.nodes.iter().filter_map(|node| cone.from(node)).min().unwrap_or((Ns::NEVER, 0)),
        });
        Layout::whole(None, earlier, session, (view, Ink::ALL), space)
    }

    fn whole(
        known: Option<&Layout>,
        earlier: Option<Earlier<'_>>,
        session: &dyn Session,
        (view, ink): (&View, Ink),
        space: Space,
    ) -> Layout {
        let layout = Layout::reusing(known, earlier, session, view, space);
        Layout { ink: ink.decided(session, view), ..layout }.with_tail(known, session)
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
        let lanes = room::spread(lanes.with_thin_clients(trace, &view), session, &view);
        let folds = match known.filter(|known| known.folds_as(&view)) {
            Some(known) => known.folds.clone(),
            None => {
                let marks = view.focus.as_ref().map(|focus| gather(session, focus).0);
                Rc::new(fold(session, &view, marks, earlier))
            }
        };
        let event_layout =
            EventLayout::new(known.map(|known| &known.event_layout), session, &view, &space, &lanes, &folds);
        let stales = known.map_or_else(|| Rc::new(stales(session)), |known| known.stales.clone());
        let mut layout = Layout::assemble(session, (view, space), lanes, (folds, stales), event_layout);
        // Frames' names wrap to their frames, so their height is known only after a first layout.
        let (_, names) = layout.frames(session);
        if names > 0.0 {
            let Layout { view, folds, stales, .. } = layout;
            let rest = Space { across_px: (space.across_px - names).max(space.across_px * 0.7), ..space };
            let lanes = lanes_of(trace.nodes(), session.scenario(), &ordered, &rest);
            let lanes = room::spread(lanes, session, &view).shifted(names);
            let event_layout = EventLayout::new(None, session, &view, &space, &lanes, &folds);
            layout = Layout::assemble(session, (view, space), lanes, (folds, stales), event_layout);
        }
        Layout { index: known.and_then(|known| known.index.clone()), ..layout }
    }

    /// Completes a layout once events and messages are placed.
    pub(crate) fn assemble(
        session: &dyn Session,
        (view, space): (View, Space),
        lanes: Lanes,
        (folds, stales): (Rc<Folds>, Rc<Vec<Stale>>),
        mut event_layout: EventLayout,
    ) -> Layout {
        let trace = session.trace();
        event_layout.extend_to(room::last_word(session, &view, &|at| event_layout.axis.x_of(at)));
        let mut bands = bands(session.scenario(), trace, &lanes, &view);
        stop_at_bands(&mut bands, trace, &lanes, &mut event_layout);
        let bars = bars(trace, &lanes, &event_layout, &folds, view.text_px);
        let strips = strips(session, &lanes, &event_layout, view.text_px);
        let pulses = pulses(&folds, trace, &lanes, &event_layout);
        let lane_spans = lane_spans(trace, &event_layout);
        let throughs = throughs(session, &lanes, &event_layout, &folds);
        let numbers = Numbers::new(trace, &event_layout.axis, (&view, space.px_per_s), event_layout.end);
        let gutter = gutter(session, &lanes, &view);
        let bare = Layout::bare(session, (view, space), (lanes, gutter), stales, event_layout);
        Layout { folds, bands, bars, strips, pulses, lane_spans, throughs, numbers, is_folded: true, ..bare }
    }

    /// A layout with lanes and an axis, and nothing on them.
    fn bare(
        session: &dyn Session,
        (view, space): (View, Space),
        (lanes, gutter): (Lanes, f64),
        stales: Rc<Vec<Stale>>,
        event_layout: EventLayout,
    ) -> Layout {
        Layout {
            ink: Ink::ALL.decided(session, &view),
            view,
            space,
            nodes: session.trace().nodes(),
            lanes,
            folds: Rc::default(),
            event_layout,
            bands: Vec::new(),
            bars: Bars::default(),
            strips: Vec::new(),
            pulses: Vec::new(),
            lane_spans: Vec::new(),
            stales,
            throughs: Vec::new(),
            numbers: Numbers::default(),
            gutter,
            tail: Tail::default(),
            rows: None,
            is_folded: false,
            index: None,
            cache: RefCell::default(),
        }
    }

    /// Builds an overview layout, which uses true time and places no individual events.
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
        let stales = known.map_or_else(|| Rc::new(stales(session)), |known| known.stales.clone());
        let bare = Layout::bare(session, (view, space), (lanes, gutter), stales, event_layout);
        Layout {
            is_folded: folds.is_some(),
            folds: folds.unwrap_or_default(),
            bands,
            numbers,
            index: Some(index),
            ..bare
        }
    }

    /// Whether this layout's folds can be reused for `view`.
    fn folds_as(&self, view: &View) -> bool {
        self.is_folded
            && self.view.fold_routine == view.fold_routine
            && self.view.hidden_kinds == view.hidden_kinds
            && self.view.fold_local == view.fold_local
            && self.view.unfolded == view.unfolded
            && self.view.focus == view.focus
    }

    /// Whether a scene leaves out messages of its span that are no routine.
    pub fn has_left_out(&self) -> bool {
        self.folds.has_left_out
    }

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

    /// The size of the heads in px: their width if time runs left to right, and otherwise their height.
    pub fn gutter(&self) -> f64 {
        self.gutter
    }

    /// The length of the state pictures at the lanes' ends, in px along the time axis.
    pub fn tail(&self) -> f64 {
        if self.shows_states() { 0.0 } else { self.tail.size }
    }

    /// The combined length of the heads and the state pictures, in px along the time axis. Neither scrolls.
    pub fn pinned(&self) -> f64 {
        self.gutter() + self.tail()
    }

    /// The layout's view, with sizes clamped to valid ranges.
    pub fn view(&self) -> &View {
        &self.view
    }

    pub fn space(&self) -> Space {
        self.space
    }

    /// An instant's position along the time axis, in px of the body. On the logical scale, the farthest position on any
    /// lane.
    pub fn x_of(&self, at: Instant) -> f64 {
        self.event_layout.axis.x_of(at).min(self.event_layout.length)
    }

    /// An instant's position along a node's lane, in px.
    pub fn x_on(&self, node: NodeId, at: Instant) -> f64 {
        let lane = self.nodes.index(node).unwrap_or(0);
        self.event_layout.axis.x_on(lane, at).min(self.event_layout.length)
    }

    /// The time at a place along the axis: the inverse of [`Layout::x_of`].
    pub fn time_at(&self, x: f64) -> Ns {
        self.event_layout.axis.time_at(x)
    }

    /// The node whose lane is nearest to the coordinate `across`.
    pub fn lane_at(&self, across: f64) -> Option<NodeId> {
        self.lanes.nearest(across)
    }

    /// The usual distance between two lanes, in px.
    pub fn lane_gap(&self) -> f64 {
        self.lanes.gap
    }

    /// The coordinate of a node's lane across the time axis. `None` if the lane is hidden.
    pub fn lane_y(&self, node: NodeId) -> Option<f64> {
        self.lanes.across(node)
    }

    /// An event's (x, y) in the body. `None` if it is hidden.
    pub fn event_at(&self, id: EventId) -> Option<(f64, f64)> {
        let lane = self.nodes.index(id.node)?;
        let place = at(self.event_layout.event(lane, id.index)?, self.lanes.across(id.node)?);
        Some(self.view.flow.xy(place))
    }

    /// The bars of client operations as drawn at `now`, sorted by start.
    pub fn ops(&self, now: Key) -> impl Iterator<Item = (OpId, Extent)> {
        let known = if self.view.hide_future { self.x_of(now.instant()) } else { f64::INFINITY };
        self.bars.all().iter().map(move |bar| {
            let to = bar.to.min(known).max(bar.from + self.view.text_px);
            (bar.id, Extent { from: bar.from, to, near: bar.near, far: bar.far })
        })
    }

    /// The start and end of a message's arrow, as (x, y) in the body. A lost message ends where it would have arrived.
    pub fn message_at(&self, session: &dyn Session, id: MsgId) -> Option<((f64, f64), (f64, f64))> {
        let arrow = self.event_layout.arrow(session.trace(), id).filter(|arrow| !arrow.hidden)?;
        let shaft = Shaft::of(arrow, &self.lanes)?;
        Some((self.view.flow.xy(shaft.from), self.view.flow.xy(shaft.to)))
    }

    /// Whether the event is the first of a group of folded local events.
    pub fn is_bunch(&self, id: EventId) -> bool {
        self.nodes.index(id.node).is_some_and(|lane| self.folds.bunch(lane, id.index).is_some())
    }

    pub(crate) fn axis_across(&self) -> f64 {
        match self.view.flow {
            Flow::LeftToRight => self.lanes.to + self.view.text_px * 0.5,
            Flow::TopToBottom => self.lanes.from - self.view.text_px * 0.3,
        }
    }

    pub(crate) fn column(&self) -> f64 {
        self.event_layout.column
    }

    /// The playhead's position along a lane.
    pub(crate) fn frontier(&self, lane: usize, now: Key) -> f64 {
        self.event_layout.axis.x_on(lane, now.instant()).min(self.event_layout.end)
    }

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

    /// Returns a node's fault state. Uses a cache to avoid scanning the node's events at every step.
    pub(crate) fn condition(&self, trace: &Trace, node: NodeId, now: Key) -> Condition {
        self.cache.borrow_mut().faults.or_default(node).condition(trace, node, now)
    }

    pub(crate) fn chunks_in(&self, window: (f64, f64)) -> std::ops::Range<usize> {
        let count = self.event_layout.chunks.len();
        let first = ((window.0 / CHUNK).floor().max(0.0) as usize).min(count);
        let last = ((window.1 / CHUNK).floor().max(0.0) as usize + 1).min(count);
        first..last.max(first)
    }
}

/// The maximum stretch factor. Beyond it, related marks are too far apart to see together.
const STRETCH: f64 = 3.0;
/// The smallest stretch factor at which a sketch's texts still get their full length on the axis. A long sketch is
/// squeezed down to this factor to fit the viewport. Below it, the space for the texts shrinks too.
const SQUEEZE: f64 = 0.3;

/// Clamps the view's sizes and the zoom to valid ranges for a run of length `reached`.
pub(crate) fn sane(view: &View, space: Space, reached: Ns) -> (View, Space) {
    let mut view = view.clone();
    view.text_px = if view.text_px.is_finite() { view.text_px.clamp(MIN_TEXT_PX, 48.0) } else { MIN_TEXT_PX };
    view.lane_gap_px = if view.lane_gap_px.is_finite() { view.lane_gap_px.clamp(16.0, 400.0) } else { 56.0 };
    view.stretch = if view.stretch.is_finite() { view.stretch.clamp(SQUEEZE / 4.0, STRETCH) } else { 1.0 };
    let px_per_s = sane_zoom(space.px_per_s * view.stretch).min(longest(reached));
    (view, Space { px_per_s, ..space })
}

pub(crate) fn lanes_of(nodes: Nodes, scenario: &Scenario, view: &View, space: &Space) -> Lanes {
    // Without custom names, the lanes need no grouping.
    let belong = if scenario.names.is_empty() { Vec::new() } else { named_alike(scenario) };
    Lanes::new(nodes, &belong, view, space, margins(view), is_recorded(scenario))
}

fn sane_zoom(px_per_s: f64) -> f64 {
    if px_per_s.is_finite() { px_per_s.clamp(1e-3, 1e10) } else { 1_000.0 }
}

/// The maximum zoom, which limits the diagram to 40 million px.
fn longest(reached: Ns) -> f64 {
    4e7 / reached.as_secs_f64().max(1e-9)
}

/// The margins before the first lane and after the last, for the playhead's label and the axis.
fn margins(view: &View) -> (f64, f64) {
    let text = view.text_px;
    match view.flow {
        // The overview needs an extra row for the counts below the axis labels.
        Flow::LeftToRight if view.overview => (text * 2.4, text * 4.1),
        Flow::LeftToRight => (text * 2.4, text * 2.6),
        Flow::TopToBottom => (text * 5.4, text * 0.8),
    }
}
