//! The cache's invariant, and a small system in which all schedules are searched.

use lightcone_building_blocks::declare::numbered;
use lightcone_building_blocks::register::Op;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;

use super::describe::pair;
use super::servers::Slot;
use super::{Cache, Params, State, Variant};

/// The cache differs from the database only while a write of that key is under way.
const NO_STALE_VALUE: &str = "no stale value stays";
const FILLED: &str = "the cache holds a written value";

impl Explored for Cache {
    const PROPERTIES: &'static [&'static str] = &[NO_STALE_VALUE];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[FILLED];

    fn always(&self, world: &World<'_, Cache>) -> Result<(), Broken> {
        let Some((_, database)) = world.nodes.iter().find(|(node, _)| *node == self.database()) else {
            return Ok(());
        };
        let is_being_written = |key| {
            world.nodes.iter().any(|(_, local)| match &local.state {
                Some(State::Client(client)) => {
                    client.calls.values().any(|(op, _)| matches!(op, Op::Put(other, _) if other == key))
                }
                _ => false,
            })
        };
        // Check only the keys that have been written. Any other key can only be cached as nil, which is not stale.
        for (key, row) in &database.stable.rows {
            let owner = self.cache_of(key);
            let local = world.nodes.iter().find(|(node, _)| *node == owner);
            if let Some(State::Cache(cache)) = local.and_then(|(_, local)| local.state.as_ref())
                && let Some(Slot::Filled(value)) = cache.slots.get(key)
                && value.as_ref() != Some(row)
                && !is_being_written(key)
            {
                let cached = pair(key, value);
                let text = format!(
                    "{owner} holds {cached}, but the database has {key}={row}. No write is under way."
                );
                return Err(Broken { property: NO_STALE_VALUE, text });
            }
        }
        Ok(())
    }

    fn sometimes(&self, _: NodeId, local: &Local<Cache>) -> Vec<&'static str> {
        let Some(State::Cache(cache)) = &local.state else { return Vec::new() };
        cache
            .slots
            .values()
            .filter(|slot| matches!(slot, Slot::Filled(Some(_))))
            .map(|_| FILLED)
            .take(1)
            .collect()
    }
}

impl Modelled for Cache {
    const SETTINGS: &'static [Setting] = &[
        ("readers", "clients that read x once", 1),
        ("writers", "clients that write x once", 1),
        ("leases", "whether a reader needs a lease to fill the cache", 1),
        ("variant", "the clients' mistake: 0 none, 1 delete-first, 2 set-on-write", 0),
        ("timeouts", "timers that may fire, in all; 0: any number", 1),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] = &[
        (&[("leases", 0)], NO_STALE_VALUE),
        (&[("variant", 1)], NO_STALE_VALUE),
        (&[("variant", 2), ("writers", 2), ("readers", 0)], NO_STALE_VALUE),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Cache>, String> {
        let variant = numbered(
            "variants",
            set("variant"),
            &[Variant::Correct, Variant::DeleteFirst, Variant::SetOnWrite],
        )?;
        if set("readers").max(set("writers")) > 4 {
            return Err("there can be at most 4 readers and 4 writers".to_owned());
        }
        let readers = (0..set("readers")).map(|_| vec!["get x".to_owned()]);
        let writers = (1..=set("writers")).map(|value| vec![format!("put x {value}")]);
        let params = Params { variant, leases: set("leases") > 0, ..Params::default() };
        Ok(System { params, servers: 2, calls: readers.chain(writers).collect() })
    }
}
