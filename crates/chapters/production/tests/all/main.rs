#![allow(clippy::unwrap_used)]

mod closed_forms;
mod common;
mod description;
mod operations;
mod policies;
