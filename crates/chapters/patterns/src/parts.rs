//! Small helpers for this chapter's scenarios, parameters and descriptions.

use std::fmt::Display;
use std::ops::RangeInclusive;

use lightcone_sim::exploration::explored::World;
use lightcone_sim::protocol::{MsgView, Status, Weight, call_words};
use lightcone_sim::scenario::{WeightedOp, WorkloadMode};
use lightcone_sim::{NodeId, Nodes, Ns, Protocol, Scenario};

pub const A: NodeId = NodeId::server(0);
pub const B: NodeId = NodeId::server(1);
pub const C: NodeId = NodeId::server(2);

pub const RESEND: Ns = Ns::ms(200);

/// A three-second scenario in which two clients call `ops`, with Poisson arrivals at `rate` per second.
pub fn scenario(protocol: &str, servers: u16, rate: u32, ops: &[&str]) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(protocol, servers) };
    scenario.workload.clients = 2;
    scenario.workload.start = Ns::ms(100);
    scenario.workload.mode = WorkloadMode::Poisson(rate);
    scenario.workload.ops = ops.iter().map(|&op| WeightedOp { op: op.to_owned(), weight: 1 }).collect();
    scenario
}

pub fn within(name: &str, value: u32, limits: RangeInclusive<u32>) -> Result<(), String> {
    if limits.contains(&value) {
        return Ok(());
    }
    Err(format!("{name} is {value}; it must be from {} to {}", limits.start(), limits.end()))
}

pub fn servers(nodes: Nodes, limits: RangeInclusive<u32>, roles: &str) -> Result<(), String> {
    let checked = within("the number of servers", nodes.servers.into(), limits);
    checked.map_err(|why| format!("{why}: {roles}"))
}

/// Validates durations for which 0 means disabled.
pub(crate) fn optional_waits(waits: &[(&str, Ns)]) -> Result<(), String> {
    let mut set = waits.iter().filter(|(_, wait)| *wait > Ns::ZERO);
    set.try_for_each(|wait| lightcone_building_blocks::waits::check(&[*wait]))
}

pub fn choice<T: Copy>(set: &dyn Fn(&str) -> u64, name: &str, choices: &[T]) -> Result<T, String> {
    let chosen = usize::try_from(set(name)).ok().and_then(|number| choices.get(number));
    chosen.copied().ok_or_else(|| format!("`{name}` must be from 0 to {}", choices.len() - 1))
}

pub fn calls(clients: &[&[&str]]) -> Vec<Vec<String>> {
    clients.iter().map(|calls| calls.iter().map(|&call| call.to_owned()).collect()).collect()
}

/// Returns the node's disk, or `None` if it is not in `world`. Monitors omit nodes to test whether a violation depends
/// on them.
pub(crate) fn disk_of<'a, P: Protocol>(world: &World<'a, P>, node: NodeId) -> Option<&'a P::Stable> {
    world.nodes.iter().find(|(other, _)| *other == node).map(|(_, local)| &local.stable)
}

pub fn message(kind: &'static str, label: impl ToString, sentence: impl ToString) -> MsgView {
    MsgView { kind, label: label.to_string(), sentence: sentence.to_string(), epoch: None, routine: false }
}

pub fn request<P: Protocol>(op: &impl Display) -> MsgView {
    message("Request", op, format!("The client asks: {}.", call_words::<P>(op)))
}

pub fn answer(text: &str) -> MsgView {
    message("Answer", text.split(':').next().unwrap_or(text), format!("The answer is “{text}”."))
}

pub fn role(role: &'static str, weight: Weight) -> Status {
    Status { role, weight, epoch: None }
}

pub fn counted(count: impl ToString, noun: &str) -> String {
    let count = count.to_string();
    format!("{count} {noun}{}", if count == "1" { "" } else { "s" })
}
