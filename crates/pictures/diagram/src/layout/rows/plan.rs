//! Prepares one attempt at a picture in rows, and turns the result of its pass into a [`Layout`].

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::skew::Skew;
use lightcone_sim::sorted::Map;
use lightcone_sim::story::Story;
use lightcone_sim::trace::Trace;
use lightcone_sim::{Ns, Session, sorted};

use super::across::Across;
use super::feet::Feet;
use super::margin::MARGIN_ACROSS;
use super::pass::Pass;
use super::pieces::{Pieces, Way};
use super::{Fit, Height, RowLayout, Rows, is_restart};
use crate::base::view::{Space, View};
use crate::content::cast::key_of;
use crate::content::excerpt::{Excerpt, Span};
use crate::content::focus::Marks;
use crate::content::fold::{Folds, summary_of};
use crate::content::stale::stales;
use crate::content::waits::Wait;
use crate::layout::Layout;
use crate::layout::bands::{bands, open_gates};
use crate::layout::clock_ticks::{Tick, ticks};
use crate::layout::event_layout::{Arrow, EventLayout};
use crate::layout::gutter::gutter;
use crate::layout::lane_spans::lane_spans;
use crate::layout::scale::{Axis, Curve};
use crate::layout::slots::place_quiet;
use crate::layout::story::clocks::Clocks;

/// The height of the lanes' names, in em.
const HEADS: f64 = 1.9;

/// One attempt at a picture: its excerpt, its lanes, and the room that they leave for rows.
pub(super) struct Plan {
    rows: Rows,
    excerpt: Excerpt,
    across: Across,
    pub stage: Layout,
    pub feet: Feet,
}

impl Plan {
    /// `known` is the stage of another plan for the same run, with its feet.
    pub fn new(
        session: &dyn Session,
        story: &Story,
        rows: Rows,
        spans: &[Span],
        (view, space): (&View, Space),
        known: Option<(&Layout, &Feet)>,
    ) -> Plan {
        let (trace, em) = (session.trace(), view.text_px);
        let rows = Rows { after: spans[0].after, ..rows };
        let excerpt = match rows.shows_states {
            true => Excerpt::of_states(session, story, rows.ink, spans),
            false => Excerpt::of(session, story, view, rows.ink, spans),
        };
        let mut across = Across::of(session, view, &excerpt, space.across_px / em);
        let lanes = across.lanes(trace, em);
        let mut bands = bands(session.scenario(), trace, &lanes, view);
        bands.retain(|band| band.from <= rows.end.instant() && band.to > rows.after.instant());
        bands.iter_mut().for_each(|band| band.is_early = true);
        across.add_walls(session.scenario(), &bands, em);

        let stales = known.map_or_else(|| Rc::new(stales(session)), |(known, _)| known.stales.clone());
        let heads = if across.is_down { HEADS * em } else { gutter(session, &lanes, view) };
        let (placed, no_events) = ((lanes, heads.ceil()), EventLayout::bare(trace, 0.0));
        let bare = Layout::bare(session, (view.clone(), space), placed, stales, no_events);
        let folds =
            Rc::new(Folds { focus: Some(Marks { is_story: true, ..Marks::default() }), ..Folds::default() });
        let mut stage = Layout { ink: rows.ink, bands, folds, ..bare };
        let is_alike = |(it, _): &(&Layout, _)| {
            it.lanes == stage.lanes && it.space == space && it.view.state == view.state
        };
        let feet = if rows.shows_states {
            stage = stage.with_states(known.map(|(known, _)| known), session, MARGIN_ACROSS);
            across.states_length = stage.states_length().unwrap_or_default();
            Feet::default()
        } else if let Some((known, feet)) = known.filter(is_alike) {
            stage.tail = known.tail.clone();
            feet.clone()
        } else {
            stage = stage.with_tail(known.map(|(known, _)| known), session);
            Feet::make_room(&mut stage, session, &across)
        };
        stage.tail.is_on_slide = rows.is_revealed;
        Plan { rows, excerpt, across, stage, feet }
    }

    /// The height that the heads and the feet leave, in em.
    pub fn room(&self) -> f64 {
        (self.stage.space.along_px - self.stage.pinned()).floor() / self.stage.view.text_px
    }

    pub fn pass(&self, session: &dyn Session, spread: f64) -> Pieces {
        Pass::new(session, &self.excerpt, &self.across, spread).run()
    }

