//! The Lightcone page: pick a protocol, watch it run, and change what happens.
//!
//! The modules are layers, and each uses only those before it: `base`, `state`, `render`, `sandbox`, `player`, `routes`.
//! Read `sandbox/mod.rs` first: it arranges the parts, which read and change the stores through `state/actions.rs`.
//! Runs are computed by `lightcone_sim`, and laid out by `lightcone_diagram`.
//!
//! This crate is internal to Lightcone: its names can change in any release.

#![deny(clippy::unwrap_used)]

pub mod base;
pub mod player;
pub mod render;
pub mod routes;
pub mod sandbox;
pub mod state;

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
