//! Describes the result of an exploration.

use std::rc::Rc;

use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use web_sys::Element;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::panels::job::{bring_into_sight, facts};
use crate::state::actions::Actions;
use crate::state::panels::explore::outcome::{FoundRun, Outcome, Over, SearchProgress};
use crate::state::words::{self, grouped};

pub fn progress(under: &SearchProgress) -> Html {
    let report = &under.report;
    let speed = if under.ms > 0.0 { (report.distinct as f64 / under.ms * 1e3) as u64 } else { 0 };
    facts(&[
        ("states", grouped(report.distinct)),
        ("depth", report.depth.to_string()),
        ("still to explore", grouped(report.frontier)),
        ("states per second", grouped(speed)),
        ("memory", format!("{:.1} MB", report.bytes as f64 / 1e6)),
    ])
}

/// A button that starts a suggested follow-up search.
#[derive(Clone, PartialEq)]
pub struct Suggestion {
    pub words: AttrValue,
    pub onclick: Callback<MouseEvent>,
}

/// Follow-up searches to offer after an inconclusive one.
#[derive(Clone, PartialEq)]
pub struct Suggestions {
    /// For a search that did not finish.
    pub smaller: Option<Suggestion>,
    /// For a search in which nothing could happen.
    pub busier: Suggestion,
}

#[derive(Properties, PartialEq)]
pub struct AnswerProps {
    pub outcome: Rc<Outcome>,
    pub actions: Actions,
    pub number: u32,
    /// The follow-up searches to offer. `None` for a search requested by a link.
    #[prop_or_default]
    pub offers: Option<Suggestions>,
}

#[component]
pub fn Answer(props: &AnswerProps) -> Html {
    let outcome = &props.outcome;
    let whole = use_node_ref();
    use_effect_with(Rc::as_ptr(outcome), {
        let whole = whole.clone();
        move |_| whole.cast::<Element>().iter().for_each(bring_into_sight)
    });
    let (class, head) = outcome.heading();
    html! {
        <div ref={whole} class={classes!("explore-answer", class)} data-answer={class}>
            <p class="explore-head">{ head }</p>
            { match &outcome.story {
                Some(story) => found_run_report(story, outcome, &props.actions),
                None => html! { <p>{ outcome.summary() }</p> },
            } }
            { growth(outcome) }
            { for props.offers.iter().map(|offers| suggested_search_row(outcome, offers)) }
            { unreached_properties(outcome) }
            { progress(&outcome.under) }
            { reached_properties(outcome) }
            <details class="small">
                <summary>{ "What was assumed" }</summary>
                <ul>{ for outcome.assumed.iter().map(|line| html! { <li>{ line }</li> }) }</ul>
                <p>{ format!("Watched: {}.", outcome.watched.join(", ")) }</p>
            </details>
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub struct RefusalProps {
    pub why: String,
    /// An alternative search that can run.
    #[prop_or_default]
    pub suggestion: Option<Suggestion>,
}

#[component]
pub fn Refusal(props: &RefusalProps) -> Html {
    let whole = use_node_ref();
    use_effect_with(props.why.clone(), {
        let whole = whole.clone();
        move |_| whole.cast::<Element>().iter().for_each(bring_into_sight)
    });
    html! {
        <div ref={whole} class="explore-answer" data-answer="refused">
            <p class="explore-head wrong">{ format!("Cannot run this search: {}.", props.why) }</p>
            { suggestion_row(props.suggestion.as_ref()) }
        </div>
    }
}

fn suggested_search_row(outcome: &Outcome, offers: &Suggestions) -> Html {
    let suggestion = match outcome.over {
        _ if outcome.story.is_some() => None,
        Over::Ended => outcome.is_idle().then_some(&offers.busier),
        Over::Full | Over::Stopped => offers.smaller.as_ref(),
    };
    suggestion_row(suggestion)
}

fn suggestion_row(suggestion: Option<&Suggestion>) -> Html {
    let button = |suggestion: &Suggestion| {
        Button::new(Sign::Eye, suggestion.words.clone(), suggestion.onclick.clone()).worded().html()
    };
    html! { <div class="row" hidden={suggestion.is_none()}>{ suggestion.map(button).unwrap_or_default() }</div> }
}

/// Explains why a search does not end.
fn growth(outcome: &Outcome) -> Html {
    html! {
        <div class="explore-growing" hidden={outcome.growing.is_empty()}>
            <p>{ "The search does not end, because this keeps growing:" }</p>
            <ul>{ for outcome.growing.iter().map(|part| html! { <li>{ part }</li> }) }</ul>
        </div>
    }
}

fn unreached_properties(outcome: &Outcome) -> Html {
    let names: Vec<&str> = outcome.under.report.never().collect();
    let lead = if outcome.is_given {
        "From the given state, none of these schedules gets here:"
    } else {
        "This should happen sometimes, but no schedule gets there:"
    };
    html! {
        <div hidden={names.is_empty()}>
            <p>{ lead }</p>
            <ul>{ for names.iter().map(|&name| html! { <li key={name}>{ name }</li> }) }</ul>
        </div>
    }
}

fn reached_properties(outcome: &Outcome) -> Html {
    let all = outcome.under.report.sometimes.iter();
    let is_so: Vec<&str> = all.filter(|(_, is_so)| *is_so).map(|(name, _)| *name).collect();
    html! { <p class="small" hidden={is_so.is_empty()}>{ format!("Sometimes {}.", is_so.join(", ")) }</p> }
}

fn found_run_report(story: &FoundRun, outcome: &Outcome, actions: &Actions) -> Html {
    let at = outcome.at;
    let steps = match story.steps.len() {
        0 => "This is already true at the start.".to_owned(),
        1 => "One step leads there:".to_owned(),
        count if outcome.may_be_long => format!("{count} steps lead there, perhaps more than are needed:"),
        count => format!("No fewer than {count} steps lead there:"),
    };
    let show = match &story.scenario {
        Ok(scenario) => {
            let (actions, scenario) = (actions.clone(), scenario.clone());
            let show = Callback::from(move |_: MouseEvent| {
                actions.apply(scenario.clone());
                actions.go(Key::end_of(at.unwrap_or(Ns::ZERO)));
            });
            let hint = "Replaces the run on the page. Undo brings it back";
            html! { <div class="row">{ Button::new(Sign::Go, "Show this run", show).worded().hint(hint).html() }<span class="small">{ "Then play it, or step through it." }</span></div> }
        }
        Err(why) => html! { <p class="small">{ format!("It cannot be shown as a run: {why}.") }</p> },
    };
    html! {
        <>
            <p>{ &story.text }</p>
            { show }
            <p class="small">{ steps }</p>
            <ol class="explore-steps">{ for story.steps.iter().map(|step| html! { <li>{ step }</li> }) }</ol>
            <p class="small" hidden={at.is_none()}>{ format!("Counted from {} on.", words::clock(at.unwrap_or(Ns::ZERO))) }</p>
        </>
    }
}
