//! Computes long runs in slices so that the page stays responsive.

use gloo::timers::callback::Timeout;
use lightcone_protocols::chunk::fetch_resuming;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::hooks::store::Handle;
use crate::state::doc::{DocumentAction, OpenDocument};

#[hook]
pub(crate) fn use_computing(doc: &Handle<OpenDocument>) {
    let dispatcher = doc.store();
    // Prefetch the code that lets edits resume a long run. Without it, they recompute the run from the start.
    use_effect_with(doc.under_way().is_some(), |&is_long| {
        if is_long {
            spawn_local(async {
                let _ = fetch_resuming().await;
            });
        }
    });
    // Each slice changes this effect's dependencies, which schedules the next slice.
    use_effect_with((doc.number, doc.run.clone(), doc.under_way()), move |(_, _, under_way)| {
        let timer = under_way.map(|_| Timeout::new(0, move || dispatcher.dispatch(DocumentAction::Continue)));
        move || drop(timer)
    });
}
