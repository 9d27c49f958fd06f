//! `lightcone lab grade`
//!
//! The command finds the [`files`], sorts them into each student's [`submission`], and marks those. A [`roster`] of
//! [`canvas`] or [`moodle`] says who owns a file. Gradescope's `results.json` follows `docs/specs.md` in
//! `gradescope/autograder_samples` on GitHub.

mod canvas;
mod canvas_names;
mod doubt;
mod feedback;
mod files;
mod moodle;
mod moodle_names;
mod outputs;
mod roster;
mod sheet;
mod submission;
mod table;

use std::collections::BTreeMap;
use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::rc::Rc;

use lightcone_exercises::{Grader, Grades, HandIn, Points, Row};
use lightcone_sim::ProtocolEntry;

use self::feedback::Feedback;
use self::files::StudentFile;
use self::outputs::Outputs;
use self::roster::Roster;
use self::submission::Submission;
use super::assign::read_homework;
use super::open;
use crate::Streams;
use crate::args::GradeArgs;
use crate::failure::{Code, Failure};

/// The maximum number of progress lines to print if stderr is not a terminal.
const PROGRESS_LINES: usize = 20;

#[derive(Default)]
struct Class {
    submissions: Vec<Submission>,
    grades: Grades,
    /// Lines for the lecturer that do not change the exit code.
    notes: Vec<String>,
}

pub(super) fn run(
    registry: &[ProtocolEntry],
    args: &GradeArgs,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    // Grading takes minutes, so find every bad input first.
    let grader = open_grader(registry, args, streams)?;
    args.canvas.iter().chain(&args.moodle).for_each(|roster| streams.files.protect(roster));
    let roster = Roster::open(args, &grader, streams.err)?;
    let outputs = Outputs { args, roster: roster.as_ref(), files: &streams.files };
    let files = files::collect(&grader, &outputs);
    outputs.check(&grader)?;
    check_arguments(args, &files, roster.as_ref())?;

    let mut class = if let Some(roster) = &roster {
        grade_submissions(&grader, roster.sort(&grader, &files), streams.err)
    } else if args.gradescope.is_some() {
        grade_submissions(&grader, class_of_one(&grader, &files), streams.err)
    } else {
        grade_each_file(&grader, &files, streams.err)
    };

    if let (Some(roster), Some(path)) = (&roster, &args.marks) {
        outputs.put(path, roster.import_file(&grader, &mut class))?;
    }
    let feedback = Feedback { grader: &grader, registry, address: args.address.as_deref() };
    if let Some(path) = &args.gradescope {
        outputs.put(path, feedback.gradescope(&class.submissions[0]))?;
    }
    if let Some(path) = &args.feedback {
        feedback.write_files(path, &mut class, &outputs)?;
    }
    match &args.csv {
        Some(path) if path.as_os_str() == "-" => {
            streams.out.write_all(grader.csv(&class.grades).as_bytes())?
        }
        Some(path) => outputs.put(path, grader.csv(&class.grades))?,
        None => table::print(&grader, &class, streams.out)?,
    }

    report(&grader, &class, streams.err)
}

fn open_grader(
    registry: &[ProtocolEntry],
    args: &GradeArgs,
    streams: &mut Streams<'_>,
) -> Result<Grader, Failure> {
    let bad = |why: &str| Failure::BadInput(format!("{}: {why}", args.assignment.display()));
    let homework = read_homework(registry, &args.assignment, &streams.files)?;
    let mut labs = BTreeMap::new();
    for id in homework.labs() {
        labs.insert(id.to_owned(), Rc::new(open(registry, id, streams)?));
    }

    let grader = Grader::new(homework, labs, registry).map_err(|why| bad(&why))?;
    if let Some(why) = grader.refusal()
        && !args.files.is_empty()
    {
        return Err(bad(why));
    }
    Ok(grader.with_seed(args.seed))
}

