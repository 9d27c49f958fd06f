//! Lays a story out in rows: time runs down, each text has one home, and nothing is squeezed. A longer run makes a longer
//! picture.
//!
//! ```text
//!                                 c1             A              B
//!   write x=1 at A                o--write x=1-->o              |
//!                                 |              |--append x=1->o
//!   x=1 is committed  ●●|○        |              o<----ok 1-----|
//! ```
//!
//! 1. `folding.rs` chooses the parts of the run that fit. `content/excerpt` chooses their marks, and gives each text its words.
//! 2. `across.rs` divides the width among the margin and the lanes, and `feet.rs` makes room for roles and states.
//! 3. `pass.rs` goes through the excerpt once. It puts each event into the first row in which its arrow and its texts are
//!    clear of all that is there (`row.rs`, `taken.rs`). `texts.rs` finds a text's spot among those of `labels.rs` or `level.rs`, and `margin.rs` writes the
//!    sentences.
//!
//! Nothing depends on the playhead: each piece has the moment from which it shows. The pass works in em, with x across the
//! lanes and y along them. The finished [`Layout`] is in px. The same pass serves a picture whose time runs across: its rows
//! are then columns, and its margin lies above the lanes.

mod across;
mod bars;
pub(crate) mod feet;
mod folding;
mod labels;
mod level;
mod margin;
mod pass;
pub(crate) mod pieces;
mod row;
mod taken;
mod texts;

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::skew::Skew;
use lightcone_sim::sorted::Map;
use lightcone_sim::story::Story;
use lightcone_sim::trace::{EventKind, Trace};
use lightcone_sim::{Ns, Session, sorted};

use self::across::Across;
use self::feet::Feet;
use self::folding::{Claim, Folding};
use self::margin::MARGIN_ACROSS;
use self::pass::Pass;
use self::pieces::{Pieces, Way};
use crate::base::ink::Ink;
use crate::base::scene::Scene;
use crate::base::view::{Flow, Frame, Space, TimeScale, View};
use crate::content::cast::key_of;
use crate::content::excerpt::{Excerpt, Span};
use crate::content::focus::Marks;
use crate::content::fold::{Folds, summary_of};
use crate::content::stale::stales;
use crate::content::waits::Wait;
use crate::layout::bands::{bands, open_gates};
use crate::layout::clock_ticks::{Tick, ticks};
use crate::layout::event_layout::{Arrow, EventLayout};
use crate::layout::gutter::gutter;
use crate::layout::lane_spans::lane_spans;
use crate::layout::scale::{Axis, Curve};
use crate::layout::slots::place_quiet;
use crate::layout::story::clocks::Clocks;
use crate::layout::{Layout, sane};

/// With more lanes, a gap between two is too narrow for a label.
const MAX_LANES: usize = 10;

/// The factors by which a short run may spread to fill its picture.
const SPREADS: [f64; 5] = [3.2, 2.4, 1.9, 1.5, 1.2];

/// The spread of a picture that may grow. A deck folds old moves away until it can spread this far too, since flatter
/// arrows are hard to follow from the back of a room.
const AMPLE_SPREAD: f64 = SPREADS[3];

/// A fold can make a picture longer, by its line and its stubs. So a tight one tries so many smaller folds after a miss.
const RETRIES: usize = 3;

/// The height of the lanes' names, in em.
const HEADS: f64 = 1.9;

/// The part of a story to lay out in rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rows {
    /// The picture tells the moments after this one. It begins later if its height demands that.
    pub after: Key,
    /// The reader knows the story up to here. What follows is the news, which folds last.
    pub told: Key,
    pub end: Key,
    pub height: Height,
    /// The kinds of marks that an author asks for.
    pub ink: Ink,
    /// Whether several slides reveal the picture. The present move is then tinted.
    pub is_revealed: bool,
    /// Whether it shows the nodes' states at each outcome, in place of messages. Time then runs across.
    pub shows_states: bool,
}

/// What the length of the viewport means for a picture in rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Height {
    /// The picture grows with its run.
    Any,
    /// The earliest moves fold away until the rest fits.
    AtMost,
    /// Like `AtMost`, and a short run spreads out.
    Exactly,
}

/// How well a picture in rows holds its story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fit {
    /// The news and their causes fit with room to spare.
    Roomy,
    Tight,
    /// A part of the evidence of a violation, a failure or an answer is folded away.
    LacksEvidence,
}

/// The part of a [`Layout`] that only rows have.
#[derive(Debug)]
pub(crate) struct RowLayout {
    pub rows: Rows,
    pub pieces: Pieces,
    pub feet: Feet,
    fit: Fit,
    /// Draws the rows. Through a pointer, that code stays in the page's chunk for exports, and out of its first view.
    pub draw: fn(&Layout, &RowLayout, &dyn Session, &Frame) -> Scene,
}

impl Rows {
    /// Whether a run has few enough lanes for time to run down.
    pub fn can_run_down(session: &dyn Session, view: &View) -> bool {
        across::nodes(session.trace(), view).len() <= MAX_LANES
    }
}

