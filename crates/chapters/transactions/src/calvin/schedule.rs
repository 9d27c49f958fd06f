//! The deterministic scheduler: a server's items, and the order in which it runs transactions.

use itertools::Itertools;
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_building_blocks::txn::language::{Op, Step};
use lightcone_building_blocks::txn::outcome::Ret;
use lightcone_sim::NodeId;
use lightcone_sim::sorted::{Map, Set, sort_by_key};

use crate::groups::asking::Call;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Task {
    pub call: Call,
    pub op: Op,
}

/// A group's transactions for one epoch, in order. The batch closes that epoch and all earlier ones.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Batch {
    pub epoch: u64,
    pub tasks: Vec<Task>,
}

/// A transaction that is waiting for its turn, or for other groups' reads.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Waiting {
    pub task: Task,
    /// The values read so far, by group.
    pub reads: Map<u16, Seen>,
    /// Whether this server has done its local reads.
    pub has_read: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Schedule {
    pub items: TreeMap<Key, Value>,
    /// All batches of each group, as far as they are known.
    pub batches: Map<u16, List<Batch>>,
    /// The number of batches enqueued so far, by group.
    queued: Map<u16, usize>,
    /// The last epoch whose transactions have all been enqueued.
    pub ordered: u64,
    /// Transactions that have not run, in order.
    pub queue: Vec<Waiting>,
    /// The number of transactions ever enqueued, and the latest one.
    pub count: (u64, Option<Call>),
    /// Each client's last enqueued transaction, for deduplication.
    last: Map<NodeId, Call>,
    /// Values that other groups have sent for transactions that are not in the queue yet.
    early: Map<Call, Map<u16, Seen>>,
    /// This server's reads for each transaction, kept so that they can be resent.
    pub read: TreeMap<Call, Seen>,
    /// For each client: the last transaction that ran here and its result, even if another server sent the reply.
    pub ended: Map<NodeId, (Call, Ret)>,
}

/// Returns the keys that a transaction accesses, each mapped to true if it is written.
pub(crate) fn footprint(op: &Op) -> Map<Key, bool> {
    let mut all: Map<Key, bool> = Map::new();
    for step in &op.steps {
        match step {
            Step::Read(_, Items::One(key)) => _ = all.or_default(key.clone()),
            Step::Write(key, _) | Step::Append(key, _) => *all.or_default(key.clone()) = true,
            _ => {}
        }
    }
    all
}

pub fn home(op: &Op, groups: u16) -> Option<u16> {
    let first = op.steps.iter().find_map(|step| match step {
        Step::Read(_, Items::One(key)) | Step::Write(key, _) | Step::Append(key, _) => Some(key),
        _ => None,
    });
    first.map(|key| key.shard(groups))
}

/// Returns the reason why Calvin cannot sequence this transaction, if any (§3.2.1).
pub fn obstacle(op: &Op) -> Option<&'static str> {
    op.steps.iter().find_map(|step| match step {
        Step::Wait(_) | Step::Commit => {
            Some("a transaction must be known as a whole, and cannot think in between")
        }
        Step::Read(_, Items::All(_)) => Some("a transaction must name its items"),
        _ => None,
    })
}

impl Schedule {
    /// Records a group's batch at index `index`. Ignores duplicates and out-of-order batches; the server requests
    /// missing ones later.
    pub(crate) fn learn(&mut self, group: u16, index: usize, batch: &Batch) {
        let known = self.batches.or_default(group);
        if known.len() == index {
            known.push_back(batch.clone());
        }
    }

    pub(crate) fn known(&self, group: u16) -> usize {
        self.batches.get(&group).map_or(0, List::len)
    }

    /// The last epoch that a group is known to have closed.
    pub(crate) fn closed(&self, group: u16) -> u64 {
        self.batches.get(&group).and_then(List::last).map_or(0, |batch| batch.epoch)
    }

    /// Enqueues the batches of every epoch that all groups have closed, ordered by epoch and then group (§3.1). With
    /// `is_hasty`, enqueues all known batches. Returns true if it enqueued any.
    pub(crate) fn order(&mut self, groups: u16, is_hasty: bool) -> bool {
        let closed = (0..groups).map(|group| self.closed(group)).min().unwrap_or(0);
        let mut next: Vec<(u64, u16, Batch)> = Vec::new();
        for group in 0..groups {
            let queued = self.queued.get(&group).copied().unwrap_or(0);
            let batches = self.batches.get(&group).into_iter().flat_map(List::iter).skip(queued);
            let batches = batches.take_while(|batch| is_hasty || batch.epoch <= closed);
            for batch in batches {
                next.push((batch.epoch, group, batch.clone()));
            }
        }
        let is_any = !next.is_empty();
        sort_by_key(&mut next, |(epoch, group, _)| (*epoch, *group));
        for (_, group, batch) in next {
            *self.queued.or_default(group) += 1;
            for task in batch.tasks {
                // Skip a client's retry. All servers see the same order, so they skip the same entries.
                if self.last.get(&task.call.client).is_none_or(|last| *last < task.call) {
                    self.last.insert(task.call.client, task.call);
                    self.count = (self.count.0 + 1, Some(task.call));
                    let reads = self.early.remove(&task.call).unwrap_or_default();
                    self.queue.push(Waiting { task, reads, has_read: false });
                }
            }
        }
        self.ordered = self.ordered.max(closed);
        is_any
    }

    pub(crate) fn hear(&mut self, call: Call, group: u16, seen: &Seen) {
        let waiting = self.queue.iter_mut().find(|waiting| waiting.task.call == call);
        if let Some(waiting) = waiting {
            waiting.reads.insert(group, seen.clone());
        } else if self.last.get(&call.client).is_none_or(|last| *last < call) {
            self.early.or_default(call).insert(group, seen.clone());
        }
    }

    /// Returns the queue positions of the transactions that have no conflict on a local key with any earlier one
    /// (§3.2). These can run concurrently.
    pub(crate) fn free(&self, is_mine: impl Fn(&Key) -> bool) -> Vec<usize> {
        let (mut read, mut written): (Set<Key>, Set<Key>) = (Set::default(), Set::default());
        let mut free = Vec::new();
        for (index, waiting) in self.queue.iter().enumerate() {
            let mine = footprint(&waiting.task.op)
                .iter()
                .filter(|(key, _)| is_mine(key))
                .map(|(key, writes)| (key.clone(), *writes))
                .collect_vec();
            if mine.iter().all(|(key, writes)| !(written.contains(key) || *writes && read.contains(key))) {
                free.push(index);
            }
            for (key, writes) in mine {
                if writes {
                    written.insert(key)
                } else {
                    read.insert(key)
                };
            }
        }
        free
    }
}
