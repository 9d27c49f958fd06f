//! The reader's work: answers, their backup, and the way through the course.

pub mod backup;
pub mod draft;
pub(crate) mod drill;
pub(crate) mod mastery;
pub mod progress;
pub(crate) mod review;
pub mod round;
pub mod short;
pub mod standing;
pub mod way;
