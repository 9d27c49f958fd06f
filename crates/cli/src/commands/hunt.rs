//! `lightcone hunt`

use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use lightcone_exercises::program::find_evidence;
use lightcone_formats::checksum::Seal;
use lightcone_formats::link::{self, Document};
use lightcone_hunt::{Finding, FixedParts, Hunt, Strategy, Tally};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::TRANSPORT;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::words::clock;
use lightcone_sim::{Ns, ProtocolEntry, Scenario};
use serde_json::{Value, json};

use super::explore::interrupt::Interrupt;
use crate::args::{Budget, HuntArgs};
use crate::failure::{Code, Failure, count, unless_closed};
use crate::files::{Files, earlier};
use crate::simulation::Simulation;
use crate::source::{self, Source};
use crate::{Streams, settings};

const USUAL_RUNS: u64 = 5_000;

/// Shrinking may go on for this long after `--time` has run out. The shrinker's own limit counts events, which does not
/// bound its time: some protocols' invariants are slow to check at each event.
const EXTRA_SHRINKING_TIME: Duration = Duration::from_secs(10);

/// The maximum number of non-fault lines in a printed story. The earliest are dropped.
const MAX_LINES: usize = 30;

struct Report<'a> {
    entry: &'a ProtocolEntry,
    promises: Promises,
    tally: Tally,
    /// The time until the first failure or the end of the hunt. `None` in a replay.
    seconds: Option<f64>,
    found: Option<(Scenario, lightcone_hunt::Failure)>,
}

pub(super) fn run(
    registry: &[ProtocolEntry],
    mut args: HuntArgs,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    if let Some(file) = &args.replay {
        args.source.scenario.clone_from(file);
    } else if args.source.scenario.is_empty() {
        return Failure::bad(
            "name a protocol or a scenario to hunt, as in `lightcone hunt raft`, or a run to `--replay`",
        );
    } else if args.source.until.is_some() {
        return Failure::bad(
            "--until is only for --replay: each run of a hunt goes on until its faults are over",
        );
    }
    if let Some(time) = args.time.filter(|&time| time < Ns::ms(1)) {
        return Failure::bad(format!("--time is {time}. Give it a unit, as in 30s"));
    }
    let source = source::open(registry, &args.source, streams)?;
    // A hunt can take long, so refuse its file first.
    args.output.iter().try_for_each(|path| streams.files.check(path, earlier::scenario))?;
    let paths = set_paths(&source, &args);
    let is_drawn =
        |path: &&String| ["network", "faults", "clocks", "until"].iter().any(|part| path.starts_with(part));
    if let Some(path) = paths.iter().find(is_drawn).filter(|_| args.replay.is_none()) {
        return Failure::bad(format!(
            "--set {path} is only for --replay: a hunt chooses the network, faults, clocks and length of each run"
        ));
    }
    let fixed = fixed(&source, &args, &paths);
    let hunt = Hunt::new(source.entry, source.document.scenario.clone(), fixed)?
        .beyond(args.beyond)
        .strategy(args.strategy);
    if args.strategy == Strategy::Untimed && !hunt.can_ignore_time() {
        return Failure::bad(format!(
            "--strategy untimed needs a promise that tolerates late messages and early timers, and {} has none with these parameters",
            source.entry.name
        ));
    }
    let report = if args.replay.is_some() {
        replay(source, &hunt, args.beyond)?
    } else {
        search(source.entry, &hunt, &args, streams)?
    };
    if let Some((path, (scenario, _))) = args.output.as_ref().zip(report.found.as_ref()) {
        // Print the report even if the file cannot be written.
        if let Err(failure) = save(scenario, path, &streams.files) {
            unless_closed(print(registry, &report, args.json, streams.out))?;
            return Err(failure);
        }
    }
    unless_closed(print(registry, &report, args.json, streams.out))?;
    Ok(match report.found {
        Some(_) => Code::Violated,
        None if report.tally.is_inconclusive() => Code::Unfinished,
        None => Code::Fine,
    })
}

fn save(scenario: &Scenario, path: &Path, files: &Files) -> Result<(), Failure> {
    let json = serde_json::to_string_pretty(scenario).map_err(io::Error::from)?;
    files.write(path, json + "\n", earlier::scenario)
}

/// Reports a failure before it is shrunk, so that a hunt that is killed meanwhile has not lost it.
fn report_early(finding: &Finding, args: &HuntArgs, streams: &mut Streams<'_>) -> io::Result<()> {
    // Save early only to a regular file, which the shrunk scenario overwrites. A pipe's reader would get both.
    if let Some(path) = args.output.as_deref().filter(|path| path.is_file() || !path.exists()) {
        // Ignore an error here: it is reported when the shrunk scenario is saved to the same path.
        let _ = save(&finding.scenario, path, &streams.files);
    }

    if args.time.is_some() {
        let lightcone_hunt::Failure { guarantee, text, .. } = &finding.failure;
        writeln!(streams.err, "lightcone: found a failure, shrinking it: {guarantee}: {text}")?;
    }
    Ok(())
}

