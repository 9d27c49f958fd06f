//! The pictures of state: in the tail at the lanes' ends, and on the lanes.

pub(crate) mod lanes;
pub(crate) mod signs;
pub(crate) mod stays;

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::Form;
use lightcone_sim::sorted::sort_by_key;
use lightcone_sim::{NodeId, Session};

use crate::base::classes::LayerKind;
use crate::base::place::{at, px};
use crate::base::scene::{Anchor, Geometry, Layer, Shape, Target};
use crate::base::text::width;
use crate::base::view::{Flow, Frame};
use crate::content::names::name_of;
use crate::content::state::LOG;
use crate::content::state::cells::{ASIDE, Cell, DELETED, Sign, deleted};
use crate::content::state::contrast::{are_alike, compare};
use crate::layout::Layout;
use crate::layout::tail::cells::{GAP, LINE, arrange, flow, height_of};
use crate::layout::tail::columns::Column;
use crate::layout::tail::{Row, not_shown};
use crate::shapes::pen::Pen;
use crate::shapes::rows::feet;
use crate::shapes::state::signs::Signs;

/// The maximum number of lanes that get state pictures when only the visible window is drawn. No screen shows more
/// lanes at once.
const LANES: f64 = 64.0;

/// A row, with its cell for each subject and the status of its call.
type RowCells = (Row, (Vec<Option<Cell>>, Option<Cell>));

impl Layout {
    /// Draws the state pictures at `now` for the lanes between the across coordinates `near` and `far`. `None` if the
    /// view has none. See `Scene::tail` for their coordinates.
    pub fn state(&self, session: &dyn Session, now: Key, sight: (f64, f64)) -> Option<Layer> {
        let tail = &self.tail;
        if self.tail() == 0.0 {
            return None;
        }
        let mut pen = Pen::new(self.view.flow);
        pen.rect(
            "ground",
            "tail-ground",
            at(self.gutter, 0.0),
            at(self.gutter + tail.size, self.lanes.size),
            0.0,
        );
        pen.line("edge", "tail-edge", at(self.gutter + 0.5, 0.0), at(self.gutter + 0.5, self.lanes.size));
        pen.shapes.extend(self.pictures(session, (None, now), sight, self.gutter));
        Some(Layer { name: LayerKind::Tail.name(), chunk: 0, shapes: Rc::new(pen.shapes) })
    }

    /// The shapes of all state pictures at `now`, from the position `start` on. Marks the changes after `before`.
    pub(crate) fn pictures(
        &self,
        session: &dyn Session,
        (before, now): (Option<Key>, Key),
        sight: (f64, f64),
        start: f64,
    ) -> Vec<Shape> {
        let feet = self.rows.as_ref().map(|rows| &rows.feet).filter(|_| self.view.flow == Flow::TopToBottom);
        let mut shapes = feet.map_or(Vec::new(), |it| feet::draw(self, it, session, (before, now), start));
        if feet.is_none_or(|feet| feet.shelves.is_empty()) {
            shapes.extend(self.table(session, (before, now), sight, start));
        }
        shapes
    }

    fn table(
        &self,
        session: &dyn Session,
        (before, now): (Option<Key>, Key),
        (near, far): (f64, f64),
        start: f64,
    ) -> Vec<Shape> {
        let (tail, text) = (&self.tail, self.view.text_px);
        let sight = near - self.lanes.gap..=far + self.lanes.gap;
        let rows = tail.rows.iter().filter(|row| tail.name > 0.0 || sight.contains(&(row.y * text)));
        let mut rows: Vec<RowCells> =
            rows.map(|row| (*row, tail.cells(session, row.node, before, now))).collect();
        let folded = self.choose_rows(session, now, &mut rows);

        let mut signs = Signs::new(self.view.flow.xy(at(start + tail.top, 0.0)), text);
        for column in tail.columns.iter().filter(|it| !self.is_needless(session, now, it.subject)) {
            self.column_of_state(&mut signs, (session, now), column, &mut rows);
        }
        if tail.inset.is_some_and(|subject| !self.is_needless(session, now, subject)) {
            rows.iter().for_each(|row| self.inset(&mut signs, row));
        }
        rows.iter().for_each(|row| self.name_and_call(&mut signs, (session, now), row));
        rows.iter()
            .filter(|_| !tail.hides_progress)
            .for_each(|row| self.progress(&mut signs, (session, now), row));
        self.name_folded(&mut signs, session, &folded);
        signs.shapes()
    }

