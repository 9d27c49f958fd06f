//! The set-up panel: nodes, seed, parameters, network and random faults. Every change recomputes the run.

mod network;
mod params;
mod picture;
mod row;
mod system;
mod transport;
mod workload;

use std::rc::Rc;

use lightcone_sim::Scenario;
use yew::prelude::*;

use crate::base::hooks::reveal::use_reveal_panel;
use crate::base::icons::Sign;
use crate::base::lazy::{self, Lazy};
use crate::base::parts::button::Button;
use crate::base::style;
use crate::sandbox::panels::setup::row::{Form, Wrong, small, whole};
use crate::sandbox::panels::setup::system::{System, SystemProps};
use crate::sandbox::top::bar::dice;
use crate::state::actions::use_actions;
use crate::state::doc::DocumentAction;
use crate::state::run::{fitted, protocol};
use crate::state::words;

lazy::chunk! {
    pub(crate) static SETUP: setup(SetupProps) = |props| html! { <Setup key={props.number} ..props.clone() /> };
}

lazy::chunk! {
    static SYSTEM: system(SystemProps) = |props| html! { <System ..props.clone() /> };
}

#[derive(Clone, Properties, PartialEq)]
pub struct SetupProps {
    pub number: u32,
    pub scenario: Rc<Scenario>,
}

#[component]
pub fn Setup(props: &SetupProps) -> Html {
    style::adopt_file("setup.css");
    let actions = use_actions();
    let wrong = use_state(Vec::<Wrong>::new);
    let node = use_reveal_panel();
    let scenario = &props.scenario;
    let entry = protocol(&scenario.protocol);
    let form = Form { actions: &actions, scenario, wrong: &wrong };
    let is_system = scenario.protocol == "services";
    let mut params = entry.map(|entry| entry.info.params.to_vec()).unwrap_or_default();
    let own = params::of_program(&form);
    params.retain(|&(name, _)| own.is_none() && (!is_system || !matches!(name, "clients" | "tiers")));
    html! {
        <div class="setup" ref={node}>
            <p class="small">{ entry.map(|entry| entry.summary).unwrap_or_default() }</p>
            <div class="row">
                { Button::new(Sign::Dice, "New seed", dice(&actions, scenario)).worded().html() }
                { Button::new(Sign::Reset, "Reset", actions.on_document_action(DocumentAction::Reset)).worded().html() }
            </div>
            { crate::state::warnings::list(scenario, "small setup-warnings") }
            if is_system {
                <Lazy part={SYSTEM.with(SystemProps { scenario: scenario.clone(), wrong: wrong.clone() })} />
            }
            { run(&form) }
            { for entry.map(|entry| workload::workload(&form, entry)) }
            <h3 hidden={params.is_empty() && own.as_ref().is_none_or(Vec::is_empty)}>{ "Parameters" }</h3>
            <>{ for own.into_iter().flatten() }</>
            { for entry.into_iter().flat_map(|entry| params::params(&form, entry, &params)) }
            { params::stretched_timers(&form) }
            <h3>{ "Network" }</h3>
            { for entry.into_iter().flat_map(|entry| transport::transport(&form, entry)) }
            { network::timing(&form) }
            { network::latency(&form) }
            { network::places(&form) }
            { picture::link_latencies(scenario) }
            { network::mishaps(&form) }
            <h3>{ "Random faults" }</h3>
            { network::faults(&form) }
        </div>
    }
}

fn run(form: &Form<'_>) -> Html {
    let scenario = form.scenario;
    let follows_from_params = fitted(Scenario { nodes: 0, ..(**scenario).clone() }).nodes > 0;
    html! {
        <>
            if !follows_from_params {
                { form.row("nodes", "how many servers", scenario.nodes.to_string(), |new, text| {
                    new.nodes = small(text)?;
                    Ok(())
                }) }
            }
            { form.row("clients", "how many clients", scenario.workload.clients.to_string(), |new, text| {
                new.workload.clients = small(text)?;
                Ok(())
            }) }
            { form.row("seed", "decides every random choice", scenario.seed.to_string(), |new, text| {
                new.seed = whole(text)?;
                Ok(())
            }) }
            { form.row("run length", "how long the run lasts", scenario.until.to_string(), |new, text| {
                new.until = words::time(text)?;
                Ok(())
            }) }
        </>
    }
}
