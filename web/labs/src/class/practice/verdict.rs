//! The feedback on an answer: the wrong parts, the reasons, the violation that the answer would cause, and the lines of
//! pseudocode that ran.

use std::rc::Rc;

use lightcone_exercises::question::{Damage, Figure, Part, Question};
use lightcone_exercises::sheet::data_url;
use lightcone_sim::rules::Section;
use lightcone_web::base::hooks::measure::use_size;
use lightcone_web::base::hooks::reveal::reveal;
use lightcone_web::base::style;
use lightcone_web::sandbox::rule;
use lightcone_web::state::code;
use web_sys::Element;
use yew::prelude::*;

use super::figure::Picture;
use super::sheet::run_link;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub question: Rc<Question>,
    pub answers: Vec<String>,
    /// The buttons for continuing after this question.
    pub children: Html,
}

#[component]
pub fn Verdict(Props { question, answers, children }: &Props) -> Html {
    style::adopt_file(rule::CSS);
    let node = use_node_ref();
    let width = use_size(&node).map(|size| size.0 as u32);

    // After *Check*, the verdict has the focus. Its picture comes later, and may lie below the window.
    let onload = Callback::from({
        let node = node.clone();
        move |_: Event| {
            if let Some(feedback) =
                node.cast::<Element>().filter(|it| it.matches(":focus-within") == Ok(true))
            {
                reveal(&feedback);
            }
        }
    });

    let damage = use_memo((question.clone(), answers.clone()), |_| question.damage(answers, &code::loaded()));
    let damage = (*damage).as_ref();
    let picture =
        use_memo((question.clone(), damage.is_some(), width), |_| picture(damage?, width?, onload.clone()));

    let wrong = question.wrong_parts(answers);
    let key = |part: &&Part| {
        let colon = if part.label.ends_with('?') { " " } else { ": " };
        html! { <>{ " " }{ &part.label }{ colon }<b>{ part.solution() }</b>{ "." }</> }
    };
    let (mark, words) = match question.parts.len() - wrong.len() {
        _ if wrong.is_empty() => ("done", "Right.".to_owned()),
        _ if answers.iter().all(String::is_empty) => ("key", "Solution.".to_owned()),
        0 => ("not-yet", "Wrong. Here is the solution.".to_owned()),
        right => ("not-yet", format!("{right} of {} parts right. Here is the rest.", question.parts.len())),
    };

    let evidence = question.evidence(answers);
    let caption =
        evidence.and_then(Figure::caption).filter(|caption| !question.reasons.iter().any(|it| it == caption));
    let reasons = caption.into_iter().chain(question.reasons.iter().map(String::as_str));
    let figure =
        evidence.filter(|_| !question.rows.is_empty() && damage.is_none() && !wrong.is_empty()).cloned();

    html! {
        <div ref={node} class="asked-feedback">
            <div class="asked-verdict" tabindex="-1" data-mark={mark}>
                <p><strong>{ words }</strong>{ for wrong.iter().map(key) }</p>
                if question.is_judgement {
                    <ul>{ for reasons.map(|reason| html! { <li>{ reason }</li> }) }</ul>
                } else {
                    <p>{ question.reasons.join(" ") }</p>
                }
                <p><b>{ "The rule: " }</b>{ question.rule }</p>
                if let Some(Damage { rule, text, .. }) = damage {
                    <p><b>{ "Where your answer leads: " }</b>{ format!("The run below drops the rule “{rule}”, as you did. A ring marks your step. ") }<strong>{ text }</strong></p>
                }
                <div class="row">{ children.clone() }</div>
            </div>
            { (*picture).clone() }
            if let Some(figure) = figure {
                <Picture {figure} {onload} />
            }
            if !question.lines.is_empty() {
                <details open={mark == "not-yet"}>
                    <summary>{ "The lines of pseudocode that ran" }</summary>
                    <div class="rule-card">{ for question.lines.iter().map(pseudocode) }</div>
                </details>
            }
        </div>
    }
}

fn picture(damage: &Damage, width: u32, onload: Callback<Event>) -> Option<Html> {
    Some(html! {
        <div class="asked-damage">
            <img src={data_url(&damage.picture(width)?)} alt="The run with your answer, as a space-time diagram" {onload} />
            { run_link("Open this run in the sandbox", damage.run()) }
        </div>
    })
}

fn pseudocode(section: &Section) -> Html {
    html! {
        <div>
            <h3>{ &section.title }{ " " }<cite>{ &section.source }</cite></h3>
            <ol translate="no">{ for section.lines().map(|line| rule::line(line, Html::default())) }</ol>
        </div>
    }
}
