//! The text of a lab's slide.

use lightcone_labs::{Beat, Lab, Prediction, Step, Task, TaskKind};
use lightcone_lectures::intro;
use lightcone_sim::scenario::Scenario;
use lightcone_web::icons::{Sign, icon};
use lightcone_web::lab::stage;
use lightcone_web::lecture::channel::NOT_OPENED;
use lightcone_web::lecture::stage::over_all;
use lightcone_web::store::run::Run;
use lightcone_web::words;
use yew::prelude::*;

use crate::course::Known;
use crate::lab::controls::Controls;
use crate::lab::page::tables;
use crate::lab::prose::{marked, unlinked};
use crate::lecture::fit::use_fit;
use crate::lecture::{Command, Lecturing};

/// Properties of [`Caption`].
#[derive(Properties, PartialEq)]
pub struct Props {
    /// The lab.
    pub known: Known,
    /// The step, from 0.
    pub step: usize,
    /// The step at which the lecture enters the lab.
    #[prop_or_default]
    pub first_step: usize,
    /// What is shown of it.
    pub beat: Beat,
    /// Whether the reader has edited this step's run, which the lecture does not show.
    pub is_edited: bool,
    /// The step's sliders and switches.
    pub controls: Controls,
    /// The lecture.
    pub lecturing: Lecturing,
    /// Shows a run of a table.
    pub onrun: Callback<Scenario>,
    /// Whether the last part offers the next lab of the course.
    #[prop_or_default]
    pub leads_on: bool,
}

/// A slide's text and buttons, the dark screen and the red dot.
#[component]
pub fn Caption(props: &Props) -> Html {
    let Props { known, step, first_step, beat, is_edited, controls, lecturing, onrun, leads_on } = props;
    let lab = &known.lab;
    // The runs that answer are computed once.
    let right = use_memo((known.clone(), *step), |(known, step)| {
        stage::answers(&known.lab, *step).unwrap_or_default()
    });
    let deeds = use_memo((known.clone(), *step), |(known, step)| deeds(known, *step));
    let text = use_fit((known.clone(), *step, *beat, *is_edited, lecturing.detour.is_some()));
    let Some(of) = lab.steps.get(*step) else { return html! { <section /> } };
    let beats = of.beats();
    let is_last = step + 1 == lab.steps.len() && beats.last() == Some(beat) && lecturing.detour.is_none();
    let onward = (*leads_on && is_last).then(|| crate::lectures::next_lab(&known.id)).flatten();
    let notice = if *is_edited { " · This is the lab's own run, without your changes." } else { "" };
    html! {
        <section class="caption-lab" aria-label="Lecture" data-beat={if lecturing.detour.is_some() { "detour" } else { name(*beat) }} data-lecture={if lecturing.lecture.black { "black" } else { "on" }}>
            <div ref={text} class="caption-told" aria-live="polite" tabindex="0">
                if let Some(happened) = &lecturing.detour {
                    <p class="caption-step"><strong class="detour-mark">{ "Detour" }</strong>{ format!(" You have changed the run of “{}”.", of.title) }</p>
                    <h1 class={classes!("detour-caption", happened.is_wrong.then_some("wrong"))}>{ happened.text.clone() }</h1>
                } else {
                    <p class="caption-step">{ format!("{} · ", lab.title) }<span class="caption-count">{ format!("{} of {}", step + 1, lab.steps.len()) }</span><span>{ notice }</span></p>
                    <h1>{ &of.title }</h1>
                    { prose(lab, (*step, *first_step), *beat) }
                    if *beat == Beat::Table {
                        <div class="tables">{ tables(known, *step, onrun) }</div>
                    } else {
                        { content_of(of, *beat, &right, &deeds) }
                    }
                    <div>{ controls.html(|control| (if control.is_after { beats.last() } else { beats.first() }) == Some(beat)) }</div>
                }
            </div>
            { keys(lecturing, "Back to the lab", onward) }
            { over_all(lecturing.lecture) }
            // The sandbox in its frame would keep the pointer to itself.
            <div class="pointing-over" hidden={!lecturing.lecture.laser} />
        </section>
    }
}

/// A beat's name, for tests and style.
fn name(beat: Beat) -> &'static str {
    match beat {
        Beat::Tell => "tell",
        Beat::Table => "table",
        Beat::Ask => "ask",
        Beat::Answer => "answer",
        Beat::Goal => "goal",
        Beat::Solution => "solution",
    }
}

/// The step's whole text. A question or a task refers to it, so it stays in sight until the answer or the solution.
fn prose(lab: &Lab, (place, first_step): (usize, usize), beat: Beat) -> Html {
    let step = &lab.steps[place];
    let opens_step = step.beats().first() == Some(&beat);
    if !opens_step && !matches!(beat, Beat::Ask | Beat::Goal) {
        return html! { <div hidden=true /> };
    }
    let intro = intro(lab, place, first_step);
    html! {
        <div class="caption-prose">
            <p class="caption-intro" hidden={place > 0 || !opens_step}>{ marked(lab.lead()) }</p>
            <div class="caption-intro" hidden={intro.is_empty()}>{ unlinked(&intro) }</div>
            { unlinked(&step.prose) }
        </div>
    }
}

