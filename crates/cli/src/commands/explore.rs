//! `lightcone explore`

mod answer;
pub(super) mod interrupt;
mod progress;

use std::io::{self, Write};

use lightcone_explore::{Limits, Order, Progress as Next, Strategy};
use lightcone_protocols::exploration::{Query, Question, all, ask_program, find};
use lightcone_sim::ProtocolEntry;
use lightcone_sim::exploration::explored::LINEARIZABLE;
use lightcone_sim::protocol::program;
use lightcone_sim::protocol::promise::Guarantee;
use lightcone_sim::runaway::Runaway;

use self::answer::{Answer, ToldRun};
use self::interrupt::Interrupt;
use self::progress::Progress;
use crate::Streams;
use crate::args::{ExploreArgs, SearchOrder};
use crate::failure::{Code, Failure};
use crate::memory::MemoryLimits;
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
    let query = query(registry, name, &mut question, streams.err)?;
    let promised = if question.property.is_none() { promised(registry, &query) } else { Vec::new() };
    let is_program = program::source(&query.system).is_some();

    let mut searcher = Searcher::new(registry, args.progress);
    let mut answer = searcher.search(name, query, &question, streams.err)?;
    // Linearizability needs the calls' history in each state, and rules out partial-order reduction. So it gets a search
    // of its own.
    if promised.contains(&LINEARIZABLE) && answer.code() != Code::Violated && searcher.may_go_on() {
        let mut question = self::question(args)?;
        (question.property, question.strategy.por) = (Some(LINEARIZABLE.to_owned()), false);
        if let Ok(query) = self::query(registry, name, &mut question, &mut io::sink()) {
            answer = answer.and(searcher.search(name, query, &question, streams.err)?);
        }
    }
    // A built-in model names the properties that it stands for. A program's author names promises.
    if is_program {
        answer.unchecked = promised.into_iter().filter(|it| !answer.properties.contains(it)).collect();
    }

    if args.json {
        writeln!(streams.out, "{}", answer.json())?;
    } else {
        answer.print(streams.out)?;
    }
    if searcher.interrupt.has_come() {
        // Ignore errors: Ctrl+C may also have killed the process that reads our output.
        let _ = streams.out.flush();
        searcher.interrupt.end_process();
    }
    Ok(answer.code())
}

/// The invariants of the searched system, and what it promises its clients with these parameters.
fn promised(registry: &[ProtocolEntry], query: &Query) -> Vec<&'static str> {
    let entry = registry.iter().find(|entry| entry.name == query.system.protocol);
    let Some(run) = entry.and_then(|entry| (entry.start)(query.system.clone()).ok()) else {
        return Vec::new();
    };

    let promises = run.simulation().promises().unwrap_or_default().list;
    let to_clients = promises.into_iter().filter(|it| it.under.is_some() && query.has_calls);
    let to_clients = to_clients.filter_map(|it| match it.guarantee {
        Guarantee::Model(name) => Some(name),
        Guarantee::Service => Some("service"),
        _ => None,
    });
    run.simulation().monitors().into_iter().chain(to_clients).collect()
}

struct Searcher<'a> {
    registry: &'a [ProtocolEntry],
    progress: Progress,
    memory_limits: MemoryLimits,
    interrupt: Interrupt,
}

impl Searcher<'_> {
    fn new(registry: &[ProtocolEntry], shows_lines: bool) -> Searcher<'_> {
        let (progress, memory_limits) = (Progress::new(shows_lines), MemoryLimits::new(90));
        Searcher { registry, progress, memory_limits, interrupt: Interrupt::catch() }
    }

    fn may_go_on(&self) -> bool {
        !self.memory_limits.is_full() && !self.interrupt.has_come()
    }

    fn search(
        &mut self,
        name: &str,
        mut query: Query,
        question: &Question,
        err: &mut dyn Write,
    ) -> Result<Answer, Failure> {
        let mut next = Ok(Next::More);
        while next == Ok(Next::More) && self.may_go_on() {
            next = query.search.run(SLICE);
            self.progress.show(|| query.search.report(), err);
        }
        self.progress.end();
        next.map_err(|error| Failure::BadInput(error.to_string()))?;

        let report = query.search.report();
        let is_too_large = !report.finished && report.depth < question.limits.depth;
        Ok(Answer {
            name: name.to_owned(),
            properties: query.search.properties(),
            unchecked: Vec::new(),
            growing: is_too_large.then(|| query.search.growing()),
            story: report.found.as_ref().map(|found| ToldRun::new(self.registry, &query, found)),
            assumed: query.assumed,
            report,
            seconds: self.progress.seconds(),
        })
    }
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
                run.simulation().runaway()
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
    for (name, meaning, usual) in lightcone_protocols::exploration::FAULTS {
        writeln!(out, "    {:<14}  {meaning}", format!("{name}={usual}"))?;
    }
    Ok(Code::Fine)
}
