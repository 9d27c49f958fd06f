use crate::common::{raft, run};
use lightcone_diagram::critical::{CriticalPath, critical_path, request_of, requests, slowest};
use lightcone_diagram::overlay::RunPair;
use lightcone_diagram::slower::slower;
use lightcone_sim::ids::EventId;
use lightcone_sim::recorded::{Detail, ENTRY, LoggedEvent, Recording, scenario};
use lightcone_sim::{NodeId, Ns, Scenario, Session, pauses};

/// Builds a trace on one host from spans given as (name, parent, start µs, end µs).
fn trace(spans: &[(&str, Option<u32>, u64, u64)]) -> Box<dyn Session> {
    let told: Vec<LoggedEvent<'_>> = spans
        .iter()
        .map(|&(words, _, from, _)| LoggedEvent { lane: 0, at: Some(from * 1_000), words })
        .collect();
    let details = spans.iter().zip(0..).map(|(&(_, parent, from, to), event)| {
        let lasted = Some((to - from) * 1_000);
        Detail { event, lasted, parent, ..Detail::default() }
    });
    let details: Vec<Detail<'_>> = details.collect();
    let recording = Recording::with_details(vec!["web".to_owned()], &told, &details, &[], &pauses::none);
    let (recording, _) = pauses::at_once(recording).expect("a recording");
    let scenario = scenario(recording, "");
    let until = scenario.until;
    let mut run = (ENTRY.start)(scenario).expect("a run");
    run.run_until(until, u64::MAX);
    run
}

fn first() -> EventId {
    EventId { node: NodeId::server(0), index: 1 }
}

/// Formats the sections as `A 0-10`. Rounds to µs, since simultaneous spans start 1 ns apart.
fn sections(path: &CriticalPath) -> Vec<String> {
    let us = |time: Ns| (time.0 + 500) / 1_000;
    path.sections.iter().map(|part| format!("{} {}-{}", part.what, us(part.from), us(part.to))).collect()
}

fn path(spans: &[(&str, Option<u32>, u64, u64)]) -> Vec<String> {
    let run = trace(spans);
    let path = critical_path(&*run, first()).expect("a span has a path");
    let sum: u64 = path.sections.iter().map(|part| part.to.since(part.from).0).sum();
    assert_eq!(Ns(sum), path.lasted(), "the parts are all of it");
    assert!(path.sections.windows(2).all(|pair| pair[0].to == pair[1].from), "without a gap");
    sections(&path)
}

#[test]
fn a_span_waits_for_the_part_that_finishes_last_and_then_for_those_before_it() {
    let parts = path(&[("A", None, 0, 100), ("B", Some(0), 10, 40), ("C", Some(0), 50, 90)]);
    assert_eq!(parts, ["A 0-10", "B 10-40", "A 40-50", "C 50-90", "A 90-100"]);
}

#[test]
fn nobody_waits_for_what_finishes_while_something_longer_goes_on() {
    let parts = path(&[
        ("A", None, 0, 100),
        ("quick", Some(0), 10, 50),
        ("slow", Some(0), 10, 90),
        ("query", Some(2), 20, 80),
    ]);
    assert_eq!(parts, ["A 0-10", "slow 10-20", "query 20-80", "slow 80-90", "A 90-100"]);
}

#[test]
fn what_goes_on_after_its_caller_counts_as_far_as_that_waited() {
    let parts = path(&[("A", None, 0, 100), ("late", Some(0), 80, 300), ("after", Some(0), 200, 210)]);
    assert_eq!(parts, ["A 0-80", "late 80-100"]);
}

#[test]
fn a_trace_with_a_cycle_has_a_path_all_the_same() {
    let parts = path(&[("A", Some(1), 0, 100), ("B", Some(0), 10, 40)]);
    assert_eq!(parts, ["A 0-10", "B 10-40", "A 40-100"], "B called A");
}

#[test]
fn the_slowest_request_is_the_longest_span_that_no_other_called() {
    let run = trace(&[("quick", None, 0, 10), ("slow", None, 20, 90), ("part", Some(1), 30, 200)]);
    let ids: Vec<u32> = requests(&*run).iter().map(|(id, _)| id.index).collect();
    assert_eq!(ids, [1, 2]);
    assert_eq!(slowest(&*run).map(|id| id.index), Some(2));
    let part = EventId { index: 3, ..first() };
    assert_eq!(request_of(&*run, part).map(|id| id.index), Some(2));
}

#[test]
fn every_call_that_was_answered_has_a_path_in_every_protocol() {
    for entry in lightcone_protocols::all() {
        let scenario = (entry.scenario)(None);
        let run = run(Scenario { until: scenario.until.min(Ns::s(2)), ..scenario });
        for (call, lasted) in requests(&*run).into_iter().filter(|(_, lasted)| *lasted > Ns::ZERO) {
            let path = critical_path(&*run, call);
            assert_eq!(path.map(|path| path.lasted()), Some(lasted), "{} {call}", entry.name);
        }
    }
}

#[test]
fn a_call_consists_of_messages_and_waits_from_the_call_to_the_answer() {
    let run = run(Scenario { until: Ns::s(4), ..raft(1) });
    let all = requests(&*run);
    assert!(all.len() > 2, "clients were answered: {all:?}");
    for (call, lasted) in all {
        let path = critical_path(&*run, call).expect("what led to the answer");
        assert_eq!((path.request, path.lasted()), (call, lasted));
        assert_eq!((path.sections[0].from, path.sections[path.sections.len() - 1].to), (path.from, path.to));
        assert!(path.sections.windows(2).all(|pair| pair[0].to == pair[1].from), "{:?}", path.sections);
        // The path includes at least the request and the reply.
        assert!(
            path.sections.iter().filter(|part| part.message.is_some()).count() >= 2,
            "{:?}",
            path.sections
        );
    }
}

#[test]
fn beside_a_good_run_a_bad_one_says_what_took_longer() {
    let run = |stock: u64| {
        trace(&[("GET /order", None, 0, 20 + stock), ("UPDATE stock 7", Some(0), 10, 10 + stock)])
    };
    let (good, bad) = (run(4_000), run(700_000));
    let two = RunPair { first: &*good, second: &*bad, names: ["good", "bad"] };
    let found = slower(two).expect("something took longer");
    assert_eq!(found.sentence(two.names), "UPDATE stock 7 at web took 4 ms in good and 700 ms in bad.");
    assert_eq!(slower(RunPair { second: &*good, ..two }), None);
}
