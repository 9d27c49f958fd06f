//! Tests of export and import round trips, and of logs from real systems.

#[path = "exports/breaks.rs"]
mod copied_broken;
#[path = "exports/runs.rs"]
mod copied_fine;
#[path = "exports/outside.rs"]
mod outside;
#[path = "exports/recorded.rs"]
mod recorded;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use crate::common::{default, everything, run};
use crate::flows::flows;
use lightcone_formats::export::{Format, export};
use lightcone_formats::import::{self, BadTrace, ExternalTrace, Kind};
use lightcone_formats::picture::Picture;
use lightcone_sim::order::Key;
use lightcone_sim::session::Progress;
use lightcone_sim::{NodeId, Ns, Scenario, Session};
use lightcone_test_data::{is_sample, sample};
use lightcone_tests::random::Random;

const RUNS: u64 = 200;
const EVENTS: u64 = 150;

fn trace(kind: Kind, text: &str) -> Result<ExternalTrace, BadTrace> {
    import::open(kind, text, None).map(|mut executions| executions.remove(0).trace)
}

fn read_back(format: Format, text: &str) -> Option<Result<ExternalTrace, BadTrace>> {
    match format {
        Format::ShiViz => Some(trace(Kind::ShiViz, text)),
        Format::Otlp => Some(trace(Kind::Otlp, text)),
        Format::Chrome => Some(trace(Kind::Chrome, text)),
        Format::Jsonl => Some(trace(Kind::Jsonl, text)),
        Format::Mermaid | Format::PlantUml | Format::Tikz | Format::RustTest => None,
    }
}

fn difference(session: &dyn Session, until: Ns, outside: &ExternalTrace) -> Option<String> {
    let trace = session.trace();
    let names = outside.lanes().iter().zip(0..);
    // Take the node id `A` from a lane name such as `Ada (A)`.
    let id = |name: &str| name.rsplit('(').next().unwrap_or(name).trim_end_matches(')').parse::<NodeId>();
    let lanes: BTreeMap<NodeId, u32> = names.map(|(name, lane)| (id(name).expect("a node"), lane)).collect();
    let mut count = 0;
    for &event in trace.order() {
        if trace.event(event).is_none_or(|record| record.at() > until) {
            break;
        }
        count += 1;
        let lane = lanes.get(&event.node).map_or(&[][..], |&lane| outside.lane(lane));
        let Some(&there) = lane.get(event.index as usize - 1) else { return Some(format!("no {event}")) };
        for (node, past) in trace.nodes().iter().zip(trace.past(event)) {
            let heard = lanes.get(&node).map_or(0, |&lane| outside.vector_entry(there, lane));
            if heard != past {
                return Some(format!("{event} has heard of {heard} events of {node}, and not of {past}"));
            }
        }
    }
    (outside.events().len() != count).then(|| format!("{} events instead of {count}", outside.events().len()))
}

fn random_run(seed: u64) -> (Box<dyn Session>, Ns) {
    let protocols = lightcone_protocols::all();
    let entry = &protocols[seed as usize % protocols.len()];
    let mut random = Random::new(seed);
    let mut scenario = random.scenario(entry, 2..=5);
    let start = |scenario: &Scenario| {
        let mut session = (entry.start)(scenario.clone()).expect("a valid scenario");
        session.run_until(scenario.until, EVENTS);
        session
    };
    let calm = start(&scenario);
    scenario.until = Ns(calm.trace().reached().0.max(1));
    random.add_faults(&mut scenario, calm.as_ref(), entry.info.ops);
    let session = start(&scenario);
    let until = session.trace().reached();
    (session, until)
}

#[test]
fn long_sweep_two_hundred_random_runs_come_back_with_the_same_happens_before() {
    let (mut events, mut lost) = (0, 0);
    for seed in sample(0..RUNS) {
        let (session, until) = random_run(seed);
        events += session.trace().order().len();
        lost += session.trace().messages().filter(|(_, message)| message.fate.event == 0).count();
        for format in Format::ALL {
            let text = export(session.as_ref(), format, until);
            assert!(text.ends_with('\n') && !text.contains('\r'), "{format:?} of run {seed}");
            if format == Format::Chrome {
                flows(&text).unwrap_or_else(|error| panic!("run {seed}: {error}"));
            }
            if let Some(read) = read_back(format, &text) {
                let outside = read.unwrap_or_else(|error| panic!("{format:?} of run {seed}: {error}"));
                let name = format!("{format:?} of run {seed}, {}", session.scenario().protocol);
                assert_eq!(difference(session.as_ref(), until, &outside), None, "{name}");
                assert_eq!(recorded::difference(&outside), None, "{name}, opened as a run");
            }
        }
    }
    assert!(is_sample() || events > 10_000 && lost > 100, "{events} events, {lost} messages lost");
}

