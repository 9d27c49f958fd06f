//! The tail: the room at the lanes' ends for pictures of state, a column for each name and a row for each node.
//!
//! Its size follows from a survey of the run, and so does not depend on the playhead.

pub(crate) mod cells;
mod spans;

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::pictures::Picture;
use lightcone_sim::session::Session;
use lightcone_sim::sorted::Map;
use lightcone_sim::time::Ns;

use crate::base::text::{bold_width, width};
use crate::base::view::{Flow, View};
use crate::content::names::name_of;
use crate::content::state::cells::{Cell, Order, call, cell};
use crate::content::state::decisions::decisions;
use crate::content::state::survey::{Subject, Survey};
use crate::layout::Layout;
use crate::layout::tail::cells::{LINE, PlacedPiece, height_of, length, needs, wanted};

/// A node's pictures after each of its events.
type PicturesByEvent = Map<(NodeId, u32), Rc<Vec<Picture>>>;

/// Before the first column and after the last, in heights of the text.
pub(crate) const EDGE: f64 = 0.8;
/// Between two columns.
const APART: f64 = 1.2;
/// A picture that wants more width than this is useful with this much.
const USEFUL: f64 = 11.0;
/// The share of the room along time that the usual pictures may take, and that those may take which a view names.
const SHARE: (f64, f64) = (0.28, 0.42);
/// So many rows stand below lanes that run down, however little room there is.
const ROWS: usize = 5;
/// At most so many of them stand side by side.
const ABREAST: usize = 3;

/// Where the pictures of state stand. Lengths are in heights of the text, from the tail's top left corner.
#[derive(Debug, Default)]
pub(crate) struct Tail {
    pub survey: Rc<Survey>,
    /// Its length along time, in px.
    pub size: f64,
    /// One for each of the survey's first subjects: from a row's left edge, and its width.
    pub columns: Vec<(f64, f64)>,
    pub rows: Vec<Row>,
    /// The width and height of a row's pictures.
    pub room: (f64, f64),
    /// Where rows begin that have headings above them.
    pub blocks: Vec<f64>,
    /// The width of the name before a row; 0: the row stands at its lane's end.
    pub name: f64,
    /// How many servers have no row.
    pub more: usize,
    /// Changes are marked from this time on; `None`: those of each node's last event.
    since: Option<Ns>,
    /// Each node's pictures, as they were last read: now, and before what counts as a change.
    read: RefCell<Map<NodeId, [Read; 2]>>,
    /// The spans that last after an event, by node and index.
    pub spans: RefCell<PicturesByEvent>,
    /// The counts that explain events in focus.
    pub decisions: Rc<Vec<(EventId, Picture)>>,
    /// Those of them that have found room among the captions, by event and name.
    pub reasons: RefCell<Map<(EventId, &'static str), Reason>>,
}

/// A count at an event.
#[derive(Debug)]
pub(crate) struct Reason {
    /// Its left edge and its middle, in px of the body.
    pub at: (f64, f64),
    pub placed: Vec<PlacedPiece>,
    pub title: String,
}

/// After how many events a node was read, and its picture of each subject.
type Read = (u32, Rc<Vec<Option<Picture>>>);

/// A node's pictures: their left edge and their middle.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Row {
    pub node: NodeId,
    pub x: f64,
    pub y: f64,
}

