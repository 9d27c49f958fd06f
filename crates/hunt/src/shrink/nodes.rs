//! Removes servers and clients from a scenario.

use lightcone_sim::trace::Trace;
use lightcone_sim::{Action, NodeId, Scenario};

/// The maximum number of sets that `server_sets` returns: enough for all pairs among seven servers.
const MAX_SETS: usize = 21;

/// Returns sets of `count` servers, each in ascending order. Sets of the highest-numbered servers come first.
pub(super) fn server_sets(servers: u16, count: u16) -> Vec<Vec<NodeId>> {
    let mut sets: Vec<Vec<NodeId>> = vec![Vec::new()];
    for missing in (0..count).rev() {
        let longer = sets.iter().flat_map(|set| {
            let lowest = set.first().map_or(servers, |node| node.number());
            (missing..lowest).rev().map(move |number| [&[NodeId::server(number)], &set[..]].concat())
        });
        sets = longer.take(MAX_SETS).collect();
    }
    sets
}

/// Returns sets of servers to try removing. `sizes` lists the allowed numbers of servers. First come the sets that
/// leave the smallest allowed number, then those that leave the largest allowed number below `servers`.
pub(crate) fn spare_servers(servers: u16, sizes: &[u16]) -> Vec<Vec<NodeId>> {
    let smaller = sizes.iter().filter(|&&size| size < servers);
    let mut targets: Vec<_> = smaller.clone().min().into_iter().chain(smaller.max()).collect();
    targets.dedup();
    targets.into_iter().flat_map(|size| server_sets(servers, servers - size)).collect()
}

pub(crate) fn idle_clients(trace: &Trace) -> Vec<NodeId> {
    trace
        .lanes()
        .filter(|(node, lane)| node.is_client() && lane.ops.is_empty())
        .map(|(node, _)| node)
        .collect()
}

/// Gives a node its id after the removal of `gone`: the others keep their order. Returns whether the node stays.
pub(crate) fn rename(node: &mut NodeId, gone: &[NodeId]) -> bool {
    let stays = !gone.contains(node);
    let lower = gone.iter().filter(|it| it.is_client() == node.is_client() && it.number() < node.number());
    let number = node.number() - lower.count() as u16;
    *node = if node.is_client() { NodeId::client(number) } else { NodeId::server(number) };
    stays
}

/// Removes nodes, and the entries that name them. Returns `None` if the scenario lacks one of them.
pub(crate) fn remove(scenario: &mut Scenario, gone: &[NodeId]) -> Option<()> {
    let all = scenario.node_set();
    for &node in gone {
        all.index(node)?;
        let count = if node.is_client() { &mut scenario.workload.clients } else { &mut scenario.nodes };
        *count = count.checked_sub(1)?;
        scenario.names.clear();
    }

    let rename = |node: &mut NodeId| rename(node, gone);
    scenario.script.retain_mut(|entry| match &mut entry.action {
        Action::Partition { groups, .. } => {
            groups.iter_mut().for_each(|group| group.retain_mut(rename));
            groups.iter().all(|group| !group.is_empty())
        }
        Action::Cut { from, to, .. } => rename(from) && rename(to),
        Action::Op { client, node, .. } => {
            node.take_if(|node| !rename(node));
            rename(client)
        }
        Action::Byzantine { node, to, .. } => rename(node) && to.as_mut().is_none_or(rename),
        action => super::aim::node_of(action).is_none_or(rename),
    });
    scenario.network.links.retain_mut(|link| rename(&mut link.from) && rename(&mut link.to));
    for mut node in all.iter() {
        if let Some(clock) = scenario.clocks.remove(&node).filter(|_| rename(&mut node)) {
            scenario.clocks.insert(node, clock);
        }
    }
    Some(())
}
