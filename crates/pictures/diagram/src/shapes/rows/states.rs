//! Draws the nodes' states at one outcome of a story whose time runs across: a column with a row for each node.

use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;

use crate::base::palette::hue_in;
use crate::base::place::at;
use crate::base::scene::{Anchor, Shape};
use crate::base::text::{bold_width, width};
use crate::content::names::name_of;
use crate::content::state::cells::{ASIDE, DELETED, SAID, Sign, deleted};
use crate::content::status::Condition;
use crate::layout::Layout;
use crate::layout::rows::states::StateColumnLayout;
use crate::layout::tail::Row;
use crate::layout::tail::cells::{GAP, LINE, flow, length};
use crate::shapes::state::signs::Signs;

/// The padding of the box around a leader's row, in em: at the sides, and above and below.
const LEADER_BOX_PADDING_EM: (f64, f64) = (0.45, 0.18);

#[derive(Clone, Copy)]
pub(crate) struct Snapshot {
    /// The column's start, in px along the time axis.
    pub from: f64,
    /// The end of the previous column. State that has changed since then is flagged.
    pub before: Key,
    pub now: Key,
}

/// The shapes of all nodes' states in one column.
pub(crate) fn column(
    layout: &Layout,
    states: &StateColumnLayout,
    session: &dyn Session,
    snapshot: Snapshot,
) -> Vec<Shape> {
    Painter { layout, states, session, snapshot }.column()
}

struct Painter<'a> {
    layout: &'a Layout,
    states: &'a StateColumnLayout,
    session: &'a dyn Session,
    snapshot: Snapshot,
}

impl Painter<'_> {
    fn column(&self) -> Vec<Shape> {
        let Painter { layout, states, session, snapshot: Snapshot { from, before, now } } = *self;
        let tail = &layout.tail;
        let em = layout.view.text_px;
        let mut signs = Signs::new(layout.view.flow.xy(at(from, states.across * em)), em);

        let mut rows = Vec::new();
        for row in &tail.rows {
            signs.begin(row.node.to_string());
            let indent = self.role(&mut signs, row);
            self.deleted(&mut signs, row, indent);

            rows.push((*row, tail.cells(session, row.node, Some(before), now)));
        }

        for column in &tail.columns {
            layout.column_of_state(&mut signs, (session, now), column, &mut rows);
        }
        signs.shapes()
    }

    /// Draws a box around the row if its node is a leader, and writes the node's fault or else its role. Returns the
    /// width of that text, plus a gap.
    fn role(&self, signs: &mut Signs, row: &Row) -> f64 {
        let Painter { layout, states, session, snapshot } = *self;
        let status = session.trace().status(row.node, snapshot.now).filter(|&it| layout.names_role(it));
        if !row.node.is_client() && status.is_some_and(|status| status.weight == Weight::Thick) {
            let (wide, high) = states.size;
            let left = (row.x - LEADER_BOX_PADDING_EM.0, row.y + (high - layout.tail.room.1) / 2.0);
            signs.rect(
                "state-leader",
                left,
                (wide + 2.0 * LEADER_BOX_PADDING_EM.0, high + 2.0 * LEADER_BOX_PADDING_EM.1),
                0.5,
            );
        }

        let (class, words, epoch) = match (layout.condition(session.trace(), row.node, snapshot.now), status)
        {
            (Condition::Healthy, None) => return 0.0,
            (Condition::Healthy, Some(status)) => (SAID, session.role_words(status), status.epoch),
            (Condition::DiskLost, _) => ("head-condition", "disk lost".to_owned(), None),
            (condition, _) => ("head-condition", condition.words().to_owned(), None),
        };
        let (x, y) = states.role;
        signs
            .text(class, (row.x + x, row.y + y), Anchor::Start, &words)
            .hue(hue_in(session, epoch))
            .title(format!("{}: {words}", name_of(session.scenario(), row.node)));
        bold_width(&words, 1.0) + GAP
    }

    /// Draws, struck out, the log entries that a node has deleted since the previous column.
    fn deleted(&self, signs: &mut Signs, row: &Row, indent: f64) {
        let Snapshot { before, now, .. } = self.snapshot;
        let Some(lost) = deleted(self.session, row.node, before, now) else { return };
        let mut x = row.x + self.states.role.0 + indent;
        let y = row.y + self.states.role.1;
        let right = row.x + self.states.size.0;

        let word = width(DELETED, 1.0) + GAP;
        if x + word + length(&lost.pieces) <= right {
            signs.text(ASIDE, (x, y), Anchor::Start, DELETED);
            x += word;
        }
        let placed = flow(&lost, (right - x, LINE.0));

        // A shortened entry is plain text, which would not look deleted.
        if placed.iter().any(|one| matches!(one.piece.sign, Sign::Chip(_))) {
            signs.cell((x, y), &placed, &lost.title);
        }
    }
}
