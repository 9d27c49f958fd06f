//! Lays a run out as a story: a column for each episode up to the playhead, all in one view.
//!
//! Unlike other layouts, it depends on the playhead. It places only the marks that it draws, and knows no future.

mod columns;
pub(crate) mod headings;
mod marks;
pub(crate) mod states;

use std::rc::Rc;

use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;
use lightcone_sim::session::Session;
use lightcone_sim::story::{Heading, Story};
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{EventKind, Trace};

use self::columns::{Part, Plan};
use self::headings::{LINES, Line, MARGIN, row};
use crate::base::view::{Flow, Space, TimeScale, View};
use crate::content::sides::{lane_order_for, partitions_until};
use crate::content::stale::stales;
use crate::content::state::decisions::decisions_at;
use crate::layout::bands::{bands, stop_at_bands};
use crate::layout::bars::bars;
use crate::layout::event_layout::EventLayout;
use crate::layout::gutter::gutter;
use crate::layout::lane_spans::lane_spans;
use crate::layout::lanes::Lanes;
use crate::layout::{Layout, sane};

/// The room after the playhead's line, in em.
const END: f64 = 0.4;

/// A figure is stretched by at most this factor to fill its page.
const MOST_STRETCH: f64 = 3.0;

/// The part of a story to lay out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Telling {
    /// The layout knows nothing later. A [`Frame`](crate::Frame) at an earlier episode's end reveals only a part.
    pub now: Key,
    /// The episodes before this moment share a strip.
    pub from: Key,
    /// The [first moment](Column::first) of an episode that must not fold.
    pub unfolded: Option<Key>,
    /// Whether the columns stretch to fill the viewport. If not, they stay in place while the story grows.
    pub fills: bool,
    /// Whether each column shows the nodes' state pictures at its end, in place of its messages.
    pub states: bool,
}

impl Telling {
    pub fn at(now: Key) -> Telling {
        Telling { now, from: Key::START, unfolded: None, fills: false, states: false }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Fold {
    /// The column has its arrows.
    Open,
    /// The column has its title, and one shape in place of its arrows.
    Narrow,
    /// The column only counts its episodes.
    Strip,
}

/// An episode, a strip of episodes, or the time since the last outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Column {
    /// `from` and `to` are px along the time axis.
    pub from: f64,
    pub to: f64,
    pub fold: Fold,
    /// The number of its episodes: 0 since the last outcome.
    pub episodes: usize,
    /// The first outcome of its latest episode.
    pub first: Key,
    pub end: Key,
    /// Empty in a strip, and since the last outcome.
    pub heading: Heading,
    pub(crate) lines: Vec<Line>,
    pub(crate) is_violation: bool,
    /// The event that the heading is about.
    pub event: Option<EventId>,
    /// The across coordinates of the outermost lanes that take part.
    pub(crate) reach: (f64, f64),
    /// The same for a phase in which all tell all.
    pub(crate) mesh: Option<(f64, f64)>,
}

/// The part of a [`Layout`] that only a story has.
#[derive(Debug)]
pub(crate) struct Told {
    pub now: Key,
    pub columns: Vec<Column>,
    last_outcome: Option<Key>,
    /// The number of times that the columns were folded or tightened. The open column grows and shrinks, and the others
    /// would jitter with it, so a step forward takes none of these back before the next outcome.
    squeezes: usize,
}

impl Layout {
    /// Lays out `story`, which was cut from the trace of `session`. Ignores the zoom and the view's scale and focus.
    /// `known` is an earlier story layout of the same run, which saves sampling its state again.
    ///
    /// The layout is longer than the viewport only if the episodes that must not fold are.
    pub fn story(
        known: Option<&Layout>,
        session: &dyn Session,
        story: &Story,
        telling: &Telling,
        view: &View,
        space: Space,
    ) -> Layout {
        let known = known.filter(|known| known.told.is_some() && known.shows_states() == telling.states);
        let stage = Layout::stage(known, session, telling, view, space);
        let em = stage.view.text_px;
        let room = stage.room() / em - END;

        let mut plan = Plan::new(session, story, telling, view.flow).of_states(stage.states_length());
        let last_outcome = plan.episodes.last().map(|episode| episode.end());
        let least = known
            .filter(|known| known.space == stage.space)
            .and_then(|known| known.told.as_ref())
            .filter(|told| told.last_outcome == last_outcome && told.now < telling.now);
        let squeezes = plan.fit(room, telling, least.map_or(0, |told| told.squeezes));
        if telling.fills {
            plan.scale_to(room.min(plan.length() * MOST_STRETCH));
        }

        let columns: Vec<Column> = (0..plan.parts.len()).map(|place| stage.column_of(&plan, place)).collect();
        let folds = marks::folds(session, &stage.view, &plan);
        let mut event_layout = marks::place(session.trace(), &stage, &plan, &folds);
        event_layout.length = ((plan.length().max(room) + END) * em + 1e-6).floor();
        event_layout.window = Some((0.0, event_layout.length));
        event_layout.cut_into_chunks();

        let told = Some(Told { now: telling.now, columns, last_outcome, squeezes });
        Layout { told, folds: Rc::new(folds), event_layout, ..stage }.furnished(session)
    }