    pub fn finished(self, session: &dyn Session, pieces: Pieces, fit: Fit) -> Layout {
        let (trace, em) = (session.trace(), self.stage.view.text_px);
        let least = if self.rows.height == Height::Exactly { self.room() } else { 0.0 };
        let length = (pieces.length.max(least) * em - 1e-6).ceil();
        let folds = self.folds(session);

        let mut event_layout = EventLayout::bare(trace, 0.0);
        event_layout.axis = self.axis(&pieces, length);
        (event_layout.length, event_layout.end, event_layout.window) = (length, length, Some((0.0, length)));
        let positions = |node| {
            let row = |id: EventId| {
                let id = if is_restart(trace, id) { EventId { index: id.index - 1, ..id } } else { id };
                pieces.events.get(&id).map_or(f64::NAN, |y| y * em)
            };
            let count = trace.node_count_until(node, self.rows.end);
            let count = count + u32::from(is_restart(trace, EventId { node, index: count + 1 }));
            (1..=count).map(|index| row(EventId { node, index })).collect()
        };
        event_layout.events = trace.nodes().iter().map(positions).collect();
        place_quiet(trace, &event_layout.axis, &mut event_layout.events);
        self.add_arrows(trace, &folds, &pieces, &mut event_layout);
        event_layout.cut_into_chunks();

        let clocks = Rc::new(Clocks { ticks: self.ticks(trace, &pieces), bars: Vec::new() });
        let Plan { rows, mut stage, feet, .. } = self;
        stage.tail.clocks = clocks;
        open_gates(&mut stage.bands, &stage.lanes, &event_layout);
        let lane_spans = lane_spans(trace, &event_layout);
        let rows = Some(Rc::new(RowLayout { rows, pieces, feet, fit, draw: Layout::scene_of_rows }));
        Layout { rows, folds: Rc::new(folds), lane_spans, event_layout, ..stage }
    }

    /// The ticks along the wait for each deciding timer, if a clock runs too fast or too slowly then.
    fn ticks(&self, trace: &Trace, pieces: &Pieces) -> Vec<Tick> {
        let of_wait = |wait: &Wait| {
            let span = key_of(trace, wait.set)..=key_of(trace, wait.end);
            let within = pieces
                .events
                .iter()
                .map(|(&id, &y)| (key_of(trace, id), y))
                .filter(|(at, _)| span.contains(at));
            let within: Map<Key, f64> =
                within.filter(|_| Skew::all(trace, *span.end()).any(|it| it.drifts())).collect();
            let marks: Vec<(Ns, f64)> = within.iter().map(|(at, &y)| (at.at, y)).collect();
            ticks(trace, self.stage.lanes.shown(), &marks, self.stage.view.text_px)
        };
        let all: Map<_, Tick> =
            self.excerpt.waits.iter().flat_map(of_wait).map(|it| ((it.node, it.at), it)).collect();
        all.values().copied().collect()
    }

    /// Hides all that the excerpt lacks, and puts the rest in focus.
    fn folds(&self, session: &dyn Session) -> Folds {
        let trace = session.trace();
        let focus = Marks {
            events: self.excerpt.events().collect(),
            messages: self.excerpt.messages.keys().copied().collect(),
            is_story: true,
            is_authored: true,
            ..Marks::default()
        };
        let mut quiet: Vec<Vec<bool>> =
            trace.lanes().map(|(_, lane)| vec![true; lane.events.len()]).collect();
        for &id in focus.events.iter().filter(|&&id| !is_restart(trace, id)) {
            if let Some(lane) = trace.nodes().index(id.node) {
                quiet[lane][id.index as usize - 1] = false;
            }
        }
        let summary = |&id| Some((id, summary_of(session, &self.stage.view, id)?));
        let single = focus.messages.iter().filter_map(summary).collect();
        Folds { focus: Some(focus), quiet, single, ..Folds::default() }
    }

    /// Maps each moment to the lowest row that is in use by then.
    fn axis(&self, pieces: &Pieces, length: f64) -> Axis {
        let mut rows = pieces.rows.clone();
        sorted::sort_by_key(&mut rows, |&(at, _)| at);
        let mut points = vec![((Ns::ZERO, 0), 0.0), (self.rows.after.instant(), 0.0)];
        let mut lowest = 0.0_f64;
        for (at, y) in rows {
            lowest = lowest.max(y * self.stage.view.text_px);
            points.push((at.instant(), lowest));
        }
        points.push((self.rows.end.instant(), length));
        Axis::warped(Curve::through(points, 0.0), Vec::new())
    }

    /// Adds an arrow for each stroke, in the same order.
    fn add_arrows(&self, trace: &Trace, folds: &Folds, pieces: &Pieces, event_layout: &mut EventLayout) {
        let Layout { view, lanes, .. } = &self.stage;
        for stroke in &pieces.strokes {
            let id = stroke.id;
            let Some((from, record)) = trace.nodes().index(id.node).zip(trace.message(id)) else { continue };
            let arrow = event_layout.arrow_of(trace, view, lanes, folds, 0.0, (id, from, record));

            let [start, end] =
                [stroke.line.from, stroke.line.to].map(|(x, y)| (x * view.text_px, y * view.text_px));
            let [near, far] = [id.node, record.to].map(|node| lanes.across(node).unwrap_or_default());
            let part = if stroke.way.ends_short() { (end.0 - start.0) / (far - start.0) } else { 1.0 };
            let (x0, x1) = (start.1, start.1 + (end.1 - start.1) / part);
            let held = matches!(stroke.way, Way::Leaves { .. });
            let lift = (start.0 - near, 0.0);
            event_layout.add_single(Arrow {
                x0,
                x1,
                part,
                pause: part,
                held,
                lift,
                wait: None,
                by_hand: false,
                ..arrow
            });
        }
    }
}
