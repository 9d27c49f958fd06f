//! Converts a history into calls, grouped by object.

use std::collections::BTreeMap;

use ecow::EcoString;
use serde_json::Value;

use super::search::{Call, NEVER};
use super::sequential::{Answer, Sequential};
use super::table::Table;
use crate::history::{CAS_MISMATCH, History, OpStatus, Operation};
use crate::judge::BadHistory;
use crate::model::Model;

pub(super) struct Parts<'a, S: Sequential> {
    history: &'a History,
    object: &'a S,
    pub table: Table<'a, S>,
    /// Sorted by invocation.
    pub calls: Vec<Call>,
    /// For each object, the indices of its calls.
    mine: Vec<Vec<u32>>,
    /// The initial state of each object.
    pub begin: Vec<u32>,
}

impl<'a, S: Sequential> Parts<'a, S> {
    /// Converts a history. Fails if an operation ends before it begins, or if the type does not support it.
    pub fn read(
        history: &'a History,
        object: &'a S,
        model: Model,
        initial: Option<&Value>,
    ) -> Result<Parts<'a, S>, BadHistory> {
        let (calls, mine, begin) = (Vec::new(), Vec::new(), Vec::new());
        let mut parts = Parts { history, object, table: Table::new(object), calls, mine, begin };
        let mut objects: BTreeMap<Option<&EcoString>, u32> = BTreeMap::new();
        let mut lines = BTreeMap::new();
        for (at, operation) in (0..).zip(&history.operations) {
            let bad = |text| BadHistory { index: Some(operation.index), text };
            let [with_answer, without_answer] = parts.calls_of(operation).map_err(bad)?;
            let ended = operation.ended.unwrap_or(NEVER);
            if ended <= operation.began {
                let began = operation.began;
                return Err(bad(format!(
                    "it ends at position {ended} and begins at {began}: it is to end after that"
                )));
            }
            let known = parts.begin.len() as u32;
            let number = *objects.entry(operation.key.as_ref()).or_insert(known);
            if number == known {
                let begin = object.begin(initial_of(initial, operation.key.as_deref()));
                let begin = begin.map_err(|text| BadHistory { index: None, text })?;
                let begin = parts.table.state(begin);
                parts.begin.push(begin);
            }
            if with_answer.is_none() && without_answer.is_none() {
                continue;
            }
            let line = if model == Model::Linearizable {
                0
            } else {
                let known = lines.len() as u32;
                *lines.entry(operation.process).or_insert(known)
            };
            let (object, began) = (number, operation.began);
            parts.calls.push(Call { operation: at, object, with_answer, without_answer, began, ended, line });
        }
        parts.calls.sort_by_key(|call| call.began);
        parts.mine = vec![Vec::new(); parts.begin.len()];
        for (at, call) in (0..).zip(&parts.calls) {
            parts.mine[call.object as usize].push(at);
        }
        Ok(parts)
    }

    /// Fills in `without_answer` for successful calls, so that shrinking the evidence can ignore their responses.
    /// `Parts::read` sets that field only for calls with an unknown outcome.
    pub fn forget(&mut self) -> Result<(), BadHistory> {
        for call in self.calls.iter_mut().filter(|call| call.with_answer.is_some()) {
            let operation = &self.history.operations[call.operation as usize];
            if operation.outcome == OpStatus::Ok {
                let without_answer = self.object.call(&operation.f, &operation.asked, Answer::Unknown);
                let without_answer =
                    without_answer.map_err(|text| BadHistory { index: Some(operation.index), text })?;
                call.without_answer = without_answer.map(|without_answer| self.table.call(without_answer));
            }
        }
        Ok(())
    }

    /// Interns an operation and returns `[with_answer, without_answer]`. At most one of the two is set.
    fn calls_of(&mut self, operation: &Operation) -> Result<[Option<u32>; 2], String> {
        let Operation { f, asked: argument, told: result, .. } = operation;
        let mut call = |answer| -> Result<Option<u32>, String> {
            Ok(self.object.call(f, argument, answer)?.map(|call| self.table.call(call)))
        };
        Ok(match operation.outcome {
            OpStatus::Ok => [call(Answer::Told(result))?, None],
            OpStatus::Fail if f == "cas" && result == CAS_MISMATCH => [call(Answer::Failed)?, None],
            // An error says that the operation did not run. A `cas` may not have run even without one.
            OpStatus::Fail => [call(Answer::Failed)?.filter(|_| f != "cas" && result.is_null()), None],
            OpStatus::Unknown => [None, call(Answer::Unknown)?],
        })
    }

    /// Returns the calls on one object, renumbered as object 0. If `end` is given, drops all invocations and responses
    /// after that position.
    pub fn of(&self, object: usize, end: Option<u32>) -> Vec<Call> {
        let end = end.unwrap_or(NEVER);
        let mine = self.mine[object].iter().map(|&at| &self.calls[at as usize]);
        let cut = |call: &Call| {
            let with_answer = call.with_answer.filter(|_| call.ended <= end);
            Call { object: 0, with_answer, ..*call }
        };
        mine.take_while(|call| call.began < end).map(cut).collect()
    }
}

/// Returns an object's initial value: its key's entry if `initial` is a map, and otherwise `initial` itself.
fn initial_of<'v>(initial: Option<&'v Value>, key: Option<&str>) -> Option<&'v Value> {
    match (initial, key) {
        (Some(Value::Object(values)), Some(key)) => values.get(key),
        _ => initial,
    }
}
