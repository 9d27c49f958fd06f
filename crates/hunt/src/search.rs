//! Runs the blocks of a hunt on several threads. The result is the same as on a single thread.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::thread;

use crate::block::{BLOCK, Tally};
use crate::hunt::Hunt;
use crate::trial::Finding;

#[derive(Clone, Debug, Default)]
pub struct HuntResult {
    /// Statistics of the runs up to the first failure, or of all runs if none failed.
    pub tally: Tally,
    /// The first failure, not yet shrunk.
    pub finding: Option<Finding>,
}

struct Shared {
    next_block: AtomicU64,
    /// The lowest block that has failed or given up so far. Later blocks are dropped.
    failed_block: AtomicU64,
    runs: AtomicU64,
    is_stopped: AtomicBool,
}

impl Hunt {
    /// Tries up to `runs` runs, and stops at the first failure. After each run on the calling thread, `goes_on` gets
    /// the number of runs so far, and can return false to cancel. Unless cancelled, the result does not depend on
    /// `threads`.
    pub fn search(&self, runs: u64, threads: usize, goes_on: &mut dyn FnMut(u64) -> bool) -> HuntResult {
        let shared = Shared {
            next_block: AtomicU64::new(0),
            failed_block: AtomicU64::new(u64::MAX),
            runs: AtomicU64::new(0),
            is_stopped: AtomicBool::new(false),
        };
        let blocks: BTreeMap<u64, HuntResult> = thread::scope(|scope| {
            let others: Vec<_> =
                (1..threads).map(|_| scope.spawn(|| self.work(runs, &shared, &mut |_| true))).collect();
            let mut blocks = self.work(runs, &shared, goes_on);
            for other in others {
                blocks.extend(other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
            }
            blocks
        });
        let mut all = HuntResult::default();
        for HuntResult { tally, finding } in blocks.into_values() {
            all.tally.add(&tally);
            if finding.is_some() || tally.is_given_up {
                return HuntResult { finding, ..all };
            }
        }
        all
    }

    fn work(
        &self,
        runs: u64,
        shared: &Shared,
        goes_on: &mut dyn FnMut(u64) -> bool,
    ) -> BTreeMap<u64, HuntResult> {
        let mut outcomes = BTreeMap::new();
        loop {
            let number = shared.next_block.fetch_add(1, Relaxed);
            let length = runs.saturating_sub(number.saturating_mul(BLOCK)).min(BLOCK);
            let is_wanted = || number < shared.failed_block.load(Relaxed) && !shared.is_stopped.load(Relaxed);
            if length == 0 || !is_wanted() {
                return outcomes;
            }
            let (mut block, mut finding) = (self.block(number), None);
            while finding.is_none()
                && !block.tally().is_given_up
                && block.tally().runs < length
                && is_wanted()
            {
                finding = block.step();
                if !goes_on(shared.runs.fetch_add(1, Relaxed) + 1) {
                    shared.is_stopped.store(true, Relaxed);
                }
            }
            if finding.is_some() || block.tally().is_given_up {
                shared.failed_block.fetch_min(number, Relaxed);
            }
            outcomes.insert(number, HuntResult { tally: block.tally().clone(), finding });
        }
    }
}
