//! Type-erased registry entries, for starting a protocol by name.

use serde_json::{Map, Value};

use crate::engine::{BadParams, Engine, Factory};
use crate::protocol::{Info, default_scenario, spoken};
use crate::validate::BadScenario;
use crate::{Nodes, Protocol, Run, Scenario, Session};

/// Starts a run of a valid scenario. Nothing has happened in it yet.
pub type Start = fn(Scenario) -> Result<Box<dyn Session>, BadScenario>;

pub fn start_session<P: Protocol>(scenario: Scenario) -> Result<Box<dyn Session>, BadScenario> {
    start_with(scenario, Factory::of::<P>(), session::<P>)
}

/// Wraps an engine in a typed [`Run`], to which [`Session::as_any`] can be downcast.
type IntoSession = fn(Box<Engine>) -> Box<dyn Session>;

fn session<P: Protocol>(engine: Box<Engine>) -> Box<dyn Session> {
    Box::new(Run::<P>::of(engine))
}

fn start_with(
    scenario: Scenario,
    factory: &'static Factory,
    session: IntoSession,
) -> Result<Box<dyn Session>, BadScenario> {
    Engine::start(scenario, factory).map(session)
}

/// Starts a run of an edited scenario, reusing the unaffected prefix of an earlier run. Returns `None` if nothing can
/// be reused.
pub type Resume = fn(&dyn Session, &Scenario) -> Result<Option<Box<dyn Session>>, BadScenario>;

pub fn resume<P: Protocol>(
    run: &dyn Session,
    scenario: &Scenario,
) -> Result<Option<Box<dyn Session>>, BadScenario> {
    match run.as_any().downcast_ref::<Run<P>>() {
        Some(run) => resume_with(&run.engine, scenario, session::<P>),
        None => Ok(None),
    }
}

fn resume_with(
    engine: &Engine,
    scenario: &Scenario,
    session: IntoSession,
) -> Result<Option<Box<dyn Session>>, BadScenario> {
    if scenario.protocol != engine.scenario.protocol {
        return Ok(None);
    }
    Ok(engine.resumed(scenario)?.map(session))
}

fn check_op(factory: &Factory, text: &str) -> Result<String, String> {
    (factory.parse_op)(text).map(|op| format!("{op:#}"))
}

fn check_params(factory: &Factory, params: Value, nodes: Nodes) -> Result<(), String> {
    (factory.make)(Some(params), nodes).map(drop).map_err(|error| match error {
        BadParams::Unreadable(error) => error.to_string(),
        BadParams::Refused(why) => why,
    })
}

/// The name of the parameter that selects connections or datagrams. Setting it wraps a protocol in the connection
/// layer, if it has [`ProtocolEntry::connected`].
pub const TRANSPORT: &str = "transport";

/// A type-erased protocol: its metadata and entry points.
#[derive(Clone, Copy, Debug)]
pub struct ProtocolEntry {
    /// Name on the command line, in files and links: `raft`.
    pub name: &'static str,
    /// The display name: `Raft`.
    pub title: &'static str,
    pub summary: &'static str,
    pub info: Info,
    /// False for a [placeholder](ProtocolEntry::elsewhere).
    pub is_loaded: bool,
    /// The protocol's [`default_scenario`].
    pub scenario: fn(Option<u16>) -> Scenario,
    /// Returns the default parameters as a JSON object.
    pub default_params: fn() -> Value,
    pub start: Start,
    pub resume: Resume,
    /// Parses a call, and returns it in its alternate form, `{:#}`.
    pub check_op: fn(&str) -> Result<String, String>,
    pub check_params: fn(Value, Nodes) -> Result<(), String>,
    /// The entry of this protocol wrapped in the connection layer, if that is supported.
    pub connected: Option<fn() -> &'static ProtocolEntry>,
}

impl ProtocolEntry {
    /// Returns the `connected` entry if there is one and `params` sets `transport`; otherwise this entry.
    pub fn carried(&self, params: &Map<String, Value>) -> &ProtocolEntry {
        match self.connected {
            Some(connected) if params.contains_key(TRANSPORT) => connected(),
            _ => self,
        }
    }

    /// Whether this is the protocol that runs a program, whose source text is in the scenario. Also works on a
    /// placeholder entry.
    pub fn is_program(&self) -> bool {
        self.name == crate::protocol::program::NAME
    }

    /// The names of the parameters that are durations.
    pub fn durations(&self) -> Vec<&'static str> {
        self.info.params.iter().map(|&(name, _)| name).filter(|name| (self.info.is_duration)(name)).collect()
    }

    /// A call in the protocol's words: `write x=1` for `put x 1`. Any other text stays as it is.
    pub fn spoken_call(&self, call: &str) -> String {
        let parsed = (self.check_op)(call).ok().filter(|_| !self.is_program());
        spoken::words(self.info.spoken, &parsed.as_deref().unwrap_or(call))
    }

    /// The texts in the protocol's syntax that a call's words may stand for: `put x 1` for `write x=1`.
    pub fn written_calls(&self, words: &str) -> Vec<String> {
        spoken::written(self.info.spoken, words)
    }

    /// The first words of the patterns for spoken calls.
    pub fn spoken_verbs(&self) -> impl Iterator<Item = &'static str> + use<> {
        spoken::verbs(self.info.spoken)
    }

    /// The link with which the page's menu opens the protocol. It has the settings [`Info::opens_with`]. Unless
    /// they include `tidy` (a run driven by moves), it also has `quiet` (no script, random faults or workload calls).
    pub fn menu_link(&self) -> String {
        let settings = self.info.opens_with;
        let quiet: &[&str] = if settings.contains(&"tidy") { &[] } else { &["quiet"] };
        format!("{}?{}", self.name, [quiet, settings].concat().join("&"))
    }

    /// A placeholder for a protocol whose code is not loaded. Has only names, and fails to start.
    pub const fn elsewhere(name: &'static str, title: &'static str, chapter: &'static str) -> ProtocolEntry {
        const MISSING: &str = "the code of this protocol has not been loaded";
        ProtocolEntry {
            name,
            title,
            summary: "",
            info: Info { chapter, ..Info::NONE },
            is_loaded: false,
            scenario: |nodes| Scenario::new("", nodes.unwrap_or(1)),
            default_params: || Value::Null,
            start: |_| Err(BadScenario(MISSING.to_owned())),
            resume: |_, _| Ok(None),
            check_op: |_| Err(MISSING.to_owned()),
            check_params: |_, _| Err(MISSING.to_owned()),
            connected: None,
        }
    }

    pub const fn of<P: Protocol>() -> ProtocolEntry {
        ProtocolEntry {
            name: P::NAME,
            title: P::TITLE,
            summary: P::SUMMARY,
            info: P::INFO,
            is_loaded: true,
            scenario: default_scenario::<P>,
            default_params: Factory::of::<P>().default_params,
            start: start_session::<P>,
            resume: resume::<P>,
            check_op: |text| check_op(Factory::of::<P>(), text),
            check_params: |params, nodes| check_params(Factory::of::<P>(), params, nodes),
            connected: None,
        }
    }
}
