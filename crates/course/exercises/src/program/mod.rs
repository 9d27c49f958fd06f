//! Programming exercises. Each is a folder of `crates/course/exercises/programs`, which `docs/reference/exercises.md` describes.

mod author;
mod case;
mod cause;
mod check;
mod evidence;
mod parts;
mod piece;
mod report;
mod rounds;
mod slice;
mod students;

use lightcone_hunt::{FixedParts, Hunt};
use lightcone_sim::protocol::program::{self, EXERCISE, RULES};
use lightcone_sim::{ProtocolEntry, Scenario};
use serde::Deserialize;

use self::case::Case;
pub use self::cause::{Cause, find_cause};
pub use self::check::{CHECK_WORK, Check, Failed, Outcome};
pub use self::evidence::find_evidence;
use self::parts::Part;
pub use self::piece::{Piece, PieceRun, PieceState};
pub use self::report::{CaseReport, PartReport, Report, Verdict};

/// The files of an exercise's folder.
pub const FILES: [&str; 4] = ["task.toml", "rules.js", "start.js", "solution.js"];

/// The prefix of the comment line that says which exercise a program's file is for.
const MARK: &str = "// Lightcone exercise: ";

/// The parameter that selects which of the program's own properties are watched. Without it, all are.
const WATCH: &str = "watch";

macro_rules! folders {
    ($($name:literal),*) => {
        /// The course's exercises, from the easiest on.
        pub const NAMES: &[&str] = &[$($name),*];

        const TEXTS: &[[&str; 4]] = &[$([
            include_str!(concat!("../../programs/", $name, "/task.toml")),
            include_str!(concat!("../../programs/", $name, "/rules.js")),
            include_str!(concat!("../../programs/", $name, "/start.js")),
            include_str!(concat!("../../programs/", $name, "/solution.js")),
        ]),*];
    };
}

folders!("counter", "broadcast", "clocks", "causal", "crdt", "backup", "abd", "2pc", "paxos", "raft");

/// A programming exercise.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Problem {
    #[serde(skip)]
    pub name: String,
    pub title: String,
    /// The id of the lab that teaches it, or empty.
    #[serde(default)]
    pub lab: String,
    /// Paragraphs of plain text, with code between backticks.
    pub task: Vec<String>,
    #[serde(default)]
    pub hints: Vec<String>,
    /// The numbers of servers with which the hunt tests a program. If empty, it uses the number that `rules.js` sets.
    #[serde(default)]
    sizes: Vec<u16>,
    #[serde(default, rename = "part")]
    parts: Vec<Part>,
    #[serde(rename = "case")]
    cases: Vec<Case>,
    /// In a students' copy: for each hidden case that was left out, the name of its part.
    #[serde(default)]
    withheld: Vec<String>,
    #[serde(default, rename = "mistake")]
    pub mistakes: Vec<Mistake>,
    #[serde(skip)]
    task_file: String,
    #[serde(skip)]
    rules: String,
    #[serde(skip)]
    pub start: String,
    #[serde(skip)]
    pub solution: String,
}

/// A classic mistake, as a change of the solution.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Mistake {
    pub name: String,
    /// Pairs of a text in the solution and its replacement.
    replace: Vec<[String; 2]>,
    /// Words that the check's sentence must contain.
    pub found: String,
}

/// Whether two texts are the same program but for comments and layout. They need not run.
pub fn is_same_program(one: &str, other: &str) -> bool {
    code_lines(one).eq(code_lines(other)) || lightcone_javascript::has_same_syntax(one, other)
}

/// Skips lines of comments, such as the task and the mark that `lightcone program start` adds.
fn code_lines(source: &str) -> impl Iterator<Item = &str> {
    source.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with("//"))
}

fn toml_error(text: &str, error: &toml::de::Error) -> String {
    let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
    format!(
        "task.toml: line {}: {}",
        before.matches('\n').count() + 1,
        error.message().replace("expected u32", "expected a whole number")
    )
}

impl Problem {
    /// One of the course's exercises.
    pub fn named(name: &str) -> Option<Problem> {
        Problem::read(name, TEXTS[NAMES.iter().position(|&known| known == name)?]).ok()
    }

