//! Fetches the course's labs, and watches the browser. Nothing here knows the reader's work.

pub(crate) mod appearance;
pub mod course;
pub(crate) mod grader;
pub mod viewport;
