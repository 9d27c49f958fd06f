//! The menu that changes the load from the playhead on.

use lightcone_sim::scenario::WorkloadMode;
use lightcone_sim::{Action, Ns, decimal};
use yew::prelude::*;

use crate::base::dom;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::diagram::aim::RunProps;
use crate::sandbox::parts::pop::Sheet;
use crate::state::words;

#[component]
pub(crate) fn LoadMenu(props: &RunProps) -> Html {
    let RunProps { actions, doc, .. } = props;
    let times = use_state_eq(|| "3".to_owned());
    let long = use_state_eq(|| if doc.scenario.until < Ns::s(10) { "1s" } else { "10s" }.to_owned());
    let ramp = use_state_eq(String::new);
    let field = |name: &'static str, placeholder: &'static str, text: &UseStateHandle<String>| {
        let set = text.setter();
        let oninput = Callback::from(move |event: InputEvent| set.set(dom::written(&event)));
        html! {
            <label class="value-row"><span>{ name }</span><input type="text" value={(**text).clone()} {placeholder} {oninput} /></label>
        }
    };
    let action = parse_load_action(doc.now.at, &times, &long, &ramp);
    let (sentence, onclick) = match &action {
        Ok(action) => {
            let sentence = words::action(action, &doc.scenario, &*doc.run.session());
            (sentence + ".", actions.at_and_close(None, action.clone()))
        }
        Err(why) => (why.clone(), Callback::noop()),
    };
    let usual = match doc.scenario.workload.mode {
        WorkloadMode::Poisson(rate) => format!("The usual load is {rate} calls a second."),
        WorkloadMode::Open => format!("Usually, each client calls every {}.", doc.scenario.workload.every),
        WorkloadMode::Closed => "In a closed loop, only the pause between two calls changes.".to_owned(),
    };
    html! {
        <Sheet key="load" title={format!("Change the load at {}", words::clock(doc.now.at))} name="load">
            <p class="small">{ usual }</p>
            { field("times the usual load", "", &times) }
            { field("for", "ever", &long) }
            { field("ramp up over", "no time", &ramp) }
            <p class={action.is_err().then_some("wrong")} role="status">{ sentence }</p>
            { Button::new(Sign::Chart, "Change the load", onclick).worded().class("strong").disabled(action.is_err()).html() }
        </Sheet>
    }
}

fn parse_load_action(now: Ns, times: &str, long: &str, ramp: &str) -> Result<Action, String> {
    let span = |text: &str| Some(text.trim()).filter(|text| !text.is_empty()).map(words::time).transpose();
    let times = decimal::read(times.trim()).filter(|times| (0.0..=1_000.0).contains(times));
    let times = times.ok_or("Write the load as a factor from 0 to 1000, such as 3 or 0.5.")?;
    let (percent, until) = ((times * 100.0).round() as u32, span(long)?.map(|long| now + long));
    Ok(Action::Load { percent, client: None, over: span(ramp)?, until })
}