/// Also writes the files that `tests/browser/exports.test.mjs` parses with Mermaid and opens as images.
#[test]
#[ignore = "slow"]
fn slow_two_hundred_random_runs_are_pictures_without_scripts() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("exports");
    fs::create_dir_all(&folder).expect("a folder");
    for seed in 0..RUNS {
        let (session, until) = random_run(seed);
        let picture = Picture::of(&serde_json::Map::new(), false).expect("the usual view");
        let svg = picture.lay(session.as_ref()).svg(session.as_ref(), Key::end_of(until));
        let document = roxmltree::Document::parse(&svg).unwrap_or_else(|error| panic!("run {seed}: {error}"));
        for node in document.descendants() {
            let name = node.tag_name().name();
            assert!(!["script", "foreignObject", "a", "image", "use"].contains(&name), "run {seed}: {name}");
            let foreign = |name: &str| name.starts_with("on") || name.ends_with("href");
            assert!(!node.attributes().any(|attribute| foreign(attribute.name())), "run {seed}: {node:?}");
        }
        assert!(
            document
                .descendants()
                .filter(|node| node.has_tag_name(("http://www.w3.org/2000/svg", "text")))
                .count()
                > 3
        );
        let mermaid = export(session.as_ref(), Format::Mermaid, until);
        for (ending, text) in [("svg", svg), ("mmd", mermaid)] {
            fs::write(folder.join(format!("{seed:03}.{ending}")), text).expect("the folder takes files");
        }
    }
}

#[test]
fn part_of_a_run_with_everything_in_it_comes_back_too() {
    let session = run(&everything());
    let until = Ns::ms(2_700);
    for format in Format::ALL {
        if let Some(read) = read_back(format, &export(session.as_ref(), format, until)) {
            assert_eq!(difference(session.as_ref(), until, &read.expect("a trace")), None, "{format:?}");
        }
    }
}

#[test]
fn the_messages_of_a_shiviz_log_are_found_again_in_its_clocks() {
    let session = run(&default("2pc").expect("2PC"));
    let until = session.scenario().until;
    let log = export(session.as_ref(), Format::ShiViz, until);
    let outside = trace(Kind::ShiViz, &log).expect("a log");
    let by_hand = trace(Kind::Jsonl, &export(session.as_ref(), Format::Jsonl, until)).expect("lines");
    assert!(!outside.messages().is_empty() && outside.messages().len() <= by_hand.messages().len());
    let sent = |trace: &ExternalTrace, &(from, to): &(u32, u32)| {
        [from, to].map(|event| trace.lanes()[trace.events()[event as usize].lane as usize].clone())
    };
    let real: Vec<[String; 2]> = by_hand.messages().iter().map(|message| sent(&by_hand, message)).collect();
    assert!(outside.messages().iter().all(|message| real.contains(&sent(&outside, message))));
}

#[test]
fn a_sequence_diagram_has_every_arrow_and_says_what_it_lacks() {
    let session = run(&everything());
    let until = Ns::s(3);
    let fates = lightcone_formats::lines::Lines::new(session.trace(), until)
        .filter(|line| matches!(line, lightcone_formats::lines::Line::Fate(..)))
        .count();
    let mermaid = export(session.as_ref(), Format::Mermaid, until);
    let arrows =
        ["->>", "-x", "--)"].map(|arrow| mermaid.lines().filter(|line| line.contains(arrow)).count());
    assert_eq!(arrows.iter().sum::<usize>(), fates, "{arrows:?}");
    assert!(
        arrows.iter().all(|&count| count > 0) && mermaid.contains("%% An arrow stands where"),
        "{arrows:?}"
    );
    let plantuml = export(session.as_ref(), Format::PlantUml, until);
    let arrows =
        [" -> ", " ->x ", " --> "].map(|arrow| plantuml.lines().filter(|line| line.contains(arrow)).count());
    assert_eq!(arrows.iter().sum::<usize>(), fates, "{arrows:?}");
    assert!(plantuml.starts_with("@startuml\n' ") && plantuml.ends_with("@enduml\n"));
}

