//! Node names for text output and exported logs.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::{NodeId, Nodes, Session};

/// Unique names for a run's nodes. Hosts of a recorded log keep their names. Simulated nodes are A, B, …, as in all
/// other text about the run.
pub(crate) struct Hosts {
    nodes: Nodes,
    names: Vec<String>,
}

impl Hosts {
    /// `between` replaces whitespace inside names.
    pub(crate) fn of(session: &dyn Session, between: &str) -> Hosts {
        let (scenario, nodes) = (session.scenario(), session.trace().nodes());
        let name = |node: NodeId| {
            let name = scenario.names.get(&node).filter(|_| scenario.features().has_host_names);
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

    pub(crate) fn name(&self, node: NodeId) -> &str {
        self.nodes.index(node).and_then(|index| self.names.get(index)).map_or("", String::as_str)
    }

    pub(crate) fn names(&self) -> &[String] {
        &self.names
    }
}
