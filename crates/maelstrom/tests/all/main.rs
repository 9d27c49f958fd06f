//! Runs of real processes. Tests end after a number of operations and wait for minutes, so they do not depend on speed.

#![cfg(unix)]
#![allow(clippy::unwrap_used)]

mod common;
mod faults;
mod mistakes;
mod options;
mod workloads;
