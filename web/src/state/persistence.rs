//! Asks the browser not to delete this site's storage. Safari does that after seven days of use without a visit, and other
//! browsers when the disk is short of room. In a frame of another site, asking does not help: WebKit keeps that storage
//! only until it quits (<https://webkit.org/tracking-prevention/>).

use std::cell::OnceCell;

use gloo::utils::window;
use js_sys::Promise;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::prelude::*;

use crate::state::storage::Store;

thread_local! {
    static ANSWER: OnceCell<Option<Promise>> = const { OnceCell::new() };
}

/// Requests persistent storage. Does so only once in each tab, because Firefox prompts the reader. `None` if the
/// browser cannot be asked.
pub fn ask() -> Option<Promise> {
    let request = || {
        let storage = window().navigator().storage();
        let answer =
            if Store::PersistenceAsked.get().is_some() { storage.persisted() } else { storage.persist() };
        Store::PersistenceAsked.set("yes");
        let answer = answer.ok()?;

        // Await the promise here, so that a rejection is never unhandled: a sandboxed iframe rejects it, and most
        // callers ignore it.
        let handled = JsFuture::from(answer.clone());
        spawn_local(async move { _ = handled.await });
        Some(answer)
    };
    ANSWER.with(|answer| answer.get_or_init(request).clone())
}

/// Asks as soon as there is work to keep. Returns whether the browser may still delete it.
#[hook]
pub fn use_is_at_risk(has_work: bool) -> bool {
    let is_denied = use_state_eq(|| false);
    let set = is_denied.setter();
    use_effect_with(has_work, move |&has_work| {
        if has_work {
            spawn_local(async move {
                let Some(answer) = ask() else { return set.set(true) };
                set.set(!JsFuture::from(answer).await.is_ok_and(|granted| granted.is_truthy()));
            });
        }
    });
    has_work && *is_denied
}

/// Whether the tab shows a page of another origin, with ours in a frame.
pub fn is_in_foreign_frame() -> bool {
    window().top().ok().flatten().is_some_and(|top| top.location().href().is_err())
}

/// The warning for a foreign frame, with a link that opens `href` outside it.
pub fn frame_warning(href: String) -> Html {
    html! {
        <>
            { "Inside another site, Safari deletes your work when it quits. " }
            <a {href} target="_blank" rel="noopener">{ "Open in its own tab" }</a>
            { ". The tab has separate storage. " }
        </>
    }
}
