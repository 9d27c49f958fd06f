//! Lays a run out as a story: one column with a heading for each episode up to the playhead, all in one viewport.
//!
//! On a true time axis, an election is a sliver between long stretches of heartbeats. A story omits routine messages
//! and spaces the other events for legibility, so distances are not durations. The hard part is stability: as the
//! reader steps forward or edits the run, everything already drawn should stay where it is.
//!
//! ```text
//!    | A leads term 1  | x=1 is committed   |
//! c1 |-----------------|--o-----------------|
//!    |                 |   \ put x 1        |
//! A  |--o---o----------|----o---o-----------|
//!    |   \ / vote      |     \ / ack        |
//! B  |----o------------|------o-------------|
//! ```
//!
//! Here the election took 20 ms and c1 called 3 s later, but neither duration affects the spacing. When c1 calls, the
//! whole second column is laid out, because the simulation has run ahead of the playhead. Later steps only uncover B's
//! ack, the commit and the heading. So positions may depend on the future, but the reader sees no future text or event.
//! If a third column does not fit, the first one shrinks, and in the end is replaced by the words "‹ 1 earlier".
//!
//! # Steps
//!
//! `lightcone_sim::story` cuts the run into episodes, and defines *outcome*, *episode* and *stall*. Then:
//!
//! 1. `Layout::stage` builds the *stage*: a layout with the lanes, but no events yet.
//! 2. `board.rs` plans each column: its time span, its events (chosen by `content/cast.rs`) and its heading
//!    (`headings.rs`). After an edit it continues the previous plan, so that events already drawn keep their places.
//! 3. `spacing.rs` positions the column's events. If the columns are then too long, `room.rs` shrinks older ones.
//! 4. `marks.rs` turns the plan into an ordinary `Layout` in px, and `clocks.rs` adds timer bars and clock ticks.
//! 5. `reveal.rs` copies that layout up to the playhead. Most moves of the playhead need only this step.
//!
//! Variants: `focused.rs` shows the part of a run that an author chose, `failure.rs` the evidence for a failure, and
//! `pair.rs` a run before and after an edit. `states.rs` shows node states in place of messages. `moves.rs` adds a
//! title for each *move*, an action such as "A times out" in a run that a person plays by hand.
//!
//! # Terms
//!
//! - A *moment* is a `Key`: a point in the total order of events. Many moments can share one simulated time.
//! - The *board* is the row of columns in sight, and a `Part` is the plan of one column. The *current* column is the
//!   one that holds the playhead. (`Layout::board` and `is_board` refer only to the variant in `focused.rs`.)
//! - A column is *open* (full size), *narrow* (shrunk), or a *strip*: a placeholder that counts hidden episodes. The
//!   oldest columns *slide off* the board into a strip.
//! - A *mark* is an event that is drawn. *Kept* marks, such as faults and the reader's
//!   edits, are the last to be dropped for space. *Extras* are no part of an episode, and are the first.
//! - A *strong* message is emphasized and may get a label, usually because it led to an outcome. The others are faint.
//! - A *count* shows a node's progress towards a quorum, such as 2 of 3 votes.
//! - A *figure* is a still picture, such as an export or a slide (`Telling::fills`). It plans nothing ahead.
//!   The story of a focus or a failure is planned as a figure of its last moment, and then revealed step by step.
//! - The *gutter* holds the node names before the lanes, and the *tail* the pictures of node state after them.
//!
//! Time runs to the right or downwards. `x`, `from`, `to` and "length" are measured along the time axis in both cases,
//! and "across" at right angles to it. Plans are in em (multiples of the font size), and a finished `Layout` is in px.

mod board;
pub(crate) mod clocks;
mod failure;
pub(crate) mod focused;
pub(crate) mod headings;
mod marks;
mod moves;
pub(crate) mod pair;
mod reveal;
mod room;
mod spacing;
pub(crate) mod states;

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::skew::Skew;
use lightcone_sim::story::{Heading, Story};
use lightcone_sim::trace::{EventKind, EventRecord, Trace};
use lightcone_sim::{NodeId, Ns, Scenario, Session};