/// Fails if the archive or folder with the class's work is missing or unreadable. Grading would otherwise overwrite the
/// results of an earlier run with empty ones.
fn check_arguments(args: &GradeArgs, files: &[StudentFile], roster: Option<&Roster>) -> Result<(), Failure> {
    let has_no_work = files.iter().all(|file| file.work.is_err());
    let is_fatal = |file: &&StudentFile| {
        let path = Path::new(&file.upload.path);
        let is_argument = args.files.iter().any(|argument| argument == path);
        let is_container = doubt::is_archive(file.name()) || path.is_dir();
        match roster {
            _ if is_argument && !path.exists() => roster.is_some() || has_no_work,
            Some(roster) => (files.len() == 1 || is_argument && is_container) && !roster.has_owner(file),
            None => is_argument && is_container && has_no_work && args.csv.is_some(),
        }
    };

    match files.iter().filter(is_fatal).find_map(submission::refusal) {
        Some(why) => Failure::bad(format!("{why}. Nothing was written")),
        None if files.is_empty() && args.marks.is_some() => {
            Failure::bad("--marks needs the students' files. Nothing was written")
        }
        None => Ok(()),
    }
}

fn class_of_one(grader: &Grader, files: &[StudentFile]) -> Class {
    let files: Vec<&StudentFile> = files.iter().collect();
    let mut class = Class::default();
    class.grades.refused = submission::few(files.iter().filter_map(|file| submission::refusal(file)));
    class.submissions.push(Submission::of_files(grader, &files, None));
    class
}

fn grade_submissions(grader: &Grader, mut class: Class, err: &mut dyn Write) -> Class {
    let works: Vec<HandIn> = class.submissions.iter().filter_map(|it| it.work.clone().ok()).collect();
    check_programs(grader, &works, err);

    for submission in &class.submissions {
        let Ok(work) = &submission.work else { continue };
        let cells = grader.items.iter().map(|item| grader.mark(item, work)).collect();
        class.grades.rows.push(Row { file: submission.paths.clone(), work: work.clone(), cells });
    }

    // Sort by name, because the warning about equal names compares only adjacent rows. Then merge the identical rows of
    // a group's members.
    class.grades.rows.sort_by_cached_key(|row| (row.work.name.to_lowercase(), row.file.clone()));
    class.grades.rows.dedup();
    class
}

/// Grades each file separately. Without a roster, there is no way to know which files belong to the same student.
fn grade_each_file(grader: &Grader, files: &[StudentFile], err: &mut dyn Write) -> Class {
    let works: Vec<HandIn> = files.iter().filter_map(|file| file.work.clone().ok()).collect();
    check_programs(grader, &works, err);

    let mut grades = Grades::default();
    for file in files {
        grader.grade_upload(&mut grades, &file.upload);
    }

    let rows = grades.rows.iter().enumerate();
    let submissions = rows.map(|(place, row)| Submission::of_row(row, grades.label(place))).collect();
    Class { submissions, grades, notes: Vec::new() }
}

/// Tests the programs on all cores. On a terminal, each line of progress replaces the last.
fn check_programs(grader: &Grader, works: &[HandIn], err: &mut dyn Write) {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let is_terminal = io::stderr().is_terminal();
    grader.check_programs_with(works, cores, |done, all| {
        if is_terminal || done == all || done.is_multiple_of(all.div_ceil(PROGRESS_LINES)) {
            let end = if is_terminal && done < all { '\r' } else { '\n' };
            let _ = write!(err, "Programs checked: {done} of {all}{end}");
        }
    });
}

fn report(grader: &Grader, class: &Class, err: &mut dyn Write) -> Result<Code, Failure> {
    let mut problems: Vec<String> =
        class.grades.refused.iter().map(|why| format!("Not graded: {why}")).collect();
    for submission in &class.submissions {
        if let Err(why) = &submission.work {
            problems.push(format!("No mark: {}: {why}", submission.label));
        }
    }

    for warning in class.grades.warnings().into_iter().chain(grader.undecided(&class.grades)) {
        writeln!(err, "Warning: {warning}")?;
    }
    for line in class.notes.iter().chain(&problems) {
        writeln!(err, "{}", line.replace(char::is_control, " "))?;
    }
    Ok(if problems.is_empty() { Code::Fine } else { Code::Violated })
}

fn earned(grader: &Grader, work: &HandIn) -> Points {
    grader.items.iter().map(|item| grader.score(item, work).earned).sum()
}
