//! `lightcone program`

pub(super) mod author;
mod report;

use std::fs::File;
use std::path::{Path, PathBuf};

use clap::Subcommand;
use lightcone_exercises::program::{CHECK_WORK, Check, FILES, NAMES, Outcome, Problem};
use lightcone_sim::ProtocolEntry;
use lightcone_sim::protocol::program;

use super::lab::assign::read_homework;
use crate::failure::{Code, Failure};
use crate::files::Files;
use crate::{Streams, log, source};

#[derive(Debug, Subcommand)]
pub(crate) enum ProgramCommand {
    /// List the programming exercises.
    List,
    /// Print an exercise's task and hints as comments, and the program to start from.
    Start {
        /// The exercise's name, its folder, or the file of its assignment. Of several there, `week4.txt:NAME` chooses one.
        exercise: String,
    },
    /// Test a program in an exercise's scenarios, and then in a hunt. Exit code 1: it fails.
    Check {
        /// The exercise's name, its folder, or the file of its assignment. Of several there, `week4.txt:NAME` chooses one.
        exercise: String,
        file: PathBuf,
        /// The seed of the hunt.
        #[arg(long, value_name = "N", default_value_t = 1)]
        seed: u64,
        /// Hunt this many times as long as the page's Check.
        #[arg(long, value_name = "N", default_value_t = 1)]
        times: u32,
        /// Print the result of each part and scenario as JSON. A hidden case has only its name and result.
        #[arg(long)]
        json: bool,
    },
    /// Write a folder with a small exercise, as a start for one of your own.
    New { folder: PathBuf },
    /// For an exercise's author: check that its solution passes, and that its start and each mistake fail. Exit code 1: not so.
    Verify {
        /// The exercise's name, or the folder of one of your own.
        exercise: String,
    },
    /// Print a program with a wrapper that runs it under Node.js, as a node of Maelstrom.
    Maelstrom { file: PathBuf },
}

/// Reads a text file in any encoding.
pub(super) fn read(path: &Path) -> Result<String, Failure> {
    let text = File::open(path).and_then(|mut file| log::text(&mut file));
    text.map(|text| text.text.into_owned())
        .or_else(|error| Failure::bad(format!("cannot read {}: {error}", path.display())))
}

fn problem(name: &str, entry: &ProtocolEntry) -> Result<Problem, Failure> {
    if let Some(problem) = Problem::named(&name.to_lowercase()) {
        return Ok(problem);
    }
    if Path::new(name).is_file() {
        return assigned_problem(name, None, entry);
    }
    if let Some((file, wanted)) = name.rsplit_once(':').filter(|(file, _)| Path::new(file).is_file()) {
        return assigned_problem(file, Some(wanted), entry);
    }

    let folder = Path::new(name);
    if !folder.is_dir() {
        return Failure::bad(format!(
            "`{name}` is no exercise and no folder. The exercises are {}",
            NAMES.join(", ")
        ));
    }
    let [task, rules, start, solution] = FILES.map(|file| read(&folder.join(file)));
    let absolute = std::path::absolute(folder)?;
    let short = absolute.file_name().unwrap_or_default().to_string_lossy();
    Problem::read(&short, [&task?, &rules?, &start?, &solution?])
        .and_then(|problem| problem.validate(entry).map(|()| problem))
        .or_else(|why| Failure::bad(format!("{name}/{why}")))
}

fn assigned_problem(file: &str, wanted: Option<&str>, entry: &ProtocolEntry) -> Result<Problem, Failure> {
    let mut problems = read_homework(&[*entry], Path::new(file), &Files::default())?.problems();
    let choices: Vec<String> = problems.iter().map(|problem| format!("{file}:{}", problem.name)).collect();
    problems.retain(|problem| wanted.is_none_or(|name| name.eq_ignore_ascii_case(&problem.name)));

    match problems.len() {
        1 => Ok(problems.remove(0)),
        _ if choices.is_empty() => Failure::bad(format!("{file} assigns no programming exercise")),
        _ => Failure::bad(format!("choose an exercise of the assignment: {}", choices.join(" or "))),
    }
}

pub(super) fn run(
    registry: &[ProtocolEntry],
    command: &ProgramCommand,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let (entry, out) = (source::entry(registry, program::NAME)?, &mut *streams.out);
    match command {
        ProgramCommand::List => {
            for problem in NAMES.iter().filter_map(|name| Problem::named(name)) {
                writeln!(out, "{:<10} {}", problem.name, problem.title)?;
            }
        }
        ProgramCommand::Start { exercise } => {
            let problem = problem(exercise, entry)?;
            // A changed copy of one of the course's exercises must not pass for the original.
            let is_namesake = NAMES.contains(&problem.name.as_str()) && !problem.is_of_course();
            let start = if is_namesake { problem.start.clone() } else { problem.file(&problem.start) };
            let Problem { title, task, hints, .. } = problem;
            let paragraphs =
                [title].into_iter().chain(task).chain(hints.iter().map(|hint| format!("Hint: {hint}")));
            let comments: Vec<String> =
                paragraphs.map(|text| format!("// {}\n", text.replace('\n', "\n// "))).collect();
            write!(out, "{}\n{start}", comments.join("//\n"))?;
        }
        ProgramCommand::Check { exercise, file, seed, times, json } => {
            let problem = problem(exercise, entry)?;
            let source = read(file)?;
            let [_, rules, ..] = problem.files_for_students();
            for warning in lightcone_protocols::javascript::warnings(&source, &rules) {
                writeln!(
                    streams.err,
                    "Warning: {}: line {}: {}",
                    file.display(),
                    warning.line,
                    warning.text
                )?;
            }

            let budget = CHECK_WORK * u64::from(*times);
            let mut check = Check::new(&problem, &source, entry, *seed, budget).through_all();
            let outcome = check.finish_on(cores());
            let has_passed = matches!(outcome, Outcome::Passed(_));

            if *json {
                writeln!(out, "{:#}", report::json(registry, &problem, check.report(), has_passed))?;
            } else {
                writeln!(streams.err, "{}", check.report())?;
                report::print(registry, &outcome, out)?;
            }
            return Ok(if has_passed { Code::Fine } else { Code::Violated });
        }
        ProgramCommand::New { folder } => author::new(folder, &streams.files, out)?,
        ProgramCommand::Verify { exercise } => {
            return author::verify(&problem(exercise, entry)?, entry, streams);
        }
        ProgramCommand::Maelstrom { file } => {
            let source = read(file)?;
            (entry.start)(program::scenario(entry, &source))
                .map_err(|bad| Failure::from(bad).about(file.display()))?;
            out.write_all(lightcone_protocols::javascript::for_maelstrom(&source).as_bytes())?;
        }
    }
    Ok(Code::Fine)
}

fn cores() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}