impl Layout {
    /// The same with the pictures of state that its view asks for.
    pub(crate) fn with_tail(mut self, known: Option<&Layout>, session: &dyn Session) -> Layout {
        let view = &self.view;
        if view.state.as_ref().map_or(view.focus.is_none(), Vec::is_empty) {
            return self;
        }
        // The playhead of a scene stands at the end of the focus's search, which may be after its last mark.
        let marks = self.folds.focus.as_ref().zip(view.focus.as_ref());
        let span = marks.map(|(marks, focus)| (marks.span.0, focus.to.unwrap_or(marks.span.1)));
        let is_alike = |known: &&Layout| {
            let own = &known.view;
            own.state == view.state && own.focus == view.focus && own.overview == view.overview
        };
        let (survey, decisions) = match known.filter(is_alike) {
            Some(known) => (known.tail.survey.clone(), known.tail.decisions.clone()),
            None => (
                Rc::new(Survey::new(session, view.state.as_deref(), span.unwrap_or((Ns::ZERO, Ns::NEVER)))),
                Rc::new(
                    marks
                        .zip(span)
                        .map_or(Vec::new(), |((marks, _), span)| decisions(session, marks, span.1)),
                ),
            ),
        };
        let mut tail = Tail { survey, decisions, since: span.map(|span| span.0), ..Tail::default() };
        match view.flow {
            _ if tail.survey.subjects.is_empty() => {}
            Flow::LeftToRight => tail.beside(&self),
            Flow::TopToBottom => tail.below(&self, session),
        }
        self.tail = tail;
        self
    }

    /// The nodes that have a lane to themselves.
    fn single_lanes(&self) -> impl Iterator<Item = NodeId> + '_ {
        let is_single =
            |node: &NodeId| !self.view.groups.iter().any(|group| group.len() > 1 && group.contains(node));
        self.lanes.shown().iter().copied().filter(is_single)
    }
}

impl Tail {
    /// Each row at its lane's end.
    fn beside(&mut self, layout: &Layout) {
        let text = layout.view.text_px;
        let height = (layout.lanes.gap / text - 0.3).min(8.0);
        let room = layout.space.along_px / text * share(&layout.view) - 2.0 * EDGE;
        let wide = self.divide(&layout.view, (room, height));
        let calls =
            self.survey.calls.iter().map(|(_, call)| wanted(&call.pieces, height)).fold(0.0, f64::max);
        self.room = (wide.max(calls.min(room)), height);
        self.size = ((self.room.0 + 2.0 * EDGE) * text).ceil();
        self.blocks = vec![EDGE];
        let row = |node| Some(Row { node, x: EDGE, y: layout.lanes.across(node)? / text });
        self.rows = layout.single_lanes().filter_map(row).collect();
    }

    /// Lanes that run down are too narrow for pictures. So the rows stand below them, each after its node's name.
    fn below(&mut self, layout: &Layout, session: &dyn Session) {
        let (text, survey) = (layout.view.text_px, self.survey.clone());
        let (mut nodes, mut callers): (Vec<NodeId>, Vec<NodeId>) =
            layout.single_lanes().partition(|node| !survey.blank.contains(node));
        callers.retain(|node| survey.calls.iter().any(|(client, _)| client == node));
        let name = |&node: &NodeId| bold_width(&name_of(session.scenario(), node), 1.0) + 0.7;
        self.name = nodes.iter().chain(&callers).map(name).fold(1.0, f64::max);
        let across = layout.lanes.size.min(layout.space.across_px.max(text * 24.0)) / text - 2.0 * EDGE;
        let wide = self.divide(&layout.view, (across - self.name, LINE.0));
        let abreast = (((across + APART) / (self.name + wide + APART)) as usize).clamp(1, ABREAST);
        let columns = || survey.subjects.iter().zip(&self.columns);
        let cells =
            || columns().flat_map(|(subject, column)| subject.within.iter().map(|cell| (cell, column.1)));
        let top = if cells().any(|(cell, _)| matches!(cell.order, Order::Table(_))) { 3.0 } else { 1.7 };
        let room = layout.space.along_px / text * share(&layout.view) - top;
        let most = ((room / LINE.0) as usize).max(ROWS) * abreast;
        if nodes.len() > most {
            self.more = nodes.len() - (most - 1);
            nodes.truncate(most - 1);
        }
        // Logs are compared index by index, so they stand one below the other.
        let has_logs = cells().any(|(cell, _)| matches!(cell.order, Order::Log(..))) && nodes.len() <= ROWS;
        let lines = if has_logs { nodes.len() } else { (nodes.len() + self.more.min(1)).div_ceil(abreast) };
        // A client's bar shows its call too, so its row is the first to go.
        let with_callers = (nodes.len() + callers.len()).div_ceil(abreast).max(lines);
        let blocks = (nodes.len() + callers.len()).div_ceil(with_callers.max(1)).max(1) as f64;
        let fits = |(_, call): &(NodeId, Cell)| {
            self.name + length(&call.pieces) + APART <= (across + APART) / blocks
        };
        let has_callers =
            self.more == 0 && with_callers <= lines.max(ROWS - 1) && survey.calls.iter().all(fits);
        let lines = if has_callers { with_callers } else { lines }.max(1);
        let headed = nodes.len().div_ceil(lines);
        nodes.extend(callers.into_iter().filter(|_| has_callers));
        let step = (across + APART) / (nodes.len() + self.more.min(1)).div_ceil(lines).max(1) as f64;
        let whole = cells().map(|(cell, room)| height_of(cell, room)).fold(0.0, f64::max);
        let height = whole.min(room / lines as f64).max(LINE.0);
        let left = EDGE + self.name;
        let row = |(place, &node): (usize, &NodeId)| Row {
            node,
            x: left + step * (place / lines) as f64,
            y: top + height * ((place % lines) as f64 + 0.5),
        };
        self.rows = nodes.iter().enumerate().map(row).collect();
        self.room = (step - APART - self.name, height);
        self.blocks = (0..headed).map(|block| left + step * block as f64).collect();
        self.size = ((top + height * lines as f64 + 0.3) * text).ceil();
    }

