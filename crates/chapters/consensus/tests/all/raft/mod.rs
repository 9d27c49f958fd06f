//! Raft tests: given this scenario, this happens. And a hunt finds what each rule is for.

mod clients;
mod elections;
mod examples;
mod membership;
mod prevote;
mod published;
mod reads;
mod replication;
mod script;
mod scripted;
mod snapshots;
mod stage;
mod tables;
mod transfer;
mod variants;
