//! Opens a panel and scrolls to it.

use gloo::timers::future::TimeoutFuture;
use yew::platform::spawn_local;

use crate::actions::Actions;
use crate::dom;

/// The maximum number of polls, 50 ms apart.
const PATIENCE: u32 = 200;

/// Opens the named panel. If `then` is given, also clicks the button that matches this selector.
pub fn unfold(panel: &'static str, then: Option<&'static str>) {
    spawn_local(async move {
        // Let the page render the triggering action first.
        TimeoutFuture::new(0).await;
        let fold = format!("[data-panel={panel}] .fold");
        // Show the panels, select this panel's tab, then expand it. A step is skipped if its selector matches nothing.
        for selector in [
            &format!(".page:not(:has(.slot:not([hidden]) > #panel-{panel})) .panels-key[aria-pressed=false]"),
            &format!(".tabs:not([hidden]) [data-tab={panel}]"),
            &format!("{fold}[aria-expanded=false]"),
        ] {
            wait_until(|| dom::middle(".main > .lazy").is_none()).await;
            dom::press(selector);
            TimeoutFuture::new(0).await;
        }
        if let Some(then) = then {
            // The panel's chunk may still be loading.
            wait_until(|| dom::middle(then).is_some()).await;
            dom::press(then);
        }
        dom::look_at(&fold);
    });
}

async fn wait_until(is_here: impl Fn() -> bool) {
    for _ in 0..PATIENCE {
        if is_here() {
            return;
        }
        TimeoutFuture::new(50).await;
    }
}

pub fn explore_here(actions: &Actions) {
    actions.pop.set(None);
    unfold("explore", Some(".explore-here"));
}