use self::board::{Board, Writer};
use self::headings::{LINES, Line, MARGIN, row};
use crate::base::ink::Ink;
use crate::base::text::width;
use crate::base::view::{Flow, Space, Stamps, TimeScale, View};
use crate::content::focus::Marks;
use crate::content::sides::{lane_order_for, partitions_until};
use crate::content::stale::stales;
use crate::content::state::decisions::{counts_of_candidates, counts_of_viewer, decisions_at};
use crate::layout::bands::{bands, stop_at_bands};
use crate::layout::bars::bars;
use crate::layout::event_layout::EventLayout;
use crate::layout::gutter::gutter;
use crate::layout::lane_spans::lane_spans;
use crate::layout::lanes::Lanes;
use crate::layout::{Layout, sane};

/// The space left free after the last column, in em, so that the playhead's line is not at the very edge.
const END: f64 = 0.4;

/// The scale factor for the marks in a narrow column.
pub(crate) const SMALL: f64 = 0.7;

/// If the viewport grows by this many em, the board is laid out afresh to use the space. Smaller changes keep the marks
/// in place, as when the web page stops showing the waiting messages beside the lanes.
const MAX_GROWTH: f64 = 16.0;

/// The largest factor by which a figure's columns are stretched to fill the viewport.
const MAX_STRETCH: f64 = 3.0;

/// Selects the part of a story to lay out, and how to present it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Telling {
    /// The playhead: the layout shows nothing later. Drawing the layout with a [`Frame`](crate::Frame) at the end of an
    /// earlier episode shows only the columns up to there.
    pub now: Key,
    /// The episodes that begin before this moment get no columns, and are only counted in a strip.
    pub from: Key,
    /// An episode that must be shown at full size, identified by its [first moment](Column::first). If its column has
    /// slid off, the board slides back to it.
    pub unfolded: Option<Key>,
    /// Whether this is a still picture, whose columns stretch to fill the viewport. If not, the columns leave the rest
    /// of the viewport free, so that they can stay in place as more are added.
    pub fills: bool,
    /// Whether each column shows the state of every node at the column's end, instead of its messages.
    pub states: bool,
    /// The moment of a failure to explain. Until the playhead passes it, the view's [unfolded](View::unfolded) events
    /// are the failure's evidence, and never slide off.
    pub failure: Option<Key>,
    /// The kinds of marks that an author asks for.
    pub ink: Ink,
    has_headings: bool,
    names_moves: bool,
}

impl Telling {
    pub fn at(now: Key) -> Telling {
        Telling {
            now,
            from: Key::START,
            unfolded: None,
            fills: false,
            states: false,
            failure: None,
            ink: Ink::NONE,
            has_headings: true,
            names_moves: true,
        }
    }

    /// The story's ink. A reader who steps needs the playhead with its time, and sees what each step has changed.
    fn ink(&self, session: &dyn Session, view: &View) -> Ink {
        let of_steps = Ink::PLAYHEAD | Ink::AXIS | Ink::CHANGES | Ink::ROLES;
        // A failure's evidence, and the picture of a wrong clock, argue with times.
        let argues_with_times = self.failure.is_some() || Skew::has_begun(session.trace(), self.now);
        let ink = self.ink | of_steps.when(!self.fills) | Ink::AXIS.when(argues_with_times);
        ink.decided(session, view)
    }
}

/// The level of detail at which a column is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Fold {
    /// Full size, with arrows and their labels.
    Open,
    /// Shrunk to save space. The column keeps its title, arrows, quorum count and calls, but usually loses the labels
    /// of its messages.
    Narrow,
    /// A placeholder that only says how many episodes are hidden, such as "‹ 3 earlier".
    Strip,
}

