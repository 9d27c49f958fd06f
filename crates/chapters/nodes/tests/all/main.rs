#![allow(clippy::unwrap_used)]

mod counter;
mod floodmin;
mod metrics;
mod network;
mod oral;
mod processes;
mod stream;
mod transfer;
