//! The code that lays a run out on the time axis. It is a chunk, because stories and boards are drawn in rows.

use lightcone_diagram::{Ink, Layout, Space, View};
use lightcone_sim::Session;
use yew::prelude::*;

use super::{fit, plan};
use crate::base::lazy::{self, Lazy};
use crate::state::run::Run;
use crate::state::shown::Plan;
use crate::state::view_state::ViewAction;

#[derive(Clone, Copy)]
pub(crate) struct Axis {
    pub stretch: fn(&dyn Session, &View, Space) -> f64,
    pub layout: fn(Option<Earlier>, &Run, &View, Ink, Space) -> Layout,
    pub fit: fn(&fit::Fitting) -> ViewAction,
}

/// The pane's previous run and its layout.
pub(super) type Earlier = (Run, Plan);

lazy::chunk! {
    pub(crate) static AXIS: time_axis(()) -> Axis =
        |()| Axis { stretch: Layout::opening_stretch, layout: plan::on_axis, fit: fit::fitted };
}

/// Returns the code if it is loaded, and the element that loads it. Mount that where the picture is missing.
#[hook]
pub(super) fn use_axis() -> (Option<Axis>, Html) {
    let update = use_force_update();
    let onload = use_callback((), move |(), ()| update.force_update());
    (AXIS.get().map(|axis| axis(&())), html! { <Lazy part={AXIS.unseen()} {onload} /> })
}
