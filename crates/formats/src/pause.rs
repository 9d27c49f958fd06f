//! Lets long work share its thread. The page passes a [`Pause`] that shows the progress and lets the browser handle input,
//! and cancels the work by dropping its future. Other callers pass [`NO_PAUSE`], and the future is ready at its first poll.

use std::pin::Pin;

/// The work awaits this between its steps. The arguments are the number of parts that are done, and that of all parts.
pub type Pause<'a> = &'a dyn Fn(usize, usize) -> Pin<Box<dyn Future<Output = ()>>>;

pub const NO_PAUSE: Pause<'static> = &|_, _| Box::pin(async {});
