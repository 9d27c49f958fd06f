//! Checks every claim of a lab against its runs.

use lightcone_diagram::chart::with_unit;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::session::Session;

use crate::judge::{Judge, end};
use crate::lab::{Lab, Prediction, Step, Task, TaskKind};
use crate::predicate::Predicate;
use crate::runs::{Runs, with};
use crate::scene::Scenes;

/// What was checked, claim by claim.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CheckReport {
    /// The claims, in order.
    pub claims: Vec<Claim>,
}

/// One claim of a lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// The step's title.
    pub step: String,
    /// The line of the step's heading.
    pub line: usize,
    /// What is claimed, or what is wrong with it.
    pub text: String,
    /// Whether it holds.
    pub holds: bool,
}

impl CheckReport {
    /// Whether every claim holds.
    pub fn holds(&self) -> bool {
        self.claims.iter().all(|claim| claim.holds)
    }
}

/// Runs all that a lab would show, and holds its claims against it: `shows` blocks, the one right choice of each
/// prediction, moments and events that it points at, and for each task that it is not done before the reader begins and
/// that its solution does it.
pub fn check(lab: &Lab, registry: &[ProtocolEntry]) -> CheckReport {
    checked(lab, registry, false)
}

/// As [`check`], and also whether each step is a good scene: its focus is in frame and not crowded, its labels can be read, its
/// answer is not visible when it is asked, and its challenge opens in time.
pub fn check_strictly(lab: &Lab, registry: &[ProtocolEntry]) -> CheckReport {
    checked(lab, registry, true)
}

fn checked(lab: &Lab, registry: &[ProtocolEntry], is_strict: bool) -> CheckReport {
    let scenes = Scenes::new(lab, registry);
    let mut checked = CheckReport::default();
    for (place, step) in lab.steps.iter().enumerate() {
        let mut say = |holds, text: String| {
            checked.claims.push(Claim { step: step.title.clone(), line: step.line, text, holds });
        };
        let scenario = lab.scenario_of(place);
        let session = match scenes.runs.of(scenario) {
            Ok(session) => session,
            Err(why) => {
                say(false, why);
                continue;
            }
        };
        let judge = Judge::new(&*session, &scenario.script);
        points(step, &*session, &mut say);
        for that in &step.shows {
            say(
                judge.holds(that, end(&*session)),
                format!("it shows {}{}", as_written(that), numbers(that, &*session)),
            );
        }
        for (row, column, cell) in step.tables.iter().flat_map(|table| table.cells()) {
            let what = format!("{} × {}: {}", row, column, cell.is);
            match cell.answer(registry) {
                Ok(answer) => say(cell.admits(&answer), format!("{what} (it is: {answer})")),
                Err(why) => say(false, format!("{what}: {why}")),
            }
        }
        for chart in &step.charts {
            chart.claims(scenario, registry).into_iter().for_each(|(holds, text)| say(holds, text));
        }
        if let Some(prediction) = &step.prediction {
            match scenes.runs.right(prediction, scenario) {
                Err(why) => say(false, why),
                Ok(right) => predicted(prediction, &right, &mut say),
            }
        }
        if let Some(task) = &step.task {
            say(!judge.holds(&task.when, end(&*session)), format!("not done by itself: {}", task.goal));
            solved(task, &scenes.runs, scenario, &mut say);
        }
        let faults = scenes.faults(place, is_strict);
        if is_strict && faults.is_empty() {
            say(true, "its scenes keep the strict rules".to_owned());
        }
        faults.into_iter().for_each(|fault| say(false, fault));
    }
    checked
}

/// What the step points at is there, and every entry of its script acts.
fn points(step: &Step, session: &dyn Session, say: &mut impl FnMut(bool, String)) {
    if let Some(select) = step.look.select.filter(|select| !select.is_in(session.trace())) {
        say(false, format!("there is no {select} in this run to be selected"));
    }
    let until = session.scenario().until;
    let times = step.outcomes().flat_map(|outcome| [outcome.from, outcome.at]);
    for time in times.chain([step.look.at, step.look.from, step.look.to]).flatten() {
        if time > until {
            say(false, format!("{time} lies beyond the run, which ends at {until}"));
        }
    }
    for entry in &session.scenario().script {
        if !session.trace().has_acted(entry.id) {
            say(false, format!("script entry {} (at {}) does nothing in this run", entry.id, entry.at));
        }
    }
}

/// Which choices of a prediction are right, each judged in the run of the scenario with what it gives.
pub fn right(
    prediction: &Prediction,
    entry: &ProtocolEntry,
    scenario: &Scenario,
) -> Result<Vec<bool>, String> {
    Runs::new(std::slice::from_ref(entry)).right(prediction, scenario)
}

fn predicted(prediction: &Prediction, right: &[bool], say: &mut impl FnMut(bool, String)) {
    let right = prediction.choices.iter().zip(right).filter(|&(_, &right)| right);
    let right: Vec<&str> = right.map(|(choice, _)| choice.text.as_str()).collect();
    let text = match right[..] {
        [] => format!("no choice is right: {}", prediction.question),
        [right] => format!("{} {right}", prediction.question),
        _ => format!("more than one choice is right ({}): {}", right.join("; "), prediction.question),
    };
    say(right.len() == 1, text);
}

fn solved(task: &Task, runs: &Runs<'_>, scenario: &Scenario, say: &mut impl FnMut(bool, String)) {
    let solved = with(scenario, &task.solution);
    let what = match task.kind {
        TaskKind::Action => "the action's solution completes it",
        TaskKind::Challenge => "the challenge's solution reaches its goal",
    };
    match runs.of(&solved) {
        Err(why) => say(false, format!("{what}: {why}")),
        Ok(session) => {
            let idle = task.solution.iter().find(|entry| !session.trace().has_acted(entry.id));
            if let Some(idle) = idle {
                say(false, format!("an entry of the solution (at {}) does nothing", idle.at));
            }
            let holds = Judge::new(&*session, &scenario.script).holds(&task.when, end(&*session));
            say(holds, format!("{what}: {}", task.goal));
        }
    }
}

/// What the measures in a predicate are, for an author who sets their bounds.
fn numbers(predicate: &Predicate, session: &dyn Session) -> String {
    match predicate {
        Predicate::All(parts) | Predicate::Any(parts) => {
            parts.iter().map(|part| numbers(part, session)).collect()
        }
        Predicate::Measured(measured) => {
            let number = measured.what.number(session, end(session));
            format!(" (it is: {})", number.map_or_else(|why| why, |(number, unit)| with_unit(number, unit)))
        }
        _ => String::new(),
    }
}

/// A predicate as one would write it in a lab.
fn as_written(predicate: &Predicate) -> String {
    toml::Value::try_from(predicate).map_or_else(|error| error.to_string(), |value| value.to_string())
}
