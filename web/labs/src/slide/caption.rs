//! The text of a lab's slide.

use lightcone_labs::{Lab, Prediction, Step, StepBeat, Task, TaskKind};
use lightcone_lectures::{LabBeat, intro};
use lightcone_sim::order::Key;
use lightcone_sim::rules::VARIANT;
use lightcone_web::base::hooks::store::{use_store, use_store_by};
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::routes::lab::stage;
use lightcone_web::state::run::Run;
use lightcone_web::state::{code, words};
use yew::prelude::*;

use super::fit::use_fit;
use super::{SlideProps, framed};
use crate::base::course::LoadedLab;
use crate::step::charts::Charts;
use crate::step::charts::TEXT_PX;
use crate::step::controls::use_controls;
use crate::step::prose::{marked, unlinked};
use crate::step::sandbox::use_playhead;
use crate::step::table::tables;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub slide: SlideProps,
    pub beat: LabBeat,
}

#[component]
pub(crate) fn LabSlide(Props { slide, beat }: &Props) -> Html {
    let (sandbox, lab, of, step, part) =
        (&slide.player.actions, &beat.lab, beat.source(), beat.step, beat.part);
    let known = LoadedLab { id: beat.id.clone(), lab: lab.clone() };
    let is_asked = of.is_asking_at(part);
    let controls = use_controls(sandbox, &known, step, is_asked, true);
    let onrun =
        use_callback(sandbox.clone(), |scenario, sandbox| sandbox.open_scene(&stage::whole(scenario)));
    let ongo = use_callback(sandbox.clone(), |at, sandbox| sandbox.go(Key::end_of(at)));
    let right = use_memo((known.clone(), step), |_| beat.answers(&code::loaded()));
    let deeds = use_memo((known.clone(), step), |(known, step)| deeds(known, *step));
    use_store(&sandbox.scenes);
    use_store_by(&sandbox.doc, |doc| doc.number);
    use_store(&sandbox.lecture);
    let is_large = use_store(&sandbox.preferences).large;
    let node = use_fit((known.clone(), step, part, beat.pause, slide.is_edited, is_large));
    let charts = Charts {
        step: (of, step),
        controls: &controls,
        now: use_playhead(sandbox, !of.charts.is_empty()),
        ongo,
    };
    let charts = charts.for_presentation(part);
    let parts = of.beats();
    let notice = if slide.is_edited { " · This is the lab's own run, without your changes." } else { "" };
    let text = html! {
        <div ref={node} class="caption-told" aria-live="polite" tabindex="0">
            <p class="caption-step">{ format!("{} · ", lab.title) }<span class="caption-count">{ format!("{} of {}", step + 1, lab.steps.len()) }</span><span>{ notice }</span></p>
            <h1>{ &of.title }</h1>
            { prose(lab, (step, beat.first_step), part, beat.pause) }
            if part == StepBeat::Table {
                <div class="tables">{ tables(&known, step, &onrun, TEXT_PX.1) }</div>
            } else {
                { content_of(of, part, &right, &deeds) }
            }
            <div>{ controls.html(|control| beat.pause.is_none() && (if control.is_after { parts.last() } else { parts.first() }) == Some(&part)) }</div>
        </div>
    };
    html! {
        <>
            <div class="lecture-charts" hidden={charts.is_none()}>{ charts }</div>
            { framed(slide, Some(name(part)), text) }
        </>
    }
}

/// A beat's name, for tests and style.
fn name(beat: StepBeat) -> &'static str {
    match beat {
        StepBeat::Tell => "tell",
        StepBeat::Table => "table",
        StepBeat::Ask => "ask",
        StepBeat::Answer => "answer",
        StepBeat::Goal => "goal",
        StepBeat::Solution => "solution",
    }
}

/// Renders the step's text for a slide. It stays visible while the question or the task is posed, because those refer
/// to it.
fn prose(lab: &Lab, (index, first_step): (usize, usize), beat: StepBeat, pause: Option<usize>) -> Html {
    let step = &lab.steps[index];
    let opens_step = step.beats().first() == Some(&beat);
    if !opens_step && !matches!(beat, StepBeat::Ask | StepBeat::Goal) {
        return html! { <div hidden=true /> };
    }
    // If pauses divide the step's text, a slide shows only the text since the previous pause.
    let earlier = pause.unwrap_or(step.pauses().len()).checked_sub(1).filter(|_| beat == StepBeat::Tell);
    if earlier.is_some() {
        let latest = &step.prose_until(pause)[step.prose_until(earlier).len()..];
        return html! { <div class="caption-prose">{ unlinked(latest) }</div> };
    }

    // Show the lab's opening paragraphs at the first presented step. Repeat them later only if the step runs a variant,
    // to remind the audience which rule is switched off.
    let has_intro = index == first_step || lab.scenario_of(index).params.contains_key(VARIANT);
    let intro = if has_intro { intro(lab, index, first_step) } else { Vec::new() };
    html! {
        <div class="caption-prose">
            <p class="caption-intro" hidden={index > 0 || !opens_step}>{ marked(lab.lead()) }</p>
            <div class="caption-intro" hidden={intro.is_empty()}>{ unlinked(&intro) }</div>
            { unlinked(step.prose_until(pause)) }
        </div>
    }
}

