//! Cargo compiles a library again, and all that uses it, when a command needs other features of it. This crate's manifest asks for
//! the features that only tests or Yew would add, so that `cargo test` and `cargo lightcone` share one build. The pattern is known
//! as a workspace hack.
//!
//! Nothing depends on this crate, so a build with `-p` is unaffected. `tests/tests/all/builds.rs` names any missing feature.
