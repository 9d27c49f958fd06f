//! Renders one field of a system's description, with the control that suits the field's type.

use std::rc::Rc;

use lightcone_protocols::production::services::fields::{Field, Kind};
use lightcone_sim::scenario::Latency;
use lightcone_sim::scenario::shorthand::times_to_ns;
use lightcone_sim::{Ns, decimal};
use serde_json::{Value, json};
use yew::prelude::*;

use crate::base::dom;
use crate::base::parts::pick_list::PickList;
use crate::sandbox::panels::setup::row::{Row, no_number, whole};
use crate::sandbox::panels::setup::system::{Editor, change, items, name, redirect};
use crate::state::words;

const SHAPES: [(&str, &str); 5] = [
    ("constant", "always the same"),
    ("exponential", "exponential"),
    ("uniform", "uniform"),
    ("log-normal", "log-normal"),
    ("pareto", "Pareto: a heavy tail"),
];

type Read = dyn Fn(&str) -> Result<Value, String>;

impl Editor<'_> {
    pub(super) fn field(&self, path: &str, field: &'static Field) -> Html {
        let own = &self.at(path)[field.name];
        let mut value = if own.is_null() { default(field) } else { own.clone() };
        if matches!(field.kind, Kind::Time | Kind::Distribution) {
            times_to_ns(&mut value);
        }
        let label = field.name.replace("_percent", ", %").replace('_', " ");
        let word = value.as_str().unwrap_or_default();
        match field.kind {
            Kind::List(item, fields) => self.list(path, field, (item, fields)),
            Kind::Distribution => self.distribution(path, field, &label, &value),
            Kind::Switch => {
                let (onchange, wrong) = self.setter(path, field, |event: Event| dom::ticked(&event).into());
                html! {
                    <div><label class="tick" title={field.help}>
                        <input type="checkbox" name={id(path, field.name)} checked={value == true} {onchange} /><span>{ label }</span>
                    </label>{ wrong }</div>
                }
            }
            Kind::Choice(words) => {
                let choices = words.iter().map(|&word| (word, word)).collect();
                self.pick((path, field), label, (choices, word), Value::from)
            }
            Kind::Tier => {
                let none = if path == "/clients" && field.name == "to" { "the first tier" } else { "none" };
                let tiers = items(&self.system["tiers"]).iter().map(|tier| (name(tier), name(tier)));
                let choices = [("", none)].into_iter().chain(tiers).collect();
                self.pick((path, field), label, (choices, word), |word| {
                    (!word.is_empty()).then_some(word).into()
                })
            }
            kind => {
                let read = Rc::new(move |text: &str| read(kind, text));
                self.text((path, field), (id(path, field.name), label), format_value(kind, &value), read)
            }
        }
    }

    fn setter<T: 'static>(
        &self,
        path: &str,
        field: &'static Field,
        read: impl Fn(T) -> Value + 'static,
    ) -> (Callback<T>, Html) {
        let (name, path) = (format!("{}:choice", id(path, field.name)), path.to_owned());
        self.form
            .edit(name.into(), move |new, input| change(new, |system| set(system, &path, field, read(input))))
    }

    fn pick(
        &self,
        (path, field): (&str, &'static Field),
        label: String,
        (choices, value): (Vec<(&str, &str)>, &str),
        read: impl Fn(String) -> Value + 'static,
    ) -> Html {
        let choices: Vec<(AttrValue, AttrValue)> = choices
            .into_iter()
            .map(|(value, words)| (value.to_owned().into(), words.to_owned().into()))
            .collect();
        let (onpick, wrong) = self.setter(path, field, read);
        html! { <div title={field.help}><PickList {label} {choices} value={value.to_owned()} {onpick} name={id(path, field.name)} />{ wrong }</div> }
    }

    /// Renders a text field. Clearing it restores the default.
    fn text(
        &self,
        (path, field): (&str, &'static Field),
        (name, label): (String, String),
        text: String,
        read: Rc<Read>,
    ) -> Html {
        let (old, path) = (self.form.scenario.clone(), path.to_owned());
        let put = Rc::new(move |text: &str| {
            let value = if text.trim().is_empty() { Value::Null } else { read(text.trim())? };
            let mut new = (*old).clone();
            change(&mut new, |system| set(system, &path, field, value));
            Ok(new)
        });
        Row { name: name.into(), label, hint: field.help, text, put }.html(self.form)
    }

    /// A row for each number of a distribution, and the choice of its shape.
    fn distribution(&self, path: &str, field: &'static Field, label: &str, value: &Value) -> Html {
        let parts = value.as_object().and_then(|value| value.iter().next());
        let (shape, numbers) =
            parts.map_or(("constant", value), |(shape, numbers)| (shape.as_str(), numbers));
        let row = |(part, number): (&String, &Value)| {
            let kind = if part == "shape" { Kind::Whole(100, 100_000) } else { Kind::Time };
            let (whole, pointer) = (value.clone(), format!("/{shape}/{part}"));
            let read = Rc::new(move |text: &str| {
                let (mut whole, number) = (whole.clone(), read(kind, text)?);
                whole.pointer_mut(&pointer).into_iter().for_each(|old| *old = number.clone());
                Ok(whole)
            });
            let unit = if part == "shape" { " (‰)" } else { "" };
            let names = (format!("{}.{part}", id(path, field.name)), format!("{label}, {part}{unit}"));
            self.text((path, field), names, format_value(kind, number), read)
        };
        let rows: Vec<Html> = match numbers {
            Value::Object(parts) => {
                parts.iter().filter(|(_, number)| shape != "exponential" || **number != 0).map(row).collect()
            }
            Value::Array(_) => Vec::new(),
            time => {
                let names = (format!("{}.time", id(path, field.name)), label.to_owned());
                vec![self.text(
                    (path, field),
                    names,
                    format_value(Kind::Time, time),
                    Rc::new(|text| read(Kind::Time, text)),
                )]
            }
        };
        let usual = numbers
            .as_u64()
            .map(Ns)
            .or_else(|| Some(serde_json::from_value::<Latency>(value.clone()).ok()?.usual()));
        let usual = usual.filter(|&usual| usual > Ns::ZERO).unwrap_or(Ns::ms(10)).0;
        let mut choices = SHAPES.to_vec();
        choices.extend(numbers.is_array().then_some((shape, "as measured")));
        let pick = self.pick((path, field), format!("{label} is"), (choices, shape), move |shape| {
            distribution_around(&shape, usual)
        });
        html! { <div><div>{ for rows }</div>{ pick }</div> }
    }
}

/// Builds a distribution of the given shape around a typical value in ns.
fn distribution_around(shape: &str, usual: u64) -> Value {
    match shape {
        "exponential" => json!({ shape: { "min": 0, "mean": usual } }),
        "uniform" => json!({ shape: { "min": usual / 2, "max": usual + usual / 2 } }),
        "log-normal" => json!({ shape: { "median": usual, "p99": usual * 5 } }),
        "pareto" => json!({ shape: { "min": usual.div_ceil(3), "shape": 1_500 } }),
        _ => usual.into(),
    }
}

/// A field's id for tests and errors, such as `tiers.1.workers`.
fn id(path: &str, name: &str) -> String {
    format!("{}.{name}", path.trim_start_matches('/').replace('/', "."))
}

fn default(field: &Field) -> Value {
    serde_json::from_str(field.default).unwrap_or_default()
}

/// Sets a field, omitting default values to keep links short. Renaming a tier also updates references to it.
fn set(system: &mut Value, path: &str, field: &Field, value: Value) {
    if field.name == "name" && path.matches('/').count() == 2 {
        let old = system.pointer(path).map(name).unwrap_or_default().to_owned();
        redirect(system, &old, value.as_str().or(default(field).as_str()));
    }
    let Some(object) = system.pointer_mut(path).and_then(Value::as_object_mut) else { return };
    if value.is_null() || value == default(field) && field.name != "name" {
        object.remove(field.name);
    } else {
        object.insert(field.name.to_owned(), value);
    }
}

fn format_value(kind: Kind, value: &Value) -> String {
    match (kind, value) {
        (_, Value::Null) => String::new(),
        (_, Value::String(text)) => text.clone(),
        (_, Value::Array(numbers)) => numbers.iter().map(Value::to_string).collect::<Vec<_>>().join(", "),
        (Kind::Time, time) => Ns(time.as_u64().unwrap_or(0)).to_string(),
        (_, number) => number.to_string(),
    }
}

fn read(kind: Kind, text: &str) -> Result<Value, String> {
    let wrong = || no_number(text, &kind.form());
    match kind {
        Kind::Time => words::time(text).map(|time| time.0.into()),
        Kind::Whole(least, most) => {
            let number = text.parse::<u32>().ok().filter(|number| (least..=most).contains(number));
            number.map(Value::from).ok_or_else(wrong)
        }
        Kind::Wholes => text.split([',', ' ']).filter(|part| !part.is_empty()).map(whole).collect(),
        Kind::Percent => match decimal::read(text.trim_end_matches(['%', ' '])) {
            Some(share) if !(0.0..=100.0).contains(&share) => Err(wrong()),
            Some(share) if share.fract() == 0.0 => Ok((share as u64).into()),
            share => share.map(Value::from).ok_or_else(wrong),
        },
        _ => Ok(text.into()),
    }
}
