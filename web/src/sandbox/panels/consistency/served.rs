//! The run's availability by server and kind of call, over a window that ends at the playhead.

use std::collections::BTreeSet;

use lightcone_check::availability::service::{answered, apdex, calls, harvest};
use lightcone_check::availability::{Availability, Level, Tallies, Tally};
use lightcone_sim::Ns;
use yew::prelude::*;

use crate::base::parts::pick_list::PickList;
use crate::sandbox::panels::consistency::panel::PanelProps;

/// The choices of window length in seconds. 0 means the whole run so far.
const WINDOWS: [(u64, &str); 4] =
    [(0, "all so far"), (1, "the last second"), (3, "the last 3 s"), (10, "the last 10 s")];
/// The choices of response deadline, in ms.
const DEADLINE_CHOICES_MS: [(u64, &str); 4] =
    [(50, "50 ms"), (100, "100 ms"), (500, "500 ms"), (2_000, "2 s")];

/// Shows the run's availability. Measures only while expanded and paused.
#[component]
pub fn Served(props: &PanelProps) -> Html {
    let open = use_state_eq(|| false);
    let window = use_state_eq(|| 0_u64);
    let patience = use_state_eq(|| 500_u64);
    let (from, to) = (if *window == 0 { Ns::ZERO } else { props.now.at.since(Ns::s(*window)) }, props.now.at);
    let within = Ns::ms(*patience);
    let found = use_memo((props.clone(), *open, from, within), |(props, open, from, within)| {
        (*open && !props.playing).then(|| {
            let session = props.run.session();
            let found = Availability::new(&*session, *from..to, *within);
            let calls = calls(&*session, &found.told, *from..to);
            let shares = (answered(&calls, *within), harvest(&calls, *within), apdex(&calls, *within));
            (found.tallies(), found.level(None), shares)
        })
    });
    let pick = |label: &'static str, choices: [(u64, &'static str); 4], state: &UseStateHandle<u64>| {
        let choices: Vec<(AttrValue, AttrValue)> =
            choices.iter().map(|(value, words)| (value.to_string().into(), (*words).into())).collect();
        let onpick = {
            let state = state.setter();
            Callback::from(move |value: String| state.set(value.parse().unwrap_or_default()))
        };
        html! { <PickList {label} {choices} value={state.to_string()} {onpick} /> }
    };
    let ontoggle = {
        let open = open.clone();
        Callback::from(move |event: MouseEvent| {
            event.prevent_default();
            open.set(!*open);
        })
    };
    html! {
        <details class="saw-served" open={*open}>
            <summary onclick={ontoggle}>{ "How available was it?" }</summary>
            { pick("window", WINDOWS, &window) }
            { pick("in time", DEADLINE_CHOICES_MS, &patience) }
            <div aria-live="polite">
                { match &*found {
                    Some((tallies, level, (served, whole, apdex))) if !tallies.is_empty() => html! {
                        <>
                            { table(tallies) }
                            <p>{ level.map(words) }</p>
                            <p class="small">{ figures(*served, *whole, *apdex) }</p>
                        </>
                    },
                    Some(_) => html! { <p class="small">{ "In this window no server was asked for anything." }</p> },
                    None => html! { <p class="small">{ "Pause the run to measure it." }</p> },
                } }
            </div>
        </details>
    }
}

/// Renders the counts of timely responses, by first server contacted and kind of call.
fn table(tallies: &Tallies) -> Html {
    let servers: BTreeSet<_> = tallies.keys().map(|(server, _)| *server).collect();
    let kinds: BTreeSet<_> = tallies.keys().map(|(_, kind)| kind.clone()).collect();
    let cell = |tally: Option<&Tally>| match tally {
        Some(tally) if tally.answered == tally.asked => ("holds", format!("all {}", tally.asked)),
        Some(tally) => ("violated", format!("{} of {}", tally.answered, tally.asked)),
        None => ("", "–".to_owned()),
    };
    html! {
        <table>
            <caption class="small">{ "Answered in time, by the server that was asked first" }</caption>
            <thead><tr><th scope="col">{ "server" }</th>{ for kinds.iter().map(|kind| html! { <th key={kind.to_string()} scope="col">{ kind.as_str() }</th> }) }</tr></thead>
            <tbody>
                { for servers.iter().map(|server| html! {
                    <tr key={server.to_string()}>
                        <th scope="row">{ server.to_string() }</th>
                        { for kinds.iter().map(|kind| {
                            let (class, text) = cell(tallies.get(&(*server, kind.clone())));
                            html! { <td key={kind.to_string()} {class}>{ text }</td> }
                        }) }
                    </tr>
                }) }
            </tbody>
        </table>
    }
}

fn words(level: Level) -> &'static str {
    match level {
        Level::Total => "Total availability: every server that ran answered everybody.",
        Level::Sticky => "Sticky availability: every client that stayed with one server was answered.",
        Level::Majority => {
            "Majority availability: every client that reached more than half of the servers was answered."
        }
        Level::Unavailable => "Not available: some clients got no answer, though they reached a majority.",
    }
}

fn figures(served: Option<f64>, whole: Option<f64>, apdex: Option<f64>) -> String {
    let percent = |share: f64| format!("{:.0} %", 100.0 * share);
    let served = served.map(|share| format!("Yield {}", percent(share)));
    let whole = whole.filter(|&share| share < 1.0).map(|share| format!("harvest {}", percent(share)));
    let apdex = apdex.map(|score| format!("Apdex {score:.2} for that target"));
    served.into_iter().chain(whole).chain(apdex).collect::<Vec<_>>().join(", ")
}
