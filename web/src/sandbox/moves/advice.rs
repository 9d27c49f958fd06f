//! Below the text of the moves: its errors with the nearest lines that apply, its warnings, and the moves that apply at
//! the caret.

use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::future::TimeoutFuture;
use lightcone_moves::{BadMoves, offers};
use lightcone_sim::Scenario;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::base::task::{self, Task};
use crate::state::run::protocols;

/// The delay from a keystroke to the offers. Each offer has been played, which takes time in a long run.
const OFFERS_MS: u32 = 120;

/// The most suggestions shown for one bad line.
pub(super) const MAX_SUGGESTIONS: usize = 3;

#[derive(Properties, PartialEq)]
pub struct AdviceProps {
    pub field: NodeRef,
    pub text: String,
    pub ontext: Callback<String>,
    pub errors: Vec<BadMoves>,
    pub warnings: Vec<BadMoves>,
    pub base: Rc<Scenario>,
}

/// The moves on offer for a line, which is counted from 1.
#[derive(Default, PartialEq)]
pub(super) struct Offers {
    line: usize,
    pub moves: Vec<String>,
}

/// The offers for a line of a text. They follow the typing with a delay.
#[hook]
pub(super) fn use_offers(text: String, line: usize, base: &Rc<Scenario>) -> UseStateHandle<Offers> {
    let offered = use_state_eq(Offers::default);
    use_effect_with((text, line, base.clone()), {
        let offered = offered.setter();
        move |now| {
            let (text, line, base) = now.clone();
            let search = Task::spawn(async move {
                TimeoutFuture::new(OFFERS_MS).await;
                let above: String = text.split_inclusive('\n').take(line - 1).collect();
                let typed = text.split('\n').nth(line - 1).unwrap_or_default();
                let moves = offers(&above, typed, &protocols(), Some(&base), &task::showing(|_| ())).await;
                offered.set(Offers { line, moves });
            });
            move || drop(search)
        }
    });
    offered
}

#[component]
pub(crate) fn Advice(props: &AdviceProps) -> Html {
    let line = use_caret_line(&props.field).unwrap_or_else(|| props.text.split('\n').count());
    let offered = use_offers(props.text.clone(), line, &props.base);

    let choice = |line: usize, words: &String| {
        let onclick = replacing(props, line, words.clone());
        html! { <button type="button" class="button small-button" translate="no" {onclick}>{ words }</button> }
    };
    let error = |bad: &BadMoves| {
        let suggestions = bad.suggestions.iter().take(MAX_SUGGESTIONS);
        html! {
            <li>
                <p class="wrong">{ format!("Line {}: {}.", bad.line, bad.text) }</p>
                <div class="row" role="group" aria-label={format!("In place of line {}", bad.line)}>
                    { for suggestions.map(|words| choice(bad.line, words)) }
                </div>
            </li>
        }
    };
    let warning =
        |it: &BadMoves| html! { <li class="doubtful">{ format!("Line {}: {}.", it.line, it.text) }</li> };
    // A line that an offer completes is unfinished rather than wrong.
    let errors = props.errors.iter().filter(|bad| bad.line != offered.line || offered.moves.is_empty());

    html! {
        <div class="moves-advice" tabindex="0" role="group" aria-label="Advice">
            <div role="status"><ul>{ for errors.map(error).chain(props.warnings.iter().map(warning)) }</ul></div>
            <p id="moves-on-offer" class="small" hidden={offered.moves.is_empty()}>{ format!("At line {} you can write:", offered.line) }</p>
            <div class="row" role="group" aria-labelledby="moves-on-offer">
                { for offered.moves.iter().map(|words| choice(offered.line, words)) }
            </div>
        </div>
    }
}

/// The line of the field's caret, counted from 1. `None` until the reader has placed it.
#[hook]
pub(super) fn use_caret_line(field: &NodeRef) -> Option<usize> {
    let line = use_state_eq(|| None);
    let set = line.setter();
    use_effect_with(field.clone(), move |field| {
        let listeners = field.cast::<HtmlTextAreaElement>().map(|field| {
            ["input", "keyup", "click", "focus"].map(|event| {
                let set = set.clone();
                let own = field.clone();
                EventListener::new(&field, event, move |_| {
                    let caret = own.selection_start().ok().flatten().unwrap_or(0) as usize;
                    let ends =
                        own.value().encode_utf16().take(caret).filter(|&it| it == u16::from(b'\n')).count();
                    set.set(Some(ends + 1));
                })
            })
        });
        move || drop(listeners)
    });
    *line
}

/// A click handler that replaces a line, and puts the caret after it.
fn replacing(props: &AdviceProps, line: usize, words: String) -> Callback<MouseEvent> {
    let field = props.field.clone();
    let replace = move || {
        let field = field.cast::<HtmlTextAreaElement>()?;
        let old = field.value();
        let mut lines: Vec<&str> = old.split('\n').collect();
        *lines.get_mut(line - 1)? = &words;
        if line == lines.len() {
            lines.push("");
        }

        let text = lines.join("\n");
        let is_last = line + 1 == lines.len() && lines[line].is_empty();
        let caret = lines[..line].join("\n").encode_utf16().count() as u32 + u32::from(is_last);
        field.set_value(&text);
        let _ = field.set_selection_range(caret, caret).and_then(|()| field.focus());
        Some(text)
    };
    let ontext = props.ontext.clone();
    Callback::from(move |_| replace().into_iter().for_each(|text| ontext.emit(text)))
}
