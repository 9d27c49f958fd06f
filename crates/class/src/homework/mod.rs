//! An assignment of any version, with its points and the lecturer's own exercises.

mod blocks;
mod link;
mod reader;

use lightcone_sim::registry::ProtocolEntry;

pub use self::link::Linked;
use crate::assignment::{PROGRAM, PUZZLE, bare, lines};
use crate::program::Problem;
use crate::puzzle::{Puzzle, Referee, Rung};
use crate::{Assignment, BadLine, MAX_BYTES, Part, Points};

#[derive(Clone, Debug, PartialEq)]
pub struct Homework {
    pub assignment: Assignment,
    pub version: u32,
    /// For each of the assignment's parts, the points that its line in the file gives, if it gives any.
    pub(crate) points: Vec<Option<Points>>,
    /// The lecturer's own exercises.
    pub(crate) own: Vec<Problem>,
    /// The lecturer's own puzzles, each with its name.
    own_puzzles: Vec<(String, Puzzle)>,
    /// The lines that students may read, without the files.
    public_text: String,
}

impl Homework {
    /// Reads a text that `lightcone_decode` has decoded. It must carry the files of its own exercises.
    pub fn read(text: &str) -> Result<Homework, BadLine> {
        Homework::read_with(text, |_| Ok(None))
    }

    /// Also looks for exercises beside the text. `folder` gives the [`FILES`](crate::program::FILES) of the exercise
    /// with a name, or `None` if there is no such folder.
    pub fn read_with(
        text: &str,
        mut folder: impl FnMut(&str) -> Result<Option<[String; 4]>, String>,
    ) -> Result<Homework, BadLine> {
        reader::read(text, &mut folder)
    }

    pub(crate) fn of_version_1(assignment: Assignment) -> Homework {
        let points = vec![None; assignment.parts.len()];
        Homework {
            assignment,
            version: 1,
            points,
            own: Vec::new(),
            own_puzzles: Vec::new(),
            public_text: String::new(),
        }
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
        let puzzle = |part: &Part| if let Part::Lab(id) = part { self.puzzle(id) } else { None };
        self.assignment.parts.iter().filter_map(puzzle).collect()
    }

    /// The puzzle that a [`Part::Lab`] with this id stands for.
    pub(crate) fn puzzle(&self, id: &str) -> Option<Puzzle> {
        let name = id.strip_prefix(PUZZLE)?;
        let own = self.own_puzzles.iter().find(|(own, _)| own == name);
        own.map(|(_, puzzle)| puzzle.clone()).or_else(|| Some(Rung::named(name)?.puzzle))
    }

    /// The assigned programming exercises.
    pub fn problems(&self) -> Vec<Problem> {
        let problem = |part: &Part| if let Part::Lab(id) = part { self.problem(id) } else { None };
        self.assignment.parts.iter().filter_map(problem).collect()
    }

    /// The programming exercise that a [`Part::Lab`] with this id stands for.
    pub(crate) fn problem(&self, id: &str) -> Option<Problem> {
        let name = id.strip_prefix(PROGRAM)?;
        self.own.iter().find(|own| own.name == name).cloned().or_else(|| Problem::named(name))
    }

    pub fn has_programs(&self) -> bool {
        self.assignment.parts.iter().any(|part| matches!(part, Part::Lab(id) if id.starts_with(PROGRAM)))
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

/// An error names the puzzle's file, and the line within it.
pub(crate) fn referee(name: &str, puzzle: Puzzle, registry: &[ProtocolEntry]) -> Result<Referee, String> {
    Referee::new(puzzle, registry).map_err(|bad| format!("{name}{}, {bad}", blocks::MOVES))
}
