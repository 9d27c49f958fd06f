//! Lays out a story that shows the nodes' states in place of messages, like Figure 8 of the Raft paper.
//!
//! Other diagrams draw the pictures of state once, at the lanes' ends. Here each outcome repeats them. If time runs down,
//! they look like the lanes' feet. If it runs across, they form a column. Lengths are in em.

use std::rc::Rc;

use lightcone_sim::protocol::{Status, Weight};
use lightcone_sim::{NodeId, Nodes, Ns, Session};

use super::margin::MARGIN_ACROSS;
use crate::base::text::bold_width;
use crate::base::view::{Flow, View};
use crate::content::state::cells::{Order, Sign};
use crate::content::state::survey::{NODES, Subject, Survey};
use crate::content::status::Condition;
use crate::layout::lanes::Lanes;
use crate::layout::tail::cells::{LINE, height_of, wide};
use crate::layout::tail::columns::divide;
use crate::layout::tail::{EDGE, Row};
use crate::layout::{Layout, names};

/// The maximum width for each picture. There is no limit if one of the pictures is a table, or the view names them.
const MAX_PICTURE_WIDTH: f64 = 12.5;
/// The length reserved for the line "Earlier: …".
const EARLIER_STRIP_LENGTH: f64 = 6.0;
/// The height of the header above the rows, which has the pictures' names and the logs' indices.
const HEADER_HEIGHT: f64 = 2.7;
/// The space between two rows. The edge of the box around a leader's row is drawn in it.
const ROW_GAP: f64 = 0.5;

/// With more moves than this, a view that names its pictures shows only the logs among them, if there are any.
const FEW_MOVES: usize = 3;

/// The geometry that a column of states needs in addition to the rows and pictures in `Tail`.
#[derive(Clone, Debug)]
pub(crate) struct StateColumnLayout {
    /// The minimum length of a column along the time axis.
    pub length: f64,
    /// Where the rows begin, across the time axis: just past the space for the headings.
    pub across: f64,
    /// The offset of a node's role, such as "leader", within its row: below the pictures or to their right, depending
    /// on the space.
    pub role: (f64, f64),
    /// The width and height of a row's pictures and role.
    pub size: (f64, f64),
}

impl Layout {
    /// Whether a row shows the name of this role. Ordinary roles, such as follower, are left out, unless there are no
    /// state pictures and the rows would be empty.
    pub(crate) fn names_role(&self, status: Status) -> bool {
        status.weight != Weight::Thin || self.tail.survey.subjects.is_empty()
    }

    /// Lays out the rows of a column on this stage, and repositions the lanes to match.
    pub(super) fn with_columns(mut self, session: &dyn Session, survey: Rc<Survey>) -> Layout {
        self.tail.survey = survey;
        self.tail.states = Some(self.rows_on_lanes(session, MARGIN_ACROSS));
        self
    }

    fn rows_on_lanes(&mut self, session: &dyn Session, across: f64) -> StateColumnLayout {
        let em = self.view.text_px;
        let lanes = |raised: f64| self.even_lanes(across + HEADER_HEIGHT - raised, 2.2 + raised);
        let height = lanes(0.0).gap / em - ROW_GAP;
        let is_below = height >= 2.0 * LINE.0;
        let below = if is_below { LINE.0 } else { 0.0 };
        self.lanes = lanes(below / 2.0);
        self.gutter = (names::width(session, &self.lanes, &self.view) + 2.0 * em).max(7.5 * em).ceil();

        let role = self.role_width(session);
        // Limit the pictures' width so that two columns fit side by side, and the reader can compare them.
        let room = (self.room() / em - EARLIER_STRIP_LENGTH) / 2.0
            - 2.0 * EDGE
            - if is_below { 0.0 } else { role + EDGE };
        let (wide, high) = self.divide_row(room, height - below);

        let row = |&node: &NodeId| Some(Row { node, x: EDGE, y: self.lanes.across(node)? / em - across });
        self.tail.rows = self.lanes.shown().iter().filter_map(row).collect();
        self.tail.blocks = vec![EDGE];

        let offset = if is_below { (0.0, (high + below) / 2.0) } else { (wide + EDGE, 0.0) };
        let size = (wide.max(offset.0 + role), high + below);
        StateColumnLayout { length: size.0 + 2.0 * EDGE, across, role: offset, size }
    }

