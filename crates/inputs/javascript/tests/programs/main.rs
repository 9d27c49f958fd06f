#![allow(clippy::unwrap_used)]

mod applied;
mod changes;
mod classes;
mod hunted;
mod identity;
mod like_node;
mod limits;
mod stories;
mod tallies;
mod waiting;
mod warnings;

use lightcone_sim::protocol::program;
use lightcone_sim::{ProtocolEntry, Scenario};
use lightcone_story::{Played, open_with};

const ABD: &str = include_str!("../../programs/abd.js");
const ABD_AWAIT: &str = include_str!("../../programs/abd-await.js");
const BROADCAST: &str = include_str!("../../programs/broadcast.js");
const PAXOS: &str = include_str!("../../programs/paxos.js");
const START: &str = include_str!("../../programs/start.js");

fn entry() -> ProtocolEntry {
    lightcone_javascript::protocols()[0].entry
}

fn scenario(source: &str) -> Scenario {
    program::scenario(&entry(), source)
}

fn run(source: &str) -> Result<Played, String> {
    open_with(&entry(), scenario(source))
}

/// The reason why a program cannot start, or else its first violation.
fn complaint(source: &str) -> String {
    run(source).map_or_else(|why| why, |story| story.findings().first().copied().unwrap_or("").to_owned())
}
