//! `lightcone explore`

pub(super) mod interrupt;
mod progress;

use std::io::Write;

use lightcone_explore::{Counterexample, Growth, Limits, Order, Progress as Next, Report, Strategy};
use lightcone_formats::checksum::Seal;
use lightcone_formats::link::{self, Document};
use lightcone_models::{Query, Question, all, ask_program, find};
use lightcone_sim::order::Key;
use lightcone_sim::program;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::runaway::Runaway;
use serde_json::{Value, json};

use self::interrupt::Interrupt;
use self::progress::Progress;
use crate::Streams;
use crate::args::{ExploreArgs, SearchOrder};
use crate::failure::{Code, Failure};
use crate::memory::{MemoryLimits, resident};
use crate::{settings, source};

/// The number of states to expand between checks for Ctrl+C and low memory.
const SLICE: u64 = 1 << 17;
/// Before a program is explored, it is simulated for at most this many events to detect a runaway, such as messages
/// that multiply.
const TRIAL_EVENTS: u64 = 200_000;
/// The default limit on states for a program whose messages multiply. Its search would never end.
const FLOODED_STATES: u64 = 100_000;

pub(super) fn run(
    registry: &[ProtocolEntry],
    args: &ExploreArgs,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let Some(name) = args.model.as_deref().filter(|_| !args.list) else { return list(streams.out) };
    let mut question = question(args)?;
    let mut query = query(registry, name, &mut question, streams.err)?;
    let (mut progress, memory_limits) = (Progress::new(args.progress), MemoryLimits::new(90));
    let interrupt = Interrupt::catch();
    let mut next = Ok(Next::More);
    while next == Ok(Next::More) && !memory_limits.is_full() && !interrupt.has_come() {
        next = query.search.run(SLICE);
        progress.show(|| query.search.report(), streams.err);
    }
    progress.end();
    next.map_err(|error| Failure::BadInput(error.to_string()))?;
    let report = query.search.report();
    let is_deep = question.limits.depth <= report.depth;
    let is_too_large = !report.finished && !is_deep;
    let growing = is_too_large.then(|| query.search.growing());
    let answer = Answer { name, query: &query, report: &report, growing, seconds: progress.seconds() };
    let story = report.found.as_ref().map(|found| ToldRun::new(registry, &query, found));
    if args.json {
        writeln!(streams.out, "{}", answer.json(story.as_ref()))?;
    } else {
        answer.print(story.as_ref(), streams.out)?;
    }
    if interrupt.has_come() {
        // Ignore errors: Ctrl+C may also have killed the process that reads our output.
        let _ = streams.out.flush();
        interrupt.end_process();
    }
    Ok(match (&report.found, report.finished) {
        (Some(_), _) => Code::Violated,
        (None, true) if report.never().next().is_some() => Code::Violated,
        (None, true) => Code::Fine,
        (None, false) => Code::Unfinished,
    })
}

fn query(
    registry: &[ProtocolEntry],
    name: &str,
    question: &mut Question,
    err: &mut dyn Write,
) -> Result<Query, Failure> {
    let query = match find(name) {
        Some(model) => model.ask(question),
        None if source::is_program(name) => {
            let entry = source::entry(registry, program::NAME)?;
            let mut scenario = source::program_scenario(entry, &super::program::read(name.as_ref())?, err)?;
            settings::take_program_values(&mut scenario, entry, &mut question.set)?;

            let runaway = (entry.start)(scenario.clone()).ok().and_then(|mut run| {
                run.run_until(scenario.until, TRIAL_EVENTS);
                run.runaway()
            });

            if let Some(runaway) = runaway {
                writeln!(err, "lightcone: {name}: warning: in its usual run, {runaway}")?;
            }
            if runaway == Some(Runaway::Messages) && question.limits.states == Limits::default().states {
                question.limits.states = FLOODED_STATES;
            }

            let may_mean_param = !question.set.is_empty() && !settings::program_keys(&scenario).is_empty();
            ask_program(&scenario, question).map_err(|why| {
                if may_mean_param { format!("{why}; {}", settings::known_to_program(&scenario)) } else { why }
            })
        }
        None => {
            let names: Vec<&str> = all().iter().map(|model| model.name).collect();
            return Failure::bad(format!("unknown model `{name}`. The models are {}", names.join(", ")));
        }
    };
    query.map_err(|sentence| Failure::BadInput(format!("{name}: {sentence}")))
}

