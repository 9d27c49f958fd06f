//! The things that a program declares at its top level: handlers, properties, pictures, and `protocol({…})`.

use ecow::EcoString;
use lightcone_sim::Ns;
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::scenario::spelling;

use crate::js::{Heap, Kind, Result, Value, refuse};

pub(crate) const MAX_SERVERS: u16 = 25;
pub(crate) const SERVICE: &str = "service";
pub(crate) const ONE_LEADER: &str = "one leader a term";

const PROMISES: [&str; 7] =
    ["linearizable", "sequential", "causal", "read-your-writes", "monotonic-reads", SERVICE, ONE_LEADER];

const FAULTS: [(&str, &[Hazard]); 9] = [
    ("loss", &[Hazard::Loss]),
    ("duplicates", &[Hazard::Duplicate]),
    ("delays", &[Hazard::Delay]),
    ("partitions", &[Hazard::Partition]),
    ("crashes", &[Hazard::Crash, Hazard::ClientCrash]),
    (
        "restarts",
        &[Hazard::Crash, Hazard::ManyCrashes, Hazard::Restart, Hazard::ClientCrash, Hazard::ClientRestart],
    ),
    ("pauses", &[Hazard::Pause, Hazard::SlowDisk]),
    ("clocks", &[Hazard::Skew, Hazard::Jump, Hazard::Drift, Hazard::Timer]),
    ("amnesia", &[Hazard::Crash, Hazard::ManyCrashes, Hazard::Restart, Hazard::Amnesia]),
];

const SETTINGS: [&str; 20] = [
    "title",
    "servers",
    "clients",
    "calls",
    "every",
    "count",
    "promises",
    "faults",
    "faulty",
    "retries",
    "timeout",
    "routine",
    "converges",
    "moreCalls",
    "awkward",
    "reads",
    "deadline",
    "interim",
    "survivors",
    "quiet",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Purpose {
    Message,
    Call,
    Timer,
    Agree,
    Invariant,
    Converge,
    Judge,
    Picture,
    Drawing,
    Label,
    Role,
    Applied,
}

/// A function that the program has handed to the API. The function's value is stored in `Server::values`, after the
/// program's variables and in the order of declaration, because it may have captured variables.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Declared {
    pub purpose: Purpose,
    pub name: EcoString,
    /// The timer's period, if the function was declared with `every`.
    pub period: Option<Ns>,
}

/// The arguments of `protocol({…})` and `param`.
#[derive(Clone, Debug)]
pub(crate) struct Settings {
    pub title: Option<String>,
    pub servers: u16,
    pub clients: Option<u16>,
    pub calls: Vec<String>,
    /// The pause between a client's calls.
    pub every: Ns,
    /// The number of calls of each client; `None`: no end.
    pub count: Option<u32>,
    pub promises: Vec<&'static str>,
    pub faults: Hazards,
    pub faulty: Option<u16>,
    pub retries: bool,
    pub timeout: Option<Ns>,
    /// The kinds of messages, such as heartbeats, that the diagram may collapse.
    pub routine: Vec<String>,
    /// A call, such as `get x`, to which all servers must eventually give the same answer.
    pub converges: Option<String>,
    /// The settings that only a hunt reads, such as `moreCalls`. The list of promises inside this value is not used.
    pub hunted: Promises,
    /// The default value of each parameter that the program declares with `param`.
    pub params: serde_json::Map<String, serde_json::Value>,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            title: None,
            servers: 3,
            clients: None,
            calls: Vec::new(),
            every: Ns::ms(100),
            count: Some(3),
            promises: Vec::new(),
            faults: Hazards::ASYNCHRONOUS,
            faulty: None,
            retries: false,
            timeout: None,
            routine: Vec::new(),
            converges: None,
            hunted: Promises::default(),
            params: serde_json::Map::new(),
        }
    }
}

/// Converts a number of milliseconds, from 0 to an hour, into a duration. `what` names the value in the error.
pub(crate) fn time(heap: &Heap, value: &Value, what: &str) -> Result<Ns> {
    match value.as_number().filter(|ms| (0.0..=3_600_000.0).contains(ms)) {
        Some(ms) => Ok(Ns((ms * 1e6) as u64)),
        None => refuse(format!(
            "{what} must be a time in milliseconds from 0, but it is {}",
            heap.show(value, 40)
        )),
    }
}

