//! The election invariant (§III, Assertion 1), and a small model for the explorer.
//!
//! The protocol assumes that every message arrives in time (Assumption 8), so the model is synchronous. If messages may
//! take longer than T (`synchronous=0`), the explorer finds two coordinators (Theorem 2).

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::sorted::Set;

use super::{Bully, Params, Standing, StateVector, Variant, names};

/// Assertion 1(a): all live nodes that have a coordinator have the same one.
pub(super) const ONE_COORDINATOR: &str = "one coordinator";
/// Assertion 1(b): all live nodes with status `Normal` have the same task.
const ONE_TASK: &str = "one task";

/// A coordinator has assigned a task to another node, or is the only node.
const ELECTED: &str = "a coordinator is elected";

impl Explored for Bully {
    const PROPERTIES: &'static [&'static str] = &[ONE_COORDINATOR, ONE_TASK];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[ELECTED];

    fn always(&self, world: &World<'_, Bully>) -> Result<(), Broken> {
        Self::PROPERTIES.iter().try_for_each(|property| self.holds(property, world))
    }

    fn holds(&self, property: &str, world: &World<'_, Bully>) -> Result<(), Broken> {
        let Some(&property) = Self::PROPERTIES.iter().find(|other| **other == property) else {
            return Ok(());
        };
        let servers = world.nodes.iter().filter(|(node, local)| !node.is_client() && local.state.is_some());
        let mut up = servers.map(|(node, local)| (*node, &local.stable)).collect_vec();
        let live = up.iter().map(|(node, _)| *node).collect_vec();
        up.retain(|(_, vector)| self.algorithm.must_agree(vector, &live));

        let mut pairs =
            up.iter().enumerate().flat_map(|(index, one)| up[..index].iter().map(move |other| (other, one)));
        let text = pairs.find_map(|(one, other)| difference(property, *one, *other));
        text.map_or(Ok(()), |text| Err(Broken { property, text }))
    }

    fn sometimes(&self, me: NodeId, local: &Local<Bully>) -> Vec<&'static str> {
        let vector = &local.stable;
        let leads = vector.standing == Standing::Normal && vector.coordinator == Some(me);
        if leads && (self.servers == 1 || self.algorithm.has_followers(vector)) {
            vec![ELECTED]
        } else {
            Vec::new()
        }
    }

    fn looks_alike(&self, one: &Local<Bully>, other: &Local<Bully>) -> bool {
        one.state.is_some() == other.state.is_some() && one.stable == other.stable
    }
}

impl Modelled for Bully {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "nodes", 3),
        ("variant", "the rule that is left out: 0 none, 1 follow-anybody, 2 no-halt", 0),
        ("synchronous", "0: messages may also arrive too late, which the protocol does not allow for", 1),
    ];

    /// The broken variants need a crash, so that two elections overlap.
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] = &[
        (&[("variant", 1), ("crashes", 1)], ONE_COORDINATOR),
        (&[("variant", 2), ("crashes", 1)], ONE_COORDINATOR),
        (&[("synchronous", 0), ("timeouts", 4)], ONE_COORDINATOR),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Bully>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let params = Params { variant, ..Params::default() };
        Ok(System { params, servers: set("nodes"), calls: Vec::new() })
    }
}

/// Returns the coordinator or task that nodes must agree on for `property`, or `None` if the node has none yet.
fn common(property: &str, vector: &StateVector) -> Option<Set<NodeId>> {
    match property {
        ONE_COORDINATOR => vector.follows().map(|coordinator| Set::from([coordinator])),
        _ => (vector.standing == Standing::Normal).then(|| vector.task.clone()),
    }
}

fn difference(
    property: &str,
    (one, its): (NodeId, &StateVector),
    (other, theirs): (NodeId, &StateVector),
) -> Option<String> {
    let (its, theirs) = (common(property, its)?, common(property, theirs)?);
    if its == theirs {
        return None;
    }
    if property == ONE_TASK {
        return Some(format!("{one} and {other} work on different tasks."));
    }
    Some(match (its.contains(&one), theirs.contains(&other)) {
        (true, true) => format!("Both {one} and {other} coordinate."),
        (true, false) => format!("{one} coordinates, but {other} follows {}.", names(&theirs)),
        (false, true) => format!("{other} coordinates, but {one} follows {}.", names(&its)),
        (false, false) => format!("{one} follows {}, but {other} follows {}.", names(&its), names(&theirs)),
    })
}
