//! The form for a system of services: its tiers and their calls. Generated from the protocol's field tables.

mod field;

use std::rc::Rc;

use lightcone_protocols::production::services::description::Params;
use lightcone_protocols::production::services::fields::{CALL, Field, Kind, TIER};
use lightcone_sim::Scenario;
use serde_json::{Value, json};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::panels::setup::row::{Form, Wrong};
use crate::state::actions::use_actions;

/// The group of fields that is never folded.
const BASICS: &str = "basics";

/// The fields that name a tier.
const REFERENCES: [&str; 3] = ["to", "via", "flags_from"];

#[derive(Clone, Properties, PartialEq)]
pub struct SystemProps {
    pub scenario: Rc<Scenario>,
    pub wrong: UseStateHandle<Vec<Wrong>>,
}

#[component]
pub fn System(props: &SystemProps) -> Html {
    let actions = use_actions();
    // The index of the first tier added in this form. Added tiers start expanded.
    let added = use_state_eq(|| None::<usize>);
    let form = Form { actions: &actions, scenario: &props.scenario, wrong: &props.wrong };
    let editor = Editor { form: &form, system: description(&props.scenario) };
    let tiers = items(&editor.system["tiers"]);
    let adding = |label: &'static str, sign: Sign, index: usize, change: fn(&mut Value)| {
        let (from, added) = (added.map_or(index, |from| from.min(index)), added.setter());
        editor.button(sign, (label, label.to_owned()), move |system| {
            added.set(Some(from));
            change(system);
        })
    };
    let first = editor.system["clients"]["to"].as_str().or(tiers.first().map(name)).unwrap_or_default();
    html! {
        <div class="system">
            <h3>{ "System" }</h3>
            <details class="tier" data-tier="clients">
                <summary><b>{ "clients" }</b>{ format!(" → {first}") }</summary>
                { editor.object("/clients", CALL) }
            </details>
            <div>{ for (0..tiers.len()).map(|index| editor.tier(index, added.is_some_and(|from| index >= from))) }</div>
            <div class="row">
                { adding("Add a tier", Sign::Plus, tiers.len(), add_tier) }
                { adding("Start afresh", Sign::Reset, 0, |system| *system = json!({ "clients": {}, "tiers": [{ "name": "server" }] })) }
            </div>
        </div>
    }
}

/// The system's `clients` and `tiers` parameters, with defaults for missing ones.
fn description(scenario: &Scenario) -> Value {
    let usual = Params::default();
    let part = |name: &str, usual: Value| scenario.params.get(name).cloned().unwrap_or(usual);
    json!({ "clients": part("clients", usual.clients), "tiers": part("tiers", usual.tiers) })
}

fn change(scenario: &mut Scenario, change: impl FnOnce(&mut Value)) {
    let mut system = description(scenario);
    change(&mut system);
    if let Value::Object(parts) = system {
        scenario.params.extend(parts);
    }
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

fn name(tier: &Value) -> &str {
    tier["name"].as_str().unwrap_or("server")
}

/// Renders the form for a system's JSON description. Each part is identified by its JSON pointer, such as
/// `/tiers/1/calls/0`.
struct Editor<'a> {
    form: &'a Form<'a>,
    system: Value,
}

