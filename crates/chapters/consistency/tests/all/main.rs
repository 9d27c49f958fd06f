//! All stories of this chapter, in one program.

#![allow(clippy::unwrap_used)]

mod registers;
mod stores;
mod transactions;