    /// Whether to omit the picture `subject` from a slide: it is not the first picture, and is absent or an empty set
    /// on every node at `now`.
    pub(crate) fn is_needless(&self, session: &dyn Session, now: Key, subject: usize) -> bool {
        let tail = &self.tail;
        let is_empty = |row: &Row| {
            let pictures =
                tail.survey.read(session, row.node, session.trace().node_count_until(row.node, now));
            pictures[subject]
                .as_ref()
                .is_none_or(|it| matches!(&it.form, Form::Set(items) if items.is_empty()))
        };
        tail.is_on_slide && !tail.survey.is_declared && subject > 0 && tail.rows.iter().all(is_empty)
    }

    pub(crate) fn state_of(&self, session: &dyn Session, frame: &Frame) -> Option<Layer> {
        let far = if frame.window.is_some() { self.lanes.gap * LANES } else { f64::INFINITY };
        self.state(session, frame.now, (0.0, far))
    }

    /// If there are more nodes than rows, gives the rows to the nodes that count towards a quorum, to one node of each
    /// distinct state, and to those that have changed. Returns the nodes that get none.
    fn choose_rows(&self, session: &dyn Session, now: Key, rows: &mut Vec<RowCells>) -> Vec<NodeId> {
        let tail = &self.tail;
        if tail.more.is_empty() {
            return Vec::new();
        }
        let acting = session.trace().last_event(now).map(|event| event.node);
        let more = tail
            .more
            .iter()
            .enumerate()
            .filter(|&(index, &node)| index < LANES as usize || Some(node) == acting);
        rows.extend(
            more.map(|(_, &node)| (Row { node, ..tail.rows[0] }, tail.cells(session, node, None, now))),
        );

        let cells = |index: usize| &rows[index].1.0;
        let rank = |index: usize| {
            let changed =
                cells(index).iter().flatten().flat_map(|cell| &cell.pieces).any(|piece| piece.changed);
            let counts = tail
                .survey
                .subjects
                .iter()
                .zip(cells(index))
                .any(|(subject, cell)| subject.is_count && cell.is_some());
            let is_distinct = (0..index).all(|earlier| !is_same_state(cells(earlier), cells(index)));
            (changed && Some(rows[index].0.node) == acting, counts, is_distinct, changed, rows.len() - index)
        };
        let mut ranked: Vec<_> = (0..rows.len()).map(|index| (rank(index), rows[index].0.node)).collect();
        sort_by_key(&mut ranked, |it| it.0);
        let is_kept = |node: NodeId| ranked.iter().rev().take(tail.rows.len()).any(|it| it.1 == node);

        rows.retain(|(row, _)| is_kept(row.node));
        for ((row, _), index) in rows.iter_mut().zip(&tail.rows) {
            *row = Row { node: row.node, ..*index };
        }
        let nodes = tail.rows.iter().map(|row| row.node).chain(tail.more.iter().copied());
        nodes.filter(|&node| !is_kept(node)).collect()
    }

