//! Generates long, linearizable histories of a key-value store of strings.

use lightcone_check::{History, OpStatus, Operation};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use serde_json::{Value, json};

/// Generates a history in which each operation takes effect between its invocation and its completion.
pub fn history(operations: usize, clients: usize, keys: usize, seed: u64) -> History {
    let mut draw = SplitMix64::seed_from_u64(seed);
    let mut held = vec![String::new(); keys];
    let processes = (0..clients).map(|client| format!("c{client}").into()).collect();
    let mut history = History { processes, ..History::default() };
    // Each client's outstanding call, as (operation index, key, has taken effect).
    let mut open: Vec<Option<(usize, usize, bool)>> = vec![None; clients];
    while history.operations.len() < operations || open.iter().any(Option::is_some) {
        let client = draw.random_range(0..clients);
        let at = history.times.len() as u32;
        match &mut open[client] {
            None if history.operations.len() == operations => continue,
            None => {
                let key = draw.random_range(0..keys);
                let f = ["get", "get", "put", "append"][draw.random_range(0..4)];
                open[client] = Some((history.operations.len(), key, false));
                history.operations.push(Operation {
                    index: at.into(),
                    process: client as u32,
                    f: f.into(),
                    key: Some(key.to_string().into()),
                    asked: if f == "get" { Value::Null } else { json!(format!("{at};")) },
                    told: Value::Null,
                    outcome: OpStatus::Ok,
                    began: at,
                    ended: None,
                });
            }
            Some((position, key, is_done @ false)) => {
                *is_done = true;
                let one = &mut history.operations[*position];
                let written = one.asked.as_str().unwrap_or_default();
                match &*one.f {
                    "put" => written.clone_into(&mut held[*key]),
                    "append" => held[*key].push_str(written),
                    _ => one.told = held[*key].as_str().into(),
                }
                continue;
            }
            Some((position, _, true)) => {
                history.operations[*position].ended = Some(at);
                open[client] = None;
            }
        }
        history.times.push(None);
    }
    history
}
