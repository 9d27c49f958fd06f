//! The hunt without time, and the steered runs that it stands on.

use lightcone_hunt::{Finding, Hunt, Strategy, judge};
use lightcone_protocols::{all, find};
use lightcone_sim::chance::Chance;
use lightcone_sim::order::Key;
use lightcone_sim::trace::FateKind;
use lightcone_sim::{Action, NodeId, Ns, Session, Steered};
use lightcone_story::hunted::{hunt_of, keeps_its_promises};
use lightcone_story::with;
use lightcone_test_data::sample;

fn hunt(protocol: &str) -> Hunt {
    let entry = find(protocol).unwrap();
    hunt_of(entry, (entry.scenario)(None), &["variant"])
}

fn replay(finding: &Finding) -> Box<dyn Session> {
    let mut run = (find(&finding.scenario.protocol).unwrap().start)(finding.scenario.clone()).unwrap();
    run.run_until(finding.scenario.until, u64::MAX);
    run
}

#[test]
fn a_steered_run_equals_the_run_of_its_scenario() {
    for name in ["raft", "paxos", "2pc", "pbft", "dynamo", "own"] {
        let entry = find(name).unwrap();
        let mut scenario = (entry.scenario)(None);
        scenario.workload.clients = scenario.workload.clients.max(1);
        let mut run = Steered::start(&*(entry.start)(scenario.clone()).unwrap(), scenario.clone()).unwrap();

        for step in 1..300 {
            let pick = |question, bound: usize| {
                Chance::new(7).pick(NodeId::server(0), step, question, bound as u64) as usize
            };
            let at = Ns::ms(2 * u64::from(step));
            let server = NodeId::server(pick(0, scenario.nodes.into()) as u16);
            let timer = run.timers(server).min();
            let messages: Vec<_> = run.trace().messages().filter(|(id, _)| !id.is_copy()).collect();
            let message = messages.get(pick(1, messages.len().max(1))).map(|&(id, record)| (id, record.to));

            match (pick(2, 20), timer, message) {
                (0, ..) => {
                    run.crash(at, server);
                    run.recover(at + Ns::ms(1), server);
                }
                (1, _, Some((message, to))) => {
                    run.crash_inside(at, to, 1);
                    run.deliver(at, message);
                    run.recover(at + Ns::ms(1), to);
                }
                (2 | 3, Some((_, timer)), _) => run.fire(at, timer),
                (5.., _, Some((message, _))) => run.deliver(at, message),
                _ => run.call(at, NodeId::client(0), entry.info.ops[0].to_owned(), Some(server)),
            }
        }

        let written = run.session().scenario();
        let mut again = (entry.start)(written.clone()).unwrap();
        again.run_until(written.until, u64::MAX);
        assert!(again.trace().order().len() > 300, "{name}");
        assert_eq!(
            again.hash(Key::end_of(written.until)),
            run.session().hash(Key::end_of(written.until)),
            "{name}"
        );
    }
}

#[test]
fn sweep_every_protocol_keeps_its_promises_in_any_order() {
    // The usual program of `own` is wrong on purpose.
    let entries: Vec<_> =
        all().iter().filter(|entry| entry.name != "own" && hunt(entry.name).can_ignore_time()).collect();
    assert!(entries.len() > 30, "{}", entries.len());
    for entry in sample(entries) {
        keeps_its_promises(entry, hunt(entry.name).strategy(Strategy::Untimed), 100);
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_usual_hunt_ignores_time_only_where_the_promises_allow_it() {
    let untimed_runs = |protocol| hunt(protocol).search(220, 1, &mut |_| true).tally.untimed_runs;
    assert_eq!(["paxos", "3pc", "lease"].map(untimed_runs), [20, 0, 0]);
}

#[test]
#[ignore = "slow"]
fn slow_a_finding_shrinks_to_a_scenario_that_fails_within_the_promises() {
    for (protocol, variant) in
        [("paxos", "promise-not-persisted"), ("multi_paxos", "ignore-accepted"), ("raft", "read-unconfirmed")]
    {
        let entry = find(protocol).unwrap();
        let hunt = hunt_of(entry, with((entry.scenario)(None), "variant", variant), &["variant"])
            .strategy(Strategy::Untimed);
        let found = hunt.search(5_000, 1, &mut |_| true).finding.expect(variant);
        let shrunk = hunt.shrink(found.clone());

        let run = replay(&shrunk);
        assert!(judge(&*run).failure.unwrap().is_promised(), "{variant}");
        let events = run.trace().order().len();
        assert!(events < replay(&found).trace().order().len().min(80), "{variant}: {events}");
        assert!(run.trace().held_spans().is_empty(), "{variant}: the run goes on by itself");
        for entry in &shrunk.scenario.script {
            if let Action::Fire { timer } = entry.action {
                assert!(run.trace().timer(timer).unwrap().natural.0 <= entry.at, "{timer} is early");
            }
        }
    }
}

#[test]
fn the_first_hunt_of_the_first_program_shows_its_early_reply() {
    let hunt = hunt("own");
    let finding = hunt.shrink(hunt.search(5_000, 1, &mut |_| true).finding.unwrap());
    let run = replay(&finding);
    let trace = run.trace();

    assert_eq!(trace.ops().count(), 2, "one put, and one get that misses it");
    let stale_answer = trace.cause(finding.failure.event.unwrap()).unwrap();
    let now = trace.event(stale_answer).unwrap().key.instant();
    let mut copies =
        trace.messages().filter(|(id, record)| !id.node.is_client() && record.to == stale_answer.node);
    assert!(copies.any(|(_, copy)| copy.fate_at(now) != FateKind::Delivered), "the value has not arrived");
}
