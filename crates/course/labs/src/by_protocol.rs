//! Finds a protocol's labs and their runs, and an exercise's labs, without reading a lab. The build script writes the tables.

use crate::{Practice, Summary, course};

/// A lab that runs a protocol.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LabRuns {
    pub id: &'static str,
    pub title: &'static str,
    /// The index and the title of each step that begins another run of the protocol.
    pub steps: Vec<(usize, &'static str)>,
    /// The indices of the steps in `steps` that list how the model differs from its paper. Their titles do not describe
    /// their runs.
    pub differences: Vec<usize>,
}

/// The id of the first of [`labs_of`].
pub fn main_lab(protocol: &str) -> Option<&'static str> {
    labs_of(protocol).first().map(|lab| lab.id)
}

/// The labs that run a protocol, beginning with the one that introduces it.
pub fn labs_of(protocol: &str) -> Vec<LabRuns> {
    let lab = |row: &'static str| {
        let mut fields = row.split('\t');
        let id = fields.next()?;
        let title = fields.next()?;

        let mut lab = LabRuns { id, title, steps: Vec::new(), differences: Vec::new() };
        for field in fields {
            let (number, title) = field.split_once(' ')?;
            let step = number.trim_end_matches('*').parse().ok()?;
            lab.steps.push((step, title));
            lab.differences.extend(number.ends_with('*').then_some(step));
        }
        Some(lab)
    };
    rows(include_str!(concat!(env!("OUT_DIR"), "/lab_runs.tsv")), protocol).filter_map(lab).collect()
}

/// The labs that have this exercise as a step, in the course's order.
pub fn labs_practising(practice: Practice) -> Vec<&'static Summary> {
    let ids: Vec<_> =
        rows(include_str!(concat!(env!("OUT_DIR"), "/lab_exercises.tsv")), practice.name()).collect();
    course().iter().filter(|lab| ids.contains(&lab.id.as_str())).collect()
}

/// The rest of each row that begins with `name`.
fn rows(table: &'static str, name: &str) -> impl Iterator<Item = &'static str> {
    table.split('\n').filter_map(move |row| row.strip_prefix(name)?.strip_prefix('\t'))
}
