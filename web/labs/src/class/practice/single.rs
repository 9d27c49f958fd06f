//! One fixed question that fills the page, for a class or a frame. It stores nothing.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::window;
use lightcone_diagram::escape_markup;
use lightcone_exercises::Exercise;
use lightcone_labs::{Practice, Topic};
use lightcone_web::base::dom;
use lightcone_web::base::icons::{Sign, icon};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::drilling::{WithCode, use_question};
use super::sheet::{QuestionSheet, run_link};
use crate::class::exercise::Sheet;
use crate::route::{PRACTICE, QUESTION};

pub fn page(practice: Practice, seed: u32) -> Html {
    let key = address(practice, seed);
    match practice.topic() {
        Some(topic) => {
            html! { <WithCode key={topic.name()} {topic}><OnProtocol {key} {topic} {practice} {seed} /></WithCode> }
        }
        None => html! { <OnSketch {key} {practice} {seed} /> },
    }
}

fn address(practice: Practice, seed: u32) -> String {
    format!("#{QUESTION}/{}/{seed}", practice.name())
}

/// Goes to the question with this seed. Adds no entry to the browser's history, because an iframe shares that history
/// with its host page.
fn open(practice: Practice, seed: u32) {
    let _ = window().location().replace(&address(practice, seed.max(1)));
}

#[derive(Properties, PartialEq)]
struct ProtocolProps {
    topic: Topic,
    practice: Practice,
    seed: u32,
}

#[component]
fn OnProtocol(&ProtocolProps { topic, practice, seed }: &ProtocolProps) -> Html {
    let answers = use_state_eq(Vec::new);
    let is_marked = use_marked(practice, seed);
    let question = use_question(topic, seed);
    let question = match question {
        Ok(question) => question,
        Err(alert) => return alert,
    };

    let setter = answers.setter();
    let onchange = Callback::from(move |answers| setter.set(answers));
    let setter = is_marked.setter();
    let oncheck = Callback::from(move |()| setter.set(true));
    let foot = html! {
        <div class="row">{ run_link("How did it come to this?", &question.run) }{ links(practice, seed) }</div>
    };

    html! {
        <main class="single-question">
            <h1>{ practice.title() }</h1>
            <QuestionSheet {question} answers={(*answers).clone()} is_marked={*is_marked} {onchange} {oncheck} {foot}>
                { onward_button(practice, seed, &is_marked) }
            </QuestionSheet>
        </main>
    }
}

#[derive(Properties, PartialEq)]
struct SketchProps {
    practice: Practice,
    seed: u32,
}

#[component]
fn OnSketch(&SketchProps { practice, seed }: &SketchProps) -> Html {
    let exercise = use_memo((), |()| Exercise::new(practice, seed.into()));
    let answers = use_state_eq(Vec::<String>::new);
    let is_marked = use_marked(practice, seed);

    let (setter, marker) = (answers.setter(), is_marked.setter());
    let onchange = Callback::from(move |answers| {
        setter.set(answers);
        marker.set(false);
    });
    let marker = is_marked.setter();
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        marker.set(true);
    };
    let has_answer = answers.iter().any(|answer| !answer.is_empty());
    let is_key = *is_marked && !has_answer;
    let answers = if is_key { exercise.answers() } else { (*answers).clone() };

    html! {
        <main class="single-question">
            <h1>{ practice.title() }</h1>
            <form {onsubmit} aria-label="Question">
                <Sheet {exercise} {answers} is_marked={*is_marked} {is_key} onchange={(!is_key).then_some(onchange)}>
                    <div class="row">
                        if has_answer && !*is_marked {
                            <button type="submit" class="button strong">{ icon(Sign::Check) }<span>{ "Check" }</span></button>
                        } else {
                            { onward_button(practice, seed, &is_marked) }
                        }
                        { links(practice, seed) }
                    </div>
                </Sheet>
            </form>
        </main>
    }
}

fn onward_button(practice: Practice, seed: u32, is_marked: &UseStateHandle<bool>) -> Html {
    if **is_marked {
        let onclick = move |_| open(practice, seed.wrapping_add(1));
        return html! { <button type="button" class="button strong" {onclick}>{ "Next question" }</button> };
    }
    let is_marked = is_marked.setter();
    html! { <button type="button" class="button" onclick={move |_| is_marked.set(true)}>{ "Show the answer" }</button> }
}

fn links(practice: Practice, seed: u32) -> Html {
    let source = escape_markup(&format!("{}{}", dom::page(), address(practice, seed)));
    let frame =
        format!(r#"<iframe src="{source}" title="{}" width="100%" height="640"></iframe>"#, practice.title());
    html! {
        if !dom::is_framed() {
            <a class="button quiet" href={format!("#{PRACTICE}/{}", practice.name())}>{ "Practise this topic" }</a>
            <details class="small"><summary>{ "Embed this question" }</summary><code translate="no">{ frame }</code></details>
        }
    }
}

/// Whether the answer is shown. A clicker changes that too.
#[hook]
fn use_marked(practice: Practice, seed: u32) -> UseStateHandle<bool> {
    let is_marked = use_state_eq(|| false);
    use_memo(*is_marked, |_| listen_to_clicker(practice, seed, is_marked.clone()));
    is_marked
}

/// One press shows the answer, and the next one opens the next question.
fn listen_to_clicker(practice: Practice, seed: u32, is_marked: UseStateHandle<bool>) -> EventListener {
    EventListener::new_with_options(
        &window(),
        "keydown",
        EventListenerOptions::enable_prevent_default(),
        move |event| {
            let plain = event
                .dyn_ref::<KeyboardEvent>()
                .filter(|it| !it.alt_key() && !it.ctrl_key() && !it.meta_key());
            // The arrows move the caret in a typed answer.
            let is_typing = event.target().is_some_and(|target| target.has_type::<HtmlInputElement>());
            let is_forward = match plain.map(KeyboardEvent::key).as_deref() {
                Some("ArrowLeft" | "ArrowRight") if is_typing => return,
                Some("ArrowRight" | "PageDown") => true,
                Some("ArrowLeft" | "PageUp") => false,
                _ => return,
            };
            event.prevent_default();
            if is_forward == *is_marked {
                open(practice, seed.wrapping_add_signed(if is_forward { 1 } else { -1 }));
            } else {
                is_marked.set(is_forward);
            }
        },
    )
}
