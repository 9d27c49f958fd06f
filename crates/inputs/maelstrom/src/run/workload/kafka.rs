//! The workload kafka: clients send to logs, poll the logs that are assigned to them, and commit what they polled.

use std::collections::BTreeMap;

use rand::RngExt;
use serde_json::{Value, json};

use super::transactions::Keys;
use super::{Body, Field, Nanos, NextAction, Operation, Options, Random, Script, take};
use crate::numbers::is_integer;
use crate::run::client::is_list_of;
use crate::run::nanos;

/// The mean time between two restarts of one client.
const CRASH_INTERVAL: Nanos = 30_000_000_000;

/// The mean pause between two final polls of one client.
const POLL_INTERVAL: Nanos = 200_000_000;

type Offsets = BTreeMap<String, i64>;

const MESSAGES: Field = Field {
    name: "msgs",
    shape: "an object with a list of [offset, message] for each key",
    fits: |logs| {
        let is_pair = |pair: &Value| matches!(pair.as_array().map(Vec::as_slice), Some([offset, _]) if is_integer(offset));
        logs.as_object().is_some_and(|logs| logs.values().all(|log| is_list_of(log, is_pair)))
    },
};

const OFFSETS_FIELD: Field = Field {
    name: "offsets",
    shape: "an object with an integer for each key",
    fits: |offsets| offsets.as_object().is_some_and(|offsets| offsets.values().all(is_integer)),
};

#[derive(Clone, Default)]
struct Consumer {
    /// The next offset to poll, for each assigned key.
    positions: Offsets,
    /// The result of the poll whose offsets are being committed.
    uncommitted: Value,
    /// For each key, the offset that this client's final polls must still reach.
    missing: Offsets,
}

pub(super) struct Kafka {
    keys: Keys,
    /// A send or poll that was deferred so that its key could be assigned first, as in Jepsen.
    postponed: Option<(u64, Option<u32>)>,
    consumers: Vec<Consumer>,
    /// For each key, the highest offset that a successful send or poll returned.
    highest: Offsets,
    /// For each key, the highest offset that a successful poll returned.
    highest_polled: Offsets,
    next_crash: Nanos,
    /// The time limit of the final phase: 10 s with the default timeout.
    final_limit: Nanos,
}

impl Kafka {
    pub fn new(options: &Options) -> Kafka {
        Kafka {
            keys: Keys::new(options),
            postponed: None,
            consumers: vec![Consumer::default(); options.test.concurrency],
            highest: Offsets::new(),
            highest_polled: Offsets::new(),
            next_crash: 0,
            final_limit: 2 * nanos(options.timeout),
        }
    }

    /// Returns `key`, plus, with probability 1/3, all keys that have unpolled messages.
    fn assignment(&self, key: String, random: &mut Random) -> Vec<String> {
        let mut keys = Vec::new();
        if random.random_ratio(1, 3) {
            let unseen =
                self.highest.iter().filter(|&(key, offset)| self.highest_polled.get(key) < Some(offset));
            keys.extend(unseen.map(|(key, _)| key.clone()).filter(|other| *other != key));
        }
        keys.push(key);
        keys
    }

    fn assign(&mut self, worker: usize, operation: &Operation) -> NextAction {
        let positions = &mut self.consumers[worker].positions;
        let keys = operation.value.as_array().into_iter().flatten().filter_map(Value::as_str);
        // As in Maelstrom, a key that is new to the client starts at 0, whatever offset is committed.
        let position = |key: &str| positions.get(key).copied().filter(|_| !operation.is_final).unwrap_or(0);
        *positions = keys.map(|key| (key.to_owned(), position(key))).collect();
        NextAction::Ok(operation.value.clone())
    }

    fn polled(&mut self, worker: usize, logs: Value) -> NextAction {
        let (last, consumer) = (last_offsets(&logs), &mut self.consumers[worker]);
        for key in logs.as_object().into_iter().flat_map(|logs| logs.keys()) {
            raise_offset(
                &mut consumer.positions,
                key,
                last.get(key).map_or(0, |offset| offset.saturating_add(1)),
            );
        }
        consumer.uncommitted = logs;
        if last.is_empty() {
            self.committed(worker)
        } else {
            NextAction::send("commit_offsets", json!({"offsets": last}), None)
        }
    }

