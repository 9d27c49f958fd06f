//! Tests with real processes. Runs end after a fixed number of operations and have long timeouts, so they do not depend
//! on the machine's speed.

#![cfg(unix)]
#![allow(clippy::unwrap_used)]

mod common;
mod faults;
mod mistakes;
mod options;
mod workloads;
