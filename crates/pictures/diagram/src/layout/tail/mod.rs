//! Lays out the tail: the area at the lanes' ends that shows state pictures, with a column per picture and a row per
//! node.
//!
//! The tail's size is computed from samples of the run, and so does not depend on the playhead.

pub(crate) mod cells;
pub(crate) mod columns;
mod logs;
mod spans;

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Ns, Session};

use crate::base::ink::Ink;
use crate::base::text::{LEADING, bold_width, width};
use crate::base::view::{Flow, View};
use crate::content::names::name_of;
use crate::content::state::READING;
use crate::content::state::cells::{Cell, Order, call, cell};
use crate::content::state::decisions::decisions;
use crate::content::state::survey::Survey;
use crate::layout::Layout;
use crate::layout::rows::states::StateColumnLayout;
use crate::layout::tail::cells::{LINE, height_of, length, wanted};
use crate::layout::tail::columns::{Column, divide, inset, progress_widths};

/// A node's pictures after each of its events.
type PicturesByEvent = Map<(NodeId, u32), Rc<Vec<Picture>>>;

/// The margin before the first column and after the last, in em.
pub(crate) const EDGE: f64 = 0.8;
/// The gap between columns, in em.
const APART: f64 = 1.2;
/// The fraction of the viewport's length available to the default pictures, and to pictures that the view names.
const SHARE: (f64, f64) = (0.28, 0.42);
/// The fraction of the viewport's length available to the pictures that the protocol chooses.
const AUTO_SHARE: f64 = 0.31;

/// The fraction of the viewport's length available to the pictures beside a story, whose lanes keep two thirds of the
/// viewport.
const STORY_SHARE: f64 = 0.215;
/// The number of rows always allowed below vertical lanes, however small the viewport.
const ROWS: usize = 5;
/// The fraction of the viewport's length that named pictures may take if that gives every node its row.
const ALL_ROWS_SHARE: f64 = 0.56;
/// The length in em of a collapsed tail, which holds only a note that the pictures do not fit.
const STRIP: f64 = 1.6;
/// The maximum number of nodes side by side below vertical lanes.
const ABREAST: usize = 3;
/// The extra width in em for the column of clock readings, so that this column displaces no picture.
const READING_WIDTH: f64 = 5.5;
/// The width in em of an answer beside horizontal lanes.
const ANSWER_WIDTH: f64 = 15.0;
/// The least width of an answer below its own lane, and the length of the longest answers, both in em.
const MIN_ANSWER_WIDTH: f64 = 8.0;
const LONG_ANSWER: f64 = 36.0;

/// The layout of the state pictures. Lengths are in em, from the tail's top left corner.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tail {
    pub survey: Rc<Survey>,
    /// The length along the time axis, in px.
    pub size: f64,
    /// The part of `size` before the pictures, which the roles of a story in rows take.
    pub top: f64,
    pub columns: Vec<Column>,
    /// The offset, within a node's row, of the line that shows its progress, such as `votes 1/5`. The line is below the
    /// columns, or after them if the row is not tall enough.
    pub progress: (f64, f64),
    pub hides_progress: bool,
    /// Whether the tail is on a story's slide. A slide omits quorum counts, and columns after the first that hold only
    /// empty sets, since they would compete with its title.
    pub is_on_slide: bool,
    /// The index of a subject that has no column. Each row shows it as one line, which begins with the subject's name.
    pub inset: Option<usize>,
    /// The note that names the pictures without a column, and the position of its left end.
    pub note: Option<(String, (f64, f64))>,
    pub rows: Vec<Row>,
    /// The width and height of a row's pictures.
    pub room: (f64, f64),
    /// The x of each block of rows that gets column headings.
    pub blocks: Vec<f64>,
    /// The width of the node name before each row. 0 if the rows are at their lanes' ends.
    pub name: f64,
    /// The nodes that did not fit into `rows`. At each moment, one of them may take over another node's row.
    pub more: Vec<NodeId>,
    /// Changes since this time are highlighted. `None` highlights the changes of the last event.
    pub since: Option<Ns>,
    pub ink: Ink,
    /// A cache of each node's pictures: the current ones, and the baseline for highlighting changes.
    pub read: RefCell<Map<NodeId, [Read; 2]>>,
    /// A cache of the state spans active after each event, by (node, event index).
    pub spans: RefCell<PicturesByEvent>,
    /// The quorum counts to show at events in focus.
    pub decisions: Rc<Vec<(EventId, Picture)>>,
    /// Set if a story shows states while time runs across. Each outcome then has a column with all rows.
    pub states: Option<StateColumnLayout>,
}

