//! The room for the lanes' heads.

use lightcone_sim::ids::NodeId;
use lightcone_sim::session::Session;

use crate::base::text::{bold_width, width};
use crate::base::view::{Flow, View};
use crate::content::names::name_of;
use crate::content::status::{tells_clocks, words_of};
use crate::layout::lanes::Lanes;

/// The least and the most width of a gutter, by the size of text.
const GUTTER: (f64, f64) = (7.5, 16.0);

/// In what steps it grows, by the size of text.
const STEP: f64 = 3.0;

/// The height of heads above their lanes, by the size of text.
const ABOVE: f64 = 4.6;

/// From one of their lines to the next, by the size of text.
pub(crate) const LINE: f64 = 1.1;

/// Roles take turns on so many lines at most.
const MOST_LINES: f64 = 4.0;

/// The least space between two heads side by side, by the size of text. They must not read as one.
pub(crate) const APART: f64 = 0.5;

/// Width (left to right) or height (top to bottom) of the heads.
pub(crate) fn gutter(session: &dyn Session, lanes: &Lanes, view: &View) -> f64 {
    let (shown, flow, text) = (lanes.shown(), view.flow, view.text_px);
    if flow == Flow::TopToBottom {
        let roles = shown.iter().flat_map(|&node| roles(session, node));
        let lines = roles.map(|role| lines_for(&role, lanes.gap, text)).fold(1.0, f64::max);
        return text * (ABOVE + LINE * (lines.min(MOST_LINES) - 1.0));
    }
    let scenario = session.scenario();
    let has_clocks = tells_clocks(session.trace(), view);
    let widest = shown.iter().map(|&node| {
        let name = bold_width(&name_of(scenario, node), text * 1.25);
        let clock = session.trace().lane(node).filter(|_| has_clocks).map_or(0.0, |lane| {
            // Room for any number, so that nothing moves while it changes.
            let corrected = lane.corrections.first().map(|_| 888_800_000);
            let states =
                lane.clock.segments().iter().map(|segment| words_of(segment, segment.from, corrected));
            states.map(|words| width(&words, text)).fold(0.0, f64::max)
        });
        name.max(clock).max(roles(session, node).map(|role| width(&role, text)).fold(0.0, f64::max))
    });
    let wide = widest.fold(0.0, f64::max) + text * 2.0;
    // In wide steps: a word that is a little longer moves nothing of the picture.
    let steps = (wide / (text * STEP)).ceil();
    (steps * text * STEP).clamp(text * GUTTER.0, text * GUTTER.1).ceil()
}

/// Roles that are wider than their lanes take turns on several lines. This is how many a role needs.
fn lines_for(role: &str, gap: f64, text: f64) -> f64 {
    let lanes = |words: &str| ((width(words, text) + text * APART) / gap).ceil();
    let (first, last) = parts(role);
    // A short last word has a line of its own.
    lanes(if lanes(last) > 1.0 { role } else { first })
}

/// On how many lines the roles take turns in heads of this height.
pub(crate) fn role_lines(gutter: f64, text: f64) -> usize {
    ((gutter / text - ABOVE) / LINE).round() as usize + 1
}

/// A role without its last word, and that word, which is the epoch if there is one.
pub(crate) fn parts(role: &str) -> (&str, &str) {
    role.rsplit_once(' ').unwrap_or((role, ""))
}

/// All roles that a node has in the run, in words.
fn roles(session: &dyn Session, node: NodeId) -> impl Iterator<Item = String> {
    let statuses = session.trace().lane(node).map_or(&[][..], |lane| &lane.statuses);
    statuses.iter().filter_map(|&(_, status)| status).map(|status| session.role_words(status))
}