    /// Adds the faults' bands, the calls' bars and the outcomes' counts.
    fn furnished(mut self, session: &dyn Session) -> Layout {
        if self.shows_states() {
            return self;
        }

        let trace = session.trace();
        let mut bands = bands(session.scenario(), trace, &self.lanes, &self.view);
        bands.retain(|band| self.is_known(band.from));
        bands.iter_mut().for_each(|band| band.is_early = true);
        stop_at_bands(&mut bands, trace, &self.lanes, &mut self.event_layout);
        marks::fan_out(&mut self.event_layout, self.view.text_px);
        // The present episode is tinted, so a partition's sides are tinted only where no wall can part them.
        for band in bands.iter_mut().filter(|band| band.strips.iter().any(|it| it.lanes.0 != it.lanes.1)) {
            band.islands.clear();
        }

        let open = self.columns().iter().filter(|column| column.fold == Fold::Open);
        let counts = open.filter_map(|column| column.event).flat_map(|id| decisions_at(session, id));
        self.tail.decisions = Rc::new(counts.collect());

        let bars = bars(trace, &self.lanes, &self.event_layout, &self.folds, self.view.text_px);
        let bars = bars.filter_map(|bar| (!bar.is_aside).then(|| bar.clone()));
        Layout { bands, bars, lane_spans: lane_spans(trace, &self.event_layout), ..self }
    }

    /// Divides the episodes of `telling` into pages on which none folds. A deck lays each page out once.
    pub fn story_pages(
        session: &dyn Session,
        story: &Story,
        telling: &Telling,
        view: &View,
        space: Space,
    ) -> Vec<Telling> {
        let stage = Layout::stage(None, session, telling, view, space);
        let fits = |page: &Telling| {
            let mut plan = Plan::new(session, story, page, view.flow).of_states(stage.states_length());
            plan.tighten();
            plan.length() <= stage.room() / stage.view.text_px - END
                && plan.parts.iter().all(|part| part.fold == Fold::Open || part.end < page.from)
        };

        let mut pages: Vec<Telling> = Vec::new();
        for episode in
            story.episodes(telling.now).into_iter().filter(|episode| episode.first() >= telling.from)
        {
            match pages.last_mut().filter(|page| fits(&Telling { now: episode.end(), ..**page })) {
                Some(page) => page.now = episode.end(),
                None => pages.push(Telling {
                    from: episode.first(),
                    fills: true,
                    states: telling.states,
                    ..Telling::at(episode.end())
                }),
            }
        }
        pages
    }

    /// A story's columns, in order. Empty in any other layout.
    pub fn columns(&self) -> &[Column] {
        self.told.as_ref().map_or(&[], |told| &told.columns)
    }

    /// The moment before the latest episode at `now`. `None` unless this is a story.
    pub(crate) fn before_episode(&self, now: Key) -> Option<Key> {
        let told =
            self.told.as_ref()?.columns.iter().filter(|column| column.episodes > 0 && column.end <= now);
        Some(told.rev().nth(1).map_or(Key::end_of(Ns::ZERO), |before| before.end))
    }

