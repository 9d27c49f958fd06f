//! "Who can be elected?": one search for each Raft server, from the run's first state.

use std::rc::Rc;

use lightcone_explore::{Limits, supports};
use lightcone_protocols::exploration::{ask_election, election_question, refusers};
use lightcone_sim::order::Key;
use lightcone_sim::{NodeId, Scenario};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::panels::explore::answer::Refusal;
use crate::sandbox::panels::explore::job::{self, JobStatus};
use crate::sandbox::panels::job::use_job;
use crate::state::actions::{Actions, use_actions};
use crate::state::panels::explore::outcome::{FoundRun, Over};
use crate::state::requests::{Request, use_request};
use crate::state::words::{grouped, list};

/// The memory limit in bytes, which is divided equally among the servers' searches.
const MAX_TOTAL_SEARCH_BYTES: u64 = 600_000_000;

#[derive(Properties, PartialEq)]
pub struct ElectedProps {
    pub scenario: Rc<Scenario>,
}

#[component]
pub fn Elected(ElectedProps { scenario }: &ElectedProps) -> Html {
    let actions = use_actions();
    let searched = use_state(|| None::<Rc<Scenario>>);
    let ask = {
        let (searched, scenario) = (searched.clone(), scenario.clone());
        Callback::from(move |()| searched.set(Some(scenario.clone())))
    };
    use_request(&actions.requests, Request::FindElectable, Some(ask.clone()));

    // The answers stay valid while the parameters and nodes, which decide the initial state, are unchanged. Ignore the
    // script and the network, because showing a found run changes them.
    let current =
        (*searched).clone().filter(|old| old.params == scenario.params && old.nodes == scenario.nodes);
    let answers = current.map(|scenario| {
        if !supports(scenario.node_set()) {
            return html! { <Refusal why={"the run has too many nodes".to_owned()} /> };
        }
        let row = |number| html! { <Candidate scenario={scenario.clone()} server={NodeId::server(number)} /> };
        html! {
            <div class="explore-answer">
                { for (0..scenario.nodes).map(row) }
                <p class="small">{ "With the logs of time 0, and all servers up. A server needs a majority whose logs are not more up to date than its own (Raft paper, §5.4.1)." }</p>
            </div>
        }
    });
    html! {
        <div class="elected" aria-live="polite">
            <div class="row">{ Button::new(Sign::Help, "Who can be elected?", ask.reform(drop)).worded().hint("with the logs of time 0").html() }</div>
            { for answers }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct CandidateProps {
    scenario: Rc<Scenario>,
    server: NodeId,
}

#[component]
fn Candidate(props: &CandidateProps) -> Html {
    let actions = use_actions();
    let job = use_job();
    let status = use_state_eq(|| JobStatus::Idle);
    let (server, set_status) = (props.server, status.setter());
    use_effect_with(props.scenario.clone(), move |scenario| {
        let limits =
            Limits { bytes: MAX_TOTAL_SEARCH_BYTES / u64::from(scenario.nodes), ..Limits::default() };
        job::begin(&job, scenario.clone(), election_question(limits), set_status, move |scenario, _| {
            ask_election(scenario, server, limits)
        });
    });
    let refusal = use_memo(props.scenario.clone(), |scenario| refusal(scenario, server));
    let name = props.scenario.named_of_all(server.to_string());
    let (answer, button) = match &*status {
        JobStatus::Idle | JobStatus::Running(_) => ("Searching…".to_owned(), None),
        JobStatus::Refused(why) => (format!("Unknown: {why}."), None),
        JobStatus::Answer(outcome) => match (&outcome.story, outcome.over) {
            (Some(story), _) if story.steps.is_empty() => ("Leads already.".to_owned(), None),
            (Some(story), _) => {
                (format!("Yes, in {} steps.", story.steps.len()), show_win_button(&actions, &name, story))
            }
            (None, Over::Ended) => {
                (format!("No, in none of {} states.", grouped(outcome.under.report.distinct)), None)
            }
            (None, Over::Full | Over::Stopped) => ("Unknown: out of memory.".to_owned(), None),
        },
    };
    html! { <div class="elected-row"><b translate="no">{ name }</b><span>{ answer + refusal.as_str() }</span>{ for button }</div> }
}

fn refusal(scenario: &Scenario, candidate: NodeId) -> String {
    let refusers = refusers(scenario, candidate);
    let names = list(&refusers, scenario);
    match refusers.len() {
        0 => String::new(),
        1 => format!(" {names} refuses: its log is more up to date."),
        _ => format!(" {names} refuse: their logs are more up to date."),
    }
}

fn show_win_button(actions: &Actions, name: &str, story: &FoundRun) -> Option<Html> {
    let (actions, scenario) = (actions.clone(), story.scenario.clone().ok()?);
    let onclick = Callback::from(move |_| {
        actions.apply(scenario.clone());
        actions.go(Key::end_of(scenario.until));
    });
    Some(Button::new(Sign::Go, format!("Show how {name} wins"), onclick).text("Show").html())
}
