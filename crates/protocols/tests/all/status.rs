//! What a run says about itself: the roles of its clients, failures of its history, and why it serves nobody.

use lightcone_hunt::{Unserved, judge_history, unserved};
use lightcone_protocols::{all, find};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, Ns, Scenario, Session};
use lightcone_test_data::sample;
use serde_json::json;

fn usual(name: &str) -> Scenario {
    (find(name).unwrap().scenario)(None)
}

fn far(name: &str) -> Scenario {
    let mut scenario = usual(name);
    scenario.network.latency = Latency::Constant(Ns::ms(200));
    scenario
}

fn run(scenario: &Scenario) -> Box<dyn Session> {
    let mut session = (find(&scenario.protocol).unwrap().start)(scenario.clone()).unwrap();
    session.run_until(scenario.until, u64::MAX);
    session
}

fn serves(scenario: &Scenario) -> bool {
    let session = run(scenario);
    let mut answers = session
        .trace()
        .ops()
        .filter_map(|op| session.op(op.id).filter(|(call, _)| !call.starts_with("add-server"))?.1);
    answers
        .any(|answer| !["no answer", "failed", "refused", "abort"].iter().any(|bad| answer.starts_with(bad)))
}

fn warning(scenario: &Scenario) -> Option<Unserved> {
    unserved(&*run(scenario), scenario.until, find(&scenario.protocol).unwrap())
}

#[test]
fn no_client_has_a_role_of_the_servers() {
    let mut wrong = Vec::new();
    for entry in all() {
        let mut scenario = usual(entry.name);
        scenario.workload.clients = scenario.workload.clients.max(1);
        let session = run(&scenario);
        let roles = |of_clients: bool| -> Vec<&str> {
            let lanes = session.trace().lanes().filter(|(node, _)| node.is_client() == of_clients);
            let statuses = lanes.flat_map(|(node, lane)| {
                let inspected = session.node(node, Key::end_of(scenario.until)).unwrap().status;
                lane.statuses.iter().filter_map(|&(_, status)| status).chain(inspected)
            });
            statuses.map(|status| status.role).collect()
        };
        let of_servers = roles(false);
        wrong.extend(
            roles(true).into_iter().find(|role| of_servers.contains(role)).map(|role| (entry.name, role)),
        );
    }
    assert_eq!(wrong, []);
}

#[test]
#[ignore = "slow"]
fn slow_on_a_slow_network_each_protocol_serves_or_gives_advice_that_helps() {
    let is_wrong = |name: &&str| match warning(&far(name)) {
        Some(mut found) => {
            if found.reason.ends_with("faults must go as well") {
                found.remedy.script.retain(|entry| matches!(entry.action, Action::Op { .. }));
            }
            serves(&far(name)) || !serves(&found.remedy)
        }
        None => !serves(&far(name)) && serves(&usual(name)),
    };
    let wrong: Vec<&str> = all().iter().map(|entry| entry.name).filter(is_wrong).collect();
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
fn the_advice_names_only_what_is_too_short() {
    let reason = |name| warning(&far(name)).unwrap().reason;
    assert!(reason("abd").starts_with("the timer `clients-patience` (500 ms) is too short"));
    assert!(reason("sharding").starts_with("`timeout` (500 ms) is too short"));
    assert!(reason("services").starts_with("`clients.timeout` (1 s) is too short"));
    assert!(reason("saga").starts_with("the run (1 s) is too short"));
}

#[test]
fn sweep_healthy_short_and_partitioned_runs_get_no_warning() {
    for entry in sample(all()) {
        let healthy = usual(entry.name);
        let short = Scenario { until: healthy.workload.start + Ns::ms(20), ..healthy.clone() };
        let mut split = healthy.clone();
        let groups: Vec<_> = split.node_set().iter().map(|node| [node.to_string()]).collect();
        let partition = json!({ "id": 999, "at": 0, "do": "partition", "groups": groups });
        split.script.push(serde_json::from_value(partition).unwrap());

        for scenario in [healthy, short, split] {
            assert_eq!(warning(&scenario).map(|found| found.reason), None, "{}", entry.name);
        }
    }
}

#[test]
fn no_example_gets_a_warning() {
    let examples = all().iter().flat_map(|entry| (entry.info.examples)());
    // Leave out the long runs under load.
    let examples = examples.filter(|(_, scenario)| scenario.protocol != "services");
    let warned: Vec<_> =
        examples.filter_map(|(title, scenario)| Some((title, warning(&scenario)?.reason))).collect();
    assert_eq!(warned, []);
}

#[test]
fn a_bad_stretch_is_refused() {
    for stretch in [json!(2), json!({ "ask-again": 0 }), json!({ "ask-again": "2s" })] {
        let mut scenario = usual("abd");
        scenario.params.insert("stretch".to_owned(), stretch);
        let refusal = (find("abd").unwrap().start)(scenario).err().unwrap().to_string();
        assert!(refusal.starts_with("`stretch"), "{refusal}");
    }
}

#[test]
fn the_first_protocols_usual_run_has_a_flawless_history() {
    let scenario = usual(all()[0].name);
    let judgement = judge_history(&*run(&scenario), scenario.until, &[]);
    assert_eq!((judgement.failure, judgement.unjudged), (None, None));
}