    /// Names the pictures and the nodes that have no room.
    fn name_folded(&self, signs: &mut Signs, session: &dyn Session, nodes: &[NodeId]) {
        let (tail, text) = (&self.tail, self.view.text_px);
        signs.begin("folded".to_owned());
        if let Some((note, place)) = &tail.note {
            let shape = signs.folded(*place, note, &tail.folded()).for_author();
            // Beside horizontal lanes, a tail without columns is only as wide as one line is high, so rotate the note.
            if tail.columns.is_empty()
                && self.view.flow == Flow::LeftToRight
                && let Geometry::Text { x, y, rotate, .. } = &mut shape.geometry
            {
                (*x, *y) = (px(self.gutter + (place.1 - 0.36) * text), px(place.0 * text));
                *rotate = 90.0;
            }
        }

        let names: Vec<String> = nodes.iter().map(|&node| name_of(session.scenario(), node)).collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        if let Some((note, last)) = not_shown(&names, tail.name + tail.room.0).zip(tail.rows.last()) {
            signs.folded((last.x - tail.name, last.y + tail.room.1), &note, &names);
        }
    }

    pub(super) fn column_of_state(
        &self,
        signs: &mut Signs,
        (session, now): (&dyn Session, Key),
        column: &Column,
        rows: &mut [RowCells],
    ) {
        let tail = &self.tail;
        let Column { subject: column, x, width: room, .. } = *column;
        let name = tail.survey.subjects[column].name;
        let is_shared = !(name == LOG && tail.survey.own_logs);
        if is_shared {
            let cells =
                rows.iter_mut().filter_map(|(row, (cells, _))| Some((row.node, cells[column].as_mut()?)));
            compare(session, now, name, &mut cells.collect::<Vec<_>>());
        }

        for (row, (cells, _)) in rows.iter() {
            if tail.survey.is_declared && !row.node.is_client() && cells[column].is_none() {
                signs.begin(format!("{}-{column}-none", row.node));
                signs.text(ASIDE, (row.x + x, row.y), Anchor::Start, "none");
            }
        }
        let (rows, cells): (Vec<&Row>, Vec<&Cell>) =
            rows.iter().filter_map(|(row, (cells, _))| Some((row, cells[column].as_ref()?))).unzip();
        let height = tail.room.1;
        let grid = arrange(&cells, (room, height), is_shared);

        signs.begin(format!("heading-{column}"));
        let top = tail.rows.first().map_or(0.0, |row| row.y - height / 2.0);
        for block in &tail.blocks {
            let lines = name.rsplit_once(' ').filter(|_| width(name, 1.0) > room).unwrap_or((name, ""));
            signs.text("state-heading", (block + x, 0.9), Anchor::Start, lines.0).title =
                session.simulation().legend().sentence(name).map(str::to_owned);
            if !lines.1.is_empty() {
                signs.text("state-heading", (block + x, 2.1), Anchor::Start, lines.1);
            } else if self.view.flow == Flow::LeftToRight || top > 2.5 {
                for (along, words) in &grid.above {
                    signs.text(ASIDE, (block + x + along, 2.1), Anchor::Start, words);
                }
            }
        }
        for ((row, cell), placed) in rows.iter().zip(cells).zip(&grid.cells) {
            signs.begin(format!("{}-{column}", row.node));
            signs.cell((row.x + x, row.y), placed, &cell.title);
        }
    }

    /// Draws a node's progress, such as a candidate's votes, or the entries that it has deleted in this episode.
    fn progress(&self, signs: &mut Signs, (session, now): (&dyn Session, Key), (row, (cells, _)): &RowCells) {
        let survey = &self.tail.survey;
        let candidates = survey.subjects.iter().zip(cells).rev().take(survey.progress);
        let mut candidates = candidates.filter(|(subject, _)| !(subject.is_count && self.tail.is_on_slide));
        let last = candidates.find_map(|(subject, cell)| Some((subject.name, cell.as_ref()?)));
        let before = self.before_outcome(now).filter(|_| survey.progress > 0);
        let lost = before.and_then(|before| deleted(session, row.node, before, now));
        let Some((name, cell)) = lost.as_ref().map(|lost| (DELETED, lost)).or(last) else { return };
        self.named_line(signs, row, self.tail.progress, name, cell);

        // Link the cell to the event of the node's latest headline, which explains the count.
        let count = session.trace().node_count_until(row.node, now);
        let facts = session.trace().lane(row.node).map_or(&[][..], |lane| &lane.headlines);
        let index =
            facts[..facts.partition_point(|it| it.event <= count)].last().map_or(count, |it| it.event);
        signs.lead_to(lost.is_none().then_some(Target::Event(EventId { node: row.node, index })));
    }

