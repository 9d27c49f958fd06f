//! Metrics and charts of runs, for every protocol. Read `query.rs` first, and then `recorder.rs`. `docs/reference/measuring.md`
//! describes the syntax of queries and charts.
//!
//! - A [`Query`] names a quantity: a percentile, a rate, a share or a gauge, with optional filters.
//! - A [`Recorder`] computes a run without a trace, and answers several queries at once.
//! - A [`Chart`] specifies quantities and axes. Its [`Plan`] lists the runs that it needs, and a [`Job`] computes them
//!   in slices.
//!
//! Memory use depends on the number of windows and calls in flight, not on the length of a run.
//!
//! This crate is internal to Lightcone: its names can change in any release.

mod change;
mod chart;
mod gauges;
mod histogram;
mod job;
mod meters;
mod plan;
mod plotting;
mod query;
mod recorder;
mod stretch;
mod tally;
mod targets;
mod windows;

pub use change::{changed, fitted, get, merge, set};
pub use chart::{Chart, Kind, Sweep, Variant, numeric};
pub use histogram::{Example, Histogram};
pub use job::Job;
pub use lightcone_diagram::chart::{Cause, Plot};
pub use plan::Plan;
pub use query::{By, Keys, Part, Quantity, Query};
pub use recorder::{Readings, Recorder, Sample, Series};
pub use stretch::Stretch;
pub use windows::Windows;
