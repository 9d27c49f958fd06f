//! Shows an exercise: its diagram, the blanks to fill in, and which answers are right.

use std::rc::Rc;

use lightcone_diagram::{MIN_TEXT_PX, PRESENTER_TEXT_PX};
use lightcone_exercises::{Blank, Exercise, Form, sheet};
use lightcone_labs::StepBeat;
use lightcone_web::base::dom;
use lightcone_web::base::hooks::media::{NARROW, use_media};
use lightcone_web::base::icons::{Sign, icon};
use yew::prelude::*;

use super::PracticeStep;
use super::print::PrintButtons;
use crate::reader::drill::{Drill, DrillAction};
use crate::reader::mastery::{SKETCH, Streak};

/// An endless series of random exercises.
#[component]
pub(crate) fn Practising(props: &PracticeStep) -> Html {
    let drill = use_drill(props, || dom::chance() as u32);
    let practice = props.practice;
    let seed = drill.seed;
    let exercise = use_memo((practice, seed), |_| Exercise::new(practice, seed.into()));

    let dispatcher = drill.dispatcher();
    let change = Callback::from(move |action| dispatcher.dispatch(action));
    let onchange = change.reform(DrillAction::Answer);
    let another = change.reform(move |_| DrillAction::Open(seed.wrapping_add(1)));

    // An empty or malformed answer gets no verdict, and so is no attempt.
    let is_attempt = drill.answers.iter().any(|answer| !answer.is_empty())
        && exercise.blanks.iter().zip(&drill.answers).all(|(blank, answer)| blank.needs(answer).is_none());
    let is_right = exercise.first_mistake(&drill.answers).is_none();
    let check = match is_attempt {
        true => props.checking(&drill, SKETCH, Streak::of_exercise(&exercise), is_right),
        false => change.reform(|()| DrillAction::Mark(false)),
    };
    let onsubmit = check.reform(|event: SubmitEvent| event.prevent_default());

    if props.beat == Some(StepBeat::Answer) {
        return html! {
            <div><Sheet answers={exercise.answers()} exercise={exercise.clone()} is_marked=true is_key=true is_presented=true /></div>
        };
    }
    let is_check_main = props.round_button.is_none() || !drill.is_counted;
    html! {
        <form {onsubmit} aria-label="Practice question">
            <Sheet {exercise} answers={drill.answers.clone()} is_marked={drill.is_marked} is_presented={props.beat.is_some()} {onchange}>
                <div class="row">
                    <button type="submit" class={classes!("button", is_check_main.then_some("strong"))}>{ icon(Sign::Check) }<span>{ "Check" }</span></button>
                    if let Some(button) = &props.round_button {
                        { button.clone() }
                    } else {
                        <button type="button" class="button" onclick={another}>{ icon(Sign::Reset) }<span>{ "Another one" }</span></button>
                        <PrintButtons {practice} />
                        { props.streak_note(SKETCH).filter(|_| drill.is_marked && is_right) }
                    }
                </div>
            </Sheet>
        </form>
    }
}

/// Resumes the saved drill, and saves each change. A presentation neither shows nor replaces the saved answers.
#[hook]
pub(crate) fn use_drill<F: FnOnce() -> u32>(step: &PracticeStep, first_seed: F) -> UseReducerHandle<Drill> {
    let is_presented = step.beat.is_some();
    let drill = use_reducer(|| match step.saved.as_ref().filter(|_| !step.is_review) {
        Some(saved) if is_presented => Drill { seed: saved.seed, ..Drill::default() },
        Some(saved) => saved.clone(),
        None => Drill { seed: first_seed(), ..Drill::default() },
    });

    let onsave = step.onsave.clone();
    use_effect_with((*drill).clone(), move |drill| {
        if !is_presented {
            onsave.emit(drill.clone());
        }
    });
    drill
}

#[derive(Properties, PartialEq)]
pub struct SheetProps {
    pub exercise: Rc<Exercise>,
    pub answers: Vec<String>,
    pub is_marked: bool,
    /// Whether `answers` is the answer key rather than a student's work.
    #[prop_or_default]
    pub is_key: bool,
    #[prop_or_default]
    pub is_presented: bool,
    /// Receives all answers after each change. `None` makes the sheet read-only.
    #[prop_or_default]
    pub onchange: Option<Callback<Vec<String>>>,
    /// Buttons between the blanks and the verdict.
    #[prop_or_default]
    pub children: Html,
}

