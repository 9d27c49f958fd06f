//! Named runs and their hashes, which must match natively, in WebAssembly, and across releases. Start with `cases` in
//! this file.
//!
//! `golden.txt` has a line per run. **Changing a run breaks links from earlier releases**: they open a different run
//! from the one that was saved. Only if that is intended, regenerate the file with
//!
//! ```text
//! RENEW_GOLDEN=1 cargo test --test hashes
//! ```

use std::collections::BTreeMap;
use std::hash::Hasher;

use lightcone_protocols::all;
use lightcone_sim::hash::PortableHasher;
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::TRANSPORT;
use lightcone_sim::scenario::Latency;
use lightcone_sim::session::Progress;
use lightcone_sim::trace::MessageRecord;
use lightcone_sim::{Ns, ProtocolEntry, Scenario, Session};
use lightcone_tests::models::chance;
use lightcone_tests::random::Random;

pub const GOLDEN: &str = include_str!("../golden.txt");

const RANDOM: u64 = 10;
/// The number of scenarios per protocol with all engine models enabled.
const EVERYTHING: u64 = 2;
/// The number of scenarios per protocol with all engine models, plus random slowdowns and suspensions.
const BY_CHANCE: u64 = 2;
/// The number of random scenarios per protocol that use the connection transport.
const OVER_CONNECTIONS: u64 = 3;
/// The number of individual message latencies in the golden file.
const LATENCIES: usize = 32;
/// A run with more events counts as non-terminating.
const MAX_EVENTS: u64 = 1_000_000;

#[derive(Clone, Debug)]
pub struct Case {
    pub name: String,
    pub protocol: &'static ProtocolEntry,
    pub scenario: Scenario,
}

impl Case {
    /// Runs to the end in batches of `stride` events, as the page does between frames.
    pub fn run(&self, stride: u64) -> Result<Box<dyn Session>, String> {
        let mut run = (self.protocol.start)(self.scenario.clone()).map_err(|error| self.wrong(&error))?;
        let mut strides = MAX_EVENTS / stride;
        while run.run_until(self.scenario.until, stride) == Progress::More {
            strides = strides.checked_sub(1).ok_or_else(|| self.wrong("it does not end"))?;
        }
        Ok(run)
    }

    /// Formats the run's entry in the golden file. The scenario is hashed separately, to distinguish changed input from
    /// changed behaviour.
    pub fn outcome(&self, run: &dyn Session) -> Result<String, String> {
        let json = serde_json::to_string(&self.scenario).map_err(|error| self.wrong(&error))?;
        let mut scenario = PortableHasher::default();
        scenario.write(json.as_bytes());
        Ok(format!(
            "scenario {}, {} events, run {}",
            hex(&scenario.finish_all()[..8]),
            run.trace().order().len(),
            hex(&run.hash(Key::end_of(self.scenario.until)))
        ))
    }

