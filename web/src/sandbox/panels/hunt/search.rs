//! Runs a hunt in workers, in numbered blocks of runs. The lowest-numbered failing block wins, so the page finds the
//! same failure as the command line.

use std::ops::Range;
use std::rc::Rc;

use lightcone_exercises::program::Cause;
use lightcone_hunt::{BLOCK, Tally};
use lightcone_sim::sorted::Map;
use serde::{Deserialize, Serialize};
use yew::prelude::*;

use super::block::{BlockInput, BlockRun, Found, HuntSetup, is_spent};
use crate::base::workers::{self, Plan};
use crate::sandbox::panels::job::JobToken;
use crate::state::words;

/// A hunt stops at each multiple of this many runs.
const RUNS_PER_BATCH: u64 = 5_000;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Stage {
    Searching,
    /// Holds the number of faults left in the failing run.
    Shrinking(usize),
    /// Stopped without a failure. The hunt can be resumed.
    Nothing {
        is_cancelled: bool,
    },
    Found(Rc<Found>),
}

impl Stage {
    pub fn is_running(&self) -> bool {
        matches!(self, Stage::Searching | Stage::Shrinking(_))
    }

    fn has_failure(&self) -> bool {
        matches!(self, Stage::Shrinking(_) | Stage::Found(_))
    }
}

/// The state of a hunt, or of one of its blocks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Status {
    pub stage: Stage,
    pub tally: Tally,
}

pub fn first_sign(cause: &Cause) -> String {
    format!("First sign, at {}: {}", words::clock(cause.key.at), cause.sentence)
}

pub struct Search {
    setup: HuntSetup,
    /// The number of runs after which the hunt stops.
    limit: u64,
    /// The blocks that have begun, by number.
    blocks: Map<usize, Status>,
    /// The token of the latest [`Search::run`].
    token: Option<JobToken>,
}

impl Search {
    pub fn new(setup: HuntSetup) -> Search {
        Search { setup, limit: RUNS_PER_BATCH, blocks: Map::new(), token: None }
    }

    /// The guarantees that the hunt tries to break, as a list in words.
    pub fn watched(&self) -> String {
        let promises = self.setup.hunt().map(|hunt| hunt.promises().list.clone()).unwrap_or_default();
        promises.iter().map(|promise| promise.guarantee.to_string()).collect::<Vec<_>>().join(", ")
    }

    pub fn status(&self, stage: Stage) -> Status {
        let mut tally = Tally::default();
        let end = self.end();
        self.blocks
            .iter()
            .filter(|&(&number, _)| number < end)
            .for_each(|(_, block)| tally.add(&block.tally));
        Status { stage, tally }
    }

    /// Runs until it has shrunk a failure, reaches the next multiple of `RUNS_PER_BATCH`, or is cancelled, reporting progress
    /// along the way. Returns `None` if the hunt was abandoned.
    pub async fn run(&mut self, token: &JobToken, report: &Callback<Status>) -> Option<Stage> {
        self.token = Some(token.clone());
        if self.unfinished().is_empty() {
            self.limit += RUNS_PER_BATCH;
        }

        workers::run(self, || token.is_wanted(), |search| report.emit(search.status(search.stage()))).await?;
        Some(self.stage())
    }

    fn runs_of(&self, number: usize) -> u64 {
        self.limit.saturating_sub(number as u64 * BLOCK).min(BLOCK)
    }

    /// The number of blocks that matter for the result: those up to and including the first that has failed or given
    /// up.
    fn end(&self) -> usize {
        let last = self.blocks.iter().find(|(_, block)| block.stage.has_failure() || block.tally.is_given_up);
        last.map_or(self.limit.div_ceil(BLOCK) as usize, |(number, _)| number + 1)
    }

    fn unfinished(&self) -> Range<usize> {
        let is_finished = |number: &usize| {
            self.blocks.get(number).is_some_and(|block| match block.stage {
                Stage::Shrinking(_) => false,
                Stage::Found(_) => true,
                Stage::Searching | Stage::Nothing { .. } => is_spent(&block.tally, self.runs_of(*number)),
            })
        };
        (0..self.end()).take_while(is_finished).count()..self.end()
    }

    /// The stage of the first block that has a failure, with its number.
    fn failing(&self) -> Option<(usize, &Stage)> {
        let last = self.end() - 1;
        Some((last, &self.blocks.get(&last)?.stage)).filter(|(_, stage)| stage.has_failure())
    }

    /// The stage of the whole hunt. A block's failure is reported only once all earlier blocks have found nothing, or
    /// the reader has cancelled.
    fn stage(&self) -> Stage {
        let open = self.open();
        match self.failing() {
            Some((number, stage)) if open.is_empty() || open.start == number => stage.clone(),
            None if open.is_empty() => Stage::Nothing { is_cancelled: !self.unfinished().is_empty() },
            _ => Stage::Searching,
        }
    }
}

impl Plan for Search {
    type Run = BlockRun;

    fn open(&self) -> Range<usize> {
        match self.failing() {
            _ if !self.is_cancelled() => self.unfinished(),
            // The hunt was cancelled while this block was shrinking its failure. Wait for it to report its smallest run
            // so far.
            Some((number, Stage::Shrinking(_))) => number..number + 1,
            _ => 0..0,
        }
    }

    fn input(&self, number: usize) -> BlockInput {
        BlockInput { setup: self.setup.clone(), number: number as u64, runs: self.runs_of(number) }
    }

    /// Stores a block's status, unless the stored one is further along. A resumed hunt restarts an unfinished block,
    /// whose runs must not be counted twice.
    fn record(&mut self, number: usize, block: Status) {
        let is_ahead = |known: &Status| match known.stage {
            Stage::Found(_) => true,
            // The worker died while shrinking, and the reader cancelled before the restarted block found the failure
            // again. Accept the empty result.
            Stage::Shrinking(_) if block.stage == (Stage::Nothing { is_cancelled: true }) => false,
            _ => known.tally.runs > block.tally.runs,
        };
        if !self.blocks.get(&number).is_some_and(is_ahead) {
            self.blocks.insert(number, block);
        }
    }

    fn is_cancelled(&self) -> bool {
        self.token.as_ref().is_some_and(JobToken::is_cancelled)
    }
}
