//! Applies command-line overrides to a scenario.

use std::borrow::Borrow;

use lightcone_sim::protocol::{TRANSPORT, program};
use lightcone_sim::scenario::named::NamedEntries;
use lightcone_sim::scenario::spelling;
use lightcone_sim::validate::is_common_param;
use lightcone_sim::{ProtocolEntry, Scenario};
use serde_json::{Map, Value};

use crate::args::{SourceArgs, Transport};
use crate::failure::Failure;

/// Expands a key of `--set` or `--sweep` into a path into the scenario.
pub(crate) fn path(key: &str) -> String {
    match key.split('.').next().unwrap_or_default() {
        "load" => "workload.mode.poisson".to_owned(),
        "params" | "nodes" | "network" | "faults" | "clocks" | "workload" | "seed" | "until" | "script" => {
            key.to_owned()
        }
        _ => format!("params.{key}"),
    }
}

/// Like `path`, but a parameter in `params` takes precedence over a scenario field of the same name.
pub(crate) fn path_in(key: &str, params: &Map<String, Value>) -> String {
    if params.contains_key(key) { format!("params.{key}") } else { path(key) }
}

/// Applies the flags to a scenario. Parameters are applied first, because they determine the node names that other
/// fields refer to.
pub(crate) fn apply(
    scenario: &mut Scenario,
    described: &mut NamedEntries,
    entry: &ProtocolEntry,
    args: &SourceArgs,
) -> Result<(), Failure> {
    scenario.nodes = args.nodes.unwrap_or(scenario.nodes);
    scenario.seed = args.seed.unwrap_or(scenario.seed);
    scenario.until = args.until.unwrap_or(scenario.until);
    if let Some(transport) = args.transport {
        set_transport(scenario, entry, transport)?;
    }
    let is_transport = |setting: &&String| setting.starts_with("transport=");
    let (first, rest): (Vec<&String>, Vec<&String>) = args.settings.iter().partition(is_transport);
    let mut others = Vec::new();
    for setting in first.into_iter().chain(rest) {
        let usual = usual_params(entry.carried(&scenario.params));
        let Some((key, value)) = setting.split_once('=') else {
            return Failure::bad(format!("--set {setting}: expected KEY=VALUE"));
        };
        let (path, value) = (path_in(key, &usual), lightcone_hunt::setting_value(value));
        let Some(name) = path.strip_prefix("params.").and_then(|path| path.split('.').next()) else {
            // Like `--nodes`, apply `--set nodes=…` both before and after `entry.fit`, which may overwrite it.
            if path == "nodes" {
                set(scenario, entry, setting, &path, value.clone())?;
            }
            others.push((setting, path, value));
            continue;
        };
        let is_choice = name == TRANSPORT && entry.connected.is_some();
        if !is_choice && !is_common_param(name) && !usual.contains_key(name) {
            let known = match program::source(scenario) {
                Some(_) => {
                    // A hand-written scenario does not list its program's parameters until `fit` has added them.
                    (entry.info.fit)(scenario);
                    known_to_program(scenario)
                }
                None => {
                    let names: Vec<&str> = usual.keys().map(String::as_str).collect();
                    format!("{} {}{}", entry.name, known(&names), spelling::hint(name, &names))
                }
            };
            return Failure::bad(format!("--set {setting}: unknown parameter; {known}"));
        }
        set(scenario, entry, setting, &path, value)?;
    }
    // `fit` updates the parts of a scenario that follow from its parameters. A sketch has been through it already, and
    // a second call would undo `--until`.
    if !lightcone_sim::recorded::is_sketch(scenario) {
        (entry.info.fit)(scenario);
    }
    // Apply `--nodes` again, since `fit` may have overwritten it. If it contradicts the parameters, starting the run
    // reports an error.
    scenario.nodes = args.nodes.unwrap_or(scenario.nodes);
    described.resolve_nodes(scenario).map_err(|bad| Failure::from(bad).about(crate::source::named(args)))?;
    others.into_iter().try_for_each(|(setting, path, value)| set(scenario, entry, setting, &path, value))
}

