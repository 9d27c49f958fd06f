//! Periodic snapshots of the event loop, from which an edited run can resume.
//!
//! The trace is append-only, except for the records of pending messages and timers. So a snapshot holds only the state
//! outside the trace, and its queue shows which records to reset.

use std::rc::Rc;

use super::Engine;
use super::machine::Memories;
use super::node::LiveNode;
use crate::Action;
use crate::ids::{EntryId, MsgId, OpSource};
use crate::order::{ENVIRONMENT, Key, OP};
use crate::scenario::Target;
use crate::sorted::Set;

/// The initial number of events between snapshots (small in tests). At [`MAX_SNAPSHOTS`] snapshots, every other one is dropped
/// and the interval doubles, which bounds their memory.
const INITIAL_INTERVAL_EVENTS: usize = if cfg!(feature = "planted") { 8 } else { 1_024 };
/// A snapshot copies every node, so the interval between snapshots is at least this many events times the number of
/// nodes.
const FIRST_EACH: usize = if cfg!(feature = "planted") { 0 } else { 16 };
const MAX_SNAPSHOTS: usize = 64;

/// The state of the event loop after it has processed `key`.
pub(super) struct Snapshot {
    /// The last key processed.
    pub key: Key,
    /// The total number of events.
    pub count: usize,
    /// The number of events of each node.
    pub counts: Vec<u32>,
    /// The length of the vector clock arena.
    pub vectors: usize,
    pub violations: usize,
    pub observed: usize,
    pub nodes: Vec<LiveNode>,
    /// The queued keys, except those that come directly from the script.
    pub queue: Vec<Key>,
    pub memories: Memories,
    pub under_way: Vec<MsgId>,
    /// The script entries that had acted, except the silent ones (see `is_silent`).
    pub acted: Set<EntryId>,
}

/// The snapshots of a run, earliest first.
pub(super) struct Snapshots {
    pub taken: Vec<Rc<Snapshot>>,
    every: usize,
    /// The event count at which the next snapshot is due.
    pub next: usize,
}

impl Snapshots {
    pub fn new(nodes: usize) -> Snapshots {
        let every = INITIAL_INTERVAL_EVENTS.max(FIRST_EACH * nodes);
        Snapshots { taken: Vec::new(), every, next: every }
    }

    /// The first `count` snapshots, for a run that resumes from the last of them.
    pub fn up_to(&self, count: usize) -> Snapshots {
        let taken = self.taken[..count].to_vec();
        let next = taken.last().map_or(0, |last| last.count) + self.every;
        Snapshots { taken, every: self.every, next }
    }

    fn add(&mut self, snapshot: Snapshot) {
        self.next = snapshot.count + self.every;
        self.taken.push(Rc::new(snapshot));
        if self.taken.len() >= MAX_SNAPSHOTS {
            let mut index = 0;
            self.taken.retain(|_| {
                index += 1;
                index % 2 == 0
            });
            self.every *= 2;
        }
    }
}

impl Engine {
    /// Whether a queued key comes directly from the script. False for an operation deferred by a paused client.
    pub(super) fn is_of_script(&self, key: Key) -> bool {
        match key.kind() {
            ENVIRONMENT => true,
            OP => match key.op_source() {
                OpSource::Entry(entry) => self.plan.ops.get(&entry).is_some_and(|op| op.at == key.instant()),
                OpSource::Workload(_) => false,
            },
            _ => false,
        }
    }

    pub(super) fn take_snapshot(&mut self, key: Key) {
        self.snapshots.add(self.snapshot(key));
    }

    /// The present state of the event loop, which has last processed `key`.
    pub(super) fn snapshot(&self, key: Key) -> Snapshot {
        Snapshot {
            key,
            count: self.trace.order.len(),
            counts: self.trace.lanes.iter().map(|lane| lane.events.len() as u32).collect(),
            vectors: self.trace.vectors.len(),
            violations: self.trace.violations.len(),
            observed: self.trace.observed.len(),
            nodes: self.nodes.clone(),
            queue: self.coming().filter(|&key| !self.is_of_script(key)).collect(),
            memories: self.machine.memories.clone(),
            under_way: self.under_way.clone(),
            acted: self.trace.acted.iter().copied().filter(|id| !self.plan.silent.contains(id)).collect(),
        }
    }
}

/// Whether an action is a note, or applies to the whole run instead of to particular nodes. Such entries are added to
/// `Trace::acted` without passing through the event loop.
pub(crate) fn is_silent(action: &Action) -> bool {
    matches!(action.target(), Target::Everything | Target::Remark(_))
}
