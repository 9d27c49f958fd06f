//! Serializability by trying all serial orders, and the anomalies and snapshot isolation of Berenson et al.

use std::collections::BTreeMap;

use itertools::{Itertools, iproduct};

use super::task::{Task, those_that_hold, yes_or_no};

struct Step<'a> {
    transaction: &'a str,
    time: u32,
    verb: &'a str,
    item: &'a str,
    value: &'a str,
}

/// Sorted by time.
struct Schedule<'a>(Vec<Step<'a>>);

impl<'a> Schedule<'a> {
    fn of(task: &'a Task<'_>) -> Schedule<'a> {
        let step = |line: Vec<&'a str>| Step {
            transaction: line[0],
            time: line[1].parse().unwrap(),
            verb: line[2],
            item: line.get(3).unwrap_or(&""),
            value: line.get(4).unwrap_or(&""),
        };
        Schedule(task.sketch_lines().map(step).sorted_by_key(|step| step.time).collect())
    }

    fn all(&self, verb: &str) -> Vec<&Step<'a>> {
        self.0.iter().filter(|step| step.verb == verb).collect()
    }

    fn steps_of(&self, transaction: &str) -> impl Iterator<Item = &Step<'a>> {
        self.0.iter().filter(move |step| step.transaction == transaction)
    }

    fn start(&self, step: &Step<'_>) -> u32 {
        self.steps_of(step.transaction).next().unwrap().time
    }

    /// `u32::MAX` if the step's transaction never commits.
    fn commit(&self, step: &Step<'_>) -> u32 {
        self.steps_of(step.transaction).find(|it| it.verb == "commit").map_or(u32::MAX, |it| it.time)
    }

    /// The items' values from the commits before `time`.
    fn snapshot(&self, time: u32) -> BTreeMap<&'a str, &'a str> {
        let writes = self.all("write").into_iter().filter(|write| self.commit(write) < time);
        writes.sorted_by_key(|write| self.commit(write)).map(|write| (write.item, write.value)).collect()
    }

    /// Runs a transaction alone on `items`, and tells whether its reads return the same.
    fn replays(&self, transaction: &str, items: &mut BTreeMap<&'a str, &'a str>) -> bool {
        self.steps_of(transaction).all(|step| {
            if step.verb == "write" {
                items.insert(step.item, step.value);
            }
            step.verb != "read" || step.value == *items.get(step.item).unwrap_or(&"0")
        })
    }

    fn is_serializable(&self) -> bool {
        let commits = self.all("commit");
        commits.iter().permutations(commits.len()).any(|order| {
            let mut items = BTreeMap::new();
            order.iter().all(|it| self.replays(it.transaction, &mut items))
                && items == self.snapshot(u32::MAX)
        })
    }
}

fn conflict(one: &Step<'_>, other: &Step<'_>) -> bool {
    one.transaction != other.transaction
        && one.item == other.item
        && [one.verb, other.verb].contains(&"write")
}

pub fn serial_orders(task: &Task<'_>) -> String {
    let Schedule(steps) = Schedule::of(task);
    let transactions = steps.iter().map(|step| step.transaction).unique().collect_vec();
    let keeps_conflicts = |order: &Vec<&str>| {
        let place = |step: &Step<'_>| order.iter().position(|it| *it == step.transaction);
        steps
            .iter()
            .array_combinations()
            .all(|[one, later]| !conflict(one, later) || place(one) < place(later))
    };

    let orders = transactions.iter().copied().permutations(transactions.len()).filter(keeps_conflicts);
    let orders = orders.map(|order| order.join(" ")).join("; ");
    if task.asks("which") { orders } else { yes_or_no(!orders.is_empty()) }
}

pub fn anomalies(task: &Task<'_>) -> String {
    let schedule = Schedule::of(task);
    let pairs =
        iproduct!(schedule.all("read"), schedule.all("write")).filter(|(read, write)| conflict(read, write));
    let (seen, missed): (Vec<_>, Vec<_>) = pairs.partition(|(read, write)| read.value == write.value);

    let is_dirty = seen.iter().any(|(read, write)| read.time < schedule.commit(write));
    let has_read_skew =
        iproduct!(&seen, &missed).any(|(one, other)| one.0.transaction == other.0.transaction);
    // The items of two reads that each miss a write of the other's transaction.
    let crossed = iproduct!(&missed, &missed).filter(|(one, other)| one.0.transaction == other.1.transaction);
    let items = crossed.map(|(one, other)| (one.0.item, other.0.item)).collect_vec();

    let answer = those_that_hold([
        ("dirty read", is_dirty),
        ("read skew", has_read_skew),
        ("lost update", items.iter().any(|(one, other)| one == other)),
        ("write skew", items.iter().any(|(one, other)| one != other)),
    ]);
    assert_eq!(answer.is_empty(), schedule.is_serializable(), "{}", task.sketch);
    answer
}

pub fn snapshot_isolation(task: &Task<'_>) -> String {
    let schedule = Schedule::of(task);
    if task.asks("serial") {
        return yes_or_no(schedule.is_serializable());
    }

    let reads_snapshot =
        |it: &Step<'_>| schedule.replays(it.transaction, &mut schedule.snapshot(schedule.start(it)));
    let writes = schedule.all("write").into_iter().filter(|write| schedule.commit(write) < u32::MAX);
    let has_concurrent_writers = writes
        .collect_vec()
        .iter()
        .array_combinations()
        .any(|[one, later]| conflict(one, later) && schedule.start(later) < schedule.commit(one));
    yes_or_no(schedule.0.iter().all(reads_snapshot) && !has_concurrent_writers)
}
