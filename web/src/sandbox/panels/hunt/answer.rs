//! Describes the progress and the result of a hunt.

use std::rc::Rc;

use lightcone_hunt::{Line, Tally};
use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use lightcone_sim::rules::VARIANT;
use web_sys::Element;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::panels::hunt::block::Found;
use crate::sandbox::panels::hunt::panel::{Hunted, show};
use crate::sandbox::panels::hunt::search::{Stage, first_sign};
use crate::sandbox::panels::job::{bring_into_sight, facts};
use crate::sandbox::parts::unfold::unfold;
use crate::state::actions::{Actions, use_actions};
use crate::state::run::protocol;
use crate::state::words::{self, grouped};

#[derive(Properties, PartialEq)]
pub struct AnswerProps {
    pub hunted: Option<Rc<Hunted>>,
    /// The scenario on the page.
    pub scenario: Rc<Scenario>,
}

/// A hunt's progress or result. A screen reader announces its stage and its verdict, but not each new count.
#[component]
pub fn Answer(props: &AnswerProps) -> Html {
    let (actions, verdict) = (use_actions(), use_node_ref());
    let hunted = props.hunted.as_deref();
    let (sort, head, text) = hunted.map(summary).unwrap_or_default();
    use_effect_with(sort, {
        let verdict = verdict.clone();
        move |sort| verdict.cast::<Element>().filter(|_| !sort.is_empty()).iter().for_each(bring_into_sight)
    });
    let more = hunted.map(|hunted| match &hunted.status.stage {
        Stage::Searching => progress(&hunted.status.tally, None),
        Stage::Shrinking(faults) => progress(&hunted.status.tally, Some(*faults)),
        Stage::Nothing { .. } => nothing_found_report(hunted, actions.clone()),
        Stage::Found(found) => failing_run(found, hunted, &props.scenario, &actions),
    });
    // Always render the live region, so that it exists before its first announcement.
    html! {
        <div ref={verdict} class={classes!(hunted.map(|_| "explore-answer"), sort)} data-hunt={sort}>
            <div class="hunt-verdict" role="status" aria-live="polite">
                <p class="explore-head">{ head }</p>
                { for text.iter().map(|line| html! { <p key={line.as_str()}>{ line }</p> }) }
            </div>
            <div key={sort} class="hunt-more">{ more.unwrap_or_default() }</div>
        </div>
    }
}

/// Returns the result's CSS class, heading and first sentences.
fn summary(hunted: &Hunted) -> (&'static str, String, Vec<String>) {
    let runs = count_with_noun(hunted.status.tally.runs, "run");
    let no_proof = || vec!["That is no proof: a run that was not tried may still fail.".to_owned()];
    match &hunted.status.stage {
        Stage::Searching => ("searching", "Trying hostile runs…".to_owned(), Vec::new()),
        Stage::Shrinking(_) => ("shrinking", "A run fails. Shrinking it…".to_owned(), Vec::new()),
        Stage::Nothing { is_cancelled: true } => {
            ("nothing", format!("Cancelled. Nothing found in {runs}."), no_proof())
        }
        Stage::Nothing { .. } if hunted.status.tally.is_inconclusive() => {
            ("nothing", format!("No verdict after {runs}."), Vec::new())
        }
        Stage::Nothing { is_cancelled: false } => {
            ("nothing", format!("Nothing found in {runs}."), no_proof())
        }
        Stage::Found(found) => {
            let text = [found.scenario.named(found.text.clone())].into_iter().chain(found.excuse.clone());
            let cause = found.cause.as_ref().filter(|cause| cause.key < cause.symptom).map(first_sign);
            ("broken", words::violated(&found.guarantee), text.chain(cause).collect())
        }
    }
}

fn count_with_noun(number: u64, noun: &str) -> String {
    format!("{} {noun}{}", grouped(number), if number == 1 { "" } else { "s" })
}