    fn inset(&self, signs: &mut Signs, (row, (cells, _)): &RowCells) {
        let tail = &self.tail;
        let Some(subject) = tail.inset else { return };
        let Some(cell) = &cells[subject] else { return };

        let above =
            tail.columns.first().and_then(|it| Some(height_of(cells[it.subject].as_ref()?, it.width)));
        let y = above.map_or(0.0, |height| (height.min(tail.room.1) + LINE.0) / 2.0);
        self.named_line(signs, row, (0.0, y), tail.survey.subjects[subject].name, cell);
    }

    /// Draws a picture in one line after its name, at an offset within its row.
    fn named_line(&self, signs: &mut Signs, row: &Row, (x, y): (f64, f64), name: &str, cell: &Cell) {
        let indent = x + width(name, 1.0) + GAP;
        signs.begin(format!("{}-progress", row.node));
        signs.text(ASIDE, (row.x + x, row.y + y), Anchor::Start, name);
        signs.cell(
            (row.x + indent, row.y + y),
            &flow(cell, (self.tail.room.0 - indent, LINE.0)),
            &cell.title,
        );
    }

    fn name_and_call(
        &self,
        signs: &mut Signs,
        (session, now): (&dyn Session, Key),
        (row, (cells, call)): &RowCells,
    ) {
        let tail = &self.tail;
        signs.begin(row.node.to_string());
        if tail.name > 0.0 {
            let name = name_of(session.scenario(), row.node);
            signs.text("state-name", (row.x - tail.name, row.y), Anchor::Start, &name);
        }
        let Some(call) = call else { return };
        let has_inset = tail.inset.is_some_and(|subject| cells[subject].is_some());
        let is_one_line = |column: &Column| {
            cells[column.subject]
                .as_ref()
                .is_none_or(|cell| !has_inset && height_of(cell, column.width) <= LINE.0)
        };
        if !has_inset && tail.columns.iter().all(|column| cells[column.subject].is_none()) {
            let lane =
                if tail.name > 0.0 { tail.room.1 } else { self.lanes.gap_of(row.node) / self.view.text_px };
            signs.cell((row.x, row.y), &flow(call, (tail.room.0, tail.room.1.min(lane))), &call.title);
        } else if tail.room.1 >= LINE.0 + 2.0 * LINE.1 && tail.columns.iter().all(is_one_line) {
            signs.cell(
                (row.x, row.y + (LINE.0 + LINE.1) / 2.0),
                &flow(call, (tail.room.0, LINE.1)),
                &call.title,
            );
        } else {
            return;
        }

        let count = session.trace().node_count_until(row.node, now);
        let calls = session.trace().lane(row.node).map_or(&[][..], |lane| &lane.ops);
        signs.lead_to(
            calls[..calls.partition_point(|it| it.invoked <= count)].last().map(|it| Target::Op(it.id)),
        );
    }
}

/// Ignores the readings of countdowns and clocks, which differ on all nodes.
fn is_same_state(one: &[Option<Cell>], other: &[Option<Cell>]) -> bool {
    one.iter().zip(other).all(|pair| match pair {
        (Some(one), Some(other)) => {
            let is_timed = one.pieces.iter().any(|piece| matches!(piece.sign, Sign::Ring(_) | Sign::Face(_)));
            is_timed || are_alike(&one.pieces, &other.pieces)
        }
        (one, other) => one.is_none() && other.is_none(),
    })
}
