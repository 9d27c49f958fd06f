//! Checks transactions over registers, making the same inferences as `elle.rw-register` does in Maelstrom.
//!
//! Version x of a key precedes version y only if x is the initial null, or if one transaction read x and then wrote y.
//! Reading a value that was never written does not count as an anomaly.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_check::{Edge, Evidence, History, Model, OpStatus, Operation, Relation};
use serde_json::Value;

use super::cycles::{Dependency, Graph, Level};
use super::evidence;
use super::transactions::is_checked_as_read_committed;

/// The maximum number of anti-dependency edges per read. A read of null precedes every write of its key, so without a
/// limit the graph's size would not be linear.
const WRITES_AFTER_NULL: usize = 64;

/// A key and a value; `None` is the initial null.
type Version = (i64, Option<i64>);

/// The first anomaly that Elle would find and that the model forbids.
pub(super) fn anomaly(history: &History, model: Model) -> Option<Evidence> {
    use Model as M;
    let level = match model {
        M::ReadUncommitted => Level::Writes,
        M::ReadCommitted | M::StrongSessionReadCommitted | M::CursorStability => Level::Committed,
        _ if is_checked_as_read_committed(model) => Level::Committed,
        M::ConsistentView => Level::Single,
        M::SnapshotIsolation | M::StrongSessionSnapshotIsolation | M::StrongSnapshotIsolation => {
            Level::Nonadjacent
        }
        _ => Level::Any,
    };
    let forbids_internal = level >= Level::Nonadjacent && model != M::RepeatableRead
        || is_checked_as_read_committed(model) && model != M::MonotonicAtomicView;
    let forbids_lost_update = level >= Level::Single || model == M::CursorStability;
    let facts = Facts::of(history);
    let of_reads = (facts.dirty_read().filter(|_| level >= Level::Committed))
        .or_else(|| facts.internal.clone().filter(|_| forbids_internal))
        .or_else(|| facts.lost_update().filter(|_| forbids_lost_update));
    of_reads.or_else(|| {
        let mut graph = facts.graph();
        match model {
            M::StrictSerializable | M::StrongSnapshotIsolation => graph.add_real_time(history),
            M::StrongSessionReadCommitted
            | M::StrongSessionSnapshotIsolation
            | M::StrongSessionSerializable => {
                graph.add_sessions(history);
            }
            _ => {}
        }
        let (anomaly, cycle) = graph.cycle(level)?;
        let operations: Vec<usize> = cycle.iter().map(|step| step.from).collect();
        let text = format!(
            "No order of these {} transactions is possible: each must precede the next.",
            cycle.len()
        );
        let cycle = cycle.iter().map(|step| facts.edge(step)).collect();
        Some(Evidence { cycle, ..evidence(anomaly, &operations, text) })
    })
}

/// Returns a transaction's steps as `(is_write, version)`.
fn steps(operation: &Operation) -> impl Iterator<Item = (bool, Version)> {
    let value = if operation.outcome == OpStatus::Ok { &operation.told } else { &operation.asked };
    // Clients only write small integers, so `i64::MIN` can represent any non-integer value.
    let number = |value: &Value| (!value.is_null()).then(|| value.as_i64().unwrap_or(i64::MIN));
    let steps = value.as_array().into_iter().flatten();
    steps.filter_map(move |step| Some((step[0] == "w", (step[1].as_i64()?, number(&step[2])))))
}

/// Formats a version, such as `key 3 = 1`.
fn format_version((key, value): Version) -> String {
    match value {
        None => format!("key {key} = null"),
        Some(i64::MIN) => format!("something else than a number from key {key}"),
        Some(value) => format!("key {key} = {value}"),
    }
}

/// The readers and writers of each version. Transactions are identified by operation index.
struct Facts<'h> {
    history: &'h History,
    /// The committed transaction whose last write to a key is this version.
    writers: BTreeMap<Version, usize>,
    /// Aborted and intermediate versions, each with its writer and the anomaly of reading it (G1a or G1b).
    hidden: BTreeMap<Version, (usize, &'static str)>,
    /// The committed transactions whose first access to a key read this version.
    readers: BTreeMap<Version, Vec<usize>>,
    /// The subset of `readers` that then wrote the key.
    overwriters: BTreeMap<Version, Vec<usize>>,
    /// The first read that contradicts an earlier step of its transaction.
    internal: Option<Evidence>,
}