/// One column of a story. It shows an episode and any repeats of it, a series of timeouts without an outcome, a strip
/// of hidden episodes, or the time since the last outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Column {
    /// The column's start, in px along the time axis. `to` is its end.
    pub from: f64,
    pub to: f64,
    pub fold: Fold,
    /// The number of episodes in the column. 0 for a series of timeouts, and for the time since the last outcome.
    pub episodes: usize,
    /// The moment of the first outcome of the episode that is drawn, or of a strip's latest episode. Equal to `end` if
    /// the column has no episode.
    pub first: Key,
    pub end: Key,
    /// Empty for a strip, and for the time since the last outcome.
    pub heading: Heading,
    /// The moment after which the column begins. Unlike `first` and `end`, it does not change as the playhead advances,
    /// so the column's shapes use it as their key.
    pub(crate) after: Key,
    /// The title of the move that begins in this column, drawn above `lines`. If time runs to the right, it is padded
    /// with empty lines so that the headings of all columns start at the same height.
    pub(crate) move_lines: Vec<String>,
    /// The headings of the latest episodes that have slid off, for the line "Earlier: …" below the board. Empty except
    /// in the first strip of a run that has moves or a wrong clock.
    pub(crate) recap: Vec<Heading>,
    /// Whether the move's title may extend over the next column. If so, the border between the two starts below it.
    pub(crate) move_goes_on: bool,
    pub(crate) lines: Vec<Line>,
    pub(crate) is_violation: bool,
    /// The event that the heading is about.
    pub event: Option<EventId>,
    /// The moment at which the heading's outcome happens.
    pub(crate) onset: Option<Key>,
    /// If the episode has an all-to-all phase, such as PBFT's prepare: the across coordinates, in px, of the outermost
    /// lanes that take part. A band is drawn between them.
    pub(crate) mesh: Option<(f64, f64)>,
}

impl Column {
    /// The number of lines that the move's title and the heading take.
    pub(crate) fn line_count(&self) -> usize {
        self.move_lines.len() + self.lines.len()
    }
}

/// The part of a [`Layout`] that only a story has.
#[derive(Debug)]
pub(crate) struct StoryLayout {
    /// The moment up to which the layout is revealed.
    pub now: Key,
    /// The moment up to which marks and texts have been given positions. It may be later than `now`.
    pub until: Key,
    pub columns: Vec<Column>,
    /// The moment of the failure that this story explains, if any.
    failure: Option<Key>,
    /// The whole board, of which this layout reveals a part. `None` in the whole board's own layout.
    written: Option<Rc<Written>>,
}

/// A board that is fully laid out, including the marks after the playhead. It records its inputs, so that the next call
/// of `Layout::story` can tell whether to reuse it.
#[derive(Debug)]
struct Written {
    board: Board,
    layout: Layout,
    telling: Telling,
    /// The length of the shortest viewport for which this board, or one that it continues, was laid out.
    least_px: f64,
    scenario: Scenario,
    extent: Extent,
}

impl Written {
    /// Whether the board was laid out for the same run as that of `session`, simulated equally far.
    fn is_of(&self, session: &dyn Session) -> bool {
        self.extent == extent(session.trace()) && self.scenario == *session.scenario()
    }

    /// Whether a board for these settings may continue this one and keep its positions, rather than start afresh.
    fn suits(&self, telling: &Telling, view: &View, space: Space) -> bool {
        let own = &self.layout;
        Telling { now: telling.now, unfolded: telling.unfolded, ..self.telling } == *telling
            && !telling.fills
            && self.telling.unfolded.is_none()
            && (own.view.flow, own.view.text_px) == (view.flow, view.text_px)
            && own.view.stamps == view.stamps
            && (view.stamps == Stamps::None || own.view.hidden_nodes == view.hidden_nodes)
            && space.along_px < self.least_px + MAX_GROWTH * view.text_px
    }
}

