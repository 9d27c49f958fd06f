//! A step's task: an action to perform, or a challenge with a goal to reach.

use lightcone_labs::{Task as Assignment, TaskKind, Term, Tool};
use lightcone_web::base::hooks::reveal::use_reveal;
use lightcone_web::base::icons::{Sign, icon};
use yew::prelude::*;

use crate::lab::lead::Lead;
use crate::lab::outcome::Outcome;
use crate::lab::tools::Tools;
use crate::lab::verdict::Verdict;
use crate::step::prose::{explained, marked};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub task: Assignment,
    /// The terms that first appear in the task's goal.
    pub terms: Vec<&'static Term>,
    pub tools: Option<Vec<&'static Tool>>,
    pub verdict: Verdict,
    pub outcome: Option<Outcome>,
    pub shown: bool,
    /// Whether the reader has ever solved this task.
    pub solved: bool,
    /// Plays the run to its goal.
    pub onplay: Callback<()>,
    pub onsolution: Callback<()>,
    pub onagain: Callback<()>,
}

#[component]
pub fn Task(props: &Props) -> Html {
    let hinted = use_state_eq(|| false);
    let task = &props.task;
    let hint = use_reveal(*hinted, |_, &is_shown| is_shown);
    let feedback = use_reveal(props.verdict.clone(), follows_edit);
    let onhint = {
        let hinted = hinted.clone();
        Callback::from(move |_: MouseEvent| hinted.set(!*hinted))
    };
    let (onsolution, onagain) =
        (props.onsolution.reform(|_: MouseEvent| ()), props.onagain.reform(|_: MouseEvent| ()));
    let has_missed = matches!(&props.verdict, Verdict::NotYet(why) if !why.is_empty());
    let success = task.success.as_deref().filter(|_| props.verdict == Verdict::Done);
    let summary = success.map(marked).or_else(|| Some(props.outcome.as_ref()?.summary.as_deref()?.into()));
    let (title, label) = match task.kind {
        TaskKind::Action => ("Try it", "Action"),
        TaskKind::Challenge => ("Task", "Task"),
    };
    html! {
        <section class="ask task" aria-label={label}>
            <h3>{ title }</h3>
            <p class="question">{ explained(&task.goal, &props.terms) }</p>
            if let Some(tools) = props.tools.clone() {
                <Tools {tools} has_directions={task.kind == TaskKind::Challenge} />
            }
            <div ref={feedback} class="feedback">
                <p class={classes!("verdict", verdict_class(&props.verdict))} role="status" data-verdict={verdict_class(&props.verdict)}>{ sign(&props.verdict) }<span>{ words(props) }</span></p>
                <p class="outcome" hidden={summary.is_none()}>{ summary.clone() }</p>
                { missing(&props.verdict) }
                <div class="row try-again" hidden={!has_missed}>
                    <button type="button" class="button" onclick={onagain.clone()}>{ icon(Sign::Reset) }<span>{ "Try again" }</span></button>
                    { props.outcome.as_ref().map(toggle) }
                </div>
            </div>
            <div class="row">
                if task.hint.is_some() {
                    <button type="button" class="button" aria-expanded={if *hinted { "true" } else { "false" }} onclick={onhint}>{ "Hint" }</button>
                }
                if props.verdict == Verdict::Done {
                    <button type="button" class="button" onclick={props.onplay.reform(|_: MouseEvent| ())}>{ icon(Sign::Play) }<span>{ "Play it again" }</span></button>
                }
                <button type="button" class="button" onclick={onsolution} disabled={task.solution.is_empty()}>{ "Show a solution" }</button>
                <button type="button" class="button" hidden={has_missed} onclick={onagain}>{ icon(Sign::Reset) }<span>{ "Start again" }</span></button>
            </div>
            <div ref={hint} class="hint-text" role="status">{ task.hint.as_ref().filter(|_| *hinted).map(|hint| html! { <p>{ marked(hint) }</p> }) }</div>
        </section>
    }
}

/// Stands in for the task while the picture shows the answer to the step's question.
pub fn invitation(task: &Assignment, lead: &Lead) -> Html {
    let label = match task.kind {
        TaskKind::Action => "Try it yourself",
        TaskKind::Challenge => "Go on to the task",
    };
    let lead = lead.clone();
    html! { <button type="button" class="button begin-task" onclick={move |_| lead.begin_task()}>{ label }</button> }
}

fn toggle(outcome: &Outcome) -> Html {
    let (sign, words) =
        if outcome.is_shown { (Sign::Pen, "Keep editing") } else { (Sign::Play, "Show the outcome") };
    html! {
        <button type="button" class="button" onclick={outcome.ontoggle.reform(|_: MouseEvent| ())}>{ icon(sign) }<span>{ words }</span></button>
    }
}

/// Whether a verdict has changed through the reader's edit, and not because the sandbox has loaded a run.
fn follows_edit(before: &Verdict, now: &Verdict) -> bool {
    before != now && matches!((before, now), (Verdict::NotYet(_), Verdict::NotYet(_) | Verdict::Done))
}

fn missing(verdict: &Verdict) -> Html {
    let Verdict::NotYet(missing) = verdict else { return html! { <ul hidden=true /> } };
    html! {
        <ul class="missing" hidden={missing.is_empty()}>
            { for missing.iter().map(|clause| html! { <li key={clause.clone()}>{ marked(clause) }</li> }) }
        </ul>
    }
}

fn verdict_class(verdict: &Verdict) -> &'static str {
    match verdict {
        Verdict::Waiting => "waiting",
        Verdict::Elsewhere => "elsewhere",
        Verdict::Controlled => "controlled",
        Verdict::TooLong => "too-long",
        Verdict::NotYet(_) => "not-yet",
        Verdict::Done => "done",
    }
}

fn sign(verdict: &Verdict) -> Html {
    match verdict {
        Verdict::Done => icon(Sign::Check),
        Verdict::Elsewhere | Verdict::TooLong => icon(Sign::Alert),
        Verdict::Waiting | Verdict::Controlled | Verdict::NotYet(_) => {
            html! { <span class="choice-sign" aria-hidden="true">{ "○" }</span> }
        }
    }
}

fn words(props: &Props) -> &'static str {
    match (&props.verdict, props.shown) {
        (Verdict::Waiting, _) => "The run is being computed.",
        (Verdict::Elsewhere, _) => "The task is about a different run. Start again to return to it.",
        (Verdict::Controlled, _) => "A control has changed the run. Start again to return to the task.",
        (Verdict::TooLong, _) => "This run is too long to check. Start again.",
        (Verdict::NotYet(missing), _) if !missing.is_empty() => "Not yet.",
        (Verdict::NotYet(_), _) if props.solved => "Not in this run. You solved it earlier.",
        (Verdict::NotYet(_), _) => "Not yet. Change the run in the diagram.",
        (Verdict::Done, true) => "Done, with the solution shown. Start again to find a way of your own.",
        (Verdict::Done, false) => "Done!",
    }
}
