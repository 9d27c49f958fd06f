//! The "tidy" run on which moves are played: no faults, no workload and, by default, a constant latency. Also reads and
//! writes the first line of a text, which changes these settings.

use lightcone_sim::scenario::{CutRule, Entry, Latency, Network, spelling};
use lightcone_sim::validate::MAX_SERVERS;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario, sorted};
use serde_json::{Map, Value};

use crate::example;
use crate::model::{Deed, Move, letters};
use crate::play::Player;
use crate::text::{duration, exact, in_digits, quoted, split_head, split_outside_brackets};

/// A latency as within a data centre, so that a move ends long before a timer is due.
pub(crate) const LATENCY: Ns = Ns(100_000);
/// The latency for scenarios in which a node's clock is wrong. Such scenarios teach timestamps, so the timestamps of
/// two moves must differ by whole ms.
const STAMPED_LATENCY: Ns = Ns::ms(20);
const RANDOM_DELAYS: Latency = Latency::Uniform { min: Ns(50_000), max: Ns(150_000) };

/// A run with these settings, in which no move has been made.
pub fn tidy(scenario: Scenario, entry: &ProtocolEntry) -> Result<Scenario, String> {
    let player = Player::play(entry, with_tidy_network(bare(scenario), entry), &[Move::of(Deed::Boot)], 0);
    player.map(|player| player.scenario()).map_err(|stuck| stuck.why)
}

/// Whether the run has the random delays of `with_random_delays` rather than the constant `LATENCY`. `None` if it has
/// neither.
pub fn has_random_delays(scenario: &Scenario) -> Option<bool> {
    let latency = &scenario.network.latency;
    [Latency::Constant(LATENCY), RANDOM_DELAYS].contains(latency).then_some(*latency == RANDOM_DELAYS)
}

/// Switches random delays on or off. The caller must then replay the moves.
pub fn with_random_delays(mut scenario: Scenario, is_on: bool) -> Scenario {
    scenario.network.latency = if is_on { RANDOM_DELAYS } else { Latency::Constant(LATENCY) };
    scenario
}

/// The scenario's system, with nothing happening in it.
pub(crate) fn bare(mut scenario: Scenario) -> Scenario {
    scenario.script.clear();
    scenario.faults.clear();
    scenario.workload.count = Some(0);
    scenario.forget_moves();
    scenario
}

pub(crate) fn is_pinned_note(entry: &Entry) -> bool {
    matches!(entry.action, Action::Note { .. })
}

/// Adds the notes that are pinned to the events of `old`. They come last, so that the moves' entries keep their ids.
pub(crate) fn with_pinned_notes(mut scenario: Scenario, old: &Scenario) -> Scenario {
    for note in old.script.iter().filter(|entry| is_pinned_note(entry)) {
        scenario.push(note.at, note.action.clone());
    }
    scenario
}

/// Sets a constant latency, unless the protocol has its own network settings or time axis. Such a protocol teaches
/// something about durations, so it keeps its latency.
fn with_tidy_network(mut scenario: Scenario, entry: &ProtocolEntry) -> Scenario {
    let has_own_axis = entry.info.opens_with.iter().any(|setting| setting.starts_with("view.scale="));
    if scenario.network == Network::default() && !has_own_axis {
        let has_wrong_clock =
            scenario.clocks.values().any(|clock| clock.offset.unsigned_abs() > STAMPED_LATENCY.0);
        scenario.network.latency = Latency::Constant(if has_wrong_clock { STAMPED_LATENCY } else { LATENCY });
    }
    // Check cuts only on arrival, so that a late message can still be delivered after a partition has healed.
    scenario.network.cut_rule = CutRule::AtArrival;
    scenario
}

/// The default scenario for a text of moves, which the text's first line may then change. For a program, the settings
/// come from `base`.
fn usual(entry: &ProtocolEntry, nodes: Option<u16>, base: Option<&Scenario>) -> Scenario {
    if let Some(base) = base.filter(|_| entry.is_program()) {
        let network = if base.features().has_own_network { base.network.clone() } else { Network::default() };
        return with_tidy_network(
            bare(Scenario { nodes: nodes.unwrap_or(base.nodes), network, ..base.clone() }),
            entry,
        );
    }

    let settings = || entry.info.opens_with.iter().filter_map(|setting| setting.split_once('='));
    let nodes = nodes.or_else(|| settings().find(|(key, _)| *key == "nodes")?.1.parse().ok());
    let mut scenario = Scenario { protocol: entry.name.to_owned(), ..(entry.scenario)(nodes) };
    scenario.params.extend(
        settings().filter_map(|(key, text)| Some((key.strip_prefix("p.")?.to_owned(), parse_value(text)))),
    );
    (entry.info.fit)(&mut scenario);
    with_tidy_network(bare(scenario), entry)
}

