//! Models (small configurations of a protocol) for the explorer, and the code that builds a search from a `Question`:
//! the user's choice of settings, network and property.

mod query;
mod settings;

use lightcone_explore::{AnyModel, NEVER_STUCK, Narrowed, Network, Runs, Watched};
use lightcone_sim::exploration::explored::{Explored, LINEARIZABLE, Modelled, System};
use lightcone_sim::monitor::find_named;
use lightcone_sim::protocol::start_session;
use lightcone_sim::validate::{self, BadScenario};
use lightcone_sim::{Nodes, Scenario};
use serde_json::Value;

pub use query::{Exploring, Query, Setup};
pub use settings::{FAULTS, Question, Setting, Settings, UNIT};

/// A protocol whose schedules can be searched. Most protocols get this by implementing [`Modelled`]. Implement it
/// directly if the default network should not be `Network::Multiset`, or if the search should skip some schedules.
pub trait Searched {
    const MODEL: Model;
}

impl<P: Modelled> Searched for P {
    const MODEL: Model = Model::of::<P>();
}

/// A small configuration of a protocol, which the explorer finds by `name`.
#[derive(Clone, Copy, Debug)]
pub struct Model {
    pub name: &'static str,
    pub summary: &'static str,
    /// The default network.
    pub network: Network,
    /// The model's own settings, in addition to `FAULTS`.
    pub settings: &'static [Setting],
    /// Settings known to break a property, each with that property's name.
    pub broken_by: &'static [(&'static [(&'static str, u64)], &'static str)],
    pub ask: fn(Context<'_>) -> Result<Query, String>,
    /// Options for searching from a user's scenario; `None` if only the model can be searched.
    pub of_runs: Option<ScenarioSearch>,
}

/// Options for a search that starts from a user's scenario instead of the model.
#[derive(Clone, Copy, Debug)]
pub struct ScenarioSearch {
    pub properties: &'static [&'static str],
    /// Whether the protocol has a sequential specification to check linearizability against.
    pub has_object: bool,
    /// The default limit on timer firings; `None`: use the default of the model's `timeouts` setting.
    pub timers: Option<u8>,
    /// The default number of operations per client.
    pub calls: u16,
    /// Whether the state space grows so fast that a first search should use only a few nodes.
    pub grows: bool,
    /// Adapts a scenario's parameters to a reduced number of nodes (see `grows`).
    pub few: fn(&mut Scenario),
    /// Returns a reason to refuse the search, if its answer would be misleading.
    pub refusal: fn(&Scenario, &Watched) -> Option<&'static str>,
    /// Builds the protocol with a scenario's parameters and nodes.
    pub make: fn(&Scenario) -> Result<AnyModel, BadScenario>,
}

impl ScenarioSearch {
    pub const fn usual<P: Explored>() -> ScenarioSearch {
        ScenarioSearch {
            properties: P::PROPERTIES,
            has_object: P::OBJECT.is_some(),
            timers: None,
            calls: 0,
            grows: false,
            few: |_| {},
            refusal: |_, _| None,
            make: |scenario| Ok(any_model::<P>(validate::protocol(scenario)?, scenario.node_set(), None)),
        }
    }
}

fn any_model<P: Explored>(protocol: P, nodes: Nodes, narrowed: Option<Narrowed<P>>) -> AnyModel {
    AnyModel::new(protocol, nodes, narrowed, Runs::of::<P>(start_session::<P>))
}

impl Model {
    /// Builds the model from a protocol's `Modelled` implementation. The protocol need not be listed in `chapter!`.
    pub const fn of<P: Modelled>() -> Model {
        Model {
            settings: P::SETTINGS,
            broken_by: P::BROKEN_BY,
            ..Model::new::<P>(|context| context.own_system::<P>())
        }
    }

    /// Creates a model that has no settings of its own, on a network that may reorder any messages.
    pub const fn new<P: Explored>(ask: fn(Context<'_>) -> Result<Query, String>) -> Model {
        Model {
            name: P::NAME,
            summary: P::SUMMARY,
            network: Network::Multiset,
            settings: &[],
            broken_by: &[],
            ask,
            of_runs: Some(ScenarioSearch::usual::<P>()),
        }
    }

    /// The default value of a setting; 0 if the setting is unknown.
    pub fn usual(&self, setting: &str) -> u64 {
        let settings = self.settings.iter().chain(FAULTS);
        settings.into_iter().find(|(name, ..)| *name == setting).map_or(0, |(_, _, usual)| *usual)
    }

    /// Builds the search for a question, or returns a message saying why the question is invalid.
    pub fn ask(&self, question: &Question) -> Result<Query, String> {
        let settings = Settings::new(&question.set, self.settings)?;
        (self.ask)(Context { settings, network: question.network.unwrap_or(self.network), question })
    }
}

/// A protocol's checkable properties, copied from its constants for non-generic code.
struct Watchable {
    protocol: &'static str,
    properties: &'static [&'static str],
    sometimes: &'static [&'static str],
    has_object: bool,
}

