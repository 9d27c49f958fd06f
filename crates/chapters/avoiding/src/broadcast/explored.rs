//! State invariants, and a small system in which a server may crash between two messages.

use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Explored, Milestone, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;

use super::{Broadcast, Params};
use crate::received::{self, ONCE, all_agree};

const HEARD: &str = "a server hears from another one";

impl Explored for Broadcast {
    const PROPERTIES: &'static [&'static str] = &[ONCE];
    const SOMETIMES: &'static [&'static str] = &[HEARD];

    fn milestones(&self, me: NodeId, local: &Local<Broadcast>) -> Vec<Milestone> {
        received::milestones(me, local)
    }

    fn may_end(&self, world: &World<'_, Broadcast>) -> bool {
        all_agree(world)
    }

    fn sometimes(&self, _: NodeId, local: &Local<Broadcast>) -> Vec<&'static str> {
        let has_heard = local.stable.messages.values().any(|arrival| arrival.hops > 0);
        if has_heard { vec![HEARD] } else { Vec::new() }
    }
}

impl Modelled for Broadcast {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "servers", 3),
        ("relay", "whether each server passes on what it hears for the first time", 1),
        ("inside", "crashes between two effects of one step", 1),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("relay", 0)], "never stuck")];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Broadcast>, String> {
        let params = Params { relay: set("relay") > 0 };
        Ok(System { params, servers: set("nodes"), calls: vec![vec!["hello".to_owned()]] })
    }
}
