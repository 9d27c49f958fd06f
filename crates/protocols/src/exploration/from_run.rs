//! Builds a search from a scenario, starting at boot or at a point in its run.

use lightcone_building_blocks::model::{ScenarioSearch, Setup};
use lightcone_explore::{AnyStart, Budgets, Limits, Network, Strategy, Watched};
use lightcone_sim::chance::Chance;
use lightcone_sim::exploration::explored::LINEARIZABLE;
use lightcone_sim::protocol::given::Given;
use lightcone_sim::protocol::{TRANSPORT, program};
use lightcone_sim::scenario::fill_op;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use crate::exploration::{Model, Query, Question, Setting, Settings, all};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunQuestion {
    /// The time in the run to start from, or `None` to start from boot.
    pub at: Option<Ns>,
    /// The number of workload operations that each client may call after its scripted ones.
    pub calls: u16,
    pub network: Network,
    pub budgets: Budgets,
    pub watched: Watched,
    pub limits: Limits,
    pub strategy: Strategy,
}

impl RunQuestion {
    /// Describes what a search watches. `properties` are those that it checks.
    pub fn watched_among(&self, properties: &[&str]) -> Vec<String> {
        match &self.watched {
            Watched::All | Watched::Only(_) => properties.iter().map(|&name| name.to_owned()).collect(),
            Watched::Shown(shown) => {
                let (servers, field, value) = (shown.servers.max(1), &shown.field, &shown.value);
                vec![format!("{servers} or more servers show {field} {value} at once")]
            }
            Watched::Nothing => vec!["nothing".to_owned()],
        }
    }
}

/// A protocol's supported checks and default search options.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Capabilities {
    pub properties: &'static [&'static str],
    /// Whether [`LINEARIZABLE`] can be checked. That check must start from boot.
    pub has_object: bool,
    /// The network that the protocol is designed for.
    pub network: Network,
    /// The default limit on timer firings, or `None` for no limit. Protocols with unbounded terms need a limit for the
    /// search to end.
    pub timers: Option<u8>,
    /// The default number of operations per client. Some protocols do nothing without any.
    pub calls: u16,
    /// Whether the state space is so large that a first search should use the scenario reduced by [`few`].
    pub grows: bool,
}

fn searchable_models() -> impl Iterator<Item = (&'static Model, &'static ScenarioSearch)> {
    all().iter().filter_map(|model| Some((model, model.of_runs.as_ref()?)))
}

fn find(protocol: &str) -> Option<(&'static Model, &'static ScenarioSearch)> {
    searchable_models().find(|(model, _)| model.name == protocol)
}

/// Returns a protocol's search options, or `None` if its scenarios cannot be explored.
pub fn askable(protocol: &str) -> Option<Capabilities> {
    let (model, &ScenarioSearch { properties, has_object, timers, calls, grows, .. }) = find(protocol)?;
    let timers = timers.or(u8::try_from(model.usual("timeouts")).ok().filter(|&most| most > 0));
    Some(Capabilities { properties, has_object, network: model.network, timers, calls, grows })
}

/// Like [`askable`]. If the scenario runs a program, the properties and `has_object` are those that the program
/// declares.
pub fn askable_in(scenario: &Scenario) -> Option<Capabilities> {
    let usual = askable(&scenario.protocol)?;
    let own = program::source(scenario).map(|_| crate::javascript::capabilities(scenario));
    Some(own.map_or(usual, |(properties, has_object)| Capabilities { properties, has_object, ..usual }))
}

