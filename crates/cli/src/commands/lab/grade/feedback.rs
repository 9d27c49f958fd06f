//! Tells a student their marks, in a text file or in Gradescope's `results.json`.
//!
//! A [`Score`](lightcone_exercises::Score) holds only the name and result of a hidden case, so all of it can be shown.

use std::collections::BTreeSet;
use std::error::Error;
use std::fs;
use std::path::Path;
use std::rc::Rc;

use lightcone_exercises::program::{CaseReport, Verdict};
use lightcone_exercises::{Grader, HandIn, Item, Mark, Points};
use lightcone_formats::link::{self, Document};
use lightcone_formats::zip::{Archive, own_names};
use lightcone_sim::order::Key;
use lightcone_sim::{ProtocolEntry, Scenario};
use serde_json::{Value, json};

use super::outputs::Outputs;
use super::submission::Submission;
use super::{Class, earned};
use crate::failure::Failure;

/// The maximum number of characters of a student's name in a file name. This keeps the file name, including its ids,
/// below 255 bytes even with multi-byte characters.
const MAX_NAME_LETTERS: usize = 40;

/// The starts of a summary.
const POINTS: &str = "Points: ";
const NO_MARK: &str = "No mark: ";
const FILE_PREFIX: &str = "for";

pub(super) struct Feedback<'a> {
    pub grader: &'a Grader,
    pub registry: &'a [ProtocolEntry],
    pub address: Option<&'a str>,
}

/// The feedback on one item of the assignment, or on one separately scored part of a programming exercise.
struct Section {
    title: String,
    earned: Points,
    possible: Points,
    lines: Vec<String>,
}

impl Feedback<'_> {
    /// Writes each student's file into the folder or archive at `path`.
    pub fn write_files(&self, path: &Path, class: &mut Class, outputs: &Outputs<'_>) -> Result<(), Failure> {
        let mut files = Vec::new();
        let mut taken = BTreeSet::new();
        let mut routes = BTreeSet::new();
        for submission in &class.submissions {
            // A group's members share one file.
            if submission.student.is_none() || routes.insert((&submission.name, &submission.feedback_suffix))
            {
                let name = file_name(submission, &mut taken);
                if let Some(why) = &submission.feedback_warning {
                    class.notes.push(format!("Warning: upload {name} by hand: {why}"));
                }
                files.push((name, self.text(submission)));
            }
        }

        if is_zip(path) {
            let cannot_write = |error| Failure::BadInput(format!("cannot write {}: {error}", path.display()));
            return outputs.put(path, zip(&files).map_err(cannot_write)?);
        }

        for (name, text) in files {
            outputs.put(&path.join(name), text)?;
        }
        for entry in fs::read_dir(path)? {
            let entry = entry?;
            if !taken.contains(&entry.file_name().to_string_lossy().to_uppercase()) {
                class.notes.push(format!("Warning: {} is not from this grading", entry.path().display()));
            }
        }
        Ok(())
    }

    fn text(&self, submission: &Submission) -> String {
        let mut lines = vec![self.grader.assignment.title.clone(), submission.name.clone()];
        lines.extend(self.summary(submission));

        for section in self.sections(submission) {
            lines.push(String::new());
            lines.push(format!("{}: {} of {}", section.title, section.earned, section.possible));
            lines.extend(section.lines.iter().map(|line| format!("  {line}")));
        }
        join(&lines)
    }

    /// Gradescope needs a score, so work without a mark gets 0 and the reason.
    pub fn gradescope(&self, submission: &Submission) -> String {
        let test = |section: &Section| {
            json!({
                "name": section.title,
                "name_format": "text",
                "score": section.earned.as_f64(),
                "max_score": section.possible.as_f64(),
                "output": join(&section.lines),
                "output_format": "text",
            })
        };
        let tests: Vec<Value> = self.sections(submission).iter().map(test).collect();

        let score = submission.work.as_ref().map_or(0.0, |work| earned(self.grader, work).as_f64());
        let results = json!({
            "score": score,
            "output": join(&self.summary(submission)),
            "output_format": "text",
            "tests": tests,
        });
        format!("{results:#}\n")
    }

    fn summary(&self, submission: &Submission) -> Vec<String> {
        let mut lines = vec![match &submission.work {
            Ok(work) => format!("{POINTS}{} of {}", earned(self.grader, work), self.grader.total()),
            Err(why) => format!("{NO_MARK}{why}"),
        }];
        lines.extend(submission.unread.iter().map(|why| format!("Not graded: {why}")));
        lines
    }

    fn sections(&self, submission: &Submission) -> Vec<Section> {
        let Ok(work) = &submission.work else { return Vec::new() };

        let mut sections = Vec::new();
        for item in &self.grader.items {
            let score = self.grader.score(item, work);
            if score.parts.is_empty() {
                sections.push(Section {
                    title: format!("{} ({})", item.title, item.id),
                    earned: score.earned,
                    possible: score.possible,
                    lines: self.item_lines(item, work),
                });
            }

            // The grader keeps only one run: that of the first failed case that is not hidden from students.
            let mut run = self.grader.mark(item, work).run;
            for part in &score.parts {
                sections.push(Section {
                    title: format!("{}: {}", item.title, part.report.name),
                    earned: part.earned,
                    possible: part.possible,
                    lines: part
                        .report
                        .cases
                        .iter()
                        .flat_map(|case| self.case_lines(case, &mut run))
                        .collect(),
                });
            }
        }
        sections
    }

    fn item_lines(&self, item: &Item, work: &HandIn) -> Vec<String> {
        let cell = self.grader.mark(item, work);
        match cell.mark {
            Mark::Right => vec!["Right".to_owned()],
            Mark::Missing => vec!["Not tried".to_owned()],
            Mark::Wrong(why) => {
                let mut lines = vec![format!("Wrong: {why}")];
                lines.extend(cell.run.map(|run| self.link(Document::from(Scenario::clone(&run)))));
                lines
            }
        }
    }

    fn case_lines(&self, case: &CaseReport, run: &mut Option<Rc<Scenario>>) -> Vec<String> {
        let (result, sentence) = match &case.verdict {
            Verdict::Passed(sentence) => ("Passed", sentence.as_str()),
            Verdict::Failed(failed) => ("Failed", failed.sentence.as_str()),
            Verdict::Undecided(sentence) => ("Undecided", sentence.as_str()),
            Verdict::Waiting => ("Not run", ""),
        };
        if case.is_hidden {
            return vec![format!("{result}: {} (hidden)", case.name)];
        }

        let mut lines = vec![format!("{result}: {}", case.name)];
        if !sentence.is_empty() {
            lines.push(format!("  {sentence}"));
        }
        if let Verdict::Failed(failed) = &case.verdict
            && let Some(scenario) = run.take()
        {
            lines.push(self.link(failed.document(self.registry, &scenario)));
        }
        lines
    }

    fn link(&self, mut document: Document) -> String {
        document.playhead.get_or_insert(Key::end_of(document.scenario.until));
        document.view.insert("story".to_owned(), true.into());

        let fragment = link::to_fragment(&document, self.registry);
        match self.address.and_then(|address| address.split('#').next()) {
            Some(address) => format!("  See the run: {address}#{fragment}"),
            None => format!("  To see the run, put this after the page's address: #{fragment}"),
        }
    }
}