    /// Evenly spaced lanes between the margins `before` and `after`. Partitions do not reorder them.
    fn even_lanes(&self, before: f64, after: f64) -> Lanes {
        let em = self.view.text_px;
        let view = View { lane_gap_px: (LINE.0 + ROW_GAP) * em, ..self.view.clone() };
        Lanes::new(self.nodes, &[], &view, &self.space, (before * em, after * em), false)
    }

    /// Divides a row of this size among the pictures. Returns the width and height that they actually use.
    fn divide_row(&mut self, width: f64, height: f64) -> (f64, f64) {
        let tail = &mut self.tail;
        let subjects = &tail.survey.subjects;
        let has_table =
            subjects.iter().flat_map(|it| &it.within).any(|cell| matches!(cell.order, Order::Table(_)));
        let is_limited = !has_table && chosen_state_names(&self.view).is_none();
        let width = if is_limited { width.min(MAX_PICTURE_WIDTH * subjects.len() as f64) } else { width };

        // For named pictures beside horizontal lanes, `divide` may exceed the given width. Claim that time runs down,
        // to make the width a strict limit.
        let view = View { flow: Flow::TopToBottom, ..self.view.clone() };
        tail.columns = divide(&tail.survey, &view, (width, height));

        let heights = tail.columns.iter().flat_map(|column| {
            tail.survey.subjects[column.subject].within.iter().map(|cell| height_of(cell, column.width))
        });
        let high = heights.fold(0.0, f64::max).min(height).max(LINE.0);
        tail.room = (tail.columns.last().map_or(0.0, |last| last.x + last.width), high);
        tail.room
    }

    /// The width to reserve for a row's role. The same place may show a condition such as "byzantine", or a deleted log
    /// entry with the number of further deleted ones, so the widest of all these counts.
    fn role_width(&self, session: &dyn Session) -> f64 {
        let lanes = self.lanes.shown().iter().filter_map(|&node| session.trace().lane(node));
        let statuses = lanes.flat_map(|lane| &lane.statuses).filter_map(|&(_, status)| status);
        let roles =
            statuses.filter(|&it| self.names_role(it)).map(|it| bold_width(&session.role_words(it), 1.0));

        let cells = self.tail.survey.subjects.iter().flat_map(|subject| &subject.within);
        let logs = cells.filter(|cell| matches!(cell.order, Order::Log(..)) && !self.tail.survey.own_logs);
        let entries =
            logs.flat_map(|log| &log.pieces).map(|entry| (wide(entry) + 2.0).min(MAX_PICTURE_WIDTH / 2.0));
        roles.chain(entries).fold(bold_width(Condition::Byzantine.words(), 1.0), f64::max)
    }
}

/// The clients that have no state to show. The survey samples only the first `NODES` clients, so if all of those have none,
/// the rest are assumed to have none either.
pub(super) fn blank_clients(nodes: Nodes, survey: &Survey) -> impl Iterator<Item = NodeId> {
    let clients = move || nodes.iter().filter(|node| node.is_client());
    let are_blank = clients().take(NODES).all(|node| survey.blank.contains(&node));
    clients().filter(move |node| are_blank || survey.blank.contains(node))
}

fn chosen_state_names(view: &View) -> Option<&[String]> {
    view.named_state().filter(|names| !names.is_empty())
}

/// Chooses the pictures to show, and samples the run to measure them. They are those that the view names, or else the
/// protocol's own. Of the protocol's, progress such as a vote count is left out, because the headings report it. A
/// countdown is kept only if it is the protocol's main picture, as a lease is.
pub(super) fn survey(session: &dyn Session, view: &View) -> Survey {
    let whole = (Ns::ZERO, Ns::NEVER);
    if let Some(names) = chosen_state_names(view) {
        let mut survey = Survey::new(session, Some(names), whole);
        // With many moves, the columns fit side by side only if they show just the logs, as Raft's Figure 8 does.
        let has_entries = |subject: &Subject| subject.within.iter().any(|cell| cell.log_length() > 0);
        if session.trace().move_groups().count() > FEW_MOVES && survey.subjects.iter().any(has_entries) {
            survey.subjects.retain(has_entries);
        }
        return survey;
    }

    let is_countdown = |subject: &Subject| {
        subject.within.iter().flat_map(|cell| &cell.pieces).any(|piece| matches!(piece.sign, Sign::Ring(_)))
    };
    let mut survey = Survey::auto(session, whole);
    let main = survey.subjects.first().map(|first| first.name);
    survey.subjects.truncate(survey.columns().len());
    survey.subjects.retain(|subject| Some(subject.name) == main || !is_countdown(subject));
    Survey { progress: 0, ..survey }
}
