//! The task of a programming exercise, with its hints and its solution.

use std::rc::Rc;

use lightcone_class::program::Problem;
use yew::prelude::*;

use crate::base::dom;

/// Renders plain text in which code stands between backticks.
pub fn with_code(text: &str) -> Html {
    let piece = |(place, piece): (usize, &str)| {
        if place % 2 == 1 {
            html! { <code>{ piece }</code> }
        } else {
            html! { { piece } }
        }
    };
    text.split('`').enumerate().map(piece).collect()
}

#[derive(Properties, PartialEq)]
pub struct TaskProps {
    pub problem: Rc<Problem>,
    /// The number of checks so far. Each one folds the task.
    pub checks: u32,
}

#[component]
pub fn Task(TaskProps { problem, checks }: &TaskProps) -> Html {
    let (details, at_first) = (use_node_ref(), use_memo((), |()| *checks));
    use_effect_with(*checks, {
        let details = details.clone();
        move |checks| {
            let details = details.cast::<web_sys::Element>().filter(|_| *checks != *at_first);
            details.into_iter().for_each(|details| drop(details.remove_attribute("open")));
        }
    });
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
    html! {
        <details ref={details} open=true>
            <summary><h2>{ &problem.title }</h2><span class="small">{ " · task and hints" }</span></summary>
            <div class="program-task-text" tabindex="0" role="group" aria-label="Task">
                <div>{ for problem.task.iter().map(|paragraph| html! { <p>{ with_code(paragraph) }</p> }) }</div>
                <ol aria-live="polite">{ for problem.hints.iter().take(*shown).map(|hint| html! { <li>{ with_code(hint) }</li> }) }</ol>
                <pre hidden={*shown <= count}>{ (*shown > count).then_some(&problem.solution) }</pre>
                <div class="row">
                    <button type="button" class="button" hidden={*shown > count} onclick={next}>{ offer }</button>
                    <a href={format!("{}#{}", dom::labs(), problem.lab)} target="_blank">{ "The lab that teaches this" }</a>
                </div>
            </div>
        </details>
    }
}
