//! Chord's owners, fingers and lookups, by arithmetic on the ids.

use itertools::Itertools;

use super::task::{Task, names, numbers};

const BITS: u32 = 6;

/// A name and an id.
type Node = (char, i64);

fn nodes(text: &str) -> Vec<Node> {
    names(text).into_iter().zip(numbers(text)).collect()
}

fn named(ring: &[Node], text: &str) -> Node {
    *ring.iter().find(|node| node.0 == names(text)[0]).unwrap()
}

/// Clockwise.
fn distance(from: i64, to: i64) -> i64 {
    (to - from).rem_euclid(1 << BITS)
}

fn owner(ring: &[Node], key: i64) -> Node {
    *ring.iter().min_by_key(|node| distance(key, node.1)).unwrap()
}

fn fingers(ring: &[Node], node: Node) -> Vec<Node> {
    (0..BITS).map(|bit| owner(ring, node.1 + (1 << bit))).collect()
}

pub fn owners(task: &Task<'_>) -> String {
    let ring = nodes(task.sentence(" = "));
    if task.asks("move") {
        let grown = [ring.clone(), nodes(task.sentence("joins"))].concat();
        return task.numbers_where(|key| owner(&ring, key) != owner(&grown, key));
    }
    if let [key] = numbers(task.label)[..] {
        return owner(&ring, key).0.to_string();
    }

    let failed = named(&ring, task.sentence("fails"));
    let rest = ring.iter().copied().filter(|node| *node != failed).collect_vec();
    let keys = (0..1 << BITS).filter(|key| owner(&ring, *key) == failed);
    keys.map(|key| owner(&rest, key).0).join("; ")
}

pub fn lookup(task: &Task<'_>) -> String {
    let ring = nodes(task.sentence(" = "));
    if task.asks("fingers") {
        return fingers(&ring, named(&ring, task.label)).iter().map(|node| node.0).join(" ");
    }

    let request = task.sentence("looks up");
    let key = numbers(request)[0];
    if task.asks("owner") {
        return owner(&ring, key).0.to_string();
    }

    let mut node = named(&ring, request);
    let mut hops = Vec::new();
    while owner(&ring, node.1 + 1) != owner(&ring, key) {
        // A node that is asked for its own id has the whole ring ahead.
        let ahead = |id| distance(node.1 + 1, id);
        let before_key = fingers(&ring, node).into_iter().filter(|finger| ahead(finger.1) < ahead(key));
        node = before_key.max_by_key(|finger| ahead(finger.1)).unwrap();
        hops.push(node.0);
    }
    hops.iter().join(" ")
}