fn set(
    scenario: &mut Scenario,
    entry: &ProtocolEntry,
    setting: &str,
    path: &str,
    value: Value,
) -> Result<(), Failure> {
    let refusal = |why: String| Failure::BadInput(format!("--set {setting}: {why}"));
    let mut whole = serde_json::to_value(&*scenario).unwrap_or_default();
    lightcone_measure::set(&mut whole, path, value, entry).map_err(refusal)?;
    *scenario = lightcone_sim::validate::from_value(whole).map_err(|bad| refusal(bad.to_string()))?;
    Ok(())
}

fn set_transport(
    scenario: &mut Scenario,
    entry: &ProtocolEntry,
    transport: Transport,
) -> Result<(), Failure> {
    let own = usual_params(entry);
    let name = match transport {
        Transport::Connections => "connections",
        // Datagrams need no transport layer, so drop that layer's parameters.
        Transport::Datagrams if !own.contains_key(TRANSPORT) => {
            scenario.params.retain(|key, _| is_common_param(key) || own.contains_key(key));
            return Ok(());
        }
        Transport::Datagrams => "datagrams",
    };
    if entry.connected.is_none() && !own.contains_key(TRANSPORT) {
        return Failure::bad(format!(
            "--transport {name}: {} has only datagrams. `lightcone list` shows which protocols have both",
            entry.name
        ));
    }
    scenario.params.insert(TRANSPORT.to_owned(), name.into());
    Ok(())
}

pub(crate) fn complete(scenario: &mut Scenario, entry: &ProtocolEntry) {
    scenario.restate_params(|params| {
        for (key, value) in usual_params(entry.carried(params)) {
            params.entry(key).or_insert(value);
        }
    });
}

/// Removes the parameters that equal their defaults, to keep links short.
pub(crate) fn abbreviate(scenario: &mut Scenario, entry: &ProtocolEntry) {
    scenario.restate_params(|params| remove_defaults(params, entry));
}

/// Whether two lists of parameters differ only in the defaults that they name.
pub(crate) fn mean_the_same(
    one: &Map<String, Value>,
    other: &Map<String, Value>,
    entry: &ProtocolEntry,
) -> bool {
    let [mut one, mut other] = [one.clone(), other.clone()];
    remove_defaults(&mut one, entry);
    remove_defaults(&mut other, entry);
    one == other
}

fn remove_defaults(params: &mut Map<String, Value>, entry: &ProtocolEntry) {
    let usual = usual_params(entry.carried(params));
    // Keep an explicit `transport`: adding a layer changes the run, even if the layer does nothing.
    let is_layered = entry.connected.is_some();
    params.retain(|key, value| is_layered && key == TRANSPORT || usual.get(key) != Some(value));
}

fn usual_params(entry: &ProtocolEntry) -> Map<String, Value> {
    match (entry.default_params)() {
        Value::Object(params) => params,
        _ => Map::new(),
    }
}

/// The `--set` keys, such as `values.quorum`, of the parameters that a program declares by calling `param`.
pub(crate) fn program_keys(scenario: &Scenario) -> Vec<String> {
    let params = scenario.params.get(program::USUAL).and_then(|usual| usual["params"].as_object());
    params.into_iter().flatten().map(|(name, _)| format!("{}.{name}", program::VALUES)).collect()
}

pub(crate) fn known_to_program(scenario: &Scenario) -> String {
    format!("the program {}", known(&program_keys(scenario)))
}

/// Applies the settings that name a program's parameters, and removes them from the list.
pub(crate) fn take_program_values(
    scenario: &mut Scenario,
    entry: &ProtocolEntry,
    settings: &mut Vec<(String, String)>,
) -> Result<(), Failure> {
    let keys = program_keys(scenario);
    for (key, value) in settings.iter().filter(|(key, _)| keys.contains(key)) {
        set(scenario, entry, &format!("{key}={value}"), &path(key), lightcone_hunt::setting_value(value))?;
    }
    settings.retain(|(key, _)| !keys.contains(key));
    Ok(())
}

fn known(names: &[impl Borrow<str>]) -> String {
    if names.is_empty() {
        return "has no parameters".to_owned();
    }
    format!("has the parameters {}", names.join(", "))
}
