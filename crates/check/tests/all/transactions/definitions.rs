//! A brute-force reference, written independently of the checker. Tries every version order for Adya's levels, and
//! every commit order for those of Biswas and Enea.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_check::{Data, History, OpStatus};
use serde_json::Value;

/// A read of other transactions' writes: (reader, step, key, values). A register has at most one value.
type Read = (usize, usize, String, Vec<i64>);
/// For each transaction, a bit set of its successors.
type Edges = Vec<u32>;

#[derive(Default)]
struct Observation {
    /// Maps (key, value) to its writer, and to whether that was the writer's last write to the key.
    writers: BTreeMap<(String, i64), (usize, bool)>,
    /// The (writer, value) of each write to a key, in step order.
    writes: BTreeMap<String, Vec<(usize, i64)>>,
    reads: Vec<Read>,
    garbage: bool,
    doubled: bool,
    uncommitted: bool,
    internal: bool,
    lost: bool,
    committed: Vec<bool>,
}

fn steps(value: &Value) -> Vec<(bool, String, Vec<i64>)> {
    let step = |step: &Value| {
        let list = match &step[2] {
            Value::Array(list) => list.iter().map(|value| value.as_i64().unwrap()).collect(),
            value => value.as_i64().into_iter().collect(),
        };
        (step[0] == "r", step[1].as_str().unwrap().to_owned(), list)
    };
    value.as_array().unwrap().iter().map(step).collect()
}

fn see(data: Data, history: &History) -> Observation {
    let mut seen = Observation::default();
    let operations = &history.operations;
    let did: Vec<_> = operations
        .iter()
        .map(|operation| steps(if operation.told.is_null() { &operation.asked } else { &operation.told }))
        .collect();
    for (writer, did) in did.iter().enumerate() {
        for (index, (is_read, key, value)) in did.iter().enumerate() {
            if !is_read {
                let is_last = !did[index + 1..].iter().any(|(is_read, other, _)| !is_read && other == key);
                seen.writers.insert((key.clone(), value[0]), (writer, is_last));
                seen.writes.entry(key.clone()).or_default().push((writer, value[0]));
            }
        }
    }
    seen.committed = operations.iter().map(|operation| operation.outcome == OpStatus::Ok).collect();
    let mut lists: BTreeMap<String, Vec<Vec<i64>>> = BTreeMap::new();
    for (reader, did) in did.iter().enumerate() {
        if operations[reader].outcome != OpStatus::Ok {
            continue;
        }
        for (index, (is_read, key, value)) in did.iter().enumerate() {
            if !is_read {
                continue;
            }
            let own = did[..index].iter().filter(|(is_read, other, _)| !is_read && other == key);
            let own: Vec<i64> = own.map(|(_, _, value)| value[0]).collect();
            let mut others = value.clone();
            let mut is_own = false;
            let mut is_stray = false;
            if data == Data::ListAppend {
                if value.ends_with(&own) {
                    others.truncate(value.len() - own.len());
                } else {
                    is_stray = true;
                }
            } else if let Some(last) = own.last() {
                is_own = value == &[*last];
                is_stray = !is_own;
            }
            if is_own {
                continue;
            }
            seen.internal |= is_stray;
            for value in &others {
                match seen.writers.get(&(key.clone(), *value)) {
                    None => seen.garbage = true,
                    Some(&(writer, _)) => match operations[writer].outcome {
                        OpStatus::Fail => seen.uncommitted = true,
                        _ => seen.committed[writer] = true,
                    },
                }
            }
            seen.doubled |= others.iter().collect::<BTreeSet<_>>().len() < others.len();
            if is_stray {
                continue;
            }
            lists.entry(key.clone()).or_default().push(value.clone());
            seen.uncommitted |= others
                .iter()
                .any(|value| seen.writers.get(&(key.clone(), *value)).is_some_and(|it| it.0 == reader));
            if let Some(&(writer, is_last)) =
                others.last().and_then(|last| seen.writers.get(&(key.clone(), *last)))
            {
                seen.uncommitted |= !is_last && writer != reader;
            }
            seen.reads.push((reader, index, key.clone(), others));
        }
    }
    if data == Data::ListAppend {
        for lists in lists.values() {
            let is_start =
                |one: &Vec<i64>, other: &Vec<i64>| one.starts_with(other) || other.starts_with(one);
            seen.uncommitted |= lists.iter().any(|one| lists.iter().any(|other| !is_start(one, other)));
        }
    }
    for (one, _, key, version) in &seen.reads {
        for (other, _, other_key, other_version) in &seen.reads {
            let writes =
                |who: &usize| seen.writes.get(key).is_some_and(|writes| writes.iter().any(|it| it.0 == *who));
            seen.lost |=
                one != other && key == other_key && version == other_version && writes(one) && writes(other);
        }
    }
    seen
}

