//! An exercise's parts: groups of scenarios that earn their points together.

use serde::Deserialize;

use super::{CaseReport, PartReport, Problem, Report, Verdict};

/// The name of the part that holds all named scenarios, if the exercise declares no parts for them.
const SCENARIOS_PART_NAME: &str = "Named scenarios";
/// The name of the part that holds the hunt.
const HUNT_PART_NAME: &str = "Random faults";

const MAX_POINTS: u32 = 1000;

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Part {
    name: String,
    #[serde(default = "default_points")]
    points: u32,
}

fn default_points() -> u32 {
    1
}

pub(super) fn default_part() -> String {
    SCENARIOS_PART_NAME.to_owned()
}

impl Part {
    fn new(name: &str) -> Part {
        Part { name: name.to_owned(), points: default_points() }
    }
}

impl Problem {
    /// Adds the default parts, `SCENARIOS_PART_NAME` and `HUNT_PART_NAME`, where they are needed. Then sorts the cases in the order of
    /// their parts.
    pub(super) fn arrange_parts(&mut self) {
        let has_cases = !self.cases.is_empty() || !self.withheld.is_empty();
        if has_cases && self.parts.iter().all(|part| part.name == HUNT_PART_NAME) {
            self.parts.push(Part::new(SCENARIOS_PART_NAME));
        }
        if self.parts.iter().all(|part| part.name != HUNT_PART_NAME) {
            self.parts.push(Part::new(HUNT_PART_NAME));
        }

        self.parts.sort_by_key(|part| part.name == HUNT_PART_NAME);
        self.cases.sort_by_key(|case| self.parts.iter().position(|part| part.name == case.part));
    }

    pub(super) fn validate_parts(&self) -> Result<(), String> {
        let names: Vec<&str> =
            self.parts.iter().map(|part| part.name.as_str()).filter(|&name| name != HUNT_PART_NAME).collect();
        if let Some(case) = self.cases.iter().find(|case| !names.contains(&case.part.as_str())) {
            return Err(format!(
                "“{}” needs a `part` with the name of a `[[part]]`. The parts are “{}”",
                case.name,
                names.join("”, “")
            ));
        }

        for part in self.blank_report().parts {
            let name = &part.name;
            if self.parts.iter().filter(|other| other.name == *name).count() > 1 {
                return Err(format!("two parts have the name “{name}”"));
            }
            if part.cases.is_empty() && part.withheld == 0 {
                return Err(format!("the part “{name}” has no case"));
            }
            if part.points > MAX_POINTS {
                return Err(format!("the part “{name}” has more than {MAX_POINTS} points"));
            }
        }
        if self.points() == 0 {
            return Err("at least one part must have points".to_owned());
        }
        Ok(())
    }

    pub fn points(&self) -> u32 {
        self.parts.iter().map(|part| part.points).sum()
    }

    /// Lists the cases in the order in which a check tries them, and then the hunt.
    pub(super) fn blank_report(&self) -> Report {
        Report { parts: self.parts.iter().map(|part| self.blank_part(part)).collect() }
    }

    fn blank_part(&self, part: &Part) -> PartReport {
        let waiting = |name: &str, is_hidden| CaseReport {
            name: name.to_owned(),
            is_hidden,
            verdict: Verdict::Waiting,
        };
        let cases = if part.name == HUNT_PART_NAME {
            vec![waiting("Random runs", false)]
        } else {
            let cases = self.cases.iter().filter(|case| case.part == part.name);
            cases.map(|case| waiting(&case.name, case.is_hidden)).collect()
        };

        let withheld = self.withheld.iter().filter(|name| **name == part.name).count();
        PartReport { name: part.name.clone(), points: part.points, cases, withheld }
    }
}
