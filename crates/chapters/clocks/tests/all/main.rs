#![allow(clippy::unwrap_used)]

mod bank;
mod chat;
mod clock_sync;
mod clocks;
mod itc;
mod mutex;
mod versions;
