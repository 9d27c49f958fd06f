//! Sets up and runs the search for a question.

use lightcone_explore::story::ReplayError;
use lightcone_explore::{
    ASKED_FOR, AnyAssumptions, AnyModel, AnySearch, AnySpace, AnyStart, Budgets, Choice, Counterexample,
    Growth, Intervention, Limits, NEVER_STUCK, Network, Progress, Report, Strategy, Ticks, TooBig, Watched,
};
use lightcone_sim::exploration::explored::LINEARIZABLE;
use lightcone_sim::{Nodes, Scenario};

/// A search with its protocol type erased.
pub trait Exploring {
    /// Continues the search, expanding at most `states` states.
    fn run(&mut self, states: u64) -> Result<Progress, TooBig>;

    fn report(&self) -> Report;

    /// The parts of the explored states that keep growing, such as a node's field or the messages in flight, worst
    /// first. They explain why a search may never finish.
    fn growing(&self) -> Vec<Growth> {
        Vec::new()
    }

    /// Describes the path to a counterexample, one line per step.
    fn story(&self, found: &Counterexample) -> Vec<String>;

    /// Builds a scenario that reproduces a counterexample.
    fn scenario(&self, found: &Counterexample) -> Result<Scenario, ReplayError>;

    /// The names of the properties that this search checks for violations.
    fn properties(&self) -> Vec<&'static str>;
}

struct ActiveSearch {
    search: AnySearch,
    base: Scenario,
    properties: Vec<&'static str>,
}

impl Exploring for ActiveSearch {
    fn run(&mut self, states: u64) -> Result<Progress, TooBig> {
        self.search.run(states)
    }

    fn report(&self) -> Report {
        self.search.report()
    }

    fn growing(&self) -> Vec<Growth> {
        self.search.growing()
    }

    fn story(&self, found: &Counterexample) -> Vec<String> {
        lines(&found.path, &|step| self.search.words(step))
    }

    fn scenario(&self, found: &Counterexample) -> Result<Scenario, ReplayError> {
        self.search.scenario(&self.base, found)
    }

    fn properties(&self) -> Vec<&'static str> {
        self.properties.clone()
    }
}

fn lines(path: &[Choice], words: &dyn Fn(Intervention) -> String) -> Vec<String> {
    let line = |choice: &Choice| match choice.crash_after {
        Some(after) => format!("{}; a crash inside, after {after} effects", words(choice.deed)),
        None => words(choice.deed),
    };
    path.iter().map(line).collect()
}

fn watched_among(properties: &[&'static str], watched: &Watched) -> Vec<&'static str> {
    let all = properties.iter().copied().chain([LINEARIZABLE, NEVER_STUCK]);
    match watched {
        Watched::All => properties.to_vec(),
        Watched::Only(name) => all.filter(|property| property == name).collect(),
        Watched::Shown(_) => vec![ASKED_FOR],
        Watched::Nothing => Vec::new(),
    }
}

/// A search that is ready to run.
pub struct Query {
    pub search: Box<dyn Exploring>,
    /// The search's assumptions, as text for the user.
    pub assumed: Vec<String>,
    /// The protocol, parameters and servers that are searched.
    pub system: Scenario,
    /// Whether any client makes a call.
    pub has_calls: bool,
}

/// The configuration of a search, independent of the protocol's types.
pub struct Setup {
    /// The scenario from which the replay of a counterexample is built.
    pub base: Scenario,
    pub nodes: Nodes,
    pub network: Network,
    pub budgets: Budgets,
    pub calls: Vec<Vec<String>>,
    pub watched: Watched,
    pub properties: &'static [&'static str],
    /// Whether the search postpones a message's delivery for as long as that delivery would change nothing.
    pub idle_waits: bool,
    /// Limits on how clocks advance; `None`: clocks stand still.
    pub ticks: Option<Ticks>,
    /// Whether the network is synchronous: a message sent before a timer is set always arrives before that timer fires.
    pub is_synchronous: bool,
    pub limits: Limits,
    pub strategy: Strategy,
}

impl Setup {
    /// Builds the search, starting from `start` if given. `narrowed` describes the schedules that are skipped.
    pub fn query(
        self,
        mut model: AnyModel,
        start: Option<AnyStart>,
        narrowed: Option<&str>,
    ) -> Result<Query, String> {
        self.calls.iter().try_for_each(|calls| model.add_client(calls))?;
        let mut properties = watched_among(self.properties, &self.watched);
        properties.retain(|property| model.checks(property));

        let Setup { network, budgets, idle_waits, ticks, .. } = self;
        let assumptions =
            AnyAssumptions { network, budgets, watched: self.watched.clone(), idle_waits, ticks };
        let mut space = AnySpace::new(model, assumptions).map_err(|error| error.to_string())?;
        if let Some(start) = start {
            space.begin_at(start);
        }
        let mut assumed = in_words(&self, narrowed);
        if self.is_synchronous {
            space.assume_synchrony().map_err(|error| error.to_string())?;
            assumed
                .push("messages arrive before any timer fires that was set after they were sent".to_owned());
        }
        let search = AnySearch::new(space, self.limits, self.strategy).map_err(|error| error.to_string())?;
        let has_calls = self.calls.iter().any(|calls| !calls.is_empty());
        let search = Box::new(ActiveSearch { search, base: self.base.clone(), properties });
        Ok(Query { search, assumed, system: self.base, has_calls })
    }
}

fn in_words(setup: &Setup, narrowed: Option<&str>) -> Vec<String> {
    let Setup { nodes, network, budgets, ticks, .. } = *setup;
    let mut assumed = vec![
        format!("{}, {}", counted(nodes.servers, "server"), counted(nodes.clients, "client")),
        format!("the network is {}", network.words()),
        budgets.words(),
    ];
    if let Some(ticks) = ticks {
        let apart = match ticks.apart {
            0 => "all together".to_owned(),
            apart => format!("at most {apart} units apart"),
        };
        assumed.push(format!("each clock advances at most {} times, {apart}", ticks.most));
    }
    assumed.extend(narrowed.map(str::to_owned));
    assumed
}

fn counted(number: u16, what: &str) -> String {
    format!("{number} {what}{}", if number == 1 { "" } else { "s" })
}
