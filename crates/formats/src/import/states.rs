//! From the states of a model checker's trace to events.
//!
//! Such a trace has states, and no hosts. But specifications keep what each node has in functions of the nodes: so the arguments
//! that most variables share are the lanes, and a step happens where it changes something. A message is known where the states
//! hold it as a record that names its sender and its receiver, and that is gone once the receiver has it.

use std::collections::{BTreeMap, BTreeSet};

use super::clocks::Clock;
use super::lenient::Contradictions;
use super::tla::Value;
use super::{BadTrace, Event, Lanes, Outside};

/// A state, and the step that led to it.
pub(super) struct State {
    /// What the step is called.
    pub action: String,
    pub variables: BTreeMap<String, Value>,
    pub line: u32,
}

/// So much of a value is shown, in letters.
const SHOWN: usize = 60;
/// How fields are called that name a message's sender and its receiver, in published specifications.
const SENDERS: [&str; 7] = ["from", "src", "source", "msource", "sender", "frm", "fr"];
const RECEIVERS: [&str; 7] = ["to", "dst", "dest", "mdest", "receiver", "target", "destination"];

/// The trace of states in their order. What it is about stands in `about`.
pub(super) async fn trace(
    states: &[State],
    about: Option<String>,
    contradictions: Contradictions,
    pause: &impl AsyncFn(),
) -> Result<Outside, BadTrace> {
    if states.is_empty() {
        return Err(BadTrace::new(None, "there is no state in this trace"));
    }
    if let Some((lanes, events)) = clocked(states) {
        let trace = contradictions.trace(lanes, events, pause).await?;
        return Ok(Outside { about, ..trace });
    }
    let nodes = nodes(states);
    let (mut lanes, mut events, mut messages) = (Lanes::default(), Vec::new(), Vec::new());
    for node in &nodes {
        lanes.place(node);
    }
    // By message: the events at which it was sent, those first that are not received.
    let mut sent: BTreeMap<&Value, Vec<u32>> = BTreeMap::new();
    let nothing = State { action: String::new(), variables: BTreeMap::new(), line: 0 };
    let steps = states.windows(2).map(|pair| (&pair[0], &pair[1]));
    let only = states.first().filter(|_| states.len() == 1).map(|state| (state, state));
    for (before, state) in steps.chain(only) {
        let places = places(before, state, &nodes);
        let first = events.len() as u32;
        for place in &places {
            // The only state of a trace shows all its variables.
            let before = if states.len() == 1 { &nothing } else { before };
            let label = label(before, state, place.as_deref());
            let lane = lanes.place(place.as_deref().unwrap_or("specification"));
            events.push(Event { lane, label, at: None, line: state.line });
        }
        let (old, new) = (records(before), records(state));
        for (message, &count) in
            old.iter().filter(|&(message, &count)| new.get(message).is_none_or(|&now| now < count))
        {
            let _ = count;
            let Some(receiver) = end(message, &RECEIVERS, &nodes) else { continue };
            let to = places.iter().position(|place| place.as_deref() == Some(receiver));
            let from = sent.get_mut(*message).and_then(|sent| (!sent.is_empty()).then(|| sent.remove(0)));
            messages.extend(from.zip(to).map(|(from, to)| (from, first + to as u32)));
        }
        let is_new = |&(message, count): &(&&Value, &u32)| old.get(*message).is_none_or(|was| was < count);
        for (message, _) in new.iter().filter(is_new) {
            let Some(sender) = end(message, &SENDERS, &nodes) else { continue };
            let from = places.iter().position(|place| place.as_deref() == Some(sender)).unwrap_or(0);
            sent.entry(message).or_default().push(first + from as u32);
        }
    }
    let trace = Outside::of_messages(lanes, events, messages, pause).await?;
    Ok(Outside { about, ..trace })
}

/// A trace that was made for ShiViz says of each state whose it is, and has its clock.
fn clocked(states: &[State]) -> Option<(Lanes, Vec<(Event, Clock)>)> {
    let (mut lanes, mut events) = (Lanes::default(), Vec::new());
    for state in states {
        let variable = |name: &str| {
            state.variables.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, value)| value)
        };
        let (Some(host), Some(clock)) = (variable("host"), variable("clock")) else {
            // The first state may be that before anything happened.
            if events.is_empty() && state.action.starts_with("Initial") {
                continue;
            } else {
                return None;
            };
        };
        let clock: BTreeMap<String, u64> = match clock {
            Value::Text(json) => serde_json::from_str(json).ok()?,
            other => {
                let number = |name: String| Some((other.at(&name)?.name()?.parse().ok()?, name));
                let pairs: Option<Vec<(u64, String)>> = other.domain()?.into_iter().map(number).collect();
                pairs?.into_iter().map(|(count, name)| (name, count)).collect()
            }
        };
        let lane = lanes.place(host.name()?);
        // Before its first event a host has a clock too.
        if state.action.starts_with("Initial") && clock.values().all(|&count| count == 0) {
            continue;
        }
        let clock = clock.iter().map(|(name, &count)| (lanes.place(name), count)).collect();
        events.push((Event { lane, label: state.action.clone(), at: None, line: state.line }, clock));
    }
    (!events.is_empty()).then_some((lanes, events))
}

