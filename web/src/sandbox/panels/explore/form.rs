//! The fields of the exploration form.

use lightcone_explore::Network;
use lightcone_protocols::exploration::{Capabilities, few};
use lightcone_sim::Scenario;
use lightcone_sim::exploration::explored::LINEARIZABLE;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::given::Given;
use yew::prelude::*;

use crate::base::dom;
use crate::base::parts::pick_list::PickList;
use crate::state::panels::explore::form::{ALL, Form, NUMBERS, Origin, SHOWN, Situation};
use crate::state::words;

pub fn fields(
    form: &UseStateHandle<Form>,
    askable: &Capabilities,
    seen: &Situation,
    scenario: &Scenario,
    now: Key,
) -> Html {
    let put = |change: fn(&mut Form, String)| {
        let form = form.clone();
        Callback::from(move |text: String| {
            let mut new = (*form).clone();
            change(&mut new, text);
            form.set(new);
        })
    };
    let start = if Given::of(scenario).is_some() { "the given state" } else { "the start of all nodes" };
    let mut from: Vec<(AttrValue, AttrValue)> = vec![
        ("here".into(), format!("the playhead, {}", words::clock(now.at)).into()),
        ("start".into(), start.into()),
    ];
    let few = few(scenario);
    let client = if few.workload.clients > 0 { " and a client" } else { "" };
    from.push(("few".into(), format!("the start of {} servers{client}", few.nodes).into()));
    let servers = if form.from == Origin::Few { few.nodes } else { scenario.nodes };
    let mut what: Vec<(AttrValue, AttrValue)> = vec![(ALL.into(), "is any invariant violated?".into())];
    if askable.has_object {
        what.push((
            LINEARIZABLE.into(),
            "do clients get answers that no order of their calls explains?".into(),
        ));
    }
    what.extend(askable.properties.iter().map(|&name| (name.into(), format!("is {name} violated?").into())));
    what.push((SHOWN.into(), "do servers ever show …".into()));
    let networks: Vec<(AttrValue, AttrValue)> = Network::ALL
        .into_iter()
        .map(|network| (network.name().into(), network_words(network).into()))
        .collect();
    let number = |index: usize| number(form, index);
    html! {
        <>
            <p class="small">{ format!("{}, for {servers} servers.", form.describe_scope()) }</p>
            <PickList label="from" choices={from} value={form.from.name()} onpick={put(|form, text| form.from = Origin::ALL.iter().find(|(_, name)| *name == text).map_or(Origin::Here, |(from, _)| *from))} name="explore from" />
            <PickList label="asked" choices={what} value={form.what.clone()} onpick={put(|form, text| form.what = text)} name="explore what" />
            if form.what == SHOWN {
                { field_value_inputs(form, seen, &put) }
                { number(0) }
            }
            { number(1) }
            { checkbox_row(form, "messages arrive before time-outs (synchronous network)", "synchronous", form.is_synchronous, |form, is_on| form.is_synchronous = is_on) }
            <details>
                <summary>{ "What may go wrong, and limits" }</summary>
                { for (2..NUMBERS.len()).map(number) }
                <PickList label="network" choices={networks} value={form.network.name()} onpick={put(|form, text| form.network = text.parse().unwrap_or_default())} name="explore network" />
                { checkbox_row(form, "merge states that differ only in node names (symmetry)", "symmetry", form.symmetry, |form, is_on| form.symmetry = is_on) }
                { checkbox_row(form, "try independent steps in one order only (partial-order reduction)", "por", form.por, |form, is_on| form.por = is_on) }
            </details>
        </>
    }
}

fn checkbox_row(
    form: &UseStateHandle<Form>,
    words: &'static str,
    name: &'static str,
    is_on: bool,
    change: fn(&mut Form, bool),
) -> Html {
    let form = form.clone();
    let onchange = Callback::from(move |event: Event| {
        let mut new = (*form).clone();
        change(&mut new, dom::ticked(&event));
        form.set(new);
    });
    html! { <label class="tick"><input type="checkbox" name={format!("explore {name}")} checked={is_on} {onchange} /><span>{ words }</span></label> }
}

const fn network_words(network: Network) -> &'static str {
    match network {
        Network::Multiset => "any order, each once",
        Network::Set => "any order, any number of times",
        Network::Fifo => "in order on each link",
        Network::InboxSet => "any order, duplicates merged",
        Network::Shared => "seen at once",
    }
}

fn field_value_inputs(
    form: &UseStateHandle<Form>,
    seen: &Situation,
    put: &impl Fn(fn(&mut Form, String)) -> Callback<String>,
) -> Html {
    let mut names: Vec<&String> = seen.iter().map(|(name, _)| name).collect();
    let mut once = Vec::new();
    names.retain(|name| {
        !once.contains(name) && {
            once.push(*name);
            true
        }
    });
    let choices: Vec<(AttrValue, AttrValue)> =
        names.iter().map(|name| (name.to_string().into(), name.to_string().into())).collect();
    let values = seen.iter().filter(|(name, _)| *name == form.field).map(|(_, value)| value);
    let onvalue = put(|form, text| form.value = text);
    html! {
        <>
            <PickList label="field" {choices} value={form.field.clone()} onpick={put(|form, text| form.field = text)} name="explore field" />
            <label class="value-row" title="as shown in a server's panel">
                <span>{ "shows" }</span>
                <input type="text" name="explore value" value={form.value.clone()} list="explore-values" oninput={Callback::from(move |event: InputEvent| onvalue.emit(dom::written(&event)))} />
            </label>
            <datalist id="explore-values">{ for values.map(|value| html! { <option value={value.clone()}></option> }) }</datalist>
        </>
    }
}

fn number(form: &UseStateHandle<Form>, index: usize) -> Html {
    let (name, hint, _) = NUMBERS[index];
    let wrong = form.number(index).err();
    let oninput = {
        let form = form.clone();
        Callback::from(move |event: InputEvent| {
            let mut new = (*form).clone();
            new.numbers[index] = dom::written(&event);
            form.set(new);
        })
    };
    html! {
        <div class="value-field" key={name}>
            <label class="value-row" title={hint}>
                <span>{ name }</span>
                <input type="text" inputmode="numeric" name={format!("explore {name}")} value={form.numbers[index].clone()} {oninput} aria-invalid={wrong.is_some().then_some("true")} />
            </label>
            <p class="wrong small" role="alert" hidden={wrong.is_none()}>{ wrong.unwrap_or_default() }</p>
        </div>
    }
}
