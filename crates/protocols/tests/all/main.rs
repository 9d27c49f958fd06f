//! Tests that span the protocols of all chapters, in one binary.

#![allow(clippy::unwrap_used)]

mod compare;
mod declared;
mod examples;
mod given;
mod hold_all;
mod hunted;
mod landmarks;
mod menu;
mod minorities;
mod monitors;
mod names;
mod reference;
mod rules;
mod slow_disk;
mod status;
mod transactions;
mod transport;
mod untimed;
mod values;
mod variants;
mod warnings;