    fn committed(&mut self, worker: usize) -> NextAction {
        let consumer = &mut self.consumers[worker];
        let logs = consumer.uncommitted.take();
        for (key, offset) in last_offsets(&logs) {
            raise_offset(&mut self.highest, &key, offset);
            raise_offset(&mut self.highest_polled, &key, offset);
            if consumer.missing.get(&key).is_some_and(|&wanted| wanted <= offset) {
                consumer.missing.remove(&key);
            }
        }
        NextAction::Ok(json!([["poll", logs]]))
    }
}

fn raise_offset(offsets: &mut Offsets, key: &str, offset: i64) {
    offsets.entry(key.to_owned()).and_modify(|highest| *highest = offset.max(*highest)).or_insert(offset);
}

fn last_offsets(logs: &Value) -> Offsets {
    let last = |log: &Value| log.as_array()?.iter().filter_map(|pair| pair[0].as_i64()).max();
    logs.as_object().into_iter().flatten().filter_map(|(key, log)| Some((key.clone(), last(log)?))).collect()
}

impl Script for Kafka {
    fn generate(&mut self, _: usize, elapsed: Nanos, random: &mut Random) -> Operation {
        if elapsed >= self.next_crash {
            // Crashes depend on real time, so draw from a clone to keep the other operations' random numbers stable.
            let gap = random.clone().random_range(0..=2 * CRASH_INTERVAL / self.consumers.len() as Nanos);
            self.next_crash = elapsed + gap;
            return Operation::new("crash", Value::Null);
        }
        let is_assign = random.random_ratio(1, 64);
        let next = self.postponed.unwrap_or_else(|| self.keys.draw(random));
        self.postponed = is_assign.then_some(next);
        match next {
            (key, _) if is_assign => Operation::new("assign", self.assignment(key.to_string(), random)),
            (key, Some(message)) => Operation::new("send", json!([["send", key.to_string(), message]])),
            (_, None) => Operation::new("poll", json!([["poll"]])),
        }
    }

    fn invoke(&mut self, worker: usize, operation: &Operation) -> NextAction {
        let value = &operation.value;
        match operation.f {
            "send" => NextAction::send(
                "send",
                json!({"key": value[0][1], "msg": value[0][2]}),
                Some(Field::integer("offset")),
            ),
            "poll" => {
                NextAction::send("poll", json!({"offsets": self.consumers[worker].positions}), Some(MESSAGES))
            }
            "assign" if operation.is_final => self.assign(worker, operation),
            "assign" => {
                NextAction::send("list_committed_offsets", json!({"keys": value}), Some(OFFSETS_FIELD))
            }
            _ => NextAction::Crash,
        }
    }

    fn resume(&mut self, worker: usize, operation: &Operation, reply: Body) -> NextAction {
        match operation.f {
            "send" => {
                let (key, message, offset) =
                    (&operation.value[0][1], &operation.value[0][2], take(reply, "offset"));
                raise_offset(
                    &mut self.highest,
                    key.as_str().unwrap_or_default(),
                    offset.as_i64().unwrap_or(i64::MAX),
                );
                NextAction::Ok(json!([["send", key, [offset, message]]]))
            }
            "poll" if reply.contains_key("msgs") => self.polled(worker, take(reply, "msgs")),
            "poll" => self.committed(worker),
            _ => self.assign(worker, operation),
        }
    }

    fn has_final_phase(&self) -> bool {
        true
    }

    /// A fresh client polls every key from 0, until it has seen the highest offsets.
    fn generate_final(&mut self, worker: usize, done: usize, elapsed: Nanos) -> Option<(Operation, Nanos)> {
        let consumer = &mut self.consumers[worker];
        if done == 0 {
            consumer.missing = self.highest.clone();
        }
        if consumer.missing.is_empty() || elapsed >= self.final_limit {
            None
        } else if done == 0 {
            Some((Operation::new("crash", Value::Null), 0))
        } else if consumer.positions.is_empty() {
            Some((Operation::new("assign", self.highest.keys().cloned().collect::<Value>()), 0))
        } else {
            Some((Operation::new("poll", json!([["poll"]])), POLL_INTERVAL))
        }
    }

    fn restart(&mut self, worker: usize) {
        self.consumers[worker].positions.clear();
    }
}
