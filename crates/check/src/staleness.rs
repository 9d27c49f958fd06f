//! Measures the staleness of reads.
//!
//! A read is stale if another write to its key lies entirely between the write that it returned and the read itself. A
//! regular register never allows this (Lamport, *On Interprocess Communication*, 1986). The number of such writes is
//! the read's staleness k, in versions (Bailis et al., *Probabilistically Bounded Staleness for Practical Partial
//! Quorums*, 2012, §2).

use std::collections::BTreeMap;

use ecow::EcoString;
use serde_json::Value;

use crate::history::{History, OpStatus, Operation};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadAge {
    /// An index into [`History::operations`].
    pub read: u32,
    /// The number of newer writes to the key that ended before the read began. 0 means fresh.
    pub versions: u32,
    /// The true time in ns from the end of the key's last write to the start of the read. `None` if there is no such
    /// write, or times are unknown.
    pub after: Option<u64>,
}

/// Returns the staleness of every successful read. Assumes that no value is written to a key twice. Skips reads of
/// values that were never written.
pub fn ages(history: &History) -> Vec<ReadAge> {
    let mut writes: BTreeMap<Option<&EcoString>, Vec<&Operation>> = BTreeMap::new();
    for operation in &history.operations {
        if matches!(&*operation.f, "write" | "put") && operation.outcome != OpStatus::Fail {
            writes.entry(operation.key.as_ref()).or_default().push(operation);
        }
    }
    let time = |index: u32| history.times.get(index as usize).copied().flatten();
    let mut ages = Vec::new();
    for (index, read) in history.operations.iter().enumerate() {
        if !matches!(&*read.f, "read" | "get") || read.outcome != OpStatus::Ok {
            continue;
        }
        let of_key = writes.get(&read.key.as_ref()).map_or(&[][..], Vec::as_slice);
        let source = of_key.iter().find(|write| write.asked == read.told);
        if source.is_none() && read.told != Value::Null {
            continue;
        }
        let known = || of_key.iter().filter(|write| write.is_before(read));
        let newer = known().filter(|write| source.is_none_or(|source| source.is_before(write)));
        let last = known().filter_map(|write| write.ended).max();
        let after =
            last.and_then(time).zip(time(read.began)).map(|(ended, began)| began.saturating_sub(ended));
        ages.push(ReadAge { read: index as u32, versions: newer.count() as u32, after });
    }
    ages
}

/// A histogram bucket of reads, by the time since the last write to their key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    /// The bucket's lower bound, in ns.
    pub from: u64,
    pub reads: u32,
    pub stale: u32,
}

/// Groups reads by the time since the last write, into buckets of `width` ns. Omits empty buckets.
///
/// A bucket's stale fraction is 1 minus t-visibility (Bailis et al. 2012, §2.2): the probability that a read misses a
/// write that ended t earlier.
pub fn windows(ages: &[ReadAge], width: u64) -> Vec<Window> {
    let width = width.max(1);
    let mut windows: BTreeMap<u64, Window> = BTreeMap::new();
    for aged in ages {
        let Some(after) = aged.after else { continue };
        let from = after - after % width;
        let window = windows.entry(from).or_insert(Window { from, reads: 0, stale: 0 });
        window.reads += 1;
        window.stale += u32::from(aged.versions > 0);
    }
    windows.into_values().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longer_ago_a_write_was_the_fewer_reads_miss_it() {
        let aged = |(versions, after)| ReadAge { read: 0, versions, after };
        let ages = [(1, Some(3)), (0, Some(9)), (0, Some(25)), (0, None)].map(aged);
        let window = |(from, reads, stale)| Window { from, reads, stale };
        assert_eq!(windows(&ages, 10), [(0, 2, 1), (20, 1, 0)].map(window));
        assert_eq!(windows(&ages, 0).len(), 3);
    }

    fn operation(f: &str, value: Value, began: u32, ended: u32) -> Operation {
        let read = f == "read";
        Operation {
            index: u64::from(began),
            process: 0,
            f: f.into(),
            key: Some("x".into()),
            asked: if read { Value::Null } else { value.clone() },
            told: value,
            outcome: OpStatus::Ok,
            began,
            ended: Some(ended),
        }
    }

    #[test]
    fn a_read_is_as_old_as_the_writes_that_it_missed() {
        let operations = vec![
            operation("write", 1.into(), 0, 1),
            operation("write", 2.into(), 2, 3),
            operation("read", 2.into(), 4, 5),
            operation("read", 1.into(), 6, 7),
            operation("read", Value::Null, 8, 9),
        ];
        let history =
            History { operations, processes: vec!["c1".into()], times: (0..10).map(Some).collect() };
        let versions: Vec<u32> = ages(&history).iter().map(|aged| aged.versions).collect();
        assert_eq!(versions, [0, 1, 2]);
        assert_eq!(ages(&history)[2].after, Some(5));
    }

    #[test]
    fn a_write_under_way_makes_nothing_old() {
        let operations = vec![
            operation("write", 1.into(), 0, 1),
            operation("write", 2.into(), 2, 6),
            operation("read", 1.into(), 4, 5),
        ];
        let history = History { operations, processes: vec!["c1".into()], times: vec![None; 7] };
        assert_eq!(ages(&history), [ReadAge { read: 2, versions: 0, after: None }]);
    }
}
