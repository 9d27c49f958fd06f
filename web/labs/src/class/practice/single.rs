//! One fixed question that fills the page, for a class or a frame. It stores nothing.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::window;
use lightcone_class::Topic;
use lightcone_diagram::escape_markup;
use lightcone_web::base::dom;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use super::drilling::use_question;
use super::sheet::{QuestionSheet, run_link};
use crate::route::{PRACTICE, QUESTION};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub topic: Topic,
    pub seed: u32,
}

fn address(topic: Topic, seed: u32) -> String {
    format!("#{QUESTION}/{}/{seed}", topic.name())
}

/// Goes to the question with this seed. Adds no entry to the browser's history, because an iframe shares that history
/// with its host page.
fn open(topic: Topic, seed: u32) {
    let _ = window().location().replace(&address(topic, seed.max(1)));
}

#[component]
pub fn Single(&Props { topic, seed }: &Props) -> Html {
    let answers = use_state_eq(Vec::new);
    let is_marked = use_state_eq(|| false);
    use_memo(*is_marked, |_| listen_to_clicker(topic, seed, is_marked.clone()));
    let question = use_question(topic, seed);
    let question = match question {
        Ok(question) => question,
        Err(alert) => return alert,
    };

    let setter = answers.setter();
    let onchange = Callback::from(move |answers| setter.set(answers));
    let setter = is_marked.setter();
    let oncheck = Callback::from(move |()| setter.set(true));

    let source = escape_markup(&format!("{}{}", dom::page(), address(topic, seed)));
    let frame =
        format!(r#"<iframe src="{source}" title="{}" width="100%" height="640"></iframe>"#, topic.title());
    let foot = html! {
        <div class="row">
            { run_link("How did it come to this?", &question.run) }
            if !dom::is_framed() {
                <a class="button quiet" href={format!("#{PRACTICE}/{}", topic.name())}>{ "Practise this topic" }</a>
                <details class="small"><summary>{ "Embed this question" }</summary><code translate="no">{ frame }</code></details>
            }
        </div>
    };

    html! {
        <main class="single-question">
            <h1>{ topic.title() }</h1>
            <QuestionSheet {question} answers={(*answers).clone()} is_marked={*is_marked} {onchange} oncheck={oncheck.clone()} {foot}>
                if *is_marked {
                    <button type="button" class="button strong" onclick={move |_| open(topic, seed.wrapping_add(1))}>{ "Next question" }</button>
                } else {
                    <button type="button" class="button" onclick={oncheck.reform(drop)}>{ "Show the answer" }</button>
                }
            </QuestionSheet>
        </main>
    }
}

/// One press shows the answer, and the next one opens the next question.
fn listen_to_clicker(topic: Topic, seed: u32, is_marked: UseStateHandle<bool>) -> EventListener {
    EventListener::new_with_options(
        &window(),
        "keydown",
        EventListenerOptions::enable_prevent_default(),
        move |event| {
            let plain = event
                .dyn_ref::<KeyboardEvent>()
                .filter(|it| !it.alt_key() && !it.ctrl_key() && !it.meta_key());
            let is_forward = match plain.map(KeyboardEvent::key).as_deref() {
                Some("ArrowRight" | "PageDown") => true,
                Some("ArrowLeft" | "PageUp") => false,
                _ => return,
            };
            event.prevent_default();
            if is_forward == *is_marked {
                open(topic, seed.wrapping_add_signed(if is_forward { 1 } else { -1 }));
            } else {
                is_marked.set(is_forward);
            }
        },
    )
}
