//! All stories of this crate in one program: linking each by itself took longer than running them.

#![allow(clippy::unwrap_used)]

mod common;
mod exports;
mod flows;
mod fuzz;
mod golden_links;
mod inputs;
mod lines;
mod links;
mod maelstrom;
mod page;
mod preview;
mod schemas;
mod spans;
