//! The list of a course's students, from Canvas or Moodle. Assigns each file to its students, and writes their marks to
//! a file that Canvas or Moodle can import.

use std::collections::BTreeMap;
use std::fmt;
use std::fs::File;
use std::io::{Read, Write};

use lightcone_exercises::Grader;

use super::files::StudentFile;
use super::sheet::{self, Record, Sheet};
use super::submission::{self, Submission};
use super::{Class, canvas, earned, moodle};
use crate::args::GradeArgs;
use crate::failure::Failure;

/// Enough for 10,000 students with 200 assignments.
const MAX_BYTES: u64 = 16 << 20;

pub(super) struct Roster {
    pub students: Vec<Student>,
    pub maximum: f64,
    /// The import file's rows above the students.
    pub head: Vec<Vec<String>>,
    /// The import file's column for the marks.
    pub mark_column: usize,
    /// Finds the files' owners from the names that Canvas or Moodle gave them. Returns, for each file, a `Claim` for
    /// each name in its path that has that form, the outermost first.
    pub claims: fn(&[Student], &[StudentFile]) -> Vec<Vec<Claim>>,
}

#[derive(Clone, Default)]
pub(super) struct Student {
    pub id: u64,
    pub name: String,
    /// The cells that may name the student's group. Empty if the assignment has no groups.
    pub groups: Vec<String>,
    pub exported_mark: Option<f64>,
    pub line: usize,
    /// The student's row in the import file, with the exported mark.
    pub cells: Vec<String>,
    /// The reason why the import must leave this student's mark alone.
    pub lock: Option<&'static str>,
    /// The submission's status, if it is late or a draft.
    pub status: Option<String>,
}

impl fmt::Display for Student {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (id {})", self.name, self.id)
    }
}

/// The owner of a file, according to one folder, archive or file name in its path.
pub(super) struct Claim {
    /// The id of a student, or those of a group's members. An error message reads as a sentence when printed after the
    /// file's path.
    pub owners: Result<Vec<u64>, String>,
    pub is_late: bool,
    /// The end of the feedback file's name, by which Canvas or Moodle delivers that file to the owner.
    pub feedback_suffix: Option<String>,
    /// The reason why the lecturer must upload the feedback file by hand.
    pub feedback_warning: Option<String>,
    /// The group that gets one feedback file for all its members.
    pub group: Option<String>,
    /// A warning for the lecturer. The file is still assigned to `owners`.
    pub warning: Option<String>,
}

impl Claim {
    pub fn new(owners: Result<Vec<u64>, String>) -> Claim {
        Claim {
            owners,
            is_late: false,
            feedback_suffix: None,
            feedback_warning: None,
            group: None,
            warning: None,
        }
    }
}

/// One student's files.
#[derive(Default)]
struct Pile<'a> {
    files: Vec<&'a StudentFile>,
    disputed: Option<&'a StudentFile>,
    is_late: bool,
    feedback_suffix: Option<String>,
    feedback_warning: Option<String>,
    group: Option<String>,
    warning: Option<String>,
}

impl Roster {
    pub fn open(args: &GradeArgs, grader: &Grader, err: &mut dyn Write) -> Result<Option<Roster>, Failure> {
        let Some(path) = args.canvas.as_ref().or(args.moodle.as_ref()) else { return Ok(None) };
        let bad = |why: String| Failure::BadInput(format!("{}: {why}", path.display()));

        let mut bytes = Vec::new();
        let read = File::open(path).and_then(|file| file.take(MAX_BYTES + 1).read_to_end(&mut bytes));
        if read.map_err(|error| bad(error.to_string()))? as u64 > MAX_BYTES {
            return Err(bad(format!("the roster is too large: the limit is {} MiB", MAX_BYTES >> 20)));
        }

        let text =
            lightcone_decode::text(&bytes).map_err(|error| bad(format!("a roster must be CSV: {error}")))?;
        for note in &text.notes {
            writeln!(err, "Warning: {}: {note}", path.display())?;
        }
        Roster::read(&text.text, args, grader).map(Some).map_err(bad)
    }

    fn read(text: &str, args: &GradeArgs, grader: &Grader) -> Result<Roster, String> {
        let sheet = Sheet::read(text)?;
        if sheet.rows.is_empty() {
            return Err("the roster lists no students".to_owned());
        }

        let column = args.column.as_deref();
        let roster = if args.canvas.is_some() {
            canvas::read(&sheet, column.unwrap_or(&grader.assignment.title))?
        } else {
            moodle::read(&sheet, column)?
        };

        let mut lines = BTreeMap::new();
        for Student { id, line, .. } in &roster.students {
            if let Some(earlier) = lines.insert(id, line) {
                return Err(format!("lines {earlier} and {line} both have the id {id}"));
            }
        }

        let points = grader.total().as_f64();
        if args.scale && (points == 0.0 || roster.maximum == 0.0) {
            return Err(format!("cannot scale {points} points to a maximum grade of {}", roster.maximum));
        }
        if !args.scale && points != roster.maximum {
            return Err(format!(
                "the maximum grade is {}, but the assignment's points add up to {points}. Change one of them, or add --scale",
                roster.maximum
            ));
        }
        Ok(roster)
    }

