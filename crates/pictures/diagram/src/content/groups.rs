//! Groups nodes by name or location: `web-1` and `web-2` form `web`. A group can share one lane.

use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Scenario};

use crate::content::names::name_of;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// The common prefix of the nodes' names, or the name of their location.
    pub name: String,
    /// At least two, in node order.
    pub nodes: Vec<NodeId>,
}

/// Groups the nodes by similar names, and by network location.
pub fn groups(scenario: &Scenario) -> Vec<Group> {
    let mut groups = named_alike(scenario);
    for place in scenario.network.places.iter().filter(|place| place.nodes.len() > 1) {
        let nodes: Vec<NodeId> =
            scenario.node_set().iter().filter(|node| place.nodes.contains(node)).collect();
        if !groups.iter().any(|group| group.nodes == nodes) {
            groups.push(Group { name: place.name.clone(), nodes });
        }
    }
    groups
}

/// Groups nodes by name prefix, which is how sharded protocols mark their shards. Unnamed clients also form a group.
pub(crate) fn named_alike(scenario: &Scenario) -> Vec<Group> {
    let all: Vec<(NodeId, Vec<&str>)> = scenario
        .node_set()
        .iter()
        .map(|node| match scenario.names.get(&node) {
            Some(name) => (node, stems(name)),
            None if node.is_client() => (node, vec!["clients"]),
            None => (node, Vec::new()),
        })
        .collect();
    let mut counts: Map<&str, usize> = Map::new();
    for stem in all.iter().flat_map(|(_, stems)| stems) {
        *counts.or_default(*stem) += 1;
    }
    let mut groups: Vec<Group> = Vec::new();
    for (node, stems) in &all {
        let Some(name) = stems.iter().find(|stem| counts.get(*stem).is_some_and(|&count| count > 1)) else {
            continue;
        };
        match groups.iter_mut().find(|group| group.name == **name) {
            Some(group) => group.nodes.push(*node),
            None => groups.push(Group { name: (*name).to_owned(), nodes: vec![*node] }),
        }
    }
    groups.retain(|group| group.nodes.len() > 1);
    groups
}

pub(crate) fn name_of_group(scenario: &Scenario, nodes: &[NodeId]) -> String {
    let group =
        groups(scenario).into_iter().find(|group| nodes.iter().all(|node| group.nodes.contains(node)));
    let first = nodes.first().map(|&node| name_of(scenario, node));
    group.map_or_else(|| format!("{} …", first.unwrap_or_default()), |group| group.name)
}

/// The prefixes by which a name can be grouped, longest first: up to its trailing number, and up to each separator.
fn stems(name: &str) -> Vec<&str> {
    let is_separator = |c: char| !c.is_alphanumeric();
    let numberless = name.trim_end_matches(|c: char| c.is_ascii_digit());
    let ends = name.char_indices().rev().filter(|&(_, c)| is_separator(c)).map(|(end, _)| end);
    let ends = Some(numberless.len()).filter(|&end| end < name.len()).into_iter().chain(ends);
    let mut stems: Vec<&str> = ends.map(|end| name[..end].trim_end_matches(is_separator)).collect();
    stems.retain(|stem| !stem.is_empty());
    stems.dedup();
    stems
}