fn content_of(step: &Step, beat: Beat, right: &[bool], deeds: &[String]) -> Html {
    match (beat, &step.prediction, &step.task) {
        (Beat::Ask, Some(question), _) => choices(question, None),
        (Beat::Answer, Some(question), _) => choices(question, Some(right)),
        (Beat::Goal, _, Some(task)) => goal(task),
        (Beat::Solution, _, Some(task)) => html! {
            <>
                { goal(task) }
                <ul class="caption-deeds">{ for deeds.iter().map(|deed| html! { <li key={deed.clone()}>{ icon(Sign::Check) }<span>{ deed }</span></li> }) }</ul>
            </>
        },
        _ => html! { <p hidden=true /> },
    }
}

/// What is to be done.
fn goal(task: &Task) -> Html {
    let sort = match task.kind {
        TaskKind::Action => "Do it: ",
        TaskKind::Challenge => "Challenge: ",
    };
    html! { <p class="caption-question"><span class="caption-sort">{ sort }</span>{ marked(&task.goal) }</p> }
}

/// A question and its choices; once it is answered, which is right and why.
fn choices(question: &Prediction, right: Option<&[bool]>) -> Html {
    let is_right = |place: usize| right.and_then(|right| right.get(place).copied());
    let because = question.choices.iter().enumerate().find(|(place, _)| is_right(*place) == Some(true));
    html! {
        <>
            <p class="caption-question">{ marked(&question.question) }</p>
            <ol class="caption-choices">
                { for (1_usize..).zip(question.for_audience()).map(|(number, (place, choice))| {
                    let (class, sign) = match is_right(place) {
                        None => ("", html! { <span class="unseen"></span> }),
                        Some(true) => ("right", html! { <span class="caption-sign">{ icon(Sign::Check) }<span class="unseen">{ "Right:" }</span></span> }),
                        Some(false) => ("wrong-choice", html! { <span class="caption-sign">{ icon(Sign::Cross) }<span class="unseen">{ "Not so:" }</span></span> }),
                    };
                    // Nodes have letters, so choices have numbers.
                    html! { <li key={place.to_string()} {class}><span class="caption-number">{ number }</span>{ sign }<span>{ marked(&choice.text) }</span></li> }
                }) }
            </ol>
            <p class="caption-because">{ because.map(|(_, choice)| marked(&choice.because)) }</p>
        </>
    }
}

/// What a step's solution does, in words.
fn deeds(known: &Known, step: usize) -> Vec<String> {
    let task = known.lab.steps.get(step).and_then(|step| step.task.as_ref());
    let Some(task) = task.filter(|task| !task.solution.is_empty()) else { return Vec::new() };
    let document = stage::solved(known.lab.scenario_of(step), &task.solution);
    let Ok(run) = Run::whole(&document.scenario) else { return Vec::new() };
    let session = run.session();
    let describe = |entry: &lightcone_sim::scenario::Entry| {
        let deed = words::action(&entry.action, &document.scenario, &*session);
        format!("{}: {}", words::clock(entry.at), without_number(&deed))
    };
    task.solution.iter().map(describe).collect()
}

/// A sentence without the number of its message, which nobody in the hall wants: `B → E vote? 2 (B#45) is lost`.
fn without_number(deed: &str) -> String {
    let number = deed.split_once(" (").and_then(|(before, rest)| Some((before, rest.split_once(')')?)));
    match number {
        Some((before, (number, after))) if number.contains('#') => format!("{before}{after}"),
        _ => deed.to_owned(),
    }
}

/// For a hand without keys.
pub fn keys(lecturing: &Lecturing, way_back: &'static str, onward: Option<Html>) -> Html {
    let press = |command: Command| {
        let obey = lecturing.obey.clone();
        Callback::from(move |_: MouseEvent| obey.emit(command))
    };
    let is_detour = lecturing.detour.is_some();
    let (back, on) = if is_detour { ("Step back", "Step") } else { ("Previous part", "Next part") };
    html! {
        <div class="caption-buttons">
            <p class="small" role="status">{ lecturing.blocked.then_some(NOT_OPENED) }</p>
            <div class="row" role="group" aria-label="Lecture">
                <button type="button" class="button strong" title={format!("{way_back} (Esc)")} hidden={!is_detour} onclick={press(Command::Back)}>{ way_back }</button>
                <span hidden={onward.is_none()}>{ onward }</span>
                <button type="button" class="button quiet" aria-label={back} title={format!("{back} (←, Page Up)")} onclick={press(Command::Go(-1))}>{ icon(Sign::StepBack) }</button>
                <button type="button" class="button quiet" aria-label={on} title={format!("{on} (→, Space, Page Down)")} onclick={press(Command::Go(1))}>{ icon(Sign::Step) }</button>
                <button type="button" class="button quiet" aria-label="Notes" title="A second window with notes (n)" onclick={press(Command::Notes)}>{ icon(Sign::Screen) }</button>
                <button type="button" class="button quiet" aria-label="End the lecture" title="End the lecture (Esc)" onclick={press(Command::Present)}>{ icon(Sign::Cross) }</button>
            </div>
        </div>
    }
}
