//! Final reads. In an eventually consistent set or counter, only these must see everything that was added.
//!
//! Maelstrom marks them with `:final? true`. The mark is in `history.edn`, but not in `history.txt` or `jepsen.log`.

use std::collections::BTreeMap;

use crate::history::{FINAL, History, Operation};

/// Marks the operations at these places as final. Without any, guesses the final reads of a broadcast and returns a note.
pub(super) fn mark(history: &mut History, marked: &[usize]) -> Option<String> {
    let guessed = if marked.is_empty() && !has_marks(history) { last_reads(history) } else { Vec::new() };
    for &place in marked.iter().chain(&guessed) {
        let operation = &mut history.operations[place];
        if operation.asked.is_null() {
            operation.asked = FINAL.into();
        }
    }
    let note =
        "no read is marked as final: the last read of each client after the last broadcast counts as final";
    (!guessed.is_empty()).then(|| note.to_owned())
}

/// A warning for a log whose verdict may depend on marks that its notation lacks.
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
    let last: BTreeMap<u32, usize> = later.map(|(place, operation)| (operation.process, place)).collect();
    last.into_values().filter(|&place| history.operations[place].f == "read").collect()
}
