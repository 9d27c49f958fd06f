//! A naive baseline for list-append histories: adds an edge for every dependency and every pair ordered in real time,
//! then searches depth-first for a cycle. Assumes that all reads agree on the order of appends.

use std::collections::BTreeMap;

use lightcone_check::{History, OpStatus};
use serde_json::Value;

pub fn is_strict_serializable(history: &History) -> bool {
    let operations = &history.operations;
    let mut writers: BTreeMap<(String, String), usize> = BTreeMap::new();
    let mut longest: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut reads = Vec::new();
    for (number, operation) in operations.iter().enumerate().filter(|(_, it)| it.outcome == OpStatus::Ok) {
        for step in operation.told.as_array().into_iter().flatten() {
            let key = step[1].to_string();
            let Some(list) = step[2].as_array() else {
                writers.insert((key, step[2].to_string()), number);
                continue;
            };
            let list: Vec<String> = list.iter().map(Value::to_string).collect();
            let known = longest.entry(key.clone()).or_default();
            if list.len() > known.len() {
                *known = list.clone();
            }
            reads.push((number, key, list));
        }
    }
    let mut next: Vec<Vec<usize>> = operations
        .iter()
        .map(|one| (0..operations.len()).filter(|&other| one.is_before(&operations[other])).collect())
        .collect();
    let mut add = |from: Option<&usize>, to: Option<&usize>| {
        if let (Some(&from), Some(&to)) = (from, to)
            && from != to
        {
            next[from].push(to);
        }
    };
    let writer = |key: &String, value: Option<&String>| writers.get(&(key.clone(), value?.clone()));
    for (key, list) in &longest {
        list.windows(2).for_each(|pair| add(writer(key, Some(&pair[0])), writer(key, Some(&pair[1]))));
    }
    for (reader, key, list) in &reads {
        add(writer(key, list.last()), Some(reader));
        add(Some(reader), writer(key, longest[key].get(list.len())));
    }
    has_no_cycle(&next)
}

fn has_no_cycle(next: &[Vec<usize>]) -> bool {
    // 0: unvisited, 1: on the current path, 2: finished.
    let mut met = vec![0; next.len()];
    for start in 0..next.len() {
        let mut way = vec![(start, 0)];
        while let Some((node, index)) = way.pop() {
            if index == 0 && met[node] == 2 {
                continue;
            }
            met[node] = 1;
            match next[node].get(index) {
                None => met[node] = 2,
                Some(&to) if met[to] == 1 => return false,
                Some(&to) => way.extend([(node, index + 1), (to, 0)]),
            }
        }
    }
    true
}
