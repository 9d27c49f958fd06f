//! Raft tests: scripted scenarios, and random hunts that catch each broken variant.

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