impl Editor<'_> {
    fn at(&self, path: &str) -> &Value {
        self.system.pointer(path).unwrap_or(&Value::Null)
    }

    /// Renders a button that applies `edit` to the description. `text` is visible, and `label` is the accessible name.
    fn button(&self, sign: Sign, (text, label): (&str, String), edit: impl Fn(&mut Value) + 'static) -> Html {
        let (onclick, wrong) = self.form.edit(label.clone().into(), move |new, _| change(new, &edit));
        html! { <>{ Button::new(sign, label, onclick).text(text.to_owned()).class("small-button").html() }{ wrong }</> }
    }

    fn tier(&self, index: usize, open: bool) -> Html {
        let path = format!("/tiers/{index}");
        let tier = self.at(&path);
        let (name, count) = (name(tier), tier["count"].as_u64().filter(|&count| count > 1));
        let callees: Vec<&str> =
            items(&tier["calls"]).iter().filter_map(|call| call["to"].as_str()).collect();
        let count = count.map(|count| format!(" × {count}")).unwrap_or_default();
        let arrow = if callees.is_empty() { "" } else { " → " };
        html! {
            <details key={index} class="tier" data-tier={name.to_owned()} {open}>
                <summary><b translate="no">{ name }</b>{ format!("{count}{arrow}{}", callees.join(", ")) }</summary>
                { self.object(&path, TIER) }
                <div class="row" hidden={items(&self.system["tiers"]).len() < 2}>
                    { self.button(Sign::Cross, ("Remove tier", format!("Remove tier {name}")), move |system| remove_tier(system, index)) }
                    if index > 0 {
                        { self.button(Sign::Up, ("Move up", format!("Move up: {name}")), move |system| raise_tier(system, index)) }
                    }
                </div>
            </details>
        }
    }

    fn object(&self, path: &str, fields: &'static [Field]) -> Html {
        let basics = fields.iter().filter(|field| field.group == BASICS);
        let (lists, plain): (Vec<&Field>, Vec<&Field>) =
            basics.partition(|field| matches!(field.kind, Kind::List(..)));
        let groups =
            fields.chunk_by(|one, next| one.group == next.group).filter(|group| group[0].group != BASICS);
        let fold = |group: &'static [Field]| {
            let set = group.iter().filter(|field| !self.at(path)[field.name].is_null()).count();
            html! {
                <details class={classes!("policies", (set > 0).then_some("set"))} data-group={group[0].group}>
                    <summary>{ group[0].group }{ (set > 0).then(|| format!(" ({set})")) }</summary>
                    { for group.iter().map(|field| self.field(path, field)) }
                </details>
            }
        };
        html! {
            <>
                { for plain.into_iter().map(|field| self.field(path, field)) }
                <div class="policy-groups">{ for groups.map(fold) }</div>
                { for lists.into_iter().map(|field| self.field(path, field)) }
            </>
        }
    }

    /// The calls or the classes of a tier.
    fn list(&self, path: &str, field: &'static Field, (item, fields): (&str, &'static [Field])) -> Html {
        let (list, owner) = (items(&self.at(path)[field.name]), name(self.at(path)));
        let one = |index: usize| {
            let (own, path) = (format!("{path}/{}/{index}", field.name), path.to_owned());
            let title = format!("{item} {} of {owner}", index + 1);
            let remove = move |system: &mut Value| {
                edit_list(system, &path, field.name, |list| drop(list.remove(index)))
            };
            html! {
                <fieldset class="item">
                    <legend>{ &title }</legend>
                    { self.object(&own, fields) }
                    { self.button(Sign::Cross, (&format!("Remove {item}"), format!("Remove {title}")), remove) }
                </fieldset>
            }
        };
        let (fresh, path) = (self.fresh(owner, field, list), path.to_owned());
        let can_add = fresh.is_some();
        let add =
            move |system: &mut Value| edit_list(system, &path, field.name, |list| list.extend(fresh.clone()));
        html! {
            <div>
                <div>{ for (0..list.len()).map(one) }</div>
                <div class="row" hidden={!can_add} title={field.help}>
                    { self.button(Sign::Plus, (&format!("Add a {item}"), format!("Add a {item} to {owner}")), add) }
                </div>
            </div>
        }
    }

    /// Creates a new list item. A new call targets a later tier that the owner does not call yet, or else any tier that
    /// creates no cycle.
    fn fresh(&self, owner: &str, field: &Field, list: &[Value]) -> Option<Value> {
        if field.name != "calls" {
            return Some(json!({ "name": unused("class", list) }));
        }
        let names = || items(&self.system["tiers"]).iter().map(name);
        let later = || names().skip_while(|&name| name != owner).skip(1);
        let uncalled = later().find(|&name| list.iter().all(|call| call["to"] != name));
        let to = uncalled.or_else(|| later().chain(names()).find(|&name| !self.leads(name, owner)))?;
        Some(json!({ "to": to }))
    }

    /// Whether tier `to` is reachable from tier `from` by zero or more calls.
    fn leads(&self, from: &str, to: &str) -> bool {
        let (mut reached, mut next) = (vec![from], 0);
        while let Some(&caller) = reached.get(next) {
            let tier = items(&self.system["tiers"]).iter().filter(|tier| name(tier) == caller);
            for callee in tier.flat_map(|tier| items(&tier["calls"])).filter_map(|call| call["to"].as_str()) {
                if !reached.contains(&callee) {
                    reached.push(callee);
                }
            }
            next += 1;
        }
        reached.contains(&to)
    }
}

/// A name that none of a list's items has: `tier-2`.
fn unused(stem: &str, list: &[Value]) -> String {
    let mut names = (list.len() + 1..).map(|number| format!("{stem}-{number}"));
    names.find(|fresh| list.iter().all(|item| name(item) != fresh)).unwrap_or_default()
}

fn edit_list(system: &mut Value, path: &str, field: &str, edit: impl FnOnce(&mut Vec<Value>)) {
    let Some(owner) = system.pointer_mut(path).and_then(Value::as_object_mut) else { return };
    let mut list = owner.remove(field).as_ref().map(items).unwrap_or_default().to_vec();
    edit(&mut list);
    if !list.is_empty() {
        owner.insert(field.to_owned(), list.into());
    }
}

fn add_tier(system: &mut Value) {
    edit_list(system, "", "tiers", |tiers| {
        tiers.push(json!({ "name": unused("tier", tiers), "workers": 1, "work": 10_000_000 }));
    });
}

/// Removes a tier, and the calls to it.
fn remove_tier(system: &mut Value, index: usize) {
    let gone = name(&system["tiers"][index]).to_owned();
    edit_list(system, "", "tiers", |tiers| {
        tiers.remove(index);
        for tier in tiers {
            edit_list(tier, "", "calls", |calls| calls.retain(|call| call["to"] != gone));
        }
    });
    redirect(system, &gone, None);
}

/// Swaps a tier with the one before it, which moves its lanes up. The clients keep calling the same tier.
fn raise_tier(system: &mut Value, index: usize) {
    let first = Value::from(name(&system["tiers"][0]));
    if let Some(clients) = system["clients"].as_object_mut().filter(|_| index == 1) {
        clients.entry("to").or_insert(first);
    }
    edit_list(system, "", "tiers", |tiers| tiers.swap(index - 1, index));
}

/// Renames all references to tier `from`, or removes them if `to` is `None`.
fn redirect(value: &mut Value, from: &str, to: Option<&str>) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| redirect(item, from, to)),
        Value::Object(fields) => fields.retain(|key, value| {
            if REFERENCES.contains(&key.as_str()) && *value == from {
                *value = to.into();
                return to.is_some();
            }
            redirect(value, from, to);
            true
        }),
        _ => {}
    }
}