/// One attempt at a picture: its excerpt, its lanes, and the room that they leave for rows.
struct Plan {
    rows: Rows,
    excerpt: Excerpt,
    across: Across,
    stage: Layout,
    feet: Feet,
}

impl Layout {
    /// Lays out `story`, which must come from the trace of `session`. Ignores the zoom, and the view's scale and focus.
    /// `known` saves time, and must be a layout in rows of the same run.
    /// The result exceeds the viewport only if its last episode, or its lanes' longest words, do.
    pub fn rows(
        known: Option<&Layout>,
        session: &dyn Session,
        story: &Story,
        rows: Rows,
        view: &View,
        space: Space,
    ) -> Layout {
        let trace = session.trace();
        let (view, space) = sane(view, space, trace.reached());
        let mut view =
            View { scale: TimeScale::Warped, hide_future: true, overview: false, focus: None, ..view };
        view.flow = if rows.shows_states { Flow::LeftToRight } else { view.flow };
        view.unfolded.extend(folding::evidence(session, rows.end));
        let rows = Rows { ink: rows.ink.decided(session, &view), ..rows };

        let folding = Folding::of(session, story, rows, &view.unfolded);
        let [spare, all] = [Claim::Context, Claim::Last].map(|claim| folding.counts(claim));
        let plan_of =
            |count, known| Plan::new(session, story, rows, &folding.spans(count), (&view, space), known);
        let known = known.and_then(|it| Some((it, &it.rows.as_ref()?.feet)));
        let shortest = plan_of(all[all.len() - 1], known);
        let known = Some((&shortest.stage, &shortest.feet));
        let fits = |count: usize, spread: f64| {
            rows.height == Height::Any || {
                let plan = plan_of(count, known);
                plan.pass(session, spread).length <= plan.room()
            }
        };
        let roomy =
            least_fitting(&spare, 0, &|count| fits(count, if rows.is_revealed { AMPLE_SPREAD } else { 1.0 }));
        let tight = || least_fitting(&all[spare.len() - 1..], RETRIES, &|count| fits(count, 1.0));
        let count = roomy.or_else(tight).unwrap_or(all[all.len() - 1]);
        let plan = plan_of(count, known);

        let spreads = SPREADS.into_iter().filter(|_| rows.height == Height::Exactly && !rows.shows_states);
        let spread = spreads.map(|spread| plan.pass(session, spread)).find(|it| it.length <= plan.room());
        let usual = if rows.height == Height::Any { AMPLE_SPREAD } else { 1.0 };
        let pieces = spread.unwrap_or_else(|| plan.pass(session, usual));
        let fit = match roomy {
            _ if folding.lost(count) == Claim::Evidence => Fit::LacksEvidence,
            Some(_) => Fit::Roomy,
            None => Fit::Tight,
        };
        plan.finished(session, pieces, fit)
    }

    /// The part of its story that a layout in rows tells, after any folding. `None` for any other layout.
    pub fn told_rows(&self) -> Option<Rows> {
        self.rows.as_ref().map(|it| it.rows)
    }

    /// The event of the latest outcome of the move at `now`. `None` unless this is a layout in rows.
    pub fn outcome_at(&self, now: Key) -> Option<EventId> {
        let pieces = &self.rows.as_ref()?.pieces;
        let start = pieces.rules.iter().map(|&(from, _)| from).rfind(|&from| from <= now);
        pieces.outcomes.iter().rfind(|&&(from, _)| from <= now && Some(from) >= start).map(|&(_, id)| id)
    }

    /// `None` unless this is a layout in rows.
    pub fn fit(&self) -> Option<Fit> {
        self.rows.as_ref().map(|it| it.fit)
    }
}

/// The least count that fits. Searches from the greatest, whose picture is the quickest to lay out, and gives up after more
/// than `retries` misses in a row.
fn least_fitting(counts: &[usize], retries: usize, fits: &dyn Fn(usize) -> bool) -> Option<usize> {
    let (mut least, mut misses) = (None, 0);
    for &count in counts.iter().rev() {
        if fits(count) {
            (least, misses) = (Some(count), 0);
        } else if misses == retries {
            break;
        } else {
            misses += 1;
        }
    }
    least
}

impl Plan {
    /// `known` is the stage of another plan for the same run, with its feet.
    fn new(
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
    fn room(&self) -> f64 {
        (self.stage.space.along_px - self.stage.pinned()).floor() / self.stage.view.text_px
    }

    fn pass(&self, session: &dyn Session, spread: f64) -> Pieces {
        Pass::new(session, &self.excerpt, &self.across, spread).run()
    }

    fn finished(self, session: &dyn Session, pieces: Pieces, fit: Fit) -> Layout {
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

/// Whether the event is the boot that follows a recovery. The two share one mark.
fn is_restart(trace: &Trace, id: EventId) -> bool {
    let kind = |index| trace.event(EventId { index, ..id }).map(|it| it.kind);
    kind(id.index) == Some(EventKind::Boot) && kind(id.index - 1) == Some(EventKind::Recover)
}