/// An event count, and the node's picture for each subject after that many events.
type Read = (u32, Rc<Vec<Option<Picture>>>);

/// The position of a node's pictures: `x` is the left edge and `y` the vertical centre.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Row {
    pub node: NodeId,
    pub x: f64,
    pub y: f64,
}

impl Layout {
    pub(crate) fn with_tail(self, known: Option<&Layout>, session: &dyn Session) -> Layout {
        let view = &self.view;
        if view.state.as_ref().map_or(view.focus.is_none(), Vec::is_empty)
            || view.overview && view.has_auto_state()
        {
            return self;
        }
        // The playhead is at `focus.to`, which may be after the last mark in focus.
        let marks = self.folds.focus.as_ref().zip(view.focus.as_ref());
        let span = marks.map(|(marks, focus)| (marks.span.0, focus.to.unwrap_or(marks.span.1)));
        let is_alike = |known: &&Layout| {
            let own = &known.view;
            own.state == view.state
                && own.focus == view.focus
                && own.overview == view.overview
                && known.ink == self.ink
                && known.is_story() == self.is_story()
        };
        let sampled = span.unwrap_or((Ns::ZERO, Ns::NEVER));
        let with_clock = |survey: Survey| {
            if self.is_story() && view.focus.is_none() { survey.with_clock(session) } else { survey }
        };
        let (mut survey, decisions) = match known.filter(is_alike) {
            Some(known) => (known.tail.survey.clone(), known.tail.decisions.clone()),
            None => (
                Rc::new(if view.has_room_for_answer() {
                    Survey::default()
                } else if view.has_auto_state() {
                    with_clock(Survey::auto(session, sampled))
                } else {
                    with_clock(Survey::new(session, view.named_state(), sampled))
                }),
                Rc::new(
                    marks
                        .zip(span)
                        .map_or(Vec::new(), |((marks, _), span)| decisions(session, marks, span.1)),
                ),
            ),
        };
        if let Some(survey) = Rc::get_mut(&mut survey).filter(|_| !self.ink.has(Ink::LATEST_CALLS)) {
            survey.calls.clear();
        }
        let since = span.map(|span| span.0);
        self.with_arranged(Tail { survey, decisions, since, ..Tail::default() }, session)
    }

    /// Gives the pictures of `tail` their places.
    pub(crate) fn with_arranged(mut self, mut tail: Tail, session: &dyn Session) -> Layout {
        let view = &self.view;
        tail.ink = self.ink;
        match view.flow {
            _ if view.has_room_for_answer() => tail.size = self.room_for_answer(),
            _ if tail.survey.subjects.is_empty() => {}
            Flow::LeftToRight => tail.beside(&self, session),
            Flow::TopToBottom => tail.below(&self, session),
        }
        if view.has_auto_state() && tail.size > self.room_for_auto_state() {
            tail.collapse(&self);
        }
        self.tail = tail;
        self
    }

    /// The length of the tail when it shows an answer, in px. Below narrow vertical lanes, that is a line for each
    /// lane, one for the title, and two to spare.
    fn room_for_answer(&self) -> f64 {
        let wanted = match self.view.flow {
            Flow::LeftToRight => ANSWER_WIDTH,
            _ if let Some(gap) = self.gap_for_answers() => (LONG_ANSWER / gap).ceil() * LEADING + EDGE,
            Flow::TopToBottom => (self.lanes.shown().len() + 3) as f64 * LEADING + EDGE,
        };
        (wanted * self.view.text_px).min(self.space.along_px * SHARE.1).ceil()
    }

    /// The width in em of an answer that stands below its own lane. `None` if the lanes are too close together for that.
    pub(crate) fn gap_for_answers(&self) -> Option<f64> {
        let gap = self.lanes.gap / self.view.text_px;
        (self.is_story() && self.lanes.from > 0.0 && gap >= MIN_ANSWER_WIDTH).then_some(gap)
    }

