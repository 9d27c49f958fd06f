//! A small HTTP server for the page, used by `lightcone serve` and xtask. It serves a folder or files embedded in the
//! binary, on 127.0.0.1 only. Start with `site.rs`, which maps requests to files.
//!
//! This crate is internal to Lightcone: its names can change in any release.

mod failure;
mod files;
mod response;
#[cfg(test)]
#[path = "../../xtask/src/scratch.rs"]
mod scratch;
mod serve;
mod site;

pub use failure::Failure;
pub use files::{Files, PackedFile, copy_of, list, unpacked};
pub use serve::Server;
pub use site::{Answer, Prefix, Site};