impl Layout {
    /// Lays out `story`, which must come from the trace of `session`. Ignores the zoom and the view's scale and focus.
    ///
    /// `known` is the story layout that the reader saw last, of this run or of the run before an edit. Its marks keep
    /// their positions as long as there is room. The result is longer than the viewport only if a single column is.
    pub fn story(
        known: Option<&Layout>,
        session: &dyn Session,
        story: &Story,
        telling: &Telling,
        view: &View,
        space: Space,
    ) -> Layout {
        if let Some(layout) = Layout::story_of_failure(known, session, story, telling, view, space) {
            return layout;
        }

        let telling = &Telling { failure: None, ..*telling };
        let seen = known
            .filter(|known| known.shows_states() == telling.states)
            .and_then(|known| known.told.as_ref());
        let written = seen.and_then(|seen| seen.written.as_ref());
        let of_run = written.filter(|written| written.is_of(session));
        let stage = Layout::stage(of_run.map(|it| &it.layout), session, telling, view, space, None);

        // When the trace shows only what one node knows, each message to that node can add events to the past. A board
        // laid out for an earlier trace would lack them, so it cannot be continued.
        let written = if session.trace().viewer().is_some() { of_run } else { written };
        let written = written.filter(|written| written.suits(telling, &stage.view, stage.space));
        if let Some(written) = written.and(of_run)
            && telling.unfolded.is_none()
            && written.layout.has_stage(&stage.view, stage.space, &stage.lanes)
            && written.board.serves(session, story, telling.now)
        {
            return written.clone().revealed(session, story, telling.now);
        }

        let writer = Writer::new(session, story, &stage, *telling);
        let mut board =
            writer.board(written.zip(seen).map(|(it, seen)| (&it.board, seen.now.min(telling.now))));
        // Fit a figure to the viewport, but never shrink columns of states: their pictures have a fixed size.
        if telling.fills && !(telling.states && board.length() > writer.room) {
            let last = board.parts.last().into_iter().flat_map(|part| part.strong.iter().copied());
            let filled = writer.room - spacing::rest_em(session.trace(), last, telling.now);
            let least = board.length().min(writer.room);
            board.scale_to(filled.max(least).min(board.length() * MAX_STRETCH));
        }

        let layout = stage.with_board(session, story, *telling, &board, written.and(known));
        if let Some(written) = written {
            layout.keep_captions(&written.layout, session.trace());
        }

        let scenario = session.scenario().clone();
        let least_px = written.map_or(space.along_px, |it| it.least_px.min(space.along_px));
        let written =
            Written { board, layout, least_px, telling: *telling, scenario, extent: extent(session.trace()) };
        Rc::new(written).revealed(session, story, telling.now)
    }

    /// Turns this stage into the layout of the whole `board`, including the marks after the playhead. `seen` is the
    /// layout that the reader saw last, whose lost messages should keep their end points.
    fn with_board(
        self,
        session: &dyn Session,
        story: &Story,
        telling: Telling,
        board: &Board,
        seen: Option<&Layout>,
    ) -> Layout {
        let writer = Writer::new(session, story, &self, telling);
        let until = writer.horizon(board);
        let mut folds = writer.folds(board, until);
        folds.tell_calls(session, self.ink, until);
        let mut event_layout = writer.place(board, &folds, until);
        event_layout.length = ((board.length().max(writer.room) + END) * self.view.text_px + 1e-6).floor();
        event_layout.window = Some((0.0, event_layout.length));

        let columns = self.columns_of(session, story, &board.parts, Telling { now: until, ..telling });
        let told = Some(StoryLayout { now: until, until, columns, failure: telling.failure, written: None });
        Layout { told, folds: Rc::new(folds), event_layout, ..self }.furnished(session, board, seen)
    }

    /// The layout of the whole board, of which this story reveals a part. Texts are placed on that layout, so that they
    /// do not move with the playhead. Returns `self` for any other layout.
    pub(crate) fn unrevealed(&self) -> &Layout {
        self.told.as_ref().and_then(|told| told.written.as_ref()).map_or(self, |written| &written.layout)
    }

