//! Generates long, strictly serializable histories of list or register transactions.

use std::collections::VecDeque;

use lightcone_check::{Data, History, OpStatus, Operation};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use serde_json::{Value, json};

/// The number of keys in use at a time.
const KEYS: usize = 10;
/// A key is replaced by a fresh one after this many writes.
const WRITES: usize = 64;

#[derive(Clone, Copy, Debug)]
pub struct Load {
    pub data: Data,
    pub transactions: usize,
    /// Each client runs one transaction at a time.
    pub clients: usize,
    pub seed: u64,
}

impl Default for Load {
    fn default() -> Load {
        Load { data: Data::ListAppend, transactions: 10_000, clients: 20, seed: 1 }
    }
}

/// Generates a history in which each transaction executes atomically between its invocation and its completion.
pub fn history(load: Load) -> History {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(load.seed);
    let mut lists: Vec<(usize, Vec<Value>)> = (0..KEYS).map(|name| (name, Vec::new())).collect();
    let mut next = KEYS;
    let write = if load.data == Data::ListAppend { "append" } else { "w" };
    let processes = (0..load.clients).map(|client| client.to_string().into()).collect();
    let mut history = History { processes, ..History::default() };
    let mut idle: VecDeque<usize> = (0..load.clients).collect();
    // The running transactions, as (operation index, already executed).
    let mut open: Vec<(usize, bool)> = Vec::new();
    let mut at = 0;
    while history.operations.len() < load.transactions || !open.is_empty() {
        let begins = history.operations.len() < load.transactions
            && !idle.is_empty()
            && (open.is_empty() || random.random_range(0..3) == 0);
        if begins {
            let client = idle.remove(random.random_range(0..idle.len())).unwrap_or(0);
            open.push((history.operations.len(), false));
            let steps: Vec<Value> = (0..random.random_range(1..=4))
                .map(|_| {
                    json!([
                        if random.random_range(0..2) == 0 { "r" } else { write },
                        random.random_range(0..KEYS),
                        null
                    ])
                })
                .collect();
            history.operations.push(Operation {
                index: at,
                process: client as u32,
                f: "txn".into(),
                key: None,
                asked: Value::Null,
                told: Value::Array(steps),
                outcome: OpStatus::Ok,
                began: at as u32,
                ended: None,
            });
            at += 1;
            continue;
        }
        let position = random.random_range(0..open.len());
        let (number, is_done) = &mut open[position];
        let operation = &mut history.operations[*number];
        if !*is_done {
            for step in operation.told.as_array_mut().into_iter().flatten() {
                act(load.data, step, &mut lists, &mut next);
            }
            *is_done = true;
            continue;
        }
        operation.ended = Some(at as u32);
        at += 1;
        idle.push_back(operation.process as usize);
        open.swap_remove(position);
    }
    history.times = vec![None; at as usize];
    history
}

fn act(data: Data, step: &mut Value, lists: &mut [(usize, Vec<Value>)], next: &mut usize) {
    let index = step[1].as_u64().unwrap_or(0) as usize;
    let (name, list) = &mut lists[index];
    step[1] = name.to_string().into();
    if step[0] == "r" {
        let last = || list.last().cloned().unwrap_or_default();
        step[2] = if data == Data::ListAppend { Value::Array(list.clone()) } else { last() };
        return;
    }
    list.push((list.len() + 1).into());
    step[2] = list.len().into();
    if list.len() == WRITES {
        (*name, *list) = (*next, Vec::new());
        *next += 1;
    }
}

/// Makes a read in the middle of a history miss the last writes.
pub fn forget(history: &mut History, writes: u64) {
    let middle = history.operations.len() / 2;
    for operation in &mut history.operations[middle..] {
        let Some(steps) = operation.told.as_array_mut().filter(|steps| steps.len() == 1) else { continue };
        let [f, _, read] = steps[0].as_array_mut().map_or(&mut [][..], Vec::as_mut_slice) else { continue };
        match read {
            _ if f != "r" => {}
            Value::Array(list) if list.len() > writes as usize => {
                return list.truncate(list.len() - writes as usize);
            }
            Value::Number(value) if value.as_u64() > Some(writes) => {
                *read = (value.as_u64().unwrap_or(0) - writes).into();
                return;
            }
            _ => {}
        }
    }
}
