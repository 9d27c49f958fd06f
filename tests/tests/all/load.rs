use lightcone_protocols::find;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{WeightedOp, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};
use lightcone_tests::law::{assert_kept, assert_resumes, law_of};
use lightcone_tests::run::run;

fn scenario(op: &str) -> Scenario {
    let mut scenario = (find("raft").unwrap().scenario)(Some(1));
    scenario.script.clear();
    scenario.until = Ns::s(10);
    let workload = &mut scenario.workload;
    (workload.clients, workload.start, workload.mode) = (2, Ns::ZERO, WorkloadMode::Poisson(400));
    workload.ops = vec![WeightedOp { op: op.to_owned(), weight: 1 }];
    scenario
}

fn calls(run: &dyn Session) -> Vec<(Ns, String)> {
    let ops = run.trace().lanes().flat_map(|(_, lane)| &lane.ops);
    let at = |node, index| run.trace().event(EventId { node, index }).unwrap().at();
    let mut calls: Vec<_> = ops.map(|op| (at(op.id.client, op.invoked), run.op(op.id).unwrap().0)).collect();
    calls.sort();
    calls
}

#[track_caller]
fn is_about(count: usize, expected: f64) {
    assert!((count as f64 - expected).abs() <= 4.0 * expected.sqrt(), "{count}, and not about {expected}");
}

fn load(percent: u32, over: Option<Ns>, until: Option<Ns>) -> Action {
    Action::Load { percent, client: None, over, until }
}

#[test]
fn random_arrivals_have_their_rate_and_exponential_gaps() {
    let calls = calls(&*run(&scenario("get x")));
    is_about(calls.len(), 4_000.0);
    let longer_than_the_mean = calls.windows(2).filter(|pair| pair[1].0.since(pair[0].0) > Ns::us(2_500));
    is_about(longer_than_the_mean.count(), 4_000.0 / std::f64::consts::E);
}

#[test]
fn keys_are_uniform_or_follow_zipf_or_have_a_hot_one() {
    let counts = |op: &str| {
        let calls = calls(&*run(&scenario(op)));
        let count = |key: u32| calls.iter().filter(|(_, words)| *words == format!("get k{key}")).count();
        assert_eq!((1..=6).map(count).sum::<usize>(), calls.len(), "{op}");
        [1, 2, 3, 4, 5, 6].map(count)
    };
    counts("get k{uniform:6}").into_iter().for_each(|count| is_about(count, 4_000.0 / 6.0));
    // Under Zipf's law, key k has probability 1 / (2.45 k), where 2.45 = 1 + 1/2 + … + 1/6.
    (1..)
        .zip(counts("get k{zipf:6}"))
        .for_each(|(key, count)| is_about(count, 4_000.0 / 2.45 / f64::from(key)));
    let [hot, others @ ..] = counts("get k{hot:6:80}");
    is_about(hot, 3_200.0);
    others.into_iter().for_each(|count| is_about(count, 160.0));
}

#[test]
fn the_load_bursts_ramps_and_stops() {
    let mut scenario = scenario("get x");
    scenario.push(Ns::s(1), load(300, None, Some(Ns::s(2))));
    scenario.push(Ns::s(4), load(500, Some(Ns::s(2)), None));
    scenario.push(Ns::s(7), load(0, None, Some(Ns::s(8))));
    scenario.push(Ns::s(9), load(0, None, None));
    let calls = calls(&*run(&scenario));
    let percents = [100, 300, 100, 100, 200, 400, 500, 0, 500, 0];
    for (second, percent) in (0..).zip(percents) {
        let within = calls.iter().filter(|(at, _)| (Ns::s(second)..Ns::s(second + 1)).contains(at));
        is_about(within.count(), 4.0 * f64::from(percent));
    }
}

#[test]
fn a_change_of_the_load_stays_in_its_cone_and_takes_over_the_run_before_it() {
    let entry = find("raft").unwrap();
    for mode in [WorkloadMode::Poisson(20), WorkloadMode::Open, WorkloadMode::Closed] {
        let mut calm = scenario("put x {n}");
        (calm.workload.mode, calm.workload.every) = (mode, Ns::ms(700));
        let (old, end) = (run(&calm), Key::end_of(calm.until));
        for (step, percent) in (0..12).zip([0, 50, 900].into_iter().cycle()) {
            let mut edited = calm.clone();
            let client = (step % 2 == 0).then_some(NodeId::client(1));
            edited
                .push(Ns::ms(6_000 + 130 * step), Action::Load { percent, client, over: None, until: None });
            let new = run(&edited);
            assert_ne!(old.hash(end), new.hash(end));
            assert_kept(law_of(entry), &*old, &*new);
            assert!(
                assert_resumes(entry, &*old, &*new).is_some()
                    && assert_resumes(entry, &*new, &*old).is_some(),
                "{mode:?}, {step}"
            );
        }
    }
}