fn set_paths(source: &Source<'_>, args: &HuntArgs) -> Vec<String> {
    let keys = args.source.settings.iter().filter_map(|setting| Some(setting.split_once('=')?.0));
    keys.map(|key| crate::settings::path_in(key, &source.document.scenario.params)).collect()
}

/// Returns the parts of the scenario that the hunt must not vary. A file or link fixes its parameters, size and
/// workload. With a protocol's name, the flags decide what is fixed.
fn fixed(source: &Source<'_>, args: &HuntArgs, paths: &[String]) -> FixedParts {
    if args.source.scenario != source.entry.name {
        return FixedParts::all(&source.document.scenario);
    }
    let params = paths.iter().filter_map(|path| path.strip_prefix("params.")?.split('.').next());
    FixedParts {
        params: params.chain([TRANSPORT]).map(str::to_owned).collect(),
        nodes: args.source.nodes.is_some() || paths.iter().any(|path| path == "nodes"),
        workload: paths.iter().any(|path| path.starts_with("workload")),
    }
}

fn replay<'a>(source: Source<'a>, hunt: &Hunt, is_beyond: bool) -> Result<Report<'a>, Failure> {
    let simulation = Simulation::new(source, Budget::USUAL)?;
    let judgement = lightcone_hunt::judge(&*simulation.session);
    let mut tally = Tally::default();
    (tally.runs, tally.events) = (1, simulation.session.trace().order().len() as u64);
    let unfinished = (!simulation.is_finished()).then(|| "the run has too many events".to_owned());
    tally.unjudged.extend(unfinished.or(judgement.unjudged).map(|reason| (reason, 1)));
    // Without `--beyond`, ignore a violation of a model that the protocol never promises with these parameters.
    let failure = judgement.failure.filter(|failure| is_beyond || failure.beyond.is_some());
    let found = failure.map(|failure| (simulation.document.scenario, failure));
    Ok(Report { entry: simulation.entry, promises: hunt.promises().clone(), tally, seconds: None, found })
}

#[expect(clippy::disallowed_types, reason = "how long a hunt takes is no part of a run")]
fn search<'a>(
    entry: &'a ProtocolEntry,
    hunt: &Hunt,
    args: &HuntArgs,
    streams: &mut Streams<'_>,
) -> Result<Report<'a>, Failure> {
    if hunt.left_out() != Hazards::NONE {
        let (hazards, name) = (hunt.left_out(), entry.name);
        writeln!(
            streams.err,
            "lightcone: the scenario's {hazards} are left out: {name} promises nothing then. --beyond keeps them"
        )?;
    }
    let runs = args.runs.unwrap_or(if args.time.is_some() { u64::MAX } else { USUAL_RUNS });
    let limit = args.time.map_or(Duration::MAX, |time| Duration::from_nanos(time.0));
    let threads =
        args.threads.map_or_else(|| std::thread::available_parallelism().map_or(1, usize::from), usize::from);
    let (begin, interrupt, is_terminal) = (Instant::now(), Interrupt::catch(), io::stderr().is_terminal());
    let mut shown = Duration::ZERO;
    let mut show = |text: &dyn Fn() -> String| {
        if is_terminal && begin.elapsed() >= shown + Duration::from_millis(250) {
            shown = begin.elapsed();
            let _ = write!(io::stderr(), "\r\x1b[K{:.0} s: {}", shown.as_secs_f64(), text());
        }
    };
    let outcome = hunt.search(runs, threads, &mut |done| {
        show(&|| format!("{done} runs"));
        begin.elapsed() < limit && !interrupt.has_come()
    });
    let seconds = Some(begin.elapsed().as_secs_f64());

    if let Some(finding) = &outcome.finding {
        if is_terminal {
            let _ = write!(io::stderr(), "\r\x1b[K");
        }
        report_early(finding, args, streams)?;
    }

    let deadline = limit.saturating_add(EXTRA_SHRINKING_TIME);
    let found = outcome.finding.map(|finding| {
        let mut shrinker = hunt.shrinker(finding);
        while shrinker.step() && begin.elapsed() < deadline && !interrupt.has_come() {
            show(&|| {
                format!("found a failure; shrinking it, {} left", count(shrinker.faults(), "fault", "faults"))
            });
        }
        let shrunk = shrinker.finish();
        (shrunk.scenario, shrunk.failure)
    });
    if shown > Duration::ZERO {
        let _ = write!(io::stderr(), "\r\x1b[K");
    }
    Ok(Report { entry, promises: hunt.promises().clone(), tally: outcome.tally, seconds, found })
}

