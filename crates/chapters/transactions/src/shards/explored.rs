//! State invariants, and a small system in which all schedules are searched.

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Milestone, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;

use super::{Params, Shards, State, Variant};
use crate::groups::{ONE_LOG, milestone};

const RUN_ONCE: &str = "run once";
const RUN: &str = "a shard runs a transaction";

impl Explored for Shards {
    const PROPERTIES: &'static [&'static str] = &[ONE_LOG, RUN_ONCE];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[RUN];

    fn milestones(&self, me: NodeId, local: &Local<Shards>) -> Vec<Milestone> {
        let log = (!me.is_client()).then(|| milestone(&self.groups, me, &local.stable.log));
        log.flatten().into_iter().collect_vec()
    }

    fn always(&self, world: &World<'_, Shards>) -> Result<(), Broken> {
        for (node, local) in &world.nodes {
            if let Some(State::Server(server)) = &local.state
                && let Some(call) = server.twice
            {
                let text =
                    format!("{node} has run a piece of {}'s transaction {} twice.", call.client, call.txn);
                return Err(Broken { property: RUN_ONCE, text });
            }
        }
        Ok(())
    }

    fn sometimes(&self, _: NodeId, local: &Local<Shards>) -> Vec<&'static str> {
        let has_run = matches!(&local.state, Some(State::Server(server)) if !server.ended.is_empty());
        has_run.then_some(RUN).into_iter().collect_vec()
    }
}

impl Modelled for Shards {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "servers: each is a shard", 2),
        ("clients", "clients that each move money from one shard to the other", 2),
        ("variant", "the rule that is left out: 0 none, 1 run-twice, 2 read-at-once", 0),
        ("timeouts", "timers that may fire, in all", 1),
        ("idle", "whether to deliver messages that change nothing; 0: they stay under way", 0),
    ];

    /// `read-at-once` is not listed: it needs a change of leader, so random runs test it instead.
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 1), ("duplicates", 1)], RUN_ONCE)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Shards>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let params = Params { variant, replicas: 1, ..Params::default() };
        let calls =
            (0..set("clients")).map(|_| vec!["txn r x, w x -1, r y, w y +1".to_owned()]).collect_vec();
        Ok(System { params, servers: set("nodes"), calls })
    }
}