fn progress(tally: &Tally, faults: Option<usize>) -> Html {
    let mut numbers = vec![("runs", grouped(tally.runs)), ("events", grouped(tally.events))];
    numbers.extend(faults.map(|faults| ("faults left", faults.to_string())));
    let unjudged = |(reason, &runs): (&String, &u64)| {
        html! { <li key={reason.as_str()}>{ format!("Not judged in {}: {reason}.", count_with_noun(runs, "run")) }</li> }
    };
    html! {
        <>
            { facts(&numbers) }
            <ul class="small" hidden={tally.unjudged.is_empty()}>{ for tally.unjudged.iter().map(unjudged) }</ul>
        </>
    }
}

fn nothing_found_report(hunted: &Hunted, actions: Actions) -> Html {
    let scenario = &hunted.own.scenario;
    let usual = protocol(&scenario.protocol).and_then(|entry| (entry.default_params)().get(VARIANT).cloned());
    let has_all_rules =
        usual.is_some_and(|usual| scenario.params.get(VARIANT).is_none_or(|own| *own == usual));
    let to_setup =
        Button::new(Sign::Gear, "Choose a variant", Callback::from(move |_| unfold(&actions, "setup", None)));
    html! {
        <>
            { progress(&hunted.status.tally, None) }
            <p hidden={!has_all_rules}>{ "A variant leaves out one rule of the protocol. Try one, and see what the rule is for." }</p>
            <div class="row" hidden={!has_all_rules}>{ to_setup.worded().hint("in Set-up").html() }</div>
            <p hidden={has_all_rules || hunted.is_beyond || hunted.status.tally.is_inconclusive()}>{ "Go beyond the promises to see which assumptions the protocol needs." }</p>
        </>
    }
}

fn failing_run(found: &Found, hunted: &Hunted, present: &Rc<Scenario>, actions: &Actions) -> Html {
    let showing = |wanted: Scenario, now: Key| {
        let (actions, present) = (actions.clone(), present.clone());
        Callback::from(move |_: MouseEvent| show(&actions, &present, &wanted, now))
    };
    let to_failure = showing(found.scenario.clone(), Key::end_of(found.at));
    let stores = actions.clone();
    let to_story = to_failure.reform(move |event| {
        if stores.prefers_story() {
            stores.show_story();
        }
        event
    });
    let back = showing((*hunted.own.scenario).clone(), hunted.own.now);
    // A failure in the client history appears in neither the invariants panel nor the diagram, so also open the panel
    // “What clients saw”.
    let is_of_clients = found.is_of_clients;
    let stores = actions.clone();
    let to_clients = to_failure.reform(move |event| {
        unfold(&stores, "saw", None);
        event
    });
    let faults = count_with_noun(found.faults as u64, "fault");
    let size = match (found.is_shrunk, found.faults) {
        (true, 0) => "It needs no fault.".to_owned(),
        (true, _) => format!("Shrunk to {faults}:"),
        (false, _) => format!("You cancelled the shrinking. The smallest failing run so far has {faults}."),
    };
    let list = |only_faults: bool| {
        let lines = found.story.iter().filter(|line| line.is_fault || !only_faults);
        html! { <ol class="hunt-story">{ for lines.map(line) }</ol> }
    };
    html! {
        <>
            <div class="row">
                { Button::new(Sign::Go, "Show the failure", to_story).worded().html() }
                { Button::new(Sign::Undo, "Back to your run", back).worded().html() }
                <span hidden={!is_of_clients}>{ Button::new(Sign::Eye, "See what clients saw", to_clients).worded().html() }</span>
            </div>
            <p class="small">{ &found.system }</p>
            <p class="small">{ size }</p>
            { list(true) }
            <details class="small" open={found.faults == 0} hidden={found.story.iter().all(|line| line.is_fault)}>
                <summary>{ "With calls and leaders" }</summary>
                { list(false) }
            </details>
            { progress(&hunted.status.tally, None) }
        </>
    }
}

fn line(line: &Line) -> Html {
    html! { <li><span class="hunt-time">{ words::clock(line.at) }</span>{ " " }<span>{ &line.text }</span></li> }
}