fn content_of(step: &Step, beat: StepBeat, right: &[bool], deeds: &[String]) -> Html {
    match (beat, &step.prediction, &step.task) {
        (StepBeat::Ask, Some(question), _) => choices(question, None),
        (StepBeat::Answer, Some(question), _) => choices(question, Some(right)),
        (StepBeat::Goal, _, Some(task)) => goal(task),
        (StepBeat::Solution, _, Some(task)) => html! {
            <>
                { goal(task) }
                <ul class="caption-deeds">{ for deeds.iter().map(|deed| html! { <li key={deed.clone()}>{ icon(Sign::Check) }<span>{ deed }</span></li> }) }</ul>
            </>
        },
        _ => html! { <p hidden=true /> },
    }
}

fn goal(task: &Task) -> Html {
    let sort = match task.kind {
        TaskKind::Action => "Try it: ",
        TaskKind::Challenge => "Task: ",
    };
    html! { <p class="caption-question"><span class="caption-sort">{ sort }</span>{ marked(&task.goal) }</p> }
}

/// Renders a question and its choices. Given `right`, also marks and explains the right answer.
fn choices(question: &Prediction, right: Option<&[bool]>) -> Html {
    let is_right = |index: usize| right.and_then(|right| right.get(index).copied());
    let because = question.choices.iter().enumerate().find(|(index, _)| is_right(*index) == Some(true));
    if let Some(instruction) = question.instruction() {
        return html! {
            <>
                <p class="caption-question">{ marked(&question.question) }</p>
                if let Some((_, choice)) = because {
                    <ul class="caption-deeds"><li>{ icon(Sign::Check) }<strong>{ marked(&choice.text) }</strong></li></ul>
                    <p class="caption-because">{ marked(&choice.because) }</p>
                } else {
                    <p class="caption-sort">{ instruction }</p>
                }
            </>
        };
    }
    html! {
        <>
            <p class="caption-question">{ marked(&question.question) }</p>
            <ol class="caption-choices">
                { for (1_usize..).zip(question.for_audience()).map(|(number, (index, choice))| {
                    let (class, sign) = match is_right(index) {
                        None => ("", html! { <span class="unseen"></span> }),
                        Some(true) => ("right", html! { <span class="caption-sign">{ icon(Sign::Check) }<span class="unseen">{ "Right:" }</span></span> }),
                        Some(false) => ("wrong-choice", html! { <span class="caption-sign">{ icon(Sign::Cross) }<span class="unseen">{ "Not so:" }</span></span> }),
                    };
                    // Number the choices, since letters could be mistaken for node names.
                    html! { <li key={index.to_string()} {class}><span class="caption-number">{ number }</span>{ sign }<span>{ marked(&choice.text) }</span></li> }
                }) }
            </ol>
            <p class="caption-because">{ because.map(|(_, choice)| marked(&choice.because)) }</p>
        </>
    }
}

/// Describes the solution of a step's task: the author's explanation if there is one, or else a line for each script
/// entry.
fn deeds(known: &LoadedLab, step: usize) -> Vec<String> {
    let task = known.lab.steps.get(step).and_then(|step| step.task.as_ref());
    let Some(task) = task.filter(|task| !task.solution.is_empty()) else { return Vec::new() };
    if let Some(because) = &task.because {
        return vec![because.replace(['*', '`'], "")];
    }

    let document = stage::solved(known.lab.scenario_of(step), &task.solution);
    let Ok(run) = Run::whole(&document.scenario) else { return Vec::new() };
    let session = run.session();
    let describe = |entry: &lightcone_sim::scenario::Entry| {
        let action = words::action_for_audience(&entry.action, &document.scenario, &*session);
        format!("{}: {}", words::clock(entry.at), action)
    };
    task.solution.iter().map(describe).collect()
}
