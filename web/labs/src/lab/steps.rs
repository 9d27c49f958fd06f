//! Lab navigation: back, next, and a dot for each step.

use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::routes::lab::place::Place;
use yew::prelude::*;

use crate::course::LoadedLab;
use crate::lab::build_up::BuildUp;
use crate::lab::unread::cue;
use crate::progress::{Ask, Done};
use crate::{standing, way};

/// On a phone, the cue to read on stands in place of the dots.
pub fn steps(
    known: &LoadedLab,
    build_up: &BuildUp,
    done: &Done,
    has_unread: bool,
    is_ask_below: bool,
) -> Html {
    let (lab, step) = (&known.lab, build_up.step);
    let last = lab.steps.len().saturating_sub(1);
    let to = |step: usize| Place::Lab { id: known.id.to_string(), step };
    let going = |place: Place| Callback::from(move |_: MouseEvent| place.go());
    let moving = |is_forward: bool, otherwise: usize| {
        let (build_up, place) = (build_up.clone(), to(otherwise));
        Callback::from(move |_: MouseEvent| {
            if !build_up.advance(is_forward) {
                place.go();
            }
        })
    };
    // Do not highlight Next while the step has unread text, or an open question or task.
    let onward = classes!("button", (!has_unread && done.open_at(step).is_none()).then_some("strong"));
    html! {
        <nav class="steps" aria-label="Steps">
            <button type="button" class="button" title="The previous step (Shift+N)" disabled={step == 0 && build_up.previous().is_none()} onclick={moving(false, step.saturating_sub(1))}>{ "Back" }</button>
            { cue(has_unread, done.open_at(step).filter(|_| is_ask_below)) }
            <ol class="dots">
                { for lab.steps.iter().enumerate().map(|(place, of)| {
                    let is_here = place == step;
                    let asks = of.task.is_some();
                    let class = classes!("dot", done.is_finished(place).then_some("seen"), asks.then_some("asks"), done.solved.contains(&place).then_some("solved"));
                    let more = if done.open_at(place).is_some() { ", still to do" } else if done.solved.contains(&place) { ", done" } else { "" };
                    html! { <li key={place.to_string()}>
                        <a {class} href={to(place).fragment()} aria-current={is_here.then_some("step")} title={of.title.clone()} aria-label={format!("Step {}: {}{more}", place + 1, of.title)}></a>
                    </li> }
                }) }
            </ol>
            if build_up.pause().is_some() {
                <button key="next" type="button" class="button strong" title="The next part of this step (N)" onclick={moving(true, step)}>{ "Continue" }</button>
            } else if step < last {
                <button key="next" type="button" class={onward} title="The next step (N)" onclick={going(to(step + 1))}>{ "Next" }{ icon(Sign::Right) }</button>
            } else if let Some(next) = way::next_for_reader(&known.id) {
                <button key="lab" type="button" class={onward} title={format!("The next lab: {} (N)", next.title)} onclick={going(Place::Lab { id: next.id.clone(), step: 0 })}>{ "Next lab" }{ icon(Sign::Right) }</button>
            } else if way::Course::Whole.has(&known.id) {
                <button key="end" type="button" class={onward} onclick={going(way::after(&known.id))}>{ "Finish" }</button>
            } else {
                <button key="end" type="button" class={onward} onclick={going(Place::Home)}>{ "All labs" }</button>
            }
        </nav>
    }
}

pub fn tick(known: &LoadedLab, done: &Done) -> Html {
    let steps = &known.lab.steps;
    if done.unfinished(steps.len()).next().is_none() {
        return standing::result(&known.id, done);
    }
    let one = |step: usize| {
        let verb = match done.open_at(step) {
            Some(Ask::Question) => "Answer the question of ",
            Some(Ask::Task) => "Do the task of ",
            None => "Read ",
        };
        let href = Place::Lab { id: known.id.to_string(), step }.fragment();
        html! { <li key={step.to_string()}>{ verb }<a {href}>{ format!("step {}", step + 1) }</a></li> }
    };
    html! {
        <section class="tick blocks" aria-label="Still to do">
            <h3>{ "To finish this lab" }</h3>
            <ul>{ for done.unfinished(steps.len()).map(one) }</ul>
            <p class="small">{ "You finish even if you answer wrongly or look at a task's solution." }</p>
        </section>
    }
}
