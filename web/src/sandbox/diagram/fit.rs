//! Zoom to fit: shows the whole run, as an overview if individual marks do not fit.

use lightcone_diagram::{Flow, Layout, TimeScale, View};
use lightcone_sim::Ns;
use yew::prelude::*;

use crate::sandbox::diagram::axis::Axis;
use crate::sandbox::diagram::plan::space;
use crate::sandbox::diagram::scroll::room;
use crate::state::actions::Actions;
use crate::state::doc::OpenDocument;
use crate::state::run::Run;
use crate::state::shown::Plan;
use crate::state::view_state::{ViewAction, ViewState};

/// The playhead's position after fitting, as a fraction of the viewport.
const FITTED_PLAYHEAD_FRACTION: f64 = 0.86;
/// The minimum zoom when fitting, relative to the natural zoom.
const MIN_FIT: f64 = 1e-4;
/// Thresholds for switching to the overview: (events per px, events in the run).
const OVERVIEW_THRESHOLDS: (f64, usize) = (2.0, 1_000);
/// Above this many events, fitting goes straight to the overview.
const MAX_DETAILED_EVENTS: usize = 20_000;

/// Returns the zoom below which the overview is used, relative to the natural zoom. 0 for a short run.
pub(crate) fn nearest_far(natural: f64, run: &Run) -> f64 {
    let session = run.session();
    let (count, seconds) = (session.trace().order().len(), session.trace().reached().as_secs_f64());
    if count < OVERVIEW_THRESHOLDS.1 {
        0.0
    } else {
        count as f64 / (seconds * natural * OVERVIEW_THRESHOLDS.0)
    }
}

/// Whether marks would be too dense at this zoom, so that the overview should be shown.
pub fn is_far(view_state: &ViewState, natural: f64, run: &Run) -> bool {
    let nearest = nearest_far(natural, run);
    let dense = view_state.zoom < nearest;
    // A run fitted in warped time needs the overview only if its marks did not fit.
    let far = match view_state.fitted {
        Some(_) if view_state.view.scale == TimeScale::Warped => view_state.cramped,
        _ => dense,
    };
    far && view_state.view.scale != TimeScale::Logical && nearest > 0.0
}

/// Zooms to show the run up to the playhead while `axis` is given. Refits when the size, view or document changes, but
/// not on every step.
#[hook]
pub(crate) fn use_fit(
    axis: Option<Axis>,
    doc: &OpenDocument,
    size: Option<(f64, f64)>,
    view: &View,
    natural: f64,
    actions: &Actions,
) {
    let view_state = actions.view_state.clone();
    let run = doc.run.clone();
    let goal =
        if run.session().trace().last_event(doc.now).is_some() { doc.now.at } else { doc.scenario.until };
    // `overview` is derived from the zoom computed here, so it must not be an input.
    let view = View { overview: false, ..view.clone() };
    use_effect_with((axis.and(size), view, doc.number), move |(size, view, _)| {
        if let Some((axis, size)) = axis.zip(*size) {
            view_state.dispatch((axis.fit)(&Fitting { run, view: view.clone(), size, natural, goal }));
        }
    });
}

/// A run whose time up to `goal` is to fit into a pane of this size.
pub(crate) struct Fitting {
    run: Run,
    view: View,
    size: (f64, f64),
    natural: f64,
    goal: Ns,
}

/// Returns the action that sets the zoom.
pub(super) fn fitted(&Fitting { ref run, ref view, size, natural, goal }: &Fitting) -> ViewAction {
    let count = run.session().trace().order().len();
    let from_afar = || {
        let view = View { overview: true, ..view.clone() };
        let layout = Layout::new(&*run.session(), &view, space(size, view.flow, natural));
        let room = if view.flow == Flow::LeftToRight { size.0 } else { size.1 } - layout.pinned();
        (room * FITTED_PLAYHEAD_FRACTION / goal.as_secs_f64().max(1e-9) / natural).min(1.0)
    };
    let long = count >= OVERVIEW_THRESHOLDS.1 && view.scale != TimeScale::Logical;
    if long && (view.scale == TimeScale::True || count > MAX_DETAILED_EVENTS) {
        let zoom = from_afar();
        return ViewAction::Fitted(zoom, view.scale == TimeScale::True || zoom >= OVERVIEW_THRESHOLDS.0);
    }

    let known = Layout::new(&*run.session(), view, space(size, view.flow, natural));
    let at = |factor: f64| {
        let layout = known.again(&*run.session(), view, space(size, view.flow, natural * factor));
        let room = if view.flow == Flow::LeftToRight { size.0 } else { size.1 } - layout.pinned();
        (layout.x_of((goal, u32::MAX)), room)
    };
    let (zoom, fits) = fitting(at);
    // Show counts when there are too many events for individual marks.
    ViewAction::Fitted(if long && !fits { from_afar() } else { zoom }, fits)
}

/// Zooms to show the time span in `view_state.opens`. Only the true time scale needs this: the others keep marks apart at any
/// zoom.
#[hook]
pub(crate) fn use_shown(
    view_state: &ViewState,
    plan: Option<&Plan>,
    node: &NodeRef,
    natural: f64,
    actions: &Actions,
) {
    let frame = plan.map(|plan| (plan.0.view().flow, plan.0.pinned()));
    let span = view_state.opens.from.zip(view_state.opens.to).zip(frame);
    let (is_true, zoom) = (view_state.view.scale == TimeScale::True, view_state.zoom);
    use_effect_with((view_state.replaced, span), {
        let (view_state, node) = (actions.view_state.clone(), node.clone());
        move |(_, span)| {
            let (Some(((from, to), (flow, pinned))), Some(element)) = (*span, node.cast()) else { return };
            // A panel may have opened with this render, so the pane's last measured size can be too large.
            let room = room(&element, flow, pinned).max(100.0) * SPAN_VIEWPORT_FRACTION;
            let wanted = room / to.since(from).as_secs_f64().max(1e-9) / natural;
            view_state.dispatch(ViewAction::Shown(if is_true { wanted } else { zoom }));
        }
    });
}

/// The fraction of the viewport that a requested time span fills.
const SPAN_VIEWPORT_FRACTION: f64 = 0.82;

/// Finds the largest zoom, up to 1, at which a target lies within the viewport. `at(zoom)` returns the target's
/// position and the viewport's length. Returns the zoom and whether the target fits.
///
/// Marks keep a minimum spacing, so the target may not fit at any zoom. In that case, zooms out only as far as helps.
pub fn fitting(at: impl Fn(f64) -> (f64, f64)) -> (f64, bool) {
    let (least, room) = at(MIN_FIT);
    let goal = (room * FITTED_PLAYHEAD_FRACTION).max(least * 1.1);
    let fits = goal <= room;
    if at(1.0).0 <= goal {
        return (1.0, fits);
    }
    let (mut low, mut high) = (MIN_FIT, 1.0);
    for _ in 0..11 {
        let middle: f64 = low * high;
        let middle = middle.sqrt();
        if at(middle).0 <= goal { low = middle } else { high = middle }
    }
    (low, fits)
}
