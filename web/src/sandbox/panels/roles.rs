//! A chart of the number of servers in each role over time, for runs with too many lanes to read.

use std::fmt::Write as _;
use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::trace::Trace;
use lightcone_sim::{Ns, Scenario};
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use crate::state::actions::use_actions;
use crate::state::run::Run;
use crate::state::words;

/// The chart is offered only above this many servers.
const MAX_SERVERS_WITHOUT_CHART: u16 = 12;
/// The number of samples along the time axis.
const TIME_SAMPLES: usize = 160;
const DOWN: &str = "down";

pub fn is_large(scenario: &Scenario) -> bool {
    scenario.nodes > MAX_SERVERS_WITHOUT_CHART
}

#[derive(Clone, Debug, Properties, PartialEq)]
pub struct RolesProps {
    pub run: Run,
    pub scenario: Rc<Scenario>,
    pub now: Key,
}

crate::base::lazy::chunk! {
    pub static ROLES: roles(RolesProps) = |props| html! { <Roles ..props.clone() /> };
}

/// The number of servers with one role at each sample.
#[derive(Clone, Debug, PartialEq)]
struct Held {
    role: &'static str,
    /// Whether the diagram draws a server's lane thick while it has this role.
    is_thick: bool,
    counts: Vec<u32>,
}

/// Returns each role's colour class. A thick-lane role is blue, as in the diagram, and the most common initial role is
/// muted.
fn colours(all: &[Held]) -> Vec<&'static str> {
    let mut thick = ["active", "other"].into_iter();
    let mut thin = ["other", "further"].into_iter();
    let last = all.len().saturating_sub(1);
    let colours = all.iter().enumerate().map(|(index, held)| match held {
        Held { role: DOWN, .. } => "down",
        _ if index == last => "first",
        Held { is_thick: true, .. } => thick.next().unwrap_or("further"),
        Held { .. } => thin.next().unwrap_or("further"),
    });
    colours.collect()
}

/// Counts the servers in each role at each sample. The most common initial role comes last.
fn counts(trace: &Trace, until: Ns) -> Vec<Held> {
    let moment =
        |position: usize| Ns((until.0 as u128 * (position as u128 + 1) / TIME_SAMPLES as u128) as u64);
    let mut all: Vec<Held> = Vec::new();
    for (node, lane) in trace.lanes().filter(|(node, _)| !node.is_client()) {
        let time = |index: u32| trace.event(EventId { node, index }).map_or(Ns::ZERO, |event| event.at());
        let mut changes = lane.statuses.iter().peekable();
        let (mut role, mut is_thick) = (DOWN, false);
        for position in 0..TIME_SAMPLES {
            while let Some((_, status)) = changes.next_if(|(index, _)| time(*index) <= moment(position)) {
                (role, is_thick) =
                    status.map_or((DOWN, false), |status| (status.role, status.weight == Weight::Thick));
            }
            let known = all.iter().position(|held| held.role == role);
            let at = known.unwrap_or_else(|| {
                all.push(Held { role, is_thick, counts: vec![0; TIME_SAMPLES] });
                all.len() - 1
            });
            all[at].counts[position] += 1;
        }
    }
    all.sort_by_key(|held| (held.counts[0], held.role));
    all
}

#[component]
fn Roles(props: &RolesProps) -> Html {
    let actions = use_actions();
    let until = props.scenario.until;
    let all = use_memo((props.run.clone(), until), |(run, until)| counts(run.session().trace(), *until));
    let servers = u32::from(props.scenario.nodes);
    let part = |at: Ns| at.0 as f64 / until.0.max(1) as f64;
    let mut below = vec![0; TIME_SAMPLES];
    let colours = colours(&all);
    let areas = all.iter().zip(&colours).map(|(Held { role, counts, .. }, colour)| {
        let mut path = String::new();
        for (moment, count) in counts.iter().enumerate().filter(|(_, count)| **count > 0) {
            // Draw each column slightly too wide, to avoid hairline gaps.
            let _ = write!(path, "M{moment} {}v{count}h1.05v-{count}z", below[moment]);
            below[moment] += count;
        }
        html! { <path key={*role} class={classes!("role", *colour)} d={path} /> }
    });
    let areas: Html = areas.collect();
    let now = ((part(props.now.at) * TIME_SAMPLES as f64).ceil() as usize).clamp(1, TIME_SAMPLES) - 1;
    let legend = all.iter().zip(&colours).map(|(Held { role, counts, .. }, colour)| {
        html! { <li key={*role}><i class={classes!("role", *colour)}></i>{ format!("{role}: {}", counts[now]) }</li> }
    });
    let onclick = Callback::from(move |event: MouseEvent| {
        let Some(picture) = event.current_target().and_then(|target| target.dyn_into::<Element>().ok())
        else {
            return;
        };
        let room = picture.get_bounding_client_rect();
        let part = ((f64::from(event.client_x()) - room.left()) / room.width().max(1.0)).clamp(0.0, 1.0);
        actions.go(Key::end_of(Ns((until.0 as f64 * part) as u64)));
    });
    let x = format!("{:.2}", part(props.now.at) * TIME_SAMPLES as f64);
    let counts: Vec<String> = all.iter().map(|held| format!("{}: {}", held.role, held.counts[now])).collect();
    html! {
        <figure class="roles">
            <svg viewBox={format!("0 0 {TIME_SAMPLES} {servers}")} preserveAspectRatio="none" role="img" {onclick}
                aria-label={format!("Roles of {servers} servers up to {}. At the playhead: {}", words::span(until), counts.join(", "))}>
                { areas }
                <line x1={x.clone()} x2={x} y1="0" y2={servers.to_string()} vector-effect="non-scaling-stroke" />
            </svg>
            <ul class="roles-legend">{ for legend }</ul>
        </figure>
    }
}