pub(crate) fn protocol<'a>(name: &str, registry: &'a [ProtocolEntry]) -> Option<&'a ProtocolEntry> {
    let wanted = letters(name);
    let by =
        |name_of: fn(&ProtocolEntry) -> &str| registry.iter().find(|entry| letters(name_of(entry)) == wanted);
    by(|entry| entry.name).or_else(|| by(|entry| entry.title))
}

/// Reads a first line such as `raft with 5 servers, pre_vote = true`.
pub(crate) fn read<'a>(
    line: &str,
    registry: &'a [ProtocolEntry],
    base: Option<&Scenario>,
) -> Result<(&'a ProtocolEntry, Scenario), String> {
    let (name, settings) = split_head(line);
    let entry = protocol(&name, registry).ok_or_else(|| {
        let hint = spelling::hint(&letters(&name), &registry.iter().map(|it| it.name).collect::<Vec<_>>());
        format!(
            "{} is no protocol{hint}. The first line names one, such as `raft with 5 servers`",
            quoted(&name)
        )
    })?;
    let base = base.filter(|base| base.protocol == entry.name);
    if let Some(base) = base.filter(|base| base.has_moves() && write(base, entry) == line) {
        return Ok((entry, bare(base.clone())));
    }

    let settings: Vec<&str> = split_outside_brackets(&settings, ",")
        .into_iter()
        .flat_map(|it| split_outside_brackets(it, " and "))
        .collect();
    let (counts, others): (Vec<&str>, Vec<&str>) =
        settings.into_iter().partition(|it| server_count(it).is_some() && !is_parameter(entry, it));
    let nodes = counts.last().and_then(|it| server_count(it)).transpose()?;

    let (examples, others): (Vec<&str>, Vec<&str>) =
        others.into_iter().partition(|it| example::title(it).is_some());
    let mut scenario = match examples.last().and_then(|it| example::title(it)) {
        Some(title) => example::find(entry, title, nodes)?,
        None => usual(entry, nodes, base),
    };
    others.into_iter().try_for_each(|setting| apply_setting(&mut scenario, entry, setting))?;
    (entry.info.fit)(&mut scenario);
    if nodes.is_some_and(|nodes| nodes != scenario.nodes) {
        return Err(format!("with these parameters, {} has {} servers", entry.name, scenario.nodes));
    }
    Ok((entry, scenario))
}

/// Whether a setting such as `servers = 3` or `3 replicas` gives one of the protocol's parameters.
fn is_parameter(entry: &ProtocolEntry, setting: &str) -> bool {
    let key =
        setting.split_once('=').map(|(key, _)| key).or(setting.ends_with("replicas").then_some("replicas"));
    key.is_some_and(|key| entry.info.params.iter().any(|(name, _)| key.trim().eq_ignore_ascii_case(name)))
}

/// Reads `5 servers`, `nodes = 5` or `5`. `None` unless the setting counts servers.
fn server_count(setting: &str) -> Option<Result<u16, String>> {
    let setting = setting.to_ascii_lowercase();
    let words: Vec<&str> = setting.split([' ', '=']).filter(|word| !word.is_empty()).collect();
    let number = match words[..] {
        [number, "server" | "servers" | "node" | "nodes" | "replicas"] | ["servers" | "nodes", number] => {
            number
        }
        [number] if number.parse::<u64>().is_ok() => number,
        _ => return None,
    };

    let count = in_digits(number).parse().ok().filter(|count| (1..=MAX_SERVERS).contains(count));
    Some(count.ok_or_else(|| format!("a run has 1 to {MAX_SERVERS} servers, not {}", quoted(number))))
}

fn apply_setting(scenario: &mut Scenario, entry: &ProtocolEntry, setting: &str) -> Result<(), String> {
    let (key, text) = setting.split_once('=').or(setting.split_once(' ')).unwrap_or((setting, "true"));
    let (key, text) = if key.parse::<u64>().is_ok() { (text, key) } else { (key, text.trim()) };
    match key.trim().to_ascii_lowercase().as_str() {
        "random" if text.eq_ignore_ascii_case("delays") => scenario.network.latency = RANDOM_DELAYS,
        "latency" => scenario.network.latency = Latency::Constant(duration(text)?),
        "seed" => {
            scenario.seed =
                text.parse().map_err(|_| format!("a seed is a whole number, not {}", quoted(text)))?
        }
        name => {
            let name = name.replace([' ', '-'], "_");
            // A bare number means ns. Nobody who writes a small one means that.
            let is_small = text.parse::<u64>().is_ok_and(|ns| (1..Ns::ms(1).0).contains(&ns));
            if is_small && entry.durations().contains(&name.as_str()) {
                return Err(format!("{} needs a unit, as in `{name} = {text} ms`", quoted(setting)));
            }
            scenario.params.insert(name, parse_value(text));
        }
    }
    Ok(())
}

