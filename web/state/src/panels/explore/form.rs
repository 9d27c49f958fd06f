//! The exploration form: starting point, property, network and allowed faults.

use std::rc::Rc;

use lightcone_explore::{Budgets, Limits, Network, ROLE, Shown, Strategy, Watched, supports};
use lightcone_protocols::exploration::{
    Capabilities, Query, RunQuestion, ask, ask_synchronous, assumes_synchrony, few,
};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::given::Given;
use lightcone_sim::{Scenario, Session};

/// The distinct (field, value) pairs in the servers' states at the playhead.
pub type Situation = Vec<(String, String)>;

/// The form's input, with numbers still unparsed.
#[derive(Clone, Debug, PartialEq)]
pub struct Form {
    pub from: Origin,
    pub what: String,
    pub field: String,
    pub value: String,
    pub network: Network,
    /// Whether messages arrive before time-outs.
    pub is_synchronous: bool,
    /// The text of each field in `NUMBERS`.
    pub numbers: [String; NUMBERS.len()],
    pub symmetry: bool,
    pub por: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// At the playhead.
    Here,
    /// At the start of the full system.
    Start,
    /// At the start of a system reduced to a few nodes.
    Few,
}

impl Origin {
    pub const ALL: [(Origin, &'static str); 3] =
        [(Origin::Here, "here"), (Origin::Start, "start"), (Origin::Few, "few")];

    pub fn name(self) -> &'static str {
        Origin::ALL.iter().find(|(from, _)| *from == self).map_or("", |(_, name)| name)
    }
}

/// Indices into `NUMBERS`.
const TIMERS_INDEX: usize = 1;
const CALLS_INDEX: usize = 2;

/// The numeric fields: (label, tooltip, maximum).
pub const NUMBERS: [(&str, &str, u64); 12] = [
    ("servers that show it", "at once", 16),
    ("time-outs", "total timers that may fire; empty: no limit", 15),
    ("calls of each client", "taken from the workload, in addition to the script", 60),
    ("lost messages", "in all", 15),
    ("doubled messages", "in all", 15),
    ("crashes", "the disk stays", 15),
    ("crashes with amnesia", "the disk is lost", 15),
    ("crashes inside a step", "between two of its effects", 15),
    ("partitions", "each splits the servers in two", 15),
    ("lies", "a server sends a number that is off by one", 15),
    ("memory, MB", "the search stops at this limit", 3_000),
    ("steps at most", "empty: any number", 1_000_000),
];

/// The value of `Form::what` that checks all invariants.
pub const ALL: &str = "all";
/// The value of `Form::what` that searches for a value in a field of the servers' state.
pub const SHOWN: &str = "shown";

impl Form {
    /// Creates a form with defaults small enough for the search to finish.
    pub fn new(askable: Option<Capabilities>, scenario: &Scenario) -> Form {
        let is_much = askable.is_some_and(|askable| askable.grows) || !supports(scenario.node_set());
        // A synchronous search, which bounds message delays, cannot begin at the playhead.
        let is_synchronous = assumes_synchrony(&scenario.protocol);
        let timers = askable.and_then(|askable| askable.timers).map(|most| most.to_string());
        let calls = askable.map_or(0, |askable| askable.calls).to_string();
        let of = |index: usize| match index {
            0 => "2".to_owned(),
            TIMERS_INDEX => timers.clone().unwrap_or_default(),
            CALLS_INDEX => calls.clone(),
            10 => "600".to_owned(),
            11 => String::new(),
            _ => "0".to_owned(),
        };
        Form {
            from: if Given::of(scenario).is_some() {
                Origin::Start
            } else if is_much || is_synchronous {
                Origin::Few
            } else {
                Origin::Here
            },
            what: ALL.to_owned(),
            field: ROLE.to_owned(),
            value: String::new(),
            network: askable.map(|askable| askable.network).unwrap_or_default(),
            is_synchronous,
            numbers: std::array::from_fn(of),
            symmetry: false,
            por: false,
        }
    }

    pub fn number(&self, index: usize) -> Result<Option<u64>, String> {
        let (name, _, most) = NUMBERS[index];
        let text = self.numbers[index].trim();
        if text.is_empty() {
            return Ok(None);
        }
        match text.parse::<u64>() {
            Ok(number) if number <= most => Ok(Some(number)),
            _ => Err(format!(
                "“{}” is not a number from 0 to {most}, for {name}",
                text.chars().take(20).collect::<String>()
            )),
        }
    }

    fn small(&self, index: usize) -> Result<u8, String> {
        Ok(self.number(index)?.unwrap_or(0) as u8)
    }

