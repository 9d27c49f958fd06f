//! The failure detector's invariant, and a small configuration for exhaustive search.
//!
//! SWIM detects every crash, but avoids false positives only if messages arrive in time. The search is therefore
//! synchronous by default.

use lightcone_building_blocks::declare::numbered;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;

use super::members::Health;
use super::{Params, Swim, Variant};

/// A member declared dead is down, or has rejoined since.
const ACCURACY: &str = "no living member is declared dead";
const NOTICED: &str = "a member is declared dead";

impl Explored for Swim {
    const PROPERTIES: &'static [&'static str] = &[ACCURACY];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[NOTICED];

    fn always(&self, world: &World<'_, Swim>) -> Result<(), Broken> {
        let up = world.nodes.iter().filter_map(|(node, local)| Some((*node, local.state.as_ref()?)));
        for (node, member) in up.clone() {
            let life = member.members.of(node).life;
            let is_buried = |(_, other): &(NodeId, &super::Member)| {
                let known = other.members.of(node);
                known.health == Health::Dead && known.life >= life
            };
            if let Some((by, _)) = up.clone().find(is_buried) {
                let text = format!("{node} is up, but {by} lists it as dead.");
                return Err(Broken { property: ACCURACY, text });
            }
        }
        Ok(())
    }

    fn sometimes(&self, me: NodeId, local: &Local<Swim>) -> Vec<&'static str> {
        let knows =
            local.state.as_ref().is_some_and(|member| !member.members.with(Health::Dead, me).is_empty());
        if knows { vec![NOTICED] } else { Vec::new() }
    }
}

impl Modelled for Swim {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "members", 3),
        ("variant", "the rule that is left out: 0 none, 1 same-incarnation, 2 same-life", 0),
        ("suspicion", "0: a member that does not answer is dead at once", 1),
        ("synchronous", "0: messages may also arrive too late", 1),
        ("crashes", "crashes that keep the disk", 1),
        ("timeouts", "timers that may fire, in all", 4),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 2)], ACCURACY), (&[("synchronous", 0), ("suspicion", 0)], ACCURACY)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Swim>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let usual = Params::default();
        let suspicion = if set("suspicion") == 0 { lightcone_sim::Ns::ZERO } else { usual.suspicion };
        let params = Params { variant, suspicion, helpers: 1, ..usual };
        Ok(System { params, servers: set("nodes"), calls: Vec::new() })
    }
}
