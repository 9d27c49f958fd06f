//! The pieces of a check: its named scenarios, and the rounds of its hunt. They share nothing, so any thread or web
//! worker can try one.

use lightcone_hunt::{Block, FixedParts, Hunt, Shrinker, Tally};
use lightcone_sim::{Ns, ProtocolEntry, Scenario};
use serde::{Deserialize, Serialize};

use super::{Case, Failed, Verdict, find_cause, rounds};

const SHRINKING_WORK: u64 = 400_000;

/// The smaller budget for shrinking a runaway: a run in which messages or timers multiply without end. A unit of work
/// takes several times as long while hundreds of JavaScript promises are pending.
const RUNAWAY_SHRINKING_WORK: u64 = 80_000;

/// A named scenario or a round of random runs, with the program. It is serialised for a worker of the same build, and
/// is no file format.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Piece {
    pub(super) base: Scenario,
    pub(super) fails_runaways: bool,
    pub(super) kind: Kind,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum Kind {
    Case(Box<Case>),
    /// A named scenario that this check does not count.
    Skipped,
    /// `sizes` are the numbers of servers in the whole hunt.
    Round {
        number: u64,
        sizes: Vec<u16>,
    },
}

/// A piece's progress and results so far.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct PieceState {
    /// A round's totals at its start, and after each run. All are kept, because only the `Check` knows after which run
    /// its budget ends.
    pub(super) tallies: Vec<Tally>,
    pub(super) stage: Stage,
    /// Whether the piece is a named scenario that ended in a runaway.
    pub(super) has_run_away: bool,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) enum Stage {
    #[default]
    Trying,
    Shrinking,
    Passed,
    Failed(Box<Failed>),
}

impl PieceState {
    pub fn is_over(&self) -> bool {
        matches!(self.stage, Stage::Passed | Stage::Failed(_))
    }

    pub(super) fn has_failure(&self) -> bool {
        matches!(self.stage, Stage::Shrinking | Stage::Failed(_))
    }

    /// `None` until the piece is over.
    pub(super) fn verdict(&self) -> Option<Verdict> {
        match &self.stage {
            Stage::Trying | Stage::Shrinking => None,
            Stage::Passed => Some(Verdict::Passed(String::new())),
            Stage::Failed(failed) => Some(Verdict::Failed(failed.clone())),
        }
    }
}

/// A piece under way.
pub struct PieceRun {
    piece: Piece,
    entry: ProtocolEntry,
    state: PieceState,
    round: Option<(Hunt, Block)>,
    /// While a failing run is being shrunk: the words that identify the run in the report, and the shrinker.
    shrinking: Option<(String, Shrinker)>,
}

impl Piece {
    /// `entry` is the protocol `own`.
    pub fn start(self, entry: &ProtocolEntry) -> PieceRun {
        PieceRun { piece: self, entry: *entry, state: PieceState::default(), round: None, shrinking: None }
    }
}

impl PieceRun {
    pub fn state(&self) -> &PieceState {
        &self.state
    }

    /// Tries one run, unless the piece is over.
    pub fn step(&mut self) {
        let stage = match (&self.state.stage, self.piece.kind.clone()) {
            (Stage::Passed | Stage::Failed(_), _) => return,
            (Stage::Shrinking, _) => Ok(self.shrink()),
            (Stage::Trying, Kind::Skipped) => Ok(Stage::Passed),
            (Stage::Trying, Kind::Case(case)) => self.try_case(&case),
            (Stage::Trying, Kind::Round { number, sizes }) => self.try_random_run(number, &sizes),
        };
        self.state.stage = stage.unwrap_or_else(|why| {
            Stage::Failed(Box::new(Failed::new("The program cannot start".to_owned(), why, None)))
        });
    }

    fn try_case(&mut self, case: &Case) -> Result<Stage, String> {
        let place = format!("In the scenario “{}”", case.name);
        let scenario = case.scenario(&self.piece.base, &self.entry)?;
        if case.cues.is_empty() {
            let Some(found) = case.run(scenario, &self.entry)? else { return Ok(Stage::Passed) };
            self.state.has_run_away = found.has_run_away;
            return Ok(self.failure(place, found.sentence, found.run));
        }

        let hunt = self.hunt_of(scenario)?;
        let finding = hunt.try_cues(&case.cues()?).map_err(|bad| format!("“{}”: {bad}", case.name))?;
        let Some(finding) = finding else { return Ok(Stage::Passed) };
        self.shrinking = Some((place, hunt.shrinker(finding).within(SHRINKING_WORK).without_search()));
        Ok(Stage::Shrinking)
    }

    fn try_random_run(&mut self, number: u64, sizes: &[u16]) -> Result<Stage, String> {
        let Some((hunt, block)) = &mut self.round else { return self.begin_round(number, sizes) };
        let finding = block.step();
        self.state.tallies.push(block.tally().clone());

        let Some(finding) = finding else {
            return Ok(if rounds::is_finished(block.tally()) { Stage::Passed } else { Stage::Trying });
        };
        let work = if finding.failure.is_runaway() { RUNAWAY_SHRINKING_WORK } else { SHRINKING_WORK };
        let shrinker = hunt.shrinker(finding).within(work).among_sizes(sizes);
        self.shrinking = Some(("In a random run".to_owned(), shrinker));
        Ok(Stage::Shrinking)
    }

    fn begin_round(&mut self, number: u64, sizes: &[u16]) -> Result<Stage, String> {
        let hunt_on = |nodes| self.hunt_of(Scenario { nodes, ..self.piece.base.clone() });
        if number == 0 {
            // Try every number of servers now. A program that cannot start with one of them must fail, even if the
            // budget ends before a round uses that number.
            sizes.iter().try_for_each(|&nodes| hunt_on(nodes).map(drop))?;
        }

        let hunt = rounds::with_strategy(hunt_on(rounds::size(number, sizes))?, number);
        let block = hunt.block(number);
        self.round = Some((hunt, block));
        self.state.tallies.push(Tally::default());
        Ok(Stage::Trying)
    }

    fn hunt_of(&self, scenario: Scenario) -> Result<Hunt, String> {
        let hunt = Hunt::new(&self.entry, scenario, FixedParts::default()).map_err(|bad| bad.to_string())?;
        Ok(hunt.fail_runaways(self.piece.fails_runaways))
    }

    fn shrink(&mut self) -> Stage {
        let Some((place, shrinker)) = self.shrinking.take_if(|(_, shrinker)| !shrinker.step()) else {
            return Stage::Shrinking;
        };

        let mut finding = shrinker.finish();
        if finding.failure.is_runaway() {
            // End the scenario at the failure, since the rest of a runaway would be slow to open.
            finding.scenario.until = finding.failure.at;
        }
        self.failure(place, finding.failure.text, (finding.scenario, finding.failure.at))
    }

    fn failure(&self, place: String, sentence: String, (scenario, at): (Scenario, Ns)) -> Stage {
        let (scenario, cause) = find_cause(&self.entry, scenario, at);
        Stage::Failed(Box::new(Failed { cause, ..Failed::new(place, sentence, Some((scenario, at))) }))
    }
}
