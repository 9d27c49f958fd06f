//! Parses and validates untrusted scenarios. Each error is one sentence that names the problem and its location.

use std::fmt;

use serde_json::Value;

use crate::clock::{MAX_DRIFT_PPM, MIN_DRIFT_PPM};
use crate::engine::{AnyProtocol, BadParams, Factory, configure};
use crate::ids::excerpt;
use crate::protocol::given::START;
use crate::protocol::stretch::STRETCH;
use crate::scenario::faults::RandomFaultKind;
use crate::scenario::named::{Description, NamedEntries, NamedEntry};
use crate::scenario::{
    ClockSpec, Entry, Latency, Reorder, Timing, VERSION, located, node_names, shorthand, spelling,
};
use crate::sorted::Set;
use crate::{Action, Ns, Protocol, Scenario};

pub const MAX_SERVERS: u16 = 1_000;
pub const MAX_CLIENTS: u16 = 64;
/// The maximum Poisson rate, in calls per second.
pub const MAX_RATE: u32 = 10_000_000;
/// The maximum length of a run: an hour.
pub const MAX_UNTIL: Ns = Ns::s(3_600);
pub const MAX_ENTRIES: usize = 10_000;
/// The maximum total of links that a script's partitions cut. Splitting 1,000 nodes in half cuts 500,000.
pub(crate) const MAX_CUT_LINKS: u64 = 2_000_000;
/// The maximum clock offset in either direction, in ns: ten years.
pub const MAX_OFFSET: i64 = 315_360_000_000_000_000;
/// In bytes per second.
pub(crate) const MAX_BANDWIDTH: u64 = 1_000_000_000_000;
/// The maximum queue length of a link, in messages.
pub(crate) const MAX_QUEUE: u32 = 1_000_000;
/// The maximum number of samples in an empirical latency distribution.
pub(crate) const MAX_MEASURED: usize = 1_000;
/// The maximum number of draws for random faults. About an eighth of them become faults.
const MAX_DRAWS: u64 = 400_000;
/// The maximum length of a text field in a script entry, in bytes.
pub const MAX_TEXT: usize = 1_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadScenario(pub String);

