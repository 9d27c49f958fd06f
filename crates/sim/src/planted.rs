//! Deliberate engine bugs, which the tests of the light-cone law and of resuming after an edit must catch.
//!
//! Compiled only with the feature `planted`, which the page and the command line do not use.

use crate::Scenario;
use crate::order::Key;

/// A way to break the light-cone law.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flaw {
    /// Latency and loss are drawn from one stream that the whole run shares.
    SharedStream,
    /// Simultaneous events run in the order in which they were queued.
    TiesByInsertion,
    /// Duplicating a message uses up one of its sender's sequence numbers.
    CopiesConsumeIds,
    /// A message's fate is hashed with its sending event.
    FateInSend,
    /// A script entry's ID is its position in the list.
    EntriesByPosition,
}

impl Flaw {
    pub const ALL: [Flaw; 5] = [
        Flaw::SharedStream,
        Flaw::TiesByInsertion,
        Flaw::CopiesConsumeIds,
        Flaw::FateInSend,
        Flaw::EntriesByPosition,
    ];
}

/// A deliberate bug in resuming a run after an edit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReuseBug {
    /// Resumes one snapshot too late.
    TooLate,
    /// Resumes at the edited entry's time, ignoring earlier decisions that the entry affects.
    FromTheEntry,
    /// Keeps the old run's fates for pending messages and timers.
    FatesStay,
    /// Resets the monitors instead of restoring them.
    MonitorsAfresh,
}

impl ReuseBug {
    pub const ALL: [ReuseBug; 4] =
        [ReuseBug::TooLate, ReuseBug::FromTheEntry, ReuseBug::FatesStay, ReuseBug::MonitorsAfresh];
}

pub(crate) fn by_list(flaw: Option<Flaw>, mut keys: Vec<Key>, scenario: &Scenario) -> Vec<Key> {
    if flaw == Some(Flaw::TiesByInsertion) {
        let place = |key: &Key| scenario.script.iter().position(|entry| entry.id.0 == key.id()[0]);
        keys.sort_by_key(place);
    }
    keys
}