#[test]
fn spans_have_identities_of_their_own_and_parents_that_exist() {
    let session = run(&default("raft").expect("Raft"));
    let text = export(session.as_ref(), Format::Otlp, Ns::s(3));
    let data: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    let services = data["resourceSpans"].as_array().expect("services").iter();
    let spans: Vec<&serde_json::Value> =
        services.flat_map(|service| service["scopeSpans"][0]["spans"].as_array().expect("spans")).collect();
    let traces: BTreeMap<&str, &str> = spans
        .iter()
        .map(|span| (span["spanId"].as_str().expect("an id"), span["traceId"].as_str().expect("an id")))
        .collect();
    assert_eq!(traces.len(), spans.len(), "two spans have one identity");
    let is_hex = |id: &str| id.bytes().all(|digit| b"0123456789abcdef".contains(&digit));
    assert!(
        traces
            .iter()
            .all(|(span, trace)| (span.len(), trace.len()) == (16, 32) && is_hex(span) && is_hex(trace))
    );
    for span in &spans {
        if let Some(parent) = span["parentSpanId"].as_str() {
            assert_eq!(traces.get(parent).copied(), span["traceId"].as_str(), "{span}");
        }
        let [start, end] = ["startTimeUnixNano", "endTimeUnixNano"]
            .map(|time| span[time].as_str().and_then(|time| time.parse::<u64>().ok()).expect("a time"));
        assert!(start <= end, "{span}");
    }
    // A client operation is a root span with a duration and child spans.
    let op =
        spans.iter().find(|span| span["kind"] == 3 && span["startTimeUnixNano"] != span["endTimeUnixNano"]);
    let op = op.expect("an operation that returned");
    assert!(op["parentSpanId"].is_null());
    assert!(spans.iter().filter(|span| span["traceId"] == op["traceId"]).count() > 2);
}

/// The run that `exports/breaks.rs` was copied from: the first example of Raft in which an invariant breaks.
fn broken_run() -> Box<dyn Session> {
    let raft = lightcone_protocols::find("raft").expect("Raft");
    let mut runs = (raft.info.examples)().into_iter().map(|(_, scenario)| run(&scenario));
    runs.find(|session| !session.trace().violations().is_empty()).expect("one that breaks")
}

#[test]
fn a_run_copied_as_a_test_compiles_and_passes_here() {
    // Both files are modules of this test binary, so their tests run too. To regenerate them:
    // `LIGHTCONE_BLESS=1 cargo test --test formats copied`.
    let fine = run(&default("2pc").expect("2PC"));
    for (session, file, golden) in [
        (fine, "runs.rs", include_str!("exports/runs.rs")),
        (broken_run(), "breaks.rs", include_str!("exports/breaks.rs")),
    ] {
        assert_eq!(session.trace().violations().is_empty(), file == "runs.rs");
        let text = export(session.as_ref(), Format::RustTest, session.scenario().until);
        if std::env::var_os("LIGHTCONE_BLESS").is_some() {
            let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/all/exports").join(file);
            std::fs::write(path, &text).expect("the repository takes files");
        } else {
            assert!(text == golden, "{file} is no longer what is exported:\n{text}");
        }
    }
}

#[test]
fn a_latex_picture_has_the_texts_of_the_diagram_and_closes_what_it_opens() {
    let session = run(&default("2pc").expect("2PC"));
    let tex = export(session.as_ref(), Format::Tikz, session.scenario().until);
    for environment in ["document", "tikzpicture", "scope"] {
        let count = |word: &str| tex.matches(&format!("\\{word}{{{environment}}}")).count();
        assert!(count("begin") > 0 && count("begin") == count("end"), "{environment}");
    }
    assert!(
        tex.contains("{A};") && tex.contains("prepare") && !tex.contains("var(") && !tex.contains("NaN"),
        "{tex}"
    );
    let open = tex.replace("\\{", "").replace("\\}", "");
    assert_eq!(open.matches('{').count(), open.matches('}').count());
}

#[test]
fn a_run_that_is_not_finished_is_exported_as_far_as_it_goes() {
    let scenario = default("raft").expect("Raft");
    let mut session =
        (lightcone_protocols::find("raft").expect("Raft").start)(scenario.clone()).expect("valid");
    assert_eq!(session.run_until(scenario.until, 40), Progress::More);
    for format in Format::ALL {
        let text = export(session.as_ref(), format, scenario.until);
        if let Some(read) = read_back(format, &text) {
            assert_eq!(read.expect("a trace").events().len(), 40, "{format:?}");
        }
    }
}

#[test]
fn latex_gets_greek_letters_as_mathematics() {
    let mut scenario = default("2pc").expect("2PC");
    scenario.names.insert(NodeId::server(0), "αΩΑά".to_owned());
    let tex = export(run(&scenario).as_ref(), Format::Tikz, scenario.until);
    let greek = r"\ensuremath{\alpha}\ensuremath{\Omega}\ensuremath{\mathrm{A}}\ensuremath{\acute{\alpha}}";
    assert!(tex.contains(greek), "{tex}");
}

#[test]
fn latex_warns_of_latin_letters_that_t1_lacks() {
    let mut scenario = default("2pc").expect("2PC");
    scenario.names.insert(NodeId::server(0), "ħé".to_owned());
    let tex = export(run(&scenario).as_ref(), Format::Tikz, scenario.until);
    let warning = Format::Tikz.warning(&tex).expect("a warning");
    assert!(warning.contains('ħ') && !warning.contains('é'), "{warning}");
}
