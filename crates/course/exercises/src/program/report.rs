//! The result of each scenario of a check, in the exercise's parts.

use std::fmt;

use super::Failed;

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Report {
    /// The last part has one case: the hunt.
    pub parts: Vec<PartReport>,
}

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct PartReport {
    pub name: String,
    pub points: u32,
    pub cases: Vec<CaseReport>,
    /// The number of hidden cases that a students' copy of the exercise lacks.
    pub withheld: usize,
}

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct CaseReport {
    pub name: String,
    pub is_hidden: bool,
    pub verdict: Verdict,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Verdict {
    Waiting,
    /// For the hunt, holds a sentence that says how many runs were tried. For a named scenario, the text is empty.
    Passed(String),
    Failed(Box<Failed>),
    /// Says why the hunt could not judge a program that passed all else. Such a program keeps its points.
    Undecided(String),
}

impl Verdict {
    pub fn failure(&self) -> Option<&Failed> {
        if let Verdict::Failed(failed) = self { Some(failed) } else { None }
    }

    pub fn word(&self) -> &'static str {
        match self {
            Verdict::Waiting => "not tried",
            Verdict::Passed(_) => "passed",
            Verdict::Failed(_) => "failed",
            Verdict::Undecided(_) => "undecided",
        }
    }

    /// Empty if there is nothing to add to the [word](Verdict::word).
    pub fn sentence(&self) -> &str {
        match self {
            Verdict::Waiting => "",
            Verdict::Passed(sentence) | Verdict::Undecided(sentence) => sentence,
            Verdict::Failed(failed) => &failed.sentence,
        }
    }
}

impl PartReport {
    /// Whether the part loses its points.
    pub fn has_failed(&self) -> bool {
        self.cases.iter().any(|case| case.verdict.failure().is_some())
    }

    pub fn passed(&self) -> usize {
        self.cases.iter().filter(|case| matches!(case.verdict, Verdict::Passed(_))).count()
    }
}

impl Report {
    pub fn cases(&self) -> impl Iterator<Item = &CaseReport> {
        self.parts.iter().flat_map(|part| &part.cases)
    }

    pub(super) fn cases_mut(&mut self) -> impl Iterator<Item = &mut CaseReport> {
        self.parts.iter_mut().flat_map(|part| &mut part.cases)
    }

    pub(crate) fn first_failure(&self) -> Option<&Failed> {
        self.cases().find_map(|case| case.verdict.failure())
    }

    /// The points of the parts without a failure.
    pub fn earned(&self) -> u32 {
        self.parts.iter().filter(|part| !part.has_failed()).map(|part| part.points).sum()
    }

    /// A copy in which a hidden case has only its name and result.
    #[must_use]
    pub fn for_students(&self) -> Report {
        let mut report = self.clone();
        for case in report.cases_mut().filter(|case| case.is_hidden) {
            if let Verdict::Failed(failed) = &mut case.verdict {
                **failed =
                    Failed::new(format!("In the hidden scenario “{}”", case.name), String::new(), None);
            }
        }
        report
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for part in &self.parts {
            writeln!(f, "{}: {} of {} passed", part.name, part.passed(), part.cases.len())?;
            for case in &part.cases {
                let hidden = if case.is_hidden { " (hidden)" } else { "" };
                writeln!(f, "  {:<9} {}{hidden}", case.verdict.word(), case.name)?;

                let sentence = case.verdict.sentence().replace(char::is_control, " ");
                if !sentence.is_empty() {
                    writeln!(f, "            {sentence}")?;
                }
            }
            if part.withheld > 0 {
                writeln!(f, "  Hidden scenarios that only grading tries: {}", part.withheld)?;
            }
        }
        Ok(())
    }
}
