//! Splits the hunt of a check into rounds that share nothing. Each has its own strategy and number of servers. The first
//! round that fails decides, so the result does not depend on the number of threads.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::thread;

use lightcone_hunt::{Block, Finding, Hunt, Strategy, Tally};

const ROUND_WORK: u64 = 100_000;

/// The work of starting and judging a run, beside its events.
const RUN_WORK: u64 = 100;

/// Runs without time find the deeper mistakes of quorums. Only the others judge service and convergence.
const STRATEGIES: [Strategy; 6] = {
    use Strategy::{Scaled, Timed, Untimed};
    [Timed, Untimed, Scaled, Untimed, Scaled, Untimed]
};

pub(super) fn work(tally: &Tally) -> u64 {
    tally.events + tally.effort + tally.runs * RUN_WORK
}

pub(super) struct Rounds {
    /// A hunt for each number of servers.
    hunts: Vec<Hunt>,
    /// The number of the present round, and its runs.
    number: u64,
    block: Block,
    /// The totals of the finished rounds.
    earlier: Tally,
    /// The number of finished rounds in which most runs could not be judged.
    unjudged_rounds: u64,
}

fn hunt_of(hunts: &[Hunt], number: u64) -> Hunt {
    let cycle = number as usize / STRATEGIES.len();
    let place = number as usize % STRATEGIES.len();
    let hunt = hunts[(cycle + place) % hunts.len()].clone();
    match STRATEGIES[place] {
        Strategy::Untimed if !hunt.can_ignore_time() => hunt.strategy(Strategy::Scaled),
        strategy => hunt.strategy(strategy),
    }
}

fn is_finished(block: &Block) -> bool {
    work(block.tally()) >= ROUND_WORK || block.tally().is_given_up
}

fn is_mostly_unjudged(tally: &Tally) -> bool {
    tally.is_given_up
        || tally.unjudged.values().sum::<u64>().saturating_sub(tally.overloaded_runs) * 2 > tally.runs
}

impl Rounds {
    /// `hunts` must not be empty.
    pub fn new(hunts: Vec<Hunt>) -> Rounds {
        Rounds {
            block: hunt_of(&hunts, 0).block(0),
            hunts,
            number: 0,
            earlier: Tally::default(),
            unjudged_rounds: 0,
        }
    }

    /// The hunt of the present round.
    pub fn hunt(&self) -> Hunt {
        hunt_of(&self.hunts, self.number)
    }

    pub fn tally(&self) -> Tally {
        let mut tally = self.earlier.clone();
        tally.add(self.block.tally());
        tally
    }

    pub fn is_over(&self, budget: u64) -> bool {
        let tally = self.tally();
        work(&tally) >= budget || tally.is_given_up
    }

    /// Whether too few runs were judged. One endless run uses up a round, so the totals alone would hide it.
    pub fn is_undecided(&self) -> bool {
        self.unjudged_rounds > 1 || is_mostly_unjudged(&self.tally())
    }

    /// Tries one run.
    pub fn step(&mut self) -> Option<Finding> {
        if is_finished(&self.block) {
            self.pass(&self.block.tally().clone());
        }
        self.block.step()
    }

    fn pass(&mut self, tally: &Tally) {
        self.earlier.add(tally);
        self.unjudged_rounds += u64::from(is_mostly_unjudged(tally));
        self.number += 1;
        self.block = self.hunt().block(self.number);
    }

    /// Runs rounds on several threads, and passes those that find nothing within the budget. `step` then repeats the
    /// first of the others.
    pub fn run_ahead(&mut self, budget: u64, threads: usize) {
        let hunts = &self.hunts;
        let next = AtomicU64::new(self.number);
        let end = AtomicU64::new(budget.saturating_sub(1) / ROUND_WORK);
        let run_rounds = || {
            let mut passed = Vec::new();
            loop {
                let number = next.fetch_add(1, Relaxed);
                let mut block = hunt_of(hunts, number).block(number);
                while !is_finished(&block) {
                    if number >= end.load(Relaxed) || block.step().is_some() {
                        end.fetch_min(number, Relaxed);
                        return passed;
                    }
                }
                passed.push((number, block.tally().clone()));
            }
        };

        let mut passed = BTreeMap::new();
        thread::scope(|scope| {
            for worker in (0..threads).map(|_| scope.spawn(run_rounds)).collect::<Vec<_>>() {
                passed.extend(worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
            }
        });
        while let Some(tally) = passed.get(&self.number)
            && work(&self.earlier) + work(tally) < budget
            && !self.earlier.is_given_up
        {
            self.pass(tally);
        }
    }
}
