//! Decides which run the sandbox shows when the reader comes to a step.

use std::rc::Rc;

use lightcone_formats::link::Document;
use lightcone_web::base::hooks::store::use_own_store;
use lightcone_web::routes::lab::place::take_attached;
use lightcone_web::routes::lab::stage;
use lightcone_web::state::actions::Actions;
use lightcone_web::state::run::is_same_run;
use yew::prelude::*;

use crate::base::course::LoadedLab;
use crate::lab::lead::Visit;
use crate::lab::mine::recall;
use crate::reader::progress::{Ask, Progress, ProgressAction, today};

pub fn differs(known: &LoadedLab, step: usize, made: &Document) -> bool {
    !is_same_run(&made.scenario, known.lab.scenario_of(step))
}

/// Opens a step's run when the reader arrives at it or returns from presenting. The reader's edits stay if the previous step had
/// the same scenario, and this one asks nothing. Returns whether the sandbox has been given this step's run, which may then be judged.
#[hook]
pub(crate) fn use_stage(
    sandbox: &Actions,
    known: &LoadedLab,
    place: (usize, Option<usize>),
    progress: &UseReducerHandle<Progress>,
    task: (UseStateHandle<bool>, Rc<Visit>),
    is_controlled: bool,
) -> bool {
    let (step, pause) = place;
    let is_presented = sandbox.lecture.get().on;
    let staged = use_own_store(|| None::<usize>);
    // Subscribe to the store directly: a presentation replaces the run even if it starts and ends between two renders.
    use_memo(sandbox.lecture.clone(), |lecture| {
        let staged = staged.store();
        lecture.subscribe(move || staged.set(None))
    });
    let is_staged = *staged == Some(step);
    let (sandbox, progress) = (sandbox.clone(), progress.clone());
    let (helped, visit) = task;
    use_effect_with((known.clone(), step, is_presented, is_staged), move |(known, step, ..)| {
        if *staged.latest() == Some(*step) {
            return;
        }
        let lab = &known.lab;
        let of = lab.steps.get(*step);
        let question = of.and_then(|of| of.prediction.as_ref()).map(|_| Ask::Question);
        let task = of.and_then(|of| of.task.as_ref()).map(|_| Ask::Task);
        progress.dispatch(ProgressAction::See(
            known.id.clone(),
            *step,
            question.into_iter().chain(task).collect(),
        ));
        if sandbox.lecture.get().on {
            return;
        }
        let before = *staged.latest();
        staged.store().set(Some(*step));
        let (done, today) = (progress.of(&known.id), today());
        let (knows, is_due) = (done.knows(*step, today), done.is_due(*step, today));
        // A run from a link is judged, but is not the reader's own work.
        let shared = take_attached().and_then(|run| lightcone_web::state::link::from_link(&run).ok());
        if let Some(shared) = shared.filter(|run| run.scenario.is_same_world(lab.scenario_of(*step))) {
            helped.set(true);
            // The link is about the task, so its verdict does not wait for the step's question.
            visit.holds_task.set(false);
            return sandbox.open_scene(&shared);
        }
        if pause.is_some() {
            helped.set(false);
            return sandbox.open_scene(&stage::until(lab, *step, pause));
        }
        // Do not restore the saved run for a review question: it could reveal the answer.
        if let Some(mine) = (before.is_none() && !is_due).then(|| recall(known, *step)).flatten() {
            helped.set(mine.helped);
            return sandbox.open_scene(&mine.made);
        }
        // A task or an open question is about the author's run, so it starts without the edits of the step before.
        let hides = question.is_some() && !knows;
        let goes_on = task.is_none()
            && !hides
            && !is_controlled
            && before.is_some_and(|before| lab.scenario_of(before) == lab.scenario_of(*step));
        let mine =
            sandbox.document().filter(|mine| goes_on && mine.scenario.is_same_world(lab.scenario_of(*step)));
        let opening = stage::document(lab, *step, mine.as_ref(), hides);
        if mine.is_none() || !differs(known, *step, &opening) {
            helped.set(false);
        }
        // If the reader has already answered the step's question, open the scene that shows the answer, unless the step
        // has a task or the reader has edited the run.
        if question.is_some() && knows && task.is_none() && !differs(known, *step, &opening) {
            let answer = stage::answered(lab, *step);
            helped.set(differs(known, *step, &answer));
            return sandbox.open_scene(&answer);
        }
        sandbox.open_scene(&opening);
    });
    is_staged
}
