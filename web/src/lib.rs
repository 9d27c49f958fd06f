//! The Lightcone page: pick a protocol, watch it run, and change what happens.
//!
//! [`store`] holds what the page knows, [`app`] puts the page together, and each folder beside them draws one part of
//! it. Nothing here simulates: a run comes from [`lightcone_sim`], a picture of it from [`lightcone_diagram`].

#![deny(clippy::unwrap_used)]

pub mod actions;
pub mod app;
pub mod chart;
pub mod commands;
mod compat;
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
pub mod lecture;
pub mod link;
mod memory;
pub mod panels;
pub mod parts;
pub mod pointing;
pub mod popped;
pub mod sketch;
pub mod store;
pub mod style;
pub mod top;
pub mod transport;
pub mod views;
mod warnings;
pub mod words;

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