/// One string, or a list of them.
fn texts(heap: &mut Heap, value: &Value, key: &str) -> Result<Vec<String>> {
    let items = if heap.kind(value) == Some(Kind::Array) { heap.spread(value)? } else { vec![value.clone()] };
    let texts: Option<Vec<_>> =
        items.iter().map(|item| item.as_text().filter(|text| text.len() <= 200).map(str::to_owned)).collect();
    texts
        .filter(|texts| texts.len() <= 50)
        .map_or_else(|| refuse(format!("`{key}` must be a short string, or a short list of them")), Ok)
}

fn index_of_name(what: &str, given: &str, known: &[&'static str]) -> Result<usize> {
    let unknown = || {
        refuse(format!(
            "there is no {what} `{given}`{}. There are: {}",
            spelling::hint(given, known),
            known.join(", ")
        ))
    };
    known.iter().position(|&name| name == given).map_or_else(unknown, Ok)
}

impl Settings {
    pub fn read(&mut self, heap: &mut Heap, settings: &Value) -> Result<()> {
        if heap.kind(settings) != Some(Kind::Object) {
            return refuse("`protocol` takes an object, as in `protocol({ servers: 3 })`");
        }
        for (key, value) in heap.entries(settings)? {
            let key = SETTINGS[index_of_name("setting", &heap.show_bare(&key, 40), &SETTINGS)?];
            let whole = |least: u16, most: u16| match value
                .as_index()
                .and_then(|number| u16::try_from(number).ok())
            {
                Some(number) if (least..=most).contains(&number) => Ok(number),
                _ => refuse(format!("`{key}` must be a whole number from {least} to {most}")),
            };
            match key {
                "title" => self.title = Some(heap.show_bare(&value, 60)),
                "servers" => self.servers = whole(1, MAX_SERVERS)?,
                "clients" => self.clients = Some(whole(0, 16)?),
                "calls" => self.calls = texts(heap, &value, key)?,
                "every" => self.every = time(heap, &value, "`every`")?,
                "count" if value.as_number() == Some(f64::INFINITY) => self.count = None,
                "count" => self.count = Some(whole(0, 10_000)?.into()),
                "faulty" => self.faulty = Some(whole(0, MAX_SERVERS)?),
                "retries" => self.retries = value.is_truthy(),
                "timeout" => self.timeout = Some(time(heap, &value, "`timeout`")?.max(Ns::ms(1))),
                "routine" => self.routine = texts(heap, &value, key)?,
                "converges" => self.converges = texts(heap, &value, key)?.pop(),
                "moreCalls" => self.hunted.more_ops = texts(heap, &value, key)?,
                "awkward" => self.hunted.awkward_values = texts(heap, &value, key)?,
                "reads" => self.hunted.reads = texts(heap, &value, key)?,
                "deadline" => self.hunted.deadline = Some(Ns::ms(whole(1, 10_000)?.into())),
                "interim" => self.hunted.interim_answers = texts(heap, &value, key)?,
                "survivors" | "quiet" if !matches!(value, Value::Bool(_)) => {
                    return refuse(format!("`{key}` must be true or false"));
                }
                "survivors" => self.hunted.binds_survivors = value.is_truthy(),
                "quiet" => self.hunted.falls_quiet = value.is_truthy(),
                "promises" => {
                    let promise = |name: &String| {
                        index_of_name("promise", name, &PROMISES).map(|index| PROMISES[index])
                    };
                    self.promises = texts(heap, &value, key)?.iter().map(promise).collect::<Result<_>>()?;
                }
                _ => {
                    self.faults = Hazards::NONE;
                    for name in texts(heap, &value, key)? {
                        self.faults = self
                            .faults
                            .with(FAULTS[index_of_name("fault", &name, &FAULTS.map(|fault| fault.0))?].1);
                    }
                }
            }
        }

        if self.hunted.awkward_values.iter().any(|value| value.split_whitespace().count() != 1) {
            return refuse("each value of `awkward` must be one word");
        }
        if !self.hunted.interim_answers.is_empty() && self.hunted.deadline.is_none() {
            return refuse("`interim` needs a `deadline`");
        }
        Ok(())
    }
}
