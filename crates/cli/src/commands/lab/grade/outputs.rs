//! The files that grading writes.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use lightcone_exercises::Grader;

use super::feedback::{is_feedback, is_zip};
use super::files::holds_work;
use super::roster::Roster;
use super::{canvas, moodle};
use crate::args::GradeArgs;
use crate::failure::Failure;
use crate::files::{Files, holds};

/// The first headings of the table of marks.
const TABLE_HEADINGS: [&str; 3] = ["name", "file", "points"];

pub(super) struct Outputs<'a> {
    pub args: &'a GradeArgs,
    pub roster: Option<&'a Roster>,
    pub files: &'a Files,
}

impl Outputs<'_> {
    /// The outputs that an earlier grading has left. Any other file under an output's name may be a student's.
    pub fn earlier(&self) -> impl Iterator<Item = &PathBuf> {
        self.paths().filter(|path| path.is_dir() || holds(path, |old| old.is_empty() || self.is_earlier(old)))
    }

    /// Fails if an output cannot be written, or would replace a file that it must not. Changes no file.
    pub fn check(&self, grader: &Grader) -> Result<(), Failure> {
        let args = self.args;
        let resolve = |path: &PathBuf| path.canonicalize().or_else(|_| std::path::absolute(path)).ok();
        // Allow the `--csv` file among the inputs: a shell pattern such as `*` may match the one that an earlier run wrote.
        let table = args.csv.as_ref().and_then(resolve);
        let mut taken: BTreeSet<PathBuf> =
            args.files.iter().filter_map(resolve).filter(|file| table.as_ref() != Some(file)).collect();

        for output in self.paths() {
            let cannot_write =
                |why: String| Failure::BadInput(format!("cannot write {}: {why}", output.display()));
            if resolve(output).is_some_and(|path| !taken.insert(path)) {
                return Err(cannot_write("the command uses that path twice. Choose another".to_owned()));
            }
            self.files.check(output, |old| self.is_earlier(old))?;

            let is_folder = args.feedback.as_ref() == Some(output) && !is_zip(output);
            if is_folder && !self.files.is_forced() && holds_work(grader, output) {
                return Err(cannot_write("that folder holds a student's work. Choose another".to_owned()));
            }
            let file = if is_folder { output.join("feedback.txt") } else { output.clone() };
            try_writing(&file).map_err(|error| cannot_write(error.to_string()))?;
        }
        Ok(())
    }

    pub fn put(&self, path: &Path, content: impl AsRef<[u8]>) -> Result<(), Failure> {
        self.files.put(path, content, |old| self.is_earlier(old))
    }

    fn paths(&self) -> impl Iterator<Item = &PathBuf> {
        let GradeArgs { csv, marks, gradescope, feedback, .. } = self.args;
        csv.iter().filter(|path| path.as_os_str() != "-").chain(marks).chain(gradescope).chain(feedback)
    }

    fn is_earlier(&self, old: &[u8]) -> bool {
        is_feedback(old) || self.is_table(old)
    }

    /// Whether a file is a table of marks, or a file to import. Their last columns depend on the homework.
    fn is_table(&self, old: &[u8]) -> bool {
        let reader = csv::ReaderBuilder::new().has_headers(false).from_reader(old);
        let Ok(rows) = reader.into_deserialize().collect::<Result<Vec<Vec<String>>, _>>() else {
            return false;
        };
        let Some((headings, rows)) = rows.split_first() else { return false };

        headings.iter().take(TABLE_HEADINGS.len()).eq(TABLE_HEADINGS)
            || self.roster.is_some_and(|roster| roster.head[0] == *headings)
            || canvas::is_import_file(headings, rows)
            || moodle::is_import_file(headings, rows)
    }
}

fn try_writing(path: &Path) -> io::Result<()> {
    if path.symlink_metadata().is_err() {
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        File::create_new(path)?;
        return fs::remove_file(path);
    }

    // Do not test a named pipe: opening and closing it would send EOF to its reader.
    if path.is_file() || path.is_dir() {
        File::options().append(true).open(path)?;
    }
    Ok(())
}
