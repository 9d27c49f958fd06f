//! Computes long runs in slices so that the page stays responsive.

use gloo::timers::callback::Timeout;
use lightcone_protocols::chunk::fetch_resuming;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::hooks::store::Handle;
use crate::state::work::{Work, WorkAction};

#[hook]
pub fn use_computing(work: &Handle<Work>) {
    let dispatcher = work.store();
    // Prefetch the code that lets edits resume a long run. Without it, they recompute the run from the start.
    use_effect_with(work.under_way().is_some(), |&is_long| {
        if is_long {
            spawn_local(async {
                let _ = fetch_resuming().await;
            });
        }
    });
    // Each slice changes this effect's dependencies, which schedules the next slice.
    use_effect_with((work.number, work.run.clone(), work.under_way()), move |(_, _, under_way)| {
        let timer = under_way.map(|_| Timeout::new(0, move || dispatcher.dispatch(WorkAction::Continue)));
        move || drop(timer)
    });
}
