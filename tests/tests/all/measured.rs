//! Checks that an untraced, measured run matches a traced one: the same calls end at the same times with the same
//! results.

use lightcone_sim::measured::{Call, Measured, Observer};
use lightcone_sim::protocol::numbers::{CallResult, Served};
use lightcone_sim::scenario::WorkloadMode;
use lightcone_sim::scenario::faults::RandomFaultKind;
use lightcone_sim::session::Progress;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use lightcone_test_data::{is_sample, sample};
use lightcone_tests::models::{chance, offered};
use lightcone_tests::random::Random;
use lightcone_tests::run::{begin, in_turn, whole};

const SCENARIOS: u64 = 700;

#[derive(Debug, Default, PartialEq)]
struct Observed {
    begun: Vec<Call>,
    ended: Vec<(Call, Ns, CallResult)>,
    served: Vec<(NodeId, Ns, Served)>,
}

impl Observer for Observed {
    fn begun(&mut self, call: Call) {
        self.begun.push(call);
    }

    fn ended(&mut self, call: Call, now: Ns, outcome: CallResult) {
        self.ended.push((call, now, outcome));
    }

    fn served(&mut self, node: NodeId, now: Ns, served: Served) {
        self.served.push((node, now, served));
    }
}

fn observe(run: &mut Measured) -> Observed {
    let (mut observed, until) = (Observed::default(), run.scenario().until);
    while run.run_until(until, 100, &mut observed) == Progress::More {}
    observed
}

/// Returns a scenario with random settings and faults. Only one in four keeps slow disks and Byzantine faults, which
/// require a trace.
fn hostile(entry: &ProtocolEntry, seed: u64, number: u64) -> Scenario {
    let mut random = Random::new(number);
    let mut scenario = random.scenario(entry, 3..=5);
    random.add_settings(&mut scenario);
    if seed.is_multiple_of(2) {
        chance::add_settings(number, &mut scenario);
    }
    if number.is_multiple_of(5) {
        scenario.workload.mode = WorkloadMode::Poisson(20);
        let until = Some(Ns::ms(900));
        scenario.push(Ns::ms(600), Action::Load { percent: 300, client: None, over: None, until });
    }
    let calm = whole(begin(entry, &scenario));
    random.add_faults(&mut scenario, &*calm, entry.info.ops);
    random.add_model_deeds(&mut scenario, &*calm, true);
    offered::add_entries(number, &mut scenario);
    if !number.is_multiple_of(4) {
        scenario.script.retain(|entry| !["slow-disk", "byzantine", "rewrite"].contains(&entry.action.name()));
        scenario.faults.retain(|fault| !matches!(fault.what, RandomFaultKind::Byzantine));
        scenario.network.corrupt_ppm = 0;
        scenario.network.links.iter_mut().for_each(|link| link.corrupt_ppm = None);
    }
    scenario
}

#[test]
fn sweep_an_untraced_run_tells_what_a_traced_one_does() {
    let (mut untraced, mut calls) = (0, 0);
    for ((entry, seed), number) in sample(in_turn(SCENARIOS).zip(0..)) {
        let scenario = hostile(entry, seed, number);
        let session = begin(entry, &scenario);
        let (mut lean, mut full) = (Measured::of(&*session).unwrap(), Measured::traced(&*session).unwrap());
        if lean.is_traced() {
            continue;
        }
        let name = format!("{}, {number}: {}", entry.name, serde_json::to_string(&scenario).unwrap());
        let (of_lean, of_full) = (observe(&mut lean), observe(&mut full));
        assert!(of_lean == of_full, "calls differ in {name}");
        assert_eq!(lean.events(), full.events(), "{name}");
        for node in scenario.node_set().iter() {
            assert_eq!(lean.gauges(node), full.gauges(node), "{name}");
        }
        (untraced, calls) = (untraced + 1, calls + of_lean.ended.len());
    }
    assert!(is_sample() || untraced * 2 >= SCENARIOS && calls >= 2_000, "{untraced} runs, {calls} calls");
}

#[test]
fn with_a_slow_disk_the_run_is_traced_and_tells_of_each_call_once() {
    let entry = lightcone_protocols::find("raft").unwrap();
    let mut scenario = (entry.scenario)(None);
    let write = Some(lightcone_sim::scenario::Latency::Constant(Ns::ms(5)));
    for node in scenario.node_set().iter() {
        scenario.push(Ns::ZERO, Action::SlowDisk { node, write: write.clone() });
    }
    let session = whole(begin(entry, &scenario));
    let mut run = Measured::of(&*session).unwrap();
    let observed = observe(&mut run);
    let calls = &session.trace().lane(NodeId::client(0)).unwrap().ops;
    assert!(run.is_traced() && calls.len() > 5);
    assert_eq!(observed.begun.len(), calls.len());
    assert_eq!(observed.ended.len(), calls.iter().filter(|call| call.returned.is_some()).count());
    assert_eq!(observed.begun.len(), observed.ended.len() + run.open().count());
}