/// JSON, a time with its unit, or a word.
fn parse_value(text: &str) -> Value {
    let word = text.to_ascii_lowercase();
    let json = serde_json::from_str(text).or_else(|_| serde_json::from_str(&word)).ok();
    json.or_else(|| Some(duration(text).ok()?.0.into())).unwrap_or(Value::String(word))
}

pub(crate) fn write(scenario: &Scenario, entry: &ProtocolEntry) -> String {
    let usual = usual(entry, Some(scenario.nodes), Some(scenario));
    let mut settings =
        vec![format!("{} server{}", scenario.nodes, if scenario.nodes == 1 { "" } else { "s" })];

    match &scenario.network.latency {
        own if *own == usual.network.latency => {}
        own if *own == RANDOM_DELAYS => settings.push("random delays".to_owned()),
        Latency::Constant(latency) => settings.push(format!("latency {}", exact(*latency))),
        _ => {}
    }
    settings.extend((scenario.seed != usual.seed).then(|| format!("seed {}", scenario.seed)));

    let usual = all_params(&usual, entry);
    for (name, own) in all_params(scenario, entry).iter().filter(|(name, own)| usual.get(*name) != Some(own))
    {
        let text = match (own.as_u64(), own.as_str()) {
            (Some(ns), _) if entry.durations().contains(&name.as_str()) => exact(Ns(ns)),
            (_, Some(word)) if parse_value(word) == *own && letters(word) == word.replace('-', "") => {
                word.to_owned()
            }
            _ => own.to_string(),
        };
        settings.push(format!("{name} = {text}"));
    }
    format!("{} with {}", entry.name, settings.join(", "))
}

fn all_params(scenario: &Scenario, entry: &ProtocolEntry) -> Map<String, Value> {
    let mut all = (entry.default_params)().as_object().cloned().unwrap_or_default();
    all.extend(scenario.params.clone());
    all
}

/// Whether the scenario's network, clocks and node names survive being written as a text's first line and read back.
pub(crate) fn is_all_written(scenario: &Scenario, entry: &ProtocolEntry) -> bool {
    let program = entry.is_program().then_some(scenario);
    read(&write(scenario, entry), &[*entry], program).is_ok_and(|(_, read)| {
        read.network == scenario.network && read.clocks == scenario.clocks && read.names == scenario.names
    })
}

/// Like `read`, but keeps the settings of `base` that a first line cannot express: names, clocks and most of the network.
pub(crate) fn read_edited<'a>(
    line: &str,
    registry: &'a [ProtocolEntry],
    base: Option<&Scenario>,
) -> Result<(&'a ProtocolEntry, Scenario), String> {
    let (entry, mut scenario) = read(line, registry, base)?;
    let is_edited = |base: &&Scenario| base.protocol == entry.name && base.has_moves();
    let Some(base) = base.filter(is_edited).filter(|_| !example::is_named_in(line)) else {
        return Ok((entry, scenario));
    };
    let program = entry.is_program().then_some(base);
    let Ok((_, written)) = read(&write(base, entry), &[*entry], program) else {
        return Ok((entry, scenario));
    };

    // The protocol's own names and clocks depend on its parameters, so keep only those that a person has set.
    keep_changes(&mut scenario.names, &written.names, &base.names);
    keep_changes(&mut scenario.clocks, &written.clocks, &base.clocks);

    let is_latency_edited = scenario.network.latency != written.network.latency;
    let latency = if is_latency_edited { &scenario.network.latency } else { &base.network.latency }.clone();
    let has_own_network =
        base.network != Network { latency: base.network.latency.clone(), ..written.network };
    let network = if has_own_network { &base.network } else { &scenario.network }.clone();
    scenario.network = Network { latency, ..network };
    Ok((entry, scenario))
}

/// Makes the changes to `settings` that lead from `usual` to `own`.
fn keep_changes<T: Clone + PartialEq>(
    settings: &mut sorted::Map<NodeId, T>,
    usual: &sorted::Map<NodeId, T>,
    own: &sorted::Map<NodeId, T>,
) {
    let nodes = usual.iter().chain(own.iter()).map(|(&node, _)| node);
    for node in nodes.filter(|node| usual.get(node) != own.get(node)) {
        match own.get(&node) {
            Some(value) => _ = settings.insert(node, value.clone()),
            None => _ = settings.remove(&node),
        }
    }
}
