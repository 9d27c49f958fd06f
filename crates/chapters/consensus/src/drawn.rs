//! Pictures that several protocols of this chapter have.

use lightcone_kit::replicated::Machine;
use lightcone_sim::pictures::{Item, Picture};

/// How many keys are drawn at most.
const KEYS_SHOWN: usize = 20;

/// A state machine's first keys with their values.
pub(crate) fn store(machine: &Machine) -> Picture {
    let items = machine.values().take(KEYS_SHOWN).map(|(key, value)| Item::new(format!("{key}={value}")));
    Picture::set("store", items)
}
