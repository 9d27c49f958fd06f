//! Questions about a scenario that is being looked at: from its beginning, or from where its run has come to.

use lightcone_explore::{AnyStart, Budgets, Limits, Network, Strategy, Watched};
use lightcone_kit::model::{ScenarioSearch, Setup};
use lightcone_sim::chance::Chance;
use lightcone_sim::explored::LINEARIZABLE;
use lightcone_sim::ids::NodeId;
use lightcone_sim::registry::TRANSPORT;
use lightcone_sim::scenario::fill_op;
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::time::Ns;

use crate::{Model, Query, all};

/// What is asked of a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunQuestion {
    /// The moment of its run to begin at; `None`: where all nodes start.
    pub at: Option<Ns>,
    /// How many operations each client may call beyond those that its script asks for, as its workload says.
    pub calls: u16,
    /// What the network does.
    pub network: Network,
    /// What may go wrong.
    pub budgets: Budgets,
    /// What is watched.
    pub watched: Watched,
    /// When to give up.
    pub limits: Limits,
    /// How the search goes about it.
    pub strategy: Strategy,
}

impl RunQuestion {
    /// What is watched, in words, where a protocol has these properties.
    pub fn watched_among(&self, properties: &[&str]) -> Vec<String> {
        match &self.watched {
            Watched::All => properties.iter().map(|&name| name.to_owned()).collect(),
            Watched::Only(name) => vec![name.clone()],
            Watched::Shown(shown) => {
                let (servers, field, value) = (shown.servers.max(1), &shown.field, &shown.value);
                vec![format!("{servers} or more servers show {field} {value} at once")]
            }
            Watched::Nothing => vec!["nothing".to_owned()],
        }
    }
}

/// What can be asked of the scenarios of a protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Capabilities {
    /// The properties that are watched.
    pub properties: &'static [&'static str],
    /// Whether clients' calls can be held to an object: [`LINEARIZABLE`], from the start on.
    pub has_object: bool,
    /// The network that it is made for.
    pub network: Network,
    /// How many timers fire in a question that does not say it; `None`: any number. Where terms can grow without end, any
    /// number would never come to an end.
    pub timers: Option<u8>,
    /// How many operations each client calls in a question that does not say it: without any, some protocols do nothing.
    pub calls: u16,
    /// Whether there is so much to go through that a first question is better about [`few`].
    pub grows: bool,
}

/// The protocols whose scenarios can be searched.
fn searchable() -> impl Iterator<Item = (&'static Model, &'static ScenarioSearch)> {
    all().iter().filter_map(|model| Some((model, model.of_runs.as_ref()?)))
}

fn find(protocol: &str) -> Option<(&'static Model, &'static ScenarioSearch)> {
    searchable().find(|(model, _)| model.name == protocol)
}

/// What can be asked of the scenarios of a protocol; `None`: it cannot be gone through.
pub fn askable(protocol: &str) -> Option<Capabilities> {
    let (model, &ScenarioSearch { properties, has_object, timers, calls, grows, .. }) = find(protocol)?;
    let timers = timers.or(u8::try_from(model.usual("timeouts")).ok().filter(|&most| most > 0));
    Some(Capabilities { properties, has_object, network: model.network, timers, calls, grows })
}

/// Whether a protocol keeps its promises only if messages arrive in time, so that [`ask_synchronous`] is the fair question.
pub fn assumes_synchrony(protocol: &str) -> bool {
    find(protocol).is_some_and(|(model, _)| model.usual("synchronous") != 0)
}

/// So many servers show most of what can go wrong.
const FEW: u16 = 3;

/// A scenario's first client and few of its servers, alone: all that they can do can be gone through.
pub fn few(scenario: &Scenario) -> Scenario {
    let mut few = Scenario {
        params: scenario.params.clone(),
        workload: scenario.workload.clone(),
        seed: scenario.seed,
        until: scenario.until,
        ..Scenario::new(&scenario.protocol, scenario.nodes.min(FEW))
    };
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

/// Puts a question to a scenario, or says in a sentence why it cannot be asked.
pub fn ask(scenario: &Scenario, question: &RunQuestion) -> Result<Query, String> {
    query(scenario, question, false)
}

/// Like [`ask`], with bounded delays: a message arrives before any timer fires that was set after it was sent.
///
/// It can be asked only from the start: at a moment of a run it is not known which timers must wait for which messages.
pub fn ask_synchronous(scenario: &Scenario, question: &RunQuestion) -> Result<Query, String> {
    query(scenario, question, true)
}

fn query(scenario: &Scenario, question: &RunQuestion, is_synchronous: bool) -> Result<Query, String> {
    let Some((_, of_runs)) = find(&scenario.protocol) else {
        let names: Vec<&str> = searchable().map(|(model, _)| model.name).collect();
        return Err(format!("{} cannot be explored. The models are {}", scenario.protocol, names.join(", ")));
    };
    if scenario.params.contains_key(TRANSPORT) {
        return Err("runs over connections cannot be explored".to_owned());
    }
    may_ask(question)?;
    if let Some(why) = (of_runs.refusal)(scenario, &question.watched) {
        return Err(why.to_owned());
    }
    let model = (of_runs.make)(scenario).map_err(|error| error.0)?;
    let start = question.at.map(|at| AnyStart::of(model.runs(), scenario, at)).transpose()?;
    let setup = setup(scenario, question, of_runs.properties, start.as_ref().map_or(&[], AnyStart::asking));
    let query = Setup { is_synchronous, ..setup }.query(model, start, None)?;
    Ok(Query { assumed: assumed(question, query.assumed), ..query })
}

/// `waiting` says of each client whether a call of it is under way.
fn setup(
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
            // It stands for the call that is under way.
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

/// What is assumed, and what the question adds to it.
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

/// Says in a sentence what cannot be asked.
fn may_ask(question: &RunQuestion) -> Result<(), String> {
    may_reduce(question)?;
    if question.watched.is_only(LINEARIZABLE) && question.at.is_some() {
        return Err("earlier answers to clients are unknown at this moment: search from the start".to_owned());
    }
    Ok(())
}

/// Says in a sentence where partial-order reduction would leave nothing out; symmetry is judged where it is used.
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

/// What a client may yet call: what the script asks of it after the moment, then what its workload does.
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
        let op = workload.ops.get(usize::from(n) % workload.ops.len().max(1))?;
        Some(fill_op(&op.op, Chance::new(scenario.seed), client, u32::from(n) + 1))
    });
    scripted.into_iter().map(|(_, op)| op).chain(drawn).collect()
}
