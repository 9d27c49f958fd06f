//! Sliders and switches in a lab's text. Each setting is a change of the step's scenario.

use lightcone_diagram::chart::with_unit;
use lightcone_measure::{get, merge, set};
use lightcone_sim::{Ns, ProtocolEntry, Scenario, Session};
use serde_json::Value;

use crate::error::{TextError, instead};
use crate::head::{ControlBlock, ReportBlock};
use crate::judge::{Judge, end};
use crate::lab::Lab;
use crate::measure::Measure;
use crate::predicate::Predicate;
use crate::quantity::Number;
use crate::read::protocol_of;
use crate::scenario::{changed, json, of_protocol, validated};

const MAX_SETTINGS: usize = 201;

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Control {
    pub label: String,
    pub is_slider: bool,
    /// At least two.
    pub settings: Vec<Setting>,
    /// The index of the setting that matches the step's scenario.
    pub initial: usize,
    pub report: Option<Report>,
    /// Whether the control is in [`Step::after`](crate::Step::after) rather than in the step's prose.
    pub is_after: bool,
    /// The number of text blocks before the control.
    pub index: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Setting {
    /// The display name, with its unit: `150 ms`.
    pub name: String,
    change: Change,
}

#[derive(Clone, Debug, PartialEq)]
enum Change {
    /// A value at a path such as `params.r`.
    Value(String, Value),
    /// Overrides in the syntax of a `scenario` block.
    Scenario(toml::Table),
}

/// A line below a [`Control`] that summarizes the resulting run.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Report {
    /// The first sentence if a predicate holds, and the second otherwise.
    Whether(Predicate, String, String),
    Measure(Measure, String),
}

impl Report {
    pub fn of(&self, session: &dyn Session) -> String {
        match self {
            Report::Whether(when, yes, no) => {
                let holds = Judge::new(session, &session.scenario().script).holds(when, end(session));
                if holds { yes } else { no }.clone()
            }
            Report::Measure(measure, text) => line(measure, text, measure.number(session, end(session))),
        }
    }

    /// Computes the report by running the scenario without recording a trace. Returns `None` if the report needs a
    /// trace.
    pub fn untraced(&self, scenario: &Scenario, registry: &[ProtocolEntry]) -> Option<String> {
        let Report::Measure(measure, text) = self else { return None };
        Some(line(measure, text, measure.untraced(scenario, registry)?))
    }

    fn new(block: ReportBlock) -> Result<Report, TextError> {
        match block {
            ReportBlock { when: Some(when), yes: Some(yes), no: Some(no), measure: None, text: None } => {
                Ok(Report::Whether(when, yes, no))
            }
            ReportBlock { when: None, yes: None, no: None, measure: Some(measure), text: Some(text) } => {
                Ok(Report::Measure(measure, text))
            }
            _ => Err(TextError::new("a report has either `when`, `yes` and `no`, or `measure` and `text`")),
        }
    }
}

fn line(measure: &Measure, text: &str, number: Result<Number, String>) -> String {
    match (measure, number) {
        (_, Err(why)) => format!("{text}: {why}"),
        (_, Ok((number, _))) if number.is_infinite() => format!("{text}: never"),
        (Measure::Quantity(_), Ok((number, unit))) => format!("{text}: {}", with_unit(number, unit)),
        (_, Ok((number, unit))) => format!("{text}: {} {unit}", measure.in_words(number)),
    }
}

impl Lab {
    /// Returns a step's scenario with its controls applied. `settings` has one index per control. Fails if the result
    /// is invalid.
    pub fn controlled(
        &self,
        step: usize,
        settings: &[usize],
        registry: &[ProtocolEntry],
    ) -> Result<Scenario, String> {
        let controls = self.steps.get(step).into_iter().flat_map(|step| &step.controls);
        let moved = controls.zip(settings).filter(|(control, setting)| control.initial != **setting);
        let moved: Vec<(&Control, &Setting)> =
            moved.filter_map(|(control, &setting)| Some((control, control.settings.get(setting)?))).collect();
        let changes: Vec<&Change> = moved.iter().map(|(_, setting)| &setting.change).collect();
        with_changes(self.scenario_of(step), &changes, registry).map_err(|error| {
            let named =
                moved.iter().map(|(control, setting)| format!("{} at {}", control.label, setting.name));
            format!("There is no run with {}: {}", named.collect::<Vec<_>>().join(" and "), error.text)
        })
    }
}

