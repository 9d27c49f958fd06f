//! A server that stores items in three columns (§2.2). Each request is one transaction on one row of Bigtable.

use lightcone_building_blocks::list::List;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId};

use super::messages::{Answer, Fate, Lock, Request, Timestamp};
use super::{Percolator, Variant, headlines};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The oracle's upper bound on the timestamps that it has issued.
    pub reserved: Timestamp,
    pub cells: Map<Key, Cell>,
    /// The number of transactions that a client has begun.
    pub begun: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Cell {
    /// Values, by the start timestamps of their transactions.
    pub data: TreeMap<Timestamp, Value>,
    pub lock: Option<Lock>,
    /// Commit records, ordered by commit timestamp.
    pub write: List<Write>,
    /// The start timestamps of transactions that were rolled back.
    pub rolled_back: List<Timestamp>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    pub commit: Timestamp,
    /// The start timestamp, which is the value's key in `Cell::data`.
    pub start: Timestamp,
}

impl Cell {
    pub(crate) fn as_of(&self, at: Timestamp) -> Option<&Value> {
        let write = self.write.iter().rev().find(|write| write.commit <= at)?;
        self.data.get(&write.start)
    }

    /// Returns a transaction's outcome at this item, or `None` if it is pending or unknown here.
    pub(crate) fn fate(&self, start: Timestamp) -> Option<Fate> {
        let write = self.write.iter().rev().find(|write| write.start == start);
        let is_rolled_back = || self.rolled_back.iter().any(|other| *other == start);
        write
            .map(|write| Fate::Committed(write.commit))
            .or_else(|| is_rolled_back().then_some(Fate::RolledBack))
    }

    pub(crate) fn is_locked_by(&self, start: Timestamp) -> bool {
        self.lock.as_ref().is_some_and(|lock| lock.start == start)
    }
}

impl Percolator {
    pub(super) fn serve(&self, from: NodeId, request: &Request, ctx: &mut Ctx<'_, Percolator>) -> Answer {
        match request {
            Request::Get(items, at) => self.get(items, *at, ctx),
            Request::Check(key, start) => obstacle(key, *start, ctx).unwrap_or(Answer::Free),
            Request::Prewrite(key, value, lock) => prewrite(key, value.as_ref(), lock, ctx),
            Request::Finish(key, start, fate) => Answer::Ended(self.finish(from, key, *start, *fate, ctx)),
            Request::Status(key, start) => self.status_of(from, key, *start, ctx),
            // Unreachable: clients send this request only to the oracle.
            Request::Timestamp => Answer::Alive,
        }
    }

    /// Reads at timestamp `at`. An older lock blocks the read, because its transaction could still commit before `at`.
    fn get(&self, items: &Items, at: Timestamp, ctx: &Ctx<'_, Percolator>) -> Answer {
        let mut seen = Seen::default();
        for (key, cell) in ctx.stable().cells.iter().filter(|(key, _)| items.has(key)) {
            if let Some(lock) = cell.lock.as_ref().filter(|lock| lock.start <= at)
                && !self.is(Variant::ReadPastLocks)
            {
                return Answer::Locked(key.clone(), lock.clone());
            }
            if let Some(value) = cell.as_of(at) {
                seen.insert(key.clone(), value.clone());
            }
        }
        Answer::Values(seen)
    }

    /// Commits or rolls back a lock. Returns the actual outcome at this item, which may differ from `fate`.
    fn finish(
        &self,
        from: NodeId,
        key: &Key,
        start: Timestamp,
        fate: Fate,
        ctx: &mut Ctx<'_, Percolator>,
    ) -> Fate {
        let cell = ctx.stable().cells.get(key);
        if let Some(known) = cell.and_then(|cell| cell.fate(start)) {
            return known;
        }

        let lock = cell.and_then(|cell| cell.lock.clone()).filter(|lock| lock.start == start);
        let is_locked = lock.is_some();
        match fate {
            Fate::Committed(commit) if is_locked => ctx.persist(|disk| {
                let cell = disk.cells.or_default(key.clone());
                cell.write.push_back(Write { commit, start });
                cell.lock = None;
            }),
            // The lock is gone, so another client has rolled the transaction back.
            Fate::Committed(_) => return Fate::RolledBack,
            Fate::RolledBack => {
                let leaves_record = !self.is(Variant::NoRollbackRecord);
                ctx.persist(|disk| {
                    let cell = disk.cells.or_default(key.clone());
                    cell.data.remove(&start);
                    cell.lock = cell.lock.take().filter(|_| !is_locked);
                    if leaves_record {
                        cell.rolled_back.push_back(start);
                    }
                });
            }
        }

        match (lock, fate) {
            (Some(lock), Fate::Committed(at)) => headlines::committed(key, &lock, at, from, ctx),
            (Some(lock), Fate::RolledBack) => headlines::rolled_back(key, &lock, from, ctx),
            (None, _) => {}
        }
        fate
    }

    /// Reports the outcome of the transaction whose primary is `key`. Rolls it back if it is undecided and its lock is
    /// expired or missing.
    fn status_of(&self, from: NodeId, key: &Key, start: Timestamp, ctx: &mut Ctx<'_, Percolator>) -> Answer {
        let cell = ctx.stable().cells.get(key);
        let lock = cell.and_then(|cell| cell.lock.as_ref()).filter(|lock| lock.start == start);
        let age = lock.map(|lock| ctx.now().saturating_sub(lock.since));
        if age.is_some_and(|age| age < self.params.lock_ttl.0 as i64) {
            return Answer::Alive;
        }
        if let Some(lock) = lock {
            let client = lock.client;
            let me = ctx.me();
            ctx.note(|| {
                format!(
                    "The primary lock has expired, so {client} counts as dead. {me} rolls its transaction \
                     back."
                )
            });
        }
        Answer::Ended(self.finish(from, key, start, Fate::RolledBack, ctx))
    }
}

/// Returns `None` if the transaction can lock `key` now, and otherwise the answer to send (`Prewritten` if it already
/// holds the lock).
fn obstacle(key: &Key, start: Timestamp, ctx: &Ctx<'_, Percolator>) -> Option<Answer> {
    let cell = ctx.stable().cells.get(key)?;
    if let Some(fate) = cell.fate(start) {
        return Some(Answer::Ended(fate));
    }
    if cell.is_locked_by(start) {
        return Some(Answer::Prewritten);
    }
    if cell.write.last().is_some_and(|write| write.commit >= start) {
        return Some(Answer::Conflict(key.clone()));
    }
    cell.lock.clone().map(|lock| Answer::Locked(key.clone(), lock))
}

fn prewrite(key: &Key, value: Option<&Value>, lock: &Lock, ctx: &mut Ctx<'_, Percolator>) -> Answer {
    if let Some(obstacle) = obstacle(key, lock.start, ctx) {
        return obstacle;
    }

    let since = ctx.now();
    ctx.persist(|disk| {
        let cell = disk.cells.or_default(key.clone());
        if let Some(value) = value {
            cell.data.insert(lock.start, value.clone());
        }
        cell.lock = Some(Lock { since, ..lock.clone() });
    });
    headlines::locked(key, lock, ctx);
    Answer::Prewritten
}
