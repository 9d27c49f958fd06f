//! Splits the hunt of a check into rounds that share nothing. Each has its own strategy and number of servers. Their
//! runs are counted in order, so the result does not depend on which round ends first.

use lightcone_hunt::{Hunt, Strategy, Tally};

use super::piece::{PieceState, Stage};

const ROUND_WORK: u64 = 100_000;

/// The work of starting and judging a run, beside its events.
const RUN_WORK: u64 = 100;

/// The rounds cycle through these strategies. Untimed runs find the deeper mistakes in quorum logic, but only the other
/// runs are judged on service and convergence.
const STRATEGIES: [Strategy; 6] = {
    use Strategy::{Scaled, Timed, Untimed};
    [Timed, Untimed, Scaled, Untimed, Scaled, Untimed]
};

/// One round in this many uses short runs of cues, if its strategy would otherwise be `Untimed`.
const CUES_EVERY: u64 = 8;

pub(super) fn work(tally: &Tally) -> u64 {
    tally.events + tally.effort + tally.runs * RUN_WORK
}

/// The number of servers in a round. `sizes` must not be empty.
pub(super) fn size(round: u64, sizes: &[u16]) -> u16 {
    let cycle = round as usize / STRATEGIES.len();
    let index = round as usize % STRATEGIES.len();
    sizes[(cycle + index) % sizes.len()]
}

pub(super) fn with_strategy(hunt: Hunt, round: u64) -> Hunt {
    match STRATEGIES[round as usize % STRATEGIES.len()] {
        Strategy::Untimed if !hunt.can_ignore_time() => hunt.strategy(Strategy::Scaled),
        Strategy::Untimed if (round + 1).is_multiple_of(CUES_EVERY) => hunt.strategy(Strategy::Moves),
        strategy => hunt.strategy(strategy),
    }
}

pub(super) fn is_finished(round: &Tally) -> bool {
    work(round) >= ROUND_WORK || round.is_given_up
}

fn is_mostly_unjudged(tally: &Tally) -> bool {
    tally.is_given_up
        || tally.unjudged.values().sum::<u64>().saturating_sub(tally.overloaded_runs) * 2 > tally.runs
}

/// The runs that have been counted.
#[derive(Default)]
pub(super) struct Rounds {
    /// The number of the present round.
    pub number: u64,
    /// The totals of the present round, and of the finished ones.
    present: Tally,
    earlier: Tally,
    /// The number of finished rounds in which most runs could not be judged.
    unjudged_rounds: u64,
}

/// The reason why counting has stopped.
pub(super) enum Counted {
    /// All runs that the current round has made so far are counted, but the round is not over.
    AllSoFar,
    /// The round has passed, and counting moves on to the next round.
    Round,
    /// The round has failed within the budget.
    Failure,
    Budget,
}

impl Rounds {
    pub fn tally(&self) -> Tally {
        let mut tally = self.earlier.clone();
        tally.add(&self.present);
        tally
    }

    /// An upper bound on the number of rounds that fit in the rest of the budget, including the current round.
    pub fn most_left(&self, budget: u64) -> u64 {
        budget.saturating_sub(work(&self.earlier)).div_ceil(ROUND_WORK).max(1)
    }

    /// Whether too few runs were judged. Also counts the mostly unjudged rounds: one endless run uses up a whole round,
    /// but is only one run in the totals.
    pub fn is_undecided(&self) -> bool {
        self.unjudged_rounds > 1 || is_mostly_unjudged(&self.tally())
    }

    /// Counts the present round's runs, one by one, for as long as the budget lasts.
    pub fn count(&mut self, round: &PieceState, budget: u64) -> Counted {
        for (runs, tally) in round.tallies.iter().enumerate().skip(self.present.runs as usize) {
            self.present = tally.clone();
            let is_failing_run = round.has_failure() && runs + 1 == round.tallies.len();
            if !is_failing_run && (work(&self.earlier) + work(tally) >= budget || tally.is_given_up) {
                return Counted::Budget;
            }
        }

        match round.stage {
            Stage::Trying => Counted::AllSoFar,
            Stage::Shrinking | Stage::Failed(_) => Counted::Failure,
            Stage::Passed => {
                let finished = std::mem::take(&mut self.present);
                self.earlier.add(&finished);
                self.unjudged_rounds += u64::from(is_mostly_unjudged(&finished));
                self.number += 1;
                Counted::Round
            }
        }
    }
}
