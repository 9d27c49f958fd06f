//! Verdicts and reports of runs that are written down here, so that no process runs and no time passes.

#![allow(clippy::unwrap_used)]

mod reports;
mod script;
mod verdicts;
