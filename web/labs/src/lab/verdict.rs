//! Judges whether the reader's run solves a step's task.

use std::rc::Rc;

use lightcone_exercises::MAX_EVENTS;
use lightcone_labs::{Judge, Lab, Task, continued};
use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use lightcone_web::state::code;
use lightcone_web::state::run::Run;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// There is no run yet, or it is still being computed.
    Waiting,
    /// The run does not count for the task: its seed, protocol or parameters differ, or it shows an answer to the
    /// step's question.
    Elsewhere,
    /// The step's controls have changed the run.
    Controlled,
    /// The run is incomplete, or longer than grading allows.
    TooLong,
    /// The run misses the goal. Holds the reasons, which are empty until the reader edits the run.
    NotYet(Rc<[String]>),
    Done,
}

pub fn judge(lab: &Lab, step: usize, task: &Task, made: Option<(&Scenario, &Run)>) -> Verdict {
    let Some((made, run)) = made.filter(|(_, run)| !run.is_going_on()) else { return Verdict::Waiting };
    let given = lab.scenario_of(step);
    if !given.is_same_world(made) {
        return Verdict::Elsewhere;
    }
    if !run.is_done() || run.session().trace().count_until(Key::end_of(made.until)) as u64 > MAX_EVENTS {
        return Verdict::TooLong;
    }
    let session = run.session();
    let judge = Judge::new(&*session, &given.script);
    if made.script == given.script {
        let is_done = judge.holds(&task.when, Key::end_of(made.until));
        return if is_done { Verdict::Done } else { Verdict::NotYet([].into()) };
    }

    let mut feedback = judge.feedback(task, &code::loaded());
    if feedback.is_empty() {
        return Verdict::Done;
    }
    // A choice of the step's question may add script entries. A run with one of those shows that answer, and is not the
    // reader's attempt.
    let choices = lab.steps.get(step).and_then(|step| step.prediction.as_ref()).map(|it| &it.choices);
    if choices.into_iter().flatten().flat_map(|choice| &choice.given).any(|it| made.script.contains(it)) {
        return Verdict::Elsewhere;
    }

    if continued(made, &given.script).is_some() {
        feedback.push("This assumes that the run goes on by itself after your last choice.".to_owned());
    }
    Verdict::NotYet(feedback.into())
}

#[cfg(test)]
mod tests {
    use lightcone_labs::{catalog, read};
    use lightcone_protocols::all;
    use lightcone_test_data::sample;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;
    use lightcone_web::routes::lab::stage::solved;

    #[wasm_bindgen_test(unsupported = test)]
    fn sweep_every_task_is_open_at_first_and_done_by_its_solution() {
        for (id, text) in sample(catalog()) {
            let lab = read(&id, text, all()).unwrap();
            for (index, step) in lab.steps.iter().enumerate() {
                let Some(task) = &step.task else { continue };
                let given = lab.scenario_of(index);
                assert_eq!(judge(&lab, index, task, None), Verdict::Waiting);
                assert_eq!(
                    judge(&lab, index, task, Some((given, &Run::whole(given).unwrap()))),
                    Verdict::NotYet([].into()),
                    "{id}: {}",
                    step.title
                );
                let done = solved(given, &task.solution).scenario;
                let run = Run::whole(&done).unwrap();
                assert_eq!(
                    judge(&lab, index, task, Some((&done, &run))),
                    Verdict::Done,
                    "{id}: {}",
                    step.title
                );
                let other = Scenario { seed: given.seed + 1, ..done };
                assert_eq!(judge(&lab, index, task, Some((&other, &run))), Verdict::Elsewhere);
            }
        }
    }
}
