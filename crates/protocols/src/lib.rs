//! The catalogue: re-exports all chapters, and looks up their protocols by name. Start with `all` and `find` in this
//! file. `chunk.rs` loads protocols on demand in the browser. [`exploration`] builds searches of them.
//!
//! Each chapter is a crate in `crates/chapters`. A protocol is a module there, and a line in that crate's list.

use std::sync::LazyLock;

use lightcone_building_blocks::chapter::ChapterEntry;
use lightcone_building_blocks::model::Model;
use lightcone_sim::ProtocolEntry;

pub mod chunk;
pub mod exploration;
mod warnings;

pub use lightcone_avoiding as avoiding_consensus;
pub use lightcone_building_blocks as building_blocks;
pub use lightcone_clocks as clocks;
pub use lightcone_consensus as consensus;
pub use lightcone_consistency as consistency;
pub use lightcone_javascript as javascript;
pub use lightcone_nodes as nodes;
pub use lightcone_patterns as patterns;
pub use lightcone_production as production;
pub use lightcone_reference as reference;
pub use lightcone_systems as systems;
pub use lightcone_transactions as transactions;
pub use warnings::warnings;

/// Concatenates `$list()` of all chapters, in display order.
macro_rules! of_all_chapters {
    ($list:ident) => {
        [
            consensus::$list(),
            transactions::$list(),
            avoiding_consensus::$list(),
            nodes::$list(),
            clocks::$list(),
            consistency::$list(),
            systems::$list(),
            patterns::$list(),
            production::$list(),
            reference::$list(),
            javascript::$list(),
        ]
        .concat()
    };
}

pub fn listed() -> Vec<ChapterEntry> {
    of_all_chapters!(protocols)
}

/// The explorer's models (small configurations of a protocol) from all chapters.
fn models() -> Vec<Model> {
    of_all_chapters!(models)
}

pub fn all() -> &'static [ProtocolEntry] {
    static ALL: LazyLock<Vec<ProtocolEntry>> =
        LazyLock::new(|| listed().into_iter().map(chunk::first_view).collect());
    &ALL
}

/// Looks up a protocol by name, including the entries for recordings and sketches. Until a protocol's chunk is fetched,
/// its entry is a stub that holds only names.
pub fn find(name: &str) -> Option<&'static ProtocolEntry> {
    chunk::fetched(name).or_else(|| {
        all().iter().chain([&chunk::RECORDED.entry, &chunk::SKETCH.entry]).find(|entry| entry.name == name)
    })
}

/// Returns a protocol's canonical name: `multi-paxos` becomes `multi_paxos`.
pub fn one_name(spelling: &str) -> String {
    match spelling {
        "majority-vote" => "vote",
        "ben-or" => "benor",
        "two-generals" => "generals",
        "gift-card" => "txn_store",
        other => other,
    }
    .replace('-', "_")
}