#[component]
pub fn Sheet(props: &SheetProps) -> Html {
    let SheetProps { exercise, answers, is_marked, .. } = props;
    let is_solved = *is_marked && exercise.first_mistake(answers).is_none();
    let is_narrow = use_media(NARROW);
    let least_px = if props.is_presented { PRESENTER_TEXT_PX } else { MIN_TEXT_PX };
    // Do not flag an answer as malformed while it is being typed.
    let typing = use_state_eq(|| None);
    let is_settled = |index: usize| props.onchange.is_some() && (*is_marked || *typing != Some(index));
    let needs =
        |index: usize| exercise.blanks[index].needs(answer_at(answers, index)).filter(|_| is_settled(index));
    let places = 0..exercise.blanks.len();
    let hint = places
        .clone()
        .find_map(|index| Some(format!("{} needs {}.", exercise.blanks[index].label, needs(index)?)));
    // Withhold the verdict while an answer is malformed, or a typo would give the solution away.
    let has_verdict = *is_marked && hint.is_none();

    // The verdict explains the first mistake, or the only blank. The picture marks what it speaks of.
    let is_wrong = |&index: &usize| exercise.blanks[index].mistake(answer_at(answers, index)).is_some();
    let explained = places.clone().find(|index| places.len() == 1 || is_wrong(index));
    let explained = explained.filter(|_| has_verdict && answers.iter().any(|answer| !answer.is_empty()));
    let (picture, style) = &*use_memo((exercise.clone(), is_solved, is_narrow, least_px, explained), |_| {
        let blank = explained.map(|index| &exercise.blanks[index]);
        let (svg, width) = exercise.marked_picture(is_solved, is_narrow, least_px, blank);
        (AttrValue::from(sheet::data_url(&svg)), format!("min-width: {}px", width.ceil()))
    });
    let field = |index| field(props, index, (has_verdict, needs(index).is_some()), &typing.setter());
    html! {
        <div class="exercise">
            <p class="question">{ &exercise.question }</p>
            <div class="exercise-picture" tabindex="0" role="group" aria-label="Picture">
                <img src={picture.clone()} ~style={style.clone()} alt={exercise.description.clone()} />
            </div>
            <div class="blanks">{ for places.map(field) }</div>
            <p class="blank-hint" aria-live="polite">{ hint }</p>
            { props.children.clone() }
            <div role="status">{ has_verdict.then(|| if props.is_key { reason(exercise) } else { verdict(exercise, answers) }) }</div>
        </div>
    }
}

fn answer_at(answers: &[String], index: usize) -> &str {
    answers.get(index).map_or("", String::as_str)
}

fn field(
    props: &SheetProps,
    index: usize,
    (is_marked, is_malformed): (bool, bool),
    typing: &UseStateSetter<Option<usize>>,
) -> Html {
    let blank = &props.exercise.blanks[index];
    let value = answer_at(&props.answers, index).to_owned();
    let is_right = (is_marked || is_malformed).then(|| blank.mistake(&value).is_none());
    let (answers, count) = (props.answers.clone(), props.exercise.blanks.len());
    let set = props.onchange.clone().unwrap_or_default().reform(move |answer: String| {
        let mut answers = answers.clone();
        answers.resize(count, String::new());
        answers[index] = answer;
        answers
    });
    let class = classes!("blank", is_right.map(|is_right| if is_right { "right" } else { "wrong" }));
    let sign = html! { <span class="blank-sign">{ is_right.map(|it| icon(if it { Sign::Check } else { Sign::Cross })) }</span> };
    let is_fixed = props.onchange.is_none();
    if blank.form == Form::YesNo {
        let choice = |word: &'static str| {
            let onclick = set.reform(move |_: MouseEvent| word.to_owned());
            html! { <button type="button" class="button" aria-pressed={(value == word).to_string()} disabled={is_fixed} {onclick}>{ word }</button> }
        };
        // With a single blank, use a neutral label: its own label, coloured as right or wrong, would look like the
        // verdict.
        let label = if count == 1 { "Answer" } else { &blank.label };
        return html! {
            <div {class} role="group" aria-label={blank.label.clone()}><b>{ label }</b>{ choice("yes") }{ choice("no") }{ sign }</div>
        };
    }
    let (size, mode) = if blank.form == Form::Vector { ("6", "text") } else { ("3", "numeric") };
    let oninput = set.reform(|event: InputEvent| dom::written(&event));
    let sets = |index: Option<usize>| {
        let typing = typing.clone();
        move |_: FocusEvent| typing.set(index)
    };
    html! {
        <label {class}>
            <b>{ &blank.label }</b>
            <input type="text" {size} inputmode={mode} maxlength="20" autocomplete="off" readonly={is_fixed} aria-invalid={(is_right == Some(false)).to_string()} {value} {oninput} onfocus={sets(Some(index))} onblur={sets(None)} />
            { sign }
        </label>
    }
}

/// Explains the right answer of an exercise that has a single blank.
fn reason(exercise: &Exercise) -> Html {
    let [_] = &exercise.blanks[..] else { return html! { <p hidden=true /> } };
    html! { <p class="verdict">{ exercise.key() }</p> }
}

/// Explains the first mistake only, because later ones often follow from it.
fn verdict(exercise: &Exercise, answers: &[String]) -> Html {
    let blanks = exercise.blanks.iter().enumerate();
    let wrong: Vec<_> = blanks
        .filter_map(|(place, blank)| Some((blank, blank.mistake(answer_at(answers, place))?)))
        .collect();
    let count = exercise.blanks.len();
    let (sort, words) = match (wrong.first(), &exercise.blanks[..]) {
        (None, [_]) => ("done", format!("Your answer is right. {}", exercise.key())),
        (None, _) => ("done", format!("All {count} are right.")),
        (Some(_), _) if answers.iter().all(String::is_empty) => {
            ("not-yet", "There is no answer yet.".to_owned())
        }
        (Some(_), [_]) => ("not-yet", format!("Your answer is wrong. {}", exercise.key())),
        (Some((blank, mistake)), _) => {
            let Blank { label, why, answer, .. } = blank;
            let right = count - wrong.len();
            (
                "not-yet",
                format!(
                    "{right} of {count} are right. {mistake} at {label}. {why} So the answer is {answer}."
                ),
            )
        }
    };
    html! { <p class={classes!("verdict", sort)} data-mark={sort}>{ words }</p> }
}
