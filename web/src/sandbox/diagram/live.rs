//! The sandbox's default view, called *live*: it shows the nodes' state at the lanes' ends, uses larger text, and
//! emphasises the last event.

use lightcone_diagram::{AUTO_STATE, Flow, View};
use yew::prelude::*;

use crate::sandbox::diagram::inbox::HasInboxes;
use crate::sandbox::diagram::pane::PaneProps;
use crate::state::actions::use_actions;

/// A run with more nodes shows their state only on request.
pub const MAX_NODES: usize = 32;
const TEXT_PX: f64 = 14.0;
/// The text grows to `TEXT_PX` only if the pane has this many px of height for each lane, and for a margin above and
/// below.
const LANE_PX: f64 = 58.0;

/// Applies the live view's defaults. A story always gets them. Other pictures do not if an author has arranged the
/// view, it has a focus or is zoomed to fit, two runs are compared, or the run is recorded or has too many nodes.
#[hook]
pub(crate) fn use_live(props: &PaneProps, view: View, size: Option<(f64, f64)>) -> View {
    let has_inboxes = use_context::<HasInboxes>() == Some(HasInboxes(true));
    let config = use_actions().config;
    let doc = &props.doc;
    let is_arranged = *use_memo(doc.number, |_| config.arranges_views || props.view_state.opens.to.is_some());
    let (nodes, compares) = (doc.run.nodes().len(), props.fixed || doc.branches.shown().is_some());
    let is_framed = view.focus.is_some() || props.view_state.fitted.is_some();
    let is_plain =
        is_arranged || compares || is_framed || nodes > MAX_NODES || !doc.scenario.features().has_protocol;
    if is_plain && !doc.is_story() {
        return view;
    }
    let mut view = View { state: view.state.or_else(|| Some(vec![AUTO_STATE.to_owned()])), ..view };
    view.hide_future |= has_inboxes;
    let has_room = size.is_some_and(|size| size.1 >= (nodes + 2) as f64 * LANE_PX);
    let is_large = if doc.is_story() { !props.narrow } else { view.flow == Flow::LeftToRight && has_room };
    if is_large {
        view.text_px = view.text_px.max(TEXT_PX);
    }
    view
}
