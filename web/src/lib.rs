//! The Lightcone page: pick a protocol, watch it run, and change what happens.
//!
//! Read `sandbox/mod.rs` first: it arranges the parts, which read and change the stores in `store` through `actions.rs`.
//! `player` presents runs and beats. `app.rs` and `embed` are routes that mount the sandbox. Runs are computed by
//! `lightcone_sim`, and laid out by `lightcone_diagram`.

#![deny(clippy::unwrap_used)]

pub mod actions;
pub mod address;
pub mod app;
pub mod chart;
pub mod commands;
pub mod diagram;
pub mod dom;
pub mod embed;
pub mod epoch;
pub mod failure;
pub mod find;
pub mod hooks;
pub mod icons;
pub mod import;
pub mod keep;
pub mod lab;
pub mod lazy;
pub mod link;
mod memory;
pub mod panels;
pub mod parts;
pub mod player;
pub mod pointing;
pub mod popped;
pub mod program;
pub mod rule;
pub mod sandbox;
pub mod site;
pub mod sketch;
pub mod store;
pub mod style;
pub mod top;
pub mod transport;
pub mod views;
mod warnings;
pub mod welcome;
pub mod words;

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
