//! The sandbox's default view: state at the lanes' ends, larger text, and the last event strongest.

use lightcone_diagram::{AUTO_STATE, Flow, View};
use lightcone_sim::recorded::is_recorded;
use yew::prelude::*;

use crate::sandbox::diagram::inbox::HasInboxes;
use crate::sandbox::diagram::pane::PaneProps;
use crate::state::actions::use_actions;

/// A run with more nodes shows their state only on request.
pub const MAX_NODES: usize = 32;
const TEXT_PX: f64 = 14.0;
/// The height in px that each lane, and each of the two margins, needs for `TEXT_PX`.
const LANE_PX: f64 = 58.0;

/// Makes the view live, unless an author has arranged it, it is fitted to the window, or the pane is one of two.
#[hook]
pub fn use_live(props: &PaneProps, view: View, size: Option<(f64, f64)>) -> View {
    let has_inboxes = use_context::<HasInboxes>() == Some(HasInboxes(true));
    let config = use_actions().config;
    let doc = &props.doc;
    let is_arranged = *use_memo(doc.number, |_| config.arranges_views || props.view_state.opens.to.is_some());
    let (nodes, compares) = (doc.run.nodes().len(), props.fixed || doc.branches.shown().is_some());
    let is_framed = view.focus.is_some() || props.view_state.fitted.is_some();
    let is_plain = is_arranged || compares || is_framed || nodes > MAX_NODES || is_recorded(&doc.scenario);
    if is_plain && !doc.is_story() {
        return view;
    }
    let mut view = View { state: view.state.or_else(|| Some(vec![AUTO_STATE.to_owned()])), ..view };
    view.hide_future |= has_inboxes;
    // A story hides spare clients, and draws the others close together.
    let lanes = if doc.is_story() { usize::from(doc.scenario.nodes) } else { nodes };
    if view.flow == Flow::LeftToRight && size.is_some_and(|size| size.1 >= (lanes + 2) as f64 * LANE_PX) {
        view.text_px = view.text_px.max(TEXT_PX);
    }
    view
}
