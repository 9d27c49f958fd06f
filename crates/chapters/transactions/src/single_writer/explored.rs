//! State invariants, and a small system in which all schedules are searched.

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_building_blocks::digest::digest;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Milestone, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;

use super::{Database, Params, STORAGE, SingleWriter, State, Variant};
use crate::shards::items;

/// The storage and all clients agree on which transaction is the n-th.
const ONE_HISTORY: &str = "one history";
const RUN_ONCE: &str = "run once";
/// No reader goes back to an older database.
const FORWARD: &str = "readers go forward";

const STORED: &str = "a transaction is stored";
const REPLACED: &str = "another server takes over";

/// A violation lists the items of a database that has at most this many.
const NAMED_ITEMS: usize = 3;

fn database(me: NodeId, local: &Local<SingleWriter>) -> Option<&Database> {
    match &local.state {
        Some(State::Client(client)) => client.database.as_ref(),
        _ => (me == STORAGE).then_some(&local.stable.database),
    }
}

impl Explored for SingleWriter {
    const PROPERTIES: &'static [&'static str] = &[ONE_HISTORY, RUN_ONCE, FORWARD];
    const LOOKS_BETWEEN: bool = true;
    const SOMETIMES: &'static [&'static str] = &[STORED, REPLACED];

    fn milestones(&self, me: NodeId, local: &Local<SingleWriter>) -> Vec<Milestone> {
        let Some(Database { t, last: Some(id), items: all, .. }) = database(me, local) else {
            return Vec::new();
        };
        let t = *t;
        let id = *id;
        let client = id.client;
        let (held, made) = if (1..=NAMED_ITEMS).contains(&all.len()) {
            let values = items(all);
            (
                format!("{me} has {values} as version t={t} ({client}'s call)"),
                format!("{client}'s call makes version t={t} ({values}) at {me}"),
            )
        } else {
            (
                format!("{me} has version t={t} from {client}'s call"),
                format!("{client}'s call makes version t={t} at {me}"),
            )
        };

        let milestone = |property, about, is, text| Milestone { property, about, is, text };
        let (t, id) = (u64::from(t), digest(id));
        vec![milestone(ONE_HISTORY, t, id, held), milestone(RUN_ONCE, id, t, made)]
    }

    fn between(
        &self,
        before: &World<'_, SingleWriter>,
        after: &World<'_, SingleWriter>,
    ) -> Result<(), Broken> {
        for ((node, before), (_, after)) in before.nodes.iter().zip(&after.nodes) {
            let (Some(State::Client(_)), Some(State::Client(_))) = (&before.state, &after.state) else {
                continue;
            };
            let (Some(old), Some(new)) = (database(*node, before), database(*node, after)) else { continue };
            if new.t < old.t {
                let text = format!("{node} has read from {old}, and goes back to {new}.");
                return Err(Broken { property: FORWARD, text });
            }
        }
        Ok(())
    }

    fn sometimes(&self, me: NodeId, local: &Local<SingleWriter>) -> Vec<&'static str> {
        let record = (me == STORAGE).then_some(&local.stable);
        let stored = record.filter(|record| record.database.t > 0).map(|_| STORED);
        let replaced = record.filter(|record| record.epoch > 1).map(|_| REPLACED);
        stored.into_iter().chain(replaced).collect_vec()
    }

    fn looks_alike(&self, one: &Local<SingleWriter>, other: &Local<SingleWriter>) -> bool {
        let shown = |local: &Local<SingleWriter>| match &local.state {
            Some(State::Client(client)) => client.database.as_ref().map(|database| database.t),
            _ => None,
        };
        shown(one) == shown(other)
    }
}

impl Modelled for SingleWriter {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "the storage, and servers that can write", 3),
        ("clients", "clients that each write once", 1),
        (
            "variant",
            "the rule that is left out: 0 none, 1 no-compare, 2 answer-early, 3 run-twice, 4 any-snapshot",
            0,
        ),
        ("timeouts", "timers that may fire, in all", 2),
        ("idle", "whether to deliver messages that change nothing; 0: they stay under way", 0),
    ];

    /// The other variants are tested by random runs.
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 3), ("duplicates", 1)], RUN_ONCE), (&[("variant", 4)], FORWARD)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<SingleWriter>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let params = Params { variant, missed: 1, ..Params::default() };
        let calls = (0..set("clients")).map(|_| vec!["txn r x, w x +1".to_owned()]).collect_vec();
        Ok(System { params, servers: set("nodes"), calls })
    }
}
