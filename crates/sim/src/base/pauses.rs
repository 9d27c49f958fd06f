//! Cooperative yielding for long computations.
//!
//! A web page has one thread. So long work, such as ordering a log of a million events, is `async` and yields after
//! each [`PORTION`], which lets the page respond, or cancel the work by dropping its future. Work that knows how far it
//! has come takes a [`Pause`]. [`at_once`] runs such work synchronously.

use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker};

/// The units of work (usually events) between two pauses.
pub const PORTION: usize = 1 << 12;

/// The work awaits this between its steps. The arguments are the number of parts that are done, and that of all parts.
pub type Pause<'a> = &'a dyn Fn(usize, usize) -> Pin<Box<dyn Future<Output = ()>>>;

pub const NO_PAUSE: Pause<'static> = &|_, _| Box::pin(none());

/// Pauses if `done`, the units of work so far, is a multiple of `PORTION`.
pub async fn after(done: usize, pause: &impl AsyncFn()) {
    if done.is_multiple_of(PORTION) {
        pause().await;
    }
}

pub async fn none() {}

pub fn at_once<T>(work: impl Future<Output = T>) -> T {
    let mut work = pin!(work);
    let mut context = Context::from_waker(Waker::noop());
    loop {
        if let Poll::Ready(done) = work.as_mut().poll(&mut context) {
            return done;
        }
    }
}
