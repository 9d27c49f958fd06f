//! Pictures shared by several protocols of this chapter.

use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::replicated::{Index, Machine};
use lightcone_sim::protocol::pictures::{Item, Picture};

pub(crate) const ITEMS_SHOWN: usize = 20;

pub(crate) fn store(machine: &Machine) -> Picture {
    let items = machine.values().take(ITEMS_SHOWN).map(|(key, value)| Item::new(format!("{key}={value}")));
    Picture::set("store", items)
}

/// Returns the entry whose replication is drawn: the first uncommitted one, or else the last. `None` if the log is
/// empty.
pub(crate) fn counted(committed: Index, last: Index) -> Option<Index> {
    (last > Index(0)).then(|| committed.next().min(last))
}

/// Names `index` if it is decided. Otherwise an idle leader that is cut off would go on showing "a majority".
pub(crate) fn settled(noun: &str, index: Index, decided: Index) -> Option<String> {
    (index <= decided).then(|| format!("{noun} {index}"))
}

/// Draws the number of logs that contain `entry`, against the majority needed. `logs` yields each log's last index.
pub(crate) fn copies(
    entry: Index,
    committed: Index,
    logs: impl Iterator<Item = Index>,
    servers: usize,
) -> Picture {
    let have = logs.filter(|&last| last >= entry).count();
    Picture::count("copies", have, majority(servers), servers).settled(settled("entry", entry, committed))
}
