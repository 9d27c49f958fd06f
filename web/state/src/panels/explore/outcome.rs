//! The result of an exploration.

use lightcone_explore::{ASKED_FOR, Counterexample, Growth, Progress, Report};
use lightcone_protocols::exploration::{Query, RunQuestion};
use lightcone_sim::protocol::given::Given;
use lightcone_sim::{Ns, Scenario};

use crate::words::{self, grouped};

/// The progress of a search.
#[derive(Clone, Debug, PartialEq)]
pub struct SearchProgress {
    pub report: Report,
    /// The elapsed wall-clock time.
    pub ms: f64,
}

/// The reason that a search stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Over {
    /// The search covered all states, or found a counterexample.
    Ended,
    /// The search reached its memory, state or depth limit.
    Full,
    /// The user stopped the search.
    Stopped,
}

/// A run that violates a property, or reaches the requested state.
#[derive(Clone, Debug, PartialEq)]
pub struct FoundRun {
    /// Describes the violation or the state reached.
    pub text: String,
    /// The violated property, or `ASKED_FOR` for a requested state.
    pub property: &'static str,
    pub steps: Vec<String>,
    /// A scenario that replays the run, or the reason that there is none.
    pub scenario: Result<Scenario, String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    pub under: SearchProgress,
    pub over: Over,
    /// For an unfinished search, the parts of the state that keep growing.
    pub growing: Vec<String>,
    pub assumed: Vec<String>,
    /// The names of the checked properties.
    pub watched: Vec<String>,
    /// The time from which the search started. `None` means the start of the run.
    pub at: Option<Ns>,
    /// Whether partial-order reduction was on, so that the run found may not be the shortest.
    pub may_be_long: bool,
    /// Whether the scenario specifies the nodes' initial state. Such a state may rule out a usual outcome, so missing
    /// that outcome does not mean that the search was too small.
    pub is_given: bool,
    pub story: Option<FoundRun>,
}

impl Over {
    /// `None` while the search can go on.
    pub fn of(progress: Progress) -> Option<Over> {
        match progress {
            Progress::More => None,
            Progress::Limit => Some(Over::Full),
            Progress::All | Progress::Broken => Some(Over::Ended),
        }
    }
}

impl Outcome {
    /// Reads the result of a search that has stopped after `ms` of wall-clock time.
    pub fn new(query: Query, (scenario, asking): (&Scenario, &RunQuestion), over: Over, ms: f64) -> Outcome {
        let report = query.search.report();
        let story = report.found.as_ref().map(|found| story(&query, found, scenario));

        // Do not report growth if the search finished or hit its depth limit.
        let is_cut = report.finished || asking.limits.depth <= report.depth;
        let growing = if is_cut || story.is_some() { Vec::new() } else { query.search.growing() };

        Outcome {
            under: SearchProgress { report, ms },
            over,
            growing: growing.iter().map(|part| scenario.named(describe_growth(part))).collect(),
            watched: asking.watched_among(&query.search.properties()),
            assumed: query.assumed,
            at: asking.at,
            may_be_long: asking.strategy.por,
            is_given: Given::of(scenario).is_some(),
            story,
        }
    }

    /// The answer's CSS class and first sentence.
    pub fn heading(&self) -> (&'static str, String) {
        match (&self.story, self.over) {
            (Some(story), _) if story.property == ASKED_FOR => ("yes", "Yes, this can happen.".to_owned()),
            (Some(story), _) => ("broken", words::violated(story.property)),
            (None, _) if self.watched.is_empty() => ("open", "No invariants to check.".to_owned()),
            (None, Over::Ended) if self.is_idle() => {
                ("open", "Nothing happens here, so nothing can break.".to_owned())
            }
            (None, Over::Ended) if !self.is_given && self.under.report.never().next().is_some() => {
                ("open", "Not found, but this search may be too small.".to_owned())
            }
            (None, Over::Ended) => ("never", "Never.".to_owned()),
            (None, Over::Full) => ("open", "Not finished: out of memory.".to_owned()),
            (None, Over::Stopped) => ("open", "Not finished: you stopped it.".to_owned()),
        }
    }

    pub fn is_idle(&self) -> bool {
        self.story.is_none() && self.under.report.finished && self.under.report.distinct <= 1
    }

    /// Summarises a search that found nothing.
    pub fn summary(&self) -> String {
        let report = &self.under.report;
        if self.watched.is_empty() {
            return "With these settings, the search has nothing to look for.".to_owned();
        }
        if self.is_idle() {
            return "No message is under way, no client calls anything, and no timer may fire.".to_owned();
        }
        if !report.finished {
            return format!(
                "It does not happen within {} steps, nor in any of the {} states visited so far.",
                report.depth.saturating_sub(1),
                grouped(report.distinct)
            );
        }
        let stand_for = match report.stand_for {
            same if same == report.distinct => String::new(),
            all => format!(", which stand for {},", grouped(all)),
        };
        format!(
            "It does not happen in any of the {} states{stand_for} that these assumptions allow. States are compared by 64-bit \
             fingerprints. The chance that two of them shared one is below {:.0e}.",
            grouped(report.distinct),
            report.collision_bound().max(1e-18)
        )
    }
}

fn describe_growth(part: &Growth) -> String {
    match part {
        Growth::Messages { before, now, most } => {
            format!(
                "messages under way: {before:.1} per state at half the depth, {now:.1} at the end, most often {most}"
            )
        }
        Growth::Field { name, nodes, values, .. } => {
            let nodes: Vec<String> = nodes.iter().map(ToString::to_string).collect();
            format!("{name} of {}: {values} different values so far", nodes.join(", "))
        }
    }
}

/// Describes a finding with the node names that the page shows.
fn story(query: &Query, found: &Counterexample, scenario: &Scenario) -> FoundRun {
    let steps = query.search.story(found).into_iter();
    FoundRun {
        text: scenario.named(found.text.clone()),
        property: found.property,
        steps: steps.map(|step| scenario.named(step)).collect(),
        scenario: query.search.scenario(found).map_err(|why| why.to_string()),
    }
}