    /// Parses the form into a question. `now` is the playhead.
    pub fn asking(&self, now: Key) -> Result<RunQuestion, String> {
        let watched = match self.what.as_str() {
            ALL => Watched::All,
            SHOWN if self.value.trim().is_empty() => {
                return Err(format!("enter a value for {}", self.field));
            }
            SHOWN => Watched::Shown(Shown {
                field: self.field.clone(),
                value: self.value.trim().to_owned(),
                servers: self.small(0)?.max(1),
            }),
            property => Watched::Only(property.to_owned()),
        };
        let budgets = Budgets {
            timers: self.number(TIMERS_INDEX)?.map(|most| most as u8),
            drops: self.small(3)?,
            duplicates: self.small(4)?,
            crashes: self.small(5)?,
            amnesias: self.small(6)?,
            inside: self.small(7)?,
            cuts: self.small(8)?,
            lies: self.small(9)?,
        };
        let usual = Limits::default();
        let limits = Limits {
            bytes: self.number(10)?.unwrap_or(600) * 1_000_000,
            depth: self.number(11)?.map_or(usual.depth, |steps| steps as u32 + 1),
            ..usual
        };
        let calls = self.number(CALLS_INDEX)?.unwrap_or(0) as u16;
        let strategy = Strategy { symmetry: self.symmetry, por: self.por, ..Strategy::default() };
        let (at, network) = ((self.from == Origin::Here).then_some(now.at), self.network);
        Ok(RunQuestion { at, calls, network, budgets, watched, limits, strategy })
    }

    /// The function that builds the search for this form's question.
    pub fn asker(&self) -> fn(&Scenario, &RunQuestion) -> Result<Query, String> {
        if self.is_synchronous { ask_synchronous } else { ask }
    }

    /// Describes the schedules that are searched.
    pub fn describe_scope(&self) -> &'static str {
        if self.network == Network::Shared {
            "Messages arrive at once here. Tries every order in which timers fire"
        } else if self.is_synchronous {
            "Tries every order in which messages arrive in time and timers fire"
        } else {
            "Tries every order in which messages arrive and timers fire"
        }
    }

    /// The system to explore: the scenario, or a few of its servers.
    pub fn scenario(&self, scenario: &Rc<Scenario>) -> Rc<Scenario> {
        if self.from != Origin::Few {
            return scenario.clone();
        }
        Rc::new(few(scenario))
    }

    /// Returns a smaller search that is more likely to finish, and a description of the reduction.
    pub fn smaller(&self) -> Option<(Form, &'static str)> {
        let number = |index| self.number(index).ok().flatten();
        let with = |index: usize, number: &str| {
            let mut form = self.clone();
            form.numbers[index] = number.to_owned();
            form
        };
        match (number(TIMERS_INDEX), number(CALLS_INDEX)) {
            (None | Some(2..), _) => Some((with(TIMERS_INDEX, "1"), "1 time-out in all")),
            (_, Some(2..)) => Some((with(CALLS_INDEX, "1"), "1 call of each client")),
            _ if self.from != Origin::Few => Some((
                Form { from: Origin::Few, ..self.clone() },
                "few servers and one client, from their start",
            )),
            (_, Some(1)) => Some((with(CALLS_INDEX, "0"), "no more calls of clients")),
            (Some(1), _) => Some((with(TIMERS_INDEX, "0"), "no time-outs")),
            _ => None,
        }
    }

    /// Returns this search on a few servers, if the scenario has more nodes than the explorer supports.
    pub fn within_limits(&self, scenario: &Scenario) -> Option<Form> {
        let is_too_large = self.from != Origin::Few && !supports(scenario.node_set());
        is_too_large.then(|| Form { from: Origin::Few, ..self.clone() })
    }

    /// Returns this search with one call per client and one timeout, so that something can happen.
    pub fn busier(&self) -> Form {
        let mut form = self.clone();
        form.numbers[CALLS_INDEX] = "1".to_owned();
        form.numbers[TIMERS_INDEX] = "1".to_owned();
        form
    }

    pub fn at_playhead(&self) -> Form {
        Form { from: Origin::Here, ..self.clone() }
    }
}

pub fn situation(session: &dyn Session, now: Key) -> Situation {
    let mut seen = Situation::new();
    for node in session.trace().nodes().iter().filter(|node| !node.is_client()) {
        let Some(shows) = session.node(node, now) else { continue };
        seen.extend(shows.status.map(|status| (ROLE.to_owned(), status.role.to_owned())));
        let fields = shows.view.into_iter().flat_map(|view| view.fields);
        seen.extend(fields.map(|field| (field.name.to_owned(), field.value)));
    }
    let mut once = Situation::new();
    seen.into_iter().for_each(|pair| {
        if !once.contains(&pair) {
            once.push(pair)
        }
    });
    once
}
