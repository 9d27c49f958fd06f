//! Final reads. In an eventually consistent set or counter, only these must see everything that was added.
//!
//! Maelstrom marks them with `:final? true`. The mark is in `history.edn`, but not in `history.txt` or `jepsen.log`. The final
//! reads of its `g-set` have no mark at all.

use std::collections::BTreeMap;

use crate::history::{FINAL, History, OpStatus, Operation};

/// The minimum pause, in ns, that indicates final reads. Maelstrom waits 10 s before them.
const MIN_RECOVERY_NS: u64 = 9_000_000_000;

/// Marks the operations at the indices in `marked` as final. If none are marked, guesses the final reads and returns a
/// warning.
pub(super) fn mark(history: &mut History, marked: &[usize], is_bare_log: bool) -> Option<String> {
    let has = |f: &str| history.operations.iter().any(|operation| operation.f == f);
    let (guessed, after) = match () {
        () if !marked.is_empty() || has_marks(history) => (Vec::new(), ""),
        () if has("add") => (closing_reads(history, is_bare_log).unwrap_or_default(), "add"),
        () => (last_reads(history), "broadcast"),
    };
    for &index in marked.iter().chain(&guessed) {
        let operation = &mut history.operations[index];
        if operation.asked.is_null() {
            operation.asked = FINAL.into();
        }
    }
    (!guessed.is_empty()).then(|| {
        format!(
            "no read is marked as final: the last read of each client after the last {after} counts as final"
        )
    })
}

/// Returns a warning if a log's verdict may depend on final-read marks, which the log format lacks.
pub(super) fn missing(history: &History) -> Option<String> {
    let has = |f: &str| history.operations.iter().any(|operation| operation.f == f);
    let note =
        "this notation does not mark final reads: if Maelstrom wrote it, check its `history.edn` instead";
    (has("add") && has("read") && !has_marks(history)).then(|| note.to_owned())
}

fn has_marks(history: &History) -> bool {
    history.operations.iter().any(|operation| operation.f == "read" && operation.asked == FINAL)
}

/// The reads that follow the last broadcast and are the last operation of their client.
fn last_reads(history: &History) -> Vec<usize> {
    let is_broadcast = |operation: &Operation| operation.f == "broadcast";
    let Some(broadcast) = history.operations.iter().rposition(is_broadcast) else { return Vec::new() };
    let later = history.operations.iter().enumerate().skip(broadcast + 1);
    let last: BTreeMap<u32, usize> = later.map(|(index, operation)| (operation.process, index)).collect();
    last.into_values().filter(|&index| history.operations[index].f == "read").collect()
}

/// Returns the final reads if the history ends as a Maelstrom test does: every client reads once after all other
/// operations.
///
/// Other tests may end that way by chance, so the reads must also follow a pause of at least `MIN_RECOVERY_NS`. A
/// `history.txt` has no times, so it needs no pause.
fn closing_reads(history: &History, is_bare_log: bool) -> Option<Vec<usize>> {
    let operations = &history.operations;
    let mut last: BTreeMap<u32, usize> =
        operations.iter().enumerate().map(|(index, operation)| (operation.process, index)).collect();
    // After an unknown outcome, the client continues under a new process number.
    last.retain(|_, index| operations[*index].outcome != OpStatus::Unknown);
    let first = last.values().map(|&index| operations[index].began).min()?;
    let is_closing = |index: usize, operation: &Operation| {
        operation.f == "read"
            && operation.began >= first
            && last.get(&operation.process).is_none_or(|&last| last == index)
    };
    let others = operations.iter().enumerate().filter(|&(index, operation)| !is_closing(index, operation));
    let end = others.map(|(_, operation)| operation.ended.unwrap_or(operation.began)).max()?;
    let time = |at: u32| history.times.get(at as usize).copied().flatten();
    let has_waited = match time(end).zip(time(first)) {
        Some((end, first)) => first.saturating_sub(end) >= MIN_RECOVERY_NS,
        None => is_bare_log && last.len() > 1,
    };
    (end < first && has_waited).then(|| last.into_values().collect())
}
