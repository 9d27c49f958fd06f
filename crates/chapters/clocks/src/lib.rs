//! Chapter 1: physical and logical clocks, and protocols built on them, such as snapshots, leases and mutual exclusion.
//! Each protocol has its own module. Read `chat` first: it shows why the order of events matters.
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod bank;
pub mod berkeley;
pub mod chat;
pub mod cristian;
pub mod itc;
pub mod last_write_wins;
pub mod lease;
pub mod mutex;
pub mod stopwatch;
pub mod truetime;
pub mod versions;

/// A setting for `Info::opens_with`, where durations are the lesson.
const TRUE_TIME_AXIS: &str = r#"view.scale="true""#;

lightcone_building_blocks::chapter! {
    run_versions: versions::Versions,
    run_itc: itc::Itc,
    run_mutex: mutex::Mutex,
    run_bank: bank::Bank,
    run_cristian: cristian::Cristian,
    run_berkeley: berkeley::Berkeley,
    run_truetime: truetime::TrueTime,
    run_stopwatch: stopwatch::Stopwatch,
    run_lease: lease::Lease,
    run_lww: last_write_wins::LastWriteWins,
    run_chat + connections: chat::Chat,
}
