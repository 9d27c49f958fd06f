//! A text field of the set-up: applies its value on blur, and shows errors inline.

use std::rc::Rc;

use lightcone_sim::{Scenario, decimal};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::base::dom;
use crate::base::parts::pick_list::PickList;
use crate::state::actions::Actions;
use crate::state::run::{fitted, protocol};

/// A rejected input: (field name, entered text, error).
pub type Wrong = (AttrValue, String, String);

pub struct Form<'a> {
    pub actions: &'a Actions,
    pub scenario: &'a Rc<Scenario>,
    pub wrong: &'a UseStateHandle<Vec<Wrong>>,
}

impl Form<'_> {
    /// Renders a text field. `put` applies the entered text to a copy of the scenario.
    pub fn row(
        &self,
        name: &'static str,
        hint: &'static str,
        text: String,
        put: impl Fn(&mut Scenario, &str) -> Result<(), String> + 'static,
    ) -> Html {
        let old = self.scenario.clone();
        let put = Rc::new(move |text: &str| {
            let mut new = (*old).clone();
            put(&mut new, text).map(|()| new)
        });
        let row = Row { name: name.into(), label: name.to_owned(), hint, text, put };
        html! { <key={name}>{ row.html(self) }</> }
    }

    /// Renders a dropdown. `put` applies the choice to a copy of the scenario.
    pub fn pick(
        &self,
        label: &'static str,
        choices: &[(&'static str, &'static str)],
        value: &'static str,
        put: impl Fn(&mut Scenario, &str) + 'static,
    ) -> Html {
        let choices: Vec<(AttrValue, AttrValue)> =
            choices.iter().map(|&(value, words)| (value.into(), words.into())).collect();
        let (onpick, wrong) = self.edit(label.into(), move |new, chosen: String| put(new, &chosen));
        html! { <div key={label}><PickList {label} {choices} {value} {onpick} name={label} />{ wrong }</div> }
    }

    /// Returns a callback that applies a control's value to the scenario through `put`, and the control's rendered
    /// error.
    pub fn edit<T: 'static>(
        &self,
        name: AttrValue,
        put: impl Fn(&mut Scenario, T) + 'static,
    ) -> (Callback<T>, Html) {
        let why = self.wrong.iter().find(|refused| refused.0 == name).map(|refused| refused.2.clone());
        let (actions, old, wrong) = (self.actions.clone(), self.scenario.clone(), self.wrong.clone());
        let callback = Callback::from(move |value: T| {
            let mut new = (*old).clone();
            put(&mut new, value);
            // Drop the stale errors of other non-text controls, which are stored with empty text.
            let mut refused: Vec<Wrong> =
                wrong.iter().filter(|refused| !refused.1.is_empty()).cloned().collect();
            match runs(new) {
                Ok(new) => actions.apply(new),
                Err(why) => {
                    let why = format!("{}. Nothing has changed.", why.trim_end_matches('.'));
                    refused.push((name.clone(), String::new(), why));
                }
            }
            wrong.set(refused);
        });
        (callback, html! { <p class="wrong small" role="alert" hidden={why.is_none()}>{ why }</p> })
    }
}

/// Parses a field's text, and returns the updated scenario.
pub type Put = dyn Fn(&str) -> Result<Scenario, String>;

/// A text field that is applied on blur or Enter. Invalid input stays, with its error, until it is corrected or Escape
/// restores the current value.
pub struct Row {
    /// Identifies the field in tests and in `Form::wrong`.
    pub name: AttrValue,
    pub label: String,
    pub hint: &'static str,
    pub text: String,
    pub put: Rc<Put>,
}

impl Row {
    pub fn html(self, form: &Form<'_>) -> Html {
        let Form { actions, scenario, wrong } = *form;
        let Row { name, label, hint, text, put } = self;
        let refused = wrong.iter().find(|refused| refused.0 == name).cloned();
        let is_wrong = refused.is_some();
        let (_, value, why) = refused.unwrap_or_else(|| (name.clone(), text.clone(), String::new()));
        let others = {
            let (wrong, name) = (wrong.clone(), name.clone());
            move || wrong.iter().filter(|refused| refused.0 != name).cloned().collect::<Vec<_>>()
        };
        let onkeydown = {
            let (wrong, others, text) = (wrong.clone(), others.clone(), text.clone());
            Callback::from(move |event: KeyboardEvent| {
                let field = event.target_dyn_into::<HtmlInputElement>();
                let field = field.filter(|field| event.key() == "Escape" && field.value() != text);
                if let Some(field) = field {
                    event.prevent_default();
                    field.set_value(&text);
                    wrong.set(others());
                }
            })
        };
        let onchange = {
            let (actions, scenario, wrong, label, name) =
                (actions.clone(), scenario.clone(), wrong.clone(), label.clone(), name.clone());
            Callback::from(move |event: Event| {
                let written = dom::value(&event);
                let mut refused = others();
                match put(&written).and_then(runs) {
                    Ok(changed) if changed == *scenario => {}
                    Ok(changed) => actions.apply(changed),
                    Err(why) => {
                        let why = why.trim_end_matches('.');
                        let has = if text.is_empty() { "none" } else { &text };
                        refused.push((
                            name.clone(),
                            written,
                            format!("{label}: {why}. The run still has {has}."),
                        ));
                    }
                }
                wrong.set(refused);
            })
        };
        let id = format!("wrong-{}", name.replace(' ', "-"));
        html! {
            <div class="value-field">
                <label class="value-row" title={hint}>
                    <span>{ label }</span>
                    <input type="text" {name} {value} {onchange} {onkeydown} aria-invalid={is_wrong.then_some("true")} aria-describedby={is_wrong.then(|| id.clone())} />
                </label>
                <p class="wrong small" {id} role="alert" hidden={!is_wrong}>{ why }</p>
            </div>
        }
    }
}

/// Validates a scenario by starting it.
fn runs(scenario: Scenario) -> Result<Scenario, String> {
    let scenario = fitted(scenario);
    match protocol(&scenario.protocol).map(|entry| (entry.start)(scenario.clone())) {
        Some(Err(bad)) => Err(bad.to_string()),
        _ => Ok(scenario),
    }
}

pub fn whole(text: &str) -> Result<u64, String> {
    text.trim().parse().map_err(|_| no_number(text, "a whole number, such as 5"))
}

/// Parses a `u16`, saturating on overflow: the simulator rejects such a large value anyway.
pub fn small(text: &str) -> Result<u16, String> {
    whole(text).map(|number| u16::try_from(number).unwrap_or(u16::MAX))
}

pub(crate) fn no_number(text: &str, wanted: &str) -> String {
    format!("“{}” is not {wanted}", text.chars().take(20).collect::<String>())
}

/// Formats parts per million as a percentage.
pub fn share(ppm: u32) -> String {
    (f64::from(ppm) / 1e4).to_string()
}

/// Parses a percentage into parts per million.
pub fn ppm(text: &str) -> Result<u32, String> {
    let percent = decimal::read(text.trim().trim_end_matches('%'));
    match percent.filter(|percent| (0.0..=100.0).contains(percent)) {
        Some(percent) => Ok((percent * 1e4) as u32),
        None => Err(no_number(text, "a share from 0 to 100 %")),
    }
}