fn question(args: &ExploreArgs) -> Result<Question, Failure> {
    let pair = |setting: &String| match setting.split_once('=') {
        Some((name, value)) => Ok((name.to_owned(), value.to_owned())),
        None => Failure::bad(format!("--set {setting}: expected KEY=N")),
    };
    let set = args.settings.iter().map(pair).collect::<Result<_, _>>()?;
    let usual = Limits::default();
    let limits = Limits {
        states: args.max_states.unwrap_or(usual.states),
        bytes: args.max_memory.map_or(usual.bytes, |megabytes| megabytes.saturating_mul(1_000_000)),
        depth: args.max_depth.unwrap_or(usual.depth),
    };
    let order = match args.search {
        SearchOrder::Breadth => Order::Breadth,
        SearchOrder::Depth => Order::Depth,
        SearchOrder::Random => Order::Random { walks: args.walks, seed: args.seed },
    };
    let all =
        || std::thread::available_parallelism().map_or(1, |cores| u16::try_from(cores.get()).unwrap_or(1));
    let threads = args.threads.unwrap_or_else(all);
    let strategy = Strategy { order, symmetry: args.symmetry, por: args.por, threads };
    Ok(Question { set, network: args.network, property: args.property.clone(), limits, strategy })
}

fn list(out: &mut dyn Write) -> Result<Code, Failure> {
    for model in all() {
        writeln!(
            out,
            "{}  {}. The network is {}.",
            model.name,
            model.summary.trim_end_matches('.'),
            model.network.words()
        )?;
        for (name, meaning, usual) in model.settings {
            writeln!(out, "    {:<14}  {meaning}", format!("{name}={usual}"))?;
        }
    }
    writeln!(out, "\nEvery model also has these settings:")?;
    for (name, meaning, usual) in lightcone_models::FAULTS {
        writeln!(out, "    {:<14}  {meaning}", format!("{name}={usual}"))?;
    }
    Ok(Code::Fine)
}

struct ToldRun {
    property: &'static str,
    text: String,
    steps: Vec<String>,
    /// The scenario that replays the counterexample, or the error that prevented building it.
    scenario: Result<Value, String>,
    link: Option<String>,
}

impl ToldRun {
    fn new(registry: &[ProtocolEntry], query: &Query, found: &Counterexample) -> ToldRun {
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

struct Answer<'a> {
    name: &'a str,
    query: &'a Query,
    report: &'a Report,
    /// The parts of the state that keep growing. `Some` only if the system was too large to finish.
    growing: Option<Vec<Growth>>,
    seconds: f64,
}

impl Answer<'_> {
    fn peak_bytes(&self) -> u64 {
        resident("VmHWM:").unwrap_or(self.report.bytes)
    }

    fn json(&self, story: Option<&ToldRun>) -> Value {
        let never = self.report.never().map(|name| {
            json!({ "property": name, "text": never(name), "steps": [], "link": null, "scenario": null, "untold": null })
        });
        let violations: Vec<Value> = story
            .into_iter()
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
            "assumed": self.query.assumed,
            "properties": self.query.search.properties(),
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

    fn print(&self, story: Option<&ToldRun>, out: &mut dyn Write) -> std::io::Result<()> {
        let Report { distinct, generated, depth, finished, .. } = self.report;
        writeln!(out, "{}: {}", self.name, self.query.assumed.join("; "))?;
        writeln!(
            out,
            "{distinct} distinct states, {generated} generated, depth {depth}, {:.1} s, {:.0} MB",
            self.seconds,
            self.peak_bytes() as f64 / 1e6
        )?;
        let properties = self.query.search.properties().join(", ");
        let is_so: Vec<&str> =
            self.report.sometimes.iter().filter(|(_, is_so)| *is_so).map(|(name, _)| *name).collect();
        if !is_so.is_empty() {
            writeln!(out, "sometimes: {}", is_so.join(", "))?;
        }
        for name in self.report.never() {
            writeln!(out, "violated: {name}: {}", never(name))?;
        }
        match story {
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