/// Whether a file is a student's feedback, an archive of it, or results for Gradescope.
pub(super) fn is_feedback(file: &[u8]) -> bool {
    let is_summary = |line: &str| line.starts_with(POINTS) || line.starts_with(NO_MARK);
    let is_name = |name: &String| name.starts_with(FILE_PREFIX) && name.ends_with(".txt");
    String::from_utf8_lossy(file).lines().nth(2).is_some_and(is_summary)
        || own_names(file).is_some_and(|names| names.iter().all(is_name))
        || serde_json::from_slice::<Value>(file).is_ok_and(|it| it["output"].as_str().is_some_and(is_summary))
}

pub(super) fn is_zip(path: &Path) -> bool {
    path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("zip")) && !path.is_dir()
}

fn zip(files: &[(String, String)]) -> Result<Vec<u8>, Box<dyn Error>> {
    let mut archive = Archive::default();
    for (name, text) in files {
        archive.add(name, text)?;
    }
    archive.finish()
}

/// Joins lines. A student's text cannot add lines or terminal codes.
fn join(lines: &[String]) -> String {
    lines.iter().map(|line| line.replace(char::is_control, " ") + "\n").collect()
}

/// Returns a safe name that is not taken. `taken` is in upper case, as some file systems ignore case.
fn file_name(submission: &Submission, taken: &mut BTreeSet<String>) -> String {
    let name: String = submission.name.to_lowercase().chars().take(MAX_NAME_LETTERS).collect();
    // The prefix `for` keeps the file name from being empty, a reserved name on Windows such as `con`, or a number that
    // Canvas would take for an id.
    let mut words = vec![FILE_PREFIX];
    words.extend(name.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()));
    let stem = words.join("-") + &submission.feedback_suffix;

    let mut file = format!("{stem}.txt");
    let mut number = 1;
    while !taken.insert(file.to_uppercase()) {
        number += 1;
        file = format!("{stem}.{number}.txt");
    }
    file
}
