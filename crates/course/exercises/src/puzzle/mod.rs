//! Judges attempts at a [`Puzzle`]. `ladder.rs` lists the course's puzzles, and `search.rs` looks for other solutions.

mod ladder;
mod search;

use std::hash::Hasher;

use lightcone_labs::predicate::Predicate;
use lightcone_labs::{Judge, course, end, link_checkers};
pub use lightcone_moves::Puzzle;
use lightcone_moves::{BadMoves, OwnMove};
use lightcone_sim::hash::PortableHasher;
use lightcone_sim::order::Key;
use lightcone_sim::session::Progress;
use lightcone_sim::{ProtocolEntry, Scenario};

pub use self::ladder::{Rung, ladder};

/// The most events in an attempt. The goal is evaluated after each of them.
const MAX_EVENTS: u64 = 5_000;

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Referee {
    pub puzzle: Puzzle,
    /// The run before the solver's first move.
    pub start: Scenario,
    entry: ProtocolEntry,
    goal: Predicate,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Verdict {
    /// The solver's moves up to the moment of success, one on each line.
    pub moves: String,
    pub count: usize,
    /// The first moment at which the goal holds.
    pub solved_at: Option<Key>,
}

impl Referee {
    /// Fails if the goal is faulty or needs no move, or if the puzzle's own solution does not count.
    pub fn new(mut puzzle: Puzzle, registry: &[ProtocolEntry]) -> Result<Referee, BadMoves> {
        link_checkers();
        let start = puzzle.start(registry)?;
        let at_goal = |why| BadMoves::new(puzzle.line_of_predicate(), why);
        let entry = registry.iter().find(|entry| entry.name == start.protocol);
        let entry = *entry.ok_or_else(|| at_goal("the protocol is missing".to_owned()))?;
        // A saved copy of one of the course's puzzles may have a former goal.
        let when = Rung::of(&puzzle).map_or_else(|| puzzle.when.clone(), |rung| rung.puzzle.when);
        let goal = Predicate::read(&when, &start, &entry).map_err(at_goal)?;
        if let Some(id) = puzzle.lab.as_ref().filter(|&id| course().iter().all(|lab| lab.id != *id)) {
            let why = format!("the course has no lab `{id}`. Write its id, as in `lab: raft/election`");
            return Err(BadMoves::new(puzzle.line_of_lab(), why));
        }

        let referee = Referee { puzzle, start, entry, goal };
        referee.check_goal().map_err(|why| BadMoves::new(referee.puzzle.line_of_predicate(), why))?;
        Ok(referee)
    }

    pub fn read(text: &str, registry: &[ProtocolEntry]) -> Result<Referee, BadMoves> {
        Referee::new(Puzzle::read(text)?, registry)
    }

    fn check_goal(&self) -> Result<(), String> {
        if self.judge(&self.start)?.solved_at.is_some() {
            return Err("the goal holds before the solver's first move".to_owned());
        }
        if !self.puzzle.has_solution() {
            return Ok(());
        }

        let solution =
            self.puzzle.with_solution_of(&self.puzzle, &[self.entry]).map_err(|bad| bad.to_string())?;
        match self.judge(&solution).map_err(|why| format!("the solution does not count: {why}"))? {
            Verdict { solved_at: None, .. } => Err("the solution does not reach this goal".to_owned()),
            Verdict { count, .. } if count < self.puzzle.par => {
                Err(format!("this goal holds after move {count} of the solution. Remove the later moves"))
            }
            _ => Ok(()),
        }
    }

    /// Judges a run of the puzzle. An error says which of the puzzle's rules the run breaks.
    pub fn judge(&self, scenario: &Scenario) -> Result<Verdict, String> {
        let mut moves = OwnMove::all(&self.start, scenario, &self.entry)?;
        let mut run = (self.entry.start)(scenario.clone()).map_err(|bad| bad.to_string())?;
        let is_whole = run.run_until(scenario.until, MAX_EVENTS) != Progress::More;
        // The loss of a message is no event, so the goal may also come true at the end of a move.
        let judge = Judge::new(&*run, &self.start.script);
        let mut ends = run.trace().moves().iter().map(|it| Key::end_of(it.end)).filter(|_| is_whole);
        let at_rest = ends.find(|&end| judge.holds(&self.goal, end));
        let solved_at = judge.first(&self.goal, at_rest.unwrap_or(end(&*run))).or(at_rest);

        moves.retain(|one| solved_at.is_none_or(|at| one.start <= at));
        for one in &moves {
            if let Some(fault) = one.faults.iter().find(|fault| !self.puzzle.allowed.contains(fault)) {
                return Err(format!(
                    "“{}” uses {}, which this puzzle does not allow",
                    one.line,
                    fault.name()
                ));
            }
        }
        if !is_whole && solved_at.is_none() {
            return Err(format!("the run has more than {MAX_EVENTS} events. Let less time pass"));
        }

        let count = moves.iter().map(|one| one.count).sum();
        Ok(Verdict { moves: moves.into_iter().map(|one| one.line + "\n").collect(), count, solved_at })
    }

    /// Plays a solver's moves under the puzzle's own first line.
    pub fn play(&self, moves: &str) -> Result<Scenario, String> {
        self.puzzle.with_moves(moves, &[self.entry]).map_err(|bad| bad.to_string())
    }
}

/// The name under which a reader's attempts are stored. For a puzzle of the ladder, it is the name in its address. Any
/// other puzzle keeps its key for as long as it has the same first line, given moves and predicate.
pub fn key(puzzle: &Puzzle) -> String {
    if let Some(rung) = Rung::of(puzzle) {
        return rung.name.to_owned();
    }

    own_key(&task(puzzle, &puzzle.when))
}

/// The key under which earlier releases stored attempts. It differs from [`key`] if a given line ends in a comment.
pub fn former_key(puzzle: &Puzzle) -> String {
    own_key(&task_from(&puzzle.given_with_comments(), puzzle, &puzzle.when))
}

fn own_key(task: &str) -> String {
    let mut hasher = PortableHasher::default();
    hasher.write(task.as_bytes());
    hasher.finish_all().iter().take(8).fold("own/".to_owned(), |key, byte| key + &format!("{byte:02x}"))
}

/// All that decides which moves solve a puzzle with the predicate `when`.
fn task(puzzle: &Puzzle, when: &str) -> String {
    task_from(&puzzle.given(), puzzle, when)
}

fn task_from(given: &str, puzzle: &Puzzle, when: &str) -> String {
    let allowed = puzzle.allowed.iter().map(|fault| fault.name());
    given.split_whitespace().chain([when]).chain(allowed).collect::<Vec<_>>().join(" ")
}
