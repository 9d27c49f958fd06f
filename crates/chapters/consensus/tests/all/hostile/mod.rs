//! Consensus under hostile schedules: answers that arrive several leaders late, and restarts at the worst moment.

mod chain;
mod corfu;
mod multi;
mod pbft;
mod raft;

use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_story::script::{Script, answers};
use lightcone_story::{A, B, C, Played};

const D: NodeId = NodeId::server(3);
const E: NodeId = NodeId::server(4);
const C1: NodeId = NodeId::client(0);
const C2: NodeId = NodeId::client(1);
const C3: NodeId = NodeId::client(2);

fn script(protocol: &str, servers: u16) -> Script {
    Script::new(crate::entry(protocol), servers)
}