/// Applies `changes` to `base`. All `Change::Value`s are applied together at the end, because one value may be valid
/// only in combination with another.
fn with_changes(
    base: &Scenario,
    changes: &[&Change],
    registry: &[ProtocolEntry],
) -> Result<Scenario, TextError> {
    let entry = |scenario: &Scenario| protocol_of(scenario, registry).map_err(TextError::new);
    let mut scenario = base.clone();
    for change in changes {
        match change {
            Change::Scenario(table) if table.contains_key("protocol") => {
                scenario = of_protocol(table, registry)?.0;
            }
            Change::Scenario(table) => scenario = changed(&scenario, table, entry(&scenario)?)?,
            Change::Value(..) => {}
        }
    }
    let mut whole = serde_json::to_value(&scenario).unwrap_or_default();
    for change in changes {
        if let Change::Value(key, value) = change {
            set(&mut whole, key, value.clone(), entry(&scenario)?).map_err(TextError::new)?;
        }
    }
    validated(whole, entry(&scenario)?)
}

impl Control {
    pub(crate) fn new(
        mut block: ControlBlock,
        (is_after, place): (bool, usize),
        scenario: &Scenario,
        registry: &[ProtocolEntry],
    ) -> Result<Control, TextError> {
        let report = block.report.take().map(Report::new).transpose()?;
        let settings = settings(&block)?;
        if settings.len() < 2 {
            return Err(TextError::new("a control has at least two settings"));
        }
        let tried = |setting: &Setting| with_changes(scenario, &[&setting.change], registry);
        let initial = match &block.key {
            Some(key) => {
                initial(key, &settings, scenario, protocol_of(scenario, registry).map_err(TextError::new)?)?
            }
            None => {
                let runs = settings.iter().map(tried).collect::<Result<Vec<_>, _>>()?;
                let text = "one option must be the step's own scenario: give it no `scenario`";
                runs.iter().position(|run| run == scenario).ok_or_else(|| TextError::new(text))?
            }
        };
        // Report an error if all settings but the initial one fail, as happens with an unknown key.
        let others = || settings.iter().filter(|setting| **setting != settings[initial]).map(tried);
        if !others().any(|run| run.is_ok()) {
            others().next().transpose()?;
        }
        let is_slider = block.from.is_some();
        Ok(Control { label: block.label, is_slider, settings, initial, report, is_after, index: place })
    }
}

/// Returns the index of the setting that matches the scenario. An omitted value, such as a clock's drift, counts as 0
/// or off.
fn initial(
    key: &str,
    settings: &[Setting],
    scenario: &Scenario,
    entry: &ProtocolEntry,
) -> Result<usize, TextError> {
    let mut whole = serde_json::to_value(scenario).unwrap_or_default();
    let mut params = (entry.carried(&scenario.params).default_params)();
    merge(&mut params, whole["params"].take()).map_err(TextError::new)?;
    whole["params"] = params;
    let at = |key: &str| get(&whole, key);
    let is_own = |setting: &Setting| match (&setting.change, at(key)) {
        (Change::Value(_, value), Some(own)) => {
            value == own || (own.is_number() && value.as_f64() == own.as_f64())
        }
        (Change::Value(_, value), None) => *value == 0 || *value == false,
        (Change::Scenario(_), _) => false,
    };
    settings.iter().position(is_own).ok_or_else(|| {
        TextError::new(match at(key) {
            Some(own) => {
                format!("the scenario has `{key}` = {own}, which must be one of the control's values")
            }
            None => {
                let (within, name) =
                    key.rsplit_once('.').map_or((Some(&whole), key), |(path, name)| (at(path), name));
                let known = within.and_then(Value::as_object).into_iter().flat_map(|fields| fields.keys());
                format!("the scenario has no `{key}`: {}", instead(name, known.map(String::as_str)))
            }
        })
    })
}

