//! Loads protocols on demand as WebAssembly chunks, with the feature `split`.
//!
//! A chunk shares the memory of the page's main module. Starting a protocol before its chunk is fetched returns an
//! error. The page opens with Raft, so plain Raft runs need no chunk. Raft's chunk adds connections and resuming a run.

use std::sync::{LazyLock, OnceLock};

use lightcone_building_blocks::chapter::ChapterEntry;
pub use lightcone_building_blocks::chapter::{Fetching, NotFetched};
use lightcone_sim::protocol::TRANSPORT;
use lightcone_sim::{Protocol, ProtocolEntry, Scenario, recorded};

use crate::consensus::raft::Raft;

struct Chunk {
    protocol: &'static str,
    fetch: fn() -> Fetching<&'static ProtocolEntry>,
    /// The full entry, once fetched.
    here: OnceLock<&'static ProtocolEntry>,
}

/// Returns `None` if the protocol's code is in the main module.
fn chunk(protocol: &str) -> Option<&'static Chunk> {
    static CHUNKS: LazyLock<Vec<Chunk>> = LazyLock::new(|| {
        let chunk = |line: ChapterEntry| {
            Some(Chunk { protocol: line.entry.name, fetch: line.fetch?, here: OnceLock::new() })
        };
        crate::listed().into_iter().chain([RECORDED, SKETCH]).filter_map(chunk).collect()
    });
    CHUNKS.iter().find(|chunk| chunk.protocol == protocol)
}

pub(crate) fn fetched(protocol: &str) -> Option<&'static ProtocolEntry> {
    chunk(protocol)?.here.get().copied()
}

/// The chunk that a scenario needs, unless it has been loaded.
fn missing_chunk(scenario: &Scenario) -> Option<&'static Chunk> {
    let is_first = scenario.protocol == Raft::NAME && !scenario.params.contains_key(TRANSPORT);
    chunk(&scenario.protocol).filter(|chunk| !is_first && chunk.here.get().is_none())
}

pub fn is_here(scenario: &Scenario) -> bool {
    missing_chunk(scenario).is_none()
}

pub async fn fetch(scenario: &Scenario) -> Result<(), NotFetched> {
    load(missing_chunk(scenario)).await
}

/// Fetches the code that resumes a run of Raft after an edit. Without that code, every edit recomputes the run from its
/// beginning, which is fast enough for short runs.
pub async fn fetch_resuming() -> Result<(), NotFetched> {
    load(chunk(Raft::NAME)).await
}

async fn load(chunk: Option<&'static Chunk>) -> Result<(), NotFetched> {
    if let Some(chunk) = chunk.filter(|chunk| chunk.here.get().is_none()) {
        let entry = (chunk.fetch)().await?;
        chunk.here.get_or_init(|| entry);
    }
    Ok(())
}

/// The protocol's entry before any chunk has been loaded.
pub(crate) fn first_view(line: ChapterEntry) -> ProtocolEntry {
    #[cfg(feature = "split")]
    if line.entry.name == Raft::NAME {
        const MISSING: &ProtocolEntry = &ProtocolEntry::elsewhere("", "", "");
        fn whole() -> &'static ProtocolEntry {
            fetched(Raft::NAME).unwrap_or(MISSING)
        }
        return lightcone_building_blocks::or_connected!(
            ProtocolEntry {
                resume: |run, scenario| (whole().resume)(run, scenario),
                ..ProtocolEntry::of::<Raft>()
            },
            || whole().connected.map_or(MISSING, |connected| connected())
        );
    }
    line.entry
}

/// The entry that runs recordings. It is found by name like a protocol, but is in no list.
#[cfg(not(feature = "split"))]
pub(crate) const RECORDED: ChapterEntry =
    ChapterEntry { entry: recorded::ENTRY, chunk: "run_log", fetch: None };

#[cfg(feature = "split")]
pub(crate) const RECORDED: ChapterEntry = ChapterEntry {
    entry: ProtocolEntry::elsewhere(recorded::NAME, "Recorded run", ""),
    chunk: "run_log",
    fetch: Some(|| Box::pin(run_log())),
};

#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(run_log, fallible)]
fn run_log() -> Result<&'static ProtocolEntry, NotFetched> {
    Ok(Box::leak(Box::new(recorded::ENTRY)))
}

/// The entry that runs sketches. Like `RECORDED`, it is found by name but not listed.
#[cfg(not(feature = "split"))]
pub(crate) const SKETCH: ChapterEntry =
    ChapterEntry { entry: lightcone_sketch::ENTRY, chunk: "run_sketch", fetch: None };

#[cfg(feature = "split")]
pub(crate) const SKETCH: ChapterEntry = ChapterEntry {
    entry: ProtocolEntry::elsewhere(recorded::SKETCH, "Sketch", ""),
    chunk: "run_sketch",
    fetch: Some(|| Box::pin(run_sketch())),
};

#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(run_sketch, fallible)]
fn run_sketch() -> Result<&'static ProtocolEntry, NotFetched> {
    PUBLIC_SKETCH.get_or_init(|| lightcone_sketch::public_text);
    Ok(Box::leak(Box::new(lightcone_sketch::ENTRY)))
}

#[cfg(feature = "split")]
static PUBLIC_SKETCH: OnceLock<fn(&str) -> String> = OnceLock::new();

/// A sketch's text for other people. Empty until the sketches' chunk is fetched, which it is while a sketch is open.
#[cfg(feature = "split")]
pub fn public_sketch(text: &str) -> String {
    PUBLIC_SKETCH.get().map(|write| write(text)).unwrap_or_default()
}

#[cfg(not(feature = "split"))]
pub use lightcone_sketch::public_text as public_sketch;
