//! This chapter's integration tests, in one binary.

#![allow(clippy::unwrap_used)]

mod registers;
mod stores;
mod transactions;
