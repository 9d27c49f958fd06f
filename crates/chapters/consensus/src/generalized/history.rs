//! Histories of commands: the *c-structs* of this protocol.
//!
//! Two commands commute if they touch different keys, so a history is one sequence per key, with no order across keys.
//! (Reads of the same key also commute, but are ordered here anyway.)

use std::sync::Arc;

use ecow::EcoString;
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::replicated::{ApplyResult, Machine, Op, Request};
use lightcone_building_blocks::tree::TreeMap;

/// Commands with the same key conflict, and must be ordered.
pub type Key = EcoString;

pub type Sequence = List<Arc<Request>>;

/// A partially ordered set of commands: one sequence per key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct History(TreeMap<Key, Sequence>);

pub(super) fn is_same(one: &Request, other: &Request) -> bool {
    (one.client, one.serial) == (other.client, other.serial)
}

pub(super) fn common(one: &Sequence, other: &Sequence) -> usize {
    one.iter().zip(other).take_while(|(one, other)| is_same(one, other)).count()
}

impl History {
    pub(crate) fn of(&self, key: &Key) -> Sequence {
        self.0.get(key).cloned().unwrap_or_default()
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Key, &Sequence)> {
        self.0.iter()
    }

    pub fn contains(&self, key: &Key, request: &Request) -> bool {
        self.0.get(key).is_some_and(|sequence| sequence.iter().rev().any(|other| is_same(other, request)))
    }

    /// Appends `request` to the sequence of `key` unless it is already there. Returns whether it was added.
    pub(crate) fn append(&mut self, key: &Key, request: &Arc<Request>) -> bool {
        let is_new = !self.contains(key, request);
        if is_new {
            let mut sequence = self.of(key);
            sequence.push_back(request.clone());
            self.0.insert(key.clone(), sequence);
        }
        is_new
    }

    pub(super) fn set(&mut self, key: Key, sequence: Sequence) {
        self.0.insert(key, sequence);
    }
}

pub(super) fn answer(sequence: &Sequence) -> Option<ApplyResult> {
    let mut machine = Machine::default();
    sequence.iter().map(|request| machine.execute(request)).last()
}

pub(super) fn key(op: &Op) -> Key {
    match op {
        Op::Get { key } | Op::Put { key, .. } | Op::Append { key, .. } | Op::Cas { key, .. } => key.clone(),
        Op::Members(_) | Op::LeaveJoint => Key::new(),
    }
}
