#![allow(clippy::unwrap_used)]

mod registers;
mod stores;
mod transactions;
