//! Pictures that several protocols of this chapter have.

use lightcone_kit::quorum::majority;
use lightcone_kit::replicated::{Index, Machine};
use lightcone_sim::pictures::{Item, Picture};

/// How many items of a set are drawn at most.
pub(crate) const ITEMS_SHOWN: usize = 20;

/// A state machine's first keys with their values.
pub(crate) fn store(machine: &Machine) -> Picture {
    let items = machine.values().take(ITEMS_SHOWN).map(|(key, value)| Item::new(format!("{key}={value}")));
    Picture::set("store", items)
}

/// The entry whose copies a leader counts: the first that is not committed, or else the last one.
pub(crate) fn counted(committed: Index, last: Index) -> Option<Index> {
    (last > Index(0)).then(|| committed.next().min(last))
}

/// The copies of an entry against a majority: one for each of these logs that reaches it.
pub(crate) fn copies(entry: Index, logs: impl Iterator<Item = Index>, servers: usize) -> Picture {
    let have = logs.filter(|&last| last >= entry).count();
    Picture::count("copies", have, majority(servers), servers)
}
