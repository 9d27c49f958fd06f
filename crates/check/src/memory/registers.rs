//! A register history, prepared for the checkers.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::history::{History, OpStatus, Operation};
use crate::judge::BadHistory;

/// A write that took effect or may have, or a read that was answered.
#[derive(Clone, Copy, Debug)]
pub(super) struct Access {
    /// The index of the operation in the history.
    pub index: u32,
    pub process: u32,
    pub is_write: bool,
    pub key: u32,
    /// The value written or read, interned as a number.
    value: u32,
    began: u32,
    /// The position of the response, or `NEVER`. Only operations that the client began later follow this one in session
    /// order.
    ended: u32,
}

const NEVER: u32 = u32::MAX;

impl Access {
    pub fn is_before(&self, other: &Access) -> bool {
        self.process == other.process && self.ended < other.began
    }
}

/// Reads and writes in invocation order. The `memory` modules identify an operation by its index in `accesses`.
#[derive(Clone, Debug, Default)]
pub(super) struct Registers {
    pub accesses: Vec<Access>,
    pub processes: usize,
    /// The interned initial value of each key.
    pub initial: Vec<u32>,
}

/// Returns whether an operation is a write, or `None` if it is not a register operation.
pub(super) fn writes(operation: &Operation) -> Option<bool> {
    match operation.f.as_str() {
        "read" | "get" => Some(false),
        "write" | "put" => Some(true),
        _ => None,
    }
}

impl Registers {
    /// Converts a history. If `initial` is a map, it holds the initial value of each key.
    pub fn new(history: &History, initial: Option<&Value>) -> Result<Registers, BadHistory> {
        check(history)?;
        let mut keys = BTreeMap::new();
        let mut values = BTreeMap::new();
        let mut number = |value: &Value| {
            let known = values.len() as u32;
            *values.entry(value.to_string()).or_insert(known)
        };
        let mut registers = Registers { processes: history.processes.len(), ..Registers::default() };
        for (index, operation) in history.operations.iter().enumerate() {
            let is_write = writes(operation) == Some(true);
            let is_known = operation.outcome == OpStatus::Ok;
            if operation.outcome == OpStatus::Fail || !(is_write || is_known) {
                continue;
            }
            let name = operation.key.as_deref();
            let key = *keys.entry(name).or_insert_with(|| {
                let initial = match (initial, name) {
                    (Some(Value::Object(values)), Some(name)) => values.get(name),
                    _ => initial,
                };
                registers.initial.push(number(initial.unwrap_or(&Value::Null)));
                registers.initial.len() as u32 - 1
            });
            registers.accesses.push(Access {
                index: index as u32,
                process: operation.process,
                is_write,
                key,
                value: number(if is_write { &operation.asked } else { &operation.told }),
                began: operation.began,
                ended: operation.ended.filter(|_| is_known).unwrap_or(NEVER),
            });
        }
        registers.forget_unread();
        Ok(registers)
    }

    /// Removes unread writes with an unknown outcome: it is safe to assume that they never took effect.
    fn forget_unread(&mut self) {
        let reads = self.accesses.iter().filter(|access| !access.is_write);
        let read: BTreeSet<(u32, u32)> = reads.map(|read| (read.key, read.value)).collect();
        self.accesses.retain(|access| access.ended != NEVER || read.contains(&(access.key, access.value)));
    }

    pub fn only(&self, operations: &BTreeSet<u32>) -> Registers {
        let accesses = operations.iter().map(|&operation| self.accesses[operation as usize]).collect();
        Registers { accesses, processes: self.processes, initial: self.initial.clone() }
    }

    /// Returns whether any read in `by` returned the value of `write`, which is an index into `self`.
    pub fn is_read(&self, write: u32, by: &Registers) -> bool {
        let write = self.accesses[write as usize];
        by.reads().any(|(_, read)| (read.key, read.value) == (write.key, write.value))
    }

    pub fn operations(&self) -> impl Iterator<Item = (u32, &Access)> {
        (0..).zip(&self.accesses)
    }

    pub fn reads(&self) -> impl Iterator<Item = (u32, &Access)> {
        self.operations().filter(|(_, access)| !access.is_write)
    }

    /// Returns, for each read, the writes that it may have read from (`None` is the initial value). The most likely
    /// comes first: the latest write that began before the read ended.
    pub fn sources(&self) -> Vec<Vec<Option<u32>>> {
        let mut writes: BTreeMap<(u32, u32), Vec<u32>> = BTreeMap::new();
        for (write, access) in self.operations().filter(|(_, access)| access.is_write) {
            writes.entry((access.key, access.value)).or_default().push(write);
        }
        let of = |read: &Access| {
            let found = writes.get(&(read.key, read.value)).map_or(&[][..], |found| found);
            let begun = found.partition_point(|&write| self.accesses[write as usize].began < read.ended);
            let initial = (read.value == self.initial[read.key as usize]).then_some(None);
            let some = |&write: &u32| Some(write);
            found[..begun]
                .iter()
                .rev()
                .map(some)
                .chain(initial)
                .chain(found[begun..].iter().map(some))
                .collect()
        };
        self.accesses.iter().map(|access| if access.is_write { Vec::new() } else { of(access) }).collect()
    }
}

fn check(history: &History) -> Result<(), BadHistory> {
    let mut began = None;
    for operation in &history.operations {
        let bad = |text: String| Err(BadHistory { index: Some(operation.index), text });
        if writes(operation).is_none() {
            let f: String = operation.f.chars().filter(|c| !c.is_control()).take(40).collect();
            return bad(format!("a register has no `{f}`; there are `read` and `write`"));
        }
        if began >= Some(operation.began) {
            return bad(
                "it stands after one that began later; they are in the order in which they began".to_owned()
            );
        }
        began = Some(operation.began);
        if operation.outcome == OpStatus::Ok && operation.ended.is_none_or(|ended| ended <= operation.began) {
            return bad("it was answered, so it has an end after its beginning".to_owned());
        }
        let clients = history.processes.len();
        if operation.process as usize >= clients {
            return bad(format!(
                "its client is number {}, and there are {clients}, from 0 on",
                operation.process
            ));
        }
    }
    Ok(())
}

/// Tracks each client's latest operations, to build the session order.
pub(super) struct Sessions<'a> {
    registers: &'a Registers,
    /// For each client, the operations that may still directly precede a later one. There are several only if its
    /// operations overlap.
    last: Vec<Vec<u32>>,
}

impl<'a> Sessions<'a> {
    pub fn new(registers: &'a Registers) -> Sessions<'a> {
        Sessions { registers, last: vec![Vec::new(); registers.processes] }
    }

    /// Returns the direct predecessors of an operation in session order.
    pub fn before(&mut self, operation: u32) -> Vec<u32> {
        let access = |operation: u32| &self.registers.accesses[operation as usize];
        let last = &mut self.last[access(operation).process as usize];
        let done = |other: &u32| access(*other).is_before(access(operation));
        let mut before: Vec<u32> = last.iter().copied().filter(done).collect();
        if before.len() > 1 {
            let all = before.clone();
            before.retain(|&one| !all.iter().any(|&other| access(one).is_before(access(other))));
        }
        last.retain(|one| !done(one) || before.contains(one));
        before
    }

    pub fn add(&mut self, operation: u32) {
        let access = &self.registers.accesses[operation as usize];
        if access.ended != NEVER {
            self.last[access.process as usize].push(operation);
        }
    }
}