fn permutations<T: Clone>(items: &[T]) -> Vec<Vec<T>> {
    if items.is_empty() {
        return vec![Vec::new()];
    }
    let mut all = Vec::new();
    for index in 0..items.len() {
        let mut rest = items.to_vec();
        let first = rest.remove(index);
        all.extend(permutations(&rest).into_iter().map(|mut rest| {
            rest.insert(0, first.clone());
            rest
        }));
    }
    all
}

/// Returns every version order of a key that its reads allow, as (writer, value) lists.
fn orders(data: Data, seen: &Observation, key: &str) -> Vec<Vec<(usize, i64)>> {
    let writes = seen.writes[key].iter().filter(|(writer, _)| seen.committed[*writer]);
    if data == Data::RwRegister {
        let last: Vec<(usize, i64)> =
            writes.copied().filter(|it| seen.writers[&(key.to_owned(), it.1)].1).collect();
        return permutations(&last);
    }
    let reads = seen.reads.iter().filter(|read| read.2 == key).map(|read| &read.3);
    let mut longest: &[i64] = &[];
    for read in reads {
        if read.len() > longest.len() {
            longest = read;
        }
    }
    let shown =
        longest.iter().filter_map(|&value| Some((seen.writers.get(&(key.to_owned(), value))?.0, value)));
    let shown: Vec<(usize, i64)> = shown.filter(|(writer, _)| seen.committed[*writer]).collect();
    let rest: Vec<(usize, i64)> = writes.copied().filter(|(_, value)| !longest.contains(value)).collect();
    permutations(&rest).into_iter().map(|rest| shown.iter().copied().chain(rest).collect()).collect()
}

fn closed(edges: &Edges) -> Edges {
    let mut closed = edges.clone();
    for middle in 0..closed.len() {
        for from in 0..closed.len() {
            if closed[from] >> middle & 1 == 1 {
                closed[from] |= closed[middle];
            }
        }
    }
    closed
}

fn has_cycle(edges: &Edges) -> bool {
    closed(edges).iter().enumerate().any(|(node, to)| to >> node & 1 == 1)
}

fn union(one: &Edges, other: &Edges) -> Edges {
    one.iter().zip(other).map(|(one, other)| one | other).collect()
}

/// Returns the paths of one dependency, optionally followed by one anti-dependency.
fn with_missed(depends: &Edges, missed: &Edges) -> Edges {
    let follow = |to: u32| {
        (0..missed.len()).filter(|node| to >> node & 1 == 1).fold(to, |all, node| all | missed[node])
    };
    depends.iter().map(|&to| follow(to)).collect()
}

fn all_choices<T: Clone>(choices: &[Vec<T>]) -> Vec<Vec<T>> {
    choices.iter().fold(vec![Vec::new()], |all, choices| {
        let more = |some: &Vec<T>| {
            let some = some.clone();
            choices
                .iter()
                .map(move |choice| some.iter().chain([choice]).cloned().collect())
                .collect::<Vec<Vec<T>>>()
        };
        all.iter().flat_map(more).collect()
    })
}

