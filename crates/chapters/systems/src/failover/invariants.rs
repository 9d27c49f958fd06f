//! Failover's invariants, and a small system to explore.

use ecow::EcoString;
use lightcone_building_blocks::declare::numbered;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_consistency::backup::log::Version;
use lightcone_consistency::backup::monitors::AcknowledgedWrites;
use lightcone_sim::exploration::explored::{self, Broken, Explored, Modelled, Setting, System, World};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Ns};

use super::{Failover, Params, State, Variant};

/// The latest primary has every write that any earlier primary acknowledged.
const NOTHING_LOST: &str = "no acknowledged write is lost";
/// A client reads nothing older than its own acknowledged write.
pub(super) const OWN_WRITES: &str = "read your writes";

pub(super) fn monitors() -> Vec<Box<dyn Monitor<Failover>>> {
    let mut monitors = explored::monitors::<Failover>();
    monitors.retain(|monitor| monitor.name() != NOTHING_LOST);
    monitors.insert(0, Box::<NoLostWrite>::default());
    monitors
}

/// Checks [`NOTHING_LOST`] in a run. Unlike a state, it remembers the acknowledgements of a client that has crashed.
#[derive(Clone, Debug, Default)]
struct NoLostWrite {
    writes: AcknowledgedWrites,
    /// Each client's acknowledged writes at its last event.
    checked: Map<NodeId, TreeMap<Version, (EcoString, EcoString)>>,
}

impl Monitor<Failover> for NoLostWrite {
    fn name(&self) -> &'static str {
        NOTHING_LOST
    }

    fn observe(&mut self, seen: Seen<'_, Failover>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if let Some(State::Client(client)) = seen.state {
            let checked = self.checked.insert(node, client.acknowledged.clone()).unwrap_or_default();
            for (version, (key, value)) in client.acknowledged.news(&checked) {
                self.writes.on_acknowledged(*version, format!("{key}={value}"), seen.event, report);
            }
        } else if !node.is_client() {
            self.writes.on_log(node, &seen.stable.log, report);
        }
    }
}

impl Explored for Failover {
    const PROPERTIES: &'static [&'static str] = &[NOTHING_LOST, OWN_WRITES];
    const LOOKS_AT_ALL: bool = true;

    fn always(&self, world: &World<'_, Failover>) -> Result<(), Broken> {
        Self::PROPERTIES.iter().try_for_each(|property| self.holds(property, world))
    }

    fn holds(&self, property: &str, world: &World<'_, Failover>) -> Result<(), Broken> {
        let logs = world.nodes.iter().map(|(node, local)| (*node, &local.stable.log));
        let latest =
            logs.filter(|(node, log)| self.primary_of(log.epoch) == *node).max_by_key(|(_, log)| log.epoch);
        for (node, local) in &world.nodes {
            let Some(State::Client(client)) = &local.state else { continue };
            if property == OWN_WRITES {
                if let Some((key, value)) = &client.missed {
                    let text = format!("{node}'s read misses its own write {key}={value}.");
                    return Err(Broken { property: OWN_WRITES, text });
                }
            } else if let Some((primary, log)) = latest {
                let mut earlier = client.acknowledged.iter().take_while(|((epoch, _), _)| *epoch < log.epoch);
                if let Some((_, (key, value))) = earlier.find(|(version, _)| !log.has(**version)) {
                    let text =
                        format!("{primary} has taken over without {key}={value}, which was acknowledged.");
                    return Err(Broken { property: NOTHING_LOST, text });
                }
            }
        }
        Ok(())
    }
}

impl Modelled for Failover {
    const SETTINGS: &'static [Setting] = &[
        ("wait_for", "how many of the two replicas must confirm a write", 1),
        ("wait_max", "1: the primary may stop waiting for them", 0),
        ("variant", "the rule that is left out: 0 none, 1 promote-any, 2 no-fencing", 0),
        ("timeouts", "timers that may fire, in all; 0: any number", 2),
    ];
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] = &[
        (&[("wait_for", 0)], NOTHING_LOST),
        (&[("wait_max", 1), ("timeouts", 3)], NOTHING_LOST),
        (&[("variant", 1)], NOTHING_LOST),
        (&[("variant", 2)], NOTHING_LOST),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Failover>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let wait_for @ 0..=2 = set("wait_for") else { return Err("`wait_for` must be 0, 1 or 2".to_owned()) };
        let wait_max = Ns::ms(set("wait_max").min(1) * 200);
        let params = Params { variant, wait_for: wait_for as u16, wait_max, ..Params::default() };
        Ok(System { params, servers: 3, calls: vec![vec!["put x 1".to_owned()]] })
    }
}
