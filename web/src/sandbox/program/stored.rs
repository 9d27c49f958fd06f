//! The reader's programs, in the browser's storage and in files.

use lightcone_class::Homework;
use lightcone_class::program::Problem;
use lightcone_formats::link::Document;
use lightcone_sim::program;
use serde::{Deserialize, Serialize};

use crate::state::keep;
use crate::state::opening::Opening;
use crate::state::run::protocol;
use crate::state::texts::{self, Kept};

/// The storage key of the programs outside any exercise. The key of an exercise's programs appends the exercise's name.
pub const PROGRAMS: &str = "lightcone.program.";

/// The prefix of the storage key of a lecturer's own exercise. The value is the list of the exercise's files, in JSON.
pub const PROBLEMS: &str = "lightcone.problem.";

/// The prefix of the storage key of an exercise's [`LastCheck`].
const LAST_CHECK_KEY_PREFIX: &str = "lightcone.checked.";

/// The key of the assignment that is open under *Homework*.
pub const ASSIGNMENT: &str = "lightcone.homework.assignment";

pub fn is_assigned(problem: &Problem) -> bool {
    let homework = texts::get(ASSIGNMENT).and_then(|text| Homework::read(&text).ok());
    homework.is_some_and(|homework| homework.problems().iter().any(|it| it.name == problem.name))
}

pub fn family(problem: Option<&Problem>) -> String {
    format!("{PROGRAMS}{}", problem.map_or("", |problem| &problem.name))
}

/// Stores an exercise, so that the programs stored under its name open in it. For one of the course's own exercises,
/// removes any stored one of that name instead. Returns `None` if the storage refuses.
pub fn keep_problem(problem: &Problem) -> Option<()> {
    let storage = keep::browser()?;
    let key = format!("{PROBLEMS}{}", problem.name);
    if problem.is_of_course() {
        return storage.remove_item(&key).ok();
    }
    storage.set_item(&key, &serde_json::to_string(&problem.files_for_students()).ok()?).ok()
}

fn problem_named(name: &str) -> Option<Problem> {
    let Some(json) = texts::get(&format!("{PROBLEMS}{name}")) else { return Problem::named(name) };
    let files: [String; 4] = serde_json::from_str(&json).ok()?;
    Problem::read(name, files.each_ref().map(String::as_str)).ok()
}

pub fn problem_of(kept: &Kept) -> Option<Problem> {
    problem_named(kept.family().strip_prefix(PROGRAMS)?)
}

/// The exercise that a file names, and the program without that line.
fn problem_of_file(text: &str) -> Option<(Problem, &str)> {
    let problem = problem_named(Problem::name_in_file(text)?)?;
    let source = text.strip_suffix(&problem.file("")).unwrap_or(text);
    Some((problem, source))
}

/// The program that this browser has stored for an exercise. A homework hand-in submits it.
pub fn saved_exercise(name: &str) -> Option<String> {
    texts::get(&format!("{PROGRAMS}{name}"))
}

pub fn forget_exercises() {
    texts::all(PROGRAMS).iter().filter(|kept| kept.family() != PROGRAMS).for_each(Kept::remove);
    texts::all(PROBLEMS).iter().chain(&texts::all(LAST_CHECK_KEY_PREFIX)).for_each(Kept::remove);
}

/// The result of the last *Check* that came to its end, for the page of the assignment.
#[derive(Serialize, Deserialize)]
pub struct LastCheck {
    pub source: String,
    pub has_passed: bool,
}

impl LastCheck {
    pub fn recall(exercise: &str) -> Option<LastCheck> {
        serde_json::from_str(&texts::get(&format!("{LAST_CHECK_KEY_PREFIX}{exercise}"))?).ok()
    }

    pub(super) fn keep(&self, exercise: &str) {
        if let (Some(storage), Ok(json)) = (keep::browser(), serde_json::to_string(self)) {
            let _ = storage.set_item(&format!("{LAST_CHECK_KEY_PREFIX}{exercise}"), &json);
        }
    }
}

/// Names a program by its exercise, its `title` or its first line. The text need not run.
pub fn title(kept: Kept) -> String {
    if let Some(problem) = problem_of(&kept) {
        return format!("{}: {}", if kept.is_main() { "Exercise" } else { "Other attempt" }, problem.title);
    }

    let declared = || {
        let value = kept.text.split_once("protocol(")?.1.split_once("title:")?.1.trim_start();
        let quote = value.chars().next().filter(|quote| "\"'`".contains(*quote))?;
        value.split(quote).nth(1)
    };
    let lines = kept.text.lines().map(|line| line.trim_matches(['/', '*', ' ', '\t']));
    let title = declared().into_iter().chain(lines).find(|title| !title.is_empty());
    title.unwrap_or("An empty program").chars().take(100).collect()
}

/// Opens a `.js` file, in its exercise if it has one. The code that runs programs must be loaded.
pub fn opening(file_name: &str, text: &str) -> Opening {
    let Some(entry) = protocol(program::NAME) else {
        return Opening::Unreadable("this page runs no programs".to_owned());
    };
    // A program without `protocol({…})` gets no calls from clients, so it is useful only in an exercise. Find that
    // exercise by the file's name, as in `counter (1).js`.
    let by_name = || {
        let problem = problem_named(file_name.split(['.', ' ', '(']).next()?)?;
        (!text.contains("protocol(")).then_some((problem, text))
    };

    let scenario = match problem_of_file(text).or_else(by_name) {
        // If the file is the unchanged starter code, the editor would replace it with the reader's stored text. Keep
        // the line that names the exercise, so that the text differs and the file is shown.
        Some((problem, source))
            if source == problem.start
                && saved_exercise(&problem.name).is_some_and(|saved| saved != source) =>
        {
            problem.scenario(entry, &problem.file(source))
        }
        Some((problem, source)) => problem.scenario(entry, source),
        None => program::scenario(entry, text),
    };
    Opening::Document(Box::new(Document::from(scenario)))
}
