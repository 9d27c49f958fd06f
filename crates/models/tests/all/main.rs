//! All stories of this crate in one program: linking each by itself took longer than running them.

#![allow(clippy::unwrap_used)]

mod agree;
mod counts;
mod extensions;
mod flp;
mod from_run;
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