/// Builds a search of a scenario's program from the settings of `lightcone explore`.
pub fn ask_program(scenario: &Scenario, question: &Question) -> Result<Query, String> {
    let (model, capabilities) =
        find(&scenario.protocol).zip(askable_in(scenario)).ok_or("this is not a program")?;
    let settings = Settings::new(&question.set, PROGRAM_SETTINGS)?;
    if let Some((name, _)) =
        question.set.iter().find(|(name, _)| ["ticks", "apart", "idle"].contains(&name.as_str()))
    {
        return Err(format!("`{name}` cannot be set for a program"));
    }
    let known: Vec<&str> = capabilities
        .properties
        .iter()
        .copied()
        .chain(capabilities.has_object.then_some(LINEARIZABLE))
        .collect();
    let watched = match &question.property {
        Some(name) if known.contains(&name.as_str()) => Watched::Only(name.clone()),
        Some(name) => {
            return Err(format!("`{name}` is not checked here. The properties are {}", known.join(", ")));
        }
        None => Watched::All,
    };
    let mut scenario = scenario.clone();
    let usual = |name, usual| settings.number(name).map(|given: u16| if given == 0 { usual } else { given });
    (scenario.nodes, scenario.workload.clients) =
        (usual("servers", scenario.nodes)?, usual("clients", scenario.workload.clients)?);
    let (network, budgets) = (question.network.unwrap_or(model.0.network), settings.budgets()?);
    let Question { limits, strategy, .. } = *question;
    let asked = RunQuestion {
        at: None,
        calls: settings.number("calls")?,
        network,
        budgets,
        watched,
        limits,
        strategy,
    };
    query(&scenario, &asked, settings.number::<u64>("synchronous")? != 0)
}

const PROGRAM_SETTINGS: &[Setting] = &[
    ("servers", "servers; 0: as many as the program says", 0),
    ("clients", "clients; 0: as many as the program says", 0),
    ("calls", "calls of each client", 1),
    ("timeouts", "timers that may fire, in all; 0: any number", 1),
];

/// Returns whether a protocol is correct only with bounded delays, and so should be checked with [`ask_synchronous`].
pub fn assumes_synchrony(protocol: &str) -> bool {
    find(protocol).is_some_and(|(model, _)| model.usual("synchronous") != 0)
}

/// Three servers are enough to expose most bugs.
const MAX_SERVERS: u16 = 3;

/// Reduces a scenario to its first client and at most three servers, so that it can be explored completely.
pub fn few(scenario: &Scenario) -> Scenario {
    let mut few = Scenario {
        params: scenario.params.clone(),
        call_names: scenario.call_names.clone(),
        workload: scenario.workload.clone(),
        seed: scenario.seed,
        until: scenario.until,
        ..Scenario::new(&scenario.protocol, scenario.nodes.min(MAX_SERVERS))
    };
    // Drop the given initial state: with fewer servers, its majorities would be different.
    if few.nodes < scenario.nodes && Given::of(scenario).is_some() {
        Given::default().write_to(&mut few);
    }
    few.workload.clients = few.workload.clients.min(1);
    if let Some((_, of_runs)) = find(&scenario.protocol) {
        (of_runs.few)(&mut few);
    }
    for entry in &scenario.script {
        match &entry.action {
            Action::Op { client, op, .. } if client.number() == 0 => {
                few.push(entry.at, Action::Op { client: *client, op: op.clone(), node: None });
            }
            _ => {}
        }
    }
    few
}

pub fn ask(scenario: &Scenario, question: &RunQuestion) -> Result<Query, String> {
    query(scenario, question, false)
}

/// Like [`ask`], with bounded delays: a message arrives before any timer fires that was set after it was sent.
///
/// The search must start from boot, because a run does not record which timers must wait for which messages.
pub fn ask_synchronous(scenario: &Scenario, question: &RunQuestion) -> Result<Query, String> {
    query(scenario, question, true)
}

fn query(scenario: &Scenario, question: &RunQuestion, is_synchronous: bool) -> Result<Query, String> {
    let Some((_, of_runs)) = find(&scenario.protocol) else {
        let names: Vec<&str> = searchable_models().map(|(model, _)| model.name).collect();
        return Err(format!("{} cannot be explored. The models are {}", scenario.protocol, names.join(", ")));
    };
    if scenario.params.contains_key(TRANSPORT) {
        return Err("runs over connections cannot be explored".to_owned());
    }
    may_ask(question)?;
    if question.watched.is_only(LINEARIZABLE) && Given::of(scenario).is_some() {
        return Err("the answers that clients got before the given state are unknown".to_owned());
    }
    if let Some(why) = (of_runs.refusal)(scenario, &question.watched) {
        return Err(why.to_owned());
    }
    let model = (of_runs.make)(scenario).map_err(|error| error.0)?;
    let start = question.at.map(|at| AnyStart::of(model.runs(), scenario, at)).transpose()?;
    let properties = askable_in(scenario).map_or(of_runs.properties, |it| it.properties);
    let setup = setup(scenario, question, properties, start.as_ref().map_or(&[], AnyStart::asking));
    let narrowed = program::source(scenario).map(crate::javascript::assumptions);
    let query = Setup { is_synchronous, ..setup }.query(model, start, narrowed)?;
    Ok(Query { assumed: assumed(question, query.assumed), ..query })
}

