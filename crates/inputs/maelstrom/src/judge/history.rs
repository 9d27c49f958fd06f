//! Pairs the entries of a record into the operations that the checkers read.

use std::collections::BTreeMap;

use lightcone_check::{History, OpStatus, Operation};
use serde_json::Value;

use crate::record::{Entry, Error, PartyId, Record, Role, Workload};

#[derive(Clone, Debug, Default)]
pub struct Calls {
    /// The operations. `began` and `ended` are positions in [`Record::history`].
    pub history: History,
    /// For each operation, the index of its completion in `Record::history`, even if the outcome is unknown.
    completions: Vec<usize>,
}

impl Calls {
    /// Pairs invocations with completions. For lin-kv, splits `[key, value]` into separate fields.
    pub(super) fn of(record: &Record) -> Calls {
        let mut calls = Calls::default();
        calls.history.times = record.history.iter().map(|entry| Some(entry.time)).collect();
        // Maps a process number to its index in `History::processes` and the index of its latest operation.
        let mut processes: BTreeMap<u64, (u32, usize)> = BTreeMap::new();
        let has_key = record.test.workload == Workload::LinKv;
        let value = |entry: &Entry| if has_key { entry.value[1].clone() } else { entry.value.clone() };
        let History { operations, processes: names, .. } = &mut calls.history;
        for (position, entry) in record.history.iter().enumerate() {
            let Some(number) = entry.process else { continue };
            let (process, latest) = processes.entry(number).or_insert_with(|| {
                names.push(number.to_string().into());
                (names.len() as u32 - 1, usize::MAX)
            });
            if entry.outcome.is_none() {
                *latest = operations.len();
                calls.completions.push(position);
                operations.push(Operation {
                    index: position as u64,
                    process: *process,
                    f: entry.f.into(),
                    key: has_key.then(|| entry.value[0].to_string().into()),
                    asked: value(entry),
                    told: Value::Null,
                    outcome: OpStatus::Unknown,
                    began: position as u32,
                    ended: None,
                });
            } else if let (Some(outcome), Some(operation)) = (entry.outcome, operations.get_mut(*latest)) {
                calls.completions[*latest] = position;
                operation.outcome = outcome;
                operation.ended = (outcome != OpStatus::Unknown).then_some(position as u32);
                operation.told = match outcome {
                    OpStatus::Ok => value(entry),
                    // Marking the result as an error keeps the checker from inferring the register's value from a
                    // failed `cas`. Knossos infers nothing either.
                    OpStatus::Fail => "error".into(),
                    OpStatus::Unknown => Value::Null,
                };
            }
        }
        if record.test.workload == Workload::Echo {
            calls.forget_interrupted(record);
        }
        calls
    }

    /// Drops the operations that the end of the run cut short: an unanswered echo would count as a failure.
    fn forget_interrupted(&mut self, record: &Record) {
        let all = self.history.operations.drain(..).zip(self.completions.drain(..));
        let kept = all.filter(|&(_, end)| record.history[end].error != Some(Error::Interrupted));
        (self.history.operations, self.completions) = kept.unzip();
    }

    /// Returns the invocation and the completion of the operation at index `index`.
    pub(crate) fn entries<'r>(&self, record: &'r Record, index: usize) -> [&'r Entry; 2] {
        [self.history.operations[index].began as usize, self.completions[index]].map(|at| &record.history[at])
    }

    pub fn node(&self, record: &Record, index: usize) -> Option<PartyId> {
        match record.parties.get(self.entries(record, index)[0].client? as usize)?.role {
            Role::Client { node } => Some(node),
            _ => None,
        }
    }

    pub(crate) fn node_name<'r>(&self, record: &'r Record, index: usize) -> &'r str {
        self.node(record, index).map_or("a node", |node| record.name(node))
    }

    /// Returns the successful operations named `f`, with their indices.
    pub(crate) fn succeeded<'a>(&'a self, f: &'a str) -> impl Iterator<Item = (usize, &'a Operation)> {
        let operations = self.history.operations.iter().enumerate();
        operations.filter(move |(_, operation)| operation.f == f && operation.outcome == OpStatus::Ok)
    }
}
