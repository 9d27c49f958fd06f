//! Monitors for the five properties of Figure 3: "Raft guarantees that each of these properties is true at all times."
//! Further monitors cover client sessions (§8) and the extensions.
//!
//! After each event, a monitor inspects the changes at one node. Logs are compared by digest, so the cost of a step
//! does not depend on their length. A monitor's state grows with logs and terms, not with events, and per-entry state
//! is kept in a `Stack`, which is cheap to clone. Each violation is reported once.

mod election_safety;
mod executed_once;
mod leader_append_only;
mod leader_completeness;
mod log_matching;
mod needless_term;
mod quorums_meet;
mod same_state;
mod split_vote;
mod stale_read;
mod state_machine_safety;

use lightcone_sim::NodeId;
use lightcone_sim::monitor::{Monitor, Seen};
use lightcone_sim::protocol::given::Flaw;

use super::Raft;
use super::state::{Role, Server, State};

pub(super) fn all(raft: &Raft) -> Vec<Box<dyn Monitor<Raft>>> {
    let mut monitors: Vec<Box<dyn Monitor<Raft>>> = vec![
        Box::<election_safety::ElectionSafety>::default(),
        Box::<leader_append_only::LeaderAppendOnly>::default(),
        Box::<log_matching::LogMatching>::default(),
        Box::<leader_completeness::LeaderCompleteness>::default(),
        Box::<state_machine_safety::StateMachineSafety>::default(),
        Box::<executed_once::ExecutedOnce>::default(),
    ];
    monitors.push(Box::new(quorums_meet::QuorumsMeet::new(raft.clone())));
    if raft.reads_locally() {
        monitors.push(Box::<stale_read::StaleRead>::default());
    }
    if raft.params.snapshot_after > 0 {
        monitors.push(Box::<same_state::SameState>::default());
    }
    if raft.params.pre_vote {
        monitors.push(Box::<needless_term::NeedlessTerm>::default());
    }
    monitors.extend(raft.flaws().map(Flaw::monitor));
    monitors
}

fn server<'a>(seen: &Seen<'a, Raft>) -> Option<&'a Server> {
    match seen.state {
        Some(State::Server(server)) => Some(server),
        Some(State::Client(_)) | None => None,
    }
}

fn leader<'a>(seen: &Seen<'a, Raft>) -> Option<&'a Server> {
    server(seen).filter(|server| matches!(server.role, Role::Leader { .. }))
}

#[derive(Clone, Debug)]
struct PerServer<T>(Vec<T>);

impl<T> Default for PerServer<T> {
    fn default() -> PerServer<T> {
        PerServer(Vec::new())
    }
}

impl<T: Default> PerServer<T> {
    /// Returns the value for `node`, creating it if needed. Values are indexed by node number, and client and server
    /// numbers overlap, so use separate instances for clients and servers.
    fn of(&mut self, node: NodeId) -> &mut T {
        let index = usize::from(node.number());
        if index >= self.0.len() {
            self.0.resize_with(index + 1, T::default);
        }
        &mut self.0[index]
    }
}
