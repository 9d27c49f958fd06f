//! The list of an exercise's parts and scenarios, with their results.

use std::rc::Rc;

use lightcone_exercises::program::{CaseReport, PartReport, Report, Verdict};
use yew::prelude::*;

use super::checks::{CaseId, first_failure};
use crate::base::hooks::reveal::use_reveal;
use crate::base::icons::{Sign, icon};
use crate::base::parts::button::Button;

#[derive(Properties, PartialEq)]
pub struct CheckListProps {
    pub report: Rc<Report>,
    /// The case whose run is shown below the list. While there is one, the exercise's parts collapse to make space for
    /// the run.
    pub open: Option<CaseId>,
    pub onopen: Callback<CaseId>,
}

#[component]
pub(crate) fn CheckList(CheckListProps { report, open, onopen }: &CheckListProps) -> Html {
    let unfolded = use_state_eq(|| None::<usize>);
    let unfolded_item = use_reveal(*unfolded, |_, unfolded| unfolded.is_some());

    let item = |(index, part): (usize, &PartReport)| {
        let open_case = open.filter(|open| open.part == index);
        let is_hunt = index + 1 == report.parts.len();
        let is_chosen = *unfolded == Some(index);
        let has_cases = !is_hunt && (open.is_none() || is_chosen);

        let named_case =
            open_case.filter(|_| !is_hunt && !has_cases).and_then(|open| part.cases.get(open.case));
        let state = State::of_part(part);
        let head = Row {
            state,
            name: named_case.map_or(part.name.clone(), |case| format!("{}: {}", part.name, case.name)),
            result: if is_hunt {
                part.cases.iter().map(result).collect()
            } else {
                describe_case_counts(part, state)
            },
            failure: open_case.or(first_failure(report, index)),
            is_open: open_case.is_some() && !has_cases,
        };

        let unfolded = unfolded.setter();
        let toggle = Callback::from(move |_| unfolded.set((!is_chosen).then_some(index)));
        let sign = if is_chosen { Sign::Up } else { Sign::Down };
        let fold = Button::new(sign, format!("Scenarios of “{}”", part.name), toggle);

        let case_item = |(number, case): (usize, &CaseReport)| {
            let id = CaseId { part: index, case: number };
            let state = State::of(&case.verdict);
            let row = Row {
                state,
                name: case.name.clone(),
                result: if state == State::Undecided { result(case) } else { String::new() },
                failure: (state == State::Failed).then_some(id),
                is_open: *open == Some(id),
            };
            html! { <li>{ row.html(onopen) }</li> }
        };
        html! {
            <li ref={if is_chosen { unfolded_item.clone() } else { NodeRef::default() }}>
                <div class="check-part">
                    { head.html(onopen) }
                    <span class="check-fold" hidden={open.is_none()}>
                        { (!is_hunt).then(|| fold.class("quiet").expanded(is_chosen).html()) }
                    </span>
                </div>
                <ul class="check-cases" hidden={!has_cases}>{ for part.cases.iter().enumerate().map(case_item) }</ul>
            </li>
        }
    };

    let withheld: usize = report.parts.iter().map(|part| part.withheld).sum();
    html! {
        <>
            <ul class="check-list">{ for report.parts.iter().enumerate().map(item) }</ul>
            <p class="small check-note" hidden={withheld == 0}>
                { format!("Grading adds {withheld} hidden {}.", if withheld == 1 { "case" } else { "cases" }) }
            </p>
        </>
    }
}

/// Ordered so that a part's state is the maximum of its cases' states.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Passed,
    Undecided,
    Unchecked,
    Failed,
}

impl State {
    fn of(verdict: &Verdict) -> State {
        match verdict {
            Verdict::Passed(_) => State::Passed,
            Verdict::Undecided(_) => State::Undecided,
            Verdict::Failed(_) => State::Failed,
            Verdict::Waiting => State::Unchecked,
        }
    }

    fn of_part(part: &PartReport) -> State {
        part.cases.iter().map(|case| State::of(&case.verdict)).max().unwrap_or(State::Unchecked)
    }

    fn word(self) -> &'static str {
        match self {
            State::Passed => "passed",
            State::Undecided => "undecided",
            State::Unchecked => "not tried",
            State::Failed => "failed",
        }
    }

    fn sign(self) -> Sign {
        match self {
            State::Passed => Sign::Check,
            State::Undecided => Sign::Help,
            State::Unchecked => Sign::Minus,
            State::Failed => Sign::Cross,
        }
    }
}

fn result(case: &CaseReport) -> String {
    match &case.verdict {
        Verdict::Undecided(reason) => reason.clone(),
        Verdict::Waiting => String::new(),
        verdict => verdict.word().to_owned(),
    }
}

fn describe_case_counts(part: &PartReport, state: State) -> String {
    let is_begun = state != State::Unchecked || part.passed() > 0;
    let passed = is_begun.then(|| format!("{} of {}", part.passed(), part.cases.len()));
    let hidden = (part.withheld > 0).then(|| format!("{} hidden", part.withheld));
    passed.into_iter().chain(hidden).collect::<Vec<_>>().join(", and ")
}

struct Row {
    state: State,
    name: String,
    result: String,
    /// The case that a click opens.
    failure: Option<CaseId>,
    is_open: bool,
}

impl Row {
    fn html(self, onopen: &Callback<CaseId>) -> Html {
        let word = self.state.word();
        let content = html! {
            <>
                <span class="check-sign" role="img" aria-label={word} title={word}>{ icon(self.state.sign()) }</span>
                <span class="check-name">{ self.name }</span>
                <span class="check-result">{ self.result }</span>
            </>
        };
        let Some(id) = self.failure else {
            return html! { <div class="check-row" data-result={word}>{ content }</div> };
        };

        html! {
            <button type="button" class="check-row" data-result={word} title="Open the failing run"
                aria-current={self.is_open.then_some("true")} onclick={onopen.reform(move |_| id)}>{ content }</button>
        }
    }
}
