//! Arranges the lanes' names so that none has to be shortened.

use lightcone_sim::{NodeId, Session};

use crate::base::text::{BOLD, bold_width, widest, wrap, wrap_into};
use crate::base::view::{Flow, View};
use crate::content::groups::name_of_group;
use crate::content::names::name_of;
use crate::layout::gutter::APART;
use crate::layout::lanes::Lanes;

/// The font size of a name, in em.
pub(crate) const LARGE: f64 = 1.25;
/// The width in em above which a name beside a sketch's lane wraps into two lines.
const NAME_WRAP_WIDTH_EM: f64 = 10.0;

/// The name of a node's lane, which it may share with a group.
pub(crate) fn name_at(session: &dyn Session, lanes: &Lanes, node: NodeId) -> String {
    match lanes.together(node).as_slice() {
        [_] | [] => name_of(session.scenario(), node),
        group => name_of_group(session.scenario(), group),
    }
}

/// Whether the lanes' names are shown unshortened. False only for a log without a focus, since host names may be too
/// long for any gutter.
pub(crate) fn are_whole(session: &dyn Session, view: &View) -> bool {
    !session.trace().features().has_long_texts || view.focus.is_some()
}

/// The lines of a name. Only a sketch wraps names, since its heads hold little else.
pub(crate) fn lines(session: &dyn Session, lanes: &Lanes, view: &View, name: &str) -> Vec<String> {
    let (is_sketch, gap) = (session.trace().is_sketch(), lanes.gap / view.text_px);
    match view.flow {
        Flow::TopToBottom if is_sketch => wrap(name, BOLD, gap - APART),
        Flow::LeftToRight if is_sketch && gap >= 4.2 && bold_width(name, LARGE) > NAME_WRAP_WIDTH_EM => {
            wrap_into(name, 2)
        }
        _ => vec![name.to_owned()],
    }
}

/// The width of the widest name beside horizontal lanes, in px.
pub(crate) fn width(session: &dyn Session, lanes: &Lanes, view: &View) -> f64 {
    let names = lanes.shown().iter().map(|&node| lines(session, lanes, view, &name_at(session, lanes, node)));
    names.map(|lines| widest(&lines)).fold(0.0, f64::max) * BOLD * LARGE * view.text_px
}

/// The middle of a name above the vertical lane at `x`. The outer lanes' names stay within the picture.
pub(crate) fn middle(lanes: &Lanes, x: f64, wide: f64) -> f64 {
    x.min(lanes.size - wide / 2.0).max(wide / 2.0)
}

/// The number of rows of names above vertical lanes. A sketch wraps its names, and a run staggers them.
pub(crate) fn rows(session: &dyn Session, lanes: &Lanes, view: &View) -> usize {
    if view.flow == Flow::LeftToRight || !are_whole(session, view) {
        return 1;
    }
    let names = lanes.shown().iter().map(|&node| (node, name_at(session, lanes, node)));
    if session.trace().is_sketch() {
        return names.map(|(_, name)| lines(session, lanes, view, &name).len()).fold(1, usize::max);
    }
    let spans: Vec<(f64, f64)> = names
        .map(|(node, name)| {
            let wide = bold_width(&name, view.text_px).max(lanes.gap - APART * view.text_px);
            let x = middle(lanes, lanes.across(node).unwrap_or_default(), wide);
            (x - wide / 2.0, x + wide / 2.0 + APART * view.text_px - 0.1)
        })
        .collect();
    let are_apart = |&rows: &usize| spans.iter().zip(&spans[rows..]).all(|(one, next)| one.1 <= next.0);
    (1..=spans.len()).find(are_apart).unwrap_or(1)
}
