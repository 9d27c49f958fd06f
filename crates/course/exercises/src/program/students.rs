//! The students' copy of a lecturer's exercise. It lacks the hidden cases, the mistakes and the solution.

use lightcone_sim::Scenario;
use lightcone_sim::protocol::program::{EXERCISE, RULES};
use serde_json::{Value as Json, json};

use super::Problem;

impl Problem {
    pub fn is_of_course(&self) -> bool {
        Problem::named(&self.name).as_ref() == Some(self)
    }

    /// The number of hidden cases that this copy lacks.
    pub fn withheld(&self) -> usize {
        self.withheld.len()
    }

    /// The texts of [`FILES`](super::FILES) for students.
    pub fn files_for_students(&self) -> [String; 4] {
        [self.task_for_students(), self.rules.clone(), self.start.clone(), String::new()]
    }

    /// Writes `task.toml` anew, so that no comment can give a hidden case away.
    fn task_for_students(&self) -> String {
        let mut table: toml::Table = self.task_file.parse().unwrap_or_default();
        table.remove("mistake");
        if let Some(toml::Value::Array(cases)) = table.get_mut("case") {
            cases.retain(|case| case.get("hidden").and_then(toml::Value::as_bool) != Some(true));
        }

        let mut withheld = self.withheld.clone();
        withheld.extend(self.cases.iter().filter(|case| case.is_hidden).map(|case| case.part.clone()));
        if !withheld.is_empty() {
            table.insert("withheld".to_owned(), withheld.into());
        }
        table.to_string()
    }

    /// The value of a scenario's parameter `exercise`: the exercise's name if it belongs to the course, or else an
    /// object with its name, the students' copy of its task, and its starter program.
    pub(super) fn as_param(&self) -> Json {
        if self.is_of_course() {
            return self.name.as_str().into();
        }
        json!({ "name": self.name, "task": self.task_for_students(), "start": self.start })
    }

    /// The exercise that a [scenario](Problem::scenario) names or carries.
    pub fn of_scenario(scenario: &Scenario) -> Option<Problem> {
        let exercise = scenario.params.get(EXERCISE)?;
        if let Some(name) = exercise.as_str() {
            return Problem::named(name);
        }

        let text = |key: &str| exercise.get(key)?.as_str();
        let rules = scenario.params.get(RULES)?.as_str()?;
        Problem::read(text("name")?, [text("task")?, rules, text("start")?, ""]).ok()
    }
}
