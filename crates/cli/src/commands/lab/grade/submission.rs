//! Joins one student's files into one piece of work, unless that would take a guess.

use std::collections::BTreeMap;

use lightcone_class::program::Problem;
use lightcone_class::{HandIn, Row};

use super::files::StudentFile;
use super::roster::Student;

pub(super) struct Submission {
    pub name: String,
    /// The name, with an id or a path that tells namesakes apart.
    pub label: String,
    pub student: Option<Student>,
    pub paths: String,
    /// Follows the student's name in the name of the feedback file.
    pub feedback_suffix: String,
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
            work: Ok(row.work.clone()),
            unread: Vec::new(),
        }
    }

    pub fn of_files(files: &[&StudentFile], student: Option<&Student>) -> Submission {
        let name = student.map_or("Student", |student| &student.name);
        let mut paths = Vec::new();
        let mut unread = Vec::new();
        for file in files {
            match &file.work {
                Ok(_) => paths.push(file.upload.path.replace(char::is_control, " ")),
                Err(why) => unread.push(format!("{} {why}", file.name())),
            }
        }

        Submission {
            name: name.to_owned(),
            label: student.map_or(name.to_owned(), Student::to_string),
            student: student.cloned(),
            paths: paths.join(", "),
            feedback_suffix: String::new(),
            work: join(files, name),
            unread,
        }
    }
}

pub(super) fn refusal(file: &StudentFile) -> Option<String> {
    file.work.as_ref().err().map(|why| format!("{} {why}", file.upload.path))
}

fn join(files: &[&StudentFile], name: &str) -> Result<HandIn, String> {
    let mut hand_ins = Vec::new();
    let mut programs = Vec::new();
    for &file in files {
        match &file.work {
            Ok(work) if file.is_hand_in() => hand_ins.push((file.name(), work)),
            Ok(work) => programs.push((file.name(), work)),
            Err(_) if [".json", ".js", ".zip"].iter().any(|ending| file.has_ending(ending)) => {
                return Err(format!("{} may hold work, and could not be graded", file.name()));
            }
            Err(_) => {}
        }
    }

    let &(first_file, first) =
        hand_ins.first().or(programs.first()).ok_or("no file is a hand-in or a program")?;
    if let Some((other_file, _)) = hand_ins.iter().find(|(_, work)| *work != first) {
        return Err(format!("{first_file} and {other_file} are different hand-ins. Only one can count"));
    }

    // A hand-in keeps its name, because its exercises depend on it.
    let mut joined = first.clone();
    if hand_ins.is_empty() {
        name.clone_into(&mut joined.name);
    }

    let mut origins = BTreeMap::new();
    for (file, work) in programs {
        for (item, program) in &work.answers {
            let earlier = joined.answers.entry(item.clone()).or_default();
            if code(earlier).is_empty() {
                earlier.clone_from(program);
                origins.insert(item, file);
            } else if code(earlier) != code(program) {
                let origin = origins.get(item).unwrap_or(&first_file);
                return Err(format!("{origin} and {file} differ in `{item}`. Only one can count"));
            }
        }
    }
    Ok(joined)
}

/// A program's lines, without those that saving it as a file adds.
fn code(answers: &[String]) -> Vec<&str> {
    let lines = answers.iter().flat_map(|text| text.lines());
    lines.filter(|line| !line.is_empty() && Problem::name_in_file(line).is_none()).collect()
}
