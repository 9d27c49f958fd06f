//! A test's failure: its description, and the buttons that open the failing run.

use std::rc::Rc;

use lightcone_exercises::program::{Cause, Failed, find_cause, find_evidence};
use lightcone_formats::evidence::Evidence;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::program;
use lightcone_sim::{Ns, Scenario};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::panels::hunt::search::first_sign;
use crate::state::actions::{Actions, use_actions};
use crate::state::run::{Run, is_same_run, protocol};
use crate::state::words;

#[derive(PartialEq)]
pub struct Failure {
    /// The name of the scenario or the random run in which *Check* found the failure.
    place: Option<String>,
    sentence: String,
    run: Option<(Scenario, Rc<Evidence>)>,
    /// The first event that is known to be wrong. `None` unless it comes before the moment at which the failure shows.
    cause: Option<Cause>,
    /// The run's faults, in words.
    faults: Vec<String>,
}

impl Failure {
    pub fn new(sentence: String, run: Option<(Scenario, Ns)>, cause: Option<Cause>) -> Failure {
        let mut faults = Vec::new();
        let run = run.and_then(|(scenario, at)| {
            let run = Run::whole(&scenario).ok()?;
            let session = run.session();
            let mut entries = scenario.script.clone();
            entries.sort_by_key(|entry| entry.at);
            faults.extend(entries.iter().filter(|entry| entry.at <= at).map(|entry| {
                format!("{}: {}", words::clock(entry.at), words::action(&entry.action, &scenario, &*session))
            }));

            let evidence = find_evidence(&*session, &sentence, at, cause.as_ref());
            Some((scenario, Rc::new(evidence)))
        });
        Failure { place: None, sentence, run, cause: cause.filter(|cause| cause.key < cause.symptom), faults }
    }

    pub(crate) fn of_check(failed: &Failed) -> Failure {
        let failure = Failure::new(failed.sentence.clone(), failed.run.clone(), failed.cause.clone());
        Failure { place: Some(failed.place.clone()), ..failure }
    }

    /// The failure that a link names.
    pub fn of_link(scenario: &Scenario, evidence: &Evidence) -> Option<Failure> {
        let at = evidence.symptom.at;
        let (_, cause) = find_cause(protocol(program::NAME)?, scenario.clone(), at);
        Some(Failure::new(evidence.sentence.clone(), Some((scenario.clone(), at)), cause))
    }

    pub fn has_run(&self) -> bool {
        self.run.is_some()
    }

    /// Whether `scenario` is the failing run, with the failing program.
    pub fn is_about(&self, scenario: &Scenario) -> bool {
        self.run.as_ref().is_some_and(|(run, _)| is_same_run(run, scenario))
    }

    /// Opens the failing run as a story, at the first sign of the failure.
    pub fn open(&self, actions: &Actions) {
        self.show(actions, self.cause.as_ref().map(|cause| cause.key));
        if self.run.is_some() && actions.prefers_story() {
            actions.show_story();
        }
    }

    /// Shows the failing scenario with the current version of the program. Moves the playhead to `moment`, or else to
    /// the failure.
    fn show(&self, actions: &Actions, moment: Option<Key>) {
        let Some((mut scenario, evidence)) = self.run.clone() else { return };
        let current = program::source(&actions.doc.get().scenario).map(serde_json::Value::from);
        scenario.params.extend(current.map(|source| (program::SOURCE.to_owned(), source)));
        if *actions.doc.get().scenario != scenario {
            actions.apply(scenario);
        }
        actions.pick.set(None);
        actions.go(moment.unwrap_or(evidence.symptom));
        actions.show_evidence(evidence);
    }
}

#[derive(Properties, PartialEq)]
pub struct FailureReportProps {
    pub failure: Rc<Failure>,
    /// Whether the program has changed since the test.
    pub is_stale: bool,
    /// Whether the list of checks names the scenario already.
    pub is_listed: bool,
}

#[component]
pub(crate) fn FailureReport(
    FailureReportProps { failure, is_stale, is_listed }: &FailureReportProps,
) -> Html {
    let actions = use_actions();

    let button = |label: &'static str, moment: Option<Key>| {
        let (actions, failure) = (actions.clone(), failure.clone());
        Button::new(Sign::Go, label, Callback::from(move |_| failure.show(&actions, moment)))
            .worded()
            .class("quiet")
            .html()
    };
    let cause = failure.cause.as_ref().filter(|_| !is_stale);
    html! {
        <div>
            <p class={if *is_stale { "small" } else { "wrong" }}>
                { is_stale.then_some("Before your last change: ") }
                <span class={classes!(is_listed.then_some("unseen"))}>{ failure.place.as_ref().map(|place| format!("{place}: ")) }</span>
                { &failure.sentence }
            </p>
            <p class="program-cause" hidden={cause.is_none()}>
                { cause.map(first_sign) }
            </p>
            <div class="program-moments" hidden={failure.run.is_none()}>
                <span hidden={cause.is_none()}>{ cause.map(|cause| button("First sign", Some(cause.key))) }</span>
                <span>{ button(if cause.is_some() { "Failure" } else { "Show this run" }, None) }</span>
                <details class="small" hidden={failure.faults.is_empty()}>
                    <summary>{ "The run's calls and faults" }</summary>
                    <ul>{ for failure.faults.iter().map(|fault| html! { <li>{ fault }</li> }) }</ul>
                </details>
            </div>
        </div>
    }
}