    pub fn has_owner(&self, file: &StudentFile) -> bool {
        (self.claims)(&self.students, std::slice::from_ref(file))
            .iter()
            .flatten()
            .any(|claim| claim.owners.is_ok())
    }

    /// Groups the files by student. Also reports the files that have no owner, and the students who have no file.
    pub fn sort(&self, grader: &Grader, files: &[StudentFile]) -> Class {
        let mut class = Class::default();
        let mut piles = BTreeMap::new();
        for (file, claims) in files.iter().zip((self.claims)(&self.students, files)) {
            if let Err(why) = Roster::deal(file, claims, &mut piles) {
                let refusal = submission::refusal(file).unwrap_or(format!("{} {why}", file.upload.path));
                class.grades.refused.push(refusal);
            }
        }

        for student in &self.students {
            let Some(pile) = piles.remove(&student.id) else {
                class.notes.push(format!("No hand-in: {student}"));
                continue;
            };
            for refusal in submission::few(pile.files.iter().filter_map(|file| submission::refusal(file))) {
                if pile.group.is_none() || !class.grades.refused.contains(&refusal) {
                    class.grades.refused.push(refusal);
                }
            }

            class.notes.extend(pile.warning.map(|warning| format!("Warning: {warning}")));
            if pile.is_late {
                class.notes.push(format!("Late: {student}. No points were deducted"));
            }
            if let Some(status) = &student.status {
                class
                    .notes
                    .push(format!("Warning: {student} has the status “{status}”. No points were deducted"));
            }

            let mut submission = Submission::of_files(grader, &pile.files, Some(student));
            submission.name = pile.group.unwrap_or(submission.name);
            submission.feedback_suffix = pile.feedback_suffix.unwrap_or(format!("-{}", student.id));
            submission.feedback_warning = pile.feedback_warning;
            if let Some(file) = pile.disputed {
                submission.work = Err(format!("{} may belong to another student", file.name()));
            }
            class.submissions.push(submission);
        }
        class
    }

    /// Adds a file to its owners' piles. Only the outermost name in its path decides the owners, because students
    /// choose the inner names.
    fn deal<'a>(
        file: &'a StudentFile,
        claims: Vec<Claim>,
        piles: &mut BTreeMap<u64, Pile<'a>>,
    ) -> Result<(), String> {
        let mut claims = claims.into_iter();
        let claim =
            claims.next().ok_or("has no student's id in its path. Keep the names of the downloaded files")?;
        let owners = claim.owners?;
        let rival = claims.filter_map(|claim| claim.owners.ok()).flatten().find(|id| !owners.contains(id));

        for &id in &owners {
            let pile = piles.entry(id).or_default();
            // Two groups can get the same name in Moodle's folders. Tell them apart by `feedback_suffix`, which
            // contains the group's id.
            let is_namesake = pile.group.is_some() && pile.feedback_suffix != claim.feedback_suffix;
            if rival.is_some() || is_namesake {
                pile.disputed = Some(file);
            } else {
                pile.files.push(file);
                pile.is_late |= claim.is_late;
                pile.feedback_suffix.clone_from(&claim.feedback_suffix);
                pile.feedback_warning.clone_from(&claim.feedback_warning);
                pile.group.clone_from(&claim.group);
                pile.warning.clone_from(&claim.warning);
            }
        }

        match rival {
            Some(rival) => Err(format!("has the ids of two students, {} and {rival}. Rename it", owners[0])),
            None => Ok(()),
        }
    }

    /// A student without a mark gets no row, because Canvas reads an empty cell as a change.
    pub fn import_file(&self, grader: &Grader, class: &mut Class) -> String {
        let points = grader.total().as_f64();
        let factor = if points > 0.0 { self.maximum / points } else { 1.0 };

        let mut rows = self.head.clone();
        for submission in &class.submissions {
            let (Some(student), Ok(work)) = (&submission.student, &submission.work) else { continue };
            if let Some(why) = student.lock {
                class.notes.push(format!("Left out: {student} {why}"));
                continue;
            }

            let mark = (earned(grader, work).as_f64() * factor * 100.0).round() / 100.0;
            let exported = &student.cells[self.mark_column];
            if !exported.is_empty() && student.exported_mark != Some(mark) {
                class.notes.push(format!("Changed: {student} had {exported}, and gets {mark}"));
            }

            let mut row = student.cells.clone();
            row[self.mark_column] = mark.to_string();
            rows.push(row);
        }

        let marked = rows.len() - self.head.len();
        class.notes.push(format!("Students with a mark to import: {marked} of {}", self.students.len()));
        sheet::write(&rows)
    }
}

pub(super) fn find(students: &[Student], id: u64) -> Result<&Student, String> {
    let student = students.iter().find(|student| student.id == id);
    student.ok_or_else(|| format!("has the id {id}, which is not in the roster"))
}

pub(super) fn read_maximum(
    row: &Record,
    column: usize,
    number: fn(&str) -> Option<f64>,
) -> Result<f64, String> {
    let cell = row.cell(column);
    number(cell).filter(|maximum| maximum.is_finite() && *maximum >= 0.0).ok_or_else(|| {
        format!("line {}: the maximum grade must be a number such as 10 or 7.50, not “{cell}”", row.line)
    })
}
