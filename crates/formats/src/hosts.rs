//! Node names in lines and logs.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::session::Session;

/// The names of a run's nodes: no two are the same.
///
/// Hosts of a recorded log are called as there. In a simulated run all that is said speaks of A, B, …, and so do its lines.
pub(crate) struct Hosts {
    nodes: Nodes,
    names: Vec<String>,
}

impl Hosts {
    /// With this between the words of a name.
    pub(crate) fn of(session: &dyn Session, between: &str) -> Hosts {
        let (scenario, nodes) = (session.scenario(), session.trace().nodes());
        let name = |node: NodeId| {
            let name = scenario.names.get(&node).filter(|_| is_recorded(scenario));
            let word = |name: &String| name.split_whitespace().collect::<Vec<_>>().join(between);
            name.map(word).filter(|name| !name.is_empty()).unwrap_or_else(|| node.to_string())
        };
        let wanted: Vec<String> = nodes.iter().map(name).collect();
        let mut counts: BTreeMap<&str, u32> = BTreeMap::new();
        wanted.iter().for_each(|name| *counts.entry(name).or_default() += 1);
        let mut taken = BTreeSet::new();
        let tell_apart = |(node, name): (NodeId, &String)| {
            if counts[name.as_str()] == 1 {
                return name.clone();
            }
            let mut longer = format!("{name}({node})");
            while counts.contains_key(longer.as_str()) || !taken.insert(longer.clone()) {
                longer.push('\'');
            }
            longer
        };
        let names = nodes.iter().zip(&wanted).map(tell_apart).collect();
        Hosts { nodes, names }
    }

    /// What a node is called.
    pub(crate) fn name(&self, node: NodeId) -> &str {
        self.nodes.index(node).and_then(|place| self.names.get(place)).map_or("", String::as_str)
    }

    /// All names, in the order of the nodes.
    pub(crate) fn names(&self) -> &[String] {
        &self.names
    }
}
