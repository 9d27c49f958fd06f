//! All integration tests of this crate in one binary, because linking them separately takes longer than running them.

#![allow(clippy::unwrap_used)]

mod agree;
mod counts;
mod extensions;
mod flp;
mod from_run;
mod given;
mod holds;
mod judged;
mod lies;
mod multi;
mod own;
mod quoted;
mod reductions;
mod shared_log;
mod stories;
mod threads;
