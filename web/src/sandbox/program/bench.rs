//! The workbench: the program on one side, and its task, checks and run on the other.
//!
//! The run is the sandbox's own diagram and transport. `bench.css` places them in one grid with the parts rendered here.

use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document;
use lightcone_exercises::program::Problem;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use super::check_list::CheckList;
use super::checks::{Checker, Progress, Results, use_checker};
use super::draft::{Draft, use_draft};
use super::editor::Editor;
use super::exercise::Task;
use super::failure::FailureReport;
use super::reference::reference;
use super::splitter::Splitter;
use super::tabs::{Tab, Tabs, use_tabs};
use super::{files, stored};
use crate::base::hooks::latest::use_latest;
use crate::base::hooks::store::use_store_by;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::{dom, style};
use crate::state::actions::use_actions;

#[derive(Properties, PartialEq)]
pub struct BenchProps {
    pub is_narrow: bool,
}

#[component]
pub fn Bench(&BenchProps { is_narrow }: &BenchProps) -> Html {
    style::adopt_file("bench.css");
    let actions = use_actions();
    let doc = use_store_by(&actions.doc, |doc| (doc.number, doc.scenario.clone(), doc.playback.playing));
    let problem = use_memo(doc.number, |_| Problem::of_scenario(&doc.scenario).map(Rc::new));
    let problem = (*problem).clone();
    let is_assigned = use_memo(doc.number, |_| problem.as_deref().is_some_and(stored::is_assigned));
    let draft = use_draft(&actions, &doc, problem.as_deref());

    let checker = use_checker(&actions, &doc, problem.clone());
    let is_stale = checker.results().is_stale(&draft.text);
    let failure = checker.results().failure.clone();
    let has_failing_run = failure.as_ref().is_some_and(|failure| failure.has_run());
    let is_failure_open = failure.as_ref().is_some_and(|failure| failure.is_about(&doc.scenario));
    let tabs = use_tabs(&actions, &doc, problem.as_deref(), is_narrow, has_failing_run);

    let oncheck = run_checks_callback(&checker, &draft, &tabs);
    let onsave = files::saving(&doc, &draft, problem.clone());
    use_shortcuts(oncheck.clone(), onsave.clone());

    let task = problem.clone().map(|problem| html! { <Task key={doc.number} {problem} /> });
    let panel = match tabs.shown {
        Tab::Checks => checks(&checker, is_stale),
        Tab::Api => reference(),
        Tab::Files => files::panel(&actions, &doc, &draft, problem.as_deref()),
        Tab::Task | Tab::Program | Tab::Run => Html::default(),
    };

    let is_listed = tabs.shown == Tab::Checks && has_failing_run;
    let report = match failure {
        Some(failure) => html! { <FailureReport {failure} {is_stale} {is_listed} /> },
        None => verdict(&checker.results(), is_stale),
    };
    let has_report = tabs.shown == Tab::Checks || (tabs.shown == Tab::Run && is_failure_open);
    let save = Button::new(Sign::Save, "Save the program", onsave.reform(|_| ())).text("Save");

    html! {
        <>
            <section class={classes!("program", (tabs.shown == Tab::Program).then_some("in-front"))} aria-label="Program editor">
                <Editor draft={draft.clone()} has_exercise={problem.is_some()} follows_run={tabs.has_run || tabs.shown == Tab::Program}
                    tells_violation={!is_failure_open && tabs.shown != Tab::Task} onrun={tabs.show.reform(|()| Tab::Run)} />
                <div class="program-foot">
                    { check_button(&checker, &draft, &tabs, &oncheck).worded().html() }
                    { progress(&checker.results(), &draft) }
                    { save.hint("Ctrl+S: drop the file on the page to open it again").class("quiet").html() }
                    <a class="button" href={format!("{}#homework", dom::labs())} hidden={!*is_assigned}>{ "Hand in…" }</a>
                </div>
                <Splitter />
            </section>
            <section class={classes!("bench", (!tabs.has_run).then_some("without-run"))} data-tab={tabs.shown.name()} aria-label="Task and checks">
                { tabs.html() }
                <p class="bench-title wide-only" hidden={tabs.shown == Tab::Task}>{ problem.as_ref().map(|problem| &problem.title) }</p>
                <div class="bench-panel" role="tabpanel" aria-label="Task" tabindex="0" data-moves="" hidden={tabs.shown != Tab::Task}>{ task }</div>
                <div key={tabs.shown.name()} class="bench-panel" role="tabpanel" aria-label={tabs.shown.name()} tabindex="0" data-moves=""
                    hidden={matches!(tabs.shown, Tab::Task | Tab::Program | Tab::Run)}>{ panel }</div>
                <div class="program-report" role="status" hidden={!has_report}>{ report }</div>
            </section>
        </>
    }
}

