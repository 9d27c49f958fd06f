//! A reader's changes. One gesture in the page is one change, although it may write several script entries.
//!
//! Links and hand-ins hold only the entries, so the gestures are recognised from those.

use lightcone_sim::ids::MsgId;
use lightcone_sim::scenario::{Entry, Target};
use lightcone_sim::sorted::Set;
use lightcone_sim::{Action, Ns};

pub(crate) fn count<'a>(entries: impl Iterator<Item = &'a Entry>) -> usize {
    // The first entry of each change that later entries may still join.
    let mut open: Vec<&Entry> = Vec::new();
    let mut changes = 0;
    for entry in distinct_edits(entries) {
        if let Some(index) = open.iter().position(|first| are_a_pair(first, entry)) {
            open.remove(index);
        } else {
            open.push(entry);
            changes += 1;
        }
    }
    changes
}

/// The time of the solution's first entry that the reader has not made yet. `None` if none is left, or if one of the
/// reader's entries (`own`) has no counterpart of its kind in the solution.
pub(crate) fn next_of(solution: &[Entry], own: &[&Entry]) -> Option<Ns> {
    let means = |entry: &Entry| match entry.action.target() {
        Target::Message(_) => None,
        _ => Some(entry.action.name()),
    };
    let mut rest = distinct_edits(solution.iter());
    for entry in distinct_edits(own.iter().copied()) {
        let same = rest.iter().position(|it| it.action == entry.action);
        rest.remove(same.or_else(|| rest.iter().position(|it| means(it) == means(entry)))?);
    }
    Some(rest.first()?.at)
}

/// The time at which the reader's latest gesture begins.
pub(crate) fn latest(own: &[&Entry]) -> Option<Ns> {
    Some(distinct_edits(own.iter().copied()).into_iter().max_by_key(|entry| entry.id)?.at)
}

/// The focus subject that marks an entry.
pub(crate) fn subject(entry: &Entry) -> Option<String> {
    Some(match entry.action.target() {
        Target::Message(id) => format!("edited {id}"),
        Target::Client(client, _) => format!("call {client}/{}", entry.id),
        Target::Node(node) => format!("{} {node}", entry.action.name()),
        Target::Everything | Target::Remark(_) => return None,
        _ => entry.action.name().to_owned(),
    })
}

/// The entries in time order, without notes. If several entries change the arrival time of the same message, only the
/// first is kept.
fn distinct_edits<'a>(entries: impl Iterator<Item = &'a Entry>) -> Vec<&'a Entry> {
    let mut entries: Vec<&Entry> =
        entries.filter(|entry| !matches!(entry.action, Action::Note { .. })).collect();
    entries.sort_by_key(|entry| (entry.at, entry.rank, entry.id));

    let mut messages = Set::new();
    entries.retain(|entry| retimed_message(entry).is_none_or(|message| messages.insert(message)));
    entries
}

fn retimed_message(entry: &Entry) -> Option<MsgId> {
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
