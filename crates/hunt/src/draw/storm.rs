//! Generates a storm: several seconds of untargeted faults, back to back. Storms find bugs that targeted faults miss.

use lightcone_sim::protocol::promise::Hazard;
use lightcone_sim::scenario::{Reorder, Timing};
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::Mix;
use crate::dice::Dice;
use crate::script::Writer;

/// Adds late messages, partitions and restarts to a scenario, as far as the mix allows them.
pub(crate) fn storm(scenario: &mut Scenario, mix: &Mix, dice: &mut Dice) {
    let (hazards, nodes, end) = (mix.hazards, scenario.node_set(), dice.ms(2_000, 5_000));
    if hazards.has(Hazard::Delay) && scenario.network.timing == Timing::Asynchronous {
        let ppm = dice.between(5, 30) as u32 * 10_000;
        scenario.network.reorder = Some(Reorder { ppm, by: Ns::ms(dice.one_of([500, 2_000, 2_000])) });
    }
    let mut writer = Writer::new(scenario);
    let (mut at, has_clients) = (dice.ms(100, 1_200), dice.percent(50));
    while at < end && hazards.has(Hazard::Partition) {
        let (one, other): (Vec<NodeId>, Vec<NodeId>) =
            nodes.iter().filter(|node| has_clients || !node.is_client()).partition(|_| dice.percent(50));
        let until = at + dice.ms(50, 800);
        if !one.is_empty() && !other.is_empty() {
            writer
                .push(at, Action::Partition { groups: vec![one, other], until: Some(until), one_way: false });
        }
        at = until;
    }
    let may_restart =
        [Hazard::Crash, Hazard::Restart, Hazard::ManyCrashes].into_iter().all(|hazard| hazards.has(hazard));
    let (mut at, pause) = (dice.ms(20, 600), dice.one_of([0, 0, 200, 800]));
    let mut node = NodeId::server(0);
    while at < end && may_restart && pause > 0 {
        if dice.percent(40) {
            node = NodeId::server(dice.index_of(nodes.servers.into()) as u16);
        }
        writer.push(at, Action::Crash { node });
        at = at + dice.ms(1, 60);
        writer.push(at, Action::Recover { node });
        at = at + dice.ms(20, pause);
    }
}
