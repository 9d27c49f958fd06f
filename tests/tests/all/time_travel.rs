//! Checks that a node's reconstructed past state equals the state that it had during the run.

use lightcone_protocols::consensus::paxos::Paxos;
use lightcone_protocols::consensus::raft::Raft;
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Latency;
use lightcone_sim::session::{PendingItem, Progress};
use lightcone_sim::{Action, Cursor, Ns, Protocol, Run, Scenario, Session};
use lightcone_test_data::{is_sample, sample};
use lightcone_tests::models::{chance, offered};
use lightcone_tests::random::Random;
use lightcone_tests::run::{begin, whole};

type Moment<P> = (Key, Vec<Local<P>>);

fn scenario<P: Protocol>(seed: u64) -> Scenario {
    let (entry, mut random) = (lightcone_protocols::find(P::NAME).unwrap(), Random::new(seed));
    let mut scenario = random.scenario(entry, 3..=5);
    chance::add_settings(seed, &mut scenario);
    let calm = whole(begin(entry, &scenario));
    random.add_faults(&mut scenario, &*calm, entry.info.ops);
    offered::add_entries(seed, &mut scenario);
    scenario
}

fn watched<P: Protocol>(scenario: Scenario) -> (Run<P>, Vec<Moment<P>>) {
    let (until, mut run, mut moments) = (scenario.until, Run::<P>::start(scenario).unwrap(), Vec::new());
    while moments.len() < 400 && run.run_until(until, 1) == Progress::More {
        let trace = run.trace();
        let now = trace.event(*trace.order().last().unwrap()).unwrap().key;
        moments.push((now, trace.nodes().iter().map(|node| run.local(node).unwrap()).collect()));
    }
    run.run_until(until, 200);
    (run, moments)
}

fn check<P: Protocol>(seed: u64) -> usize {
    let (run, moments) = watched::<P>(scenario::<P>(seed));
    let (count, mut cursor) = (moments.len(), Cursor::new(&run));
    let jumps = (0..count).map(|turn| turn * 7_919 % count).flat_map(|index| [index, index, index / 2 * 2]);
    for index in (0..count).chain((0..count).rev()).chain(jumps) {
        let (now, nodes) = &moments[index];
        cursor.seek(&run, *now);
        for (node, was) in run.trace().nodes().iter().zip(nodes) {
            let expected = Some((was.state.as_ref(), &was.stable));
            assert_eq!(cursor.state(&run, node), expected, "{}, seed {seed}: {node} at {now}", P::NAME);
        }
    }
    for (now, nodes) in &moments {
        let pending = run.pending(*now);
        for (node, was) in run.trace().nodes().iter().zip(nodes) {
            let timers = pending.iter().filter_map(|pending| match pending.what {
                PendingItem::Timer(id) if id.node == node => run.timer_for(id),
                _ => None,
            });
            let timers: Vec<_> = timers.collect();
            let are_same =
                timers.len() == was.timers.len() && was.timers.iter().all(|set| timers.contains(&set));
            assert!(
                are_same,
                "{}, seed {seed}: {node} at {now} had {:?}, not {timers:?}",
                P::NAME,
                was.timers
            );
        }
    }
    count
}

#[test]
#[ignore = "slow"]
fn slow_steps_in_both_directions_and_jumps_show_the_states_and_timers_that_nodes_had() {
    let moments: usize = (0..40).map(|seed| check::<Raft>(seed) + check::<Paxos>(seed)).sum();
    assert!(moments > 5_000, "only {moments} moments were compared");
}

/// Between two disk writes of one step, a node's view combines its state from before the step with a partly updated
/// disk. Every protocol must be able to render that.
#[test]
fn sweep_every_protocol_shows_a_node_between_two_writes() {
    let mut writes = 0;
    for entry in sample(lightcone_protocols::all()) {
        let examples = (entry.info.examples)().into_iter().map(|(_, scenario)| scenario);
        for mut scenario in examples.chain([(entry.scenario)(None)]) {
            for node in scenario.node_set().iter() {
                scenario.push(Ns::ZERO, Action::SlowDisk { node, write: Some(Latency::Constant(Ns::ms(1))) });
            }
            let mut run = begin(entry, &scenario);
            run.run_until(scenario.until, 1_000);
            for &id in run.trace().order().iter().filter(|&&id| run.trace().begins_write(id)) {
                let now = run.trace().event(id).unwrap().key;
                assert!(
                    run.node(id.node, now).is_some() && run.explain(id).is_some(),
                    "{}: {id}",
                    entry.name
                );
                run.log(id.node, now, 0, 10);
                writes += 1;
            }
        }
    }
    assert!(is_sample() || writes > 5_000, "only {writes} writes were looked at");
}