    /// The maximum length in px of pictures that the view does not name. It leaves at least half of the viewport to the
    /// diagram.
    fn room_for_auto_state(&self) -> f64 {
        (self.space.along_px / 2.0 - self.gutter).max(0.0)
    }

    /// The length in em that the tail should not exceed.
    fn tail_room(&self) -> f64 {
        let along = self.space.along_px;
        let px = match self.view.state {
            None => along * SHARE.0,
            Some(_) if self.view.has_auto_state() => {
                let is_beside_story = self.is_story() && self.view.flow == Flow::LeftToRight;
                (along * if is_beside_story { STORY_SHARE } else { AUTO_SHARE })
                    .min(self.room_for_auto_state() - 1.0)
            }
            Some(_) => along * SHARE.1,
        };
        px / self.view.text_px
    }

    /// The px by which the last rows or a note make the tail exceed its largest share of the viewport. An author cannot
    /// avoid this excess, so the audit allows for it.
    pub(crate) fn tail_excess(&self) -> f64 {
        (self.tail.size - self.space.along_px * SHARE.1).max(0.0)
    }

    /// The nodes that have a lane to themselves.
    fn single_lanes(&self) -> impl Iterator<Item = NodeId> + '_ {
        let is_single =
            |node: &NodeId| !self.view.groups.iter().any(|group| group.len() > 1 && group.contains(node));
        self.lanes.shown().iter().copied().filter(is_single)
    }
}

impl Tail {
    /// Places each row at the end of its horizontal lane.
    fn beside(&mut self, layout: &Layout, session: &dyn Session) {
        let text = layout.view.text_px;
        let pictured = layout.single_lanes().filter(|node| !self.survey.blank.contains(node));
        let gap = pictured.map(|node| layout.lanes.gap_of(node)).fold(layout.lanes.gap, f64::min);
        let mut height = (gap / text - 0.3).min(8.0);
        let has_reading = self.survey.subjects.iter().any(|it| it.name == READING);
        let room = layout.tail_room() - 2.0 * EDGE + if has_reading { READING_WIDTH } else { 0.0 };
        // A story already shows quorum counts at its outcomes. So if the rows are too short for a progress line, omit
        // it rather than narrow the columns.
        self.hides_progress = layout.is_story() && height < LINE.0 + LINE.1;
        let wide = self.divide(session, &layout.view, (room, height));
        let calls =
            self.survey.calls.iter().map(|(_, call)| wanted(&call.pieces, height)).fold(0.0, f64::max);
        let mut wide = wide.max(calls.min(room));
        if layout.view.has_auto_state()
            && let Some(inset) = inset(&self.survey, &self.columns, (room, height))
        {
            self.inset = Some(inset.subject);
            wide = wide.max(inset.width);
            height -= inset.height;
        }

        let note = no_room_for(&self.folded(), wide + EDGE / 2.0);
        self.room = (note.as_ref().map_or(wide, |note| wide.max(width(note, 1.0) - EDGE / 2.0)), height);
        self.note = note.map(|note| (note, (EDGE, layout.lanes.size / text - 0.8)));

        self.size = ((self.room.0 + 2.0 * EDGE) * text).ceil();
        self.blocks = vec![EDGE];
        let row = |node| Some(Row { node, x: EDGE, y: layout.lanes.across(node)? / text });
        self.rows = layout.single_lanes().filter_map(row).collect();
    }