    /// Divides a row's room among the subjects, and leaves out the last ones if they do not fit. Returns what is used.
    fn divide(&mut self, view: &View, (room, height): (f64, f64)) -> f64 {
        let measure = |subject: &Subject| {
            let ((least, whole), heading) = (needs(subject, height), heading_width(subject.name, view.flow));
            (least.max(heading), whole.max(heading))
        };
        let mut all: Vec<(f64, f64)> = self.survey.subjects.iter().map(measure).collect();
        let sum = |all: &[(f64, f64)], of: fn(&(f64, f64)) -> f64| {
            all.iter().map(|one| of(one) + APART).sum::<f64>() - APART
        };
        let is_too_wide = |all: &[(f64, f64)]| match (&view.state, view.flow) {
            (None, _) => sum(all, |one| one.1.min(USEFUL).max(one.0)) > room,
            (_, Flow::LeftToRight) => sum(all, |one| one.0) > room * 1.4,
            (_, Flow::TopToBottom) => sum(all, |one| one.0) > room,
        };
        while all.len() > 1 && is_too_wide(&all) {
            all.pop();
        }
        // The most telling picture gets what it wants first, but only after each has what makes it useful.
        let mut spare = room - sum(&all, |one| one.0);
        for most in [USEFUL / 2.0, USEFUL, f64::INFINITY] {
            for (has, wants) in &mut all {
                let more = (wants.min(most) - *has).min(spare).max(0.0);
                (*has, spare) = (*has + more, spare - more);
            }
        }
        let mut x = 0.0;
        for (wide, _) in all {
            self.columns.push((x, wide));
            x += wide + APART;
        }
        x - APART
    }

    /// A node's picture of each subject at a moment, and how its last call stands.
    pub fn cells(&self, session: &dyn Session, node: NodeId, now: Key) -> (Vec<Option<Cell>>, Option<Cell>) {
        let trace = session.trace();
        let count = trace.node_count_until(node, now);
        let earlier = |since| {
            trace.lane(node).map_or(0, |lane| lane.events.partition_point(|event| event.at() < since))
        };
        // To start is no change.
        let base =
            self.since.map_or(count.saturating_sub(1), |since| earlier(since) as u32).max(1).min(count);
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
        (cells, call(session, node, count))
    }
}

fn share(view: &View) -> f64 {
    if view.state.is_some() { SHARE.1 } else { SHARE.0 }
}

/// Above lanes that run across, a heading of two words may take two lines.
fn heading_width(name: &str, flow: Flow) -> f64 {
    match name.rsplit_once(' ').filter(|_| flow == Flow::LeftToRight) {
        Some((first, last)) => width(first, 1.0).max(width(last, 1.0)),
        None => width(name, 1.0),
    }
}
