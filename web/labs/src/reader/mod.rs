//! The reader's work: answers, their backup, and the way through the course.

pub mod backup;
pub mod draft;
pub mod drill;
pub mod mastery;
pub mod progress;
pub mod review;
pub mod round;
pub mod short;
pub mod standing;
pub mod way;
