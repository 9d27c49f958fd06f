//! Long work on the page's own thread. It pauses often, so that the page stays responsive, and it can be cancelled.

use std::cell::Cell;

use futures_util::future::{AbortHandle, LocalBoxFuture, abortable};
use gloo::timers::future::TimeoutFuture;
use gloo::utils::document;
use js_sys::{Function, Promise};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};

use crate::base::dom;

/// The page handles no input during a slice.
const SLICE_MS: f64 = 32.0;

thread_local! {
    static SLICE_END_MS: Cell<f64> = const { Cell::new(0.0) };
}

/// Work under way. Dropping this cancels the work at its next pause.
#[must_use]
pub struct Task(AbortHandle);

impl Task {
    pub fn spawn(work: impl Future<Output = ()> + 'static) -> Task {
        let (work, handle) = abortable(work);
        spawn_local(async { _ = work.await });
        Task(handle)
    }
}

impl Drop for Task {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Divides the work into slices, between which the browser paints and handles input. All jobs share
/// the slice. If it is over, this calls `before_pause`, yields, and begins the next. Returns the time left in ms.
pub async fn pause(before_pause: impl FnOnce()) -> f64 {
    if dom::ms() >= SLICE_END_MS.get() {
        before_pause();
        yield_to_browser().await;
        begin_slice();
    }
    SLICE_END_MS.get() - dom::ms()
}

/// Gives the work that follows a whole slice, so that short work ends without a pause.
pub fn begin_slice() {
    SLICE_END_MS.set(dom::ms() + SLICE_MS);
}

/// Makes a [`Pause`](lightcone_sim::pauses::Pause) that passes the work's percentage to `show` whenever it yields.
pub fn showing(
    show: impl Fn(usize) + Clone + 'static,
) -> impl Fn(usize, usize) -> LocalBoxFuture<'static, ()> {
    move |done, all| {
        let show = show.clone();
        Box::pin(async move { _ = pause(|| show(100 * done / all.max(1))).await })
    }
}

async fn yield_to_browser() {
    if !document().hidden() {
        return TimeoutFuture::new(0).await;
    }

    // In a hidden tab, a timer may fire only once a minute. Browsers do not delay messages.
    let channel = MessageChannel::new();
    let arrival = Promise::new(&mut |resolve, _| channel.port1().set_onmessage(&resolve));
    channel.port2().post_message(0);
    let _ = JsFuture::from(arrival).await;
    channel.port1().close();
}

#[wasm_bindgen]
extern "C" {
    type MessageChannel;
    type MessagePort;

    #[wasm_bindgen(constructor)]
    fn new() -> MessageChannel;

    #[wasm_bindgen(method, getter)]
    fn port1(channel: &MessageChannel) -> MessagePort;

    #[wasm_bindgen(method, getter)]
    fn port2(channel: &MessageChannel) -> MessagePort;

    #[wasm_bindgen(method, setter)]
    fn set_onmessage(port: &MessagePort, listener: &Function);

    #[wasm_bindgen(method, js_name = postMessage)]
    fn post_message(port: &MessagePort, message: u8);

    #[wasm_bindgen(method)]
    fn close(port: &MessagePort);
}
