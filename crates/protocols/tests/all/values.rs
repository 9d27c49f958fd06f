//! A value that looks like a status changes no history and no measurement.

use lightcone_check::runs::history_of;
use lightcone_check::{Model, OpStatus};
use lightcone_hunt::judge_history;
use lightcone_protocols::{all, find};
use lightcone_sim::measured::{Call, Measured, Observer};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::numbers::CallResult;
use lightcone_sim::protocol::program;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

const PLAIN: &str = "zebra";
const AWKWARD: [&str; 13] = [
    "ok", "failed", "refused", "aborted", "abort", "failed:x", "refused:", "chosen", "null", "[1]", "a,b",
    "a=b", "+1",
];
/// Each story stores `{}` and reads it back.
const STORIES: [&[&str]; 6] = [
    &["put x {}", "get x"],
    &["put x {}", "cas x other 1", "cas x {} {}", "get x"],
    &["append x {}", "get x"],
    &["put x {}", "txn r x, r x*"],
    &["propose {}", "propose other"],
    &["add {}", "read"],
];

fn run(mut scenario: Scenario, ops: &[&str], value: &str) -> Option<Box<dyn Session>> {
    scenario.script.clear();
    scenario.workload.ops.clear();
    scenario.until = Ns::ms(600 * (ops.len() as u64 + 1));
    for (number, op) in (1..).zip(ops) {
        let op = op.replace("{}", value);
        scenario.push(Ns::ms(600 * number), Action::Op { client: NodeId::client(0), op, node: None });
    }

    let mut session = (find(&scenario.protocol)?.start)(scenario.clone()).ok()?;
    session.run_until(scenario.until, 20_000);
    Some(session)
}

fn results(session: &dyn Session) -> String {
    let history = history_of(session, Key::end_of(session.scenario().until)).history;
    let reads = history.operations.iter().skip(1);
    reads.map(|op| format!("{:?} {}; ", op.outcome, op.told)).collect()
}

#[derive(Debug, Default, PartialEq)]
struct Errors(Vec<Option<&'static str>>);

impl Observer for Errors {
    fn ended(&mut self, _: Call, _: Ns, outcome: CallResult) {
        self.0.push(outcome.error);
    }
}

fn errors(session: &dyn Session) -> Errors {
    let mut errors = Errors::default();
    Measured::of(session).unwrap().run_until(session.scenario().until, 20_000, &mut errors);
    errors
}

#[test]
#[ignore = "slow"]
fn slow_every_protocol_treats_awkward_values_like_a_plain_one() {
    let mut tried = Vec::new();
    for (entry, seed) in all().iter().zip(1..) {
        let usual = Scenario { seed, ..(entry.scenario)(None) };
        for ops in STORIES {
            let Some(plain) = run(usual.clone(), ops, PLAIN) else { continue };
            let expected = results(&*plain);
            if !expected.contains(&format!("\"{PLAIN}\"")) {
                continue;
            }

            tried.push(entry.name);
            for value in AWKWARD {
                let place = format!("{}: {ops:?} with {value}", entry.name);
                let awkward = run(usual.clone(), ops, value).expect(&place);
                assert_eq!(results(&*awkward), expected.replace(PLAIN, value), "{place}");
                assert_eq!(errors(&*awkward), errors(&*plain), "{place}");
            }
        }
    }

    for name in ["raft", "paxos", "abd", "dynamo", "hat", "lww", "failover", "own"] {
        assert!(tried.contains(&name), "{name} is not among {tried:?}");
    }
}

#[test]
fn a_program_that_keeps_its_first_value_is_found_out_whatever_that_value_is() {
    let source = r#"protocol({ servers: 1, clients: 1 }); let kept;
        onCall("put", (call, key, value) => { kept ??= value; reply(call); });
        onCall("get", (call) => reply(call, kept));"#;
    let scenario = program::scenario(find("own").unwrap(), source);

    for value in AWKWARD {
        for (ops, is_stale) in
            [(&["put x {}", "get x"][..], false), (&["put x {}", "put x 2", "get x"], true)]
        {
            let session = run(scenario.clone(), ops, value).unwrap();
            let judgement = judge_history(&*session, session.scenario().until, &[Model::Linearizable]);
            assert_eq!(judgement.failure.is_some(), is_stale, "{ops:?} with {value}");
        }
    }
}

#[test]
fn a_programs_refusal_is_no_read_of_the_value_refused() {
    let source = r#"protocol({ servers: 1, clients: 1 });
        onCall("put", (call) => reply(call));
        onCall("get", (call) => refuse(call));"#;
    let session = run(program::scenario(find("own").unwrap(), source), STORIES[0], "refused").unwrap();
    assert_eq!(results(&*session), format!("{:?} null; ", OpStatus::Fail));
}
