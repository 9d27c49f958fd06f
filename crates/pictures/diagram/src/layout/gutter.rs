//! Computes the size of the gutter that holds the lanes' heads.

use lightcone_sim::{NodeId, Session};

use crate::base::text::{bold_width, width};
use crate::base::view::{Flow, View};
use crate::content::status::{clock_label, tells_clocks, words_of};
use crate::layout::lanes::Lanes;
use crate::layout::names;

/// The minimum and maximum width of the gutter, in em.
const WIDTH_RANGE_EM: (f64, f64) = (7.5, 16.0);

/// The step by which the gutter grows, in em.
const WIDTH_STEP_EM: f64 = 3.0;

/// The height of the heads above vertical lanes, in em.
const HEAD_HEIGHT_EM: f64 = 4.6;

/// The line height in the heads, in em.
pub(crate) const LINE: f64 = 1.1;

/// The maximum number of lines over which roles are staggered.
const MAX_LINES: f64 = 4.0;

/// The minimum gap between adjacent heads, in em.
pub(crate) const APART: f64 = 0.5;

/// The size of the heads in px: their width if time runs left to right, and otherwise their height.
pub(crate) fn gutter(session: &dyn Session, lanes: &Lanes, view: &View) -> f64 {
    let (shown, flow, text) = (lanes.shown(), view.flow, view.text_px);
    if flow == Flow::TopToBottom {
        let roles = shown.iter().flat_map(|&node| roles(session, node));
        let lines = roles.map(|role| lines_for(&role, lanes.gap, text)).fold(1.0, f64::max);
        let rows = names::rows(session, lanes, view) as f64;
        return text * (HEAD_HEIGHT_EM + LINE * (lines.min(MAX_LINES) + rows - 2.0));
    }
    let name = names::width(session, lanes, view);
    let least = if names::are_whole(session, view) { name + text * 1.5 } else { 0.0 };
    let has_clocks = tells_clocks(session.trace(), view);
    let widest = shown.iter().map(|&node| {
        let clock = session.trace().lane(node).filter(|_| has_clocks).map_or(0.0, |lane| {
            // Measure a wide sample offset, so that the gutter stays fixed while the offset changes.
            let corrected = lane.corrections.first().map(|_| 888_800_000);
            let states =
                lane.clock.segments().iter().map(|segment| words_of(segment, segment.from, corrected));
            states.map(|error| bold_width(&clock_label(&error), text)).fold(0.0, f64::max)
        });
        // If the lanes are close together, name and role share one line. Reserve width for both, but not for the epoch,
        // which may be dropped.
        let statuses = session.trace().lane(node).into_iter().flat_map(|lane| &lane.statuses);
        let bare = statuses.filter_map(|&(_, status)| Some(width(status?.role, text))).fold(0.0, f64::max);
        let name = if head_lines(lanes.gap, text) < 3 { name + bare } else { name };
        let widest_row = |role: String| {
            role_rows(&role, lanes.gap, text).map(|row| width(row, text)).into_iter().fold(0.0, f64::max)
        };
        name.max(clock).max(roles(session, node).map(widest_row).fold(0.0, f64::max))
    });
    let wide = widest.fold(0.0, f64::max) + text * 2.0;
    // Round up in large steps, so that a slightly longer word does not shift the diagram.
    let steps = (wide / (text * WIDTH_STEP_EM)).ceil();
    (steps * text * WIDTH_STEP_EM).clamp(text * WIDTH_RANGE_EM.0, text * WIDTH_RANGE_EM.1).max(least).ceil()
}

/// The number of lines that fit the head of a horizontal lane.
pub(crate) fn head_lines(gap: f64, text: f64) -> usize {
    ((gap - text * 0.4) / (text * 1.25)) as usize
}

/// The number of lines over which roles must be staggered for `role` to fit between its neighbours.
fn lines_for(role: &str, gap: f64, text: f64) -> f64 {
    let staggered = split_to_fit(role, gap, text).map_or(role, |(first, _)| first);
    ((width(staggered, text) + text * APART) / gap).ceil()
}

/// Splits a role so that its last part fits above a vertical lane. If need be, an epoch loses its noun: `term 4` becomes `4`.
pub(crate) fn split_to_fit(role: &str, gap: f64, text: f64) -> Option<(&str, &str)> {
    let (first, last) = parts(role);
    let number = last.split_once(' ').map(|(_, rest)| rest).filter(|rest| rest.starts_with(char::is_numeric));
    let last = [Some(last), number].into_iter().flatten().find(|it| width(it, text) + text * APART <= gap)?;
    Some((first, last))
}

/// The number of staggered role lines in a gutter of this height.
pub(crate) fn role_lines(gutter: f64, text: f64) -> usize {
    ((gutter / text - HEAD_HEIGHT_EM) / LINE).round() as usize + 1
}

/// Splits off a role's epoch, or else its last word.
pub(crate) fn parts(role: &str) -> (&str, &str) {
    role.split_once(", ").or(role.rsplit_once(' ')).unwrap_or((role, ""))
}

/// The lines of a role in the head of a horizontal lane. Its epoch has a line of its own if lanes are `gap` px apart,
/// and that leaves room for it.
pub(crate) fn role_rows(role: &str, gap: f64, text: f64) -> [&str; 2] {
    role.split_once(", ").filter(|_| head_lines(gap, text) >= 4).map_or([role, ""], Into::into)
}

fn roles(session: &dyn Session, node: NodeId) -> impl Iterator<Item = String> {
    let statuses = session.trace().lane(node).map_or(&[][..], |lane| &lane.statuses);
    statuses.iter().filter_map(|&(_, status)| status).map(|status| session.role_words(status))
}
