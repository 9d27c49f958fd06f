//! The result of a search, as text, as JSON and as an exit code.

use std::io::Write;

use lightcone_explore::{Counterexample, Growth, Report};
use lightcone_formats::checksum::Seal;
use lightcone_formats::link::{self, Document};
use lightcone_protocols::exploration::Query;
use lightcone_sim::ProtocolEntry;
use lightcone_sim::order::Key;
use serde_json::{Value, json};

use crate::failure::Code;
use crate::memory::resident;
use crate::settings;

pub(super) struct ToldRun {
    property: &'static str,
    text: String,
    steps: Vec<String>,
    /// The scenario that replays the counterexample, or the error that prevented building it.
    scenario: Result<Value, String>,
    link: Option<String>,
}

impl ToldRun {
    pub fn new(registry: &[ProtocolEntry], query: &Query, found: &Counterexample) -> ToldRun {
        let scenario = query.search.scenario(found).map_err(|error| error.to_string());
        let link = scenario.as_ref().ok().and_then(|scenario| {
            let entry = registry.iter().find(|entry| entry.name == scenario.protocol)?;
            let mut session = (entry.start)(scenario.clone()).ok()?;
            session.run_until(scenario.until, u64::MAX);
            let end = Key::end_of(scenario.until);
            let mut document = Document {
                sealed: Some(Seal::of(session.as_ref(), end)),
                ..Document::from(scenario.clone())
            };
            settings::abbreviate(&mut document.scenario, entry);
            Some(format!("#{}", link::to_fragment(&document, registry)))
        });
        ToldRun {
            property: found.property,
            text: found.text.clone(),
            steps: query.search.story(found),
            scenario: scenario
                .and_then(|scenario| serde_json::to_value(scenario).map_err(|error| error.to_string())),
            link,
        }
    }
}

pub(super) struct Answer {
    pub name: String,
    pub assumed: Vec<String>,
    pub properties: Vec<&'static str>,
    /// The promises that no search could check.
    pub unchecked: Vec<&'static str>,
    pub report: Report,
    pub story: Option<ToldRun>,
    /// The parts of the state that keep growing. `Some` only if the system was too large to finish.
    pub growing: Option<Vec<Growth>>,
    pub seconds: f64,
}

impl Answer {
    pub fn code(&self) -> Code {
        if self.report.found.is_some() || self.report.never().next().is_some() {
            Code::Violated
        } else if self.report.finished && self.unchecked.is_empty() {
            Code::Fine
        } else {
            Code::Unfinished
        }
    }

    /// Adds a later search for other properties. Its figures are shown only if it has the worse verdict.
    pub fn and(self, later: Answer) -> Answer {
        let (properties, seconds) = ([&self.properties[..], &later.properties].concat(), later.seconds);
        let is_worse = later.code() == Code::Violated || self.report.finished && !later.report.finished;
        Answer { properties, seconds, ..if is_worse { later } else { self } }
    }

    fn peak_bytes(&self) -> u64 {
        resident("VmHWM:").unwrap_or(self.report.bytes)
    }

    pub fn json(&self) -> Value {
        let never = self.report.never().map(|name| {
            json!({ "property": name, "text": never(name), "steps": [], "link": null, "scenario": null, "untold": null })
        });
        let violations: Vec<Value> = self
            .story
            .iter()
            .map(|story| {
                let (scenario, why_no_scenario) = match &story.scenario {
                    Ok(scenario) => (scenario.clone(), Value::Null),
                    Err(why) => (Value::Null, json!(why)),
                };
                json!({
                    "property": story.property,
                    "text": story.text,
                    "steps": story.steps,
                    "link": story.link,
                    "scenario": scenario,
                    "untold": why_no_scenario,
                })
            })
            .chain(never)
            .collect();
        // A condition that was never reached is known to be unreachable only after a complete exploration.
        let known = |is_so: bool| (is_so || self.report.finished).then_some(is_so);
        let sometimes: serde_json::Map<String, Value> = self
            .report
            .sometimes
            .iter()
            .map(|&(name, is_so)| (name.to_owned(), json!(known(is_so))))
            .collect();
        json!({
            "model": self.name,
            "assumed": self.assumed,
            "properties": self.properties,
            "unchecked": self.unchecked,
            "sometimes": sometimes,
            "distinct": self.report.distinct,
            "stand_for": self.report.stand_for,
            "generated": self.report.generated,
            "depth": self.report.depth,
            "seconds": self.seconds,
            "peak_bytes": self.peak_bytes(),
            "finished": self.report.finished,
            "collision_bound": self.report.collision_bound(),
            "violations": violations,
        })
    }

