//! The reader's programs, in the browser's storage and in files.

use lightcone_class::program::Problem;
use lightcone_formats::link::Document;
use lightcone_sim::program;

use crate::state::opening::Opening;
use crate::state::run::protocol;
use crate::state::texts::{self, Kept};

/// The family of the programs outside any exercise. An exercise's family adds its name.
pub const PROGRAMS: &str = "lightcone.program.";

pub fn family(problem: Option<&Problem>) -> String {
    format!("{PROGRAMS}{}", problem.map_or("", |problem| &problem.name))
}

pub fn problem_of(kept: &Kept) -> Option<Problem> {
    Problem::named(kept.family().strip_prefix(PROGRAMS)?)
}

/// The text that this browser keeps for an exercise. A hand-in holds it.
pub fn saved_exercise(name: &str) -> Option<String> {
    texts::get(&format!("{PROGRAMS}{name}"))
}

pub fn forget_exercises() {
    texts::all(PROGRAMS).iter().filter(|kept| kept.family() != PROGRAMS).for_each(Kept::remove);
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
    // Without `protocol({…})` no client calls, so a file such as `counter (1).js` makes sense only in its exercise.
    let by_name = || {
        let problem = Problem::named(file_name.split(['.', ' ', '(']).next()?)?;
        (!text.contains("protocol(")).then_some((problem, text))
    };

    let scenario = match Problem::of_file(text).or_else(by_name) {
        // The editor would replace the bare start by the kept text.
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