/// The arguments that the most variables share.
fn nodes(states: &[State]) -> Vec<String> {
    let mut domains: BTreeMap<Vec<String>, (usize, bool)> = BTreeMap::new();
    for (name, value) in &states[0].variables {
        let Some(domain) = value.domain().filter(|domain| !domain.is_empty()) else { continue };
        // Quint and Apalache write a variant as a record with these fields.
        if domain == ["tag", "value"] {
            continue;
        }
        let same =
            |state: &State| state.variables.get(name).and_then(Value::domain).as_ref() == Some(&domain);
        if states.iter().all(same) {
            // PlusCal keeps in `pc` where each process stands. Records have names of fields, and not of nodes.
            let is_sure = name == "pc"
                || matches!(value, Value::Function(pairs) if matches!(pairs[0].0, Value::Atom(_)));
            let known = domains.entry(domain).or_default();
            (known.0, known.1) = (known.0 + 1, known.1 || is_sure);
        }
    }
    let likely = domains.into_iter().filter(|(_, (count, is_sure))| *count > 1 || *is_sure);
    likely
        .max_by_key(|(domain, (count, is_sure))| (*is_sure, *count, domain.len()))
        .map_or(Vec::new(), |(domain, _)| domain)
}

/// Where a step happens: at the nodes of which it changes something, or at the one that it names.
fn places(before: &State, state: &State, nodes: &[String]) -> Vec<Option<String>> {
    let changed = nodes.iter().filter(|node| changes(before, state, Some(node)).next().is_some());
    let mut places: Vec<Option<String>> = changed.cloned().map(Some).collect();
    if places.is_empty() {
        let arguments = state.action.split(|c: char| !(c.is_alphanumeric() || c == '_'));
        let named = arguments.skip(1).find(|argument| nodes.iter().any(|node| node == argument));
        places.push(named.map(str::to_owned));
    }
    places
}

/// What a step changes of a node, or of all.
fn changes<'a>(
    before: &'a State,
    state: &'a State,
    node: Option<&'a str>,
) -> impl Iterator<Item = (&'a str, &'a Value)> {
    state.variables.iter().filter_map(move |(name, value)| {
        let old = before.variables.get(name);
        let (old, new) = match node {
            Some(node) => (old.and_then(|old| old.at(node)), value.at(node)?),
            None => (old, value),
        };
        (old != Some(new)).then_some((name.as_str(), new))
    })
}

/// `Timeout(n1): state = candidate, term = 2`
fn label(before: &State, state: &State, node: Option<&str>) -> String {
    let change = |(name, value): (&str, &Value)| {
        let value = value.to_string();
        let short: String = value.chars().take(SHOWN).collect();
        format!("{name} = {short}{}", if short.len() < value.len() { "…" } else { "" })
    };
    let changes: Vec<String> = changes(before, state, node).take(5).map(change).collect();
    if changes.is_empty() {
        state.action.clone()
    } else {
        format!("{}: {}", state.action, changes.join(", "))
    }
}

/// Records in sets and bags, with their numbers: what may be messages.
fn records(state: &State) -> BTreeMap<&Value, u32> {
    let mut records = BTreeMap::new();
    let is_record = |value: &Value| matches!(value, Value::Function(pairs) if pairs.len() > 1);
    for value in state.variables.values() {
        match value {
            Value::Set(values) | Value::Sequence(values) => {
                let found = values.iter().filter(|value| is_record(value));
                found.for_each(|value| *records.entry(value).or_default() += 1);
            }
            Value::Function(pairs) => {
                for (key, count) in pairs.iter().filter(|(key, _)| is_record(key)) {
                    let count = count.name().and_then(|count| count.parse().ok()).unwrap_or(1);
                    *records.entry(key).or_default() += count;
                }
            }
            _ => {}
        }
    }
    records.retain(|_, count| *count > 0);
    records
}

/// The node that a message names in one of these fields.
fn end<'a>(message: &Value, fields: &[&str], nodes: &'a [String]) -> Option<&'a str> {
    let named: BTreeSet<&str> = fields.iter().filter_map(|field| message.at(field)?.name()).collect();
    nodes.iter().find(|node| named.contains(node.as_str())).map(String::as_str)
}
