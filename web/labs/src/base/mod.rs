//! Fetches the course's labs, and watches the browser. Nothing here knows the reader's work.

pub mod appearance;
pub mod course;
pub mod grader;
pub mod viewport;