    /// Places the rows below vertical lanes, which are too narrow for pictures. Each row starts with its node's name.
    fn below(&mut self, layout: &Layout, session: &dyn Session) {
        let (text, survey) = (layout.view.text_px, self.survey.clone());
        let (mut nodes, mut callers): (Vec<NodeId>, Vec<NodeId>) =
            layout.single_lanes().partition(|node| !survey.blank.contains(node));
        callers.retain(|node| survey.calls.iter().any(|(client, _)| client == node));
        let name = |&node: &NodeId| bold_width(&name_of(session.scenario(), node), 1.0) + 0.7;
        self.name = nodes.iter().chain(&callers).map(name).fold(1.0, f64::max);
        let across = layout.lanes.size.min(layout.space.across_px.max(text * 24.0)) / text - 2.0 * EDGE;
        let wide = self.divide(session, &layout.view, (across - self.name, LINE.0));
        let abreast = (((across + APART) / (self.name + wide + APART)) as usize).clamp(1, ABREAST);
        let columns = self.columns.clone();
        let samples = |column: &Column| survey.subjects[column.subject].within.iter();
        let cells = || columns.iter().flat_map(|column| samples(column).map(|cell| (cell, column.width)));

        let top = if cells().any(|(cell, _)| matches!(cell.order, Order::Table(_))) { 3.0 } else { 1.7 };
        let room = layout.tail_room() - top;
        let most = ((room / LINE.0) as usize).max(ROWS) * abreast;
        let all_rows = (top + nodes.len().div_ceil(abreast) as f64 * LINE.0) * text;
        let shows_all = layout.view.named_state().is_some()
            && nodes.len() <= most + 2 * abreast
            && all_rows <= layout.space.along_px * ALL_ROWS_SHARE;
        if nodes.len() > most && !shows_all {
            self.more = nodes.split_off(most - 1);
        }

        // Stack logs in a single column, so that their indices line up.
        let has_logs = cells().any(|(cell, _)| matches!(cell.order, Order::Log(..))) && nodes.len() <= ROWS;
        let lines = (nodes.len() + self.more.len().min(1)).div_ceil(if has_logs { 1 } else { abreast });
        // Drop the clients' rows first, since their bars already show the calls.
        let with_callers = (nodes.len() + callers.len()).div_ceil(abreast).max(lines);
        let blocks = (nodes.len() + callers.len()).div_ceil(with_callers.max(1)).max(1) as f64;
        let fits = |(_, call): &(NodeId, Cell)| {
            self.name + length(&call.pieces) + APART <= (across + APART) / blocks
        };
        let has_callers =
            self.more.is_empty() && with_callers <= lines.max(ROWS - 1) && survey.calls.iter().all(fits);
        let lines = if has_callers { with_callers } else { lines }.max(1);
        let headed = nodes.len().div_ceil(lines);
        nodes.extend(callers.into_iter().filter(|_| has_callers));

        let step = (across + APART) / (nodes.len() + self.more.len().min(1)).div_ceil(lines).max(1) as f64;
        let whole = cells().map(|(cell, room)| height_of(cell, room)).fold(0.0, f64::max);
        let height = whole.min(room / lines as f64).max(LINE.0);
        let left = EDGE + self.name;
        let row = |(index, &node): (usize, &NodeId)| Row {
            node,
            x: left + step * (index / lines) as f64,
            y: top + height * ((index % lines) as f64 + 0.5),
        };
        self.rows = nodes.iter().enumerate().map(row).collect();
        self.room = (step - APART - self.name, height);
        self.blocks = (0..headed).map(|block| left + step * block as f64).collect();
        // The names of the nodes without a row stand below the last row.
        let lines = lines + usize::from(!self.more.is_empty() && nodes.len() % lines == 0);
        let bottom = self.place_note(EDGE + across, top + height * lines as f64);
        self.size = ((bottom + 0.3) * text).ceil();
    }

    /// Places the note after the last heading, or else below the rows. Returns the y at which the tail ends.
    fn place_note(&mut self, right: f64, bottom: f64) -> f64 {
        let folded = self.folded();
        let Some(note) = no_room_for(&folded, right - EDGE) else { return bottom };
        let heading = |last: &Column| last.x + width(self.survey.subjects[last.subject].name, 1.0);
        let free =
            right - self.blocks.last().unwrap_or(&0.0) - self.columns.last().map_or(0.0, heading) - APART;
        if let Some(short) = no_room_for(&folded, free).filter(|short| width(short, 1.0) <= free) {
            let x = right - width(&short, 1.0);
            self.note = Some((short, (x, 0.9)));
            return bottom;
        }
        self.note = Some((note, (EDGE, bottom + LINE.1 / 2.0)));
        bottom + LINE.1
    }

