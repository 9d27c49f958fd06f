//! The effects of locks and snapshots on two transactions. The second starts while the first pauses.

use itertools::Itertools;

use super::task::{Task, words, yes_or_no};

/// Under two-phase locking, each transaction's second step must wait for the other's first.
fn deadlocks(task: &Task<'_>) -> bool {
    let pairs = words(&task.given).into_iter().tuple_windows();
    let steps = pairs.filter(|(verb, _)| ["reads", "writes"].contains(verb)).collect_vec();
    let conflict =
        |one: (&str, &str), other: (&str, &str)| one.1 == other.1 && [one.0, other.0].contains(&"writes");
    !conflict(steps[0], steps[2]) && conflict(steps[0], steps[3]) && conflict(steps[1], steps[2])
}

pub fn outcome(task: &Task<'_>) -> String {
    if task.asks("deadlock") {
        return yes_or_no(task.heading.contains("locking") && deadlocks(task));
    }

    let levels = ["uncommitted", "committed", "locking", "snapshot"];
    let level = levels.into_iter().find(|level| task.heading.contains(level)).unwrap();
    let values: Vec<i64> = words(&task.given).iter().filter_map(|word| word.parse().ok()).collect();
    match (level, &values[..]) {
        ("locking" | "snapshot", [old, _]) => format!("{old} {old}"),
        (_, [old, new]) => format!("{old} {new}"),

        // Both add to what they have read. The second transaction commits first.
        ("snapshot", [old, _, second]) if task.asks("end") => (old + second).to_string(),
        ("locking", _) if task.asks("end") => panic!("the victim of the deadlock decides: {}", task.given),
        (_, [old, first, _]) if task.asks("end") => (old + first).to_string(),

        // A read between two writes of the other transaction.
        ("snapshot", [old, _, _]) => old.to_string(),
        ("uncommitted", [_, dirty, _]) => dirty.to_string(),
        (_, [_, _, committed]) => committed.to_string(),
        _ => panic!("{}", task.given),
    }
}
