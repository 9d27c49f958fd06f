//! Tests of verdicts and reports on hand-written records, without processes or real time.

#![allow(clippy::unwrap_used)]

mod reports;
mod script;
mod verdicts;
