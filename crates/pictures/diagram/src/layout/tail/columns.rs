//! Divides the width of the tail's rows among the pictures. All lengths are in em.

use crate::base::text::{bold_width, width};
use crate::base::view::{Flow, View};
use crate::content::state::survey::{Subject, Survey};
use crate::layout::tail::APART;
use crate::layout::tail::cells::{GAP, LINE, needs};

/// The width that is enough to show a useful part of a wide picture.
const USEFUL_PICTURE_WIDTH: f64 = 11.0;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Column {
    /// An index into the survey's subjects.
    pub subject: usize,
    /// The offset within a row.
    pub x: f64,
    pub width: f64,
    /// The width at which the column's pictures are shown in full.
    wanted: f64,
}

/// Gives each subject a column. If they do not fit, drops columns from the end, but quorum counts only after all other
/// pictures. The first column always stays.
pub(crate) fn divide(survey: &Survey, view: &View, (room, height): (f64, f64)) -> Vec<Column> {
    let measure = |(index, subject): (usize, &Subject)| {
        let (least, whole) = needs(subject, height);
        let heading = heading_width(subject.name, view.flow);
        Column { subject: index, x: 0.0, width: least.max(heading), wanted: whole.max(heading) }
    };
    let mut all: Vec<Column> = survey.columns().iter().enumerate().map(measure).collect();

    let sum =
        |all: &[Column], of: fn(&Column) -> f64| all.iter().map(|it| of(it) + APART).sum::<f64>() - APART;
    let is_too_wide = |all: &[Column]| match (view.named_state(), view.flow) {
        (None, _) => sum(all, |it| it.wanted.min(USEFUL_PICTURE_WIDTH).max(it.width)) > room,
        (_, Flow::LeftToRight) => sum(all, |it| it.width) > room * 1.4,
        (_, Flow::TopToBottom) => sum(all, |it| it.width) > room,
    };
    while all.len() > 1 && is_too_wide(&all) {
        let other = (1..all.len()).rfind(|&index| !survey.subjects[all[index].subject].is_count);
        let limit = if view.flow == Flow::LeftToRight { room * 1.4 } else { room };
        if other.is_none() && sum(&all, |it| it.width) <= limit {
            break;
        }
        all.remove(other.unwrap_or(all.len() - 1));
    }

    // Hand out spare width in rounds, most important picture first, so that all reach a useful width before any
    // gets more.
    let mut spare = room - sum(&all, |it| it.width);
    for most in [USEFUL_PICTURE_WIDTH / 2.0, USEFUL_PICTURE_WIDTH, f64::INFINITY] {
        for column in &mut all {
            let more = (column.wanted.min(most) - column.width).min(spare).max(0.0);
            column.width += more;
            spare -= more;
        }
    }

    let mut x = 0.0;
    for column in &mut all {
        column.x = x;
        x += column.width + APART;
    }
    all
}

/// A one-line space in the nodes' rows, for a picture that got no column.
pub(super) struct Inset {
    /// An index into the survey's subjects.
    pub subject: usize,
    pub width: f64,
    /// The height that this line takes from the first picture's column.
    pub height: f64,
}

/// Finds a line for the second picture if only the first has a column. If no node has both pictures, the second uses
/// the first one's space. Otherwise it goes below the first. `None` if the protocol's legend chose the pictures, since
/// the legend also arranges them.
pub(super) fn inset(survey: &Survey, columns: &[Column], (room, height): (f64, f64)) -> Option<Inset> {
    let ([_], [first, second]) = (columns, &survey.subjects[..]) else { return None };
    // A log cannot be an inset: it needs the indices in a column's heading.
    if survey.is_declared || second.within.iter().any(|cell| cell.log_length() > 0) {
        return None;
    }

    let name = width(second.name, 1.0) + GAP;
    let (least, whole) = needs(second, LINE.0);
    let shares_rows = second.holders.iter().any(|node| first.holders.contains(node));
    let taken = if shares_rows { LINE.0 } else { 0.0 };
    let fits = name + least <= room && height - taken >= LINE.0;
    fits.then_some(Inset { subject: 1, width: (name + whole).min(room), height: taken })
}

/// The widths of a node's progress with its name: as a fraction such as `votes 1/5`, and as dots.
pub(super) fn progress_widths(survey: &Survey, servers: usize) -> (f64, f64) {
    let fraction = bold_width(&format!("{servers}/{servers}"), 1.0);
    survey.subjects[survey.columns().len()..].iter().fold((0.0, 0.0), |(least, dots), subject| {
        let name = width(subject.name, 1.0) + GAP;
        (f64::max(least, name + fraction), f64::max(dots, name + needs(subject, 0.0).0))
    })
}

/// The width of a column heading. With horizontal lanes, its last word may wrap to a second line.
fn heading_width(name: &str, flow: Flow) -> f64 {
    match name.rsplit_once(' ').filter(|_| flow == Flow::LeftToRight) {
        Some((first, last)) => width(first, 1.0).max(width(last, 1.0)),
        None => width(name, 1.0),
    }
}
