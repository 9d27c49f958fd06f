//! Raft tests: given this scenario, this happens. And in thousands of random ones: nothing bad ever happens,
//! except where a rule was left out.

mod clients;
mod elections;
mod examples;
mod extensions;
mod membership;
mod prevote;
mod published;
mod random;
mod reads;
mod replication;
mod scripted;
mod snapshots;
mod stage;
mod tables;
mod transfer;
mod variants;
