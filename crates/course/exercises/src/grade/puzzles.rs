//! Marks the moves that a student has handed in for a puzzle.

use std::rc::Rc;

use super::{Cell, Grader, Item, Mark, Subject};
use crate::assignment::referee;
use crate::puzzle::{Puzzle, Referee};
use crate::{HandIn, Points, tidy};

impl Grader {
    pub(super) fn add_puzzle(
        &mut self,
        name: &str,
        puzzle: Puzzle,
        points: Option<Points>,
    ) -> Result<(), String> {
        let subject = Subject::Puzzle(name.to_owned());
        self.add(Item { id: format!("puzzle {name}"), title: puzzle.title.clone(), subject }, points);
        self.puzzles.insert(name.to_owned(), referee(name, puzzle, &self.registry)?);
        Ok(())
    }

    /// The referee of a puzzle. `None` for other items.
    pub fn referee(&self, item: &Item) -> Option<&Referee> {
        self.puzzles.get(item.puzzle()?)
    }

    /// Every solution is right, whatever its length.
    pub(super) fn mark_puzzle(&self, item: &Item, work: &HandIn) -> Cell {
        let moves = work.answers.get(&item.id).and_then(|answers| answers.first());
        let Some((referee, moves)) = self.referee(item).zip(moves.filter(|it| !it.trim().is_empty())) else {
            return Mark::Missing.into();
        };
        let run = match referee.play(moves) {
            Ok(run) => run,
            Err(why) => return Mark::Wrong(format!("The moves cannot be played: {}", tidy(&why))).into(),
        };

        let mark = match referee.judge(&run) {
            Ok(verdict) if verdict.solved_at.is_some() => Mark::Right,
            Ok(_) => Mark::Wrong("The moves do not reach the goal".to_owned()),
            Err(why) => Mark::Wrong(format!("The moves do not count: {why}").replace(char::is_control, " ")),
        };
        Cell { mark, run: Some(Rc::new(run)) }
    }
}
