//! The workloads txn-list-append and txn-rw-register, and the choice of keys that kafka shares with them.

use rand::RngExt;
use serde_json::{Value, json};

use super::{Body, Field, Nanos, NextAction, Operation, Options, Random, Script, take};
use crate::run::client::is_list_of;

/// The keys in use. Each is twice as likely as the one before it.
pub(super) struct Keys {
    /// Each key, and the number of writes to it.
    active: Vec<(u64, u32)>,
    next_key: u64,
    max_writes: u32,
}

impl Keys {
    pub fn new(options: &Options) -> Keys {
        let count = u64::from(options.key_count);
        Keys {
            active: (0..count).map(|key| (key, 0)).collect(),
            next_key: count,
            max_writes: options.max_writes_per_key,
        }
    }

    /// Returns a read `(key, None)` or a write `(key, Some(value))`, with equal probability.
    pub fn draw(&mut self, random: &mut Random) -> (u64, Option<u32>) {
        let index = loop {
            let from_end = random.random::<u64>().trailing_zeros() as usize;
            if let Some(index) = self.active.len().checked_sub(from_end + 1) {
                break index;
            }
        };
        let (key, writes) = &mut self.active[index];
        if random.random() {
            return (*key, None);
        }
        if *writes == self.max_writes {
            (*key, *writes) = (self.next_key, 0);
            self.next_key += 1;
        }
        *writes += 1;
        (*key, Some(*writes))
    }
}

pub(super) struct Transactions {
    /// `append` or `w`.
    write: &'static str,
    keys: Keys,
    max_length: u32,
}

impl Transactions {
    pub fn new(options: &Options, write: &'static str) -> Transactions {
        Transactions { write, keys: Keys::new(options), max_length: options.max_txn_length }
    }
}

const LIST_TXN: Field = Field {
    name: "txn",
    shape: r#"a list of ["r", key, list or null] and ["append", key, element]"#,
    fits: |txn| is_txn(txn, |f, value| f == "append" || f == "r" && is_list_of(value, |_| true)),
};

const REGISTER_TXN: Field = Field {
    name: "txn",
    shape: r#"a list of ["r", key, value] and ["w", key, value]"#,
    fits: |txn| is_txn(txn, |f, _| f == "r" || f == "w"),
};

fn is_txn(txn: &Value, fits: fn(&str, &Value) -> bool) -> bool {
    is_list_of(
        txn,
        |step| matches!(step.as_array().map(Vec::as_slice), Some([Value::String(f), _, value]) if fits(f, value)),
    )
}

impl Script for Transactions {
    fn generate(&mut self, _: usize, _: Nanos, random: &mut Random) -> Operation {
        let steps = (0..random.random_range(1..=self.max_length)).map(|_| match self.keys.draw(random) {
            (key, None) => json!(["r", key, null]),
            (key, Some(value)) => json!([self.write, key, value]),
        });
        Operation::new("txn", steps.collect::<Value>())
    }

    fn invoke(&mut self, _: usize, operation: &Operation) -> NextAction {
        NextAction::send(
            "txn",
            json!({"txn": operation.value}),
            Some(if self.write == "w" { REGISTER_TXN } else { LIST_TXN }),
        )
    }

    fn resume(&mut self, _: usize, _: &Operation, reply: Body) -> NextAction {
        let txn = take(reply, "txn");
        NextAction::Ok(if txn.is_null() { json!([]) } else { txn })
    }
}
