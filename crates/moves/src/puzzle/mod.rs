//! A *puzzle* is a demo with a goal. The moves above its `goal:` line are given. Those below are a solution, and their
//! number is the *par*.
//!
//! A puzzle's run is an ordinary run of moves that carries the text as a parameter. This module reads the text
//! (`lines.rs`) and checks a solver's moves (`attempt.rs`). `lightcone-exercises` judges the goal, which is a lab's predicate.

mod attempt;
mod fault;
mod lines;

use lightcone_sim::pauses::{NO_PAUSE, at_once};
use lightcone_sim::scenario::demo::PuzzleText;
use lightcone_sim::{ProtocolEntry, Scenario};

pub use self::attempt::OwnMove;
pub use self::fault::Fault;
use self::lines::Line;
pub(crate) use self::lines::is_of_puzzle;
use crate::text::without_comment;
use crate::{BadMoves, read_demo};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Puzzle {
    pub title: String,
    /// The notes above the goal. May be empty.
    pub opening: String,
    pub goal: String,
    /// The goal as a predicate of the labs, in TOML.
    pub when: String,
    pub allowed: Vec<Fault>,
    pub hints: Vec<String>,
    /// The id of the lab that explains the puzzle.
    pub lab: Option<String>,
    /// The notes below the last move, for those who have solved the puzzle. May be empty.
    pub lesson: String,
    /// 0 for a text without a `par:` line, until [`Puzzle::start`] has counted its solution.
    pub par: usize,
    /// Whether the run has the author's solution in place of the reader's moves.
    pub is_given_away: bool,
    lines: Vec<(Line, String)>,
}

impl Puzzle {
    /// The puzzle that a run belongs to.
    pub fn of(scenario: &Scenario) -> Option<Puzzle> {
        let stored = scenario.puzzle.as_ref().filter(|_| scenario.has_moves())?;
        let puzzle = Puzzle::read(&stored.text).ok()?;
        Some(Puzzle { par: stored.par, is_given_away: stored.given_away, ..puzzle })
    }

    /// Replaces the puzzle that a run carries by the students' copy. Removes a text that is no puzzle.
    pub fn conceal_solution(scenario: &mut Scenario) {
        scenario.puzzle = Puzzle::of(scenario).map(|puzzle| PuzzleText {
            text: puzzle.for_students(),
            par: puzzle.par,
            given_away: puzzle.is_given_away,
        });
    }

    /// A sentence that lists the allowed faults.
    pub fn rules(&self) -> String {
        match &self.allowed.iter().map(|it| it.name()).collect::<Vec<_>>()[..] {
            [] => "You may use no faults.".to_owned(),
            all if all.len() == Fault::ALL.len() => "You may use any fault.".to_owned(),
            [one] => format!("You may use {one}."),
            [others @ .., last] => format!("You may use {} and {last}.", others.join(", ")),
        }
    }

    pub fn has_solution(&self) -> bool {
        self.line_of(Line::Solution).is_some()
    }

    /// The number of the line `when:`, counted from 1.
    pub fn line_of_predicate(&self) -> usize {
        self.line_of(Line::When).unwrap_or(1)
    }

    /// The number of the line `lab:`, counted from 1.
    pub fn line_of_lab(&self) -> usize {
        self.line_of(Line::Lab).unwrap_or(1)
    }

    pub fn text(&self) -> String {
        self.keeping(|_| true)
    }

    /// The text with a `par:` line in place of the solution, and without comments.
    pub fn for_students(&self) -> String {
        let mut text = String::new();
        for (kind, line) in &self.lines {
            let public = match kind {
                Line::Given | Line::Goal | Line::When | Line::Allow | Line::Hint | Line::Lab => {
                    without_comment(line)
                }
                // As in a demo, these lines are shown whole.
                Line::Title | Line::Opening | Line::Lesson => line,
                Line::Solution | Line::SolutionNote | Line::Par | Line::Comment => continue,
            };
            text.extend([public, "\n"]);
        }
        text.extend((self.par > 0).then(|| format!("par: {}\n", self.par)));
        text
    }

    /// The first line and the given moves.
    pub fn given(&self) -> String {
        self.given_with_comments().lines().flat_map(|line| [without_comment(line), "\n"]).collect()
    }

    pub fn given_with_comments(&self) -> String {
        self.keeping(|line| line == Line::Given).trim_end().to_owned() + "\n"
    }

    /// The given moves and the solution, with the notes between its moves.
    pub fn worked(&self) -> String {
        self.keeping(|line| matches!(line, Line::Given | Line::Solution | Line::SolutionNote))
    }

    /// The run in which the solver has made no move yet. Sets the par to the length of the solution, if there is one.
    pub fn start(&mut self, registry: &[ProtocolEntry]) -> Result<Scenario, BadMoves> {
        let start = read_part(&self.given(), registry)?;
        let entry = registry.iter().find(|entry| entry.name == start.protocol);
        let Some(entry) = entry.filter(|entry| entry.carried(&start.params).is_loaded) else {
            return Ok(start);
        };
        if !start.has_moves() || entry.is_program() {
            let why = "a puzzle needs a built-in protocol, and cannot name a timed example";
            return Err(BadMoves::new(self.line_of(Line::Given).unwrap_or(1), why.to_owned()));
        }

        if let Some(line) = self.line_of(Line::Solution) {
            let solved = read_part(&self.worked(), registry)?;
            let moves = OwnMove::all(&start, &solved, entry).map_err(|why| BadMoves::new(line, why))?;
            let count = moves.iter().map(|it| it.count).sum();
            if let Some(line) = self.line_of(Line::Par).filter(|_| count != self.par) {
                return Err(BadMoves::new(
                    line,
                    format!("the par is {}, but the solution has {count} moves", self.par),
                ));
            }
            self.par = count;
        }
        Ok(self.carried_by(start, false))
    }

    /// The run with a solver's moves, which are a text without a first line.
    pub fn with_moves(&self, moves: &str, registry: &[ProtocolEntry]) -> Result<Scenario, BadMoves> {
        let given = self.given();
        let renumbered =
            |bad: BadMoves| BadMoves { line: bad.line.saturating_sub(given.lines().count()), ..bad };
        let scenario = read_part(&format!("{given}{moves}"), registry).map_err(renumbered)?;
        Ok(self.carried_by(scenario, false))
    }

    /// The run with the solution of `whole`, which is this puzzle or its author's copy.
    pub fn with_solution_of(&self, whole: &Puzzle, registry: &[ProtocolEntry]) -> Result<Scenario, BadMoves> {
        Ok(self.carried_by(read_part(&whole.worked(), registry)?, true))
    }

    pub(crate) fn carried_by(&self, mut scenario: Scenario, is_given_away: bool) -> Scenario {
        scenario.puzzle = Some(PuzzleText { text: self.text(), par: self.par, given_away: is_given_away });
        scenario.confirm_remarks();
        scenario
    }

    fn line_of(&self, wanted: Line) -> Option<usize> {
        self.lines.iter().position(|(line, _)| *line == wanted).map(|index| index + 1)
    }

    /// The text in which all other lines are empty, so that an error names the line of the whole text.
    fn keeping(&self, is_kept: impl Fn(Line) -> bool) -> String {
        self.lines
            .iter()
            .flat_map(|(line, text)| [if is_kept(*line) { text.as_str() } else { "" }, "\n"])
            .collect()
    }
}

/// Compiles some of a puzzle's lines, without its goal.
fn read_part(text: &str, registry: &[ProtocolEntry]) -> Result<Scenario, BadMoves> {
    at_once(read_demo(text, registry, None, NO_PAUSE))
}
