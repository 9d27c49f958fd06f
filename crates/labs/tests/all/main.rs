//! All stories of this crate in one program: linking each by itself took longer than running them.

#![allow(clippy::unwrap_used)]

mod causality;
mod charts;
mod choices;
mod conditions;
mod controls;
mod course;
mod format;
mod glossary;
mod lessons;
mod missing;
mod network;
mod order;
mod outline;
mod scenes;
