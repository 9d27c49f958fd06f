//! The integration tests share one binary.

mod board;
mod lecture;
mod readable;
mod stories;
mod truthful;
