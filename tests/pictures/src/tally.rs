//! Adds up the audit's reports.

use std::collections::BTreeMap;
use std::fmt;

use lightcone_diagram::audit::{Kind, Report};

#[derive(Debug, Default)]
pub struct Tally {
    pub pictures: usize,
    /// The number of pictures without any finding.
    pub clean: usize,
    pub findings: BTreeMap<Kind, usize>,
    required: usize,
    pub optional: usize,
    pub optional_shown: usize,
    tied: usize,
}

impl Tally {
    pub fn add(&mut self, report: &Report) {
        self.pictures += 1;
        self.clean += usize::from(report.findings.is_empty());
        for finding in &report.findings {
            *self.findings.entry(finding.kind).or_default() += 1;
        }
        self.required += report.required;
        self.optional += report.optional;
        self.optional_shown += report.optional_shown;
        self.tied += report.tied;
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Tally { pictures, clean, findings, required, optional, optional_shown, tied } = self;
        write!(
            f,
            "{clean} of {pictures} clean; {required} texts required, {optional_shown} of {optional} others shown, "
        )?;
        write!(f, "{tied} tied; {findings:?}")
    }
}
