//! The invariant, and the small system for the explorer.

use lightcone_building_blocks::words::TextOr;
use lightcone_sim::Ns;
use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World};

use super::{Migration, Params, Phase, Strategy, Variant};
use crate::parts::{self, A, B, C, RESEND, disk_of};

const AGREE: &str = "stores agree";

impl Explored for Migration {
    const PROPERTIES: &'static [&'static str] = &[AGREE];
    const LOOKS_AT_ALL: bool = true;

    /// Both stores agree on every key that has no write in flight. An unwritten key may be missing from the new store
    /// until the copy ends. After a hard cut, the new store may be ahead.
    fn always(&self, world: &World<'_, Self>) -> Result<(), Broken> {
        let (Some(old), Some(new)) = (disk_of(world, A), disk_of(world, B)) else { return Ok(()) };
        let is_switched = disk_of(world, C).is_some_and(|disk| disk.phase == Phase::Switched);
        let writes = world
            .nodes
            .iter()
            .flat_map(|(_, local)| local.state.as_ref().map_or(&local.stable.queue, |state| &state.writes));
        for key in old.rows.keys().chain(new.rows.keys()) {
            let rows = [old, new].map(|disk| disk.rows.get(key));
            let differs = match (self.params.strategy, rows) {
                // A missing row is `None`, which sorts below every version.
                (Strategy::HardCut, [row, copy]) => {
                    is_switched && copy.map(|copy| copy.version) < row.map(|row| row.version)
                }
                (_, [Some(row), Some(copy)]) => copy.value != row.value,
                (_, [Some(row), None]) => is_switched || row.version > 0,
                (_, [None, _]) => true,
            };
            if differs && !writes.clone().any(|write| write.key == *key) {
                let [row, copy] = rows.map(|row| row.map(|row| row.value).text_or("missing"));
                let text = format!("{key} is {row} in the old store and {copy} in the new one.");
                return Err(Broken { property: AGREE, text });
            }
        }
        Ok(())
    }
}

impl Modelled for Migration {
    const SETTINGS: &'static [Setting] = &[
        ("strategy", "what happens to writes: 0 saga, 1 dual-write, 2 compare-and-set, 3 hard-cut", 0),
        ("wrapper", "1: all calls go through the wrapper", 0),
        ("opposite", "1: the second client writes to the new store first", 0),
        ("migrate", "1: the second client begins the copy, and does not write", 0),
        (
            "variant",
            "the rule that is left out: 0 none, 1 blind-copy, 2 queue-in-memory, 3 copy-while-open",
            0,
        ),
        ("timeouts", "timers that may fire, in all; 0: any number", 1),
    ];
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] = &[
        (&[("strategy", 1)], AGREE),
        (&[("strategy", 1), ("wrapper", 1), ("drops", 1)], AGREE),
        (&[("variant", 1), ("migrate", 1)], AGREE),
        (&[("variant", 2), ("crashes", 1)], AGREE),
        (&[("variant", 3), ("strategy", 3), ("migrate", 1)], AGREE),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Self>, String> {
        let strategies = [Strategy::Saga, Strategy::DualWrite, Strategy::CompareAndSet, Strategy::HardCut];
        let strategy = parts::choice(set, "strategy", &strategies)?;
        // A dual write that gives up early would hide the race between two writers.
        let waits_for_ever = strategy == Strategy::DualWrite && set("drops") == 0;
        let params = Params {
            strategy,
            wrapper: set("wrapper") > 0,
            opposite: set("opposite") > 0,
            rows: 1,
            patience: if waits_for_ever { Ns::ZERO } else { RESEND },
            timeout: Ns::ZERO,
            variant: parts::choice(set, "variant", &Variant::ALL)?,
            ..Params::default()
        };
        let second = if set("migrate") > 0 { "migrate" } else { "put k1 2" };
        Ok(System { params, servers: 3, calls: parts::calls(&[&["put k1 1"], &[second]]) })
    }
}
