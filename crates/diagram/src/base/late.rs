//! Functions that only scenes need. With the feature `split` nothing refers to them until
//! [`load_scenes`](crate::load_scenes) does, so that the page can leave them out of its first view: with them, it exceeds its limit.

use std::sync::OnceLock;

/// A function that may not have been loaded.
pub(crate) struct LazyFn<F>(OnceLock<F>);

impl<F: Copy> LazyFn<F> {
    pub const fn new() -> LazyFn<F> {
        LazyFn(OnceLock::new())
    }

    pub fn load(&self, function: F) {
        self.0.get_or_init(|| function);
    }

    /// The function, if it has been loaded. In a program of one piece, it is always there.
    pub fn or_linked(&self, function: impl FnOnce() -> F) -> Option<F> {
        if cfg!(feature = "split") { self.0.get().copied() } else { Some(function()) }
    }
}