    /// Adds everything that depends on the marks' positions: the bands of faults, the final end points of undelivered
    /// messages, quorum counts, clock marks, and the bars of calls.
    fn furnished(mut self, session: &dyn Session, board: &Board, seen: Option<&Layout>) -> Layout {
        if self.shows_states() {
            return self;
        }

        let trace = session.trace();
        let mut bands = bands(session.scenario(), trace, &self.lanes, &self.view);
        let slid_off = board.parts.first().filter(|it| it.fold() == Fold::Strip).map(|it| it.end.instant());
        bands.retain(|band| self.is_known(band.from) && Some(band.to) > slid_off);
        bands.iter_mut().for_each(|band| band.is_early = true);
        stop_at_bands(&mut bands, trace, &self.lanes, &mut self.event_layout);

        self.bands = bands;
        self.fan_out();
        let kept = seen.map(|seen| self.keep_ends(seen, trace)).unwrap_or_default();
        self.steer_clear(board, &kept);
        self.event_layout.cut_into_chunks();

        let counts =
            self.columns().iter().filter_map(|column| column.event).flat_map(|id| decisions_at(session, id));
        let since_outcome = board.parts.last().filter(|part| part.episodes.is_empty()).into_iter();
        let open =
            counts_of_viewer(session, since_outcome.flat_map(|part| &part.marks).map(|mark| mark.event));
        let mut counts: Vec<_> = counts.chain(open).collect();
        // A stall can be attached to the same event as the previous outcome. Both columns then yield the same count.
        counts.dedup();
        for part in board.parts.iter().filter(|part| self.ink.has(Ink::RIVALS) && !part.episodes.is_empty()) {
            let mut of_rivals = counts_of_candidates(session, part.marks.iter().map(|mark| mark.event));
            of_rivals.retain(|count| !counts.contains(count));
            counts.extend(of_rivals);
        }
        if self.is_board() {
            let of_subjects = self.counts_of_subjects(session, board);
            counts.retain(|(id, _)| of_subjects.iter().all(|(other, _)| other != id));
            counts.extend(of_subjects);
        }
        self.tail.decisions = Rc::new(counts);
        self.tail.clocks = Rc::new(self.clocks_of(trace, board));

        let bars = bars(trace, &self.lanes, &self.event_layout, &self.folds, self.view.text_px);
        let bars = bars.filter_map(|bar| (!bar.is_aside).then(|| bar.clone()));
        Layout { bars, lane_spans: lane_spans(trace, &self.event_layout), ..self }
    }

    /// A story's columns, in order. Empty in any other layout.
    pub fn columns(&self) -> &[Column] {
        self.told.as_ref().map_or(&[], |told| &told.columns)
    }

    /// The end of the second-latest episode column that has ended by `now`, or time 0 if there is none. Comparing a
    /// node's state then and at `now` shows what the latest episode changed. `None` unless this is a story.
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