    pub fn print(&self, out: &mut dyn Write) -> std::io::Result<()> {
        let Report { distinct, generated, depth, finished, .. } = &self.report;
        writeln!(out, "{}: {}", self.name, self.assumed.join("; "))?;
        writeln!(
            out,
            "{distinct} distinct states, {generated} generated, depth {depth}, {:.1} s, {:.0} MB",
            self.seconds,
            self.peak_bytes() as f64 / 1e6
        )?;
        let properties = self.properties.join(", ");
        let is_so: Vec<&str> =
            self.report.sometimes.iter().filter(|(_, is_so)| *is_so).map(|(name, _)| *name).collect();
        if !is_so.is_empty() {
            writeln!(out, "sometimes: {}", is_so.join(", "))?;
        }
        for name in self.report.never() {
            writeln!(out, "violated: {name}: {}", never(name))?;
        }
        if !self.unchecked.is_empty() && self.story.is_none() {
            writeln!(
                out,
                "not checked: {}. `lightcone hunt` tries these promises",
                self.unchecked.join(", ")
            )?;
        }
        match &self.story {
            Some(ToldRun { property, text, steps, scenario, link }) => {
                writeln!(out, "violated: {property}: {text}")?;
                for (step, number) in steps.iter().zip(1..) {
                    writeln!(out, "  {number:>2}. {step}")?;
                }
                match (link, scenario) {
                    (Some(link), _) => writeln!(out, "{link}"),
                    (None, Ok(scenario)) => writeln!(out, "{scenario}"),
                    (None, Err(why)) => writeln!(out, "cannot be shown as a run: {why}"),
                }
            }
            None if *finished && properties.is_empty() && self.report.sometimes.is_empty() => {
                writeln!(out, "no invariants to check")
            }
            None if *finished && properties.is_empty() => Ok(()),
            None if *finished => writeln!(
                out,
                "never violated: {properties} (states are compared by 64-bit fingerprints; the probability that two states \
                 shared one is below {:.0e})",
                self.report.collision_bound().max(1e-18)
            ),
            None => {
                writeln!(out, "not finished: explored to depth {depth}; not violated so far: {properties}")?;
                self.print_growing(out)
            }
        }
    }

    fn print_growing(&self, out: &mut dyn Write) -> std::io::Result<()> {
        let Some(growing) = &self.growing else { return Ok(()) };
        for part in growing {
            writeln!(out, "keeps growing: {part}")?;
        }
        let advice = match growing.first() {
            None => "use fewer nodes or faults, or let fewer timers fire (`--set timeouts=N`)",
            Some(Growth::Messages { .. }) => {
                "let fewer timers fire (`--set timeouts=N`), count equal messages once (`--network inbox-set`), or leave \
                 out those that change nothing (`--set idle=0`)"
            }
            Some(Growth::Field { .. }) => {
                "let fewer timers fire (`--set timeouts=N`) or use fewer nodes or clients. In a protocol of your own, \
                 bound the field in `Explored::is_within`"
            }
        };
        writeln!(out, "to finish: {advice}")
    }
}

fn never(name: &str) -> String {
    format!("There is no schedule in which {name}.")
}