fn server_count(servers: u64) -> Result<u16, String> {
    u16::try_from(servers).map_err(|_| format!("there cannot be {servers} servers"))
}

/// A question with validated settings.
pub struct Context<'a> {
    settings: Settings<'a>,
    network: Network,
    question: &'a Question,
}

impl Context<'_> {
    pub fn number<T: TryFrom<u64> + std::fmt::Display>(&self, name: &str) -> Result<T, String> {
        self.settings.number(name)
    }

    fn reader(&self) -> impl Fn(&str) -> u64 {
        |name| self.number(name).unwrap_or_default()
    }

    pub fn variant<T: Copy>(&self, variants: &[T]) -> Result<T, String> {
        let number: usize = self.number("variant")?;
        variants.get(number).copied().ok_or_else(|| format!("there are variants 0 to {}", variants.len() - 1))
    }

    pub fn search<P: Explored>(&self, params: P::Params, servers: u16) -> Result<Query, String> {
        self.with_clients::<P>(params, servers, &[])
    }

    pub fn with_clients<P: Explored>(
        &self,
        params: P::Params,
        servers: u16,
        ops: &[Vec<String>],
    ) -> Result<Query, String> {
        self.narrowed::<P>(params, servers, ops, None)
    }

    fn own_system<P: Modelled>(&self) -> Result<Query, String> {
        let System { params, servers, calls } = P::system(&self.reader())?;
        self.narrowed::<P>(params, server_count(servers)?, &calls, None)
    }

    /// Builds a search. If `narrowed` is given, it restricts which schedules are explored.
    pub fn narrowed<P: Explored>(
        &self,
        params: P::Params,
        servers: u16,
        ops: &[Vec<String>],
        narrowed: Option<Narrowed<P>>,
    ) -> Result<Query, String> {
        let watchable = &const {
            let (protocol, properties, sometimes) = (P::NAME, P::PROPERTIES, P::SOMETIMES);
            Watchable { protocol, properties, sometimes, has_object: P::OBJECT.is_some() }
        };
        let json = serde_json::to_value(&params);
        let make = &|nodes| Ok(any_model(P::new(params.clone(), nodes)?, nodes, narrowed));
        self.query(watchable, (servers, ops), json, make, narrowed.map(|narrowed| narrowed.words))
    }

    /// The non-generic part of [`Context::narrowed`], compiled once.
    fn query(
        &self,
        watchable: &Watchable,
        (servers, calls): (u16, &[Vec<String>]),
        params: serde_json::Result<Value>,
        make: &dyn Fn(Nodes) -> Result<AnyModel, String>,
        narrowed: Option<&str>,
    ) -> Result<Query, String> {
        let Watchable { protocol, properties, sometimes, has_object } = *watchable;
        let watched = watched(self.question, properties, sometimes, has_object)?;
        let setup = self.setup(base(protocol, servers, params), calls, watched, properties)?;
        let model = make(setup.nodes)?;
        setup.query(model, None, narrowed)
    }

    fn setup(
        &self,
        base: Scenario,
        calls: &[Vec<String>],
        watched: Watched,
        properties: &'static [&'static str],
    ) -> Result<Setup, String> {
        Ok(Setup {
            nodes: Nodes { servers: base.nodes, clients: calls.len() as u16 },
            base,
            network: self.network,
            budgets: self.settings.budgets()?,
            calls: calls.to_vec(),
            watched,
            properties,
            idle_waits: self.number::<u64>("idle")? == 0,
            ticks: self.settings.ticks(false)?,
            is_synchronous: self.number::<u64>("synchronous")? != 0,
            limits: self.question.limits,
            strategy: self.question.strategy,
        })
    }
}

fn base(protocol: &str, servers: u16, params: serde_json::Result<Value>) -> Scenario {
    let mut base = Scenario::new(protocol, servers);
    if let Ok(Value::Object(params)) = params {
        base.params = params;
    }
    base
}

fn watched(
    question: &Question,
    properties: &[&str],
    sometimes: &[&str],
    has_object: bool,
) -> Result<Watched, String> {
    let Some(name) = &question.property else { return Ok(Watched::All) };
    let linearizable = has_object.then_some(LINEARIZABLE);
    let all = properties.iter().chain(sometimes).copied().chain(linearizable).chain([NEVER_STUCK]);
    let all: Vec<&str> = all.collect();
    if let Some(property) = find_named(&all, name) {
        return Ok(Watched::Only(property.to_owned()));
    }
    Err(format!("`{name}` is not checked here. The properties are {}", all.join(", ")))
}
