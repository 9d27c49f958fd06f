//! The servers' logs side by side: what each holds at an index, how far it is committed, and where logs disagree.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::{LogItem, SharedUpTo, Weight};
use lightcone_sim::{NodeId, Session};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogRow {
    pub node: NodeId,
    /// The total number of entries in the log.
    pub length: u64,
    /// This server's progress in a replicated log. `None` if the log is private to the server.
    pub shared: Option<SharedUpTo>,
    /// The entries within the requested range.
    pub entries: Vec<LogEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEntry {
    pub item: LogItem,
    /// Whether the entry conflicts with the leader's log or, without a leader, with the majority.
    pub conflicts: bool,
}

pub fn has_logs(session: &dyn Session) -> bool {
    session.log(NodeId::server(0), Key::START, 0, 0).is_some()
}

pub fn longest_log(session: &dyn Session, nodes: &[NodeId], now: Key) -> u64 {
    let lengths = nodes.iter().filter_map(|&node| session.log(node, now, 0, 0)).map(|log| log.length);
    lengths.max().unwrap_or(0)
}

/// The logs of these servers: at most `count` entries of each, after the first `before`.
pub fn logs(session: &dyn Session, nodes: &[NodeId], now: Key, (before, count): (u64, u64)) -> Vec<LogRow> {
    let row = |&node: &NodeId| {
        let log = session.log(node, now, before, count)?;
        let entries = log.items.into_iter().map(|item| LogEntry { item, conflicts: false }).collect();
        Some(LogRow { node, length: log.length, shared: log.shared, entries })
    };
    let mut rows: Vec<LogRow> = nodes.iter().filter_map(row).collect();
    let leader = leader(session, now).and_then(|leader| session.log(leader, now, before, count));
    let agreed: Vec<Option<LogItem>> = match &leader {
        Some(leader) => leader.items.iter().cloned().map(Some).collect(),
        None => (0..count).map(|index| majority_entry(&rows, index as usize)).collect(),
    };
    for row in rows.iter_mut().filter(|row| row.shared.is_some()) {
        flag_differing_entries(&mut row.entries, &agreed);
    }
    rows
}

/// The running leader with the highest epoch.
fn leader(session: &dyn Session, now: Key) -> Option<NodeId> {
    let trace = session.trace();
    let servers = trace.nodes().iter().filter(|node| !node.is_client());
    let reign = |node| {
        let status = trace.status(node, now).filter(|status| status.weight == Weight::Thick)?;
        Some((status.epoch, node))
    };
    servers.filter_map(reign).max().map(|(_, node)| node)
}

/// The entry that a majority of `rows` hold at index `index`.
fn majority_entry(rows: &[LogRow], index: usize) -> Option<LogItem> {
    let held = || rows.iter().filter_map(|row| row.entries.get(index)).map(|entry| &entry.item);
    held().find(|item| held().filter(|other| is_same(item, other)).count() * 2 > rows.len()).cloned()
}

fn is_same(one: &LogItem, other: &LogItem) -> bool {
    (one.epoch, &one.text) == (other.epoch, &other.text)
}

/// Flags the entries that differ from `agreed`. An entry with no agreed counterpart inherits the flag of its
/// predecessor.
fn flag_differing_entries(entries: &mut [LogEntry], agreed: &[Option<LogItem>]) {
    let mut before = false;
    for (index, entry) in entries.iter_mut().enumerate() {
        before = match agreed.get(index) {
            Some(Some(agreed)) => !is_same(&entry.item, agreed),
            Some(None) | None => before,
        };
        entry.conflicts = before;
    }
}

/// The event that added `item` to the server's log. `None` if the item is absent at `now`, or was there from the start.
pub fn entered(session: &dyn Session, node: NodeId, item: &LogItem, now: Key) -> Option<EventId> {
    let trace = session.trace();
    let events = &trace.lane(node)?.events;
    let has = |key: Key| {
        let log = session.log(node, key, item.index.saturating_sub(1), 1);
        log.is_some_and(|log| log.items.first().is_some_and(|held| is_same(held, item)))
    };
    // Binary search. The entry is absent after `low` events and present after `high` events.
    let (mut low, mut high) = (0, trace.node_count_until(node, now));
    if high == 0 || has(Key::START) || !has(now) {
        return None;
    }
    while high - low > 1 {
        let middle = low + (high - low) / 2;
        if has(events.get(middle as usize - 1)?.key) { high = middle } else { low = middle }
    }
    Some(EventId { node, index: high })
}
