//! The invariants of coherent caches, and a small system to explore.

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World};

use super::{Mesi, Mode, Params, State, Variant, words};

/// A line that is modified or exclusive in one cache is invalid in all others.
const SINGLE_WRITER: &str = "single writer";
const COPIES_AGREE: &str = "copies agree";
/// An increment overwrites only the value that it loaded, never one stored by another core in between.
const NO_LOST_UPDATE: &str = "no lost update";

impl Explored for Mesi {
    const PROPERTIES: &'static [&'static str] = &[SINGLE_WRITER, COPIES_AGREE, NO_LOST_UPDATE];
    const LOOKS_AT_ALL: bool = true;

    fn always(&self, world: &World<'_, Mesi>) -> Result<(), Broken> {
        Self::PROPERTIES.iter().try_for_each(|property| self.holds(property, world))
    }

    fn holds(&self, property: &str, world: &World<'_, Mesi>) -> Result<(), Broken> {
        let mut cores = world.nodes.iter().filter_map(|(node, local)| match &local.state {
            Some(State::Core(core)) => Some((*node, core)),
            _ => None,
        });
        if property == NO_LOST_UPDATE {
            let lost = cores.find_map(|(node, core)| Some((node, core.overwritten?)));
            return lost.map_or(Ok(()), |(node, (address, value))| {
                let text = format!("{node}'s increment overwrites {address}={value}, which it never loaded.");
                Err(Broken { property: NO_LOST_UPDATE, text })
            });
        }
        let copies =
            cores.flat_map(|(node, core)| core.cache.iter().map(move |(line, it)| (*line, node, it)));
        let copies = copies.sorted_by_key(|(line, ..)| *line).tuple_windows();
        for ((line, one, (mode, data)), (_, other, (other_mode, other_data))) in
            copies.filter(|(a, b)| a.0 == b.0)
        {
            if property == SINGLE_WRITER && (*mode, *other_mode) != (Mode::Shared, Mode::Shared) {
                let (first, second) = (mode.word(), other_mode.word());
                let text = format!("{one} holds the line of {line} as {first}, and {other} as {second}.");
                return Err(Broken { property: SINGLE_WRITER, text });
            }
            if property == COPIES_AGREE && data != other_data {
                let text =
                    format!("{one} has {}, but {other} has {}.", words(line, data), words(line, other_data));
                return Err(Broken { property: COPIES_AGREE, text });
            }
        }
        Ok(())
    }
}

impl Modelled for Mesi {
    const SETTINGS: &'static [Setting] = &[
        ("cores", "cores that each increment x and load it", 2),
        ("variant", "the rule that is left out: 0 none, 1 plain-store, 2 grant-early", 0),
    ];
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 1)], NO_LOST_UPDATE), (&[("variant", 2)], SINGLE_WRITER)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Mesi>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let cores @ 1..=8 = set("cores") else { return Err("`cores` must be from 1 to 8".to_owned()) };
        let calls = vec![vec!["inc x".to_owned(), "load x".to_owned()]; cores as usize];
        Ok(System { params: Params { variant, ..Params::default() }, servers: 1, calls })
    }
}
