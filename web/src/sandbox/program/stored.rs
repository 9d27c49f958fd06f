//! The reader's programs, in the browser's storage and in files.

use lightcone_exercises::Assignment;
use lightcone_exercises::program::Problem;
use lightcone_formats::link::Document;
use lightcone_sim::protocol::program;
use serde::{Deserialize, Serialize};

use crate::state::opening::Opening;
use crate::state::run::protocol;
use crate::state::storage::{Key, Store};
use crate::state::texts::Kept;

/// The exercises of the open homework.
fn assigned() -> Vec<Problem> {
    let homework = Store::Assignment.get().and_then(|text| Assignment::read(&text).ok());
    homework.map(|homework| homework.problems()).unwrap_or_default()
}

pub fn is_assigned(problem: &Problem) -> bool {
    assigned().iter().any(|it| it.name == problem.name && it.title == problem.title)
}

/// The name under which this browser keeps an exercise and its programs. The first exercise with a name gets that name,
/// and any other gets its title appended. One with the same name and title is a corrected version.
pub fn exercise_id(problem: &Problem) -> String {
    let title: String = problem.title.chars().filter(|letter| letter.is_alphanumeric()).collect();
    let titled = format!("{}#{title}", problem.name);

    let is_taken = || problem_with_id(&problem.name).is_some_and(|first| first.title != problem.title);
    if Store::Problems.at(&titled).get().is_some() || is_taken() { titled } else { problem.name.clone() }
}

pub fn family(problem: Option<&Problem>) -> Key {
    Store::Programs.at(problem.map(exercise_id).unwrap_or_default())
}

/// Stores an exercise, so that the programs stored under its id open in it. For one of the course's own exercises,
/// removes any stored one with that id instead. Returns `false` if the storage refuses.
pub(crate) fn keep_problem(problem: &Problem) -> bool {
    let key = Store::Problems.at(exercise_id(problem));
    if problem.is_of_course() {
        key.remove();
        return true;
    }
    serde_json::to_string(&problem.files_for_students()).is_ok_and(|files| key.try_set(&files))
}

fn name_in(id: &str) -> &str {
    id.split('#').next().unwrap_or_default()
}

/// Reads an entry of [`Store::Problems`].
pub fn read_problem(id: &str, json: &str) -> Option<Problem> {
    let files: [String; 4] = serde_json::from_str(json).ok()?;
    Problem::read(name_in(id), files.each_ref().map(String::as_str)).ok()
}

fn problem_with_id(id: &str) -> Option<Problem> {
    match Store::Problems.at(id).get() {
        Some(json) => read_problem(id, &json),
        None => Problem::named(name_in(id)),
    }
}

/// The exercise that a file means by a name: that of the open homework, or else the first with this name.
pub fn problem_named(name: &str) -> Option<Problem> {
    assigned().into_iter().find(|problem| problem.name == name).or_else(|| problem_with_id(name))
}

pub(crate) fn problem_of(kept: &Kept) -> Option<Problem> {
    problem_with_id(&kept.family().name)
}

/// The exercise that a file names, and the program without that line.
fn problem_of_file(text: &str) -> Option<(Problem, &str)> {
    let problem = problem_named(Problem::name_in_file(text)?)?;
    let source = text.strip_suffix(&problem.file("")).unwrap_or(text);
    Some((problem, source))
}

/// The program that this browser has stored for an exercise. A homework hand-in submits it.
pub fn saved_exercise(problem: &Problem) -> Option<String> {
    family(Some(problem)).get()
}

/// The result of the last *Check* that came to its end, for the page of the assignment.
#[derive(Serialize, Deserialize)]
pub struct LastCheck {
    pub source: String,
    pub has_passed: bool,
}

impl LastCheck {
    pub fn recall(problem: &Problem) -> Option<LastCheck> {
        serde_json::from_str(&Store::Checks.at(exercise_id(problem)).get()?).ok()
    }

    pub(super) fn keep(&self, problem: &Problem) {
        if let Ok(json) = serde_json::to_string(self) {
            Store::Checks.at(exercise_id(problem)).try_set(&json);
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
            if source == problem.start && saved_exercise(&problem).is_some_and(|saved| saved != source) =>
        {
            problem.scenario(entry, &problem.file(source))
        }
        Some((problem, source)) => problem.scenario(entry, source),
        None => program::scenario(entry, text),
    };
    Opening::Document(Box::new(Document::from(scenario)))
}
