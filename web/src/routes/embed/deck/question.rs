//! Lets a reader answer a slide's question. The answer is not stored, and the next slide has the solution.

use lightcone_labs::{Prediction, Scenes};
use lightcone_lectures::LabBeat;
use web_sys::{HtmlElement, HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::state::code;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub beat: LabBeat,
}

#[derive(Clone, PartialEq)]
enum Answer {
    Choice(usize),
    /// An answer that the author has not foreseen.
    Other,
    /// Input of the wrong form, with advice.
    Slip(String),
}

#[component]
pub fn Question(Props { beat }: &Props) -> Html {
    let answer = use_state_eq(|| None);
    let right = use_memo((), |()| beat.answers(&code::loaded()));
    let marks = use_memo((), |()| Scenes::new(&beat.lab, &code::loaded()).pointable(beat.step));
    let Some(question) = &beat.source().prediction else { return Html::default() };

    let (is_right, reason): (Option<bool>, &str) = match &*answer {
        None => (None, ""),
        Some(Answer::Slip(advice)) => (None, advice),
        Some(Answer::Other) => (Some(false), question.otherwise()),
        Some(Answer::Choice(index)) => {
            (Some(right.get(*index) == Some(&true)), &question.choices[*index].because)
        }
    };
    let (class, verdict) = match is_right {
        Some(true) => ("is-right", "Right. "),
        Some(false) => ("is-wrong", "Not so. "),
        None => ("", ""),
    };
    html! {
        <>
            { if question.instruction().is_some() { field(question, &marks, answer.setter()) } else { choices(question, &answer) } }
            <div class="deck-feedback" role="status">
                <p {class} hidden={answer.is_none()}><strong>{ verdict }</strong>{ strip_markup(reason) }</p>
            </div>
        </>
    }
}

/// Blurs the event's target, because a focused control would consume the clicker's key presses.
fn release_keys(event: &Event) {
    let _ = event.target_unchecked_into::<HtmlElement>().blur();
}

fn strip_markup(text: &str) -> String {
    text.replace(['*', '`'], "")
}

/// A second click takes an answer back.
fn choices(question: &Prediction, answer: &UseStateHandle<Option<Answer>>) -> Html {
    let buttons = (1_usize..).zip(question.for_audience()).map(|(number, (place, choice))| {
        let is_chosen = **answer == Some(Answer::Choice(place));
        let set = answer.setter();
        let onclick = move |event: MouseEvent| {
            set.set((!is_chosen).then_some(Answer::Choice(place)));
            // `detail` is 0 for a click made with the keyboard, which must keep the focus.
            if event.detail() > 0 {
                release_keys(&event);
            }
        };
        html! {
            <button type="button" class="deck-choice" aria-pressed={is_chosen.to_string()} {onclick}>{ format!("{number}. {}", strip_markup(&choice.text)) }</button>
        }
    });
    buttons.collect()
}

/// A list of the picture's marks, or a field for a number or a value.
fn field(question: &Prediction, marks: &[(String, String)], set: UseStateSetter<Option<Answer>>) -> Html {
    let onchange = {
        let question = question.clone();
        Callback::from(move |event: Event| {
            let typed = event.target_dyn_into::<HtmlInputElement>().map(|it| it.value());
            let input = typed.or_else(|| Some(event.target_dyn_into::<HtmlSelectElement>()?.value()));
            set.set(input.filter(|it| !it.trim().is_empty()).map(|input| parse_answer(&question, &input)));
        })
    };
    let onkeydown = |event: KeyboardEvent| {
        let is_list = event.target_dyn_into::<HtmlSelectElement>().is_some();
        match (event.key().as_str(), is_list) {
            ("PageDown" | "PageUp", _) | ("ArrowRight" | "ArrowLeft", true) | ("Enter", false) => {
                release_keys(&event)
            }
            _ => {}
        }
    };

    html! {
        <label class="deck-field" {onkeydown}>
            { "Your answer" }
            if question.kind().is_pointed() {
                <select {onchange}>
                    <option value="" selected=true>{ "Choose…" }</option>
                    { for marks.iter().map(|(id, words)| html! { <option value={id.clone()}>{ words }</option> }) }
                </select>
            } else {
                <input type="text" maxlength="60" autocomplete="off" placeholder="Type, then Enter" {onchange} />
                { question.unit() }
            }
        </label>
    }
}

fn parse_answer(question: &Prediction, input: &str) -> Answer {
    match (question.check_form(input), question.respelled(input)) {
        (Err(form), _) => Answer::Slip(format!("Type {form}.")),
        (Ok(()), Some(meant)) => Answer::Slip(format!("Did you mean “{meant}”?")),
        (Ok(()), None) => question.choice_of(input).map_or(Answer::Other, Answer::Choice),
    }
}
