//! A question on its way to an answer.

use lightcone_explore::minimal::minimised;
use lightcone_explore::story::{self, Untold};
use lightcone_explore::{
    ASKED_FOR, Assumptions, Budgets, Choice, Found, Growing, Intervention, Limits, NEVER_STUCK, Network,
    Progress, Report, Search, Space, Strategy, Ticks, TooBig, Watched,
};
use lightcone_sim::explored::{Explored, LINEARIZABLE};
use lightcone_sim::ids::Nodes;
use lightcone_sim::scenario::Scenario;
use serde_json::Value;

/// A search, its protocol forgotten.
pub trait Exploring {
    /// Goes on from at most so many states.
    fn run(&mut self, states: u64) -> Result<Progress, TooBig>;

    /// What has been found out so far.
    fn report(&self) -> Report;

    /// Which parts of a state keep growing, the worst first.
    fn growing(&self) -> Vec<Growing> {
        Vec::new()
    }

    /// What happens on the way to what was found, a line each.
    fn story(&self, found: &Found) -> Vec<String>;

    /// The scenario in which what was found happens.
    fn scenario(&self, found: &Found) -> Result<Scenario, Untold>;

    /// The properties that are watched and must never break.
    fn properties(&self) -> Vec<&'static str>;
}

/// A search, and the scenario whose protocol it goes through.
struct Held<P: Explored> {
    search: Search<P>,
    base: Scenario,
    /// What was found, as it is told.
    told: Option<Found>,
}

impl<P: Explored> Exploring for Held<P> {
    fn run(&mut self, states: u64) -> Result<Progress, TooBig> {
        let progress = self.search.run(states)?;
        if self.told.is_none()
            && let Some(found) = self.search.report().found
        {
            self.told = Some(minimised(self.search.space_mut(), &found));
        }
        Ok(progress)
    }

    fn report(&self) -> Report {
        let report = self.search.report();
        Report { found: self.told.clone().or(report.found.clone()), ..report }
    }

    fn growing(&self) -> Vec<Growing> {
        self.search.growing()
    }

    fn story(&self, found: &Found) -> Vec<String> {
        let space = self.search.space();
        lines(&found.path, &|deed| space.words(deed))
    }

    fn scenario(&self, found: &Found) -> Result<Scenario, Untold> {
        story::scenario(self.search.space(), &self.base, found)
    }

    fn properties(&self) -> Vec<&'static str> {
        watched_among(P::PROPERTIES, self.search.space().watched())
    }
}

/// What happens, a line each.
fn lines(path: &[Choice], words: &dyn Fn(Intervention) -> String) -> Vec<String> {
    let line = |choice: &Choice| match choice.crash_after {
        Some(after) => format!("{}; a crash inside, after {after} effects", words(choice.deed)),
        None => words(choice.deed),
    };
    path.iter().map(line).collect()
}

/// Those of a protocol's properties that are watched and must never break.
fn watched_among(properties: &[&'static str], watched: &Watched) -> Vec<&'static str> {
    let all = properties.iter().copied().chain([LINEARIZABLE, NEVER_STUCK]);
    match watched {
        Watched::All => properties.to_vec(),
        Watched::Only(name) => all.filter(|property| property == name).collect(),
        Watched::Shown(_) => vec![ASKED_FOR],
        Watched::Nothing => Vec::new(),
    }
}

/// A question, put to a model.
pub struct Query {
    /// The search.
    pub search: Box<dyn Exploring>,
    /// What is assumed, in words.
    pub assumed: Vec<String>,
}

impl Query {
    pub(crate) fn new<P: Explored>(
        params: P::Params,
        assumptions: Assumptions<P>,
        is_synchronous: bool,
        limits: Limits,
        strategy: Strategy,
    ) -> Result<Query, String> {
        let mut base = Scenario::new(P::NAME, assumptions.nodes.servers);
        if let Ok(Value::Object(params)) = serde_json::to_value(&params) {
            base.params = params;
        }
        let protocol = P::new(params, assumptions.nodes)?;
        let mut assumed = Query::assumed(&assumptions);
        let mut space = Space::new(protocol, assumptions).map_err(|error| error.to_string())?;
        if is_synchronous {
            space.assume_synchrony().map_err(|error| error.to_string())?;
            assumed
                .push("messages arrive before any timer fires that was set after they were sent".to_owned());
        }
        Query::of(space, base, assumed, limits, strategy)
    }

    /// What is assumed, in words.
    pub(crate) fn assumed<P: Explored>(assumptions: &Assumptions<P>) -> Vec<String> {
        let &Assumptions { nodes, network, budgets, ticks, narrowed, .. } = assumptions;
        in_words(nodes, network, budgets, ticks, narrowed.map(|narrowed| narrowed.words))
    }

    /// A search through a space.
    pub(crate) fn of<P: Explored>(
        space: Space<P>,
        base: Scenario,
        assumed: Vec<String>,
        limits: Limits,
        strategy: Strategy,
    ) -> Result<Query, String> {
        let search = Search::with(space, limits, strategy).map_err(|error| error.to_string())?;
        Ok(Query { search: Box::new(Held { search, base, told: None }), assumed })
    }
}

fn in_words(
    nodes: Nodes,
    network: Network,
    budgets: Budgets,
    ticks: Option<Ticks>,
    narrowed: Option<&str>,
) -> Vec<String> {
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
        assumed.push(format!("each clock goes on {} times at most, {apart}", ticks.most));
    }
    assumed.extend(narrowed.map(str::to_owned));
    assumed
}

fn counted(number: u16, what: &str) -> String {
    format!("{number} {what}{}", if number == 1 { "" } else { "s" })
}