    /// Reads the texts of [`FILES`].
    pub fn read(name: &str, [task, rules, start, solution]: [&str; 4]) -> Result<Problem, String> {
        let mut read: Problem = toml::from_str(task).map_err(|error| toml_error(task, &error))?;
        read.arrange_parts();
        read.validate_parts().map_err(|why| format!("task.toml: {why}"))?;
        for case in &read.cases {
            case.validate().map_err(|why| format!("task.toml: {why}"))?;
        }
        if read.sizes.iter().any(|size| !(1..=25).contains(size)) {
            return Err("task.toml: `sizes` must be numbers of servers from 1 to 25".to_owned());
        }

        let [name, task_file, rules, start, solution] =
            [name, task, rules, start, solution].map(|text| text.replace("\r\n", "\n"));
        Ok(Problem { name, task_file, rules, start, solution, ..read })
    }

    /// The scenario in which a program is written for this exercise. `entry` is the protocol `own`.
    pub fn scenario(&self, entry: &ProtocolEntry, source: &str) -> Scenario {
        let mut scenario = program::scenario(entry, source);
        scenario.params.insert(RULES.to_owned(), self.rules.as_str().into());
        scenario.params.insert(EXERCISE.to_owned(), self.as_param());
        (entry.info.fit)(&mut scenario);
        scenario
    }

    /// Finds errors in the rules and in the cases' scenarios, for which a check would fail every program.
    pub fn validate(&self, entry: &ProtocolEntry) -> Result<(), String> {
        let hunt =
            |scenario| Hunt::new(entry, scenario, FixedParts::default()).map_err(|bad| bad.to_string());
        let base = self.scenario(entry, "let unused;");
        hunt(base.clone()).map_err(|why| format!("rules.js: {why}"))?;

        for case in &self.cases {
            let in_case = |why| format!("task.toml: “{}”: {why}", case.name);
            let hunt = case.scenario(&base, entry).and_then(hunt).map_err(in_case)?;
            if !case.cues.is_empty() {
                hunt.try_cues(&case.cues()?).map_err(|bad| in_case(bad.to_string()))?;
            }
        }
        Ok(())
    }

    /// The scenario that the *Check* button runs. It judges the entries that the program reports as applied, but not
    /// the program's own invariants.
    pub(crate) fn checked_scenario(&self, entry: &ProtocolEntry, source: &str) -> Scenario {
        let mut scenario = self.scenario(entry, source);
        scenario.params.insert(WATCH.to_owned(), "applied".into());
        scenario
    }

    /// The scenario of grading. A mark rests on the rules alone, so none of the program's properties is watched.
    pub(crate) fn graded_scenario(&self, entry: &ProtocolEntry, source: &str) -> Scenario {
        let mut scenario = self.scenario(entry, source);
        scenario.params.insert(WATCH.to_owned(), "none".into());
        scenario
    }

    /// Appends a comment line that names this exercise, unless `source` has one. The comment goes last, so that the
    /// program's lines keep their numbers.
    pub fn file(&self, source: &str) -> String {
        let is_named = Problem::name_in_file(source) == Some(&self.name);
        if is_named { source.to_owned() } else { format!("{source}\n{MARK}{}\n", self.name) }
    }

    /// The name of the exercise in a [file](Problem::file).
    pub fn name_in_file(text: &str) -> Option<&str> {
        text.lines().rev().find_map(|line| line.trim().strip_prefix(MARK))
    }

    /// The course's exercise that a [file](Problem::file) names, and its program.
    pub fn of_file(text: &str) -> Option<(Problem, &str)> {
        let name = Problem::name_in_file(text)?;
        let source = text.strip_suffix(&format!("\n{MARK}{name}\n")).unwrap_or(text);
        Some((Problem::named(name)?, source))
    }

    /// The solution with a mistake in it.
    pub fn with_mistake(&self, mistake: &Mistake) -> Result<String, String> {
        mistake.replace.iter().try_fold(self.solution.clone(), |source, [old, new]| {
            match source.matches(old.as_str()).count() {
                1 => Ok(source.replace(old, new)),
                count => Err(format!("the solution has `{old}` {count} times, not once")),
            }
        })
    }
}
