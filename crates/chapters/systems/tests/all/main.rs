#![allow(clippy::unwrap_used)]

mod cache;
mod calls;
mod failover;
mod index;
mod kafka;
mod late;
mod locks;
mod mesi;
mod queue;
mod tso;
mod windows;
