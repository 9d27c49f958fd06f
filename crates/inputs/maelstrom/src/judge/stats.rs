//! Counts operations and messages: Maelstrom's checkers `stats`, `availability` and `net`.

use std::collections::BTreeMap;

use lightcone_check::{Evidence, OpStatus};

use super::{Calls, evidence};
use crate::record::{Availability, Record};

/// Kafka clients restart through this operation, which never succeeds.
const CRASH: &str = "crash";
/// The maximum number of unsuccessful operations to show as examples.
const MAX_EXAMPLES: usize = 3;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    pub ok: u64,
    /// Operations that definitely had no effect.
    pub fail: u64,
    /// Operations with an unknown outcome.
    pub info: u64,
}

impl Tally {
    pub fn count(self) -> u64 {
        self.ok + self.fail + self.info
    }

    fn add(&mut self, outcome: OpStatus) {
        *match outcome {
            OpStatus::Ok => &mut self.ok,
            OpStatus::Fail => &mut self.fail,
            OpStatus::Unknown => &mut self.info,
        } += 1;
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stats {
    pub all: Tally,
    /// Counts by operation name (`:f`).
    pub by_f: BTreeMap<&'static str, Tally>,
}

impl Stats {
    pub(super) fn of(record: &Record, calls: &Calls) -> Stats {
        let mut stats = Stats::default();
        for (index, operation) in calls.history.operations.iter().enumerate() {
            stats.all.add(operation.outcome);
            stats.by_f.entry(calls.entries(record, index)[0].f).or_default().add(operation.outcome);
        }
        stats
    }

    /// The share of operations that succeeded. It is an `f32` to match Maelstrom's precision.
    pub(crate) fn ok_fraction(&self) -> f32 {
        self.per_operation(self.all.ok).unwrap_or(1.0)
    }

    pub fn per_operation(&self, count: u64) -> Option<f32> {
        (self.all.count() > 0).then(|| (count as f64 / self.all.count() as f64) as f32)
    }

    pub(crate) fn never_ok(&self) -> impl Iterator<Item = (&'static str, Tally)> {
        self.by_f.iter().map(|(&f, &tally)| (f, tally)).filter(|&(f, tally)| tally.ok == 0 && f != CRASH)
    }

    pub(crate) fn is_available(&self, wanted: Option<Availability>) -> bool {
        match wanted {
            None => true,
            Some(Availability::Total) => self.ok_fraction() == 1.0,
            Some(Availability::AtLeast(least)) => least <= f64::from(self.ok_fraction()),
        }
    }

    pub(super) fn failures(&self, record: &Record, calls: &Calls) -> Vec<Evidence> {
        let examples = |f: Option<&str>| -> Vec<usize> {
            let operations = calls.history.operations.iter().enumerate();
            let of_kind = operations.filter(|(_, call)| f.is_none_or(|f| call.f == f));
            of_kind
                .filter(|(_, call)| call.outcome != OpStatus::Ok)
                .map(|(at, _)| at)
                .take(MAX_EXAMPLES)
                .collect()
        };
        let never = |(f, tally): (&str, Tally)| {
            let text = format!("No `{f}` succeeded, of {} tried. At least one must.", tally.count());
            evidence("never-ok", &examples(Some(f)), text)
        };
        let mut failures: Vec<Evidence> = self.never_ok().map(never).collect();
        if !self.is_available(record.test.availability) {
            let wanted = match record.test.availability {
                Some(Availability::AtLeast(least)) => format!("a share of {least}"),
                _ => "all".to_owned(),
            };
            let (ok, count) = (self.all.ok, self.all.count());
            let text = format!("{ok} of {count} operations succeeded, but --availability asks for {wanted}.");
            failures.push(evidence("unavailable", &examples(None), text));
        }
        failures
    }
}
