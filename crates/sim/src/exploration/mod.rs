//! The simulator's support for the explorer, which searches all schedules.

pub mod current;
pub mod explored;
mod monitors;
pub mod single_step;
