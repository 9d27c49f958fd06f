//! Merges one student's files into one submission. If the files conflict, the student gets no mark instead of a guessed
//! one.

use lightcone_exercises::program::is_same_program;
use lightcone_exercises::{Grader, HandIn, Item, Row};

use super::doubt::{Doubt, is_program};
use super::files::StudentFile;
use super::roster::Student;

/// The maximum number of ungraded files to list for one student.
const MAX_NAMED: usize = 8;

pub(super) struct Submission {
    pub name: String,
    /// The name, with an id or a path that tells namesakes apart.
    pub label: String,
    pub student: Option<Student>,
    pub paths: String,
    /// Follows the student's name in the name of the feedback file.
    pub feedback_suffix: String,
    /// The reason why the lecturer must upload the feedback file by hand.
    pub feedback_warning: Option<String>,
    /// The work, or the reason why it gets no mark.
    pub work: Result<HandIn, String>,
    /// A sentence for each file that holds no readable work.
    pub unread: Vec<String>,
}

impl Submission {
    pub fn of_row(row: &Row, label: String) -> Submission {
        Submission {
            name: row.work.name.clone(),
            label,
            student: None,
            paths: row.file.clone(),
            feedback_suffix: String::new(),
            feedback_warning: None,
            work: Ok(row.work.clone()),
            unread: Vec::new(),
        }
    }

    pub fn of_files(grader: &Grader, files: &[&StudentFile], student: Option<&Student>) -> Submission {
        let name = student.map_or("Student", |student| &student.name);
        let mut paths = Vec::new();
        let mut unread = Vec::new();
        for file in files {
            match &file.work {
                Ok(_) => paths.push(file.upload.path.replace(char::is_control, " ")),
                Err(why) => unread.push(format!("{} {why}", file.name())),
            }
        }
        let work = merge_into_hand_in(grader, files, name, &mut unread);

        Submission {
            name: name.to_owned(),
            label: student.map_or(name.to_owned(), Student::to_string),
            student: student.cloned(),
            paths: paths.join(", "),
            feedback_suffix: String::new(),
            feedback_warning: None,
            work,
            unread: few(unread.into_iter()),
        }
    }
}

pub(super) fn refusal(file: &StudentFile) -> Option<String> {
    file.work.as_ref().err().map(|why| format!("{} {why}", file.upload.path))
}

/// Keeps the first `MAX_NAMED` messages about one student's files, and replaces the rest with a line that counts them.
pub(super) fn few(mut sentences: impl Iterator<Item = String>) -> Vec<String> {
    let mut first: Vec<String> = sentences.by_ref().take(MAX_NAMED).collect();
    match sentences.count() {
        0 => {}
        rest => first.push(format!("{rest} more of the same student's files")),
    }
    first
}

fn merge_into_hand_in(
    grader: &Grader,
    files: &[&StudentFile],
    name: &str,
    unread: &mut Vec<String>,
) -> Result<HandIn, String> {
    let rule_out = |doubt| match files.iter().find(|file| file.doubt == doubt) {
        Some(file) => Err(format!("{} may hold work, and could not be graded", file.name())),
        None => Ok(()),
    };
    rule_out(Doubt::Work)?;

    let mut hand_ins = Vec::new();
    let mut programs = Vec::new();
    for &file in files {
        match &file.work {
            Ok(work) if file.is_hand_in() => hand_ins.push((file.name(), work)),
            Ok(work) => programs.push((file.name(), work)),
            Err(_) => {}
        }
    }

    let &(first_file, first) =
        hand_ins.first().or(programs.first()).ok_or("no file is a hand-in or a program")?;
    if let Some((other_file, _)) = hand_ins.iter().find(|(_, work)| *work != first) {
        return Err(format!("{first_file} and {other_file} are different hand-ins. Only one can count"));
    }

    // Keep the student's name as typed in a hand-in, because the student's exercises are generated from it.
    let mut joined = first.clone();
    if hand_ins.is_empty() {
        name.clone_into(&mut joined.name);
    }

    let works = [hand_ins, programs].concat();
    for item in &grader.items {
        let Some(problem) = grader.problem(item) else { continue };
        let source = choose_program(item, &problem.start, &works, unread)?;
        if !source.is_some_and(is_program) {
            rule_out(Doubt::Program)?;
        }
        joined.answers.extend(source.map(|source| (item.id.clone(), vec![source.to_owned()])));
    }
    Ok(joined)
}

/// Finds the student's source code for an exercise, and fails if two files differ in it. Ignores the unchanged starter
/// code, and ignores helper scripts if there is a real program.
fn choose_program<'a>(
    item: &Item,
    start: &str,
    works: &[(&str, &'a HandIn)],
    unread: &mut Vec<String>,
) -> Result<Option<&'a str>, String> {
    let mut texts: Vec<(&str, &str)> = works
        .iter()
        .filter_map(|&(file, work)| Some((file, work.answers.get(&item.id)?.first()?.as_str())))
        .filter(|(_, text)| !is_same_program(text, "") && !is_same_program(text, start))
        .collect();
    if texts.iter().any(|(_, text)| is_program(text)) {
        let helpers = texts.extract_if(.., |(_, text)| !is_program(text));
        unread.extend(helpers.map(|(file, _)| format!("{file} handles no calls")));
    }

    let Some(&(file, text)) = texts.first() else { return Ok(None) };
    match texts.iter().find(|(_, other)| !is_same_program(text, other)) {
        Some((rival, _)) => Err(format!("{file} and {rival} differ in `{}`. Only one can count", item.id)),
        None => Ok(Some(text)),
    }
}