    /// Replaces all pictures with a note along the tail's edge.
    fn collapse(&mut self, layout: &Layout) {
        let text = layout.view.text_px;
        self.columns.clear();
        self.inset = None;
        self.rows.clear();
        self.more.clear();
        self.size = (STRIP * text).ceil();
        let room = layout.lanes.size.min(layout.space.across_px.max(text * 24.0)) / text - 2.0 * EDGE;
        self.note = no_room_for(&self.folded(), room).map(|note| (note, (EDGE, STRIP / 2.0)));
    }

    /// Divides a row's width among the columns and the progress. Returns the width used.
    fn divide(&mut self, session: &dyn Session, view: &View, (room, height): (f64, f64)) -> f64 {
        let (fraction, dots) = progress_widths(&self.survey, session.trace().nodes().servers.into());
        let is_below = self.survey.progress == 0 || self.hides_progress || height >= LINE.0 + LINE.1;
        let reserved = if is_below { 0.0 } else { APART + fraction };
        self.columns = divide(&self.survey, view, (room - reserved, height));

        let end = self.columns.last().map_or(0.0, |last| last.x + last.width);
        self.progress = if is_below { (0.0, LINE.0) } else { (end + APART, 0.0) };
        end.max(self.progress.0 + dots.min(room - self.progress.0).max(fraction))
    }

    /// The names of the pictures that got no place.
    pub fn folded(&self) -> Vec<&'static str> {
        let subjects = if self.hides_progress { &self.survey.subjects } else { self.survey.columns() };
        let subjects = subjects.iter().enumerate().filter(|&(index, _)| self.inset != Some(index));
        let folded = subjects.filter(|(index, _)| self.columns.iter().all(|column| column.subject != *index));
        folded.map(|(_, subject)| subject.name).collect()
    }

    /// A node's cell for each subject at `now`, and the status of its latest call. Marks the changes after `before`, or
    /// else those that the picture's ink asks for.
    pub fn cells(
        &self,
        session: &dyn Session,
        node: NodeId,
        before: Option<Key>,
        now: Key,
    ) -> (Vec<Option<Cell>>, Option<Cell>) {
        let trace = session.trace();
        let count = trace.node_count_until(node, now);
        let earlier = |since| {
            trace.lane(node).map_or(0, |lane| lane.events.partition_point(|event| event.at() < since))
        };
        let is_last = trace.last_event(now).is_some_and(|last| last.node == node);
        let base = self.since.map_or(count.saturating_sub(u32::from(is_last)), |since| earlier(since) as u32);
        let base = if self.ink.has(Ink::CHANGES) { base } else { count };
        let base = before.map_or(base, |before| trace.node_count_until(node, before));

        // The first event (boot) does not count as a change.
        let base = base.max(1).min(count);
        let known = self.read.borrow().get(&node).cloned();
        let read = [count, base].map(|count| {
            let known = known.iter().flatten().find(|read| read.0 == count).cloned();
            known.unwrap_or_else(|| (count, Rc::new(self.survey.read(session, node, count))))
        });
        let pairs = read[0].1.iter().zip(read[1].1.iter());
        let cells = pairs
            .map(|(own, before)| Some(cell(session, (node, now), own.as_ref()?, before.as_ref())))
            .collect();
        self.read.borrow_mut().insert(node, read);
        (cells, call(session, node, now).filter(|_| self.ink.has(Ink::LATEST_CALLS)))
    }
}

/// Tells the author which pictures are left out.
pub(crate) fn no_room_for(pictures: &[&str], room: f64) -> Option<String> {
    listed("no room for", pictures, room)
}

/// Tells the audience which nodes are left out.
pub(crate) fn not_shown(nodes: &[&str], room: f64) -> Option<String> {
    listed("not shown:", nodes, room)
}

/// Lists `names` in at most `room` em. Counts them if they do not fit.
fn listed(opening: &str, names: &[&str], room: f64) -> Option<String> {
    let list = names.join(", ");
    let wordings = [format!("{opening} {list}"), format!("+ {list}")];
    let named = wordings.into_iter().find(|wording| width(wording, 1.0) <= room);
    (!names.is_empty()).then(|| named.unwrap_or_else(|| format!("+{} more", names.len())))
}