impl<'h> Facts<'h> {
    fn of(history: &'h History) -> Facts<'h> {
        let (writers, hidden, readers, overwriters) = Default::default();
        let mut facts = Facts { history, writers, hidden, readers, overwriters, internal: None };
        history.operations.iter().enumerate().for_each(|(index, operation)| facts.add(index, operation));
        facts
    }

    fn add(&mut self, index: usize, operation: &Operation) {
        let is_ok = operation.outcome == OpStatus::Ok;
        let (mut state, mut written, mut first_reads) = (BTreeMap::new(), BTreeMap::new(), Vec::new());
        for (is_write, version @ (key, value)) in steps(operation) {
            let before = state.insert(key, value);
            if is_write && operation.outcome == OpStatus::Fail {
                self.hidden.insert(version, (index, "G1a"));
            } else if is_write {
                let overwritten = written.insert(key, value).filter(|_| is_ok);
                self.hidden.extend(overwritten.map(|value| ((key, value), (index, "G1b"))));
            } else if let Some(before) = before.filter(|&before| is_ok && before != value) {
                let (name, read, before) =
                    (self.name(index), format_version(version), format_version((key, before)));
                let text = || format!("{name} read {read}, though its own last step left {before}.");
                self.internal.get_or_insert_with(|| evidence("internal", &[index], text()));
            } else if before.is_none() {
                first_reads.push(version);
            }
        }
        if !is_ok {
            return;
        }
        for version in first_reads {
            self.readers.entry(version).or_default().push(index);
            if written.contains_key(&version.0) {
                self.overwriters.entry(version).or_default().push(index);
            }
        }
        self.writers.extend(written.into_iter().map(|version| (version, index)));
    }

    fn name(&self, index: usize) -> String {
        format!("T{}", self.history.operations[index].index)
    }

    fn dirty_read(&self) -> Option<Evidence> {
        let operations = self.history.operations.iter().enumerate();
        operations.filter(|(_, operation)| operation.outcome == OpStatus::Ok).find_map(
            |(reader, operation)| {
                steps(operation).filter(|(is_write, _)| !is_write).find_map(|(_, version)| {
                    let &(writer, anomaly) = self.hidden.get(&version).filter(|hidden| hidden.0 != reader)?;
                    if operation.is_before(&self.history.operations[writer]) {
                        let (name, version) = (self.name(reader), format_version(version));
                        let text = format!("{name} read {version}, which nobody had written by then.");
                        return Some(evidence("unwritten-read", &[reader], text));
                    }
                    let how = if anomaly == "G1a" { "which failed" } else { "which then overwrote it" };
                    let text = format!(
                        "{} read {} from {}, {how}.",
                        self.name(reader),
                        format_version(version),
                        self.name(writer)
                    );
                    Some(evidence(anomaly, &[writer, reader], text))
                })
            },
        )
    }

    fn lost_update(&self) -> Option<Evidence> {
        let (&version, both) = self.overwriters.iter().find(|(_, all)| all.len() > 1)?;
        let (one, other) = (self.name(both[0]), self.name(both[1]));
        let text = format!(
            "{one} and {other} both read {} and overwrote it: one update is lost.",
            format_version(version)
        );
        Some(evidence("lost-update", &both[..2], text))
    }

    fn graph(&self) -> Graph {
        let mut graph = Graph::new(self.history.operations.len());
        for (&version @ (key, value), readers) in &self.readers {
            let mut add = |from, to, relation| graph.add(Dependency { from, to, relation, version });
            let overwriters = self.overwriters.get(&version).map_or(&[][..], Vec::as_slice);
            if let Some(&writer) = self.writers.get(&version) {
                readers.iter().for_each(|&reader| add(writer, reader, Relation::WriteRead));
                overwriters.iter().for_each(|&next| add(writer, next, Relation::WriteWrite));
            }
            let all_writers = self.writers.range(version..=(key, Some(i64::MAX))).map(|(_, &writer)| writer);
            let later: BTreeSet<usize> = match value {
                None => all_writers.take(WRITES_AFTER_NULL).collect(),
                Some(_) => overwriters.iter().copied().take(WRITES_AFTER_NULL).collect(),
            };
            for &reader in readers {
                later.iter().for_each(|&writer| add(reader, writer, Relation::ReadWrite));
            }
        }
        graph
    }

    fn edge(&self, &Dependency { from, to, relation, version }: &Dependency) -> Edge {
        let (first, then, what) = (self.name(from), self.name(to), format_version(version));
        let text = match relation {
            Relation::WriteWrite => format!("{first} wrote {what}, which {then} read and overwrote"),
            Relation::WriteRead => format!("{first} wrote {what}, which {then} read"),
            Relation::ReadWrite => format!("{first} read {what}, which {then} overwrote"),
            Relation::Session => format!("one client ran {first} and then {then}"),
            Relation::RealTime | Relation::Causal => format!("{first} ended before {then} began"),
        };
        let is_of_key = !matches!(relation, Relation::Session | Relation::RealTime);
        Edge {
            from: from as u32,
            to: to as u32,
            relation,
            key: is_of_key.then(|| version.0.to_string().into()),
            text,
        }
    }
}
