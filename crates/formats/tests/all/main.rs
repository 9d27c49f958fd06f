//! All integration tests share one binary, since linking them separately takes longer than running them.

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
