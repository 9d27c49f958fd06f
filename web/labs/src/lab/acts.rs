//! The actions that a lab step offers in addition to those of the sandbox.

use std::rc::Rc;

use lightcone_labs::{Choice, Scenes};
use lightcone_lectures::scene_document;
use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use lightcone_web::routes::lab::stage;
use lightcone_web::state::actions::Actions;
use lightcone_web::state::code;
use yew::prelude::*;

use crate::base::course::LoadedLab;
use crate::reader::progress::{Progress, ProgressAction, today};
use crate::step::prose::Spot;

#[derive(Clone)]
pub struct StepActions {
    pub onagain: Callback<()>,
    /// Plays the reader's run, or the solution that was shown, to its goal.
    pub onplay: Callback<()>,
    pub onsolution: Callback<()>,
    /// Receives the answer's text, and whether it is right.
    pub onanswer: Callback<(String, bool)>,
    pub onreplay: Callback<()>,
    pub onif: Callback<Choice>,
    /// Shows the whole run of another scenario.
    pub onrun: Callback<Scenario>,
    /// Moves the playhead, or starts a search.
    pub onspot: Callback<Spot>,
}

/// `helped` tracks whether the sandbox's run was supplied by the lab, such as a revealed solution, rather than made by
/// the reader.
#[hook]
pub(crate) fn use_acts(
    sandbox: &Actions,
    known: &LoadedLab,
    step: usize,
    progress: &UseReducerHandle<Progress>,
    helped: &UseStateHandle<bool>,
) -> StepActions {
    let asks = known.lab.steps.get(step).is_some_and(|step| step.prediction.is_some());
    let is_asked = asks && !progress.of(&known.id).knows(step, today());
    let onagain = {
        let (sandbox, known, helped) = (sandbox.clone(), known.clone(), helped.setter());
        Callback::from(move |()| {
            helped.set(false);
            sandbox.open_scene(&stage::document(&known.lab, step, None, is_asked));
        })
    };
    let onplay = {
        let (sandbox, lab, helped) = (sandbox.clone(), Rc::clone(&known.lab), **helped);
        Callback::from(move |()| {
            let Some(made) = sandbox.document() else { return };
            let shown = helped.then(|| stage::solution(&lab, step));
            let shown = shown.filter(|shown| shown.scenario == made.scenario);
            if let Some(document) = shown.or_else(|| Some(stage::attempt(&lab, step, &made.scenario)?.1)) {
                sandbox.show(&document);
            }
        })
    };
    let onsolution = {
        let (sandbox, known, helped) = (sandbox.clone(), known.clone(), helped.setter());
        let progress = progress.dispatcher();
        Callback::from(move |()| {
            helped.set(true);
            progress.dispatch(ProgressAction::LookUp(known.id.clone(), step));
            sandbox.open_scene(&stage::solution(&known.lab, step));
        })
    };
    let onreplay = {
        let (sandbox, known, helped) = (sandbox.clone(), known.clone(), helped.setter());
        Callback::from(move |()| {
            let answer = stage::answered(&known.lab, step);
            // The script entries that show the answer may happen to solve the step's task, which must not count as the
            // reader's work.
            helped.set(answer.scenario != *known.lab.scenario_of(step));
            sandbox.open_scene(&answer);
        })
    };
    // The step, if any, for which the sandbox is illustrating a wrong answer. The reader's next answer replaces that
    // scene.
    let mistaken_step = use_mut_ref(|| None);
    let onanswer = {
        let sandbox = sandbox.clone();
        let known = known.clone();
        let helped = helped.setter();
        let progress = progress.dispatcher();
        let onreplay = onreplay.clone();
        Callback::from(move |(answer, is_right): (String, bool)| {
            let mistake = Scenes::new(&known.lab, &code::loaded()).mistake(step, &answer);
            let was_mistaken = mistaken_step.replace(mistake.is_some().then_some(step)) == Some(step);
            progress.dispatch(ProgressAction::Answer(known.id.clone(), step, answer, is_right));

            if let Some(scene) = mistake {
                helped.set(scene.run.scenario() != known.lab.scenario_of(step));
                sandbox.open_scene(&scene_document(&known.lab.steps[step], scene));
            } else if is_asked || was_mistaken {
                onreplay.emit(());
            }
        })
    };
    let onif = {
        let (sandbox, known, helped) = (sandbox.clone(), known.clone(), helped.setter());
        Callback::from(move |choice: Choice| {
            helped.set(true);
            sandbox.open_scene(&stage::what_if(&known.lab, step, &choice));
        })
    };
    let onrun = {
        let (sandbox, helped) = (sandbox.clone(), helped.setter());
        Callback::from(move |scenario: Scenario| {
            helped.set(true);
            sandbox.open_scene(&stage::whole(scenario));
        })
    };
    StepActions {
        onagain,
        onplay,
        onsolution,
        onanswer,
        onreplay,
        onif,
        onrun,
        onspot: going_to(sandbox, known, step),
    }
}

/// Returns a callback that seeks or searches in the sandbox's run, or in the step's run if the sandbox is empty.
fn going_to(sandbox: &Actions, known: &LoadedLab, step: usize) -> Callback<Spot> {
    let (sandbox, lab) = (sandbox.clone(), Rc::clone(&known.lab));
    Callback::from(move |spot: Spot| {
        let document = sandbox.document().unwrap_or_else(|| stage::document(&lab, step, None, false));
        sandbox.show(&match spot {
            Spot::Moment(at) => stage::at(&document, Key::end_of(at), None),
            Spot::Search(question) => stage::searching(&document, &question),
        });
    })
}
