//! A system that can be explored by name, and how a question about it becomes a search.

use lightcone_explore::{NEVER_STUCK, Narrowed, Network, Watched};
use lightcone_protocols::Registered;
use lightcone_sim::explored::{Explored, LINEARIZABLE, Modelled, System};
use lightcone_sim::ids::Nodes;
use lightcone_sim::run::{Run, Starter};
use lightcone_sim::scenario::Scenario;
use serde_json::Value;

use crate::query::{Query, Setup};
use crate::settings::{FAULTS, Question, Setting, Settings};

/// A system that can be explored by name.
#[derive(Clone, Copy, Debug)]
pub struct Model {
    /// Its name.
    pub name: &'static str,
    /// One sentence on what it is.
    pub summary: &'static str,
    /// The network that it is made for.
    pub network: Network,
    /// Its own settings.
    pub settings: &'static [Setting],
    /// Settings that break a property, and the property, where the model says so.
    pub broken_by: &'static [(&'static [(&'static str, u64)], &'static str)],
    pub(crate) ask: fn(Context<'_>) -> Result<Query, String>,
}

impl Model {
    /// The small system that a protocol brings, whether or not it is registered.
    pub const fn of<P: Modelled>() -> Model {
        Model::with::<P>(|context| context.own_system::<P>(Run::start))
    }

    /// The same for a registered protocol, with much less to compile.
    pub(crate) const fn registered<P: Modelled + Registered>() -> Model {
        Model::with::<P>(|context| context.own_system(P::start_run))
    }

    const fn with<P: Modelled>(ask: fn(Context<'_>) -> Result<Query, String>) -> Model {
        Model {
            name: P::NAME,
            summary: P::SUMMARY,
            network: Network::Multiset,
            settings: P::SETTINGS,
            broken_by: P::BROKEN_BY,
            ask,
        }
    }

    /// The usual value of a setting.
    pub(crate) fn usual(&self, setting: &str) -> u64 {
        let settings = self.settings.iter().chain(FAULTS);
        settings.into_iter().find(|(name, ..)| *name == setting).map_or(0, |(_, _, usual)| *usual)
    }

    /// Puts a question to it, or says in a sentence what is wrong with the question.
    pub fn ask(&self, question: &Question) -> Result<Query, String> {
        let settings = Settings::new(&question.set, self.settings)?;
        (self.ask)(Context { settings, network: question.network.unwrap_or(self.network), question })
    }
}

/// A question with its settings read.
pub(crate) struct Context<'a> {
    pub settings: Settings<'a>,
    network: Network,
    pub question: &'a Question,
}

impl Context<'_> {
    /// The setting of this name.
    pub fn number<T: TryFrom<u64> + std::fmt::Display>(&self, name: &str) -> Result<T, String> {
        self.settings.number(name)
    }

    /// The variant whose number is set.
    pub fn variant<T: Copy>(&self, variants: &[T]) -> Result<T, String> {
        let number: usize = self.number("variant")?;
        variants.get(number).copied().ok_or_else(|| format!("there are variants 0 to {}", variants.len() - 1))
    }

    /// The search, for so many servers and no clients.
    pub fn search<P: Explored + Registered>(&self, params: P::Params, servers: u16) -> Result<Query, String> {
        self.with_clients::<P>(params, servers, &[])
    }

    /// The search, for so many servers and a client for each of these lists of operations.
    pub fn with_clients<P: Explored + Registered>(
        &self,
        params: P::Params,
        servers: u16,
        ops: &[Vec<String>],
    ) -> Result<Query, String> {
        self.narrowed::<P>(params, servers, ops, None, P::start_run)
    }

    /// The search through the small system that a protocol brings.
    fn own_system<P: Modelled>(&self, starter: Starter<P>) -> Result<Query, String> {
        let System { params, servers, calls } = P::system(&|name| self.number(name).unwrap_or_default())?;
        let servers = u16::try_from(servers).map_err(|_| format!("there cannot be {servers} servers"))?;
        self.narrowed(params, servers, &calls, None, starter)
    }

    /// A search that may leave out some schedules.
    pub fn narrowed<P: Explored>(
        &self,
        params: P::Params,
        servers: u16,
        ops: &[Vec<String>],
        narrowed: Option<Narrowed<P>>,
        starter: Starter<P>,
    ) -> Result<Query, String> {
        let watched = watched(self.question, P::PROPERTIES, P::SOMETIMES, P::OBJECT.is_some())?;
        let base = base(P::NAME, servers, serde_json::to_value(&params));
        let setup = self.setup(base, ops, watched, P::PROPERTIES)?;
        let space = setup.space(P::new(params, setup.nodes)?, narrowed, starter)?;
        setup.query(space.into(), narrowed.map(|narrowed| narrowed.words))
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

/// What a question watches among all that a protocol can break or show, or a sentence on what there is.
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
    if all.contains(&name.as_str()) {
        return Ok(Watched::Only(name.clone()));
    }
    Err(format!("`{name}` is not checked here. The properties are {}", all.join(", ")))
}
