//! Counts a reader's changes. One gesture in the page is one change, although it may write several script entries.
//!
//! Links and hand-ins hold only the entries, so the gestures are recognised from those.

use lightcone_sim::ids::MsgId;
use lightcone_sim::scenario::{Action, Entry};

pub(crate) fn count<'a>(entries: impl Iterator<Item = &'a Entry>) -> usize {
    let mut entries: Vec<&Entry> =
        entries.filter(|entry| !matches!(entry.action, Action::Note { .. })).collect();
    entries.sort_by_key(|entry| (entry.at, entry.rank, entry.id));
    // The first entry of each change that later entries may still join.
    let mut open: Vec<&Entry> = Vec::new();
    let mut changes = 0;
    for entry in entries {
        let message = retimed(entry);
        if message.is_some() && open.iter().any(|first| retimed(first) == message) {
            continue;
        }
        if let Some(place) = open.iter().position(|first| are_a_pair(first, entry)) {
            open.remove(place);
        } else {
            open.push(entry);
            changes += 1;
        }
    }
    changes
}

fn retimed(entry: &Entry) -> Option<MsgId> {
    match entry.action {
        Action::Hold { message } | Action::Release { message } | Action::Deliver { message } => Some(message),
        _ => None,
    }
}

/// Whether two entries count as one change: a crash or pause and its recovery, or simultaneous heals of a node's
/// outgoing and incoming links.
fn are_a_pair(first: &Entry, second: &Entry) -> bool {
    match (&first.action, &second.action) {
        (Action::Crash { node } | Action::Amnesia { node }, Action::Recover { node: other })
        | (Action::Pause { node, .. }, Action::Resume { node: other }) => node == other,
        (Action::Heal { from: Some(node), to: None }, Action::Heal { from: None, to: Some(other) }) => {
            node == other && first.at == second.at
        }
        _ => false,
    }
}
