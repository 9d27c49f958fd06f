//! The workloads without keys: echo, unique-ids, broadcast, g-set and the counters.

use rand::RngExt;
use serde_json::{Value, json};

use super::{Body, Field, Nanos, NextAction, Operation, Random, Script, take};

pub(super) struct Echo;

impl Script for Echo {
    fn generate(&mut self, _: usize, _: Nanos, random: &mut Random) -> Operation {
        Operation::new("echo", format!("Please echo {}", random.random_range(0..128)))
    }

    fn invoke(&mut self, _: usize, operation: &Operation) -> NextAction {
        NextAction::send("echo", json!({"echo": operation.value}), Some(Field::any("echo")))
    }

    fn resume(&mut self, _: usize, _: &Operation, reply: Body) -> NextAction {
        NextAction::Ok(reply.into())
    }
}

pub(super) struct UniqueIds;

impl Script for UniqueIds {
    fn generate(&mut self, _: usize, _: Nanos, _: &mut Random) -> Operation {
        Operation::new("generate", Value::Null)
    }

    fn invoke(&mut self, _: usize, _: &Operation) -> NextAction {
        NextAction::send("generate", json!({}), Some(Field::any("id")))
    }

    fn resume(&mut self, _: usize, _: &Operation, reply: Body) -> NextAction {
        NextAction::Ok(take(reply, "id"))
    }
}

/// Broadcast and g-set, which differ only in the names of one request and two fields.
pub(super) struct Set {
    add: &'static str,
    element: &'static str,
    elements: &'static str,
    next_element: u64,
}

impl Set {
    pub fn new(add: &'static str, element: &'static str, elements: &'static str) -> Set {
        Set { add, element, elements, next_element: 0 }
    }
}

impl Script for Set {
    fn generate(&mut self, _: usize, _: Nanos, random: &mut Random) -> Operation {
        if random.random() {
            return Operation::new("read", Value::Null);
        }
        self.next_element += 1;
        Operation::new(self.add, self.next_element - 1)
    }

    fn invoke(&mut self, _: usize, operation: &Operation) -> NextAction {
        match operation.f {
            "read" => NextAction::send("read", json!({}), Some(Field::list(self.elements))),
            _ => NextAction::send(self.add, json!({self.element: operation.value}), None),
        }
    }

    fn resume(&mut self, _: usize, operation: &Operation, reply: Body) -> NextAction {
        NextAction::Ok(match (operation.f, take(reply, self.elements)) {
            ("read", Value::Null) => json!([]),
            ("read", elements) => elements,
            _ => operation.value.clone(),
        })
    }

    fn has_final_phase(&self) -> bool {
        true
    }
}

pub(super) struct Counter {
    /// The smallest delta to add. Adds with smaller deltas are discarded, which leaves g-counter with twice as many
    /// reads as adds.
    pub least_delta: i64,
}

impl Script for Counter {
    fn generate(&mut self, _: usize, _: Nanos, random: &mut Random) -> Operation {
        loop {
            if random.random() {
                return Operation::new("read", Value::Null);
            }
            let delta: i64 = random.random_range(-5..5);
            if delta >= self.least_delta {
                return Operation::new("add", delta);
            }
        }
    }

    fn invoke(&mut self, _: usize, operation: &Operation) -> NextAction {
        match operation.f {
            "read" => NextAction::send("read", json!({}), Some(Field::integer("value"))),
            _ => NextAction::send("add", json!({"delta": operation.value}), None),
        }
    }

    fn resume(&mut self, _: usize, operation: &Operation, reply: Body) -> NextAction {
        NextAction::Ok(if operation.f == "read" { take(reply, "value") } else { operation.value.clone() })
    }

    fn has_final_phase(&self) -> bool {
        true
    }
}
