//! Invariants, and a small configuration for exhaustive search: two messages among three servers.

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Explored, Milestone, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;

use super::{Params, Plumtree, Variant};
use crate::received::{self, ONCE, all_agree};

const PRUNED: &str = "a link becomes lazy";
const WAITED: &str = "a server waits for a message that was announced";

impl Explored for Plumtree {
    const PROPERTIES: &'static [&'static str] = &[ONCE];
    const SOMETIMES: &'static [&'static str] = &[PRUNED, WAITED];

    fn milestones(&self, me: NodeId, local: &Local<Plumtree>) -> Vec<Milestone> {
        received::milestones(me, local)
    }

    fn may_end(&self, world: &World<'_, Plumtree>) -> bool {
        all_agree(world)
    }

    fn sometimes(&self, _: NodeId, local: &Local<Plumtree>) -> Vec<&'static str> {
        let Some(server) = &local.state else { return Vec::new() };
        let found = [(PRUNED, !server.lazy.is_empty()), (WAITED, !server.missing.is_empty())];
        found.into_iter().filter(|(_, is_so)| *is_so).map(|(name, _)| name).collect_vec()
    }
}

impl Modelled for Plumtree {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "servers", 3),
        ("messages", "messages that a client begins at A", 2),
        ("variant", "the rule that is left out: 0 none, 1 no-prune, 2 no-announcements, 3 forget", 0),
        ("inside", "crashes between two effects of one step", 1),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 2)], "never stuck"), (&[("variant", 3), ("messages", 1)], ONCE)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Plumtree>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let calls = (1..=set("messages")).map(|number| format!("message {number}")).collect_vec();
        let params = Params { variant, ..Params::default() };
        Ok(System { params, servers: set("nodes"), calls: vec![calls] })
    }
}
