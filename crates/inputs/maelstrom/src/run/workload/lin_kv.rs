//! The workload lin-kv. With n nodes, each key has a group of 2n workers: n read, and n write or compare-and-set.

use rand::RngExt;
use serde_json::json;

use super::{Body, Field, Nanos, NextAction, Operation, Options, Random, Script, take};

/// A key is replaced once more than this many processes have used it. Each unknown outcome (`:info`) adds a process,
/// and makes the key's history harder to check.
const PROCESS_LIMIT: usize = 20;

struct Group {
    key: usize,
    processes: usize,
}

pub(super) struct LinKv {
    group_size: usize,
    groups: Vec<Group>,
    next_key: usize,
}

impl LinKv {
    pub fn new(options: &Options) -> LinKv {
        let group_size = 2 * options.test.nodes.len();
        let count = options.test.concurrency / group_size;
        LinKv {
            group_size,
            groups: (0..count).map(|key| Group { key, processes: group_size }).collect(),
            next_key: count,
        }
    }
}

impl Script for LinKv {
    fn generate(&mut self, worker: usize, _: Nanos, random: &mut Random) -> Operation {
        let key = self.groups[worker / self.group_size].key;
        let (first, second): (u8, u8) = (random.random_range(0..5), random.random_range(0..5));
        if worker % self.group_size < self.group_size / 2 {
            Operation::new("read", json!([key, null]))
        } else if random.random_ratio(1, 3) {
            Operation::new("write", json!([key, first]))
        } else {
            Operation::new("cas", json!([key, [first, second]]))
        }
    }

    fn invoke(&mut self, _: usize, operation: &Operation) -> NextAction {
        let (key, value) = (&operation.value[0], &operation.value[1]);
        match operation.f {
            "read" => NextAction::send("read", json!({"key": key}), Some(Field::any("value"))),
            "write" => NextAction::send("write", json!({"key": key, "value": value}), None),
            _ => NextAction::send("cas", json!({"key": key, "from": value[0], "to": value[1]}), None),
        }
    }

    fn resume(&mut self, _: usize, operation: &Operation, reply: Body) -> NextAction {
        NextAction::Ok(match operation.f {
            "read" => json!([operation.value[0], take(reply, "value")]),
            _ => operation.value.clone(),
        })
    }

    fn restart(&mut self, worker: usize) {
        let group = &mut self.groups[worker / self.group_size];
        group.processes += 1;
        if group.processes > PROCESS_LIMIT {
            *group = Group { key: self.next_key, processes: self.group_size };
            self.next_key += 1;
        }
    }
}
