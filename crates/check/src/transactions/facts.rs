//! Facts inferred from reads: each version's writer, the version order, and anomalies independent of that order.

use std::collections::{BTreeMap, BTreeSet};

use ecow::EcoString;
use serde_json::Value;

use super::transcript::{Access, KeyAccess, Transcript};
use super::words;
use crate::history::{History, OpStatus};
use crate::judge::BadHistory;
use crate::model::Data;
use crate::value::Notation;
use crate::verdict::{Edge, Evidence, Relation};

/// The facts inferred from a history. Transactions are identified by their index in the history.
#[derive(Debug)]
pub(super) struct Facts<'a> {
    pub history: &'a History,
    pub notation: Notation,
    pub data: Data,
    pub keys: Vec<EcoString>,
    pub steps: Vec<Vec<KeyAccess<'a>>>,
    /// Whether each transaction committed: it was acknowledged, or its outcome is unknown and one of its writes was
    /// read.
    pub committed: Vec<bool>,
    pub versions: Vec<Versions>,
    /// One example of each anomaly that is independent of the version order.
    pub phenomena: BTreeMap<&'static str, Evidence>,
    /// All writes, sorted by key and value.
    written: Vec<WriteRecord<'a>>,
}

/// The versions of one key, excluding the initial one.
#[derive(Debug, Default, PartialEq)]
pub(super) struct Versions {
    /// The writers in version order, as far as list reads reveal it.
    pub order: Vec<u32>,
    /// The writers of the remaining versions, which follow `order` in an unknown order. Sorted by index.
    pub loose: Vec<u32>,
    /// All committed writers, sorted by index.
    pub writers: Vec<u32>,
    /// Sorted by version, then by reader.
    pub reads: Vec<Read>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Read {
    pub version: Version,
    pub reader: u32,
    /// The index of the step within the reading transaction.
    pub step: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Version {
    /// The version after this many entries of `Versions::order`. 0 is the initial version.
    After(u32),
    /// The version written by this transaction, which is in `Versions::loose`.
    Of(u32),
}

impl Versions {
    /// Returns the writer of a version, or `None` for the initial version.
    pub fn writer(&self, version: Version) -> Option<u32> {
        match version {
            Version::After(count) => (count as usize).checked_sub(1).map(|last| self.order[last]),
            Version::Of(writer) => Some(writer),
        }
    }

    /// Returns the transactions that read the version of `writer`, which is in `loose`.
    pub fn readers(&self, writer: u32) -> impl Iterator<Item = u32> + use<'_> {
        let first = self.reads.partition_point(|read| read.version < Version::Of(writer));
        self.reads[first..]
            .iter()
            .take_while(move |read| read.version == Version::Of(writer))
            .map(|read| read.reader)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Atom<'a> {
    Number(i64),
    Text(&'a str),
    Other(String),
}

impl<'a> From<&'a Value> for Atom<'a> {
    fn from(value: &'a Value) -> Atom<'a> {
        match value {
            Value::String(text) => Atom::Text(text),
            other => other.as_i64().map_or_else(|| Atom::Other(other.to_string()), Atom::Number),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct WriteRecord<'a> {
    key: u32,
    value: Atom<'a>,
    writer: u32,
    /// Whether this is the transaction's last write to the key.
    is_last: bool,
}

/// A read of other transactions' writes.
#[derive(Clone, Copy, Debug)]
struct Observation<'a> {
    reader: u32,
    step: u32,
    /// The full result of the read.
    whole: &'a [Value],
    /// The result without the transaction's own appends.
    others: &'a [Value],
    /// Whether the transaction writes the key as well.
    writes: bool,
    /// Whether the read contradicts the transaction's own writes. Such a read says nothing about the version order.
    is_stray: bool,
}

/// For a list that was read: the write that appended each element, and the position of the first anomaly of each kind.
#[derive(Debug, Default)]
struct ListSources {
    /// Each element's index in `Facts::written`, or `None` if it was never written.
    written: Vec<Option<usize>>,
    /// The position of the first element that was never written.
    garbage: Option<usize>,
    /// The position of the first element written by a failed transaction.
    aborted: Option<usize>,
    /// The position of the first duplicate element.
    double: Option<usize>,
}

impl<'a> Facts<'a> {
    pub fn new(
        history: &'a History,
        data: Data,
        transcript: Transcript<'a>,
    ) -> Result<Facts<'a>, BadHistory> {
        let Transcript { keys, steps } = transcript;
        let mut facts = Facts {
            history,
            notation: Notation::of(history),
            data,
            committed: history.operations.iter().map(|operation| operation.outcome == OpStatus::Ok).collect(),
            versions: Vec::new(),
            phenomena: BTreeMap::new(),
            written: written(&steps),
            keys,
            steps,
        };
        let mut reads = vec![Vec::new(); facts.keys.len()];
        for transaction in 0..facts.steps.len() as u32 {
            facts.scan(transaction, &mut reads);
        }
        if history.operations.iter().any(|operation| operation.outcome == OpStatus::Unknown) {
            for (key, reads) in (0..).zip(&reads) {
                facts.commit(key, reads)?;
            }
        }
        for (key, reads) in (0..).zip(&reads) {
            let versions = facts.of_key(key, reads)?;
            facts.lost_update(key, &versions);
            facts.versions.push(versions);
        }
        Ok(facts)
    }

    /// Returns whether an edge leads from a query to the write of an item that the query did not find: a predicate
    /// anti-dependency.
    pub fn is_phantom(&self, edge: &Edge) -> bool {
        let steps = self.steps[edge.from as usize].iter();
        let mut reads = steps.filter(|step| Some(&self.keys[step.key as usize]) == edge.key.as_ref());
        edge.relation == Relation::ReadWrite && reads.any(|step| step.is_unborn)
    }

    fn keep_example(
        &mut self,
        anomaly: &'static str,
        operations: &[u32],
        text: impl FnOnce(&Facts<'_>) -> String,
    ) {
        if self.phenomena.contains_key(anomaly) {
            return;
        }
        let mut operations = operations.to_vec();
        operations.sort_unstable();
        operations.dedup();
        let (anomaly, text) = (Some(anomaly), text(self));
        let evidence = Evidence { anomaly, text, operations, cycle: Vec::new() };
        self.phenomena.extend(anomaly.map(|anomaly| (anomaly, evidence)));
    }

    /// Collects a transaction's reads of other transactions' writes, and checks its internal consistency.
    fn scan(&mut self, transaction: u32, reads: &mut [Vec<Observation<'a>>]) {
        let mut own: BTreeMap<u32, Vec<&Value>> = BTreeMap::new();
        let mut before: BTreeMap<u32, &[Value]> = BTreeMap::new();
        let steps = std::mem::take(&mut self.steps[transaction as usize]);
        let writes = |step: &&KeyAccess<'_>| matches!(step.access, Access::Write(_));
        let keys: BTreeSet<u32> = steps.iter().filter(writes).map(|step| step.key).collect();
        for (at, step) in (0..).zip(&steps) {
            let whole = match step.access {
                Access::Write(value) => {
                    own.entry(step.key).or_default().push(value);
                    continue;
                }
                Access::Read(whole) => whole,
            };
            let own = own.get(&step.key).map_or(&[][..], Vec::as_slice);
            let others = match (self.data, own) {
                (_, []) => Some(whole),
                (Data::ListAppend, own) => {
                    let (others, last) = whole.split_at(whole.len().saturating_sub(own.len()));
                    last.iter().eq(own.iter().copied()).then_some(others)
                }
                (_, own) if whole.first() == own.last().copied() => continue,
                _ => None,
            };
            if others.is_none() {
                self.keep_example("internal", &[transaction], |facts| {
                    words::internal(facts, transaction, step.key, whole, own)
                });
            } else if others.is_some_and(|others| *before.entry(step.key).or_insert(others) != others) {
                let first = steps
                    .iter()
                    .find(|other| other.key == step.key && matches!(other.access, Access::Read(_)));
                let is_phantom = step.is_unborn || first.is_some_and(|first| first.is_unborn);
                let anomaly = if is_phantom { "phantom" } else { "non-repeatable-read" };
                self.keep_example(anomaly, &[transaction], |facts| {
                    words::not_repeated(facts, transaction, step.key, before[&step.key], whole)
                });
            }
            reads[step.key as usize].push(Observation {
                reader: transaction,
                step: at,
                whole,
                others: others.unwrap_or(whole),
                writes: keys.contains(&step.key),
                is_stray: others.is_none(),
            });
        }
        self.steps[transaction as usize] = steps;
    }

    /// Returns the index in `written` of the write of a value, preferring one that did not fail. Returns an error if
    /// the writer is ambiguous.
    fn find(&self, key: u32, what: &Value) -> Result<Option<usize>, BadHistory> {
        let value = Atom::from(what);
        let is_less = |written: &WriteRecord<'_>| (written.key, &written.value) < (key, &value);
        let first = self.written.partition_point(is_less);
        let same = self.written[first..].iter().take_while(|it| it.key == key && it.value == value);
        let failed = |writer: u32| self.history.operations[writer as usize].outcome == OpStatus::Fail;
        let mut found = None;
        for (at, written) in (first..).zip(same) {
            let Some(other) = found.map(|other: usize| &self.written[other]) else {
                found = Some(at);
                continue;
            };
            if failed(written.writer) {
                continue;
            }
            if failed(other.writer) || (other.writer == written.writer && self.data == Data::RwRegister) {
                found = Some(at);
                continue;
            }
            return Err(words::ambiguous(self, key, what, other.writer, written.writer));
        }
        Ok(found)
    }

    fn look(&self, key: u32, list: &[Value]) -> Result<ListSources, BadHistory> {
        let mut sources = ListSources::default();
        for (at, value) in list.iter().enumerate() {
            let found = self.find(key, value)?;
            sources.written.push(found);
            match found.map(|found| self.written[found].writer as usize) {
                None => sources.garbage = sources.garbage.or(Some(at)),
                Some(writer) if self.history.operations[writer].outcome == OpStatus::Fail => {
                    sources.aborted = sources.aborted.or(Some(at));
                }
                _ => {}
            }
        }
        let mut places: Vec<(usize, usize)> =
            sources.written.iter().zip(0..).filter_map(|(found, at)| Some(((*found)?, at))).collect();
        places.sort_unstable();
        let doubles = places.windows(2).filter(|pair| pair[0].0 == pair[1].0).map(|pair| pair[1].1);
        sources.double = doubles.min();
        Ok(sources)
    }

    /// Marks transactions with an unknown outcome as committed if one of their writes was read.
    fn commit(&mut self, key: u32, reads: &[Observation<'_>]) -> Result<(), BadHistory> {
        let base = longest(reads);
        let odd = reads.iter().map(|read| read.others).filter(|others| !base.starts_with(others));
        for list in odd.chain([base]) {
            for found in self.look(key, list)?.written.into_iter().flatten() {
                let writer = self.written[found].writer as usize;
                self.committed[writer] |= self.history.operations[writer].outcome == OpStatus::Unknown;
            }
        }
        Ok(())
    }

    fn of_key(&mut self, key: u32, reads: &[Observation<'_>]) -> Result<Versions, BadHistory> {
        let base = if self.data == Data::ListAppend { longest(reads) } else { &[] };
        let sources = self.look(key, base)?;
        let committed = |facts: &Facts<'_>, found: Option<usize>| {
            let writer = facts.written[found?].writer;
            facts.committed[writer as usize].then_some(writer)
        };
        let mut versions = Versions::default();
        let mut counts = vec![0];
        for &found in &sources.written {
            versions.order.extend(committed(self, found));
            counts.push(versions.order.len() as u32);
        }
        self.compare(key, reads);
        for read in reads {
            let odd = if base.starts_with(read.others) { None } else { Some(self.look(key, read.others)?) };
            self.check(key, read, odd.as_ref().unwrap_or(&sources));
            if read.is_stray {
                continue;
            }
            let version = match (read.others.len(), &odd) {
                (0, _) => Some(Version::After(0)),
                (length, None) => {
                    committed(self, sources.written[length - 1]).map(|_| Version::After(counts[length]))
                }
                (length, Some(odd)) => {
                    let last = odd.written[length - 1];
                    committed(self, last).and_then(|writer| match self.data {
                        Data::ListAppend => {
                            let index = sources.written.iter().position(|&found| found == last)?;
                            Some(Version::After(counts[index + 1]))
                        }
                        _ => Some(Version::Of(writer)),
                    })
                }
            };
            versions.reads.extend(version.map(|version| Read {
                version,
                reader: read.reader,
                step: read.step,
            }));
        }
        versions.reads.sort_unstable();
        let mut shown: Vec<usize> = sources.written.into_iter().flatten().collect();
        shown.sort_unstable();
        let first = self.written.partition_point(|written| written.key < key);
        for (at, written) in (first..).zip(&self.written[first..]).take_while(|(_, it)| it.key == key) {
            if self.committed[written.writer as usize] {
                versions.writers.push(written.writer);
                if shown.binary_search(&at).is_err() {
                    versions.loose.push(written.writer);
                }
            }
        }
        for writers in [&mut versions.writers, &mut versions.loose] {
            writers.sort_unstable();
            writers.dedup();
        }
        Ok(versions)
    }

    /// Records `incompatible-order` unless every list that was read is a prefix of the longest.
    fn compare(&mut self, key: u32, reads: &[Observation<'_>]) {
        let reads = || reads.iter().filter(|read| !read.is_stray);
        let longest = reads().rev().max_by_key(|read| read.whole.len());
        let Some(longest) = longest.filter(|_| self.data == Data::ListAppend) else { return };
        if let Some(odd) = reads().find(|read| !longest.whole.starts_with(read.whole)) {
            self.keep_example("incompatible-order", &[odd.reader, longest.reader], |facts| {
                words::incompatible(facts, key, (odd.reader, odd.whole), (longest.reader, longest.whole))
            });
        }
    }

    /// Records a read's anomalies that are independent of the version order (Adya 1999, section 3.1; Kingsbury and
    /// Alvaro 2020, section 4).
    fn check(&mut self, key: u32, read: &Observation<'_>, sources: &ListSources) {
        let length = read.others.len();
        let within = |index: Option<usize>| index.filter(|&index| index < length);
        let writer = |facts: &Facts<'_>, index: usize| {
            sources.written[index].map_or(read.reader, |found| facts.written[found].writer)
        };
        let reader = read.reader;
        if let Some(index) = within(sources.garbage) {
            self.keep_example("garbage-read", &[reader], |facts| {
                words::garbage(facts, reader, key, &read.others[index])
            });
        }
        if let Some(index) = within(sources.aborted) {
            let writer = writer(self, index);
            let operations = &self.history.operations;
            if operations[reader as usize].is_before(&operations[writer as usize]) {
                self.keep_example("unwritten-read", &[reader], |facts| {
                    words::unwritten(facts, reader, key, &read.others[index])
                });
            } else {
                self.keep_example("G1a", &[writer, reader], |facts| {
                    words::aborted(facts, reader, key, &read.others[index], writer)
                });
            }
        }
        if let Some(index) = within(sources.double) {
            self.keep_example("duplicate-elements", &[writer(self, index), reader], |facts| {
                words::doubled(facts, reader, key, &read.others[index])
            });
        }
        if read.is_stray {
            return;
        }
        if read.writes
            && let Some(index) =
                (0..length).find(|&index| sources.written[index].is_some() && writer(self, index) == reader)
        {
            self.keep_example("future-read", &[reader], |facts| {
                words::future(facts, reader, key, &read.others[index])
            });
        }
        let last = length.checked_sub(1).and_then(|last| sources.written[last]);
        if let Some(found) = last.filter(|&found| !self.written[found].is_last) {
            let writer = self.written[found].writer;
            if writer != reader {
                self.keep_example("G1b", &[writer, reader], |facts| {
                    words::intermediate(facts, reader, key, &read.others[length - 1], writer)
                });
            }
        }
    }

    /// Records a lost update if two transactions read the same version of a key and both wrote that key.
    fn lost_update(&mut self, key: u32, versions: &Versions) {
        let writes = |read: &&Read| versions.writers.binary_search(&read.reader).is_ok();
        let reads: Vec<&Read> = versions.reads.iter().filter(writes).collect();
        let lost = reads
            .windows(2)
            .find(|pair| pair[0].version == pair[1].version && pair[0].reader != pair[1].reader);
        if let Some(&[first, second]) = lost {
            let (one, other) = (first.reader, second.reader);
            self.keep_example("lost-update", &[one, other], |facts| {
                words::lost_update(facts, key, first.version, one, other)
            });
            let cycle =
                vec![words::overwrote(self, key, first, other), words::overwrote(self, key, second, one)];
            if let Some(evidence) =
                self.phenomena.get_mut("lost-update").filter(|evidence| evidence.cycle.is_empty())
            {
                evidence.cycle = cycle;
            }
        }
    }
}

/// Returns the longest list that was read, excluding the reader's own appends. The first wins a tie.
fn longest<'a>(reads: &[Observation<'a>]) -> &'a [Value] {
    reads
        .iter()
        .rev()
        .filter(|read| !read.is_stray)
        .map(|read| read.others)
        .max_by_key(|others| others.len())
        .unwrap_or(&[])
}

fn written<'a>(steps: &[Vec<KeyAccess<'a>>]) -> Vec<WriteRecord<'a>> {
    let mut written = Vec::new();
    for (writer, steps) in (0..).zip(steps) {
        let mut later = BTreeSet::new();
        for step in steps.iter().rev() {
            if let Access::Write(value) = step.access {
                let is_last = later.insert(step.key);
                written.push(WriteRecord { key: step.key, value: value.into(), writer, is_last });
            }
        }
    }
    written.sort_unstable();
    written
}