    /// Builds the stage: the lanes, the gutter and the state pictures, without any marks. Reuses parts of `known`,
    /// which must be a layout of the same run. The view's focus is dropped unless `subjects` is given.
    fn stage(
        known: Option<&Layout>,
        session: &dyn Session,
        telling: &Telling,
        view: &View,
        space: Space,
        subjects: Option<Marks>,
    ) -> Layout {
        let now = telling.now;
        let trace = session.trace();
        let (mut view, space) = sane(view, space, trace.reached());
        view = View { scale: TimeScale::Warped, hide_future: true, overview: false, ..view };
        let ink = telling.ink(session, &view);
        if subjects.is_none() {
            view.focus = None;
            view.state.get_or_insert_default();
            let from = if telling.fills && !ink.has(Ink::LANES) { telling.from } else { Key::START };
            view.hidden_nodes
                .extend(trace.nodes().iter().filter(|&node| is_idle_client(session, node, (from, now))));
        }

        let em = view.text_px;
        let partitions = partitions_until(session, now.at);
        let ordered =
            View { order: lane_order_for(trace, &view, &partitions), lane_gap_px: 0.0, ..view.clone() };
        let margins = match view.flow {
            Flow::LeftToRight => (row(LINES + telling.move_lines(ink)) * em, 2.2 * em),
            Flow::TopToBottom => (MARGIN * em, 0.6 * em),
        };
        let lanes =
            Lanes::new(trace.nodes(), &[], &ordered, &space, margins, false).with_walls(&view, &partitions);
        // Give the clients' lanes less space only if a server's lane comes first. A client's lane in first place is
        // already close to the headings.
        let has_thin_clients =
            telling.fills && !telling.states && lanes.shown().first().is_some_and(|it| !it.is_client());
        let lanes = if has_thin_clients { lanes.with_thin_clients(trace, &view) } else { lanes };

        let stales = known.map_or_else(|| Rc::new(stales(session)), |known| known.stales.clone());
        let alike = known.filter(|known| known.ink == ink && known.has_stage(&view, space, &lanes));
        let gutter = alike.map_or_else(|| gutter(session, &lanes, &view), |known| known.gutter);
        let mut stage =
            Layout::bare(session, (view, space), (lanes, gutter), stales, EventLayout::bare(trace, 0.0));
        stage.ink = ink;
        Rc::make_mut(&mut stage.folds).focus = subjects;
        stage.told = Some(StoryLayout {
            now,
            until: now,
            columns: Vec::new(),
            failure: telling.failure,
            written: None,
        });
        if stage.view.stamps == Stamps::Vector && stage.view.flow == Flow::LeftToRight {
            let names = width(&stage.vector_names(session), em) + 1.5 * em;
            stage.gutter = gutter.max(names.min(space.along_px / 5.0).ceil());
        }
        match alike {
            _ if telling.states => {
                let lines = LINES + if ink.has(Ink::MOVE_COLUMNS) { moves::MOVE_LINES } else { 0 };
                stage.with_states(known, session, row(lines))
            }
            Some(known) => Layout { tail: known.tail.clone(), ..stage },
            None => stage.with_tail(known, session),
        }
    }

    /// Whether all columns are fitted to the viewport together, as for a focus or a failure. Otherwise room is made
    /// each time a column is added.
    fn is_planned_whole(&self) -> bool {
        self.is_board() || self.told.as_ref().is_some_and(|told| told.failure.is_some())
    }

    fn has_stage(&self, view: &View, space: Space, lanes: &Lanes) -> bool {
        self.view == *view && self.space == space && self.lanes == *lanes
    }
}

/// A cheap fingerprint of a trace: its number of events, the time simulated so far, and its last event.
type Extent = (usize, Ns, Option<EventRecord>);

fn extent(trace: &Trace) -> Extent {
    let last = trace.order().last().and_then(|&id| trace.event(id));
    (trace.order().len(), trace.reached(), last.copied())
}

/// Whether `node` is a client that needs no lane, because it does nothing from `from` to `now`, and has no open call.
/// Booting, and the start or end of a partition, do not count as doing something.
fn is_idle_client(session: &dyn Session, node: NodeId, (from, now): (Key, Key)) -> bool {
    let trace = session.trace();
    let Some(lane) = trace.lane(node).filter(|_| node.is_client()) else { return false };
    let count = trace.node_count_until(node, now);
    let is_passive = |event: &&EventRecord| {
        event.sent == 0 && matches!(event.kind, EventKind::Boot | EventKind::Cut | EventKind::Heal)
    };
    let last = lane.events[..count as usize].iter().rfind(|event| !is_passive(event));
    let call = lane.ops[..lane.ops.partition_point(|call| call.invoked <= count)].last();

    last.is_none_or(|last| {
        last.key < from
            && call.is_some_and(|call| call.returned.is_some_and(|index| index <= count))
            && session.simulation().pictures(node, now).is_empty()
    })
}