    /// The number of messages sent up to `now` that a story does not draw.
    pub fn folded_messages(&self, trace: &Trace, now: Key) -> usize {
        let sent_by = |node: NodeId| {
            let last = trace.event(EventId { node, index: trace.node_count_until(node, now) });
            last.map_or(0, |last| last.sent)
        };
        let arrows = self.event_layout.arrows.iter().filter(|arrow| !arrow.hidden && !arrow.id.is_copy());
        let drawn = arrows.filter(|arrow| arrow.id.seq <= sent_by(arrow.id.node)).count();
        self.nodes.iter().map(|node| sent_by(node) as usize).sum::<usize>() - drawn
    }

    /// The lanes, their heads and the state pictures, without any marks.
    fn stage(
        known: Option<&Layout>,
        session: &dyn Session,
        telling: &Telling,
        view: &View,
        space: Space,
    ) -> Layout {
        let now = telling.now;
        let trace = session.trace();
        let (mut view, space) = sane(view, space, trace.reached());
        view = View { scale: TimeScale::Warped, focus: None, hide_future: true, overview: false, ..view };
        view.state.get_or_insert_default();
        view.hidden_nodes.extend(trace.nodes().iter().filter(|&node| is_spare(trace, node, now)));

        let em = view.text_px;
        let partitions = partitions_until(session, now.at);
        let ordered =
            View { order: lane_order_for(trace, &view, &partitions), lane_gap_px: 0.0, ..view.clone() };
        let margins = match view.flow {
            Flow::LeftToRight => (row(LINES) * em, 2.2 * em),
            Flow::TopToBottom => (MARGIN * em, 0.6 * em),
        };
        let lanes =
            Lanes::new(trace.nodes(), &[], &ordered, &space, margins, false).with_walls(&view, &partitions);

        let stales = known.map_or_else(|| Rc::new(stales(session)), |known| known.stales.clone());
        let gutter = gutter(session, &lanes, &view);
        let mut stage =
            Layout::bare(session, (view, space), (lanes, gutter), stales, EventLayout::bare(trace, 0.0));
        stage.told = Some(Told { now, columns: Vec::new(), last_outcome: None, squeezes: 0 });
        match known.filter(|it| it.view == stage.view && it.space == stage.space && it.lanes == stage.lanes) {
            _ if telling.states => stage.with_states(known, session),
            Some(known) => Layout { tail: known.tail.clone(), ..stage },
            None => stage.with_tail(known, session),
        }
    }

    fn column_of(&self, plan: &Plan<'_>, place: usize) -> Column {
        let Part { episodes, end, fold, cast, head, .. } = &plan.parts[place];
        let from = place.checked_sub(1).map_or(0.0, |before| plan.ends[before]);
        let to = plan.ends[place];
        let latest = plan.episodes[episodes.clone()].last();
        let is_strip = *fold == Fold::Strip;

        let span = |nodes: &mut dyn Iterator<Item = NodeId>| {
            let lanes = nodes.filter_map(|node| self.lanes.across(node));
            lanes.fold((f64::INFINITY, 0.0), |(near, far): (f64, f64), lane| (near.min(lane), lane.max(far)))
        };
        Column {
            from: from * self.view.text_px,
            to: to * self.view.text_px,
            fold: *fold,
            episodes: episodes.len(),
            first: latest.map_or(*end, |episode| episode.first()),
            end: *end,
            heading: if is_strip || latest.is_none() { Heading::default() } else { head.heading.clone() },
            lines: head.lines(*fold, episodes.len(), self.view.flow, to - from),
            is_violation: plan.episodes[episodes.clone()]
                .iter()
                .any(|episode| episode.rank() == Rank::Violation),
            event: latest.filter(|_| !is_strip).map(|episode| episode.event()),
            reach: span(&mut cast.events.iter().map(|id| id.node)),
            mesh: Some(span(&mut cast.mesh.iter().copied())).filter(|(near, far)| near < far),
        }
    }
}

/// Whether a client has had no part in the run up to `now`, other than standing on a side of a partition.
fn is_spare(trace: &Trace, node: NodeId, now: Key) -> bool {
    let events = trace.lane(node).into_iter().flat_map(|lane| &lane.events);
    node.is_client()
        && events.take_while(|event| event.key <= now).all(|event| {
            event.sent == 0 && matches!(event.kind, EventKind::Boot | EventKind::Cut | EventKind::Heal)
        })
}
