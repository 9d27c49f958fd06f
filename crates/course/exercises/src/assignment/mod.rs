//! An assignment: its title, its parts with their points, and the lecturer's own exercises.

mod blocks;
mod lines;
mod link;
mod reader;

use std::hash::Hasher;

use lightcone_labs::Practice;
use lightcone_sim::ProtocolEntry;
use lightcone_sim::hash::PortableHasher;

pub use self::lines::BadLine;
use self::lines::{bare, lines};
pub use self::link::Linked;
use crate::program::Problem;
use crate::puzzle::{Puzzle, Referee, Rung};
use crate::{MAX_BYTES, Points, tidy};

#[derive(Clone, Debug, PartialEq)]
pub struct Assignment {
    /// Copied into hand-ins, and part of each exercise's seed.
    pub title: String,
    pub notes: Vec<String>,
    pub parts: Vec<Part>,
    pub version: u32,
    /// For each part, the points that its line in the file gives, if it gives any.
    pub(crate) points: Vec<Option<Points>>,
    /// The lecturer's own exercises.
    own: Vec<Problem>,
    /// The lecturer's own puzzles, each with its name.
    own_puzzles: Vec<(String, Puzzle)>,
    /// The lines that students may read, without the files.
    public_text: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    /// The questions and tasks of the course's lab with this id.
    Lab(String),
    Exercise(Practice),
    /// A programming exercise, by its name.
    Program(String),
    /// A puzzle, by its name.
    Puzzle(String),
}

impl Assignment {
    pub fn is_one(text: &str) -> bool {
        lines(text).next().is_some_and(|(_, keyword, _)| keyword == "assignment")
    }

    /// Reads a text that `lightcone_decode` has decoded. It must carry the files of its own exercises.
    pub fn read(text: &str) -> Result<Assignment, BadLine> {
        Assignment::read_with(text, |_| Ok(None))
    }

    /// Also looks for exercises beside the text. `folder` gives the [`FILES`](crate::program::FILES) of the exercise
    /// with a name, or `None` if there is no such folder.
    pub fn read_with(
        text: &str,
        mut folder: impl FnMut(&str) -> Result<Option<[String; 4]>, String>,
    ) -> Result<Assignment, BadLine> {
        reader::read(text, &mut folder)
    }

    pub fn labs(&self) -> impl Iterator<Item = &str> {
        self.parts.iter().filter_map(|part| if let Part::Lab(id) = part { Some(id.as_str()) } else { None })
    }

    /// Finds errors in the rules, scenarios and solutions of the lecturer's own exercises and puzzles. Students
    /// can open homework that passes.
    pub fn validate(&self, registry: &[ProtocolEntry]) -> Result<(), String> {
        if self.for_students().len() > MAX_BYTES {
            return Err("with its exercises, this exceeds the limit of 1 MiB".to_owned());
        }
        for problem in &self.own {
            let entry =
                registry.iter().find(|entry| entry.is_program()).ok_or("there is no protocol `own`")?;
            let checked = problem.validate(entry).and_then(|()| problem.validate_solution(entry));
            checked.map_err(|why| format!("{}/{why}", problem.name))?;
        }
        self.own_puzzles
            .iter()
            .try_for_each(|(name, puzzle)| referee(name, puzzle.clone(), registry).map(drop))
    }

    /// The assigned puzzles.
    pub fn puzzles(&self) -> Vec<Puzzle> {
        let puzzle = |part: &Part| if let Part::Puzzle(name) = part { self.puzzle(name) } else { None };
        self.parts.iter().filter_map(puzzle).collect()
    }

    pub(crate) fn puzzle(&self, name: &str) -> Option<Puzzle> {
        let own = self.own_puzzles.iter().find(|(own, _)| own == name);
        own.map(|(_, puzzle)| puzzle.clone()).or_else(|| Some(Rung::named(name)?.puzzle))
    }

    /// The assigned programming exercises.
    pub fn problems(&self) -> Vec<Problem> {
        let problem = |part: &Part| if let Part::Program(name) = part { self.problem(name) } else { None };
        self.parts.iter().filter_map(problem).collect()
    }

    pub(crate) fn problem(&self, name: &str) -> Option<Problem> {
        self.own.iter().find(|own| own.name == name).cloned().or_else(|| Problem::named(name))
    }

    pub fn has_programs(&self) -> bool {
        self.parts.iter().any(|part| matches!(part, Part::Program(_)))
    }

    /// The number of hidden cases that this copy lacks.
    pub fn withheld(&self) -> usize {
        self.own.iter().map(Problem::withheld).sum()
    }

    /// The assignment's text for students: without hidden cases, solutions, or the sample mistakes made from them. In
    /// version 2, comments are removed too.
    pub fn for_students(&self) -> String {
        let mut text = self.public_text.clone();
        for problem in &self.own {
            text += &blocks::write(&problem.name, &problem.files_for_students());
        }
        for (name, puzzle) in &self.own_puzzles {
            text += &blocks::write_file(&format!("{name}{}", blocks::MOVES), &puzzle.for_students());
        }
        text
    }

    /// Returns an assignment's `text` with a line that assigns the exercise `name`, and with `files` embedded in place
    /// of that exercise's earlier files. The text need not be valid yet.
    pub fn with_exercise(text: &str, name: &str, files: &[String; 4]) -> String {
        let is_assigned = lines(text)
            .any(|(_, keyword, rest)| keyword == "program" && bare(rest).split(' ').next() == Some(name));

        let mut head = String::new();
        let mut other_files = String::new();
        let mut is_replaced = false;
        for line in text.lines() {
            let (_, keyword, rest) = lines(line).next().unwrap_or_default();
            if keyword == "file" {
                is_replaced = bare(rest).starts_with(&format!("{name}/"));
            }
            match keyword.as_str() {
                "assignment" if rest == "1" => head += "assignment 2\n",
                _ if !blocks::owns(&keyword) => head += &format!("{line}\n"),
                _ if is_replaced => {}
                "file" => other_files += &format!("\n{line}\n"),
                _ => other_files += &format!("{line}\n"),
            }
        }

        let program = if is_assigned { String::new() } else { format!("program {name}\n") };
        format!("{}\n{program}{other_files}{}", head.trim_end(), blocks::write(name, files))
    }

    /// Whether an assignment's text has files embedded in it. The text need not be valid yet.
    pub fn carries_files(text: &str) -> bool {
        lines(text).any(|(_, keyword, _)| blocks::owns(&keyword))
    }
}

/// Derives an exercise's seed from the assignment's title, the student's name and the `Item::id`. Case and extra spaces
/// in the name are ignored.
pub fn exercise_seed(title: &str, student: &str, item: &str) -> u64 {
    let mut hasher = PortableHasher::default();
    hasher.write(format!("{title}\n{}\n{item}", tidy(student)).to_lowercase().as_bytes());
    hasher.finish_all().iter().take(8).fold(0, |seed, &byte| seed << 8 | u64::from(byte))
}

/// An error names the puzzle's file, and the line within it.
pub(crate) fn referee(name: &str, puzzle: Puzzle, registry: &[ProtocolEntry]) -> Result<Referee, String> {
    Referee::new(puzzle, registry).map_err(|bad| format!("{name}{}, {bad}", blocks::MOVES))
}
