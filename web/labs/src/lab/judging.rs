//! Judges the run on the screen, and records the result in the reader's progress.

use lightcone_exercises::Edits;
use lightcone_formats::link::Document;
use lightcone_web::state::actions::Actions;
use yew::prelude::*;

use crate::base::course::LoadedLab;
use crate::lab::staging::differs;
use crate::lab::verdict::{Verdict, judge};
use crate::reader::progress::{Progress, ProgressAction};

/// Judges the sandbox's run against the step's task, regardless of the playhead. Returns `Waiting` unless `is_own`,
/// which means that the run is the reader's work.
#[hook]
pub(crate) fn use_verdict(sandbox: &Actions, known: &LoadedLab, step: usize, is_own: bool) -> Verdict {
    let doc = sandbox.doc.get();
    let made = is_own.then(|| (doc.scenario.clone(), doc.run.clone()));
    let verdict = use_memo((known.clone(), step, made), |(known, step, made)| {
        let task = known.lab.steps[*step].task.as_ref();
        let made = made.as_ref().map(|(scenario, run)| (&**scenario, run));
        task.map_or(Verdict::Waiting, |task| judge(&known.lab, *step, task, made))
    });
    (*verdict).clone()
}

#[hook]
pub(crate) fn use_solved(
    known: &LoadedLab,
    step: usize,
    is_done: bool,
    progress: &UseReducerHandle<Progress>,
) {
    let progress = progress.dispatcher();
    use_effect_with((known.clone(), step, is_done), move |(known, step, is_done)| {
        if *is_done {
            progress.dispatch(ProgressAction::Solve(known.id.clone(), *step));
        }
    });
}

/// Records the reader's attempt at a task, for homework.
#[hook]
pub(crate) fn use_edits(
    known: &LoadedLab,
    step: usize,
    made: Option<&Document>,
    verdict: &Verdict,
    progress: &UseReducerHandle<Progress>,
) {
    let is_judged = matches!(verdict, Verdict::Done | Verdict::NotYet(_));
    let edits =
        made.filter(|made| is_judged && differs(known, step, made)).map(|made| Edits::of(&made.scenario));
    let progress = progress.dispatcher();
    use_effect_with(
        (known.id.clone(), step, edits, *verdict == Verdict::Done),
        move |(id, step, edits, solves)| {
            if let Some(edits) = edits.as_ref().and_then(|edits| serde_json::to_string(edits).ok()) {
                progress.dispatch(ProgressAction::Edit(id.clone(), *step, edits, *solves));
            }
        },
    );
}
