//! The task of a programming exercise, with its hints and its solution.

use std::rc::Rc;

use lightcone_exercises::program::Problem;
use yew::prelude::*;

use crate::base::dom;

/// Renders plain text in which code stands between backticks.
pub fn with_code(text: &str) -> Html {
    let piece = |(index, piece): (usize, &str)| {
        if index % 2 == 1 {
            html! { <code translate="no">{ piece }</code> }
        } else {
            html! { { piece } }
        }
    };
    text.split('`').enumerate().map(piece).collect()
}

#[derive(Properties, PartialEq)]
pub struct TaskProps {
    pub problem: Rc<Problem>,
}

#[component]
pub fn Task(TaskProps { problem }: &TaskProps) -> Html {
    let shown = use_state_eq(|| 0);
    let next = {
        let shown = shown.clone();
        move |_: MouseEvent| shown.set(*shown + 1)
    };
    let count = problem.hints.len();
    let offer = if *shown < count {
        format!("Hint {} of {count}", *shown + 1)
    } else {
        "Show the solution".to_owned()
    };
    let has_offer = *shown < count + usize::from(!problem.solution.is_empty());

    html! {
        <div class="program-task">
            <h2>{ &problem.title }</h2>
            <div>{ for problem.task.iter().map(|paragraph| html! { <p>{ with_code(paragraph) }</p> }) }</div>
            <ol aria-live="polite">{ for problem.hints.iter().take(*shown).map(|hint| html! { <li>{ with_code(hint) }</li> }) }</ol>
            <pre translate="no" hidden={*shown <= count}>{ (*shown > count).then_some(&problem.solution) }</pre>
            <div class="row">
                <button type="button" class="button" hidden={!has_offer} onclick={next}>{ offer }</button>
                <a href={format!("{}#{}", dom::labs(), problem.lab)} target="_blank" hidden={problem.lab.is_empty()}>{ "The lab that teaches this" }</a>
            </div>
        </div>
    }
}