pub fn verdicts(data: Data, history: &History) -> BTreeMap<&'static str, bool> {
    let seen = see(data, history);
    let count = history.operations.len();
    let mut real = vec![0; count];
    let mut session = vec![0; count];
    for (one, first) in history.operations.iter().enumerate() {
        for (other, second) in history.operations.iter().enumerate() {
            if seen.committed[one]
                && seen.committed[other]
                && first.ended.is_some_and(|ended| ended < second.began)
            {
                real[one] |= 1 << other;
                session[one] |= u32::from(first.process == second.process) << other;
            }
        }
    }
    let mut holds: BTreeMap<&'static str, bool> = BTreeMap::new();
    let keys: Vec<&String> = seen.writes.keys().collect();
    let choices: Vec<_> = keys.iter().map(|key| orders(data, &seen, key)).collect();
    for order in all_choices(&choices) {
        let (writes, reads, missed) = dependencies(&seen, count, &keys, &order);
        let mut note = |model, fits: bool| *holds.entry(model).or_default() |= fits;
        note("read-uncommitted", !has_cycle(&writes));
        let none = vec![0; count];
        for (time, models) in [
            (&none, ["read-committed", "consistent-view", "snapshot-isolation", "serializable"]),
            (
                &session,
                [
                    "strong-session-read-committed",
                    "",
                    "strong-session-snapshot-isolation",
                    "strong-session-serializable",
                ],
            ),
            (&real, ["", "", "strong-snapshot-isolation", "strict-serializable"]),
        ] {
            let depends = union(&union(&writes, &reads), time);
            let all = closed(&depends);
            let back =
                |from: usize| (0..count).any(|to| missed[from] >> to & 1 == 1 && all[to] >> from & 1 == 1);
            note(models[0], !has_cycle(&depends));
            note(models[1], !has_cycle(&depends) && !(0..count).any(back));
            note(models[2], !has_cycle(&with_missed(&depends, &missed)));
            note(models[3], !has_cycle(&union(&depends, &missed)));
        }
    }
    holds.remove("");
    axioms(&seen, history, &keys, &choices, &session, &mut holds);
    holds.insert("cursor-stability", holds["read-committed"] && !seen.lost);
    holds.insert("repeatable-read", holds["serializable"]);
    for (model, holds) in &mut holds {
        let sees_itself = [
            "read-uncommitted",
            "read-committed",
            "cursor-stability",
            "consistent-view",
            "monotonic-atomic-view",
            "strong-session-read-committed",
        ];
        *holds &= !seen.garbage && !seen.doubled;
        *holds &= *model == "read-uncommitted" || !seen.uncommitted;
        *holds &= sees_itself.contains(model) || !seen.internal;
    }
    holds
}

/// Returns Adya's (ww, wr, rw) dependencies under one version order.
fn dependencies(
    seen: &Observation,
    count: usize,
    keys: &[&String],
    order: &[Vec<(usize, i64)>],
) -> (Edges, Edges, Edges) {
    let (mut writes, mut reads, mut missed) = (vec![0; count], vec![0; count], vec![0; count]);
    let add = |edges: &mut Edges, from: usize, to: usize| edges[from] |= u32::from(from != to) << to;
    for order in order {
        for pair in order.windows(2) {
            add(&mut writes, pair[0].0, pair[1].0);
        }
    }
    for (reader, _, key, version) in &seen.reads {
        let Some(index) = keys.iter().position(|known| *known == key) else { continue };
        let order = &order[index];
        let next = match version.last() {
            None => 0,
            Some(last) => {
                // Only a transaction's last write to a register is a version.
                let writer = seen.writers.get(&(key.clone(), *last)).map(|it| it.0);
                let index = order.iter().position(|it| it.1 == *last);
                let index = index.or_else(|| order.iter().position(|it| Some(it.0) == writer));
                let Some(index) = index else { continue };
                add(&mut reads, order[index].0, *reader);
                index + 1
            }
        };
        if let Some((writer, _)) = order.get(next) {
            add(&mut missed, *reader, *writer);
        }
    }
    (writes, reads, missed)
}