fn print(
    registry: &[ProtocolEntry],
    report: &Report<'_>,
    as_json: bool,
    out: &mut dyn Write,
) -> io::Result<()> {
    let found = report
        .found
        .as_ref()
        .map(|(scenario, failure)| found(registry, report.entry, scenario, failure))
        .transpose()?;
    let Report { entry, promises, tally, seconds, .. } = report;
    if as_json {
        let unjudged = &tally.unjudged;
        let all = json!({ "protocol": entry.name, "runs": tally.runs, "events": tally.events, "unjudged": unjudged, "found": found });
        return writeln!(out, "{all}");
    }
    let runs = count(tally.runs as usize, "run", "runs");
    match (&found, seconds) {
        (Some(_), Some(seconds)) => writeln!(out, "Found a failure after {runs} and {seconds:.1} s.")?,
        (Some(_), None) => writeln!(out, "This run fails.")?,
        (None, _) if tally.is_inconclusive() => writeln!(out, "No verdict after {runs}.")?,
        (None, Some(seconds)) => {
            writeln!(out, "Nothing found in {runs} and {seconds:.1} s. That is no proof.")?
        }
        (None, None) => writeln!(out, "This run breaks no promise.")?,
    }
    for (reason, &number) in &tally.unjudged {
        writeln!(out, "Not judged in {}: {reason}.", count(number as usize, "run", "runs"))?;
    }
    match found {
        Some(found) => print_found(&found, out),
        None => {
            writeln!(out, "\n{} promises, with these parameters:", entry.title)?;
            promises.sentences().iter().try_for_each(|sentence| writeln!(out, "  {sentence}"))
        }
    }
}

fn found(
    registry: &[ProtocolEntry],
    entry: &ProtocolEntry,
    scenario: &Scenario,
    failure: &lightcone_hunt::Failure,
) -> io::Result<Value> {
    let mut session = (entry.start)(scenario.clone()).map_err(io::Error::other)?;
    session.run_until(scenario.until, u64::MAX);
    let story = lightcone_hunt::story(&*session, failure).into_iter();
    let story: Vec<Value> =
        story.map(|line| json!({ "at_ns": line.at.0, "text": line.text, "fault": line.is_fault })).collect();
    let mut document = Document::from(scenario.clone());
    settings::abbreviate(&mut document.scenario, entry);
    document.view.insert("story".to_owned(), true.into());
    let playhead = Key::end_of(failure.at);
    (document.playhead, document.sealed) = (Some(playhead), Some(Seal::of(&*session, playhead)));
    if entry.is_program() {
        find_evidence(&*session, &failure.text, failure.at, None).attach_to(&mut document);
    }
    Ok(json!({
        "guarantee": failure.guarantee.to_string(),
        "text": failure.text,
        "at_ns": failure.at.0,
        "event": failure.event.map(|event| event.to_string()),
        "promised": failure.is_promised(),
        "beyond": failure.beyond.map(|beyond| beyond.iter().map(|hazard| hazard.name()).collect::<Vec<_>>()),
        "excuse": failure.excuse(),
        "faults": lightcone_hunt::count_faults(scenario),
        "system": lightcone_hunt::system(&document.scenario),
        "story": story,
        "link": format!("#{}", link::to_fragment(&document, registry)),
        "scenario": scenario,
    }))
}

fn print_found(found: &Value, out: &mut dyn Write) -> io::Result<()> {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let seconds = |value: &Value| clock(Ns(value["at_ns"].as_u64().unwrap_or_default()));
    writeln!(out, "\n{}\nFaults have a *, and the failure has a !.\n", text(&found["system"]))?;
    let lines = found["story"].as_array().map_or(&[][..], Vec::as_slice);
    let mut skipped = lines.iter().filter(|line| line["fault"] == false).count().saturating_sub(MAX_LINES);
    if skipped > 0 {
        writeln!(out, "  ({skipped} early calls, answers and changes of role are left out)")?;
    }
    for line in lines {
        if line["fault"] == false && skipped > 0 {
            skipped -= 1;
            continue;
        }
        writeln!(
            out,
            "{:>10} {} {}",
            seconds(line),
            if line["fault"] == true { '*' } else { ' ' },
            text(&line["text"])
        )?;
    }
    writeln!(out, "{:>10} ! {}: {}", seconds(found), text(&found["guarantee"]), text(&found["text"]))?;
    if let Some(excuse) = found["excuse"].as_str() {
        writeln!(out, "\n{excuse}")?;
    }
    writeln!(out, "\nTo see it, put this after the page's address:\n{}", text(&found["link"]))
}
