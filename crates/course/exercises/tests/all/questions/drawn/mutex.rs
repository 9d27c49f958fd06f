//! Mutual exclusion by Ricart and Agrawala, and by Lamport.

use itertools::Itertools;

use super::task::{Task, numbers, words};

/// Each `3:A` of a text. Tuples compare as timestamps do.
fn timestamps(text: &str) -> Vec<(u32, char)> {
    let halves = text.split(' ').filter_map(|word| word.split_once(':'));
    halves.filter_map(|(time, node)| Some((time.parse().ok()?, node.chars().next()?))).collect()
}

pub fn reply(task: &Task<'_>) -> String {
    let request = timestamps(task.sentence("arrives"))[0];
    let is_ahead = timestamps(task.sentence("are waiting")).first().is_some_and(|own| *own < request);
    let defers = task.given.contains("You hold") || is_ahead;
    task.choice(if defers { "defer" } else { "at once" })
}

pub fn order_and_cost(task: &Task<'_>) -> String {
    let requests = timestamps(&task.given);
    if task.asks("order") {
        return requests.iter().sorted().map(|(_, node)| node).join(" ");
    }

    let processes = if words(task.heading).contains(&"four") { 4 } else { numbers(task.heading)[0] as usize };
    // A request and a reply for each other process. Lamport's algorithm adds a release.
    let rounds = if task.heading.contains("Ricart") { 2 } else { 3 };
    (requests.len().max(1) * rounds * (processes - 1)).to_string()
}
