//! The room for the lanes' heads.

use lightcone_sim::ids::NodeId;
use lightcone_sim::session::Session;

use crate::base::text::{bold_width, width};
use crate::base::view::Flow;
use crate::content::names::name_of;
use crate::content::status::words_of;

/// The least and the most width of a gutter, by the size of text.
const GUTTER: (f64, f64) = (7.5, 16.0);

/// In what steps it grows, by the size of text.
const STEP: f64 = 3.0;

/// Width (left to right) or height (top to bottom) of the heads.
pub(crate) fn gutter(session: &dyn Session, shown: &[NodeId], flow: Flow, text: f64) -> f64 {
    if flow == Flow::TopToBottom {
        return text * 4.6;
    }
    let scenario = session.scenario();
    let widest = shown.iter().map(|&node| {
        let name = bold_width(&name_of(scenario, node), text * 1.25);
        let clock = session.trace().lane(node).map_or(0.0, |lane| {
            // Room for any number, so that nothing moves while it changes.
            let corrected = lane.corrections.first().map(|_| 888_800_000);
            let states =
                lane.clock.segments().iter().map(|segment| words_of(segment, segment.from, corrected));
            states.map(|words| width(&words, text)).fold(0.0, f64::max)
        });
        name.max(clock).max(roles_width(session, node, text))
    });
    let wide = widest.fold(0.0, f64::max) + text * 2.0;
    // In wide steps: a word that is a little longer moves nothing of the picture.
    let steps = (wide / (text * STEP)).ceil();
    (steps * text * STEP).clamp(text * GUTTER.0, text * GUTTER.1).ceil()
}

fn roles_width(session: &dyn Session, node: NodeId, text: f64) -> f64 {
    let statuses = session.trace().lane(node).map_or(&[][..], |lane| &lane.statuses);
    let statuses = statuses.iter().filter_map(|&(_, status)| status);
    statuses.map(|status| width(&session.role_words(status), text)).fold(0.0, f64::max)
}
