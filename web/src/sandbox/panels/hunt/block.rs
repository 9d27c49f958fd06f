//! A worker's part of a hunt: one block of runs, and the shrinking of its failure.

use std::rc::Rc;

use lightcone_exercises::program::{Cause, find_cause, find_evidence};
use lightcone_formats::evidence::Evidence;
use lightcone_hunt::{Block, Finding, FixedParts, Hunt, Line, Shrinker, Tally, count_faults, story, system};
use lightcone_protocols::chunk;
use lightcone_sim::{Ns, Scenario};
use serde::{Deserialize, Serialize};

use super::search::{Stage, Status};
use crate::base::lazy;
use crate::base::workers::{self, Chunk, Piece, Starting};
use crate::state::run::{Run, protocol, unknown_protocol};

lazy::chunk! {
    static IN_WORKER: hunt_piece(String) -> Starting = |input| workers::start::<BlockRun>(input);
}

pub const HUNT_PIECE: Chunk = ("hunt", &IN_WORKER);

/// The inputs from which a worker builds the same hunt as the page.
#[derive(Clone, Serialize, Deserialize)]
pub struct HuntSetup {
    pub scenario: Scenario,
    pub fixed: FixedParts,
    pub is_beyond: bool,
}

impl HuntSetup {
    /// Builds the hunt, or returns an error message for the reader.
    pub fn hunt(&self) -> Result<Hunt, String> {
        let name = &self.scenario.protocol;
        let entry = protocol(name).ok_or_else(|| unknown_protocol(name))?;
        let hunt = Hunt::new(entry, self.scenario.clone(), self.fixed.clone());
        hunt.map(|hunt| hunt.beyond(self.is_beyond)).map_err(|bad| format!("Cannot try this run: {bad}."))
    }
}

#[derive(Serialize, Deserialize)]
pub struct BlockInput {
    pub setup: HuntSetup,
    pub number: u64,
    pub runs: u64,
}

/// A failing run, in words.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct Found {
    pub scenario: Scenario,
    /// The name of the broken guarantee.
    pub guarantee: String,
    pub text: String,
    pub at: Ns,
    /// The protocol's assumption that the run has broken, if any.
    pub excuse: Option<String>,
    pub is_of_clients: bool,
    /// For a JavaScript protocol, the first event that is known to be wrong, and the evidence of the failure.
    pub cause: Option<Cause>,
    pub evidence: Option<Evidence>,
    /// Describes the nodes, parameters and network.
    pub system: String,
    pub story: Vec<Line>,
    pub faults: usize,
    /// Whether shrinking finished without being cancelled.
    pub is_shrunk: bool,
}

impl Found {
    fn new(Finding { scenario, failure, .. }: Finding, is_shrunk: bool) -> Found {
        let entry = protocol(&scenario.protocol);
        let run = Run::whole(&scenario).ok();

        // Describe only the non-default parameters.
        let mut short = scenario.clone();
        if let Some(entry) = entry {
            let usual = (entry.carried(&scenario.params).default_params)();
            short.params.retain(|name, value| usual.get(name) != Some(value));
        }

        let program = entry.filter(|entry| entry.is_program());
        let cause = program.and_then(|entry| find_cause(entry, scenario.clone(), failure.at).1);
        let evidence = |run: &Run| find_evidence(&*run.session(), &failure.text, failure.at, cause.as_ref());
        Found {
            guarantee: failure.guarantee.to_string(),
            at: failure.at,
            excuse: failure.excuse(),
            is_of_clients: failure.is_of_clients(),
            evidence: program.and(run.as_ref()).map(evidence),
            system: system(&short),
            story: run.map(|run| story(&*run.session(), &failure)).unwrap_or_default(),
            faults: count_faults(&scenario),
            text: failure.text,
            scenario,
            cause,
            is_shrunk,
        }
    }
}

pub struct BlockRun {
    hunt: Hunt,
    block: Block,
    runs: u64,
    shrinker: Option<Shrinker>,
    stage: Stage,
}

/// Whether a block without a failure is finished: it has tried `runs` runs, or has given up.
pub fn is_spent(tally: &Tally, runs: u64) -> bool {
    tally.runs >= runs || tally.is_given_up
}

impl Piece for BlockRun {
    type Input = BlockInput;
    type State = Status;

    const CHUNK: Chunk = HUNT_PIECE;

    async fn start(BlockInput { setup, number, runs }: BlockInput) -> Option<BlockRun> {
        chunk::fetch(&setup.scenario).await.ok()?;
        let hunt = setup.hunt().ok()?;
        Some(BlockRun { block: hunt.block(number), hunt, runs, shrinker: None, stage: Stage::Searching })
    }

    fn is_over(&self) -> bool {
        !self.stage.is_running()
    }

    fn step(&mut self, is_cancelled: bool) {
        if let Some(shrinker) = self.shrinker.take_if(|shrinker| is_cancelled || !shrinker.step()) {
            self.stage = Stage::Found(Rc::new(Found::new(shrinker.finish(), !is_cancelled)));
            return;
        }

        if is_cancelled {
            self.stage = Stage::Nothing { is_cancelled };
            return;
        }

        if self.shrinker.is_none() {
            self.shrinker = self.block.step().map(|finding| self.hunt.shrinker(finding));
        }
        self.stage = match &self.shrinker {
            Some(shrinker) => Stage::Shrinking(shrinker.faults()),
            None if is_spent(self.block.tally(), self.runs) => Stage::Nothing { is_cancelled: false },
            None => Stage::Searching,
        };
    }

    fn state(&self) -> Status {
        Status { stage: self.stage.clone(), tally: self.block.tally().clone() }
    }
}