/// Checks Biswas and Enea's axioms under every commit order, and records in `holds` which levels are satisfied.
fn axioms(
    seen: &Observation,
    history: &History,
    keys: &[&String],
    choices: &[Vec<Vec<(usize, i64)>>],
    session: &Edges,
    holds: &mut BTreeMap<&'static str, bool>,
) {
    let count = history.operations.len();
    let mut must = vec![0; count];
    // Collect the pairs of writers that all version orders agree on.
    for orders in choices {
        let pairs = |order: &Vec<(usize, i64)>| -> BTreeSet<(usize, usize)> {
            let later = |(index, one): (usize, &(usize, i64))| {
                let one = one.0;
                order[index + 1..]
                    .iter()
                    .filter(move |other| other.0 != one)
                    .map(move |other| (one, other.0))
                    .collect::<Vec<_>>()
            };
            order.iter().enumerate().flat_map(later).collect()
        };
        let common = orders.iter().map(pairs).reduce(|one, other| &one & &other).unwrap_or_default();
        common.into_iter().for_each(|(one, other)| must[one] |= 1 << other);
    }
    let mut reads = Vec::new();
    let mut from = vec![0; count];
    for (reader, step, key, version) in &seen.reads {
        let writer = version.last().map(|last| seen.writers.get(&(key.clone(), *last)).map(|it| it.0));
        if writer
            .is_some_and(|writer| writer.is_none_or(|writer| writer == *reader || !seen.committed[writer]))
        {
            continue;
        }
        let writer = writer.flatten();
        writer.into_iter().for_each(|writer| from[writer] |= 1 << reader);
        reads.push((*reader, *step, key, writer));
    }
    let writes =
        |writer: usize, key: &String| keys.contains(&key) && seen.writes[key].iter().any(|it| it.0 == writer);
    let committed: Vec<usize> = (0..count).filter(|&transaction| seen.committed[transaction]).collect();
    let none = vec![0; count];
    for order in permutations(&committed) {
        let mut places = vec![0; count];
        order.iter().enumerate().for_each(|(index, &transaction)| places[transaction] = index + 1);
        let follows = |edges: &Edges| {
            (0..count).all(|one| {
                (0..count).all(|other| edges[one] >> other & 1 == 0 || places[one] < places[other])
            })
        };
        for (time, names) in [
            (&none, ["monotonic-atomic-view", "read-atomic", "txn-causal", "prefix"]),
            (session, ["", "session-read-atomic", "transactional-causal", "session-prefix"]),
        ] {
            let direct = union(&from, time);
            let fits = follows(&must) && follows(&direct);
            let led = closed(&direct);
            let before = |one: usize, reader: usize| {
                (0..count).any(|middle| direct[middle] >> reader & 1 == 1 && places[one] <= places[middle])
            };
            let earlier = |one: usize, reader: usize, step: usize| {
                reads.iter().any(|read| read.0 == reader && read.1 < step && read.3 == Some(one))
            };
            for (name, level) in names.into_iter().zip(0..) {
                let sees = |one: usize, reader: usize, step: usize| match level {
                    0 => earlier(one, reader, step),
                    1 => direct[one] >> reader & 1 == 1,
                    2 => led[one] >> reader & 1 == 1,
                    _ => before(one, reader),
                };
                let fits = fits
                    && reads.iter().all(|&(reader, step, key, writer)| {
                        let last = writer.map_or(0, |writer| places[writer]);
                        committed.iter().all(|&one| {
                            let is_other = one != reader && Some(one) != writer && writes(one, key);
                            !is_other || !sees(one, reader, step) || places[one] < last
                        })
                    });
                *holds.entry(name).or_default() |= fits;
            }
        }
    }
    holds.remove("");
}
