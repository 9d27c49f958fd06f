#![allow(clippy::unwrap_used)]

mod broadcast;
mod calm;
mod crdt;
mod epidemic;
mod gossip;
mod pictures;
mod push_sum;
mod ramp;
mod swim;
