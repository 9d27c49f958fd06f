#![allow(clippy::unwrap_used)]

mod ben_or;
mod bully;
mod bully_textbook;
mod chain;
mod commit;
mod corfu;
mod fast;
mod generalized;
mod hostile;
mod multi;
mod paxos;
mod pbft;
mod pictures;
mod raft;
mod vote;
mod vr;
mod zab;

use lightcone_sim::{ProtocolEntry, Scenario};

fn entry(protocol: &str) -> ProtocolEntry {
    lightcone_consensus::protocols().into_iter().find(|line| line.entry.name == protocol).unwrap().entry
}

fn open(scenario: Scenario) -> Result<lightcone_story::Played, String> {
    lightcone_story::open_with(&entry(&scenario.protocol), scenario)
}
