//! Effects that must be done before the browser paints or delivers input.

use std::cell::Cell;
use std::rc::Rc;

use yew::platform::spawn_local;
use yew::prelude::*;

/// Like `use_effect_with`, for an effect that cannot wait, such as scrolling.
///
/// After a render of more than 16 ms, Yew defers effects to a timer, so the browser could paint and handle input first.
/// This hook uses a microtask, which runs sooner. By then the component's own elements are updated, but its children
/// may not be.
#[hook]
pub fn use_layout_effect<D, F>(deps: D, effect: F)
where
    D: Clone + PartialEq + 'static,
    F: FnOnce(&D) + 'static,
{
    let pending = use_memo((), |()| Cell::new(None::<Box<dyn FnOnce()>>));
    use_memo(deps.clone(), |deps| {
        let (deps, pending) = (deps.clone(), Rc::clone(&pending));
        pending.set(Some(Box::new(move || effect(&deps))));
        spawn_local(async move { run_pending_effect(&pending) });
    });
    // After a fast render, run in the usual order with the other effects.
    use_effect_with(deps, move |_| run_pending_effect(&pending));
}

fn run_pending_effect(pending: &Cell<Option<Box<dyn FnOnce()>>>) {
    if let Some(effect) = pending.take() {
        effect();
    }
}
