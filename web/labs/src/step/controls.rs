//! Sliders and switches in the text. Moving one computes the step's run again.

use std::cell::LazyCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use lightcone_diagram::chart::Cause;
use lightcone_formats::link::Document;
use lightcone_labs::{Control, Lab, Report};
use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use lightcone_web::routes::lab::stage;
use lightcone_web::sandbox::chart::cause_document;
use lightcone_web::state::actions::Actions;
use lightcone_web::state::code;
use lightcone_web::state::run::Run;
use lightcone_web::state::view_state::ViewState;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::base::course::LoadedLab;
use crate::step::sandbox::use_scene_state;

/// The debounce delay of a slider in ms, which keeps dragging smooth.
const SLIDER_DEBOUNCE_MS: u32 = 100;
/// The debounce delay in a step with charts. Charts follow the slider at once, and the diagram would compete with them
/// for the CPU.
const REST_WITH_CHARTS: u32 = 200;

/// The reader's changes to a step's controls.
#[derive(Clone, Debug, PartialEq)]
struct Moved {
    step: usize,
    settings: Vec<usize>,
    last: usize,
    /// Set while the sandbox explains a point of a chart: that point's run, and the time span that explains its value.
    cause: Option<(Scenario, Cause)>,
}

#[derive(Clone, PartialEq)]
pub struct Controls {
    known: LoadedLab,
    step: usize,
    settings: Vec<usize>,
    /// Each control's report on the run in the sandbox.
    reports: Rc<Vec<Option<String>>>,
    /// If the settings are invalid: the index of the control that shows the error, and the error.
    refusal: Option<(usize, String)>,
    /// Receives (control index, setting index).
    onset: Callback<(usize, usize)>,
    /// Whether the sandbox shows a run other than the step's own, because a control was moved or a chart's point was
    /// opened.
    pub are_moved: bool,
    /// Whether the reader has moved a control in this scene, even if it is back at the step's own setting.
    pub were_touched: bool,
    /// The scenario that the current settings produce. Updated as soon as a slider moves, whereas the sandbox is
    /// debounced.
    pub scenario: Rc<Scenario>,
    /// Shows in the sandbox the part of a run that explains a chart's point. `None` returns to the run of the current
    /// settings.
    pub oncause: Callback<Option<(Scenario, Cause)>>,
    pub shows_cause: bool,
}

/// `is_asked` is whether the step's question is still unanswered.
#[hook]
pub(crate) fn use_controls(
    sandbox: &Actions,
    known: &LoadedLab,
    step: usize,
    is_asked: bool,
    is_presented: bool,
) -> Controls {
    let moved = use_scene_state::<Moved>(sandbox);
    let wanted = (*moved).clone().filter(|moved| moved.step == step);
    let (last_good, refusal) = (use_state_eq(|| None::<Scenario>), use_state_eq(|| None));
    let is_charted = known.lab.steps.get(step).is_some_and(|of| !of.charts.is_empty());
    let rest = if is_charted { REST_WITH_CHARTS } else { SLIDER_DEBOUNCE_MS };
    use_effect_with(wanted.clone(), {
        let (sandbox, lab) = (sandbox.clone(), known.lab.clone());
        let (last_good, refusal) = (last_good.setter(), refusal.setter());
        move |wanted| {
            if wanted.is_none() {
                last_good.set(None);
                refusal.set(None);
            }
            let timer = wanted.clone().map(|Moved { settings, last, cause, .. }| {
                Timeout::new(rest, move || match lab.controlled(step, &settings, &code::loaded()) {
                    Ok(scenario) => {
                        sandbox.vary_scene(&match cause {
                            Some((run, cause)) => {
                                // Close the panels, or the diagram would have no room to show how long the request
                                // waits.
                                let mut document = cause_document(&run, &cause);
                                document.view.insert("panels".to_owned(), Vec::<String>::new().into());
                                document
                            }
                            None => scene(&lab, step, &scenario, is_asked, is_presented),
                        });
                        last_good.set(Some(scenario));
                        refusal.set(None);
                    }
                    Err(why) => refusal.set(Some((last, why))),
                })
            });
            move || drop(timer)
        }
    });
    let own = known.lab.scenario_of(step);
    let scenario = last_good.as_ref().filter(|_| wanted.is_some()).unwrap_or(own);
    // No reports while the question is open: they would give the answer away.
    let reports =
        use_memo((known.clone(), step, (!is_asked).then(|| scenario.clone())), |(known, step, run)| {
            run.as_ref().map(|scenario| reports(controls_of(known, *step), scenario)).unwrap_or_default()
        });
    let refusal = (*refusal).clone().filter(|_| wanted.is_some());
    let initial = || controls_of(known, step).iter().map(|control| control.initial).collect();
    let shows_cause = wanted.as_ref().is_some_and(|moved| moved.cause.is_some());
    let settings: Vec<usize> = wanted.map_or_else(initial, |moved| moved.settings);
    let followed = use_memo((known.clone(), step, settings.clone()), |(known, step, settings)| {
        let set = is_charted.then(|| known.lab.controlled(*step, settings, &code::loaded()).ok());
        set.flatten().unwrap_or_else(|| scenario.clone())
    });
    let oncause = use_callback((moved.setter(), step, settings.clone()), |cause, (set, step, settings)| {
        set.set(Some(Moved { step: *step, settings: settings.clone(), last: 0, cause }));
    });
    let onset =
        use_callback((moved.setter(), step, settings.clone()), |(last, to), (set, step, settings)| {
            let settings =
                settings.iter().enumerate().map(|(index, &at)| if index == last { to } else { at });
            set.set(Some(Moved { step: *step, settings: settings.collect(), last, cause: None }));
        });
    let (known, are_moved) = (known.clone(), scenario != own || shows_cause);
    Controls {
        known,
        step,
        settings,
        reports,
        refusal,
        onset,
        are_moved,
        were_touched: moved.is_some(),
        scenario: followed,
        oncause,
        shows_cause,
    }
}

