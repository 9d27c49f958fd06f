//! Gifford's rules for quorums, and reads by trying every quorum.

use std::collections::BTreeMap;

use itertools::Itertools;

use super::task::{Task, names, numbers};

fn size(task: &Task<'_>, letter: &str) -> i64 {
    numbers(task.after(&format!("{letter} = ")))[0]
}

pub fn sizes(task: &Task<'_>) -> String {
    let replicas = size(task, "N");
    let limit = if task.asks("crashes") {
        let quorum = size(task, if task.asks("write") { "W" } else { "R" });
        (0..=replicas).rfind(|down| replicas - down >= quorum)
    } else if task.asks("side") {
        (1..=replicas).find(|&quorum| (0..=replicas).all(|side| side < quorum || replicas - side < quorum))
    } else {
        let other = size(task, if names(task.label).contains(&'R') { "W" } else { "R" });
        (1..=replicas).find(|quorum| quorum + other > replicas)
    };
    limit.filter(|&limit| limit > 0).iter().join("")
}

pub fn possible_reads(task: &Task<'_>) -> String {
    // Drop the article, which looks like a replica.
    let given = task.given.replace(". A ", ". ");
    let (story, asked) = given.split_once("answers from").unwrap_or((&given, "A B C D E"));

    // The writes are told from the oldest on, and the first has reached all replicas.
    let writes = story.split("x = ").skip(1).collect_vec();
    let mut newest = BTreeMap::new();
    for (timestamp, write) in writes.iter().enumerate() {
        newest.extend(names(write).into_iter().map(|replica| (replica, timestamp)));
    }

    let answers = names(asked).into_iter().map(|replica| newest.get(&replica).copied().unwrap_or(0));
    let quorums = answers.combinations(size(task, "R") as usize);
    quorums.map(|quorum| numbers(writes[quorum.into_iter().max().unwrap()])[0]).join("; ")
}