impl fmt::Display for BadScenario {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for BadScenario {}

pub(crate) fn bad<T>(text: impl Into<String>) -> Result<T, BadScenario> {
    Err(BadScenario(text.into()))
}

/// Parses a scenario from JSON. Use [`check`] to validate its values.
pub fn parse(json: &str) -> Result<Scenario, BadScenario> {
    let value: Value =
        serde_json::from_str(json).map_err(|error| BadScenario(format!("this is not JSON: {error}")))?;
    from_value(value)
}

/// Reads a scenario from a JSON value, entry by entry, so that an error names its entry.
pub fn from_value(value: Value) -> Result<Scenario, BadScenario> {
    let (mut scenario, mut named) = draft_from_value(value)?;
    named.resolve_nodes(&mut scenario)?;
    match named.entries.first() {
        None => Ok(scenario),
        Some(NamedEntry { entry, .. }) => bad(format!(
            "script entry {} needs the id of its target, such as A#7 or A@5: only a scenario file can describe it",
            entry.id
        )),
    }
}

/// Like `from_value`, but allows entries that select their target by description. Returns those separately, unresolved.
pub fn draft_from_value(mut value: Value) -> Result<(Scenario, NamedEntries), BadScenario> {
    let written = node_names::set_aside(&mut value);
    let (scenario, named) = read_draft(value)?;
    Ok((scenario, NamedEntries { written, ..named }))
}

/// Parses a scenario that refers to nodes only by ID, not by name.
pub(crate) fn read_draft(mut value: Value) -> Result<(Scenario, NamedEntries), BadScenario> {
    let Some(object) = value.as_object_mut() else {
        return bad(
            "a scenario is a JSON object with `version`, `protocol`, `nodes`, `seed`, `until` and `script`",
        );
    };
    match object.get("version").map(|version| version.as_u64()) {
        Some(Some(version)) if version > u64::from(VERSION) => {
            return bad(format!(
                "this is of format version {version}, and this program knows versions up to {VERSION}: open it with a newer one"
            ));
        }
        Some(Some(1..)) => {}
        Some(_) => return bad(format!("`version` must be a whole number, {VERSION} at present")),
        None => {
            return bad(format!(
                "this has no `version`, which every scenario and saved file has (at present {VERSION}), with `protocol` and `nodes`"
            ));
        }
    }
    let script = object.remove("script").unwrap_or(Value::Array(Vec::new()));
    let Value::Array(mut script) = script else { return bad("`script` must be a list of entries") };
    script.extend(shorthand::fault_ends(object.get_mut("faults")).map_err(BadScenario)?);
    let mut scenario: Scenario = located::read(value)
        .map_err(|error| BadScenario(format!("the scenario is invalid: {}", one_line_error(&error))))?;
    if script.len() > MAX_ENTRIES {
        return bad(format!("`script` has {} entries; at most {MAX_ENTRIES} are allowed", script.len()));
    }
    shorthand::number_entries(&mut script, 1);
    let mut named = NamedEntries::default();
    for (index, mut entry) in script.into_iter().enumerate() {
        let id = entry.get("id").and_then(Value::as_u64);
        let name = id.map_or_else(|| format!("at position {}", index + 1), |id| id.to_string());
        let invalid = |why: String| BadScenario(format!("script entry {name} is invalid: {why}"));
        let description = Description::take(&mut entry).map_err(invalid)?;
        let entry: Entry = located::read(entry).map_err(|error| invalid(one_line_error(&error)))?;
        match description {
            Some(description) => named.entries.push(NamedEntry { entry, description }),
            None => scenario.script.push(entry),
        }
    }
    Ok((scenario, named))
}

fn one_line_error(error: &serde_json::Error) -> String {
    let text = crate::ids::one_line(&crate::scenario::serde_errors::plain(error));
    if text.len() > 300 { format!("{}…", text.chars().take(300).collect::<String>()) } else { text }
}

fn check_name(scenario: &Scenario, name: &str) -> Result<(), BadScenario> {
    if scenario.protocol == name {
        return Ok(());
    }
    bad(format!("the scenario is for `{}`, not for `{name}`", excerpt(&scenario.protocol)))
}

/// Builds a scenario's protocol, validating its parameters and operations.
pub fn protocol<P: Protocol>(scenario: &Scenario) -> Result<P, BadScenario> {
    match configure(checked_params(Factory::of::<P>(), scenario)?, scenario.node_set()) {
        Ok(protocol) => Ok(protocol),
        Err(error) => Err(refusal(error)),
    }
}

/// Validates a scenario's parameters and operations, and returns the parameters merged with the defaults.
fn checked_params(factory: &Factory, scenario: &Scenario) -> Result<Option<Value>, BadScenario> {
    any_protocol(factory, scenario)?;
    all_params(factory, scenario)
}

fn refusal(error: BadParams) -> BadScenario {
    match error {
        BadParams::Unreadable(error) => {
            BadScenario(format!("the parameters are invalid: {}", one_line_error(&error)))
        }
        BadParams::Refused(why) => BadScenario(why),
    }
}

pub(crate) fn any_protocol(
    factory: &Factory,
    scenario: &Scenario,
) -> Result<Box<dyn AnyProtocol>, BadScenario> {
    check_name(scenario, factory.name)?;
    let made = (factory.make)(all_params(factory, scenario)?, scenario.node_set());
    match made {
        Err(BadParams::Unreadable(_)) => check_each_param(factory, scenario)?,
        _ => check_ops(scenario, factory.parse_op)?,
    }
    made.map_err(refusal)
}

fn check_ops<T>(scenario: &Scenario, check: fn(&str) -> Result<T, String>) -> Result<(), BadScenario> {
    for entry in &scenario.script {
        if let Action::Op { op, .. } = &entry.action {
            check(op).map_err(|error| {
                BadScenario(format!(
                    "script entry {}: `{}` is not an operation: {error}",
                    entry.id,
                    excerpt(op)
                ))
            })?;
        }
    }
    for op in &scenario.workload.ops {
        let text = crate::scenario::workload::fill(
            &op.op,
            crate::chance::Chance::new(0),
            crate::NodeId::client(0),
            1,
        );
        check(&text).map_err(|error| {
            BadScenario(format!("workload: `{}` is not an operation: {error}", excerpt(&op.op)))
        })?;
    }
    Ok(())
}

/// Whether a scenario may have this parameter, although its protocol does not list it.
pub fn is_common_param(name: &str) -> bool {
    [START, STRETCH].contains(&name)
}

/// The scenario's parameters merged over the defaults; `None` if the protocol's parameter type is not a JSON object.
fn all_params(factory: &Factory, scenario: &Scenario) -> Result<Option<Value>, BadScenario> {
    let Value::Object(mut all) = (factory.default_params)() else { return Ok(None) };
    if scenario.params.keys().any(|name| !all.contains_key(name) && !is_common_param(name)) {
        check_each_param(factory, scenario)?;
    }
    all.extend(scenario.params.clone());
    Ok(Some(Value::Object(all)))
}

/// Adds the scenario's parameters one after another, so that the error names the first that is unknown or invalid.
fn check_each_param(factory: &Factory, scenario: &Scenario) -> Result<(), BadScenario> {
    let Value::Object(mut all) = (factory.default_params)() else { return Ok(()) };
    let nodes = scenario.node_set();
    let read_error = |all: &serde_json::Map<String, Value>| {
        let made = (factory.make)(Some(Value::Object(all.clone())), nodes);
        if let Err(BadParams::Unreadable(error)) = made { Some(error) } else { None }
    };
    for (name, value) in &scenario.params {
        if !all.contains_key(name) && !is_common_param(name) {
            let known: Vec<&str> = all.keys().map(String::as_str).collect();
            let hint = spelling::hint(name, &known);
            let known = if known.is_empty() {
                "it has none".to_owned()
            } else {
                format!("it has {}", known.join(", "))
            };
            return bad(format!("{} has no parameter `{}`: {known}{hint}", factory.name, excerpt(name)));
        }
        let was_text = all.insert(name.clone(), value.clone()).is_some_and(|usual| usual.is_string());
        if let Some(error) = read_error(&all) {
            // A number was given for a named choice: retry it as a string, to get the error that lists the names.
            let as_text = (was_text && value.is_number()).then(|| {
                all.insert(name.clone(), value.to_string().into());
                read_error(&all)
            });
            let error = as_text.flatten().unwrap_or(error);
            return bad(format!("parameter `{name}` is invalid: {}", one_line_error(&error)));
        }
    }
    Ok(())
}

/// Validates the parts of a scenario that do not depend on its protocol.
pub fn check(scenario: &Scenario) -> Result<(), BadScenario> {
    crate::scenario::moves::check(scenario)?;
    crate::scenario::demo::check(scenario)?;
    if scenario.version != VERSION {
        return bad(format!("format version {} is unknown: the present one is {VERSION}", scenario.version));
    }
    within("nodes", scenario.nodes, 1, MAX_SERVERS)?;
    within("workload: clients", scenario.workload.clients, 0, MAX_CLIENTS)?;
    within("until", scenario.until, Ns::ZERO, MAX_UNTIL)?;
    within("workload: every", scenario.workload.every, Ns::ZERO, MAX_UNTIL)?;
    within("workload: start", scenario.workload.start, Ns::ZERO, MAX_UNTIL)?;
    if let crate::scenario::WorkloadMode::Poisson(rate) = scenario.workload.mode {
        within("workload: poisson", rate, 1, MAX_RATE)?;
    }
    check_network(scenario)?;
    check_faults(scenario)?;
    for (node, clock) in &scenario.clocks {
        check_clock(&format!("clocks: {node}"), clock)?;
    }
    for (node, name) in &scenario.names {
        within(&format!("names: {node}: length"), name.len(), 1, 40)?;
    }
    if scenario.workload.ops.len() > 100 {
        return bad("workload: at most 100 kinds of operation are allowed");
    }
    let mut seen = Set::new();
    for entry in &scenario.script {
        if !seen.insert(entry.id) {
            return bad(format!("script: two entries have the id {}", entry.id));
        }
        check_entry(entry)?;
    }
    let cut = scenario.script.iter().map(cut_links).sum();
    within("script: links that partitions cut, in all", cut, 0, MAX_CUT_LINKS)?;
    within("script: entries", scenario.script.len(), 0, MAX_ENTRIES)
}

/// The number of links between a partition's groups, counting both directions.
fn cut_links(entry: &Entry) -> u64 {
    let Action::Partition { groups, .. } = &entry.action else { return 0 };
    let square = |count: usize| (count as u64).pow(2);
    square(groups.iter().map(Vec::len).sum()) - groups.iter().map(|group| square(group.len())).sum::<u64>()
}

pub(crate) fn check_entry(entry: &Entry) -> Result<(), BadScenario> {
    let name = format!("script entry {}", entry.id);
    // Reserve the highest IDs and ranks: a message's copy number is an entry's ID plus 2, and `Key::end_of` uses the
    // highest rank.
    within(&format!("{name}: id"), entry.id.0, 1, u32::MAX - 16)?;
    within(&format!("{name}: rank"), entry.rank, 0, u32::MAX - 16)?;
    within(&format!("{name}: at"), entry.at, Ns::ZERO, MAX_UNTIL)?;
    entry.action.check(&name, entry.at)
}

pub(crate) fn check_clock(name: &str, clock: &ClockSpec) -> Result<(), BadScenario> {
    within(&format!("{name}: drift_ppm"), clock.drift_ppm, MIN_DRIFT_PPM, MAX_DRIFT_PPM)?;
    within(&format!("{name}: rate_ppm"), clock.rate_ppm, -MAX_DRIFT_PPM, MAX_DRIFT_PPM)?;
    within(&format!("{name}: uncertainty"), clock.uncertainty, Ns::ZERO, MAX_UNTIL)?;
    within(&format!("{name}: uncertainty_ppm"), clock.uncertainty_ppm, 0, 1_000_000)?;
    within(&format!("{name}: offset (ns)"), clock.offset, -MAX_OFFSET, MAX_OFFSET)
}

fn check_network(scenario: &Scenario) -> Result<(), BadScenario> {
    let network = &scenario.network;
    within("network: loss_ppm", network.loss_ppm, 0, 1_000_000)?;
    within("network: duplicate_ppm", network.duplicate_ppm, 0, 1_000_000)?;
    within("network: corrupt_ppm", network.corrupt_ppm, 0, 1_000_000)?;
    check_latency("network: latency", &network.latency)?;
    check_line("network", network.reorder, network.bandwidth, network.queue)?;
    match network.timing {
        Timing::Asynchronous => {}
        Timing::SemiSynchronous { unit, c, steps } => {
            within("network: timing: unit", unit, Ns(1), MAX_UNTIL)?;
            within("network: timing: c", c, 0, 1_000)?;
            within("network: timing: steps", steps, Ns::ZERO, MAX_UNTIL)?;
        }
        Timing::Synchronous { round } => within("network: timing: round", round, Ns(1), MAX_UNTIL)?,
    }
    check_places(network)?;
    within("network: links", network.links.len(), 0, 10_000)?;
    for link in &network.links {
        let name = format!("network: link {}→{}", link.from, link.to);
        within(&format!("{name}: loss_ppm"), link.loss_ppm.unwrap_or(0), 0, 1_000_000)?;
        within(&format!("{name}: duplicate_ppm"), link.duplicate_ppm.unwrap_or(0), 0, 1_000_000)?;
        within(&format!("{name}: corrupt_ppm"), link.corrupt_ppm.unwrap_or(0), 0, 1_000_000)?;
        check_line(&name, link.reorder, link.bandwidth, link.queue)?;
        if let Some(latency) = &link.latency {
            check_latency(&name, latency)?;
        }
    }
    Ok(())
}

fn check_places(network: &crate::scenario::Network) -> Result<(), BadScenario> {
    within("network: places", network.places.len(), 0, 100)?;
    let mut seen = Set::new();
    for (before, place) in network.places.iter().enumerate() {
        let name = format!("network: place `{}`", excerpt(&place.name));
        within(&format!("{name}: length of its name"), place.name.len(), 1, 40)?;
        within(&format!("{name}: \u{60}away\u{60}, places before it"), place.away.len(), 0, before)?;
        for &away in &place.away {
            within(&format!("{name}: away"), away, Ns::ZERO, MAX_UNTIL)?;
        }
        if let Some(twice) = place.nodes.iter().find(|&&node| !seen.insert(node)) {
            return bad(format!("{name}: {twice} is in two places"));
        }
    }
    Ok(())
}

fn check_line(
    name: &str,
    reorder: Option<Reorder>,
    bandwidth: Option<u64>,
    queue: Option<u32>,
) -> Result<(), BadScenario> {
    let Reorder { ppm, by } = reorder.unwrap_or_default();
    within(&format!("{name}: reorder: ppm"), ppm, 0, 1_000_000)?;
    within(&format!("{name}: reorder: by"), by, Ns::ZERO, MAX_UNTIL)?;
    within(&format!("{name}: bandwidth (bytes a second)"), bandwidth.unwrap_or(1), 1, MAX_BANDWIDTH)?;
    within(&format!("{name}: queue (messages)"), queue.unwrap_or(0), 0, MAX_QUEUE)
}

fn check_faults(scenario: &Scenario) -> Result<(), BadScenario> {
    within("faults", scenario.faults.len(), 0, 100)?;
    let mut draws = 0u64;
    for (fault, index) in scenario.faults.iter().zip(1..) {
        let name = format!("faults: number {index}");
        within(&format!("{name}: every"), fault.every, Ns::ms(1), MAX_UNTIL)?;
        let max = fault.max.unwrap_or(fault.min);
        within(&format!("{name}: max"), max, Ns::ZERO, MAX_UNTIL)?;
        within(&format!("{name}: min"), fault.min, Ns::ZERO, max)?;
        if fault.what == RandomFaultKind::Clock && fault.max.is_none() {
            return bad(format!("{name}: a clock fault needs `max`, the largest jump"));
        }
        within(&format!("{name}: step"), fault.step, Ns::ZERO, MAX_UNTIL)?;
        if (fault.what == RandomFaultKind::Slow) != (fault.step > Ns::ZERO) {
            return bad(format!(
                "{name}: `slow` needs a `step`, the time that one step takes; other faults must not have it"
            ));
        }
        draws = draws.saturating_add(fault.draws(scenario.nodes, scenario.until));
    }
    if draws > MAX_DRAWS {
        return bad("faults: there would be too many; increase `every` or reduce `until`");
    }
    Ok(())
}

pub(crate) fn check_latency(name: &str, latency: &Latency) -> Result<(), BadScenario> {
    let (least, most) = match latency {
        Latency::Constant(span) => (*span, *span),
        Latency::Uniform { min, max } => (*min, *max),
        Latency::Exponential { min, mean } => (*min, *mean),
        Latency::LogNormal { median, p99 } => {
            within(&format!("{name}: median"), *median, Ns(1), MAX_UNTIL)?;
            (*median, *p99)
        }
        Latency::Pareto { min, shape } => {
            within(&format!("{name}: shape (thousandths)"), *shape, 100, 1_000_000)?;
            return within(&format!("{name}: min"), *min, Ns(1), MAX_UNTIL);
        }
        Latency::Empirical(measured) => {
            within(&format!("{name}: measured latencies"), measured.len(), 1, MAX_MEASURED)?;
            let longest = measured.iter().copied().max().unwrap_or_default();
            return within(&format!("{name}: the longest"), longest, Ns::ZERO, MAX_UNTIL);
        }
    };
    within(name, most, Ns::ZERO, MAX_UNTIL)?;
    if least > most {
        return bad(format!("{name}: the least, {least}, is more than {most}"));
    }
    Ok(())
}

pub(crate) fn within<T: PartialOrd + fmt::Display>(
    name: &str,
    value: T,
    least: T,
    most: T,
) -> Result<(), BadScenario> {
    if value < least || value > most {
        return bad(format!("{name} is {value}; it must be from {least} to {most}"));
    }
    Ok(())
}
