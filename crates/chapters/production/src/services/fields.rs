//! The fields of a description as data: forms, error messages and the manual all use these tables.

use lightcone_sim::Ns;
use lightcone_sim::scenario::shorthand::times_to_ns;
use lightcone_sim::scenario::{Latency, spelling};
use serde::Deserialize;
use serde_json::{Map, Value, json};

pub use super::description::{CALL, CLASS, TIER};

pub(crate) const NAME_LENGTH: usize = 32;
const LIST_LENGTH: usize = 32;
const HOUR: Ns = Ns::s(3_600);

#[derive(Clone, Copy, Debug)]
pub struct Field {
    pub name: &'static str,
    pub kind: Kind,
    /// The default value as JSON; `null` means unset.
    pub default: &'static str,
    /// The field's heading in a form. Most descriptions need only `basics`.
    pub group: &'static str,
    pub help: &'static str,
}

#[derive(Clone, Copy, Debug)]
pub enum Kind {
    /// A letter, followed by letters, digits, `-` and `_`.
    Name,
    Tier,
    Whole(u32, u32),
    /// A list of whole numbers from 0 to 1000.
    Wholes,
    /// A number from 0 to 100, which may have decimals.
    Percent,
    Time,
    /// A time, or a distribution in the format of a network latency.
    Distribution,
    Switch,
    Choice(&'static [&'static str]),
    /// A list of objects: the noun for one item, and its fields.
    List(&'static str, &'static [Field]),
}

/// Declares a struct and the table of its fields. A field is written `name: type = default, kind, group;`. A trailing
/// `and FIELD` adds a [`Field`] to the table but not to the struct.
macro_rules! described {
    ($(#[$doc:meta])* $type:ident, $table:ident {
        $(#[doc = $help:literal] $name:ident: $of:ty = $default:literal, $kind:expr, $group:literal;)*
    }) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, serde::Deserialize)]
        pub struct $type {
            $(#[doc = $help] pub $name: $of,)*
        }

        #[doc = concat!("The fields of a [`", stringify!($type), "`].")]
        pub const $table: &[Field] = &[$(Field {
            name: stringify!($name),
            kind: $kind,
            default: $default,
            group: $group,
            help: $help.trim_ascii(),
        },)*];
    };
}
pub(super) use described;

pub fn is_name(text: &str) -> bool {
    text.len() <= NAME_LENGTH
        && text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_'))
}

impl Kind {
    pub fn form(self) -> String {
        match self {
            Kind::Name | Kind::Tier => {
                format!(
                    "a name such as \"web\": at most {NAME_LENGTH} letters, digits, `-` and `_`, with a letter first"
                )
            }
            Kind::Whole(least, most) => format!("a whole number from {least} to {most}"),
            Kind::Wholes => "a list of whole numbers from 0 to 1000, such as [9, 1]".to_owned(),
            Kind::Percent => "a number from 0 to 100".to_owned(),
            Kind::Time => "a time of at most an hour, such as \"50ms\"".to_owned(),
            Kind::Distribution => "a time such as \"10ms\", or a distribution such as \
                {\"exponential\": {\"min\": 0, \"mean\": \"10ms\"}} whose times rise and are at most an hour"
                .to_owned(),
            Kind::Switch => "true or false".to_owned(),
            Kind::Choice(words) => format!("one of {}", words.join(", ")),
            Kind::List(item, _) => format!("a list of at most {LIST_LENGTH} objects, one for each {item}"),
        }
    }

    /// Normalizes a value for serde: times in nanoseconds, percentages in parts per million. Returns `None` if it is
    /// invalid.
    pub(super) fn normal(self, value: &Value) -> Option<Value> {
        let is_within = |value: &Value, least: u32, most: u32| {
            value.as_u64().is_some_and(|number| (u64::from(least)..=u64::from(most)).contains(&number))
        };
        let mut value = value.clone();
        times_to_ns(&mut value);
        let is_right = match self {
            Kind::Name | Kind::Tier => value.as_str().is_some_and(is_name),
            Kind::Whole(least, most) => is_within(&value, least, most),
            Kind::Wholes => value.as_array()?.iter().all(|item| is_within(item, 0, 1_000)),
            Kind::Percent => {
                let percent = value.as_f64().filter(|percent| (0.0..=100.0).contains(percent))?;
                return Some(((percent * 10_000.0).round() as u32).into());
            }
            Kind::Time => value.as_u64()? <= HOUR.0,
            Kind::Distribution => {
                if value.is_u64() {
                    value = json!({ "constant": value });
                }
                is_sound(&Latency::deserialize(&value).ok()?)
            }
            Kind::Switch => value.is_boolean(),
            Kind::Choice(words) => words.contains(&value.as_str()?),
            Kind::List(..) => value.as_array()?.len() <= LIST_LENGTH,
        };
        is_right.then_some(value)
    }
}

fn is_sound(distribution: &Latency) -> bool {
    match *distribution {
        Latency::Constant(time) => time <= HOUR,
        Latency::Uniform { min, max } | Latency::Exponential { min, mean: max } => min <= max && max <= HOUR,
        Latency::LogNormal { median, p99 } => Ns::ZERO < median && median <= p99 && p99 <= HOUR,
        Latency::Pareto { min, shape } => Ns::ZERO < min && min <= HOUR && shape >= 100,
        Latency::Empirical(ref times) => !times.is_empty() && times.iter().all(|&time| time <= HOUR),
    }
}

/// Validates an object against `fields`, and fills in defaults. Errors begin with `place`.
pub(super) fn complete(place: &str, written: &Value, fields: &[Field]) -> Result<Value, String> {
    let Some(written) = written.as_object() else {
        return Err(format!("{place} must be an object, not {}", excerpt(&written.to_string())));
    };
    if let Some(name) = written.keys().find(|name| fields.iter().all(|field| field.name != *name)) {
        let known: Vec<&str> = fields.iter().map(|field| field.name).collect();
        let hint = spelling::hint(name, &known);
        return Err(format!("{place} has no field `{}`{hint}: it has {}", excerpt(name), known.join(", ")));
    }
    let mut all = Map::new();
    for field in fields {
        let given = written.get(field.name).filter(|value| !value.is_null()).cloned();
        let value = given.unwrap_or_else(|| serde_json::from_str(field.default).unwrap_or_default());
        all.insert(field.name.to_owned(), checked(&format!("{place}: "), field.name, field.kind, &value)?);
    }
    Ok(Value::Object(all))
}

pub(super) fn checked(place: &str, name: &str, kind: Kind, value: &Value) -> Result<Value, String> {
    if value.is_null() {
        return Ok(Value::Null);
    }
    let wrong = || format!("{place}`{name}` must be {}, not {}", kind.form(), excerpt(&value.to_string()));
    let normal = kind.normal(value).ok_or_else(wrong)?;
    let (Kind::List(item, fields), Some(items)) = (kind, value.as_array()) else { return Ok(normal) };
    let completed = items.iter().zip(1..).map(|(written, number)| {
        let place = match written["name"].as_str().filter(|name| is_name(name)) {
            Some(name) => format!("{place}{item} `{name}`"),
            None => format!("{place}{item} {number}"),
        };
        complete(&place, written, fields)
    });
    completed.collect()
}

pub(super) fn excerpt(text: &str) -> String {
    text.char_indices().nth(60).map_or(text.to_owned(), |(end, _)| format!("{}…", &text[..end]))
}
