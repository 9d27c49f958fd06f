//! The bully election and Chang and Roberts's, by counting each message.

use std::collections::BTreeSet;

use itertools::Itertools;

use super::task::{Task, names};

pub fn bully(task: &Task<'_>) -> String {
    let nodes = names(task.heading);
    let crashed = names(task.sentence("crashed"));
    let mut holders = BTreeSet::from_iter(names(task.sentence("notices")));
    let mut messages = Vec::new();
    let mut winners = Vec::new();

    // Elections only spread upwards, so taking the lowest node first lets each hold one.
    while let Some(node) = holders.pop_first() {
        let (higher, lower): (Vec<char>, Vec<_>) =
            nodes.iter().filter(|it| **it != node).partition(|it| **it > node);
        let live = higher.iter().filter(|it| !crashed.contains(it)).collect_vec();
        messages.extend(higher.iter().map(|_| "Election"));
        messages.extend(live.iter().map(|_| "OK"));
        if live.is_empty() {
            messages.extend(lower.iter().map(|_| "Coordinator"));
            winners.push(node);
        }
        holders.extend(live);
    }

    if task.asks("who") {
        return winners.iter().join("; ");
    }
    messages.iter().filter(|kind| task.label.contains(*kind)).count().to_string()
}

pub fn chang_roberts(task: &Task<'_>) -> String {
    // The ids rise with the letters.
    let ring = names(task.sentence("ids"));
    let candidates = names(task.sentence("candidate"));
    let smallest_wins = task.sentence("wins").contains("smallest");
    let mut messages = 0;
    let mut winners = Vec::new();

    for id in &candidates {
        for node in ring.iter().cycle().skip_while(|node| *node != id).skip(1) {
            messages += 1;
            if node == id {
                winners.push(id);
                break;
            }
            if candidates.contains(node) && (node < id) == smallest_wins {
                break;
            }
        }
    }
    if task.asks("who") { winners.iter().join("; ") } else { messages.to_string() }
}
