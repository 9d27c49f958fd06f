//! Applies the node actions that the page offers, at random times. Any action added to the page is covered
//! automatically.

use lightcone_sim::scenario::offers;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

/// Adds two to six non-Byzantine actions. Uses its own generator, so that the caller's random sequence is unaffected.
pub fn add_entries(seed: u64, scenario: &mut Scenario) {
    let mut rng = SplitMix64::seed_from_u64(!seed);
    let mut below = |bound: u64| rng.random_range(0..bound.max(1));
    let nodes: Vec<NodeId> = scenario.node_set().iter().collect();
    for _ in 0..2 + below(5) {
        let node = nodes[below(nodes.len() as u64) as usize];
        let offered = offers(node).into_iter().flat_map(|offer| offer.choices);
        let mut offered: Vec<Action> =
            offered.map(|(_, action)| action).filter(|action| action.name() != "byzantine").collect();
        let action = offered.swap_remove(below(offered.len() as u64) as usize);
        scenario.push(Ns(below(scenario.until.0)), action);
    }
}