/// Builds the configuration of a search from a scenario. `waiting[i]` is true if client `i` has a pending call when the
/// search starts.
pub(crate) fn setup(
    scenario: &Scenario,
    question: &RunQuestion,
    properties: &'static [&'static str],
    waiting: &[bool],
) -> Setup {
    let RunQuestion { network, budgets, limits, strategy, .. } = *question;
    let nodes = scenario.node_set();
    let calls_of = |client: u16| {
        let mut texts = calls(scenario, NodeId::client(client), question);
        if waiting.get(usize::from(client)) == Some(&true) && !texts.is_empty() {
            // Insert a placeholder for the pending call, which counts as the client's first.
            texts.insert(0, texts[0].clone());
        }
        texts
    };
    Setup {
        base: Scenario { script: Vec::new(), ..scenario.clone() },
        nodes,
        network,
        budgets,
        calls: (0..nodes.clients).map(calls_of).collect(),
        watched: question.watched.clone(),
        properties,
        idle_waits: false,
        ticks: None,
        is_synchronous: false,
        limits,
        strategy,
    }
}

fn assumed(question: &RunQuestion, mut assumed: Vec<String>) -> Vec<String> {
    if let Some(at) = question.at {
        assumed.insert(0, format!("from {} ms of this run on", at.0 / 1_000_000));
    }
    if question.strategy.symmetry {
        assumed.push("states that differ only in the names of interchangeable nodes count as one".to_owned());
    }
    if question.strategy.por {
        assumed.push("independent steps are not tried in every order".to_owned());
    }
    assumed
}

fn may_ask(question: &RunQuestion) -> Result<(), String> {
    may_reduce(question)?;
    if question.watched.is_only(LINEARIZABLE) && question.at.is_some() {
        return Err("earlier answers to clients are unknown at this moment: search from the start".to_owned());
    }
    Ok(())
}

/// Rejects partial-order reduction if it would have no effect. Symmetry is validated when the search is created.
fn may_reduce(question: &RunQuestion) -> Result<(), String> {
    let refused = |why: &str| Err(format!("no partial-order reduction: {why}"));
    match question {
        RunQuestion { strategy: Strategy { por: false, .. }, .. } => Ok(()),
        RunQuestion { watched: Watched::Shown(_), .. } => refused("any step may change what servers show"),
        RunQuestion { watched, .. } if watched.is_only(LINEARIZABLE) => {
            refused("what clients see depends on the order of all their calls")
        }
        RunQuestion { network: Network::Shared, .. } => {
            refused("with shared variables, no steps are independent")
        }
        _ => Ok(()),
    }
}

/// Returns a client's remaining operations: the scripted ones after the start time, then those from the workload.
fn calls(scenario: &Scenario, client: NodeId, question: &RunQuestion) -> Vec<String> {
    let scripted = scenario.script.iter().filter(|entry| question.at.is_none_or(|at| entry.at > at));
    let mut scripted: Vec<_> = scripted
        .filter_map(|entry| match &entry.action {
            Action::Op { client: caller, op, .. } if *caller == client => Some((entry.at, op.clone())),
            _ => None,
        })
        .collect();
    scripted.sort_by_key(|&(at, _)| at);
    let workload = &scenario.workload;
    let drawn = (0..question.calls).filter_map(|n| {
        // In a program, each client starts at a different operation of the workload, so that a read and a write can
        // overlap even with one call per client.
        let first = program::source(scenario).map_or(0, |_| client.number());
        let op = workload.ops.get((usize::from(first) + usize::from(n)) % workload.ops.len().max(1))?;
        Some(fill_op(&op.op, Chance::new(scenario.seed), client, u32::from(n) + 1))
    });
    scripted.into_iter().map(|(_, op)| op).chain(drawn).collect()
}