    fn wrong(&self, error: &(impl ToString + ?Sized)) -> String {
        format!("{}: {}", self.name, error.to_string())
    }
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Returns all cases. Each protocol has its default scenario, one with exponential latency, its examples, and random
/// scenarios with faults. Protocols that support connections also run over them.
pub fn cases() -> Result<Vec<Case>, String> {
    let mut cases = Vec::new();
    for protocol in all() {
        let mut add = |what: &str, scenario| {
            cases.push(Case { name: format!("{}, {what}", protocol.name), protocol, scenario });
        };
        add("as it opens", (protocol.scenario)(None));
        add("exponential latency", exponential(protocol));
        for (name, scenario) in (protocol.info.examples)() {
            add(&format!("example {name}"), scenario);
        }
        for seed in 0..RANDOM {
            add(&format!("random {seed}"), random(protocol, seed, as_it_is)?);
        }
        for seed in 0..EVERYTHING {
            add(&format!("everything {seed}"), everything(protocol, seed, as_it_is, false)?);
        }
        for seed in 0..BY_CHANCE {
            add(&format!("by chance {seed}"), everything(protocol, seed, as_it_is, true)?);
        }
    }
    for protocol in all().iter().filter(|protocol| protocol.connected.is_some()) {
        let mut add = |what: &str, scenario| {
            let name = format!("{} over connections, {what}", protocol.name);
            cases.push(Case { name, protocol, scenario });
        };
        add("as it opens", over_connections((protocol.scenario)(None)));
        for seed in 0..OVER_CONNECTIONS {
            add(&format!("random {seed}"), random(protocol, seed, over_connections)?);
        }
        add("everything 0", everything(protocol, 0, over_connections, false)?);
    }
    Ok(cases)
}

fn as_it_is(scenario: Scenario) -> Scenario {
    scenario
}

fn over_connections(mut scenario: Scenario) -> Scenario {
    scenario.params.insert(TRANSPORT.to_owned(), "connections".into());
    scenario
}

/// The default scenario with exponential latency, which exercises floating-point sampling.
fn exponential(protocol: &ProtocolEntry) -> Scenario {
    let mut scenario = (protocol.scenario)(None);
    scenario.network.latency = Latency::Exponential { min: Ns::ms(3), mean: Ns::ms(20) };
    scenario.until = Ns::s(4);
    scenario
}

fn random(
    protocol: &'static ProtocolEntry,
    seed: u64,
    carried: fn(Scenario) -> Scenario,
) -> Result<Scenario, String> {
    let mut random = Random::new(seed);
    let mut scenario = carried(random.scenario(protocol, 3..=5));
    let calm = Case { name: format!("{}, calm {seed}", protocol.name), protocol, scenario: scenario.clone() };
    random.add_faults(&mut scenario, &*calm.run(MAX_EVENTS)?, protocol.info.ops);
    Ok(scenario)
}

/// A random scenario with all network, clock and fault models. `by_chance` adds random slowdowns and suspensions.
fn everything(
    protocol: &'static ProtocolEntry,
    seed: u64,
    carried: fn(Scenario) -> Scenario,
    by_chance: bool,
) -> Result<Scenario, String> {
    let mut random = Random::new(seed);
    let mut scenario = carried(random.scenario(protocol, 3..=5));
    random.add_settings(&mut scenario);
    if by_chance {
        chance::add_settings(seed, &mut scenario);
    }
    let calm = Case { name: format!("{}, calm {seed}", protocol.name), protocol, scenario: scenario.clone() };
    let calm = calm.run(MAX_EVENTS)?;
    random.add_faults(&mut scenario, &*calm, protocol.info.ops);
    random.add_model_deeds(&mut scenario, &*calm, true);
    Ok(scenario)
}

/// Lists a run's first latencies, so that a sampling difference is visible directly, not only as a changed hash.
pub fn latencies(run: &dyn Session) -> Vec<(String, String)> {
    let latency = |(id, message): (MsgId, &MessageRecord)| {
        let took = message.natural.0.since(message.sent.0);
        (format!("latency of {id} to {}", message.to), format!("{} ns", took.0))
    };
    run.trace().messages().take(LATENCIES).map(latency).collect()
}

pub fn computed(cases: &[Case]) -> Result<Vec<(String, String)>, String> {
    let mut lines = Vec::new();
    for case in cases {
        let run = case.run(MAX_EVENTS)?;
        lines.push((case.name.clone(), case.outcome(&*run)?));
        if case.name == "raft, exponential latency" {
            lines.extend(latencies(&*run));
        }
    }
    Ok(lines)
}

pub fn unrecorded(golden: &str) -> Vec<&'static str> {
    let is_recorded = |name: &str| {
        golden.lines().any(|line| line.strip_prefix(name).is_some_and(|rest| rest.starts_with(", ")))
    };
    all().iter().map(|protocol| protocol.name).filter(|name| !is_recorded(name)).collect()
}

pub fn differences(golden: &str, lines: &[(String, String)]) -> Vec<String> {
    let mut golden: BTreeMap<&str, &str> = golden.lines().filter_map(|line| line.rsplit_once(": ")).collect();
    let mut differences = Vec::new();
    for (name, is) in lines {
        match golden.remove(name.as_str()) {
            None => differences.push(format!("`{name}` is new: {is}")),
            Some(was) if was != is => differences.push(format!("`{name}` was {was}, is {is}")),
            Some(_) => {}
        }
    }
    differences.extend(golden.keys().map(|name| format!("`{name}` is gone")));
    differences
}

pub fn written(lines: &[(String, String)]) -> String {
    lines.iter().map(|(name, is)| format!("{name}: {is}\n")).collect()
}