/// Builds the step's scene for the scenario that its controls produce. Unless `is_asked`, the playhead starts at the
/// scene's end in two cases: the controls come after a question or task (the result is what matters), or the lab is
/// being presented (the future is hidden).
fn scene(lab: &Lab, step: usize, scenario: &Scenario, is_asked: bool, is_presented: bool) -> Document {
    let opening = stage::document(lab, step, Some(&Document::from(scenario.clone())), is_asked);
    let is_after = lab.steps.get(step).is_some_and(|of| of.controls.iter().any(|control| control.is_after));
    let scene = match ViewState::from_map(&opening.view).view.focus.and_then(|focus| focus.to) {
        Some(end) if !is_asked && (is_after || is_presented) => stage::at(&opening, Key::end_of(end), None),
        _ => opening,
    };
    Document { quiz: is_asked || is_presented, ..scene }
}

fn controls_of(known: &LoadedLab, step: usize) -> &[Control] {
    known.lab.steps.get(step).map_or(&[], |step| &step.controls)
}

fn reports(controls: &[Control], scenario: &Scenario) -> Vec<Option<String>> {
    let run = LazyCell::new(|| Run::whole(scenario));
    let traced = |report: &Report| match &*run {
        Ok(run) if run.is_done() => report.of(&*run.session()),
        Ok(_) => "This run is too long to check.".to_owned(),
        Err(why) => why.clone(),
    };
    let line = |report: &Report| report.untraced(scenario, &code::loaded()).unwrap_or_else(|| traced(report));
    controls.iter().map(|control| control.report.as_ref().map(line)).collect()
}

impl Controls {
    pub fn html(&self, is_here: impl Fn(&Control) -> bool) -> Option<Html> {
        let all = controls_of(&self.known, self.step).iter().zip(&self.settings).enumerate();
        let here = all.filter(|(_, (control, _))| is_here(control));
        let here: Vec<Html> = here.map(|(place, (control, &at))| self.one(place, control, at)).collect();
        (!here.is_empty()).then(|| html! { <div class="lab-controls">{ for here }</div> })
    }

    fn one(&self, index: usize, control: &Control, at: usize) -> Html {
        let onset = self.onset.reform(move |to| (index, to));
        let refusal = self.refusal.as_ref().filter(|refusal| refusal.0 == index);
        let refusal =
            refusal.map(|(_, why)| format!("{}. The diagram keeps the last run.", why.trim_end_matches('.')));
        html! {
            <div key={format!("{} {index}", self.step)} class="lab-control">
                { if control.is_slider { slider(control, at, &onset) } else { switch(control, at, &onset) } }
                <p class="control-report" role="status">{ self.reports.get(index).cloned().flatten() }</p>
                <p class="control-refusal" role="status">{ refusal }</p>
            </div>
        }
    }
}

fn slider(control: &Control, at: usize, onset: &Callback<usize>) -> Html {
    let name = control.settings.get(at).map(|setting| setting.name.clone());
    let onset = onset.clone();
    let oninput = move |event: InputEvent| {
        if let Some(to) =
            event.target_dyn_into::<HtmlInputElement>().and_then(|field| field.value().parse().ok())
        {
            onset.emit(to);
        }
    };
    let last = control.settings.len().saturating_sub(1);
    html! {
        <label class="control-row">
            <span class="control-label">{ &control.label }</span>
            <strong aria-hidden="true">{ name.clone() }</strong>
            <input type="range" min="0" max={last.to_string()} value={at.to_string()} aria-valuetext={name} {oninput} />
        </label>
    }
}

fn switch(control: &Control, at: usize, onset: &Callback<usize>) -> Html {
    html! {
        <div class="control-row" role="group" aria-label={control.label.clone()}>
            <span class="control-label">{ &control.label }</span>
            { for control.settings.iter().enumerate().map(|(index, setting)| html! {
                <button type="button" class="button" aria-pressed={(index == at).to_string()} onclick={onset.reform(move |_| index)}>{ &setting.name }</button>
            }) }
        </div>
    }
}