/// Tests the text as it was just typed. A text that does not run shows its error instead.
fn run_checks_callback(checker: &Checker, draft: &Draft, tabs: &Tabs) -> Callback<()> {
    let checker = checker.clone();
    let run_now = draft.run_now.clone();
    let show = tabs.show.clone();
    Callback::from(move |()| {
        if run_now.emit(()) {
            checker.start();
            show.emit(Tab::Checks);
        }
    })
}

#[hook]
fn use_shortcuts(oncheck: Callback<()>, onsave: Callback<()>) {
    let oncheck = use_latest(oncheck);
    let onsave = use_latest(onsave);
    use_memo((), move |()| {
        let options = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(&document(), "keydown", options, move |event| {
            let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
            let is_command = (event.ctrl_key() || event.meta_key()) && !event.alt_key() && !event.shift_key();
            if !is_command || event.default_prevented() {
                return;
            }

            let command = match event.key().as_str() {
                "Enter" => oncheck.borrow().clone(),
                "s" | "S" => onsave.borrow().clone(),
                _ => return,
            };
            event.prevent_default();
            if !event.repeat() {
                command.emit(());
            }
        })
    });
}

fn check_button(checker: &Checker, draft: &Draft, tabs: &Tabs, oncheck: &Callback<()>) -> Button {
    let results = checker.results();
    let is_current = !results.is_stale(&draft.text);
    let checker = checker.clone();
    match results.progress {
        Progress::Running { .. } if is_current => {
            Button::new(Sign::Cross, "Cancel", Callback::from(move |_| checker.cancel()))
        }
        Progress::Passed(_) if is_current => {
            let onclick = tabs.show.reform(move |_| {
                checker.try_harder();
                Tab::Checks
            });
            Button::new(Sign::Dice, "Try harder", onclick)
        }
        _ => {
            let label = if results.report.is_some() { "Check" } else { "Try to break it" };
            Button::new(Sign::Check, label, oncheck.reform(|_| ()))
                .class("strong")
                .disabled(draft.error.is_some())
        }
    }
}

/// The status beside the test button: the progress of a running test, or else the shortcut and whether the program is
/// saved.
fn progress(results: &Results, draft: &Draft) -> Html {
    if let Progress::Running { share, words } = &results.progress {
        return html! {
            <p key="running" class="small">
                <progress aria-label="Progress" value={share.map(|share| share.to_string())} />
                <span title={words.clone()}>{ words }</span>
            </p>
        };
    }

    html! {
        <p key="resting" class="small">
            <span class="wide-only" translate="no">{ dom::shortcut("Ctrl+Enter") }</span>
            <span class="program-saved" hidden={!draft.is_saved}>{ "Saved in this browser" }</span>
        </p>
    }
}

fn checks(checker: &Checker, is_stale: bool) -> Html {
    let results = checker.results();
    let Some(report) = results.report.clone() else {
        let words = "“Try to break it” runs your program with random faults, and looks for an exception or a broken promise.";
        return html! { <p class="check-note" hidden={results.failure.is_some()}>{ words }</p> };
    };

    let checker = checker.clone();
    let onopen = Callback::from(move |case| checker.open_case(case));
    html! { <div class={classes!(is_stale.then_some("check-stale"))}><CheckList {report} open={results.open_case} {onopen} /></div> }
}

/// The test's status when there is no failure to report: passed, not begun, running, stopped or out of date.
fn verdict(results: &Results, is_stale: bool) -> Html {
    let words = match &results.progress {
        _ if is_stale => "The program has changed since the last check.",
        Progress::Passed(sentence) => return html! { <p class="good">{ sentence }</p> },
        Progress::NotBegun => "Not checked yet.",
        Progress::Running { .. } => "Checking…",
        Progress::Stopped | Progress::Failed => "The check was stopped before its end.",
    };
    html! { <p>{ words }</p> }
}
