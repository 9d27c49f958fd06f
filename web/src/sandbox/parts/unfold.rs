//! Opens a panel and scrolls to it.

use gloo::timers::future::TimeoutFuture;
use yew::platform::spawn_local;

use crate::base::dom;
use crate::base::idle::Busy;
use crate::state::actions::Actions;
use crate::state::requests::{Request, Requests};

/// The maximum number of polls, 50 ms apart.
const MAX_POLLS: u32 = 200;

/// Opens the named panel, and then sends it a request.
pub fn unfold(actions: &Actions, panel: &'static str, then: Option<Request>) {
    let requests = actions.requests.clone();
    let busy = Busy::begin();
    spawn_local(async move {
        for request in [Request::ListPanel(panel), Request::UnfoldPanel(panel)].into_iter().chain(then) {
            // Let the page render the previous change first.
            TimeoutFuture::new(0).await;
            deliver(&requests, request).await;
        }

        TimeoutFuture::new(0).await;
        dom::look_at(&format!("[data-panel={panel}] .fold"));
        drop(busy);
    });
}

/// Repeats a request until a component takes it, because that component's chunk may still be loading.
async fn deliver(requests: &Requests, request: Request) {
    for _ in 0..MAX_POLLS {
        if requests.send(request) {
            return;
        }
        TimeoutFuture::new(50).await;
    }
}

pub(crate) fn explore_here(actions: &Actions) {
    actions.pop.set(None);
    unfold(actions, "explore", Some(Request::ExploreHere));
}
