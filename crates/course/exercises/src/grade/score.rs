//! Turns marks into points.

use super::{Grader, Item, Mark};
use crate::program::{PartReport, Report, Verdict};
use crate::{Grades, HandIn, Points};

/// A student's points for an item. It reveals only the name and the result of each hidden case.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Score {
    pub earned: Points,
    pub possible: Points,
    pub mark: Mark,
    /// Empty, unless the student has tried a program in an assignment of version 2.
    pub parts: Vec<PartScore>,
}

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct PartScore {
    pub earned: Points,
    pub possible: Points,
    /// The failures in this report lack their runs. [`Grader::mark`] returns the run of the first public failure.
    pub report: PartReport,
}

impl Grader {
    pub fn possible(&self, item: &Item) -> Points {
        self.points.get(&item.id).copied().unwrap_or_default()
    }

    /// The points of the whole assignment.
    pub fn total(&self) -> Points {
        self.points.values().copied().sum()
    }

    /// The parts of a programming exercise, each with its possible points and none earned. Empty for other items, and
    /// in an assignment of version 1.
    pub fn parts(&self, item: &Item) -> Vec<PartScore> {
        self.blank_report(item).map(|report| self.unearned_parts(item, &report)).unwrap_or_default()
    }

    pub fn score(&self, item: &Item, work: &HandIn) -> Score {
        let possible = self.possible(item);
        let mark = self.mark(item, work).mark;

        let checked = self.checked(item, work);
        let mut parts = checked.map(|checked| self.unearned_parts(item, &checked.report)).unwrap_or_default();
        for part in parts.iter_mut().filter(|part| !part.report.has_failed()) {
            part.earned = part.possible;
        }

        let earned = if mark == Mark::Right { possible } else { parts.iter().map(|part| part.earned).sum() };
        Score { earned, possible, mark, parts }
    }

    fn unearned_parts(&self, item: &Item, report: &Report) -> Vec<PartScore> {
        if self.assignment.version == 1 {
            return Vec::new();
        }

        let weights: Vec<u32> = report.parts.iter().map(|part| part.points).collect();
        let shares = self.possible(item).split(&weights);
        let parts = report.parts.iter().cloned().zip(shares);
        parts.map(|(report, possible)| PartScore { earned: Points::default(), possible, report }).collect()
    }

    /// A warning for each program that keeps points only because a check could not decide.
    pub fn undecided(&self, grades: &Grades) -> Vec<String> {
        let mut warnings = Vec::new();
        for (index, row) in grades.rows.iter().enumerate() {
            for item in &self.items {
                let Some(checked) = self.checked(item, &row.work) else { continue };
                if self.assignment.version == 1 && checked.cell.mark != Mark::Right {
                    continue;
                }

                let cases = undecided_cases(&checked.report).join(", ");
                if !cases.is_empty() {
                    warnings.push(format!(
                        "{}, {}: the check could not decide {cases}. That costs no points, so read the program",
                        grades.label(index),
                        item.id
                    ));
                }
            }
        }
        warnings
    }

    /// Like [`Grades::csv`], with each item's points.
    pub fn csv(&self, grades: &Grades) -> String {
        grades.csv_with(&self.items, |row, column| self.score(&self.items[column], &row.work).earned)
    }
}

/// The names, in quotation marks, of the cases that the check could not decide. Skips the parts that have failed, since
/// those earn no points anyway.
fn undecided_cases(report: &Report) -> Vec<String> {
    let cases = report.parts.iter().filter(|part| !part.has_failed()).flat_map(|part| &part.cases);
    let undecided = cases.filter(|case| matches!(case.verdict, Verdict::Undecided(_)));
    undecided.map(|case| format!("“{}”", case.name)).collect()
}
