//! Changes the start or the end of a script entry that is dragged. The start never passes the end.

use lightcone_sim::ids::EntryId;
use lightcone_sim::scenario::Entry;
use lightcone_sim::{Action, Ns, Scenario};

pub fn find(scenario: &Scenario, id: EntryId) -> Option<&Entry> {
    scenario.script.iter().find(|entry| entry.id == id)
}

/// Moves an entry's start to `at`, but no later than its end.
pub(crate) fn with_start(entry: &Entry, at: Ns) -> Entry {
    let latest = match entry.action {
        Action::Partition { until: Some(until), .. }
        | Action::Cut { until: Some(until), .. }
        | Action::Load { until: Some(until), .. } => until,
        _ => Ns::NEVER,
    };
    Entry { at: at.min(latest), rank: 0, ..entry.clone() }
}

/// Moves an entry's end to `at`, but no earlier than its start. An entry without a duration moves as a whole.
pub(crate) fn with_end(entry: &Entry, at: Ns) -> Entry {
    match entry.action {
        Action::Partition { .. } | Action::Cut { .. } | Action::Load { .. } => {
            let mut changed = entry.clone();
            if let Action::Partition { until, .. } | Action::Cut { until, .. } | Action::Load { until, .. } =
                &mut changed.action
            {
                *until = Some(at.max(entry.at));
            }
            changed
        }
        _ => moved(entry, at),
    }
}

/// Moves an entry to `at`, keeping its duration.
pub fn moved(entry: &Entry, at: Ns) -> Entry {
    let mut changed = Entry { at, rank: 0, ..entry.clone() };
    if let Action::Partition { until: Some(until), .. }
    | Action::Cut { until: Some(until), .. }
    | Action::Load { until: Some(until), .. } = &mut changed.action
    {
        *until = at + until.since(entry.at);
    }
    changed
}
