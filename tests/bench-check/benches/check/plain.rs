//! A baseline linearizability checker.
//!
//! This is Wing and Gong's search with Lowe's memoisation, as in Porcupine. It partitions by key and uses bitsets, with
//! no other optimisations.

use std::collections::{BTreeMap, HashSet};
use std::hash::Hash;
use std::time::{Duration, Instant};

use lightcone_check::{History, OpStatus, Operation};
use serde_json::Value;

/// The baseline's time limit per history.
const PATIENCE: Duration = Duration::from_secs(20);

/// Applies an operation to a state. Returns `None` if the recorded result is impossible in that state.
type Apply<S> = fn(&S, &Operation) -> Option<S>;

pub fn register(state: &Value, one: &Operation) -> Option<Value> {
    match &*one.f {
        "read" => (one.outcome != OpStatus::Ok || one.told == *state).then(|| state.clone()),
        "write" => Some(one.asked.clone()),
        _ if *state == one.asked[0] => (one.outcome != OpStatus::Fail).then(|| one.asked[1].clone()),
        _ => (one.outcome != OpStatus::Ok).then(|| state.clone()),
    }
}

pub fn text(state: &String, one: &Operation) -> Option<String> {
    match &*one.f {
        "get" => (one.outcome != OpStatus::Ok || one.told == **state).then(|| state.clone()),
        "put" => Some(one.asked.as_str()?.to_owned()),
        _ => Some(format!("{state}{}", one.asked.as_str()?)),
    }
}

/// Returns whether the history is linearizable, or `None` on timeout.
pub fn one_order<S: Clone + Eq + Hash>(history: &History, initial: &S, apply: Apply<S>) -> Option<bool> {
    let start = Instant::now();
    let mut by_key: BTreeMap<_, Vec<&Operation>> = BTreeMap::new();
    let took_part = |one: &&Operation| one.outcome != OpStatus::Fail || one.f == "cas";
    for one in history.operations.iter().filter(took_part) {
        by_key.entry(&one.key).or_default().push(one);
    }
    for all in by_key.values() {
        let mut done = vec![0_u64; all.len().div_ceil(64)];
        let mut state = initial.clone();
        let mut seen = HashSet::new();
        // The backtracking stack: each linearized operation's index, and the state before it.
        let mut path: Vec<(usize, S)> = Vec::new();
        let mut next = 0;
        while path.len() < all.len() {
            if start.elapsed() > PATIENCE {
                return None;
            }
            let is_done = |at: usize, done: &[u64]| done[at / 64] >> (at % 64) & 1 == 1;
            let mut first_end = u32::MAX;
            let mut found = None;
            for (at, one) in all.iter().enumerate() {
                if one.began > first_end {
                    break;
                }
                if is_done(at, &done) {
                    continue;
                }
                first_end = first_end.min(one.ended.unwrap_or(u32::MAX));
                if at < next {
                    continue;
                }
                let Some(after) = apply(&state, one) else { continue };
                done[at / 64] |= 1 << (at % 64);
                if seen.insert((done.clone(), after.clone())) {
                    found = Some((at, after));
                    break;
                }
                done[at / 64] &= !(1 << (at % 64));
            }
            if let Some((at, after)) = found {
                path.push((at, std::mem::replace(&mut state, after)));
                next = 0;
            } else {
                let Some((at, before)) = path.pop() else { return Some(false) };
                done[at / 64] &= !(1 << (at % 64));
                state = before;
                next = at + 1;
            }
        }
    }
    Some(true)
}
