//! The integration tests share one binary.

mod readable;
mod stories;
mod truthful;