fn settings(block: &ControlBlock) -> Result<Vec<Setting>, TextError> {
    let with_unit = |name: String| block.unit.iter().fold(name, |name, unit| format!("{name} {unit}"));
    let values: Vec<(String, Value)> = match (&block.key, &block.from, &block.to, &block.values[..]) {
        (None, None, None, []) if !block.option.is_empty() => {
            let options = block.option.iter().map(|option| Setting {
                name: option.name.clone(),
                change: Change::Scenario(option.scenario.clone()),
            });
            return Ok(options.collect());
        }
        (Some(_), Some(from), Some(to), []) if block.option.is_empty() => range(block, from, to)?,
        (Some(_), None, None, values @ [_, ..]) if block.option.is_empty() => {
            values.iter().map(|value| listed_setting(value, block.factor)).collect()
        }
        _ => {
            let text =
                "a control has a `key` with `from` and `to`, or a `key` with `values`, or `[[option]]`s";
            return Err(TextError::new(text));
        }
    };
    if !block.names.is_empty() && block.names.len() != values.len() {
        return Err(TextError::new(format!("`names` must name all {} values", values.len())));
    }
    let setting = |(index, (name, value)): (usize, (String, Value))| Setting {
        name: block.names.get(index).cloned().unwrap_or_else(|| with_unit(name)),
        change: Change::Value(block.key.clone().unwrap_or_default(), value),
    };
    Ok(values.into_iter().enumerate().map(setting).collect())
}

fn listed_setting(value: &toml::Value, factor: Option<f64>) -> (String, Value) {
    match (value, number(value)) {
        (_, Some(number)) => numeric_setting(number, value.is_str(), factor),
        (toml::Value::Boolean(is_on), _) => (if *is_on { "on" } else { "off" }.to_owned(), json(value)),
        (toml::Value::String(text), _) => (text.clone(), json(value)),
        _ => (value.to_string(), json(value)),
    }
}

fn range(
    block: &ControlBlock,
    from: &toml::Value,
    to: &toml::Value,
) -> Result<Vec<(String, Value)>, TextError> {
    let step = block.step.as_ref().unwrap_or(&toml::Value::Integer(1));
    let alike = |value: &toml::Value| number(value).filter(|_| value.is_str() == from.is_str());
    let (Some(first), Some(last), Some(step)) = (alike(from), alike(to), alike(step)) else {
        return Err(TextError::new(
            "`from`, `to` and `step` are three numbers, or three times such as \"50ms\"",
        ));
    };
    let steps = ((last - first) / step + 1e-9).floor();
    if step <= 0.0 || !(1.0..MAX_SETTINGS as f64).contains(&steps) {
        return Err(TextError::new(format!(
            "`step` must lead from `from` up to `to` in 1 to {} steps",
            MAX_SETTINGS - 1
        )));
    }
    let at = |index: u32| numeric_setting(first + f64::from(index) * step, from.is_str(), block.factor);
    Ok((0..=steps as u32).map(at).collect())
}

/// Parses a number, or a time as nanoseconds. Times may be negative, for clock offsets.
fn number(value: &toml::Value) -> Option<f64> {
    match value {
        toml::Value::Integer(number) => Some(*number as f64),
        toml::Value::Float(number) => Some(*number),
        toml::Value::String(text) if text.ends_with('s') => {
            let (sign, size) = text.strip_prefix('-').map_or((1.0, text.as_str()), |size| (-1.0, size));
            size.parse::<Ns>().ok().map(|size| sign * size.0 as f64)
        }
        _ => None,
    }
}

/// Returns a setting's display name and its value in the scenario.
fn numeric_setting(number: f64, is_time: bool, factor: Option<f64>) -> (String, Value) {
    // Round away floating-point error: three steps of 0.1 add up to 0.30000000000000004.
    let tidy = |number: f64| if number.fract() == 0.0 { number } else { (number * 1e6).round() / 1e6 + 0.0 };
    let sign = if number < 0.0 { "-" } else { "" };
    let name = if is_time { format!("{sign}{}", Ns(number.abs() as u64)) } else { tidy(number).to_string() };
    let value = tidy(number * factor.unwrap_or(1.0));
    (name, if value.fract() == 0.0 { Value::from(value as i64) } else { Value::from(value) })
}
