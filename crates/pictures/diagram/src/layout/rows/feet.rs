//! Makes room at the lanes' feet for each node's role and state. Lengths are in em.

use lightcone_sim::order::Key;
use lightcone_sim::skew::Skew;
use lightcone_sim::trace::EventKind;
use lightcone_sim::{NodeId, Session};

use super::across::Across;
use crate::base::text::{BOLD, LEADING, width, wrap};
use crate::content::state::cells::{Cell, Order, Piece, Sign};
use crate::content::state::survey::Subject;
use crate::content::status::{clock_words, tells_clocks};
use crate::layout::Layout;
use crate::layout::tail::cells::{LINE, box_width, height_of, wide};

/// The most pictures of state below a lane, and the most rows that they take together.
const MAX_PICTURES: usize = 3;
const MAX_ROWS: usize = 5;
/// The most rows of one picture. A log has a row for each of its last entries.
const MAX_ROWS_EACH: usize = 3;
/// The gap between the feet of two lanes.
const APART: f64 = 0.5;

#[derive(Clone, Debug, Default)]
pub(crate) struct Feet {
    /// The width of a lane's foot.
    pub room: f64,
    /// The right edge of the pictures' names.
    pub names: f64,
    /// The pictures below the lanes. If they do not fit there, this is empty and the tail has them in a table.
    pub shelves: Vec<Shelf>,
    /// The pictures that the shelves have no room for.
    pub left_out: Vec<&'static str>,
}

/// The rows of one picture of state, below all lanes.
#[derive(Clone, Debug)]
pub(crate) struct Shelf {
    /// An index into the survey's subjects.
    pub subject: usize,
    pub top: f64,
    pub rows: usize,
}

impl Feet {
    /// The left edge of the pictures' names, which may have the index of a log's entry after them.
    pub(super) fn names_start(&self, stage: &Layout) -> f64 {
        let names = self.shelves.iter().map(|it| width(stage.tail.survey.subjects[it.subject].name, 1.0));
        names.map(|name| self.names - name - 2.0).fold(f64::INFINITY, f64::min)
    }

    /// Changes the tail of `stage`, which is a table, to fit the feet. Horizontal lanes keep the table, and have their
    /// roles at their heads.
    pub(super) fn make_room(
        stage: &mut Layout,
        session: &dyn Session,
        across: &Across,
        shows_states: bool,
    ) -> Feet {
        if !across.is_down {
            return Feet::default();
        }
        let em = stage.view.text_px;
        let room = across.gap - APART;
        let lines = stage.lanes.shown().iter().map(|&node| role_lines(stage, session, node, room)).max();
        let roles = lines.unwrap_or(0) as f64 * LEADING + 0.3;

        let survey = stage.tail.survey.clone();
        let subjects =
            survey.columns().iter().enumerate().filter(|(_, it)| !it.is_count && !it.within.is_empty());
        let (mut shelves, mut left_out, mut used) = (Vec::new(), Vec::new(), 0);
        for (index, subject) in subjects {
            let rows = rows_of(subject, room, MAX_ROWS - used).filter(|_| shelves.len() < MAX_PICTURES);
            match rows {
                Some(rows) => shelves.push(Shelf { subject: index, top: roles + used as f64 * LINE.0, rows }),
                None => left_out.push(subject.name),
            }
            used += rows.unwrap_or(0);
        }
        // The table has more room for each picture.
        let lacks_named = !left_out.is_empty() && stage.view.named_state().is_some() && !shows_states;
        if lacks_named || shelves.is_empty() || across.margin == 0.0 {
            (shelves, left_out, used) = (Vec::new(), Vec::new(), 0);
        }

        let table = if shelves.is_empty() { stage.tail.size } else { 0.0 };
        stage.tail.top = roles * em;
        stage.tail.size = ((roles + used as f64 * LINE.0) * em + table).ceil();
        let first = stage.lanes.shown().iter().find(|node| !survey.blank.contains(node));
        Feet {
            room,
            names: first.map_or(across.margin, |&node| across.x(node) - across.gap / 2.0 - 0.2),
            shelves,
            left_out,
        }
    }
}

/// The rows that a picture gets below a lane, of the `free` ones. `None` if it is too wide or too tall. A log can do with one.
fn rows_of(subject: &Subject, room: f64, free: usize) -> Option<usize> {
    let rows = |cell: &Cell| match cell.order {
        Order::Log(..) => (cell.log_length() as usize).min(MAX_ROWS_EACH).min(free),
        _ => ((height_of(cell, room) / LINE.0 - 0.01).ceil() as usize).min(MAX_ROWS_EACH),
    };
    // A value can do without its version.
    let least = |piece: &Piece| match &piece.sign {
        Sign::Chip(item) => wide(piece).min(box_width(item) + 1.3),
        _ => wide(piece),
    };
    let fits = |cell: &Cell| {
        matches!(cell.order, Order::Figure(_)) || cell.pieces.iter().all(|piece| least(piece) <= room)
    };
    let rows = subject.within.iter().map(rows).fold(1, usize::max);
    (rows <= free && subject.within.iter().all(fits)).then_some(rows)
}

/// Breaks a role such as "follower, term 3" at its comma, if it does not fit one line.
pub(crate) fn wrap_role(words: &str, room: f64) -> Vec<String> {
    let whole = wrap(words, BOLD, room);
    let parts: Vec<String> = words.split(", ").flat_map(|part| wrap(part, BOLD, room)).collect();
    if parts.len() <= whole.len() { parts } else { whole }
}

/// The lines that a node's longest role takes, and one more if it ever has a fault or a wrong clock.
fn role_lines(stage: &Layout, session: &dyn Session, node: NodeId, room: f64) -> usize {
    let trace = session.trace();
    let statuses =
        trace.lane(node).into_iter().flat_map(|lane| &lane.statuses).filter_map(|&(_, status)| status);
    let lines = statuses.map(|status| wrap_role(&session.role_words(status), room).len()).max().unwrap_or(1);
    let is_stale = stage.stales.iter().any(|stale| Some(stale.lane) == trace.nodes().index(node));
    let end = Key::end_of(trace.reached());
    let has_clock = tells_clocks(trace, &stage.view)
        && (Skew::has_begun(trace, end) || !clock_words(trace, node, end).is_empty());
    let is_odd = trace.lane(node).is_some_and(|lane| {
        lane.events.iter().any(|it| matches!(it.kind, EventKind::Pause | EventKind::Byzantine))
    });
    lines.min(2) + usize::from(is_stale || has_clock || is_odd)
}
