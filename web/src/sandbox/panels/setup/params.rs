//! The protocol's parameters.

use std::rc::Rc;

use lightcone_sim::protocol::layer::Meaning;
use lightcone_sim::protocol::program::{USUAL, VALUES};
use lightcone_sim::protocol::stretch::{self, STRETCH};
use lightcone_sim::{Ns, ProtocolEntry, Scenario};
use serde_json::{Map, Value};
use yew::prelude::*;

use crate::base::dom;
use crate::base::parts::pick_list::PickList;
use crate::sandbox::panels::setup::row::{Form, Row, no_number};
use crate::state::run::is_program;
use crate::state::words;

pub fn params(form: &Form<'_>, entry: &ProtocolEntry, params: &[Meaning]) -> Vec<Html> {
    let durations = entry.durations();
    let one = |&(name, means): &Meaning| {
        html! { <key={name}>{ param(form, entry, name, means, durations.contains(&name)) }</> }
    };
    params.iter().map(one).collect()
}

/// Renders a field for each timer that the parameter `stretch` lengthens, to edit its factor.
pub(crate) fn stretched_timers(form: &Form<'_>) -> Html {
    let field = |(name, factor): (String, u64)| {
        let label = format!("stretch {name}");
        let scenario = form.scenario.clone();
        let put = Rc::new(move |text: &str| {
            let factor: u64 = text.trim().parse().map_err(|_| no_number(text, "a whole number"))?;
            let mut changed = (*scenario).clone();
            changed.params[STRETCH][&name] = factor.into();
            Ok(changed)
        });
        let hint = "the factor by which this timer lasts longer";
        let row =
            Row { name: label.clone().into(), label: label.clone(), hint, text: factor.to_string(), put };
        html! { <key={label}>{ row.html(form) }</> }
    };
    stretch::factors(form.scenario).unwrap_or_default().into_iter().map(field).collect()
}

/// Renders a field for each parameter that a JavaScript protocol declares by calling `param`. `None` for a compiled
/// protocol.
pub(crate) fn of_program(form: &Form<'_>) -> Option<Vec<Html>> {
    let params = is_program(form.scenario).then_some(&form.scenario.params)?;
    let field = |(name, usual): (&String, &Value)| {
        let value = params.get(VALUES).and_then(|values| values.get(name)).unwrap_or(usual);
        let (scenario, key, is_text) = (form.scenario.clone(), name.clone(), usual.is_string());
        let put = Rc::new(move |text: &str| {
            let value = if is_text {
                Ok(text.into())
            } else {
                serde_json::from_str(text).map_err(|_| no_number(text, "a number, true or false"))
            };
            let mut changed = (*scenario).clone();
            let mut values =
                changed.params.get(VALUES).and_then(Value::as_object).cloned().unwrap_or_default();
            values.insert(key.clone(), value?);
            changed.params.insert(VALUES.to_owned(), values.into());
            Ok(changed)
        });
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        let row = Row {
            name: format!("param {name}").into(),
            label: name.clone(),
            hint: "a `param` of the program",
            text,
            put,
        };
        html! { <key={name.as_str()}>{ row.html(form) }</> }
    };
    Some(
        params
            .get(USUAL)
            .and_then(|usual| usual["params"].as_object())
            .into_iter()
            .flatten()
            .map(field)
            .collect(),
    )
}

fn param(
    form: &Form<'_>,
    entry: &ProtocolEntry,
    name: &'static str,
    means: &'static str,
    is_time: bool,
) -> Html {
    let Form { actions, scenario, .. } = *form;
    let value = scenario
        .params
        .get(name)
        .cloned()
        .or_else(|| (entry.default_params)().get(name).cloned())
        .unwrap_or_default();
    let with = {
        let scenario = scenario.clone();
        move |value: Value| {
            let mut changed = (*scenario).clone();
            changed.params.insert(name.to_owned(), value);
            changed
        }
    };
    let (put, actions_too) = (with.clone(), actions.clone());
    let set = move |value: Value| actions_too.apply(with(value));
    let label = name.replace('_', " ");
    match &value {
        Value::Bool(on) => html! {
            <label class="tick" title={means}>
                <input type="checkbox" checked={*on} onchange={Callback::from(move |event: Event| set(Value::Bool(dom::ticked(&event))))} /><span>{ label }</span>
            </label>
        },
        Value::String(word) => html! {
            <div title={means}>
                <PickList {label} choices={choices(entry, scenario, name, means, word)} value={word.clone()} onpick={Callback::from(move |word| set(Value::String(word)))} />
            </div>
        },
        _ => {
            let text = match value.as_u64() {
                Some(ns) if is_time => Ns(ns).to_string(),
                _ => value.to_string(),
            };
            let read = move |text: &str| {
                if is_time {
                    return words::time(text).map(|time| Value::from(time.0));
                }
                serde_json::from_str(text).map_err(|_| no_number(text, "a number"))
            };
            let put = Rc::new(move |text: &str| read(text).map(&put));
            Row { name: name.into(), label, hint: means, text, put }.html(form)
        }
    }
}

/// Finds a parameter's allowed values by trying each word of its description, `means`, as a value.
fn choices(
    entry: &ProtocolEntry,
    scenario: &Scenario,
    name: &str,
    means: &str,
    present: &str,
) -> Vec<(AttrValue, AttrValue)> {
    let takes = |word: &str| {
        let mut params: Map<String, Value> =
            (entry.default_params)().as_object().cloned().unwrap_or_default();
        params.insert(name.to_owned(), Value::String(word.to_owned()));
        (entry.check_params)(Value::Object(params), scenario.node_set()).is_ok()
    };
    let words =
        means.split(|sign: char| !(sign.is_ascii_lowercase() || sign == '-')).filter(|word| !word.is_empty());
    let mut found: Vec<&str> = vec![];
    for word in words.chain([present]) {
        if !found.contains(&word) && (word == present || takes(word)) {
            found.push(word);
        }
    }
    found.into_iter().map(|word| (word.to_owned().into(), word.replace('-', " ").into())).collect()
}
