//! Measures the staleness of reads.
//!
//! A read is stale if another write of its key had begun after the write that it returned had ended, and had itself ended before
//! the read began: everybody could have known the newer value (Lamport, *On Interprocess Communication*, 1986: a regular
//! register never does this; Bailis et al., *Probabilistically Bounded Staleness for Practical Partial Quorums*, 2012, §2, call
//! how many such writes there are the read's staleness k in versions).

use std::collections::BTreeMap;

use ecow::EcoString;
use serde_json::Value;

use crate::history::{History, OpStatus, Operation};

#[doc(hidden)]
pub use crate::compat::staleness::*;

/// A read that was answered, and how old its answer was.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadAge {
    /// The read, as a place in [`History::operations`].
    pub read: u32,
    /// How many newer writes of the key had ended when it began. 0: it was fresh.
    pub versions: u32,
    /// How long the last write of the key had ended when it began, in ns of true time, if there was one and times are known.
    pub after: Option<u64>,
}

/// The age of every answered read of a history of registers in which no value is written to a key twice. A read of a value that
/// nobody wrote is left out.
pub fn ages(history: &History) -> Vec<ReadAge> {
    let mut writes: BTreeMap<Option<&EcoString>, Vec<&Operation>> = BTreeMap::new();
    for operation in &history.operations {
        if matches!(&*operation.f, "write" | "put") && operation.outcome != OpStatus::Fail {
            writes.entry(operation.key.as_ref()).or_default().push(operation);
        }
    }
    let time = |place: u32| history.times.get(place as usize).copied().flatten();
    let mut ages = Vec::new();
    for (place, read) in history.operations.iter().enumerate() {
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
        ages.push(ReadAge { read: place as u32, versions: newer.count() as u32, after });
    }
    ages
}

/// Reads that began about as long after the last write of their key had ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    /// From how long after on, in ns.
    pub from: u64,
    /// How many reads.
    pub reads: u32,
    /// How many of them were stale.
    pub stale: u32,
}

/// Reads by how long after the last write they began, in windows of equal width in ns, those without any left out. The share of stale ones in
/// a window is what is left to 1 of t-visibility (Bailis et al. 2012, §2.2): how likely a read that begins t after a write does not see it.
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
