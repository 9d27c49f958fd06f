//! The integration tests share one binary, because linking them separately takes longer than running them.

#![allow(clippy::unwrap_used)]

mod broken_variants;
mod builds;
mod byzantine;
mod call_words;
mod causality;
mod chance;
mod clocks;
mod connections;
mod everything;
mod imports;
mod layers;
mod leases;
mod load;
mod manifests;
mod manual;
mod measured;
mod network;
mod order;
mod planted_engines;
mod protocol_page;
mod random_faults;
mod reuse;
mod thousand_nodes;
mod time_travel;
mod transport;
mod versions;
