//! Histories of commands: the *c-structs* of this protocol.
//!
//! Two commands commute if they touch different keys. So a history is a sequence for each key, and says nothing of the order of
//! commands that touch different ones. (Reads of one key commute, too. This is not made use of.)

use std::sync::Arc;

use ecow::EcoString;
use lightcone_kit::list::List;
use lightcone_kit::replicated::{ApplyResult, Machine, Op, Request};
use lightcone_kit::tree::TreeMap;

/// What has to be done in order.
pub type Key = EcoString;

/// Commands that touch one key, in their order.
pub type Sequence = List<Arc<Request>>;

/// Commands, in order as far as it matters.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct History(TreeMap<Key, Sequence>);

/// Whether two requests are the same command.
pub(super) fn is_same(one: &Request, other: &Request) -> bool {
    (one.client, one.serial) == (other.client, other.serial)
}

/// How many commands two sequences begin with in common.
pub(super) fn common(one: &Sequence, other: &Sequence) -> usize {
    one.iter().zip(other).take_while(|(one, other)| is_same(one, other)).count()
}

impl History {
    /// The commands that touch a key.
    pub fn of(&self, key: &Key) -> Sequence {
        self.0.get(key).cloned().unwrap_or_default()
    }

    /// All keys with their commands.
    pub fn iter(&self) -> impl Iterator<Item = (&Key, &Sequence)> {
        self.0.iter()
    }

    /// Whether it has this command.
    pub fn contains(&self, key: &Key, request: &Request) -> bool {
        self.0.get(key).is_some_and(|sequence| sequence.iter().rev().any(|other| is_same(other, request)))
    }

    /// Puts a command at the end, after all that it does not commute with, unless it is there. Tells whether it was not.
    pub fn append(&mut self, key: &Key, request: &Arc<Request>) -> bool {
        let is_new = !self.contains(key, request);
        if is_new {
            let mut sequence = self.of(key);
            sequence.push_back(request.clone());
            self.0.insert(key.clone(), sequence);
        }
        is_new
    }

    /// Sets the commands that touch a key.
    pub(super) fn set(&mut self, key: Key, sequence: Sequence) {
        self.0.insert(key, sequence);
    }
}

/// What the last command of a sequence returns.
pub(super) fn answer(sequence: &Sequence) -> Option<ApplyResult> {
    let mut machine = Machine::default();
    sequence.iter().map(|request| machine.execute(request)).last()
}

/// The key that an operation touches.
pub(super) fn key(op: &Op) -> Key {
    match op {
        Op::Get { key } | Op::Put { key, .. } | Op::Append { key, .. } | Op::Cas { key, .. } => key.clone(),
        Op::Members(_) | Op::LeaveJoint => Key::new(),
    }
}
