//! Lets a script entry act between two events of one instant.
//!
//! Many messages and timers can be due at one instant, and an entry sorts before or after them all. So the entry takes
//! the next rank, and each message or timer that was still due gets a *postponement*: one entry stops it, and another
//! lets it go on at the rank after that. No time passes, so a postponement is neither a fault nor a person's edit.

use super::Entry;
use crate::ids::EntryId;
use crate::session::PendingItem;
use crate::sorted::Set;
use crate::trace::Instant;
use crate::{Action, Session};

/// A change to a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScriptChange {
    Add(Instant, Action),
    /// Replaces the entry that has this one's id.
    Replace(Entry),
}

/// The changes by which `item`, which is `due` at the time of `start`, waits for the entries at `start`.
pub fn postpone(script: &[Entry], item: PendingItem, due: Instant, start: Instant) -> Vec<ScriptChange> {
    let (stop, go) = match item {
        PendingItem::Message { id: message, .. } => (Action::Hold { message }, Action::Deliver { message }),
        PendingItem::Timer(timer) => (Action::Suppress { timer }, Action::Fire { timer }),
    };
    let (at, rank) = start;
    match script.iter().rfind(|entry| entry.action == go && entry.at == at) {
        // The entry at `start` itself delivers this message, or fires this timer.
        Some(entry) if entry.rank == rank && due.1 < rank => vec![ScriptChange::Add(due, stop)],
        Some(entry) => vec![ScriptChange::Replace(Entry { rank: rank + 1, ..entry.clone() })],
        None => vec![ScriptChange::Add(due, stop), ScriptChange::Add((at, rank + 1), go)],
    }
}

/// The entries of a run's script that belong to a postponement.
pub fn postponements(session: &dyn Session) -> Set<EntryId> {
    let trace = session.trace();
    let is_due_anyway = |[stop, _]: &[&Entry; 2]| {
        let natural = match stop.action {
            Action::Hold { message } => trace.message(message).map(|it| it.natural),
            Action::Suppress { timer } => trace.timer(timer).map(|it| it.natural),
            _ => None,
        };
        natural == Some((stop.at, stop.rank))
    };
    pairs(&session.scenario().script).filter(is_due_anyway).flatten().map(|entry| entry.id).collect()
}

/// The entries that stop a message or timer, and let it go on at the same time, after another entry has acted.
pub(crate) fn pairs(script: &[Entry]) -> impl Iterator<Item = [&Entry; 2]> {
    script.iter().filter(|go| go.rank >= 2).filter_map(move |go| {
        let stopping = match go.action {
            Action::Deliver { message } => Action::Hold { message },
            Action::Fire { timer } => Action::Suppress { timer },
            _ => return None,
        };
        let mut before = script.iter().filter(|entry| entry.at == go.at && entry.rank < go.rank);
        let stop = before.clone().find(|entry| entry.action == stopping)?;
        before.any(|entry| entry.rank > stop.rank).then_some([stop, go])
    })
}
