//! All integration tests of this crate in one binary, because linking them separately takes longer than running them.

#![allow(clippy::unwrap_used)]

mod reduced;
mod small;
mod store;
