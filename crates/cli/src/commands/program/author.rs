//! `lightcone program new` and `verify`, for the author of an exercise.

use std::io::Write;
use std::path::Path;

use lightcone_exercises::program::{CHECK_WORK, Check, FILES, NAMES, Outcome, Problem};
use lightcone_sim::ProtocolEntry;

use super::cores;
use crate::Streams;
use crate::failure::{Code, Failure};
use crate::files::{Files, earlier};

const TEMPLATE: [&str; 4] = [
    include_str!("../../../../course/exercises/programs/template/task.toml"),
    include_str!("../../../../course/exercises/programs/template/rules.js"),
    include_str!("../../../../course/exercises/programs/template/start.js"),
    include_str!("../../../../course/exercises/programs/template/solution.js"),
];

pub(super) fn new(folder: &Path, files: &Files, out: &mut dyn Write) -> Result<(), Failure> {
    let name = folder.file_name().unwrap_or_default().to_string_lossy();
    if !name.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '-' | '_')) {
        return Failure::bad(format!("an assignment cannot name `{name}`. Use a to z, digits, `-` and `_`"));
    }
    if NAMES.contains(&&*name) {
        return Failure::bad(format!("the course has an exercise `{name}`. Choose another name"));
    }
    let paths = FILES.map(|file| folder.join(file));
    paths.iter().try_for_each(|path| files.check(path, earlier::never))?;

    for (path, text) in paths.iter().zip(TEMPLATE) {
        files.put(path, text, earlier::never)?;
        writeln!(out, "wrote {}", path.display())?;
    }
    Ok(writeln!(out, "Change these files, then run: lightcone program verify {}", folder.display())?)
}

/// Warns an exercise's author of likely mistakes in the exercise.
pub(crate) fn warn(problem: &Problem, entry: &ProtocolEntry, err: &mut dyn Write) -> Result<(), Failure> {
    for warning in problem.warnings(entry) {
        writeln!(err, "Warning: {}: {warning}", problem.name)?;
    }
    Ok(())
}

pub(super) fn verify(
    problem: &Problem,
    entry: &ProtocolEntry,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    warn(problem, entry, streams.err)?;

    // Each program's name, its source, and a text that its failure message must contain (`None` if it must pass).
    let mut programs = vec![
        ("the solution", problem.solution.clone(), None),
        ("the start", problem.start.clone(), Some("In ")),
    ];
    for mistake in &problem.mistakes {
        let source =
            problem.with_mistake(mistake).or_else(|why| Failure::bad(format!("{}: {why}", mistake.name)))?;
        programs.push((&mistake.name, source, Some(&mistake.found)));
    }
    let mut code = Code::Fine;
    for (name, source, words) in programs {
        let mut check = Check::new(problem, &source, entry, 1, CHECK_WORK);
        let (text, has_failed) = match check.finish_on(cores()) {
            Outcome::Passed(sentence) => (sentence, false),
            Outcome::Failed(failed) => (format!("{}: {}", failed.place, failed.sentence), true),
        };
        let is_right = words.map_or(!has_failed, |words| has_failed && text.contains(words));
        code = if is_right { code } else { Code::Violated };
        let missing = words
            .filter(|_| has_failed && !is_right)
            .map(|words| format!(" That lacks the words “{words}”."));
        let text = text + &missing.unwrap_or_default();
        writeln!(
            streams.out,
            "{} {name}, after {:.0} % of the hunt. {text}",
            if is_right { "ok   " } else { "WRONG" },
            check.progress().0 * 100.0
        )?;
        if words.is_none() && has_failed {
            writeln!(
                streams.err,
                "`lightcone program check FOLDER FOLDER/solution.js` gives a link to that run."
            )?;
        }
    }
    Ok(code)
}
